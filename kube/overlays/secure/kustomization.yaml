# Three nodes with TLS and tokens. Each node's directory of "replicated-log init" is a Secret with the name of its pod. See kube/README.md
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../../base

configMapGenerator:
  - name: replicated-log # a variable here overrides the node.env of each node
    behavior: replace
    literals:
      - LOG_FORMAT=JSON
  - name: replicated-log-client
    behavior: replace
    literals:
      - REPLICATEDLOG_URL=https://replicated-log:8443
      - REPLICATEDLOG_CACERT=/run/secrets/client/ca.pem
      - REPLICATEDLOG_TOKEN_FILE=/run/secrets/client/token

patches:
  - path: nodes.yaml
  - target:
      kind: StatefulSet
    patch: |
      - op: replace
        path: /spec/template/spec/containers/0/ports/0/containerPort
        value: 8443
  # The port keeps its name, by which probes and policies know it.
  - target:
      kind: Service
    patch: |
      - op: replace
        path: /spec/ports/0/port
        value: 8443
      - op: add
        path: /spec/ports/0/appProtocol
        value: https

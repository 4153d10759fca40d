# To try it on kind, minikube or k3s: little of everything, no tokens, and a secret that everybody knows.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../../base

components:
  - ../../components/trusted-network

secretGenerator:
  - name: replicated-log-cluster
    literals:
      - replicatedlog.cluster-secret=only-to-try-this-out
    options:
      disableNameSuffixHash: true # the name by which the secret is replaced

patches:
  - target:
      kind: StatefulSet
    patch: |
      - op: replace
        path: /spec/template/spec/containers/0/resources
        value:
          requests: {cpu: 100m, memory: 768Mi}
          limits: {memory: 768Mi}
      - op: replace
        path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage
        value: 1Gi
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: JVM_ARGS, value: -Xmx256m}

# The standby site of a log that has components/active-site. See kube/README.md#a-standby-site
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: replicated-log-standby

resources:
  - ../../base

components:
  - ../../components/two-sites
  # The nodes start only once CLIENT_AUTHENTICATION is set. To run them without tokens:
  # - ../../components/trusted-network

configMapGenerator:
  - name: replicated-log
    behavior: merge
    literals:
      - REPLICATEDLOG_NODES=http://replicated-log-0.replicated-log-standby:8080,http://replicated-log-1.replicated-log-standby:8080,http://replicated-log-2.replicated-log-standby:8080
      - REPLICATEDLOG_OTHER_SITE=http://replicated-log-0.replicated-log-nodes:8080,http://replicated-log-1.replicated-log-nodes:8080,http://replicated-log-2.replicated-log-nodes:8080

# A node's URL is its identity, so the Service that names the pods differs from that of the active site.
patches:
  - target:
      kind: Service
      name: replicated-log-nodes
    patch: |
      - op: replace
        path: /metadata/name
        value: replicated-log-standby
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: replicated-log
      spec:
        serviceName: replicated-log-standby
        template:
          spec:
            dnsConfig:
              searches: [default.svc.cluster.local] # the domain of the active site's Services
  - target:
      kind: StatefulSet
    patch: |
      - op: test
        path: /spec/template/spec/containers/0/env/1/name
        value: REPLICATEDLOG_ADVERTISED_URL
      - op: replace
        path: /spec/template/spec/containers/0/env/1/value
        value: http://$(POD_NAME).replicated-log-standby:8080

# For a log that exists: names the nodes of overlays/standby. See kube/README.md#a-standby-site
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

components:
  - ../two-sites

configMapGenerator:
  - name: replicated-log
    behavior: merge
    literals:
      - REPLICATEDLOG_OTHER_SITE=http://replicated-log-0.replicated-log-standby:8080,http://replicated-log-1.replicated-log-standby:8080,http://replicated-log-2.replicated-log-standby:8080

patches:
  - target:
      kind: StatefulSet
    patch: |
      - op: add
        path: /spec/template/spec/dnsConfig
        value:
          searches: [replicated-log-standby.svc.cluster.local] # the domain of the standby site's Services

# The guards of docs/operate/deletion-protection.md, for the first start. Add components/no-new-log once the log exists.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

configMapGenerator:
  - name: replicated-log
    behavior: merge
    literals:
      - REPLICATEDLOG_KEEP=forever # or an age such as 90d, for a log that you trim
      - REPLICATEDLOG_PROTECT=audit-*,order-*,consumer:*,outbox:*

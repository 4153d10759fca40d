# For a log that exists: pods whose claims are all empty found no new log. See docs/operate/deletion-protection.md#no-new-log
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

configMapGenerator:
  - name: replicated-log
    behavior: merge
    literals:
      - REPLICATEDLOG_CREATE_LOG=false

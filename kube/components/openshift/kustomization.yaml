# OpenShift assigns the user and the groups of each pod itself, and rejects fixed ones. List this component last.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

patches:
  - target:
      kind: StatefulSet|Deployment|Job
      name: replicated-log.*
    patch: |
      - {op: remove, path: /spec/template/spec/securityContext/runAsUser}
      - {op: remove, path: /spec/template/spec/securityContext/runAsGroup}
      - {op: remove, path: /spec/template/spec/securityContext/fsGroup}
  - target:
      kind: CronJob
      name: replicated-log.*
    patch: |
      - {op: remove, path: /spec/jobTemplate/spec/template/spec/securityContext/runAsUser}
      - {op: remove, path: /spec/jobTemplate/spec/template/spec/securityContext/runAsGroup}
      - {op: remove, path: /spec/jobTemplate/spec/template/spec/securityContext/fsGroup}

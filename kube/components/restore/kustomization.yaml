# Restores a file of components/backup into a new claim of the first node, while no node runs. overlays/restore shows its use.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

resources:
  - claim.yaml
  - job.yaml

replicas:
  - name: replicated-log
    count: 0

patches:
  - target:
      kind: CronJob
      name: replicated-log-backup
    patch: |
      - op: add
        path: /spec/suspend
        value: true

# The job runs the nodes' image, and the claim has the size and class of the nodes' claims.
replacements:
  - source: {kind: StatefulSet, name: replicated-log, fieldPath: "spec.template.spec.containers.[name=node].image"}
    targets:
      - select: {kind: Job, name: replicated-log-restore}
        fieldPaths: ["spec.template.spec.containers.[name=restore].image"]
  - source: {kind: StatefulSet, name: replicated-log, fieldPath: spec.volumeClaimTemplates.0.spec}
    targets:
      - select: {kind: PersistentVolumeClaim, name: data-replicated-log-0}
        fieldPaths: [spec]

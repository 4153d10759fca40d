# A backup each night, on a claim of its own:  components: [../../components/backup]
# claim.yaml is no resource here, because `kubectl delete -k` would delete it with the backups. Apply it once by itself.
# These objects must not get the nodes' label app.kubernetes.io/name: the Services and the disruption budget select pods by it, and a
# restore deletes claims by it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

resources:
  - cron-job.yaml
  - network.yaml

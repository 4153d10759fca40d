# Appends the rows of a table of PostgreSQL to the log:  components: [../../components/outbox]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

resources:
  - command

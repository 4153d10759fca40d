# Keeps streams as a table of PostgreSQL:  components: [../../components/mirror]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

resources:
  - command

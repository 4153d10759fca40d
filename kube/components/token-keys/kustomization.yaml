# For nodes that fetch the keys for clients' tokens from an https:// URL (JWKS):  components: [../../components/token-keys]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

resources:
  - network.yaml

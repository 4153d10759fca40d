# The small overlay with backups, an outbox, a mirror, tokens from a public issuer, and an image of a registry.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../../../../kube/overlays/local

components:
  - ../../../../kube/components/backup
  - ../../../../kube/components/outbox
  - ../../../../kube/components/mirror
  - ../../../../kube/components/token-keys

images:
  - name: replicated-log
    newName: registry.example/replicated-log
    newTag: "7"

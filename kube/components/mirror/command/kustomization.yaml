# A kustomization of its own, so that the shared part changes no other object of an overlay.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - deployment.yaml

components:
  - ../../database-command

# The overlay "complete" during a restore.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../complete

components:
  - ../../../../kube/components/restore

# What both sites need; components/active-site and overlays/standby include it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

resources:
  - network.yaml

components:
  - ../no-new-log

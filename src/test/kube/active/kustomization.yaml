# For KustomizationTest.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../../../../kube/overlays/local

components:
  - ../../../../kube/components/active-site

# Every kind of pod, on OpenShift.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../restoring

components:
  - ../../../../kube/components/openshift

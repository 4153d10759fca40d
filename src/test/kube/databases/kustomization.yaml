# TLS and tokens, with an outbox and a mirror, in a namespace.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: shop

resources:
  - ../../../../kube/overlays/secure

components:
  - ../../../../kube/components/outbox
  - ../../../../kube/components/mirror

# TLS and tokens, with backups and Prometheus, in a namespace.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: shop

resources:
  - ../../../../kube/overlays/secure

components:
  - ../../../../kube/components/backup
  - ../../../../kube/components/monitoring-tls

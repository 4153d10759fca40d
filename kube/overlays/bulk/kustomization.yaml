# A second log, for bulk log lines with a retention of their own. All names stay the same, so it has its own namespace.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: replicated-log-bulk

resources:
  - ../../base

# The nodes start only once CLIENT_AUTHENTICATION is set. To run them without tokens:
# components: [../../components/trusted-network]

configMapGenerator:
  - name: replicated-log
    behavior: merge
    literals:
      - REPLICATEDLOG_RETENTION_BYTES=7000000000 # below three quarters of the claim

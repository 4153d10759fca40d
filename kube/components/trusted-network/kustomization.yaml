# Without tokens: every pod that the NetworkPolicy admits can read and erase the log.  components: [../../components/trusted-network]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

configMapGenerator:
  - name: replicated-log
    behavior: merge
    literals:
      - CLIENT_AUTHENTICATION=off

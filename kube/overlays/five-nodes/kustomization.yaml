# Five nodes: two may be lost. The secret replicated-log-cluster has to be there:
#   kubectl create secret generic replicated-log-cluster --from-literal=replicatedlog.cluster-secret="$(openssl rand -hex 24)"
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../../base

# The nodes start only once CLIENT_AUTHENTICATION is set. To run them without tokens:
# components: [../../components/trusted-network]

replicas:
  - name: replicated-log
    count: 5

configMapGenerator:
  - name: replicated-log
    behavior: merge
    literals:
      - REPLICATEDLOG_NODES=http://replicated-log-0.replicated-log-nodes:8080,http://replicated-log-1.replicated-log-nodes:8080,http://replicated-log-2.replicated-log-nodes:8080,http://replicated-log-3.replicated-log-nodes:8080,http://replicated-log-4.replicated-log-nodes:8080

# Nodes are reached by nodes, and by pods of this namespace that have the label replicated-log-client: "true"; they reach
# nodes, and the name service. Which calls are for nodes only, the cluster secret decides: policies know no paths.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: replicated-log
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: replicated-log
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: replicated-log
        - podSelector:
            matchLabels:
              replicated-log-client: "true"
      ports:
        - port: http
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: replicated-log
      ports:
        - port: http
    # To any address: a node-local DNS cache is not a pod. The DNS pods of OpenShift listen on 5353.
    - ports:
        - protocol: UDP
          port: 53
        - protocol: TCP
          port: 53
        - protocol: UDP
          port: 5353
        - protocol: TCP
          port: 5353

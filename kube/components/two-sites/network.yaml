# Nodes reach the nodes of the other site, and are reached by them. For a site in another cluster, add its pods' addresses as an ipBlock.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: replicated-log-sites
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: replicated-log
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              replicated-log-site: "true"
          podSelector:
            matchLabels:
              app.kubernetes.io/name: replicated-log
      ports:
        - port: http
  egress:
    - to:
        - namespaceSelector:
            matchLabels:
              replicated-log-site: "true"
          podSelector:
            matchLabels:
              app.kubernetes.io/name: replicated-log
      ports:
        - port: http

# The command reaches the nodes, the name service and the database.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: NAME
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: NAME
  policyTypes: [Ingress, Egress]
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: replicated-log
      ports:
        - port: http
    - ports:
        - protocol: UDP
          port: 53
        - protocol: TCP
          port: 53
        - protocol: UDP
          port: 5353
        - protocol: TCP
          port: 5353
    # To any address: a policy cannot name a host. Add an ipBlock if the database's addresses are fixed.
    - ports:
        - protocol: TCP
          port: 5432

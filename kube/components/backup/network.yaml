# A backup reaches the nodes and the name service, also in a namespace that denies everything else.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: replicated-log-backup
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: replicated-log-backup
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

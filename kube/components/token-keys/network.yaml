# To any address: a policy cannot name a host. Add an ipBlock if the issuer's addresses are fixed, and change the port if it has another.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: replicated-log-token-keys
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: replicated-log
  policyTypes: [Egress]
  egress:
    - ports:
        - protocol: TCP
          port: 443

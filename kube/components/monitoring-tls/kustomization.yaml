# Use this instead of components/monitoring with overlays/secure:  components: [../../components/monitoring-tls]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

components:
  - ../monitoring

patches:
  - target:
      kind: ServiceMonitor
      name: replicated-log
    patch: |
      - op: add
        path: /spec/endpoints/0/scheme
        value: https
      - op: add
        path: /spec/endpoints/0/tlsConfig
        value:
          serverName: replicated-log # Prometheus calls each pod's address, which no certificate contains
          ca:
            secret:
              name: replicated-log-0
              key: ca.pem

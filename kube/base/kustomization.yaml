# Three like nodes. Overlays say how large, and where the cluster secret comes from. See docs/operate/deployment.md
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

labels:
  - pairs:
      app.kubernetes.io/name: replicated-log
    includeTemplates: true

resources:
  - nodes.yaml
  - services.yaml
  - disruption.yaml
  - network.yaml

images:
  - name: replicated-log
    newTag: latest

configMapGenerator:
  - name: replicated-log
    literals:
      # As many as replicas.
      - REPLICATEDLOG_NODES=http://replicated-log-0.replicated-log-nodes:8080,http://replicated-log-1.replicated-log-nodes:8080,http://replicated-log-2.replicated-log-nodes:8080
      - LOG_FORMAT=JSON
      - REQUEST_TIMEOUT_MILLISECONDS=2000
      - HEALTHCHECK_PERIOD_MILLISECOND=500
  - name: replicated-log-client # for the components backup, outbox and mirror
    literals:
      - REPLICATEDLOG_URL=http://replicated-log:8080

# Sends the audit log of Kubernetes to the log. Pass this file to the API server as --audit-webhook-config-file.
# So that batches and events fit, add --audit-webhook-truncate-enabled and --audit-webhook-truncate-max-event-size=1000000.
apiVersion: v1
kind: Config
current-context: log
contexts: [{name: log, context: {cluster: log, user: log}}]
clusters: [{name: log, cluster: {server: "https://n1:8443/api/v1/ingest/audit", certificate-authority: /etc/replicated-log/ca.pem}}]
users: [{name: log, user: {tokenFile: /etc/replicated-log/token}}]

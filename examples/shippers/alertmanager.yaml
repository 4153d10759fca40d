# Sends the alerts of Alertmanager to the log.
route: {receiver: log}
receivers:
  - name: log
    webhook_configs:
      - url: https://n1:8443/api/v1/ingest/alerts
        http_config:
          authorization: {credentials_file: /etc/replicated-log/token}
          tls_config: {ca_file: /etc/replicated-log/ca.pem}

# For playing with a log that nobody needs: docker compose -f compose.yaml -f compose.playground.yaml up -d
# Anybody may empty it (the testing API). Prometheus (port 9090) collects what the nodes count on their plain ports, and
# Grafana (port 3000) asks Prometheus, for everybody.

services:
  node1:
    environment: {REPLICATEDLOG_TESTING_API_ENABLED: "true"}
  node2:
    environment: {REPLICATEDLOG_TESTING_API_ENABLED: "true"}
  node3:
    environment: {REPLICATEDLOG_TESTING_API_ENABLED: "true"}

  prometheus:
    image: ${PROMETHEUS_IMAGE:-docker.io/prom/prometheus:v3.5.0}
    volumes:
      - ./monitoring/prometheus.yaml:/etc/prometheus/prometheus.yml:ro,z
      - ./monitoring/alerts.yaml:/etc/prometheus/alerts.yaml:ro,z
    ports: ["${BIND:-127.0.0.1}:${PROMETHEUS_PORT:-9090}:9090"]

  grafana:
    image: ${GRAFANA_IMAGE:-docker.io/grafana/grafana:latest}
    volumes: ["./monitoring/grafana:/etc/grafana/provisioning:ro,z"]
    ports: ["${BIND:-127.0.0.1}:${GRAFANA_PORT:-3000}:3000"]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Editor
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"

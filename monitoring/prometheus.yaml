# What Prometheus asks for, in the network of compose.yaml.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [alerts.yaml]

scrape_configs:
  - job_name: replicated-log
    static_configs:
      - targets: ["node1:8080", "node2:8080", "node3:8080"]

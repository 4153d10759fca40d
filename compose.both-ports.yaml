# After compose.tls.yaml, for the first round of a move to TLS: nodes can use TLS, and still call each other without it.
# See docs/operate/compose.md#your-own-certificates

x-plain: &plain
  REPLICATEDLOG_NODES: http://node1:8080,http://node2:8080,http://node3:8080
  HTTP_PORT: "8080"

services:
  node1:
    environment:
      <<: *plain
      REPLICATEDLOG_ADVERTISED_URL: http://node1:8080

  node2:
    environment:
      <<: *plain
      REPLICATEDLOG_ADVERTISED_URL: http://node2:8080

  node3:
    environment:
      <<: *plain
      REPLICATEDLOG_ADVERTISED_URL: http://node3:8080

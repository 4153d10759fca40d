# Everything encrypted, and no plain port: docker compose -f compose.yaml -f compose.tls.yaml up -d
# The directory tls has the key store of every node, node1.p12 and so on, with the name of the service in its
# certificate, and the authorities that they trust in truststore.p12. See docs/operate/compose.md

x-tls: &tls
  REPLICATEDLOG_NODES: https://node1:8443,https://node2:8443,https://node3:8443
  TLS: "on"
  HTTP_PORT: "-1"
  TLS_KEY_STORE_PASSWORD: ${TLS_KEY_STORE_PASSWORD:?has to be set}
  TLS_TRUST_STORE: /run/tls/truststore.p12

# The nodes do not read this. It makes "up" fail without key stores, when Docker would create the missing directory as root.
secrets:
  .truststore: {file: "${TLS_DIRECTORY:-./tls}/truststore.p12"}

services:
  node1:
    secrets: [.truststore]
    volumes: ["${TLS_DIRECTORY:-./tls}:/run/tls:ro,z"]
    ports: ["${BIND:-127.0.0.1}:${NODE1_TLS_PORT:-8443}:8443"]
    environment:
      <<: *tls
      TLS_KEY_STORE: /run/tls/node1.p12
      REPLICATEDLOG_ADVERTISED_URL: https://node1:8443

  node2:
    secrets: [.truststore]
    volumes: ["${TLS_DIRECTORY:-./tls}:/run/tls:ro,z"]
    ports: ["${BIND:-127.0.0.1}:${NODE2_TLS_PORT:-8444}:8443"]
    environment:
      <<: *tls
      TLS_KEY_STORE: /run/tls/node2.p12
      REPLICATEDLOG_ADVERTISED_URL: https://node2:8443

  node3:
    secrets: [.truststore]
    volumes: ["${TLS_DIRECTORY:-./tls}:/run/tls:ro,z"]
    ports: ["${BIND:-127.0.0.1}:${NODE3_TLS_PORT:-8445}:8443"]
    environment:
      <<: *tls
      TLS_KEY_STORE: /run/tls/node3.p12
      REPLICATEDLOG_ADVERTISED_URL: https://node3:8443

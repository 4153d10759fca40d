# Three nodes with TLS and tokens, from the files of "replicated-log init": podman-compose -f compose.secure.yaml up -d
# It stands in place of compose.yaml. See docs/operate/deployment.md#compose-with-tls-and-tokens

x-node: &node
  image: ${IMAGE:-replicated-log}
  command: [replicated-log, --config, /run/node]
  mem_limit: 1g
  cpus: ${CPUS:-2}
  pids_limit: 8192
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp, /logs, /opt/ol/wlp/output]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 45s
  healthcheck:
    test: ["CMD", "node-is-ready"]
    interval: 5s
    timeout: 6s
    start_period: 60s
  environment:   # from the caller's environment; all other settings are in each node's node.env
    JVM_ARGS:
    REPLICATEDLOG_KEEP:
    REPLICATEDLOG_PROTECT:
    REPLICATEDLOG_CREATE_LOG:

volumes:
  node1:
  node2:
  node3:

services:
  node1:
    <<: *node
    volumes: ["node1:/data", "${INIT_DIRECTORY:-./prod}/node1:/run/node:ro,z"]
    ports: ["${BIND:-127.0.0.1}:${NODE1_TLS_PORT:-8443}:8443"]

  node2:
    <<: *node
    volumes: ["node2:/data", "${INIT_DIRECTORY:-./prod}/node2:/run/node:ro,z"]
    ports: ["${BIND:-127.0.0.1}:${NODE2_TLS_PORT:-8444}:8443"]

  node3:
    <<: *node
    volumes: ["node3:/data", "${INIT_DIRECTORY:-./prod}/node3:/run/node:ro,z"]
    ports: ["${BIND:-127.0.0.1}:${NODE3_TLS_PORT:-8445}:8443"]

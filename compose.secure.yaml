# Three nodes with TLS and tokens, from the files of "replicated-log init": docker compose -f compose.secure.yaml up -d
# It stands in place of compose.yaml. See docs/operate/compose.md#tls-and-tokens

# Every node gets those of these settings that your shell or the file .env sets. Only node.env decides who has access.
x-passed: &passed {
  ACCESS_LOG, CORS_ALLOWED_ORIGINS, HEALTHCHECK_PERIOD_MILLISECOND, HTTP_MAX_CONNECTIONS, JVM_ARGS, LOG_FORMAT, LOG_LEVEL,
  LOG_TRACE, OTEL_EXPORTER_OTLP_ENDPOINT, OTEL_EXPORTER_OTLP_PROTOCOL, OTEL_TRACES_SAMPLER, OTEL_TRACES_SAMPLER_ARG,
  REPLICATEDLOG_BACKOFF_BASE_MS, REPLICATEDLOG_BACKOFF_CAP_MS, REPLICATEDLOG_CHANNELS, REPLICATEDLOG_CREATE_LOG,
  REPLICATEDLOG_DEFAULT_WRITE_CONCERN, REPLICATEDLOG_DISK_RESERVE_BYTES, REPLICATEDLOG_DISK_TIMEOUT_MS,
  REPLICATEDLOG_ELECTION_TIMEOUT_MS, REPLICATEDLOG_ERASE_BYTES_PER_SECOND, REPLICATEDLOG_ERASE_PERIOD_MS, REPLICATEDLOG_EXPIRE,
  REPLICATEDLOG_FAILOVER, REPLICATEDLOG_IDEMPOTENCY_ENTRIES, REPLICATEDLOG_IDEMPOTENCY_MS, REPLICATEDLOG_IDLE_PROBE_MS,
  REPLICATEDLOG_INGEST_INVALID, REPLICATEDLOG_KEEP, REPLICATEDLOG_MAX_BATCH_BYTES, REPLICATEDLOG_MAX_BATCH_ENTRIES,
  REPLICATEDLOG_MAX_FORWARDED, REPLICATEDLOG_MAX_HELD_BACK_BYTES, REPLICATEDLOG_MAX_HELD_BACK_ENTRIES, REPLICATEDLOG_MAX_LOG_BYTES,
  REPLICATEDLOG_MAX_MESSAGE_BYTES, REPLICATEDLOG_MAX_READERS, REPLICATEDLOG_MAX_READ_WAIT_MS, REPLICATEDLOG_MAX_REQUEST_BYTES,
  REPLICATEDLOG_MAX_STREAMS, REPLICATEDLOG_MAX_SUBSCRIBERS, REPLICATEDLOG_MAX_WAITING_APPENDS, REPLICATEDLOG_MAX_WAIT_MS,
  REPLICATEDLOG_PROTECT, REPLICATEDLOG_QUORUM, REPLICATEDLOG_RECORD_VERSION, REPLICATEDLOG_RECOVERY_ANSWERS,
  REPLICATEDLOG_REPLACE_SLOW_PRIMARY, REPLICATEDLOG_RETENTION, REPLICATEDLOG_RETENTION_BYTES, REPLICATEDLOG_RETENTION_MS,
  REPLICATEDLOG_RULES_WAIT, REPLICATEDLOG_SCRUB_BYTES_PER_SECOND, REPLICATEDLOG_SCRUB_PERIOD_MS, REPLICATEDLOG_SEGMENT_BYTES, REPLICATEDLOG_STORAGE,
  REQUEST_TIMEOUT_MILLISECONDS, TELEMETRY}

x-node: &node
  image: ${IMAGE:-replicated-log}
  command: [replicated-log, --config, /run/node]
  user: "${NODE_USER:-1001}"
  mem_limit: ${NODE_MEMORY:-1g}
  cpus: ${CPUS:-0}          # 0 is no limit
  pids_limit: 4096
  restart: unless-stopped
  read_only: true
  tmpfs: [/tmp, /logs, /opt/ol/wlp/output]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 45s
  logging: {driver: json-file, options: {max-size: 10m, max-file: "5"}}
  healthcheck:
    test: ["CMD", "node-is-ready", "--serving"]
    interval: 5s
    timeout: 6s
    start_period: 180s
  environment: *passed

# The nodes do not read these. They make "up" fail before "init", when Docker would create the missing directories as root.
secrets:
  node1.env: {file: "${INIT_DIRECTORY:-./prod}/node1/node.env"}
  node2.env: {file: "${INIT_DIRECTORY:-./prod}/node2/node.env"}
  node3.env: {file: "${INIT_DIRECTORY:-./prod}/node3/node.env"}

volumes:
  node1:
  node2:
  node3:

services:
  node1:
    <<: *node
    secrets: [node1.env]
    volumes: ["node1:/data", "${INIT_DIRECTORY:-./prod}/node1:/run/node:ro,z"]
    ports: ["${BIND:-127.0.0.1}:${NODE1_TLS_PORT:-8443}:8443"]

  node2:
    <<: *node
    secrets: [node2.env]
    volumes: ["node2:/data", "${INIT_DIRECTORY:-./prod}/node2:/run/node:ro,z"]
    ports: ["${BIND:-127.0.0.1}:${NODE2_TLS_PORT:-8444}:8443"]

  node3:
    <<: *node
    secrets: [node3.env]
    volumes: ["node3:/data", "${INIT_DIRECTORY:-./prod}/node3:/run/node:ro,z"]
    ports: ["${BIND:-127.0.0.1}:${NODE3_TLS_PORT:-8445}:8443"]

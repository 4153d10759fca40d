# Three like nodes: a secret in the file cluster-secret, then docker compose up -d --build --wait.
# See docs/operate/compose.md; compose.tls.yaml adds TLS, compose.playground.yaml Prometheus and Grafana.

x-node: &node
  image: ${IMAGE:-replicated-log}
  user: "${NODE_USER:-1001}"
  mem_limit: ${NODE_MEMORY:-1g}   # twice the heap of jvm.options: classes, code, threads and buffers need the rest
  cpus: ${CPUS:-0}          # 0 is no limit
  pids_limit: 4096          # slow clients can block 3,000 threads
  restart: unless-stopped
  read_only: true           # what a node writes is in its volume; the rest is gone with the container
  tmpfs: [/tmp, /logs, /opt/ol/wlp/output]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  secrets: [replicatedlog.cluster-secret]
  stop_grace_period: 45s    # a primary hands over for up to 10 s, then requests may take up to 30 s to end
  logging: {driver: json-file, options: {max-size: 10m, max-file: "5"}}
  healthcheck:
    test: ["CMD", "node-is-ready", "--serving"]
    interval: 5s
    timeout: 6s
    start_period: 180s

# Every node gets those of these settings that your shell or the file .env sets: docs/reference/configuration.md
x-passed: &passed {
  ACCESS_LOG, CORS_ALLOWED_ORIGINS, HEALTHCHECK_PERIOD_MILLISECOND, HTTP_MAX_CONNECTIONS, JVM_ARGS,
  LOG_FORMAT, LOG_LEVEL, LOG_TRACE, MP_JWT_DECRYPT_KEY_LOCATION, MP_JWT_TOKEN_COOKIE, MP_JWT_TOKEN_HEADER, MP_JWT_VERIFY_AUDIENCES,
  MP_JWT_VERIFY_CLOCK_SKEW, MP_JWT_VERIFY_ISSUER, MP_JWT_VERIFY_PUBLICKEY, MP_JWT_VERIFY_PUBLICKEY_ALGORITHM,
  MP_JWT_VERIFY_PUBLICKEY_LOCATION, MP_JWT_VERIFY_TOKEN_AGE, OTEL_EXPORTER_OTLP_ENDPOINT, OTEL_EXPORTER_OTLP_PROTOCOL,
  OTEL_TRACES_SAMPLER, OTEL_TRACES_SAMPLER_ARG, REPLICATEDLOG_BACKOFF_BASE_MS, REPLICATEDLOG_BACKOFF_CAP_MS, REPLICATEDLOG_CHANNELS,
  REPLICATEDLOG_CREATE_LOG, REPLICATEDLOG_DEFAULT_WRITE_CONCERN, REPLICATEDLOG_DISK_RESERVE_BYTES, REPLICATEDLOG_DISK_TIMEOUT_MS,
  REPLICATEDLOG_ELECTION_TIMEOUT_MS, REPLICATEDLOG_ERASE_BYTES_PER_SECOND, REPLICATEDLOG_ERASE_PERIOD_MS, REPLICATEDLOG_EXPIRE,
  REPLICATEDLOG_FAILOVER, REPLICATEDLOG_IDEMPOTENCY_ENTRIES, REPLICATEDLOG_IDEMPOTENCY_MS, REPLICATEDLOG_IDLE_PROBE_MS,
  REPLICATEDLOG_INGEST_INVALID, REPLICATEDLOG_KEEP, REPLICATEDLOG_MAX_BATCH_BYTES, REPLICATEDLOG_MAX_BATCH_ENTRIES,
  REPLICATEDLOG_MAX_FORWARDED, REPLICATEDLOG_MAX_HELD_BACK_BYTES, REPLICATEDLOG_MAX_HELD_BACK_ENTRIES, REPLICATEDLOG_MAX_LOG_BYTES,
  REPLICATEDLOG_MAX_MESSAGE_BYTES, REPLICATEDLOG_MAX_READERS, REPLICATEDLOG_MAX_READ_WAIT_MS, REPLICATEDLOG_MAX_REQUEST_BYTES,
  REPLICATEDLOG_MAX_STREAMS, REPLICATEDLOG_MAX_SUBSCRIBERS, REPLICATEDLOG_MAX_WAITING_APPENDS, REPLICATEDLOG_MAX_WAIT_MS,
  REPLICATEDLOG_PROTECT, REPLICATEDLOG_QUORUM, REPLICATEDLOG_RECORD_VERSION, REPLICATEDLOG_RECOVERY_ANSWERS,
  REPLICATEDLOG_REPLACE_SLOW_PRIMARY, REPLICATEDLOG_RETENTION, REPLICATEDLOG_RETENTION_BYTES, REPLICATEDLOG_RETENTION_MS,
  REPLICATEDLOG_REVOKED_FILE, REPLICATEDLOG_ROLES_CLAIM, REPLICATEDLOG_RULES_WAIT, REPLICATEDLOG_SCRUB_BYTES_PER_SECOND, REPLICATEDLOG_SCRUB_PERIOD_MS,
  REPLICATEDLOG_SEGMENT_BYTES, REPLICATEDLOG_STORAGE, REPLICATEDLOG_SUBJECT_ROLES, REQUEST_TIMEOUT_MILLISECONDS, TELEMETRY}

x-settings: &settings
  <<: *passed
  CLIENT_AUTHENTICATION: ${CLIENT_AUTHENTICATION:-off}   # whoever reaches a published port can read and erase
  REPLICATEDLOG_NODES: http://node1:8080,http://node2:8080,http://node3:8080
  REPLICATEDLOG_TESTING_API_ENABLED: ${REPLICATEDLOG_TESTING_API_ENABLED:-false}
  VARIABLE_SOURCE_DIRS: /run/secrets   # where the server finds the secret

secrets:
  replicatedlog.cluster-secret:
    file: ${CLUSTER_SECRET_FILE:-./cluster-secret}

volumes:
  node1:
  node2:
  node3:

# Published on loopback: clients need not say who they are, unless docs/operate/security.md is followed.
services:
  node1:
    <<: *node
    # For all nodes: builds of one tag at the same time can fail.
    build:
      context: .
      dockerfile: Containerfile
      args:    # from the environment; the Containerfile has the defaults
        - BUILD
        - BASE
    volumes: ["node1:/data"]
    ports: ["${BIND:-127.0.0.1}:${NODE1_PORT:-8080}:8080"]
    environment:
      <<: *settings
      REPLICATEDLOG_ADVERTISED_URL: http://node1:8080

  node2:
    <<: *node
    pull_policy: never   # node1 builds or pulls the image
    volumes: ["node2:/data"]
    ports: ["${BIND:-127.0.0.1}:${NODE2_PORT:-8081}:8080"]
    environment:
      <<: *settings
      REPLICATEDLOG_ADVERTISED_URL: http://node2:8080

  node3:
    <<: *node
    pull_policy: never   # node1 builds or pulls the image
    volumes: ["node3:/data"]
    ports: ["${BIND:-127.0.0.1}:${NODE3_PORT:-8082}:8080"]
    environment:
      <<: *settings
      REPLICATEDLOG_ADVERTISED_URL: http://node3:8080

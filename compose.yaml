# Three like nodes: a secret in the file cluster-secret, then podman-compose up -d --build (or docker compose).
# See docs/operate/deployment.md; compose.tls.yaml adds TLS, compose.playground.yaml Prometheus and Grafana.

x-node: &node
  image: ${IMAGE:-replicated-log}
  mem_limit: 1g             # twice the heap of jvm.options: classes, code, threads and buffers need the rest
  cpus: ${CPUS:-2}
  pids_limit: 8192          # slow clients can block 6,000 threads
  restart: unless-stopped
  read_only: true           # what a node writes is in its volume; the rest is gone with the container
  tmpfs: [/tmp, /logs, /opt/ol/wlp/output]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  secrets: [replicatedlog.cluster-secret]
  stop_grace_period: 45s    # a primary hands over for up to 10 s, then requests may take up to 30 s to end
  healthcheck:
    test: ["CMD", "node-is-ready"]
    interval: 5s
    timeout: 6s
    start_period: 60s

# The same for every node; those without a value are set where the caller's environment has them.
x-settings: &settings
  REPLICATEDLOG_NODES: http://node1:8080,http://node2:8080,http://node3:8080
  REPLICATEDLOG_FAILOVER:
  REPLICATEDLOG_ELECTION_TIMEOUT_MS:
  REQUEST_TIMEOUT_MILLISECONDS:
  HEALTHCHECK_PERIOD_MILLISECOND:
  REPLICATEDLOG_DEFAULT_WRITE_CONCERN:
  REPLICATEDLOG_QUORUM:
  REPLICATEDLOG_KEEP:
  REPLICATEDLOG_PROTECT:
  REPLICATEDLOG_CREATE_LOG:
  REPLICATEDLOG_TESTING_API_ENABLED: ${REPLICATEDLOG_TESTING_API_ENABLED:-false}
  CLIENT_AUTHENTICATION:
  MP_JWT_VERIFY_ISSUER:
  MP_JWT_VERIFY_PUBLICKEY:
  MP_JWT_VERIFY_PUBLICKEY_LOCATION:
  MP_JWT_VERIFY_AUDIENCES:
  REPLICATEDLOG_ROLES_CLAIM:
  REPLICATEDLOG_SUBJECT_ROLES:
  TELEMETRY:
  OTEL_EXPORTER_OTLP_ENDPOINT:
  OTEL_EXPORTER_OTLP_PROTOCOL:
  OTEL_TRACES_SAMPLER:
  OTEL_TRACES_SAMPLER_ARG:
  CORS_ALLOWED_ORIGINS:
  JVM_ARGS:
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
    volumes: ["node2:/data"]
    ports: ["${BIND:-127.0.0.1}:${NODE2_PORT:-8081}:8080"]
    environment:
      <<: *settings
      REPLICATEDLOG_ADVERTISED_URL: http://node2:8080

  node3:
    <<: *node
    volumes: ["node3:/data"]
    ports: ["${BIND:-127.0.0.1}:${NODE3_PORT:-8082}:8080"]
    environment:
      <<: *settings
      REPLICATEDLOG_ADVERTISED_URL: http://node3:8080

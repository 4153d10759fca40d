# Sends the events of Vector to the log. It has not been run with that program; see docs/develop/ingest.md.
# Before Vector 0.56, remove retry_strategy; those versions drop a batch after 401 or 403.
# The token comes from a file, because 0.57 expands no variables.
secret:
  files: {type: directory, path: /etc/replicated-log, remove_trailing_whitespace: true}
sinks:
  log:
    type: http
    inputs: [app]
    uri: https://n1:8443/api/v1/ingest/app
    encoding: {codec: json}
    auth: {strategy: bearer, token: "SECRET[files.token]"}
    tls: {ca_file: /etc/replicated-log/ca.pem}
    batch: {max_bytes: 4000000}
    retry_strategy: {type: custom, status_codes: [401, 403, 408, 429, 500, 502, 503, 504]}

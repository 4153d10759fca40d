# Each alert names the page that says what to do. The limits suit the default heartbeats.
groups:
  - name: replicated-log
    rules:
      - alert: ReplicatedLogNodeDown
        expr: up{job=~"replicated-log.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "Start it again, or replace it: docs/operate/membership.md#replace-a-node"

      # A fail-over takes some seconds. A log whose nodes are all down has no such metric: it is known by its targets, or,
      # if those are gone too, by the metric of the last day. The last line is for a Prometheus that finds no log at all.
      # A standby site that is up to date proves that the other site has a primary.
      - alert: ReplicatedLogNobodyLeads
        expr: >-
          (
            group by (namespace, job) (up{job=~"replicated-log.*"})
            or group by (namespace, job) (last_over_time(replicatedlog_primary[1d]))
          ) unless sum by (namespace, job) (replicatedlog_primary) > 0
          unless min by (namespace, job) (replicatedlog_standby_lag_seconds and replicatedlog_standby == 1) < 10
          or on () absent(replicatedlog_primary)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The log has no primary: appends are refused"
          description: "A majority of the nodes must run and reach each other; GET /api/v1/cluster of each names what is missing: docs/operate/troubleshooting.md#messages-of-nodes"

      - alert: ReplicatedLogNodeDiverged
        expr: replicatedlog_diverged == 1
        labels: {severity: critical}
        annotations:
          summary: "The log has lost committed entries, and {{ $labels.instance }} may have their last copy"
          description: "Delete nothing on that node, and save its entries: docs/operate/troubleshooting.md#a-diverged-node"

      - alert: ReplicatedLogReadOnly
        expr: >-
          min by (namespace, job) (replicatedlog_read_only) == 1
          and sum by (namespace, job) (replicatedlog_primary) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The primary refuses appends"
          description: "The quorum is lost, its disk hangs, or those of the secondaries are full; GET /api/v1/cluster says which: docs/operate/troubleshooting.md#messages-of-nodes"

      # The second part finds primaries that step down one after the other, each before it counts as stalled. A change
      # needs two samples, so its range also covers a scrape interval of a minute.
      - alert: ReplicatedLogCommitsNothing
        expr: >-
          max by (namespace, job) (replicatedlog_stalled_seconds) > 0
          or max by (namespace, job) (max_over_time((replicatedlog_end - replicatedlog_committed and replicatedlog_primary == 1)[1m:15s])) > 0
          and sum by (namespace, job) (changes(replicatedlog_committed[2m])) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Entries wait, but the log commits nothing"
          description: "replicated-log status shows what the secondaries report: docs/operate/troubleshooting.md#the-log-commits-nothing"

      # Two epochs are harmless: the primary of the older one has no quorum, and has not heard of the other yet. Two scrapes,
      # as a node that gives a promise and steps down may be seen in between.
      - alert: ReplicatedLogTwoLeadInOneEpoch
        expr: count_values by (namespace, job) ("epoch", replicatedlog_epoch and replicatedlog_primary == 1) > 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} primaries in epoch {{ $labels.epoch }}"
          description: "This must never happen, unless Prometheus reads one node twice. Stop appending, keep the data directories and log files, and report it: CONTRIBUTING.md"

      # An update of five nodes changes the primary five times at most.
      - alert: ReplicatedLogLeadershipUnstable
        expr: sum by (namespace, job) (increase(replicatedlog_elections_total{outcome="won"}[15m])) > 6
        labels: {severity: warning}
        annotations:
          summary: "The primary changed {{ $value | humanize }} times in 15 minutes"
          description: "Look for pauses or network delays longer than the election time-out, and for nodes that restart again and again: docs/operate/troubleshooting.md#messages-of-nodes"

      - alert: ReplicatedLogSecondaryDown
        expr: replicatedlog_secondary_healthy == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.secondary }} answers no heartbeats"
          description: "Appends continue while a majority is healthy. Check that node: docs/operate/troubleshooting.md#messages-of-nodes"

      - alert: ReplicatedLogStandbyBehind
        expr: replicatedlog_standby_lag_seconds > 60 and (replicatedlog_primary == 1 or replicatedlog_standby == 1)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The standby site is {{ $value | humanizeDuration }} behind, according to {{ $labels.instance }}"
          description: "A takeover would lose the entries of that time. replicated-log status has the cause: docs/operate/standby-site.md#watch-the-lag"

      # The series exists only while the node is slow. Looking back bridges short gaps, as between bursts of appends.
      - alert: ReplicatedLogNodeSlow
        expr: max_over_time(replicatedlog_slow_node[1m]) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} is far slower than the other nodes, because of its {{ $labels.cause }}"
          description: "replicated-log status shows the times: docs/operate/troubleshooting.md#a-slow-node"

      - alert: ReplicatedLogOneFailureFromReadOnly
        expr: >-
          replicatedlog_primary == 1
          and replicatedlog_quorum_healthy == replicatedlog_quorum_required
          and replicatedlog_nodes > replicatedlog_quorum_required
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The next node that fails makes the log read-only"
          description: "Start or replace the missing node: docs/operate/membership.md#replace-a-node"

      - alert: ReplicatedLogSecondaryFallsBehind
        expr: replicatedlog_secondary_healthy == 1 and replicatedlog_secondary_lag > 10000 and deriv(replicatedlog_secondary_lag[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.secondary }} lacks {{ $value }} entries, and more each minute"
          description: "Check its disk and its network: docs/operate/troubleshooting.md#messages-of-nodes"

      # The primary reads the positions from the log, so this also finds a consumer without any instance.
      - alert: ReplicatedLogConsumerFallsBehind
        expr: max by (namespace, job, consumer) (replicatedlog_consumer_unread_age_seconds) > 300
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Consumer {{ $labels.consumer }} has not handled an entry that is {{ $value | humanizeDuration }} old"
          description: "Run replicated-log consumers show {{ $labels.consumer }}: docs/develop/consumers.md#free-a-stuck-consumer"

      - alert: ReplicatedLogConsumerHasFailedEntries
        expr: max by (namespace, job, consumer) (replicatedlog_consumer_failed_entries) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Consumer {{ $labels.consumer }} has set {{ $value }} entries aside"
          description: "Fix the cause, then run replicated-log consumers retry {{ $labels.consumer }}: docs/develop/consumers.md#dead-letters"

      - alert: ReplicatedLogConsumerLostEntries
        expr: max by (namespace, job, consumer) (replicatedlog_consumer_lost) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A trim may have removed entries that consumer {{ $labels.consumer }} had not handled"
          description: "Look for them in a backup, then run replicated-log consumers dismiss {{ $labels.consumer }}: docs/develop/consumers.md#lost-entries"

      - alert: ReplicatedLogConsumersUnmeasured
        expr: max by (namespace, job) (replicatedlog_consumers_unmeasured) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Some consumer could fall behind without an alert"
          description: "A position is invalid, the search for unread entries is too slow, or there are more than 1,000 consumers. Run replicated-log consumers: docs/develop/consumers.md#operate"

      - alert: ReplicatedLogSlowForces
        expr: >-
          histogram_quantile(0.99, sum by (instance, le) (rate(replicatedlog_force_duration_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} needs {{ $value | humanizeDuration }} to force"
          description: "Every append waits for it. Check what else uses this disk"

      # Until the node starts again.
      - alert: ReplicatedLogDiskRots
        expr: replicatedlog_repaired_segments > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has repaired {{ $value }} damaged segments"
          description: "The log is complete. Replace the disk if that happens again: docs/operate/membership.md#replace-a-node"

      - alert: ReplicatedLogDiskFull
        expr: sum by (namespace, job) (rate(replicatedlog_appends_total{status="507"}[5m])) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Appends are refused because the disk of the primary is full
          description: Free disk space, or lower the retention. Appends resume by themselves.

      # Retention frees whole files, so the trend needs hours. The second condition skips the first hour of a new node.
      - alert: ReplicatedLogDiskFillsUp
        expr: >-
          predict_linear(replicatedlog_disk_free_bytes[6h], 24 * 3600) < 0
          and replicatedlog_disk_free_bytes offset 1h
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "At this rate, the disk of {{ $labels.instance }} is full within a day"
          description: "Enlarge the disk, or archive and trim the log: docs/compliance/archives.md"

      # The node that knows of the last backup may be down or replaced, so the rule looks back. The second part, whose value is 1,
      # is for a log that existed 26 hours ago and has had no backup.
      - alert: ReplicatedLogBackupOverdue
        expr: >-
          time() - max by (namespace, job) (max_over_time(replicatedlog_last_backup_timestamp_seconds[14d])) > 26 * 3600
          or group by (namespace, job) (replicatedlog_last_backup_timestamp_seconds)
          and group by (namespace, job) (count_over_time(replicatedlog_last_backup_timestamp_seconds[1d] offset 26h))
          unless max by (namespace, job) (max_over_time(replicatedlog_last_backup_timestamp_seconds[14d])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ if eq $value 1.0 }}The log has no backup{{ else }}The last complete backup is {{ $value | humanizeDuration }} old{{ end }}"
          description: "Run replicated-log backup, and check its timer: docs/compliance/archives.md"

      # A run that stores the new entries and then fails gives both metrics the same time.
      - alert: ReplicatedLogBackupFails
        expr: >-
          max by (namespace, job) (replicatedlog_last_backup_failure_timestamp_seconds) > 0
          unless max by (namespace, job) (replicatedlog_last_backup_timestamp_seconds)
          > max by (namespace, job) (replicatedlog_last_backup_failure_timestamp_seconds)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The last backup or its upload has failed"
          description: "The output of replicated-log backup has the cause: docs/compliance/archives.md#run-it-regularly"

      - alert: ReplicatedLogAppendsRefused
        expr: sum by (instance, status) (rate(replicatedlog_appends_total{status=~"429|5.."}[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} answers appends with {{ $labels.status }}"
          description: "docs/reference/http-api.md#errors says what each status means"

      # Senders drop events after most refusals, so one is enough. With invalid=refuse, OTLP rejects single records of a request.
      - alert: ReplicatedLogIngestRefused
        expr: >-
          sum by (namespace, job, problem) (
            increase(replicatedlog_ingest_refused_total[15m]) > 0
            or label_replace(increase(replicatedlog_ingest_invalid_events_total{outcome="rejected"}[15m]) > 0, "problem", "too-large", "", "")
          )
        labels: {severity: warning}
        annotations:
          summary: "Events were refused with {{ $labels.problem }}; their sender may have dropped them"
          description: "The log file of the node names the path and the cause, after 'Refused events': docs/develop/ingest.md"

      # Browsers and scanners come without a token all the time. A single refusal stays in the range for less than the waiting time.
      - alert: ReplicatedLogTokensRefused
        expr: sum by (namespace, job, reason) (increase(replicatedlog_refused_requests_total{reason!="missing-token"}[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Requests keep being refused: {{ $labels.reason }}"
          description: "Renew the client's token, or give it the role. For keys-unavailable, check the issuer's key URL: docs/operate/security.md"

      - alert: ReplicatedLogErasureStuck
        expr: replicatedlog_pending_erasures > 0 and changes(replicatedlog_erased_before_offset[10m]) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} still has erased messages in its files"
          description: "Check that its disk works, and has room for one more file: docs/compliance/gdpr-erasure.md#when-the-bytes-are-gone"

      - alert: ReplicatedLogRuleChangeWaiting
        expr: replicatedlog_waiting_rule_changes > 0 and replicatedlog_primary == 1
        labels: {severity: warning}
        annotations:
          summary: "A change of the rules at {{ $labels.instance }} will lift a protection or delete more"
          description: "List it with the command rules, and cancel it unless you know it: docs/operate/rules.md#changes-that-wait"

      - alert: ReplicatedLogRulesDiffer
        expr: replicatedlog_secondary_other_rules == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.secondary }} has other rules than its primary"
          description: "Give every node the same guards, expiry, retention, revoked tokens and keys: docs/operate/monitoring.md#nodes-that-disagree"

      - alert: ReplicatedLogStreamIndexFailing
        expr: replicatedlog_stream_index_failing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot save or read its index of streams or keys"
          description: "No message is lost, but requests for streams or with an Idempotency-Key fail, or will soon. The log file has the cause: docs/operate/troubleshooting.md#messages-of-nodes"

      # With automatic failover, such a primary hands over within seconds if it can.
      - alert: ReplicatedLogPrimaryIndexFailing
        expr: replicatedlog_stream_index_failing == 1 and on (namespace, job, instance) replicatedlog_primary == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The index of the primary {{ $labels.instance }} fails, and no other node takes over"
          description: "Appends with an Idempotency-Key or a condition are rejected, or soon will be. The log file has the cause: docs/operate/troubleshooting.md#messages-of-nodes"

      - alert: ReplicatedLogCertificateExpires
        expr: replicatedlog_certificate_remaining_seconds < 14 * 24 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }} has {{ $value | humanizeDuration }} left"
          description: "Clients and other nodes refuse an expired certificate. Renew it: docs/operate/security.md#tls"

      - alert: ReplicatedLogTokenExpires
        expr: min by (namespace, job, name) (replicatedlog_token_remaining_seconds)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The token of {{ $labels.name }} has {{ $value | humanizeDuration }} left"
          description: "Give that client a new token. The alert ends a day after the last use of the old one: docs/operate/security.md#make-a-token"

      # The unit replicated-log-verify writes the next two metrics, on the auditor's machine.
      - alert: ReplicatedLogEvidenceDiffers
        expr: replicatedlog_evidence_status == 1
        labels: {severity: critical}
        annotations:
          summary: "The log differs from the evidence on {{ $labels.instance }}"
          description: "journalctl -u replicated-log-verify names the entries: docs/compliance/audit-trail.md#seal-and-verify"

      - alert: ReplicatedLogEvidenceNotVerified
        expr: replicatedlog_evidence_status > 1 or time() - max_over_time(replicatedlog_evidence_timestamp_seconds[14d]) > 26 * 3600
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "The evidence on {{ $labels.instance }} is not being verified"
          description: "Check that machine, its timer, and journalctl -u replicated-log-verify: docs/operate/production.md#an-auditor"

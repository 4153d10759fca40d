# The alerts that take hours. Evaluated as often as the others, they would need half a minute.
rule_files: [alerts.yaml]
evaluation_interval: 5m

tests:
  - name: one disk fills within a day, one within a week, and retention keeps one level
    interval: 5m
    input_series:
      - {series: 'replicatedlog_disk_free_bytes{instance="soon"}', values: 2000-10x60}
      - {series: 'replicatedlog_disk_free_bytes{instance="later"}', values: 20000-10x60}
      - {series: 'replicatedlog_disk_free_bytes{instance="level"}', values: 2000-10x11 2000-10x11 2000-10x11 2000-10x11 2000-10x11}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ReplicatedLogDiskFillsUp", alertstate="firing"})
        eval_time: 4h
        exp_samples: [{labels: '{instance="soon"}', value: 1}]

  - name: backups have stopped before a restart, continue at another node, or have never run
    interval: 5m
    input_series:
      - {series: 'replicatedlog_last_backup_timestamp_seconds{namespace="stopped", instance="a"}', values: 60x12 NaN NaN}
      - {series: 'replicatedlog_last_backup_timestamp_seconds{namespace="moved", instance="a"}', values: 60x340}
      - {series: 'replicatedlog_last_backup_timestamp_seconds{namespace="moved", instance="b"}', values: 60+300x340}
      - {series: 'replicatedlog_last_backup_timestamp_seconds{namespace="never", instance="a"}', values: NaN NaN NaN}
    promql_expr_test:
      - expr: count by (namespace) (ALERTS{alertname="ReplicatedLogBackupOverdue", alertstate="firing"})
        eval_time: 27h
        exp_samples: [{labels: '{namespace="stopped"}', value: 1}]

  - name: the evidence agrees, differs, cannot be verified, or its machine is gone
    interval: 5m
    input_series:
      - {series: 'replicatedlog_evidence_status{instance="agrees"}', values: 0x360}
      - {series: 'replicatedlog_evidence_timestamp_seconds{instance="agrees"}', values: 0x287 86400x72}
      - {series: 'replicatedlog_evidence_status{instance="differs"}', values: 1x360}
      - {series: 'replicatedlog_evidence_status{instance="fails"}', values: 3x360}
      - {series: 'replicatedlog_evidence_timestamp_seconds{instance="gone"}', values: 0x12}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertname=~"ReplicatedLogEvidence.*", alertstate="firing"})
        eval_time: 29h
        exp_samples:
          - {labels: '{alertname="ReplicatedLogEvidenceDiffers", instance="differs"}', value: 1}
          - {labels: '{alertname="ReplicatedLogEvidenceNotVerified", instance="fails"}', value: 1}
          - {labels: '{alertname="ReplicatedLogEvidenceNotVerified", instance="gone"}', value: 1}

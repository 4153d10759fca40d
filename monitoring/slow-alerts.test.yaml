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

  - name: the node that served the last backup is gone, backups continue at another node, have never run, or the log is young
    interval: 5m
    input_series:
      - {series: 'replicatedlog_last_backup_timestamp_seconds{namespace="stopped", instance="a"}', values: 3600x12 stale}
      - {series: 'replicatedlog_last_backup_timestamp_seconds{namespace="moved", instance="a"}', values: 60x340}
      - {series: 'replicatedlog_last_backup_timestamp_seconds{namespace="moved", instance="b"}', values: 60+300x340}
      - {series: 'replicatedlog_last_backup_timestamp_seconds{namespace="never", instance="a"}', values: NaN _x330 NaN NaN NaN NaN NaN NaN}
      - {series: 'replicatedlog_last_backup_timestamp_seconds{namespace="young", instance="a"}', values: _x331 NaN NaN NaN NaN NaN NaN}
    alert_rule_test:
      - alertname: ReplicatedLogBackupOverdue
        eval_time: 28h
        exp_alerts:
          - exp_labels: {severity: warning, namespace: stopped}
            exp_annotations:
              summary: The last complete backup is 1d 3h 0m 0s old
              description: "Run replicated-log backup, and check its timer: docs/compliance/archives.md"
          - exp_labels: {severity: warning, namespace: never}
            exp_annotations:
              summary: The log has no backup
              description: "Run replicated-log backup, and check its timer: docs/compliance/archives.md"

  - name: one run stores its entries and then fails, and another failure is followed by a backup at another node
    interval: 5m
    input_series:
      - {series: 'replicatedlog_last_backup_timestamp_seconds{namespace="both", instance="a"}', values: 60x12}
      - {series: 'replicatedlog_last_backup_failure_timestamp_seconds{namespace="both", instance="a"}', values: 60x12}
      - {series: 'replicatedlog_last_backup_failure_timestamp_seconds{namespace="retried", instance="a"}', values: 60x12}
      - {series: 'replicatedlog_last_backup_timestamp_seconds{namespace="retried", instance="b"}', values: NaN 180x11}
    promql_expr_test:
      - expr: count by (namespace) (ALERTS{alertname="ReplicatedLogBackupFails", alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{namespace="both"}', value: 1}]

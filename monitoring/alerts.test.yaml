# promtool test rules monitoring/*.test.yaml
# The system tests in the package alerts raise each alert on real nodes. These cases are about what must stay silent, and about several logs.
rule_files: [alerts.yaml]
evaluation_interval: 15s

tests:
  - name: a log with a primary, and a fail-over of the other
    interval: 15s
    input_series:
      - {series: 'up{namespace="a", job="replicated-log"}', values: 1x20}
      - {series: 'replicatedlog_primary{namespace="a", job="replicated-log"}', values: 1x20}
      - {series: 'up{namespace="b", job="replicated-log"}', values: 1x20}
      - {series: 'replicatedlog_primary{namespace="b", job="replicated-log"}', values: 1x18 0 0}
    promql_expr_test:
      - expr: count by (namespace, job) (ALERTS{alertname="ReplicatedLogNobodyLeads", alertstate="firing", severity="critical"})
        eval_time: 5m
        exp_samples: []

  - name: a node stays slow with a short gap and recovers, and another is slow for two minutes
    interval: 15s
    input_series:
      - {series: 'replicatedlog_slow_node{instance="n1", member="http://n2:8080", cause="disk"}', values: 1x9 stale _ 1x14 stale}
      - {series: 'replicatedlog_slow_node{instance="n1", member="http://n3:8080", cause="process"}', values: 1x8 stale}
    alert_rule_test:
      - {alertname: ReplicatedLogNodeSlow, eval_time: 2m, exp_alerts: []}
      - alertname: ReplicatedLogNodeSlow
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, instance: n1, member: "http://n2:8080", cause: disk}
            exp_annotations:
              summary: "http://n2:8080 is far slower than the other nodes, because of its disk"
              description: "replicated-log status shows the times: docs/operate/troubleshooting.md#a-slow-node"
      - {alertname: ReplicatedLogNodeSlow, eval_time: 8m, exp_alerts: []}

  - name: one of two logs has no primary
    interval: 15s
    input_series:
      - {series: 'up{namespace="a", job="replicated-log"}', values: 1x20}
      - {series: 'replicatedlog_primary{namespace="a", job="replicated-log"}', values: 1x20}
      - {series: 'up{namespace="b", job="replicated-log"}', values: 1x20}
      - {series: 'replicatedlog_primary{namespace="b", job="replicated-log"}', values: 0x20}
    promql_expr_test:
      - expr: count by (namespace, job) (ALERTS{alertname="ReplicatedLogNobodyLeads", alertstate="firing", severity="critical"})
        eval_time: 5m
        exp_samples: [{labels: '{namespace="b", job="replicated-log"}', value: 1}]

  - name: no node of one log has ever answered
    interval: 15s
    input_series:
      - {series: 'up{namespace="a", job="replicated-log"}', values: 1x20}
      - {series: 'replicatedlog_primary{namespace="a", job="replicated-log"}', values: 1x20}
      - {series: 'up{namespace="b", job="replicated-log"}', values: 0x20}
    promql_expr_test:
      - expr: count by (namespace, job) (ALERTS{alertname="ReplicatedLogNobodyLeads", alertstate="firing", severity="critical"})
        eval_time: 5m
        exp_samples: [{labels: '{namespace="b", job="replicated-log"}', value: 1}]

  - name: the targets of one log are gone
    interval: 15s
    input_series:
      - {series: 'up{namespace="a", job="replicated-log"}', values: 1x20}
      - {series: 'replicatedlog_primary{namespace="a", job="replicated-log"}', values: 1x20}
      - {series: 'replicatedlog_primary{job="orders"}', values: 1 1 stale}
    promql_expr_test:
      - expr: count by (namespace, job) (ALERTS{alertname="ReplicatedLogNobodyLeads", alertstate="firing", severity="critical"})
        eval_time: 5m
        exp_samples: [{labels: '{job="orders"}', value: 1}]

  - name: no log is found
    interval: 15s
    input_series:
      - {series: 'up{job="other"}', values: 1x20}
    promql_expr_test:
      - expr: count by (namespace, job) (ALERTS{alertname="ReplicatedLogNobodyLeads", alertstate="firing", severity="critical"})
        eval_time: 5m
        exp_samples: [{labels: '{}', value: 1}]

  - name: one consumer keeps up, and one stays behind through a fail-over
    interval: 15s
    input_series:
      - {series: 'replicatedlog_consumer_unread_age_seconds{job="log", instance="n1", consumer="totals"}', values: 1x20}
      - {series: 'replicatedlog_consumer_unread_age_seconds{job="log", instance="n1", consumer="billing"}', values: 90+15x17 stale}
      - {series: 'replicatedlog_consumer_unread_age_seconds{job="log", instance="n2", consumer="billing"}', values: _x18 360+15x2}
    promql_expr_test:
      - expr: count by (consumer) (ALERTS{alertname="ReplicatedLogConsumerFallsBehind", alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{consumer="billing"}', value: 1}]

  - name: consumers have failed and lost entries, and one only seems to for a moment
    interval: 15s
    input_series:
      - {series: 'replicatedlog_consumer_failed_entries{job="log", instance="n1", consumer="billing"}', values: 0 1x19}
      - {series: 'replicatedlog_consumer_failed_entries{job="log", instance="n1", consumer="retried"}', values: 3x10 0x9}
      - {series: 'replicatedlog_consumer_lost{job="log", instance="n1", consumer="mailer"}', values: 0 1x19}
      - {series: 'replicatedlog_consumer_lost{job="log", instance="n1", consumer="quiet"}', values: 0x18 1 1}
    promql_expr_test:
      - expr: count by (alertname, consumer) (ALERTS{alertname=~"ReplicatedLogConsumer.*", alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="ReplicatedLogConsumerHasFailedEntries", consumer="billing"}', value: 1}
          - {labels: '{alertname="ReplicatedLogConsumerLostEntries", consumer="mailer"}', value: 1}

  - name: the index of streams fails for good on one node, and briefly on another
    interval: 15s
    input_series:
      - {series: 'replicatedlog_stream_index_failing{instance="n1"}', values: 0 1x39}
      - {series: 'replicatedlog_stream_index_failing{instance="n2"}', values: 0x30 1x9}
      - {series: 'replicatedlog_stream_index_failing{instance="n3"}', values: 0x40}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ReplicatedLogStreamIndexFailing", alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{instance="n1"}', value: 1}]

  - name: tokens keep being refused, or were refused once, or are missing
    interval: 1m
    input_series:
      - {series: 'replicatedlog_refused_requests_total{job="log", instance="n1", reason="missing-token"}', values: 0+9x30}
      - {series: 'replicatedlog_refused_requests_total{job="log", instance="n1", reason="expired-token"}', values: 0+1x30}
      - {series: 'replicatedlog_refused_requests_total{job="log", instance="n2", reason="expired-token"}', values: 0+1x30}
      - {series: 'replicatedlog_refused_requests_total{job="log", instance="n1", reason="keys-unavailable"}', values: 0x4 1x4 2x4 3x4 4x4 5x5}
      - {series: 'replicatedlog_refused_requests_total{job="log", instance="n1", reason="invalid-token"}', values: 0x4 1x25}
      - {series: 'replicatedlog_refused_requests_total{job="log", instance="n1", reason="missing-role"}', values: 7x30}
    promql_expr_test:
      - expr: count by (reason) (max_over_time(ALERTS{alertname="ReplicatedLogTokensRefused", alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples: [{labels: '{reason="expired-token"}', value: 1}, {labels: '{reason="keys-unavailable"}', value: 1}]

  - name: one node cannot apply an erasure, and another one always has new ones
    interval: 1m
    input_series:
      - {series: 'replicatedlog_pending_erasures{instance="stuck"}', values: 1x30}
      - {series: 'replicatedlog_erased_before_offset{instance="stuck"}', values: 17x30}
      - {series: 'replicatedlog_pending_erasures{instance="busy"}', values: 1x30}
      - {series: 'replicatedlog_erased_before_offset{instance="busy"}', values: 17+5x30}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ReplicatedLogErasureStuck", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{instance="stuck"}', value: 1}]

  - name: a change of the rules waits, and only the primary says so
    interval: 1m
    input_series:
      - {series: 'replicatedlog_waiting_rule_changes{instance="a"}', values: 0 1 1}
      - {series: 'replicatedlog_waiting_rule_changes{instance="b"}', values: 0 1 1}
      - {series: 'replicatedlog_primary{instance="a"}', values: 1x2}
      - {series: 'replicatedlog_primary{instance="b"}', values: 0x2}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="ReplicatedLogRuleChangeWaiting", alertstate="firing"})
        eval_time: 2m
        exp_samples: [{labels: '{instance="a"}', value: 1}]

  - name: a standby site has no primary, which matters only once it is cut off
    interval: 1m
    input_series:
      - {series: 'replicatedlog_primary{job="replicated-log",instance="b"}', values: 0x8}
      - {series: 'replicatedlog_standby{job="replicated-log",instance="b"}', values: 1x8}
      - {series: 'replicatedlog_standby_lag_seconds{job="replicated-log",instance="b"}', values: 0.3x3 60+60x4}
    promql_expr_test:
      - expr: ALERTS{alertname=~"ReplicatedLogNobodyLeads|ReplicatedLogStandbyBehind"}
        eval_time: 3m
        exp_samples: []
      - expr: count(ALERTS{alertname=~"ReplicatedLogNobodyLeads|ReplicatedLogStandbyBehind", alertstate="firing"})
        eval_time: 7m
        exp_samples: [{labels: '{}', value: 2}]

  - name: a secondary has other rules, and the keys of another differ for a minute at a time
    interval: 1m
    input_series:
      - {series: 'replicatedlog_secondary_other_rules{instance="a", secondary="b"}', values: 1x30}
      - {series: 'replicatedlog_secondary_other_rules{instance="a", secondary="c"}', values: 0x19 1 0x3 1 0x3 1 1}
    promql_expr_test:
      - expr: count by (instance, secondary) (ALERTS{alertname="ReplicatedLogRulesDiffer", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{instance="a", secondary="b"}', value: 1}]

  - name: one log stalls, the primaries of another keep stepping down, a third is busy, and a deposed node of an idle one has a stray entry
    interval: 15s
    input_series:
      - {series: 'replicatedlog_stalled_seconds{namespace="stalled", instance="a"}', values: 5+15x20}
      - {series: 'replicatedlog_primary{namespace="flapping", instance="b"}', values: 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0}
      - {series: 'replicatedlog_end{namespace="flapping", instance="b"}', values: 8x20}
      - {series: 'replicatedlog_committed{namespace="flapping", instance="b"}', values: 7x20}
      - {series: 'replicatedlog_stalled_seconds{namespace="busy", instance="c"}', values: 0x20}
      - {series: 'replicatedlog_primary{namespace="busy", instance="c"}', values: 1x20}
      - {series: 'replicatedlog_end{namespace="busy", instance="c"}', values: 8+5x20}
      - {series: 'replicatedlog_committed{namespace="busy", instance="c"}', values: 7+5x20}
      - {series: 'replicatedlog_primary{namespace="idle", instance="d"}', values: 0x20}
      - {series: 'replicatedlog_end{namespace="idle", instance="d"}', values: 8x20}
      - {series: 'replicatedlog_committed{namespace="idle", instance="d"}', values: 7x20}
    promql_expr_test:
      - expr: count by (namespace) (ALERTS{alertname="ReplicatedLogCommitsNothing", alertstate="firing", severity="critical"})
        eval_time: 4m
        exp_samples: [{labels: '{namespace="flapping"}', value: 1}, {labels: '{namespace="stalled"}', value: 1}]

  - name: a busy log that is scraped once a minute always has entries in flight
    interval: 1m
    input_series:
      - {series: 'replicatedlog_primary{instance="c"}', values: 1x10}
      - {series: 'replicatedlog_end{instance="c"}', values: 8+5x10}
      - {series: 'replicatedlog_committed{instance="c"}', values: 7+5x10}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="ReplicatedLogCommitsNothing", alertstate="firing"}[8m])
        eval_time: 10m
        exp_samples: []

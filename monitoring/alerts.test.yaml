# promtool test rules monitoring/alerts.test.yaml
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

  - name: the only log is down
    interval: 15s
    input_series:
      - {series: 'up{namespace="a", job="replicated-log"}', values: 1 0x19}
      - {series: 'replicatedlog_primary{namespace="a", job="replicated-log"}', values: 1 stale}
    promql_expr_test:
      - expr: count by (namespace, job) (ALERTS{alertname="ReplicatedLogNobodyLeads", alertstate="firing", severity="critical"})
        eval_time: 5m
        exp_samples: [{labels: '{namespace="a", job="replicated-log"}', value: 1}]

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

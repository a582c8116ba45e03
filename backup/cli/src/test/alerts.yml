# For `promtool test rules`. A day has 288 samples, and _ is a missing one.
rule_files: [../../../../examples/nightly/alerts.yml]
evaluation_interval: 1h
tests:
  - name: the first backup has a loss, which then stays the same
    interval: 5m
    input_series:
      - series: cutline_backup_lost_offsets{group="mail", topic="sales"}
        values: 40x864
    promql_expr_test:
      - eval_time: 1h
        expr: count by (group) (ALERTS{alertname="RecordsAreLost", alertstate="firing"})
        exp_samples: [{labels: '{group="mail"}', value: 1}]
      - eval_time: 25h
        expr: count by (group) (ALERTS{alertname="RecordsAreLost", alertstate="firing"})
        exp_samples: []
      - eval_time: 71h
        expr: count by (group) (ALERTS{alertname="RecordsAreLost", alertstate="firing"})
        exp_samples: []
  - name: a loss is new, and later grows
    interval: 5m
    input_series:
      - series: cutline_backup_lost_offsets{group="mail", topic="sales"}
        values: _x576 40x575 41x288
    promql_expr_test:
      - eval_time: 47h
        expr: count by (group) (ALERTS{alertname="RecordsAreLost", alertstate="firing"})
        exp_samples: []
      - eval_time: 49h
        expr: count by (group) (ALERTS{alertname="RecordsAreLost", alertstate="firing"})
        exp_samples: [{labels: '{group="mail"}', value: 1}]
      - eval_time: 73h
        expr: count by (group) (ALERTS{alertname="RecordsAreLost", alertstate="firing"})
        exp_samples: []
      - eval_time: 97h
        expr: count by (group) (ALERTS{alertname="RecordsAreLost", alertstate="firing"})
        exp_samples: [{labels: '{group="mail"}', value: 1}]
  - name: a loss follows another group's larger one
    interval: 5m
    input_series:
      - series: cutline_backup_lost_offsets{group="trial", topic="sales"}
        values: 1000x864
      - series: cutline_backup_lost_offsets{group="mail", topic="sales"}
        values: _x576 1x288
    promql_expr_test:
      - eval_time: 47h
        expr: count by (group) (ALERTS{alertname="RecordsAreLost", alertstate="firing"})
        exp_samples: []
      - eval_time: 49h
        expr: count by (group) (ALERTS{alertname="RecordsAreLost", alertstate="firing"})
        exp_samples: [{labels: '{group="mail"}', value: 1}]
  - name: a new loss is smaller than yesterday's
    interval: 5m
    input_series:
      - series: cutline_backup_lost_offsets{group="mail", topic="sales"}
        values: 500x287 200x576
    promql_expr_test:
      - eval_time: 25h
        expr: count by (group) (ALERTS{alertname="RecordsAreLost", alertstate="firing"})
        exp_samples: [{labels: '{group="mail"}', value: 1}]
      - eval_time: 49h
        expr: count by (group) (ALERTS{alertname="RecordsAreLost", alertstate="firing"})
        exp_samples: []
  - name: an old loss stays the same, but the exporter was down a day ago
    interval: 5m
    input_series:
      - series: cutline_backup_lost_offsets{group="mail", topic="sales"}
        values: 40x573 stale _x6 40x400
    promql_expr_test:
      - eval_time: 72h
        expr: count by (group) (ALERTS{alertname="RecordsAreLost", alertstate="firing"})
        exp_samples: []
  - name: a group has disappeared
    interval: 5m
    input_series:
      - series: cutline_backup_new_loss{group="mail", topic="sales"}
        values: _x288 1x287 stale
    promql_expr_test:
      - eval_time: 25h
        expr: count by (group) (ALERTS{alertname="RecordsAreLost", alertstate="firing"})
        exp_samples: [{labels: '{group="mail"}', value: 1}]
      - eval_time: 49h
        expr: count by (group) (ALERTS{alertname="RecordsAreLost", alertstate="firing"})
        exp_samples: []
  - name: a wrong clock has dated the last successes 30 days ahead
    interval: 5m
    input_series:
      - series: cutline_backup_last_success_timestamp_seconds{directory="/var/lib/cutline/backups"}
        values: 2592000x36 10800x36
      - series: cutline_rehearsal_last_success_timestamp_seconds{directory="/var/lib/cutline/backups"}
        values: 2592000x36 10800x36
    promql_expr_test:
      - eval_time: 2h
        expr: count(ALERTS{alertname=~".*IsMissing", alertstate="firing"})
        exp_samples: [{labels: '{}', value: 2}]
      - eval_time: 5h
        expr: count(ALERTS{alertname=~".*IsMissing", alertstate="firing"})
        exp_samples: []

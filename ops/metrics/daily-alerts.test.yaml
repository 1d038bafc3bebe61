# The tests of the alerts that wait for a day. With a short interval, they would take minutes.
rule_files: [alerts.yaml]
evaluation_interval: 5m
tests:

- name: missing protection has a day of grace
  interval: 5m
  input_series:
  - {series: 'ashlar_cluster_problems{kind="no-backup"}', values: '1x300'}
  - {series: 'ashlar_cluster_problems{kind="kit-unconfirmed"}', values: '1x300'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertname="AshlarProtectionMissing", alertstate="firing"})'
    eval_time: 23h
    exp_samples: []
  - expr: 'count by (alertname) (ALERTS{alertname="AshlarProtectionMissing", alertstate="firing"})'
    eval_time: 24h30m
    exp_samples:
    - {labels: '{alertname="AshlarProtectionMissing"}', value: 2}

- name: older volumes are not encrypted
  interval: 5m
  input_series:
  - {series: 'ashlar_cluster_problems{kind="not-encrypted"}', values: '1x300'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertname="AshlarVolumesNotEncrypted", alertstate="firing"})'
    eval_time: 24h30m
    exp_samples:
    - {labels: '{alertname="AshlarVolumesNotEncrypted"}', value: 1}

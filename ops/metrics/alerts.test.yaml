# `promtool test rules alerts.test.yaml`: checks which alerts fire for each fault, and that none
# fires in a healthy cluster.
rule_files: [alerts.yaml]
evaluation_interval: 15s
tests:

- name: a healthy cluster
  interval: 15s
  input_series:
  - {series: 'up{job="ashlar-server", instance="a:1"}', values: '1x60'}
  - {series: 'up{job="ashlar-server", instance="b:1"}', values: '1x60'}
  - {series: 'up{job="ashlar-metadata", instance="a:2"}', values: '1x60'}
  - {series: 'up{job="ashlar-api", instance="a:3"}', values: '1x60'}
  - {series: 'ashlar_api_failures_total{instance="a:3"}', values: '0x20 2x40'}
  - {series: 'ashlar_cluster_problems{kind="schedule"}', values: '0x60'}
  - {series: 'ashlar_metadata_leader{metadata="m1"}', values: '1x60'}
  - {series: 'ashlar_cluster_volumes_unavailable', values: '0x60'}
  - {series: 'ashlar_cluster_volumes_degraded', values: '0x60'}
  - {series: 'ashlar_cluster_volumes_below_min_copies', values: '0x60'}
  - {series: 'ashlar_server_alive{server="s1"}', values: '1x60'}
  - {series: 'ashlar_cluster_backup_schedules', values: '0x60'}
  - {series: 'ashlar_cluster_runners_alive', values: '0x60'}
  - {series: 'ashlar_backup_overdue{volume="db"}', values: '0x60'}
  - {series: 'ashlar_backup_failing{volume="db"}', values: '0x60'}
  - {series: 'ashlar_server_alive{server="s2"}', values: '1x60'}
  - {series: 'ashlar_peer_links{instance="a:1", peer="s2"}', values: '2x60'}
  - {series: 'ashlar_peer_links_wanted{instance="a:1", peer="s2"}', values: '2x60'}
  - {series: 'ashlar_volume_request_failures_total{volume="db"}', values: '3x60'}
  - {series: 'ashlar_device_free_bytes{instance="a:1", device="/d"}', values: '5000000x60'}
  - {series: 'ashlar_device_live_bytes{instance="a:1", device="/d"}', values: '42000000x60'}
  - {series: 'ashlar_device_capacity_bytes{instance="a:1", device="/d"}', values: '64000000x60'}
  - {series: 'ashlar_device_failed{instance="a:1", device="/d"}', values: '0x60'}
  - {series: 'ashlar_device_slow{instance="a:1", device="/d"}', values: '0x60'}
  - {series: 'ashlar_device_silent_seconds{instance="a:1", device="/d"}', values: '0x60'}
  - {series: 'ashlar_device_scrub_bad_blocks_total{instance="a:1", device="/d"}', values: '1x60'}
  - {series: 'ashlar_coordinator_blocks_repaired_total{instance="a:1"}', values: '1x60'}
  - {series: 'ashlar_coordinator_blocks_unreadable_total{instance="a:1"}', values: '1x60'}
  - {series: 'ashlar_coordinator_activations_lossy_total{instance="a:1"}', values: '1x60'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertstate="firing"}) or vector(0)', eval_time: 10m, exp_samples: [{value: 0}]}

- name: a server has only one of two links to a live server
  interval: 15s
  input_series:
  - {series: 'ashlar_server_alive{server="s2"}', values: '1x60'}
  - {series: 'ashlar_peer_links{instance="a:1", peer="s2"}', values: '1x60'}
  - {series: 'ashlar_peer_links_wanted{instance="a:1", peer="s2"}', values: '2x60'}
  promql_expr_test:
  - expr: 'count by (alertname, peer) (ALERTS{alertstate="firing"})'
    eval_time: 10m
    exp_samples: [{labels: '{alertname="AshlarPeerUnreachable", peer="s2"}', value: 1}]

- name: a server reaches its connection limit
  interval: 15s
  input_series:
  - {series: 'ashlar_net_links_over_limit_total{instance="a:1"}', values: '0x20 5x40'}
  - {series: 'ashlar_net_links_over_limit_total{instance="b:1"}', values: '5x60'}
  promql_expr_test:
  - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})'
    eval_time: 10m
    exp_samples: [{labels: '{alertname="AshlarLinksRefused", instance="a:1"}', value: 1}]

- name: a server has no links to a dead server
  interval: 15s
  input_series:
  - {series: 'ashlar_server_alive{server="s2"}', values: '0x60'}
  - {series: 'ashlar_peer_links{instance="a:1", peer="s2"}', values: '0x60'}
  - {series: 'ashlar_peer_links_wanted{instance="a:1", peer="s2"}', values: '2x60'}
  promql_expr_test:
  - expr: 'count by (alertname, server) (ALERTS{alertstate="firing"})'
    eval_time: 10m
    exp_samples: [{labels: '{alertname="AshlarServerDown", server="s2"}', value: 1}]

- name: a machine is down in maintenance mode, which expires after ten minutes
  interval: 15s
  input_series:
  - {series: 'up{job="ashlar-metadata", instance="b:2"}', values: '0x80'}
  - {series: 'ashlar_metadata_leader{metadata="m1"}', values: '1x80'}
  - {series: 'ashlar_server_alive{server="s2"}', values: '0x80'}
  - {series: 'ashlar_server_in_maintenance{server="s2"}', values: '1x40 0x39'}
  - {series: 'ashlar_server_maintenance_expired{server="s2"}', values: '0x40 1x39'}
  - {series: 'ashlar_cluster_volumes_degraded', values: '3x80'}
  - {series: 'ashlar_cluster_volumes_degraded_by_maintenance', values: '3x40 0x39'}
  promql_expr_test:
  - {expr: 'count(ALERTS{alertstate="firing"}) or vector(0)', eval_time: 9m, exp_samples: [{value: 0}]}
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 19m
    exp_samples:
    - {labels: '{alertname="AshlarMaintenanceExpired"}', value: 1}
    - {labels: '{alertname="AshlarMetadataPeerDown"}', value: 1}
    - {labels: '{alertname="AshlarServerDown"}', value: 1}
    - {labels: '{alertname="AshlarVolumeDegraded"}', value: 1}

- name: a second server fails while one is in maintenance mode
  interval: 15s
  input_series:
  - {series: 'ashlar_server_alive{server="s1"}', values: '0x60'}
  - {series: 'ashlar_server_in_maintenance{server="s1"}', values: '0x60'}
  - {series: 'ashlar_server_alive{server="s2"}', values: '0x60'}
  - {series: 'ashlar_server_in_maintenance{server="s2"}', values: '1x60'}
  - {series: 'ashlar_cluster_volumes_degraded', values: '3x60'}
  - {series: 'ashlar_cluster_volumes_degraded_by_maintenance', values: '2x60'}
  promql_expr_test:
  - expr: 'count by (alertname, server) (ALERTS{alertstate="firing"})'
    eval_time: 10m
    exp_samples:
    - {labels: '{alertname="AshlarServerDown", server="s1"}', value: 1}
    - {labels: '{alertname="AshlarVolumeDegraded"}', value: 1}

- name: the metadata group has no leader
  interval: 15s
  input_series:
  - {series: 'up{job="ashlar-metadata", instance="a:2"}', values: '1x60'}
  - {series: 'up{job="ashlar-metadata", instance="b:2"}', values: '0x60'}
  - {series: 'ashlar_metadata_leader{metadata="m1"}', values: '0x60'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 10m
    exp_samples:
    - {labels: '{alertname="AshlarMetadataNoLeader"}', value: 1}
    - {labels: '{alertname="AshlarMetadataPeerDown"}', value: 1}

- name: disk faults
  interval: 15s
  input_series:
  - {series: 'ashlar_device_free_bytes{device="/full"}', values: '4096x60'}
  - {series: 'ashlar_device_live_bytes{device="/full"}', values: '66000000x60'}
  - {series: 'ashlar_device_free_bytes{device="/nearly"}', values: '5000000x60'}
  - {series: 'ashlar_device_live_bytes{device="/nearly"}', values: '61000000x60'}
  - {series: 'ashlar_device_failed{device="/failed"}', values: '1x60'}
  - {series: 'ashlar_device_slow{device="/slow"}', values: '1x60'}
  - {series: 'ashlar_device_silent_seconds{device="/hangs"}', values: '0+15x60'}
  - {series: 'ashlar_device_scrub_bad_blocks_total{device="/rotten"}', values: '0x20 1x40'}
  promql_expr_test:
  - expr: 'count by (alertname, device) (ALERTS{alertstate="firing"})'
    eval_time: 10m
    exp_samples:
    - {labels: '{alertname="AshlarDeviceFull", device="/full"}', value: 1}
    - {labels: '{alertname="AshlarDeviceNearlyFull", device="/nearly"}', value: 1}
    - {labels: '{alertname="AshlarDeviceFailed", device="/failed"}', value: 1}
    - {labels: '{alertname="AshlarDeviceSlow", device="/slow"}', value: 1}
    - {labels: '{alertname="AshlarDeviceHangs", device="/hangs"}', value: 1}
    - {labels: '{alertname="AshlarBadBlocks", device="/rotten"}', value: 1}

- name: volume faults
  interval: 15s
  input_series:
  - {series: 'ashlar_cluster_volumes_unavailable', values: '1x60'}
  - {series: 'ashlar_cluster_volumes_degraded', values: '2x60'}
  - {series: 'ashlar_cluster_volumes_below_min_copies', values: '1x60'}
  - {series: 'ashlar_volume_request_failures_total{volume="db"}', values: '0+1x60'}
  - {series: 'ashlar_coordinator_blocks_unreadable_total{instance="a:1"}', values: '0x20 1x40'}
  - {series: 'ashlar_coordinator_activations_lossy_total{instance="a:1"}', values: '0x20 1x40'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 10m
    exp_samples:
    - {labels: '{alertname="AshlarVolumeUnavailable"}', value: 1}
    - {labels: '{alertname="AshlarVolumeDegraded"}', value: 1}
    - {labels: '{alertname="AshlarWritesWait"}', value: 1}
    - {labels: '{alertname="AshlarRequestsFail"}', value: 1}
    - {labels: '{alertname="AshlarBlockUnreadable"}', value: 1}
    - {labels: '{alertname="AshlarWritesLost"}', value: 1}

- name: a server counts losses before its first scrape after a long outage
  interval: 1m
  input_series:
  - {series: 'process_start_time_seconds{instance="a:1"}', values: '0x10 _x90 6000x90'}
  - {series: 'ashlar_coordinator_activations_lossy_total{instance="a:1"}', values: '1x10 _x90 1x90'}
  - {series: 'ashlar_coordinator_blocks_unreadable_total{instance="a:1"}', values: '0x10 _x90 1x90'}
  - {series: 'ashlar_coordinator_blocks_repaired_total{instance="a:1"}', values: '0x10 _x90 1x90'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing", alertname!~"AshlarMetadata.*"})'
    eval_time: 110m
    exp_samples:
    - {labels: '{alertname="AshlarWritesLost"}', value: 1}
    - {labels: '{alertname="AshlarBlockUnreadable"}', value: 1}
    - {labels: '{alertname="AshlarBadBlocks"}', value: 1}
  - expr: 'ALERTS{alertname!~"AshlarMetadata.*"}'
    eval_time: 170m
    exp_samples: []

- name: a scheduled backup is overdue
  interval: 15s
  input_series:
  - {series: 'ashlar_cluster_backup_schedules', values: '1x60'}
  - {series: 'ashlar_cluster_runners_alive', values: '1x60'}
  - {series: 'ashlar_backup_overdue{volume="db"}', values: '1x60'}
  - {series: 'ashlar_backup_failing{volume="db"}', values: '1x60'}
  promql_expr_test:
  - expr: 'count by (alertname, volume) (ALERTS{alertstate="firing"})'
    eval_time: 10m
    exp_samples: [{labels: '{alertname="AshlarBackupOverdue", volume="db"}', value: 1}]

- name: backups succeed and pruning fails
  interval: 15s
  input_series:
  - {series: 'ashlar_backup_overdue{volume="db"}', values: '0x300'}
  - {series: 'ashlar_backup_failing{volume="db"}', values: '1x300'}
  promql_expr_test:
  - expr: 'count by (alertname, volume) (ALERTS{alertstate="firing"})'
    eval_time: 70m
    exp_samples: [{labels: '{alertname="AshlarBackupFailing", volume="db"}', value: 1}]

- name: restore drills fail and become overdue, and the errors of their temporary volumes do not count
  interval: 1m
  input_series:
  - {series: 'ashlar_drill_overdue{volume="db"}', values: '1x80'}
  - {series: 'ashlar_drill_overdue{volume="log"}', values: '0x80'}
  - {series: 'ashlar_drill_failing{volume="db"}', values: '0x80'}
  - {series: 'ashlar_drill_failing{volume="log"}', values: '1x80'}
  - {series: 'ashlar_volume_request_failures_total{volume="_drill-1", instance="a:1"}', values: '0+1x80'}
  promql_expr_test:
  - expr: 'count by (alertname, volume) (ALERTS{alertstate="firing"})'
    eval_time: 10m
    exp_samples: [{labels: '{alertname="AshlarRestoreDrillOverdue", volume="db"}', value: 1}]
  - expr: 'count by (alertname, volume) (ALERTS{alertstate="firing"})'
    eval_time: 70m
    exp_samples:
    - {labels: '{alertname="AshlarRestoreDrillOverdue", volume="db"}', value: 1}
    - {labels: '{alertname="AshlarRestoreDrillFailing", volume="log"}', value: 1}

- name: backups are scheduled and no runner is alive
  interval: 15s
  input_series:
  - {series: 'ashlar_cluster_backup_schedules', values: '1x60'}
  - {series: 'ashlar_cluster_runners_alive', values: '0x60'}
  - {series: 'ashlar_backup_overdue{volume="db"}', values: '0x60'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 10m
    exp_samples: [{labels: '{alertname="AshlarNoRunner"}', value: 1}]

- name: a client gets errors before the first scrape of its volume, on two occasions
  interval: 1m
  input_series:
  - {series: 'process_start_time_seconds{instance="a:1"}', values: '0x40'}
  - {series: 'ashlar_volume_request_failures_total{volume="db", instance="a:1"}', values: '_x2 5x12 stale _x9 5x12'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 4m
    exp_samples:
    - {labels: '{alertname="AshlarRequestsFail"}', value: 1}
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 12m
    exp_samples: []
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 28m
    exp_samples:
    - {labels: '{alertname="AshlarRequestsFail"}', value: 1}
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 35m
    exp_samples: []

- name: old errors are still counted after a gap between scrapes
  interval: 1m
  input_series:
  - {series: 'process_start_time_seconds{instance="a:1"}', values: '0x20 stale _x9 0x10'}
  - {series: 'ashlar_volume_request_failures_total{volume="db", instance="a:1"}', values: '5x20 stale _x9 5x10'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 34m
    exp_samples: []

- name: a process restarts between two scrapes, and counts as much as before
  interval: 1m
  input_series:
  - {series: 'process_start_time_seconds{instance="a:1"}', values: '0x69 4170x70'}
  - {series: 'ashlar_volume_request_failures_total{volume="db", instance="a:1"}', values: '5x140'}
  - {series: 'ashlar_net_links_over_limit_total{instance="a:1"}', values: '5x140'}
  - {series: 'ashlar_api_failures_total{instance="a:1"}', values: '5x140'}
  - {series: 'ashlar_coordinator_activations_lossy_total{instance="a:1"}', values: '5x140'}
  - {series: 'ashlar_coordinator_blocks_unreadable_total{instance="a:1"}', values: '5x140'}
  - {series: 'ashlar_device_scrub_bad_blocks_total{instance="a:1"}', values: '5x140'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 69m
    exp_samples: []
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 72m
    exp_samples:
    - {labels: '{alertname="AshlarRequestsFail"}', value: 1}
    - {labels: '{alertname="AshlarLinksRefused"}', value: 1}
    - {labels: '{alertname="AshlarApiFails"}', value: 1}
    - {labels: '{alertname="AshlarWritesLost"}', value: 1}
    - {labels: '{alertname="AshlarBlockUnreadable"}', value: 1}
    - {labels: '{alertname="AshlarBadBlocks"}', value: 1}
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 135m
    exp_samples: []

- name: a process is first scraped more than an hour after its start
  interval: 1m
  input_series:
  - {series: 'process_start_time_seconds{instance="a:1"}', values: '_x70 0x10'}
  - {series: 'ashlar_volume_request_failures_total{volume="db", instance="a:1"}', values: '_x70 5x10'}
  - {series: 'ashlar_net_links_over_limit_total{instance="a:1"}', values: '_x70 5x10'}
  - {series: 'ashlar_api_failures_total{instance="a:1"}', values: '_x70 5x10'}
  - {series: 'ashlar_coordinator_activations_lossy_total{instance="a:1"}', values: '_x70 5x10'}
  - {series: 'ashlar_coordinator_blocks_unreadable_total{instance="a:1"}', values: '_x70 5x10'}
  - {series: 'ashlar_device_scrub_bad_blocks_total{instance="a:1"}', values: '_x70 5x10'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 73m
    exp_samples:
    - {labels: '{alertname="AshlarRequestsFail"}', value: 1}
    - {labels: '{alertname="AshlarLinksRefused"}', value: 1}
    - {labels: '{alertname="AshlarApiFails"}', value: 1}
    - {labels: '{alertname="AshlarWritesLost"}', value: 1}
    - {labels: '{alertname="AshlarBlockUnreadable"}', value: 1}
    - {labels: '{alertname="AshlarBadBlocks"}', value: 1}

- name: counters rise during a gap between scrapes that is longer than their range
  interval: 1m
  input_series:
  - {series: 'process_start_time_seconds{instance="a:1"}', values: '0x5 _x70 0x10'}
  - {series: 'ashlar_volume_request_failures_total{volume="db", instance="a:1"}', values: '0x5 _x70 5x10'}
  - {series: 'ashlar_net_links_over_limit_total{instance="a:1"}', values: '0x5 _x70 5x10'}
  - {series: 'ashlar_api_failures_total{instance="a:1"}', values: '0x5 _x70 5x10'}
  - {series: 'ashlar_coordinator_activations_lossy_total{instance="a:1"}', values: '0x5 _x70 5x10'}
  - {series: 'ashlar_coordinator_blocks_unreadable_total{instance="a:1"}', values: '0x5 _x70 5x10'}
  - {series: 'ashlar_device_scrub_bad_blocks_total{instance="a:1"}', values: '0x5 _x70 5x10'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 79m
    exp_samples:
    - {labels: '{alertname="AshlarRequestsFail"}', value: 1}
    - {labels: '{alertname="AshlarLinksRefused"}', value: 1}
    - {labels: '{alertname="AshlarApiFails"}', value: 1}
    - {labels: '{alertname="AshlarWritesLost"}', value: 1}
    - {labels: '{alertname="AshlarBlockUnreadable"}', value: 1}
    - {labels: '{alertname="AshlarBadBlocks"}', value: 1}

- name: the scrapes of a live server fail, and then the server dies
  interval: 1m
  input_series:
  - {series: 'up{job="ashlar-metadata", instance="a:2"}', values: '1x10'}
  - {series: 'ashlar_metadata_leader', values: '1x10'}
  - {series: 'ashlar_server_alive{server="s1"}', values: '1x10'}
  - {series: 'up{job="ashlar-server", instance="a:1"}', values: '1x10'}
  - {series: 'ashlar_server_alive{server="s2"}', values: '1x5 0x4'}
  - {series: 'up{job="ashlar-server", instance="b:1"}', values: '0x10'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 4m
    exp_samples:
    - {labels: '{alertname="AshlarServerNotScraped"}', value: 1}
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 10m
    exp_samples:
    - {labels: '{alertname="AshlarServerDown"}', value: 1}

- name: a live server is no target
  interval: 1m
  input_series:
  - {series: 'up{job="ashlar-metadata", instance="a:2"}', values: '1x10'}
  - {series: 'ashlar_metadata_leader', values: '1x10'}
  - {series: 'ashlar_server_alive{server="s1"}', values: '1x10'}
  - {series: 'up{job="ashlar-server", instance="a:1"}', values: '1x10'}
  - {series: 'ashlar_server_alive{server="s2"}', values: '1x10'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 4m
    exp_samples:
    - {labels: '{alertname="AshlarServerNotScraped"}', value: 1}

- name: an API instance is down
  interval: 1m
  input_series:
  - {series: 'up{job="ashlar-api", instance="a:3"}', values: '0x10'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 4m
    exp_samples:
    - {labels: '{alertname="AshlarApiDown"}', value: 1}

- name: work does not finish
  interval: 1m
  input_series:
  - {series: 'ashlar_cluster_problems{kind="rewrite-interrupted"}', values: '1x20 0x5'}
  - {series: 'ashlar_cluster_problems{kind="data-missing"}', values: '1x20 0x5'}
  - {series: 'ashlar_cluster_problems{kind="schedule"}', values: '1x20 0x5'}
  - {series: 'ashlar_cluster_problems{kind="selector-failing"}', values: '1x20 0x5'}
  - {series: 'ashlar_cluster_problems{kind="selector-blocked"}', values: '1x20 0x5'}
  - {series: 'ashlar_cluster_problems{kind="waits-for-space"}', values: '1x20 0x5'}
  - {series: 'ashlar_cluster_problems{kind="copy-stalled"}', values: '1x20 0x5'}
  - {series: 'ashlar_cluster_problems{kind="faulty-link"}', values: '1x20 0x5'}
  - {series: 'ashlar_cluster_problems{kind="node-lost"}', values: '1x20 0x5'}
  - {series: 'ashlar_cluster_problems{kind="share-down"}', values: '1x20 0x5'}
  - {series: 'ashlar_cluster_problems{kind="receiver-failing"}', values: '1x20 0x5'}
  - {series: 'ashlar_cluster_problems{kind="key-missing"}', values: '1x20 0x5'}
  - {series: 'ashlar_cluster_problems{kind="parent-overridden"}', values: '1x20 0x5'}
  - {series: 'ashlar_cluster_problems{kind="device-drain-stuck"}', values: '1x20 0x5'}
  - {series: 'ashlar_cluster_problems{kind="maintenance"}', values: '1x20 0x5'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 20m
    exp_samples:
    - {labels: '{alertname="AshlarRewriteInterrupted"}', value: 1}
    - {labels: '{alertname="AshlarDataMissing"}', value: 1}
    - {labels: '{alertname="AshlarSnapshotScheduleFailing"}', value: 1}
    - {labels: '{alertname="AshlarSelectorFailing"}', value: 1}
    - {labels: '{alertname="AshlarSelectorBlocked"}', value: 1}
    - {labels: '{alertname="AshlarCopyBlocked"}', value: 1}
    - {labels: '{alertname="AshlarCopyStalled"}', value: 1}
    - {labels: '{alertname="AshlarServerImpaired"}', value: 1}
    - {labels: '{alertname="AshlarNodeLost"}', value: 1}
    - {labels: '{alertname="AshlarShareDown"}', value: 1}
    - {labels: '{alertname="AshlarReceiverFailing"}', value: 1}
    - {labels: '{alertname="AshlarKeyMissing"}', value: 1}
    - {labels: '{alertname="AshlarParentOverridden"}', value: 1}
    - {labels: '{alertname="AshlarDrainStuck"}', value: 1}
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 22m
    exp_samples: []

- name: NVMe hosts lack paths or authentication
  interval: 1m
  input_series:
  - {series: 'ashlar_cluster_problems{kind="host-paths"}', values: '1x6 0x2'}
  - {series: 'ashlar_cluster_problems{kind="host-keys-unreadable"}', values: '1x6 0x2'}
  - {series: 'ashlar_cluster_problems{kind="host-unauthenticated"}', values: '1x6 0x2'}
  - {series: 'ashlar_cluster_problems{kind="last-path"}', values: '1x6 0x2'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 4m
    exp_samples: []
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 6m
    exp_samples:
    - {labels: '{alertname="AshlarHostKeysUnreadable"}', value: 1}
    - {labels: '{alertname="AshlarHostLacksPaths"}', value: 1}
    - {labels: '{alertname="AshlarHostUnauthenticated"}', value: 1}
    - {labels: '{alertname="AshlarLastPathDraining"}', value: 1}
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 8m
    exp_samples: []

- name: warnings before an outage
  interval: 1m
  input_series:
  - {series: 'ashlar_cluster_problems{kind="certificate-expiring"}', values: '1x16 0x2'}
  - {series: 'ashlar_cluster_problems{kind="certificate-expired"}', values: '1x16 0x2'}
  - {series: 'ashlar_cluster_problems{kind="token-expiring"}', values: '1x16 0x2'}
  - {series: 'ashlar_cluster_problems{kind="backup-damaged"}', values: '1x16 0x2'}
  - {series: 'ashlar_cluster_problems{kind="verification-overdue"}', values: '1x16 0x2'}
  - {series: 'ashlar_cluster_problems{kind="not-redundant"}', values: '1x16 0x2'}
  - {series: 'ashlar_cluster_problems{kind="tables-rebuilt"}', values: '1x16 0x2'}
  - {series: 'ashlar_cluster_problems{kind="device-filling"}', values: '1x16 0x2'}
  - {series: 'ashlar_cluster_problems{kind="no-spare-capacity"}', values: '1x16 0x2'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 16m
    exp_samples:
    - {labels: '{alertname="AshlarCertificateExpiring"}', value: 1}
    - {labels: '{alertname="AshlarCertificateExpired"}', value: 1}
    - {labels: '{alertname="AshlarTokenExpiring"}', value: 1}
    - {labels: '{alertname="AshlarBackupDamaged"}', value: 1}
    - {labels: '{alertname="AshlarVerificationOverdue"}', value: 1}
    - {labels: '{alertname="AshlarNotRedundant"}', value: 1}
    - {labels: '{alertname="AshlarTablesRebuilt"}', value: 1}
    - {labels: '{alertname="AshlarDeviceFilling"}', value: 1}
    - {labels: '{alertname="AshlarNoSpareCapacity"}', value: 1}
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 18m
    exp_samples: []

- name: an owner stays away
  interval: 5m
  input_series:
  - {series: 'ashlar_cluster_problems{kind="owner-absent"}', values: '1x20'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertname="AshlarOwnerAbsent", alertstate="firing"})'
    eval_time: 55m
    exp_samples: []
  - expr: 'count by (alertname) (ALERTS{alertname="AshlarOwnerAbsent", alertstate="firing"})'
    eval_time: 65m
    exp_samples:
    - {labels: '{alertname="AshlarOwnerAbsent"}', value: 1}

- name: a certificate expires while the group has no leader, and is replaced
  interval: 1m
  input_series:
  - {series: 'ashlar_certificate_expiry_timestamp_seconds{instance="a:1"}', values: '1020x19 2600000x2'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 16m
    exp_samples:
    - {labels: '{alertname="AshlarCertificateExpiring"}', value: 1}
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 19m
    exp_samples:
    - {labels: '{alertname="AshlarCertificateExpiring"}', value: 1}
    - {labels: '{alertname="AshlarCertificateExpired"}', value: 1}
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 21m
    exp_samples: []

- name: replication fails, and recovers
  interval: 1m
  input_series:
  - {series: 'ashlar_cluster_problems{kind="replication-lag"}', values: '1x16 0x2'}
  - {series: 'ashlar_cluster_problems{kind="replication-split-brain"}', values: '1x16 0x2'}
  - {series: 'ashlar_cluster_problems{kind="replication-remote"}', values: '1x16 0x2'}
  - {series: 'ashlar_cluster_problems{kind="replication-damaged"}', values: '1x16 0x2'}
  promql_expr_test:
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 16m
    exp_samples:
    - {labels: '{alertname="AshlarReplicationLate"}', value: 1}
    - {labels: '{alertname="AshlarSplitBrain"}', value: 1}
    - {labels: '{alertname="AshlarRemoteFailing"}', value: 1}
    - {labels: '{alertname="AshlarReplicationNeedsAttention"}', value: 1}
  - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
    eval_time: 18m
    exp_samples: []

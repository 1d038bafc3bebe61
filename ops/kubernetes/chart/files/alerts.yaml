# Alerts for Prometheus: `rule_files: [alerts.yaml]`. They expect the jobs of prometheus.yaml.
# The `command` annotation of each alert names a command that shows the details.
groups:
- name: ashlar
  rules:

  # increase() misses what a counter has counted before its first scrape, after a restart or during a
  # long gap between scrapes. Each alert on a counter therefore also compares it with its last value
  # before the range, and takes its whole value if the process was first scraped within the range.
  - record: instance:ashlar_process_new:5m
    expr: >-
      process_start_time_seconds
      unless process_start_time_seconds
      == last_over_time(process_start_time_seconds[1d] offset 5m)
  - record: instance:ashlar_process_new:10m
    expr: >-
      process_start_time_seconds
      unless process_start_time_seconds
      == last_over_time(process_start_time_seconds[1d] offset 10m)
  - record: instance:ashlar_process_new:1h
    expr: >-
      process_start_time_seconds
      unless process_start_time_seconds
      == last_over_time(process_start_time_seconds[1d] offset 1h)

  # ---- data ----
  - alert: AshlarVolumeUnavailable
    expr: max(ashlar_cluster_volumes_unavailable) > 0
    for: 30s
    labels: {severity: critical}
    annotations:
      summary: "{{ $value }} volumes cannot be served"
      description: >-
        Their I/O is blocked, because an in-sync mirror, a parent snapshot or a master key is missing.
      command: ashlar explain
  - alert: AshlarKeyMissing
    expr: max(ashlar_cluster_problems{kind="key-missing"}) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: a server lacks a master key that volumes use
      description: It cannot take over those volumes. Add the key to its key file, and reload it.
      command: ashlar status
  - alert: AshlarWritesWait
    expr: max(ashlar_cluster_volumes_below_min_copies) > 0
    for: 30s
    labels: {severity: critical}
    annotations:
      summary: "writes to {{ $value }} volumes wait, because too few copies are in sync"
      description: >-
        Reads continue. Bring back the missing mirrors, or lower the minimum with
        `ashlar volume set NAME --min-copies N`.
      command: ashlar explain
  - alert: AshlarVolumeDegraded
    expr: >-
      max(ashlar_cluster_volumes_degraded)
      - (max(ashlar_cluster_volumes_degraded_by_maintenance) or vector(0)) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} volumes have fewer usable mirrors than configured"
      description: >-
        They are still available. If a server or device does not return within the grace period,
        its mirrors are rebuilt on other devices that have enough free space.
      command: ashlar status
  - alert: AshlarParentOverridden
    expr: max(ashlar_cluster_problems{kind="parent-overridden"}) > 0
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: "clones read from a snapshot that an override may have lost"
      description: Flatten each clone to find out whether its inherited blocks are readable.
      command: ashlar status
  - alert: AshlarRequestsFail
    # A volume has this series only from its first client until ten minutes after its last. It is
    # therefore also new if the scrapes just before the range succeeded, and lacked it.
    expr: >-
      sum by (volume) (increase(ashlar_volume_request_failures_total[5m]) > 0
      or ashlar_volume_request_failures_total
      - last_over_time(ashlar_volume_request_failures_total[1d] offset 5m) > 0
      or (ashlar_volume_request_failures_total > 0
      and on (instance) instance:ashlar_process_new:5m)
      or (ashlar_volume_request_failures_total > 0
      unless last_over_time(ashlar_volume_request_failures_total[1d] offset 5m))
      or ((ashlar_volume_request_failures_total > 0
      unless last_over_time(ashlar_volume_request_failures_total[2m] offset 5m))
      and on (instance) last_over_time(process_start_time_seconds[2m] offset 5m)))
      unless on (volume) ashlar_volume_request_failures_total{volume=~"_drill-.*"}
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: "clients of volume {{ $labels.volume }} get errors"
      description: The most common cause is a full device.
      command: "ashlar volume show {{ $labels.volume }}"
  - alert: AshlarBlockUnreadable
    expr: >-
      sum(increase(ashlar_coordinator_blocks_unreadable_total[1h]) > 0
      or ashlar_coordinator_blocks_unreadable_total
      - last_over_time(ashlar_coordinator_blocks_unreadable_total[1d] offset 1h) > 0
      or (ashlar_coordinator_blocks_unreadable_total > 0
      and on (instance) instance:ashlar_process_new:1h))
    labels: {severity: critical}
    annotations:
      summary: blocks of a volume cannot be read on any mirror
      description: The log of the volume's coordinator lists them. Reads fail until they are overwritten.
      command: ashlar status
  - alert: AshlarWritesLost
    expr: >-
      sum(increase(ashlar_coordinator_activations_lossy_total[1h]) > 0
      or ashlar_coordinator_activations_lossy_total
      - last_over_time(ashlar_coordinator_activations_lossy_total[1d] offset 1h) > 0
      or (ashlar_coordinator_activations_lossy_total > 0
      and on (instance) instance:ashlar_process_new:1h))
    labels: {severity: critical}
    annotations:
      summary: a volume may have lost writes that were acknowledged but not flushed
      description: All its mirrors lost power, or an operator overrode its in-sync set.
      command: ashlar volume list
  - alert: AshlarRewriteInterrupted
    expr: max(ashlar_cluster_problems{kind="rewrite-interrupted"}) > 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: a revert, restore or import was interrupted, and its volume cannot be used
      description: Resume it, or undo it.
      command: ashlar explain
  - alert: AshlarDataMissing
    expr: max(ashlar_cluster_problems{kind="data-missing"}) > 0
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: a volume has zeros in place of data that could not be restored or imported
      description: Restore an intact backup, or repair its content.
      command: ashlar status
  - alert: AshlarCopyBlocked
    expr: max by (kind) (ashlar_cluster_problems{kind=~"waits-for-space|block-unreadable"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "a copy waits for space, or a block is unreadable: {{ $labels.kind }}"
      command: ashlar explain
  - alert: AshlarNodeLost
    expr: max(ashlar_cluster_problems{kind="node-lost"}) > 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: pods with Ashlar volumes stay on a lost Kubernetes node
      command: ashlar explain
  - alert: AshlarShareDown
    expr: max(ashlar_cluster_problems{kind="share-down"}) > 0
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: the NFS server of a ReadWriteMany claim is not ready, and its clients wait
      command: ashlar explain
  - alert: AshlarReceiverFailing
    expr: max(ashlar_cluster_problems{kind="receiver-failing"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} receivers of notifications cannot be reached"
      command: ashlar notify list
  - alert: AshlarCopyStalled
    expr: max(ashlar_cluster_problems{kind="copy-stalled"}) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "a repair, resync, move or flatten of {{ $value }} volumes makes no progress"
      command: ashlar status
  - alert: AshlarSnapshotScheduleFailing
    expr: max(ashlar_cluster_problems{kind="schedule"}) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "the last scheduled snapshot of {{ $value }} volumes was not taken"
      command: ashlar status
  - alert: AshlarSelectorFailing
    expr: max(ashlar_cluster_problems{kind="selector-failing"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "the schedules of {{ $value }} selectors fail for several volumes"
      command: ashlar status
  - alert: AshlarSelectorBlocked
    expr: max(ashlar_cluster_problems{kind="selector-blocked"}) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "volumes match a selector, and cannot get its schedule"
      command: ashlar status

  # ---- NVMe hosts ----
  - alert: AshlarHostLacksPaths
    expr: max(ashlar_cluster_problems{kind="host-paths"}) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} NVMe hosts have fewer paths than they should"
      description: Run 'nvme connect-all' on these hosts, and check that they reach the servers.
      command: ashlar status
  - alert: AshlarHostUnauthenticated
    expr: max(ashlar_cluster_problems{kind="host-unauthenticated"}) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} NVMe hosts have a secret, but are connected without authentication"
      description: A controller without the secret is removed at its next reconnect. Replace it before then.
      command: ashlar status
  - alert: AshlarHostKeysUnreadable
    expr: max(ashlar_cluster_problems{kind="host-keys-unreadable"}) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} servers cannot decrypt the keys of NVMe hosts"
      description: Copy sealing.key from another machine to their TLS directories, or upgrade those of an earlier release.
      command: ashlar status
  - alert: AshlarLastPathDraining
    expr: max(ashlar_cluster_problems{kind="last-path"}) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} draining servers have the last path of an NVMe host"
      description: Connect the hosts to other servers before you stop these.
      command: ashlar status

  # ---- disks ----
  - alert: AshlarDeviceFull
    expr: ashlar_device_free_bytes < 1048576
    for: 10s
    labels: {severity: critical}
    annotations:
      summary: "device {{ $labels.device }} of {{ $labels.instance }} is full"
      description: >-
        Writes to volumes with a mirror on it fail. Trim or delete volumes, add a device, or drain
        the server.
      command: ashlar server list
  - alert: AshlarDeviceNearlyFull
    expr: >-
      ashlar_device_free_bytes / (ashlar_device_free_bytes + ashlar_device_live_bytes) < 0.1
      and ashlar_device_free_bytes >= 1048576
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "device {{ $labels.device }} of {{ $labels.instance }} has less than 10% free space"
      command: ashlar server list
  - alert: AshlarDeviceFilling
    expr: max(ashlar_cluster_problems{kind="device-filling"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} devices are 85 % full, or will be full within a week"
      description: Add devices, trim volumes, delete snapshots, or delete and purge volumes.
      command: ashlar status
  - alert: AshlarNoSpareCapacity
    expr: max(ashlar_cluster_problems{kind="no-spare-capacity"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: if the largest server failed, the others would lack the space to rebuild its mirrors
      description: Add devices, or delete volumes or snapshots.
      command: ashlar status
  - alert: AshlarDeviceFailed
    expr: ashlar_device_failed == 1
    labels: {severity: warning}
    annotations:
      summary: "device {{ $labels.device }} of {{ $labels.instance }} has failed"
      description: Its mirrors are rebuilt on other devices. Replace the disk.
      command: ashlar server list
  - alert: AshlarDeviceHangs
    expr: ashlar_device_silent_seconds > 5
    for: 10s
    labels: {severity: warning}
    annotations:
      summary: "the disk of device {{ $labels.device }} of {{ $labels.instance }} does not answer"
      command: ashlar server list
  - alert: AshlarDeviceSlow
    expr: ashlar_device_slow > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "device {{ $labels.device }} of {{ $labels.instance }} is much slower than its class"
      description: Volumes do without it where they can. Check the disk, or drain the device.
      command: ashlar explain
  - alert: AshlarServerImpaired
    expr: max by (kind) (ashlar_cluster_problems{kind=~"faulty-link|cpu-starved|path-mtu|slow-peer"}) > 0
    for: 2m
    labels: {severity: warning}
    annotations:
      summary: "a server or metadata peer works much worse than the others: {{ $labels.kind }}"
      command: ashlar explain
  - alert: AshlarBadBlocks
    expr: >-
      increase(ashlar_device_scrub_bad_blocks_total[1h]) > 0
      or ashlar_device_scrub_bad_blocks_total
      - last_over_time(ashlar_device_scrub_bad_blocks_total[1d] offset 1h) > 0
      or (ashlar_device_scrub_bad_blocks_total > 0
      and on (instance) instance:ashlar_process_new:1h)
      or increase(ashlar_coordinator_blocks_repaired_total[1h]) > 0
      or ashlar_coordinator_blocks_repaired_total
      - last_over_time(ashlar_coordinator_blocks_repaired_total[1d] offset 1h) > 0
      or (ashlar_coordinator_blocks_repaired_total > 0
      and on (instance) instance:ashlar_process_new:1h)
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.instance }} found corrupt blocks on its disks"
      description: They are repaired from other mirrors. Replace the disk if this happens again.
      command: ashlar server list

  # ---- servers ----
  - alert: AshlarServerDown
    expr: ashlar_server_alive == 0 unless on (server) ashlar_server_in_maintenance == 1
    for: 30s
    labels: {severity: warning}
    annotations:
      summary: "server {{ $labels.server }} is down, frozen or unreachable"
      description: >-
        Other servers have taken over its volumes. If it will not return, remove it.
      command: ashlar server list
  - alert: AshlarServerNotScraped
    # A server that is down has its own alert. The second part finds servers that are no targets.
    expr: >-
      (up{job="ashlar-server"} == 0
      unless on () count(up{job="ashlar-server"} == 0)
      <= count(max by (server) (ashlar_server_alive) == 0))
      or (count(max by (server) (ashlar_server_alive) == 1)
      > (count(up{job="ashlar-server"}) or vector(0))
      and on () count(up{job="ashlar-metadata"}))
    for: 2m
    labels: {severity: warning}
    annotations:
      summary: "a live server is not scraped {{ $labels.instance }}"
      description: >-
        No alert covers its devices and clients. Start it with --metrics, add it to the job
        ashlar-server, and check the firewall.
      command: ashlar server list
  - alert: AshlarDrainStuck
    expr: max(ashlar_cluster_problems{kind=~"drain-stuck|device-drain-stuck"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: the mirrors of a draining server or device have no target
      description: Add a server or a device, or end the drain.
      command: ashlar status
  - alert: AshlarMaintenanceExpired
    expr: max by (server) (ashlar_server_maintenance_expired) == 1
    labels: {severity: warning}
    annotations:
      summary: "the maintenance mode of server {{ $labels.server }} has expired"
      description: >-
        If the server is down, its mirrors are rebuilt elsewhere after the grace period. End
        maintenance mode, or enter it again.
      command: ashlar server list
  - alert: AshlarPeerUnreachable
    expr: >-
      ashlar_peer_links < ashlar_peer_links_wanted
      and on(peer) label_replace(ashlar_server_alive == 1, "peer", "$1", "server", "(.+)")
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.instance }} cannot reach server {{ $labels.peer }}, which is alive"
      description: Check the firewall, the server's address and the certificates.
      command: ashlar server list
  - alert: AshlarLinksRefused
    expr: >-
      increase(ashlar_net_links_over_limit_total[10m]) > 0
      or ashlar_net_links_over_limit_total
      - last_over_time(ashlar_net_links_over_limit_total[1d] offset 10m) > 0
      or (ashlar_net_links_over_limit_total > 0
      and on (instance) instance:ashlar_process_new:10m)
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.instance }} refuses connections from other servers, because it has too many"
      description: >-
        The limit suffices for all registered servers. Look for other programs that connect to
        its peer port.
      command: ashlar server list

  # ---- backups ----
  - alert: AshlarBackupOverdue
    expr: max by (volume) (ashlar_backup_overdue) == 1
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "the scheduled backup of volume {{ $labels.volume }} is more than two periods old"
      description: Its runs fail, take longer than the period, or wait for a runner.
      command: ashlar backup schedules
  - alert: AshlarBackupFailing
    # Also finds a store that is never pruned, although its backups succeed.
    expr: max by (volume) (ashlar_backup_failing) == 1
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: "the backup schedule of volume {{ $labels.volume }} has reported an error for an hour"
      command: ashlar backup schedules
  - alert: AshlarRestoreDrillOverdue
    # Also fires if no drill has ever succeeded, and while no runner is alive.
    expr: max by (volume) (ashlar_drill_overdue) == 1
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "no restore drill of volume {{ $labels.volume }} has succeeded for two periods"
      description: Its drills fail, take longer than the period, or wait for a backup or a runner.
      command: ashlar backup schedules
  - alert: AshlarRestoreDrillFailing
    # The first retries follow within minutes.
    expr: max by (volume) (ashlar_drill_failing) == 1
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: "the last restore drill of volume {{ $labels.volume }} has failed"
      description: Its newest backup may not be restorable.
      command: ashlar status
  - alert: AshlarNoRunner
    expr: max(ashlar_cluster_runners_alive) == 0 and max(ashlar_cluster_backup_schedules) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: backups are scheduled, but no runner is alive
      description: No scheduled backup is made until 'ashlar runner' is started.
      command: ashlar backup schedules

  # ---- certificates and tokens ----
  # A daemon's own metric names the file. The leader also knows daemons that are not scraped.
  - alert: AshlarCertificateExpiring
    expr: >-
      ashlar_certificate_expiry_timestamp_seconds - time() < 30 * 86400
      or on () max(ashlar_cluster_problems{kind="certificate-expiring"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "a certificate expires within 30 days {{ $labels.instance }} {{ $labels.certificate }}"
      description: Replace it, and send the daemon SIGHUP.
      command: ashlar status
  - alert: AshlarCertificateExpired
    expr: >-
      ashlar_certificate_expiry_timestamp_seconds - time() < 0
      or on () max(ashlar_cluster_problems{kind="certificate-expired"}) > 0
    labels: {severity: critical}
    annotations:
      summary: "a certificate has expired {{ $labels.instance }} {{ $labels.certificate }}"
      description: New connections fail. Replace it, and send the daemon SIGHUP.
      command: ashlar status
  - alert: AshlarNotRedundant
    expr: max(ashlar_cluster_problems{kind="not-redundant"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: The metadata group has fewer than three peers
      description: The loss of one machine can stop the cluster. Join more machines.
      command: ashlar status
  - alert: AshlarTablesRebuilt
    expr: max(ashlar_cluster_problems{kind="tables-rebuilt"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: The mapping tables were rebuilt without their schedules
      description: No snapshots or backups are made until you create the schedules again.
      command: ashlar status
  - alert: AshlarBackupDamaged
    expr: max(ashlar_cluster_problems{kind="backup-damaged"}) > 0
    for: 15m
    labels: {severity: critical}
    annotations:
      summary: Backups are damaged or archived
      description: They cannot be restored. Repair them while the volumes still have their blocks.
      command: ashlar status
  - alert: AshlarVerificationOverdue
    expr: max(ashlar_cluster_problems{kind="verification-overdue"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: The backups of a store have not been verified within its period
      description: Damage would go unnoticed. Check the runners and the store.
      command: ashlar status
  - alert: AshlarProtectionMissing
    expr: max by (kind) (ashlar_cluster_problems{kind=~"no-backup|kit-unconfirmed|master-key-unsaved|locks-not-extended"}) > 0
    for: 1d
    labels: {severity: warning}
    annotations:
      summary: "Recent backups, a copy of a recovery kit, or the locks of a bucket are missing ({{ $labels.kind }})"
      description: Data could not be restored if the cluster were lost.
      command: ashlar status
  - alert: AshlarVolumesNotEncrypted
    expr: max(ashlar_cluster_problems{kind="not-encrypted"}) > 0
    for: 1d
    labels: {severity: warning}
    annotations:
      summary: Encryption is on, but older volumes are not encrypted
      description: Replace each with a clone, which is encrypted.
      command: ashlar encryption show
  - alert: AshlarOwnerAbsent
    expr: max(ashlar_cluster_problems{kind="owner-absent"}) > 0
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: A volume is owned by a machine that is not connected
      description: No other machine can use the volume until it is released.
      command: ashlar status
  - alert: AshlarTokenExpiring
    expr: max(ashlar_cluster_problems{kind="token-expiring"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value }} API tokens expire soon, or have just expired"
      description: Give their users new tokens, and revoke the old ones.
      command: ashlar status

  # ---- replication ----
  - alert: AshlarReplicationLate
    expr: max(ashlar_cluster_problems{kind="replication-lag"}) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: the replica of a group is behind
      description: A failover now would lose more than planned.
      command: ashlar status
  - alert: AshlarSplitBrain
    expr: max(ashlar_cluster_problems{kind="replication-split-brain"}) > 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: both clusters of a replication group have been its primary
      description: Stop the application at one site, and rejoin there.
      command: ashlar status
  - alert: AshlarReplicationNeedsAttention
    expr: >-
      max by (kind)
      (ashlar_cluster_problems{kind=~"replication-no-primary|replication-damaged|replication-point-kept"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "a replication group has no primary, or one of its sites has lost data: {{ $labels.kind }}"
      command: ashlar status
  - alert: AshlarRemoteFailing
    expr: max(ashlar_cluster_problems{kind="replication-remote"}) > 0
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: this cluster cannot pull from a remote
      description: Check its address and token, and that a runner is alive.
      command: ashlar status

  # ---- the management API ----
  - alert: AshlarApiDown
    expr: up{job="ashlar-api"} == 0
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: "API instance {{ $labels.instance }} does not answer"
      description: Volumes keep serving I/O. Restart the instance.
      command: systemctl status ashlar-agent ashlar-api
  - alert: AshlarApiFails
    # A few requests may fail during an election of the metadata group.
    expr: >-
      increase(ashlar_api_failures_total[10m]) > 4
      or ashlar_api_failures_total
      - last_over_time(ashlar_api_failures_total[1d] offset 10m) > 4
      or (ashlar_api_failures_total > 4
      and on (instance) instance:ashlar_process_new:10m)
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: "API instance {{ $labels.instance }} answers requests with status 500 or above"
      description: The metadata group may be unavailable, or the devices full.
      command: ashlar explain

  # ---- the metadata group ----
  - alert: AshlarMetadataNoLeader
    expr: (sum(ashlar_metadata_leader) or vector(0)) == 0 and on() count(up{job="ashlar-metadata"})
    for: 15s
    labels: {severity: critical}
    annotations:
      summary: the metadata group has no leader
      description: >-
        Volumes with healthy mirrors keep serving I/O, but metadata changes and failovers are not
        possible. Start a majority of the metadata peers.
      command: ashlar status
  - alert: AshlarMetadataPeerDown
    # One metadata peer may be down with each machine whose server is down in maintenance mode.
    expr: >-
      up{job="ashlar-metadata"} == 0
      unless on () count(up{job="ashlar-metadata"} == 0)
      <= count(max by (server) (ashlar_server_alive == 0 and ashlar_server_in_maintenance == 1))
    for: 1m
    labels: {severity: warning}
    annotations:
      summary: "metadata peer {{ $labels.instance }} does not answer"
      description: The group keeps working while a majority of its peers is up.
      command: ashlar status

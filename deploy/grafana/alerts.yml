# Alert rules for Prometheus; `promtool check rules alerts.yml` reads them.
groups:
  - name: zdfs
    rules:
      - alert: ZdfsGatewayGone
        expr: >-
          up == 0 and on (job, instance)
          (up{job="zdfs"} or last_over_time(zdfs_cluster_visible[7d]))
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Prometheus does not reach the gateway {{ $labels.instance }}.
          action: Run dfsctl cluster status, and start that server. The whole cluster may be down.
      - alert: ZdfsNoMetrics
        expr: absent(zdfs_cluster_visible)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No gateway gives metrics, so no other alert about the cluster can fire.
          action: Look at the targets of Prometheus, and run dfsctl cluster status.
      - alert: ZdfsCriticalFinding
        expr: zdfs_finding_since_timestamp_seconds{level="critical", muted="no"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Files are lost or out of reach ({{ $labels.id }}).
          action: dfsctl health names the cause and the next step.
      - alert: ZdfsFinding
        expr: zdfs_finding_since_timestamp_seconds{level=~"problem|warning", muted="no"}
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The cluster has had the finding {{ $labels.id }} for 15 minutes.
          action: dfsctl health names the cause and the next step.
      - alert: ZdfsDegraded
        expr: zdfs_cluster_health{health="degraded"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The cluster has been degraded for five minutes.
          action: dfsctl cluster status names the head, the node or the gateway.
      - alert: ZdfsGatewaySeesNoCluster
        expr: zdfs_cluster_visible == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The gateway {{ $labels.instance }} reaches no head, or its ticket is no good.
          action: Run dfsctl cluster status; see deploy/manual/operate/monitoring.md for the ticket.
      - alert: ZdfsTokenEnds
        expr: zdfs_tokens_ending > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} tokens or access keys end within seven days."
          action: dfsctl cluster status names them. Replace each one, then remove it.
      - alert: ZdfsCertificateEnds
        expr: (zdfs_gateway_certificate_end_seconds > 0) - time() < 7 * 86400
        labels: {severity: warning}
        annotations:
          summary: The TLS certificate of the gateway {{ $labels.instance }} ends within seven days.
          action: Renew its files. The gateway reads them by itself; its log says if it cannot.
      - alert: ZdfsUnavailable
        expr: zdfs_cluster_health{health="unavailable"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Some files cannot be read or written.
          action: dfsctl cluster status tells the reason; start the heads or nodes that are missing.
      - alert: ZdfsGroupsDown
        expr: zdfs_groups{state="down"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} groups have too few live copies to be written."
          action: Start the storage nodes that dfsctl node list shows as down.
      - alert: ZdfsNodeDown
        expr: zdfs_node_up == 0 and zdfs_node_in == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Storage node {{ $labels.node }} on {{ $labels.host }} is silent.
          action: Start it again; if it is gone for good, its copies are made anew elsewhere.
      - alert: ZdfsArchiveOld
        expr: zdfs_archive_age_seconds > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The loss of all heads would lose the last {{ $value | humanizeDuration }}.
          action: dfsctl cluster status says why the nodes take no archive; see deploy/manual/operate/backup.md.
      - alert: ZdfsVaultOld
        expr: zdfs_vault_age_seconds > zdfs_vault_patience_seconds
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The loss of the whole cluster would lose the last {{ $value | humanizeDuration }}.
          action: dfsctl vault status says why the vault is behind; see deploy/manual/operate/backup.md.
      - alert: ZdfsVaultReplaced
        expr: zdfs_vault_replaced == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Another cluster has taken the vault over, so this one has no backup.
          action: dfsctl vault status says how to go on; see deploy/manual/operate/backup.md.
      - alert: ZdfsVaultInDoubt
        expr: zdfs_vault_in_doubt > zdfs_vault_replaced
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: A restore from the vault may fail.
          action: dfsctl vault status says why; see deploy/manual/operate/backup.md.
      - alert: ZdfsGroupsDegraded
        expr: zdfs_groups{state="degraded"} > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} groups have had fewer copies than asked for since half an hour."
          action: dfsctl tasks shows what repairs them, and why it waits.
      - alert: ZdfsSpaceLow
        expr: sum(zdfs_node_used_bytes) / sum(zdfs_node_total_bytes) > 0.85
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of all space is used."
          action: Add a storage node with dfsctl node create, then dfsctl rebalance.
      - alert: ZdfsNodeFull
        expr: zdfs_node_accepts_writes == 0 and zdfs_node_up == 1 and zdfs_node_total_bytes > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Storage node {{ $labels.node }} takes no new blocks.
          action: Run dfsctl rebalance, or give the node more disks.
      - alert: ZdfsDiskFailed
        expr: zdfs_node_directories_failed > 0
        labels: {severity: warning}
        annotations:
          summary: Storage node {{ $labels.node }} has lost {{ $value }} data directories.
          action: Replace the disk and start the node again.
      - alert: ZdfsBlocksDamaged
        expr: zdfs_node_blocks_bad > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Storage node {{ $labels.node }} has {{ $value }} damaged blocks not replaced yet.
          action: dfsctl fsck tells which files they belong to.
      - alert: ZdfsHeadBehind
        expr: zdfs_head_lag_entries > 10000 or zdfs_head_silent_seconds > 30
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Head {{ $labels.head }} does not keep up, or is gone; fewer heads may fail now.
          action: Start it again; dfsctl head list shows the others.
      - alert: ZdfsLeadersChange
        expr: changes(zdfs_raft_term[10m]) > 3
        labels: {severity: warning}
        annotations:
          summary: The heads have elected {{ $value }} leaders in ten minutes.
          action: Look for a slow disk or network of a head.
      - alert: ZdfsGatewayErrors
        expr: sum(rate(zdfs_gateway_requests_total{status=~"5.."}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} HTTP requests per second fail for reasons of the cluster."
          action: The gateway's log and dfsctl cluster status tell why.
      - alert: ZdfsHeadFull
        expr: zdfs_head_accepts_changes == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Head {{ $labels.head }} takes no changes, since its disk is full.
          action: Free space there; removals still work, and no restart is needed.
      - alert: ZdfsHeadTableDamaged
        expr: zdfs_head_table_damaged == 1
        labels: {severity: critical}
        annotations:
          summary: The table of head {{ $labels.head }} is damaged.
          action: Check its disk. It fetches a good table if another head has one (deploy/manual/operate/recovery.md).
      - alert: ZdfsHeadDiskFillsUp
        expr: 1 - zdfs_head_disk_free_bytes / (zdfs_head_disk_bytes > 0) > 0.85
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of head {{ $labels.head }} is {{ $value | humanizePercentage }} full."
          action: Free space there, or give the head a larger disk (deploy/manual/operate/recovery.md).
      - alert: ZdfsHeadDiskNearlyFull
        expr: 1 - zdfs_head_disk_free_bytes / (zdfs_head_disk_bytes > 0) > 0.95
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of head {{ $labels.head }} is {{ $value | humanizePercentage }} full."
          action: Free space there now; a full head takes no changes.
      - alert: ZdfsNodeFillsUp
        expr: zdfs_node_used_bytes / (zdfs_node_total_bytes > 0) > 0.85
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Storage node {{ $labels.node }} on {{ $labels.host }} is {{ $value | humanizePercentage }} full."
          action: Add a storage node with dfsctl node create; data moves to it.
      - alert: ZdfsNodeNearlyFull
        expr: zdfs_node_used_bytes / (zdfs_node_total_bytes > 0) > 0.95
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Storage node {{ $labels.node }} on {{ $labels.host }} is {{ $value | humanizePercentage }} full."
          action: Add a storage node now, or remove files and their history.
      - alert: ZdfsBucketNearQuota
        expr: >-
          max by (bucket) (zdfs_bucket_quota_used_bytes / (zdfs_bucket_quota_bytes > 0)) > 0.9
          or max by (bucket) (zdfs_bucket_quota_used_files / (zdfs_bucket_quota_files > 0)) > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The bucket {{ $labels.bucket }} has used {{ $value | humanizePercentage }} of its quota."
          action: Remove objects and former versions, or raise the quota with dfsctl quota set.
      - alert: ZdfsJobFails
        expr: zdfs_job_failing == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The job {{ $labels.task }} has left work out for an hour."
          action: dfsctl tasks says why.
      - alert: ZdfsClockOff
        expr: abs(zdfs_head_clock_off_seconds) > 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The clock of head {{ $labels.head }} is {{ $value }} s off."
          action: Have chrony or systemd-timesyncd run on that machine.

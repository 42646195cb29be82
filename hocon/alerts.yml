# Prometheus alert rules for Akka.Zab. Add this file to rule_files, and scrape each ensemble as one job.
# "and zab_epoch" keeps a rule from matching Apache ZooKeeper, which has metrics of the same names.
# OpenTelemetry appends _total to the counters that have ZooKeeper's names, so those rules have both forms.
# See src/docs/operate/monitoring.md, and src/docs/operate/troubleshooting.md when an alert fires.
groups:
  - name: zab
    rules:
      - alert: ZabNoLeader
        expr: sum by (job) (zab_leading) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: The ensemble has no leader and accepts no writes.
          description: Run zab status, and start or reconnect a majority of the servers.

      # Covers jobs whose names begin with zab, and any job that had a server during the last day.
      - alert: ZabServerDown
        expr: up == 0 and on (job) (up{job=~"(.*/)?zab.*"} or max_over_time(zab_build_info[1d]))
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The server cannot be scraped.
          description: Check its process, its certificate, and the login of Prometheus.

      # A deleted or pending pod is no target, and pushed metrics have no "up", so ZabServerDown sees neither.
      - alert: ZabAllServersGone
        expr: max by (job) (max_over_time(zab_build_info[1d])) unless on (job) (zab_build_info or up == 0)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The job had servers during the last day, and now none reports metrics.
          description: Check the pods or processes, and the service discovery or the OpenTelemetry collector.

      - alert: ZabNotServing
        expr: zab_build_info unless on (job, instance) zab_serving == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The server runs but serves no clients.
          description: Read its log, and check its connections to the other servers.

      - alert: ZabJournalStalled
        expr: zab_journal_stalled_seconds > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: The server cannot write to its journal.
          description: Check whether its disk is full, hung or very slow, and stop no other server.

      - alert: ZabVoterMissing
        expr: synced_followers < quorum_size - 1 and zab_leading == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A voter is not synchronized with the leader.
          description: Find it with zab status, and stop no other server.

      - alert: ZabFrequentElections
        expr: max by (job) (changes(zab_epoch[15m])) > 3
        labels: { severity: warning }
        annotations:
          summary: There were more than three elections in 15 minutes.
          description: Check disks, network and CPU.

      - alert: ZabReplicasDiverged
        expr: (increase(digest_mismatches_count[10m]) or increase(digest_mismatches_count_total[10m])) > 0 and zab_epoch
        labels: { severity: critical }
        annotations:
          summary: The trees of two servers differ.
          description: Read the log, and replace the wrong copy.

      - alert: ZabTreeNearLimit
        expr: zab_tree_bytes / zab_tree_limit_bytes > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The tree uses more than 80% of its memory limit.
          description: Delete znodes, or add memory.

      - alert: ZabWritesRefused
        expr: increase(zab_tree_refused_writes_total[5m]) > 0
        labels: { severity: critical }
        annotations:
          summary: Writes are refused at the memory limit.
          description: Delete znodes, or add memory.

      - alert: ZabWatchesRefused
        expr: increase(zab_watches_refused_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: Watches are refused at the memory limit.
          description: Find the session in the log, or add memory.

      - alert: ZabSequenceNearOverflow
        expr: zab_sequence_near_overflow > 0
        labels: { severity: warning }
        annotations:
          summary: A sequence counter has used 80% of its range.
          description: Recreate the znode that the log names.

      - alert: ZabSlowDisk
        expr: (increase(fsync_threshold_exceed_count[10m]) or increase(fsync_threshold_exceed_count_total[10m])) > 0 and zab_epoch
        labels: { severity: warning }
        annotations:
          summary: Journal writes are slow.
          description: Check the disk of the data folder, and whether zab status reports a paused process.

      - alert: ZabDiskLow
        expr: zab_disk_free_bytes / zab_disk_size_bytes < 0.15
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Less than 15% of a disk is free.
          description: Free space, or shorten the retention of history and backups.

      - alert: ZabDiskAlmostFull
        expr: zab_disk_free_bytes / zab_disk_size_bytes < 0.05
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Less than 5% of a disk is free.
          description: Free space now.

      - alert: ZabFormerZooKeeperActive
        expr: zab_migration_source_active > 0
        labels: { severity: critical }
        annotations:
          summary: ZooKeeper runs, or has written, after the move.
          description: Stop and disable it; the server's log names it.

      - alert: ZabCertificateExpiresSoon
        expr: zab_certificate_expiry_timestamp_seconds - time() < 21 * 86400
        labels: { severity: warning }
        annotations:
          summary: A certificate expires within 21 days.
          description: Replace its file; no restart is needed.

      - alert: ZabCertificateExpiring
        expr: zab_certificate_expiry_timestamp_seconds - time() < 3 * 86400
        labels: { severity: critical }
        annotations:
          summary: A certificate expires within 3 days, or has expired.
          description: Replace its file now.

      - alert: ZabCaExpiresSoon
        expr: zab_ca_expiry_timestamp_seconds - time() < 60 * 86400
        labels: { severity: warning }
        annotations:
          summary: A trusted CA expires within 60 days.
          description: Add a new CA, renew the certificates, and remove the old CA.

      # The threshold is 1.5 times the default of akka.zab.backup.every.
      - alert: ZabBackupOld
        expr: zab_backup_age_seconds > 9 * 3600
        labels: { severity: warning }
        annotations:
          summary: The newest backup is more than 9 hours old.
          description: Read the log. Check the backup disk, and that the server is in the quorum.

      - alert: ZabBackupFailing
        expr: increase(zab_backup_failures_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: Scheduled backups fail.
          description: Read the log. Check the backup disk, and that the server is in the quorum.

      - alert: ZabHistoryFailing
        expr: increase(zab_history_failures_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: The history is not being recorded.
          description: Check the free space of the data folder.

      - alert: ZabOpenFilesNearLimit
        expr: open_file_descriptor_count / max_file_descriptor_count > 0.8 and zab_epoch
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: More than 80% of the file descriptors are in use.
          description: Raise the limit of open files.

      - alert: ZabMixedVersions
        expr: count by (job) (count by (job, version) (zab_build_info)) > 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The servers have run different versions for an hour.
          description: Finish the upgrade.

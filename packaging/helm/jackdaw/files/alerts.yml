# Prometheus alert rules for Jackdaw. The `command` annotation suggests a diagnostic command, and
# docs/operations/monitoring.md is the runbook. Every node reports the same value for cluster-wide metrics, so those are
# aggregated with max, and per-node metrics with sum.
groups:
  - name: jackdaw-cluster
    rules:
      - alert: JackdawNoController
        # The count is briefly 0 during an election.
        expr: sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) != 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} active controllers, expected 1"
          description: Topic changes, leader elections and offset commits require a majority of the voters.
          command: jackdaw quorum describe

      - alert: JackdawPartitionsWithoutLeader
        expr: max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partition{{ if ne $value 1.0 }}s{{ end }} offline (no leader)"
          description: Clients cannot produce to or consume from these partitions.
          command: jackdaw cluster explain

      - alert: JackdawPartitionsBelowMinInSync
        expr: sum by (job) (kafka_server_replicamanager_underminisrpartitioncount) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partition{{ if ne $value 1.0 }}s{{ end }} below min.insync.replicas"
          description: Writes with acks=all are rejected.
          command: jackdaw cluster explain

      - alert: JackdawPartitionsUnderReplicated
        expr: sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partition{{ if ne $value 1.0 }}s{{ end }} under-replicated"
          description: A replica is offline or lagging. The remaining in-sync replicas have all committed records.
          command: jackdaw cluster explain

      - alert: JackdawPartitionsNotLedByPreferred
        expr: max by (job) (kafka_controller_kafkacontroller_preferredreplicaimbalancecount) > 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "{{ $value }} partition{{ if ne $value 1.0 }}s{{ end }} not led by the preferred replica"
          description: Leadership is unevenly distributed across brokers.
          command: jackdaw cluster explain

      - alert: JackdawReplicasFallBehind
        # Broker failures are not counted here; the alerts above cover them.
        expr: sum by (job) (increase(kafka_server_replicamanager_isrshrinks_total[15m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The ISR shrinks repeatedly
          description: A disk, network or broker cannot keep up with the produce rate.
          command: jackdaw top

      - alert: JackdawBrokerExcluded
        expr: max by (job) (jackdaw_excluded_brokers) > 0
        # An exclusion after a single pause ends within this time.
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A slow broker is excluded
          description: Two leaders reported it as a slow follower. Its partitions have one in-sync replica less.
          command: jackdaw cluster explain

      - alert: JackdawUncleanElection
        expr: sum by (job) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[15m])) > 0
        labels: {severity: critical}
        annotations:
          summary: Unclean leader election
          description: An out-of-sync replica became leader. Acknowledged records may be lost.
          command: jackdaw topic describe

  - name: jackdaw-node
    rules:
      - alert: JackdawNodeDown
        expr: up{job=~".*jackdaw.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Broker {{ $labels.instance }} is down"
          description: The process exited or is still starting, or Prometheus cannot scrape its HTTP port.
          command: jackdaw cluster explain

      - alert: JackdawDirectoryFailed
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        labels: {severity: critical}
        annotations:
          summary: "Log directory failed on {{ $labels.instance }}"
          description: Its replicas are offline. Leadership moves to other in-sync replicas, if any.
          command: jackdaw cluster explain

      - alert: JackdawShardStalled
        expr: jackdaw_stalled_shards > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A shard on {{ $labels.instance }} is stalled"
          description: Its partitions and connections are blocked. Check the data disks.
          command: jackdaw cluster explain

      - alert: JackdawSyncFails
        expr: increase(jackdaw_log_flush_failures_total[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "A disk on {{ $labels.instance }} failed an fsync"
          description: The affected logs reject writes until the broker has verified them.
          command: jackdaw cluster explain

      - alert: JackdawDiskSlow
        # One slow fsync sets the metric for only a minute.
        expr: jackdaw_log_directory_slow > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Disk is slow: {{ $labels.directory }} on {{ $labels.instance }}"
          description: An fsync or write hangs or takes seconds. Check the device, its limits and its other users.
          command: jackdaw cluster explain

      - alert: JackdawDiskSaturated
        expr: jackdaw_log_directory_saturated > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Disk is saturated: {{ $labels.directory }} on {{ $labels.instance }}"
          description: Writers are throttled to the disk's rate. Add disk throughput or reduce the load.
          command: jackdaw cluster explain

      - alert: JackdawDiskNearlyFull
        expr: 1 - jackdaw_log_directory_free_bytes / jackdaw_log_directory_size_bytes > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Disk nearly full: {{ $labels.directory }} on {{ $labels.instance }}
            is {{ $value | humanizePercentage }} full
          description: The broker rejects writes when the disk is full.
          command: jackdaw cluster log-dirs

      - alert: JackdawDiskFull
        expr: 1 - jackdaw_log_directory_free_bytes / jackdaw_log_directory_size_bytes > 0.95
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            Disk nearly full: {{ $labels.directory }} on {{ $labels.instance }}
            is {{ $value | humanizePercentage }} full
          description: The broker rejects writes when the disk is full.
          command: jackdaw cluster log-dirs

      - alert: JackdawLogCorrupt
        expr: increase(jackdaw_corrupt_ranges_found_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} found corrupt records on a disk"
          description: The broker repairs them from another replica. Check the disk.
          command: jackdaw cluster events

      - alert: JackdawLogNotRepaired
        expr: jackdaw_corrupt_ranges > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot repair corrupt records"
          description: Consumers and new replicas cannot read past them.
          command: jackdaw cluster explain

      - alert: JackdawLogsNotCompacted
        expr: jackdaw_uncompactable_logs > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} log{{ if ne $value 1.0 }}s{{ end }} on {{ $labels.instance }} cannot be compacted"
          description: These logs keep growing until the cause is fixed.
          command: jackdaw log explain

      - alert: JackdawCertificateEnds
        expr: jackdaw_certificate_expiry_seconds - time() < 30 * 86400
        labels: {severity: warning}
        annotations:
          summary: >-
            TLS certificate of listener {{ $labels.listener }} on {{ $labels.instance }}
            {{ if lt $value 0.0 }}has expired{{ else }}expires in {{ $value | humanizeDuration }}{{ end }}
          description: Clients reject an expired certificate. Replace the file; it is reloaded within seconds.
          command: jackdaw cluster explain

      - alert: JackdawProduceSlow
        # Fetch is excluded because its latency includes waiting for new records.
        expr: kafka_network_requestmetrics_totaltimems{request="Produce", quantile="0.99"} > 500
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: p99 produce latency is {{ $value | humanize }} ms"
          description: Check disk latency, follower lag and CPU usage.
          command: jackdaw top

      - alert: JackdawFollowerSlow
        # Every leader reports an excluded broker, which has its own alert.
        expr: jackdaw_slow_followers > 0 unless on (job) jackdaw_excluded_brokers > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Broker {{ $labels.follower }} is a slow follower of {{ $labels.instance }}"
          description: It is much slower than the other replicas. Check it and the network between the two brokers.
          command: jackdaw cluster explain

      - alert: JackdawWritesWaiting
        # The latency metrics count only requests that have completed.
        expr: jackdaw_acks_wait_max_seconds > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Writes with acks=all are waiting on {{ $labels.instance }}"
          description: A replica that cannot leave the ISR, or the leader's own disk, is not acknowledging them.
          command: jackdaw cluster explain

      - alert: JackdawProduceFailures
        expr: rate(kafka_server_brokertopicmetrics_failedproducerequests_total{topic=""}[5m]) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} rejects {{ $value | humanize }} batches per second"
          description: Possible causes are invalid records, too few in-sync replicas and disk errors.
          command: jackdaw cluster explain

      - alert: JackdawBusy
        expr: kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent < 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is idle only {{ $value | humanizePercentage }} of the time"
          description: Add CPU cores or move partition leaders to other brokers.
          command: jackdaw top

      - alert: JackdawMemoryShort
        expr: sum by (job, instance, kind) (rate(jackdaw_memory_refusals_total[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has exhausted its memory budget for {{ $labels.kind }}"
          description: Requests are delayed or rejected. See docs/operations/resource-limits.md.
          command: jackdaw top

      - alert: JackdawFilesShort
        expr: process_open_fds{job=~".*jackdaw.*"} / process_max_fds{job=~".*jackdaw.*"} > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its file descriptors in use"
          description: New connections block at the limit. Raise the hard limit (ulimit -Hn, LimitNOFILE).
          command: jackdaw top

      - alert: JackdawLoginsRefused
        expr: rate(jackdaw_login_failures_total[5m]) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $value | humanize }} authentication failures per second
            on {{ $labels.listener }} on {{ $labels.instance }}
          description: Outdated credentials or password guessing. The server log lists the client addresses.
          command: jackdaw user list

      - alert: JackdawAuditRecordsLost
        expr: |
          increase(jackdaw_audit_dropped_records_total[15m]) > 0
            or increase(jackdaw_audit_write_errors_total[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "The audit log on {{ $labels.instance }} is dropping records or cannot be written"
          description: Check the disk and the permissions of the audit directory. The server log has the error.
          command: jackdaw audit AUDIT_DIRECTORY --since 1h

  - name: jackdaw-tiered-storage
    rules:
      - alert: JackdawRemoteStoreUnverified
        expr: jackdaw_remote_marker_verified == 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot verify its tiered storage"
          description: The cluster marker is missing or the store is unreachable. This broker uploads nothing.
          command: jackdaw cluster explain

      - alert: JackdawRemoteRootNotOwned
        expr: min by (job) (jackdaw_remote_root_owned) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Another cluster owns this cluster's root in tiered storage
          description: Nothing is uploaded or deleted, so local disks fill up.
          command: jackdaw cluster explain

      # The default grace period is 24 hours. The range keeps the alert pending while all brokers restart.
      - alert: JackdawRemoteDeletionsSuspended
        expr: max by (job) (max_over_time(jackdaw_remote_deletions_suspended[30m])) == 1
        for: 36h
        labels: {severity: warning}
        annotations:
          summary: Deletions in tiered storage have been suspended for 36 hours
          description: The root is disputed, or restarts have extended the grace period. Expired records remain.
          command: jackdaw cluster explain

      - alert: JackdawRemoteRecoveryPointMissed
        expr: jackdaw_remote_recovery_point_overdue_seconds{topic!=""} > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Topic {{ $labels.topic }} misses its recovery point objective by {{ $value | humanizeDuration }}"
          description: An open transaction, replication or the store delays uploads.
          command: jackdaw log explain

      - alert: JackdawRemoteUploadsDelayed
        expr: jackdaw_remote_oldest_pending_segment_age_seconds{topic=""} > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A segment on {{ $labels.instance }} has waited {{ $value | humanizeDuration }} for upload"
          description: Local disks fill up, and a restore would lack these records.
          command: jackdaw log explain

      - alert: JackdawRemoteRequestsFail
        expr: |
          rate(kafka_server_brokertopicmetrics_remotecopyerrors_total{topic=""}[5m])
            + rate(kafka_server_brokertopicmetrics_remotefetcherrors_total{topic=""}[5m])
            + rate(kafka_server_brokertopicmetrics_remotedeleteerrors_total{topic=""}[5m])
            + rate(kafka_server_brokertopicmetrics_buildremotelogauxstateerrors_total{topic=""}[5m]) > 0
            or rate(jackdaw_remote_backup_errors_total[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Tiered storage requests fail on {{ $labels.instance }}"
          description: Uploads, deletions, new replicas or consumers of remote records are delayed.
          command: jackdaw storage check-remote

      - alert: JackdawRemoteObjectCorrupt
        expr: increase(jackdaw_remote_corrupt_objects_total[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} found a corrupt or missing object in tiered storage"
          description: Consumers cannot read past it. The server log has its key.
          command: jackdaw storage check-remote

      - alert: JackdawRemoteSnapshotStale
        expr: max by (job) (jackdaw_remote_snapshot_age_seconds) > 1800
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The metadata snapshot in tiered storage is {{ $value | humanizeDuration }} old"
          description: A restore would lack newer topics, ACLs, users, schemas and group offsets.
          command: jackdaw storage check-remote

      - alert: JackdawRemoteCheckpointStale
        expr: max by (job) (jackdaw_remote_checkpoint_age_seconds) > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The newest complete checkpoint in tiered storage is {{ $value | humanizeDuration }} old"
          description: A restore would lose newer transactions and group offsets. The server log has the cause.
          command: jackdaw cluster explain

  - name: jackdaw-cluster-links
    # These fire per link, not per topic: an unreachable source affects all of its mirrors.
    rules:
      - alert: JackdawMirrorStopped
        expr: max by (job, link, state) (jackdaw_link_mirrors{state!~"mirroring|promoted|recopying"}) > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $value }} mirror{{ if ne $value 1.0 }}s{{ end }} of link {{ $labels.link }} stopped
            ({{ $labels.state }})
          description: A stopped mirror keeps its records, but receives no new ones until an operator intervenes.
          command: "jackdaw link describe {{ $labels.link }}"

      - alert: JackdawLinkLag
        expr: max by (job, link) (jackdaw_link_lag_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} is {{ $value | humanizeDuration }} behind its source"
          description: A failover would lose the records that have not been copied.
          command: "jackdaw link describe {{ $labels.link }}"

      - alert: JackdawLinkFetchFailing
        expr: sum by (job, link) (jackdaw_link_failing_partitions) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} cannot fetch {{ $value }} partition{{ if ne $value 1.0 }}s{{ end }}"
          description: Check the source cluster, the network, and the link's credentials and ACLs.
          command: "jackdaw link describe {{ $labels.link }} --partitions"

      - alert: JackdawLinkSyncStale
        expr: max by (job, link) (jackdaw_link_sync_age_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} has not synchronized for {{ $value | humanizeDuration }}"
          description: New topics, partitions, configs and group offsets may be missing here.
          command: "jackdaw link describe {{ $labels.link }}"

      - alert: JackdawLinkPaused
        # A paused link exports no lag, sync age or failing partitions, so the three alerts above cannot fire.
        expr: |
          sum by (job, link) (max by (job, link, state) (jackdaw_link_mirrors{state!="promoted"})) > 0
            and max by (job, link) (jackdaw_link_paused) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} is paused with {{ $value }} mirror{{ if ne $value 1.0 }}s{{ end }}"
          description: A mirror skips the records that the source's retention deletes before they are copied.
          command: "jackdaw link describe {{ $labels.link }}"

  - name: jackdaw-consumers
    rules:
      - alert: JackdawConsumerLag
        # A group jackdaw-resend.TOPIC records how far a dead-letter queue was resent. It has no consumers.
        expr: |
          max by (job, consumergroup, topic) (jackdaw_consumergroup_lag_seconds{consumergroup!~"jackdaw-resend[.].+"})
            > 300
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.consumergroup }} is {{ $value | humanizeDuration }} behind on {{ $labels.topic }}"
          command: "jackdaw group offsets {{ $labels.consumergroup }}"

      - alert: JackdawConsumerStandsStill
        # Lag in records also counts transaction markers and expired records; lag in seconds doesn't.
        expr: |
          max by (job, consumergroup, topic) (kafka_consumergroup_lag_sum{consumergroup!~"jackdaw-resend[.].+"}) > 0
            unless max by (job, consumergroup, topic) (jackdaw_consumergroup_lag_seconds) == 0
            unless max by (job, consumergroup, topic) (kafka_consumergroup_current_offset_sum)
              > max by (job, consumergroup, topic) (kafka_consumergroup_current_offset_sum offset 15m)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.consumergroup }} has {{ $value | humanize }} records of lag on {{ $labels.topic }}
            and is not committing offsets
          command: "jackdaw group explain {{ $labels.consumergroup }}"

      - alert: JackdawDeadLetters
        # Matches the conventions of Jackdaw (dlq.orders), Kafka Connect (orders-dlq) and Spring (orders.DLT).
        # A topic has no series before its first record, so the second clause detects new series.
        expr: |
          sum by (job, topic) (
            increase(kafka_server_brokertopicmetrics_messagesin_total{topic=~"(?i)dl[qt][._-].+|.+[._-]dl[qt]"}[15m])
          ) > 0
          or sum by (job, topic) (
            kafka_server_brokertopicmetrics_messagesin_total{topic=~"(?i)dl[qt][._-].+|.+[._-]dl[qt]"}
              unless kafka_server_brokertopicmetrics_messagesin_total offset 15m
          ) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} dead-letter records were written to {{ $labels.topic }}"
          command: "jackdaw consume {{ $labels.topic }} --from-beginning"

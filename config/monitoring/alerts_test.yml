# promtool test rules alerts_test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: a healthy cluster is quiet
    interval: 1m
    input_series:
      - {series: 'up{job="jackdaw", instance="a"}', values: '1x90'}
      - {series: 'kafka_controller_kafkacontroller_activecontrollercount{job="jackdaw", instance="a"}', values: '1x90'}
      - {series: 'kafka_controller_kafkacontroller_activecontrollercount{job="jackdaw", instance="b"}', values: '0x90'}
      - {series: 'kafka_controller_kafkacontroller_offlinepartitionscount{job="jackdaw", instance="a"}', values: '0x90'}
      - series: 'kafka_controller_kafkacontroller_preferredreplicaimbalancecount{job="jackdaw", instance="a"}'
        values: '0x90'
      - series: 'kafka_controller_controllerstats_uncleanleaderelections_total{job="jackdaw", instance="a"}'
        values: '2x90'
      - {series: 'kafka_server_replicamanager_underreplicatedpartitions{job="jackdaw", instance="a"}', values: '0x90'}
      - {series: 'kafka_server_replicamanager_underminisrpartitioncount{job="jackdaw", instance="a"}', values: '0x90'}
      # A broker that paused once.
      - {series: 'jackdaw_excluded_brokers{job="jackdaw", instance="a"}', values: '0x49 1 0x40'}
      - {series: 'jackdaw_slow_followers{job="jackdaw", instance="a", follower="3"}', values: '_x50 1 stale'}
      - {series: 'jackdaw_acks_wait_max_seconds{job="jackdaw", instance="a"}', values: '0.02x49 1.2 0.02x40'}
      # One replica that fell behind once, an hour ago.
      - {series: 'kafka_server_replicamanager_isrshrinks_total{job="jackdaw", instance="a"}', values: '5x30 6x60'}
      - {series: 'kafka_log_logmanager_offlinelogdirectorycount{job="jackdaw", instance="a"}', values: '0x90'}
      - {series: 'jackdaw_log_directory_free_bytes{job="jackdaw", instance="a", directory="/data"}', values: '30x90'}
      - {series: 'jackdaw_log_directory_size_bytes{job="jackdaw", instance="a", directory="/data"}', values: '100x90'}
      - series: 'jackdaw_certificate_expiry_seconds{job="jackdaw", instance="a", listener="TLS"}'
        values: '3000000x90'
      - series: 'kafka_network_requestmetrics_totaltimems{instance="a", request="Produce", quantile="0.99"}'
        values: '12x90'
      - series: 'kafka_network_requestmetrics_totaltimems{instance="a", request="Fetch", quantile="0.99"}'
        values: '800x90'
      - series: 'kafka_server_brokertopicmetrics_failedproducerequests_total{job="jackdaw", instance="a"}'
        values: '0x90'
      - series: 'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent{job="jackdaw", instance="a"}'
        values: '0.9x90'
      - {series: 'jackdaw_memory_refusals_total{job="jackdaw", instance="a", kind="connections"}', values: '0x90'}
      - {series: 'process_open_fds{job="jackdaw", instance="a"}', values: '300x90'}
      - {series: 'process_max_fds{job="jackdaw", instance="a"}', values: '1024x90'}
      - series: 'kafka_consumergroup_lag_sum{job="jackdaw", instance="a", consumergroup="g", group="g", topic="t"}'
        values: '100x90'
      - series: 'kafka_consumergroup_current_offset_sum{job="jackdaw", instance="a", consumergroup="g", topic="t"}'
        values: '0+10x90'
      # Another node coordinates it from the 40th minute on.
      - series: 'kafka_consumergroup_lag_sum{job="jackdaw", instance="a", consumergroup="h", group="h", topic="t"}'
        values: '9x40 stale'
      - series: 'kafka_consumergroup_lag_sum{job="jackdaw", instance="b", consumergroup="h", group="h", topic="t"}'
        values: '_x40 9x50'
      - series: 'kafka_consumergroup_current_offset_sum{job="jackdaw", instance="a", consumergroup="h", topic="t"}'
        values: '0+10x40 stale'
      - series: 'kafka_consumergroup_current_offset_sum{job="jackdaw", instance="b", consumergroup="h", topic="t"}'
        values: '_x40 400+10x50'
      - series: 'kafka_server_brokertopicmetrics_messagesin_total{job="jackdaw", instance="a", topic="orders.dlq"}'
        values: '7x90'
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 50m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 85m, exp_samples: []}

  - name: no controller, then two
    interval: 1m
    input_series:
      - series: 'kafka_controller_kafkacontroller_activecontrollercount{job="jackdaw", instance="a"}'
        values: '0x10 1x20'
      - series: 'kafka_controller_kafkacontroller_activecontrollercount{job="jackdaw", instance="b"}'
        values: '0x20 1x10'
    alert_rule_test:
      - eval_time: 5m
        alertname: JackdawNoController
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw}
            exp_annotations:
              summary: 0 active controllers, expected 1
              description: Topic changes, leader elections and offset commits require a majority of the voters.
              command: jackdaw quorum describe
      - {eval_time: 15m, alertname: JackdawNoController, exp_alerts: []}
      - eval_time: 25m
        alertname: JackdawNoController
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw}
            exp_annotations:
              summary: 2 active controllers, expected 1
              description: Topic changes, leader elections and offset commits require a majority of the voters.
              command: jackdaw quorum describe

  - name: a node dies, and each node tells of the cluster
    interval: 1m
    input_series:
      - {series: 'up{job="jackdaw", instance="c"}', values: '1x10 0x80'}
      - series: 'kafka_controller_kafkacontroller_offlinepartitionscount{job="jackdaw", instance="a"}'
        values: '0x10 1x80'
      - series: 'kafka_controller_kafkacontroller_offlinepartitionscount{job="jackdaw", instance="b"}'
        values: '0x10 1x80'
      - series: 'kafka_controller_kafkacontroller_preferredreplicaimbalancecount{job="jackdaw", instance="a"}'
        values: '0x10 3x80'
      - series: 'kafka_controller_kafkacontroller_preferredreplicaimbalancecount{job="jackdaw", instance="b"}'
        values: '0x10 3x80'
      - series: 'kafka_server_replicamanager_underreplicatedpartitions{job="jackdaw", instance="a"}'
        values: '0x10 4x80'
      - series: 'kafka_server_replicamanager_underreplicatedpartitions{job="jackdaw", instance="b"}'
        values: '0x10 2x80'
      - series: 'kafka_server_replicamanager_underminisrpartitioncount{job="jackdaw", instance="a"}'
        values: '0x10 1x80'
      - series: 'kafka_server_replicamanager_underminisrpartitioncount{job="jackdaw", instance="b"}'
        values: '0x10 1x80'
    alert_rule_test:
      - {eval_time: 10m, alertname: JackdawNodeDown, exp_alerts: []}
      - eval_time: 20m
        alertname: JackdawNodeDown
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw, instance: c}
            exp_annotations:
              summary: Broker c is down
              description: The process exited or is still starting, or Prometheus cannot scrape its HTTP port.
              command: jackdaw cluster explain
      - eval_time: 20m
        alertname: JackdawPartitionsWithoutLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw}
            exp_annotations:
              summary: 1 partition offline (no leader)
              description: Clients cannot produce to or consume from these partitions.
              command: jackdaw cluster explain
      - eval_time: 20m
        alertname: JackdawPartitionsBelowMinInSync
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw}
            exp_annotations:
              summary: 2 partitions below min.insync.replicas
              description: Writes with acks=all are rejected.
              command: jackdaw cluster explain
      - {eval_time: 14m, alertname: JackdawPartitionsUnderReplicated, exp_alerts: []}
      - eval_time: 20m
        alertname: JackdawPartitionsUnderReplicated
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw}
            exp_annotations:
              summary: 6 partitions under-replicated
              description: A replica is offline or lagging. The remaining in-sync replicas have all committed records.
              command: jackdaw cluster explain
      - {eval_time: 60m, alertname: JackdawPartitionsNotLedByPreferred, exp_alerts: []}
      - eval_time: 80m
        alertname: JackdawPartitionsNotLedByPreferred
        exp_alerts:
          - exp_labels: {severity: info, job: jackdaw}
            exp_annotations:
              summary: 3 partitions not led by the preferred replica
              description: Leadership is unevenly distributed across brokers.
              command: jackdaw cluster explain

  - name: replicas that fall behind, and one that leads without having been in sync
    interval: 1m
    input_series:
      - {series: 'kafka_server_replicamanager_isrshrinks_total{job="jackdaw", instance="a"}', values: '0+1x60'}
      - series: 'kafka_controller_controllerstats_uncleanleaderelections_total{job="jackdaw", instance="a"}'
        values: '0x20 1x40'
    alert_rule_test:
      - {eval_time: 10m, alertname: JackdawReplicasFallBehind, exp_alerts: []}
      - eval_time: 30m
        alertname: JackdawReplicasFallBehind
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw}
            exp_annotations:
              summary: The ISR shrinks repeatedly
              description: A disk, network or broker cannot keep up with the produce rate.
              command: jackdaw top
      - {eval_time: 19m, alertname: JackdawUncleanElection, exp_alerts: []}
      - eval_time: 25m
        alertname: JackdawUncleanElection
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw}
            exp_annotations:
              summary: Unclean leader election
              description: An out-of-sync replica became leader. Acknowledged records may be lost.
              command: jackdaw topic describe
      - {eval_time: 45m, alertname: JackdawUncleanElection, exp_alerts: []}

  - name: disks and certificates
    interval: 1m
    input_series:
      - {series: 'jackdaw_log_flush_failures_total{job="jackdaw", instance="a"}', values: '0x10 2x30'}
      - {series: 'jackdaw_uncompactable_logs{job="jackdaw", instance="a"}', values: '1x40'}
      - {series: 'jackdaw_corrupt_ranges_found_total{job="jackdaw", instance="a"}', values: '0x10 1x30'}
      - {series: 'jackdaw_corrupt_ranges{job="jackdaw", instance="a"}', values: '0x10 1x30'}
      - {series: 'kafka_log_logmanager_offlinelogdirectorycount{job="jackdaw", instance="a"}', values: '1x40'}
      - series: 'jackdaw_log_directory_free_bytes{job="jackdaw", instance="a", directory="/data"}'
        values: '15x20 2x20'
      - {series: 'jackdaw_log_directory_size_bytes{job="jackdaw", instance="a", directory="/data"}', values: '100x40'}
      - {series: 'jackdaw_certificate_expiry_seconds{job="jackdaw", instance="a", listener="TLS"}', values: '864600x40'}
      - {series: 'jackdaw_stalled_shards{job="jackdaw", instance="a"}', values: '0x10 1x30'}
    alert_rule_test:
      - {eval_time: 9m, alertname: JackdawShardStalled, exp_alerts: []}
      - eval_time: 15m
        alertname: JackdawShardStalled
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw, instance: a}
            exp_annotations:
              summary: A shard on a is stalled
              description: Its partitions and connections are blocked. Check the data disks.
              command: jackdaw cluster explain
      - {eval_time: 9m, alertname: JackdawSyncFails, exp_alerts: []}
      - eval_time: 15m
        alertname: JackdawSyncFails
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw, instance: a}
            exp_annotations:
              summary: A disk on a failed an fsync
              description: The affected logs reject writes until the broker has verified them.
              command: jackdaw cluster explain
      - {eval_time: 9m, alertname: JackdawLogCorrupt, exp_alerts: []}
      - eval_time: 12m
        alertname: JackdawLogCorrupt
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, instance: a}
            exp_annotations:
              summary: a found corrupt records on a disk
              description: The broker repairs them from another replica. Check the disk.
              command: jackdaw cluster events
      - {eval_time: 12m, alertname: JackdawLogNotRepaired, exp_alerts: []}
      - eval_time: 20m
        alertname: JackdawLogNotRepaired
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw, instance: a}
            exp_annotations:
              summary: a cannot repair corrupt records
              description: Consumers and new replicas cannot read past them.
              command: jackdaw cluster explain
      - eval_time: 20m
        alertname: JackdawLogsNotCompacted
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, instance: a}
            exp_annotations:
              summary: 1 log on a cannot be compacted
              description: These logs keep growing until the cause is fixed.
              command: jackdaw log explain
      - eval_time: 10m
        alertname: JackdawDirectoryFailed
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw, instance: a}
            exp_annotations:
              summary: Log directory failed on a
              description: Its replicas are offline. Leadership moves to other in-sync replicas, if any.
              command: jackdaw cluster explain
      - eval_time: 10m
        alertname: JackdawDiskNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, instance: a, directory: /data}
            exp_annotations:
              summary: "Disk nearly full: /data on a is 85% full"
              description: The broker rejects writes when the disk is full.
              command: jackdaw cluster log-dirs
      - {eval_time: 10m, alertname: JackdawDiskFull, exp_alerts: []}
      - eval_time: 30m
        alertname: JackdawDiskFull
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw, instance: a, directory: /data}
            exp_annotations:
              summary: "Disk nearly full: /data on a is 98% full"
              description: The broker rejects writes when the disk is full.
              command: jackdaw cluster log-dirs
      - eval_time: 10m
        alertname: JackdawCertificateEnds
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, instance: a, listener: TLS}
            exp_annotations:
              summary: TLS certificate of listener TLS on a expires in 10d 0h 0m 0s
              description: Clients reject an expired certificate. Replace the file; it is reloaded within seconds.
              command: jackdaw cluster explain

  - name: slow and saturated disks, first briefly
    interval: 1m
    input_series:
      - {series: 'jackdaw_log_directory_slow{instance="a", directory="/data"}', values: '0 1 1 0x6 1x10'}
      - {series: 'jackdaw_log_directory_saturated{instance="a", directory="/data"}', values: '0 1 1 0x6 1x10'}
    alert_rule_test:
      - {eval_time: 2m, alertname: JackdawDiskSlow, exp_alerts: []}
      - eval_time: 12m
        alertname: JackdawDiskSlow
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, directory: /data}
            exp_annotations:
              summary: "Disk is slow: /data on a"
              description: An fsync or write hangs or takes seconds. Check the device, its limits and its other users.
              command: jackdaw cluster explain
      - {eval_time: 14m, alertname: JackdawDiskSaturated, exp_alerts: []}
      - eval_time: 15m
        alertname: JackdawDiskSaturated
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, directory: /data}
            exp_annotations:
              summary: "Disk is saturated: /data on a"
              description: Writers are throttled to the disk's rate. Add disk throughput or reduce the load.
              command: jackdaw cluster explain

  - name: a node that is slow or short of something
    interval: 1m
    input_series:
      - {series: 'jackdaw_login_failures_total{job="jackdaw", instance="a", listener="CLIENTS"}', values: '0+180x40'}
      - series: 'kafka_network_requestmetrics_totaltimems{instance="a", request="Produce", quantile="0.99"}'
        values: '800x40'
      - series: 'kafka_server_brokertopicmetrics_failedproducerequests_total{job="jackdaw", instance="a"}'
        values: '0+120x40'
      # The broker's own series has these, too.
      - series: 'kafka_server_brokertopicmetrics_failedproducerequests_total{job="jackdaw", instance="a", topic="t"}'
        values: '0+120x40'
      - series: 'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent{job="jackdaw", instance="a"}'
        values: '0.05x40'
      - {series: 'jackdaw_memory_refusals_total{job="jackdaw", instance="a", kind="connections"}', values: '0+600x40'}
      - {series: 'process_open_fds{job="jackdaw", instance="a"}', values: '950x40'}
      - {series: 'process_max_fds{job="jackdaw", instance="a"}', values: '1000x40'}
    alert_rule_test:
      - eval_time: 20m
        alertname: JackdawLoginsRefused
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, instance: a, listener: CLIENTS}
            exp_annotations:
              summary: 3 authentication failures per second on CLIENTS on a
              description: Outdated credentials or password guessing. The server log lists the client addresses.
              command: jackdaw user list
      - eval_time: 20m
        alertname: JackdawProduceSlow
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, request: Produce, quantile: '0.99'}
            exp_annotations:
              summary: 'a: p99 produce latency is 800 ms'
              description: Check disk latency, follower lag and CPU usage.
              command: jackdaw top
      - eval_time: 20m
        alertname: JackdawProduceFailures
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, instance: a}
            exp_annotations:
              summary: a rejects 2 batches per second
              description: Possible causes are invalid records, too few in-sync replicas and disk errors.
              command: jackdaw cluster explain
      - eval_time: 20m
        alertname: JackdawBusy
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, instance: a}
            exp_annotations:
              summary: a is idle only 5% of the time
              description: Add CPU cores or move partition leaders to other brokers.
              command: jackdaw top
      - eval_time: 20m
        alertname: JackdawMemoryShort
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, instance: a, kind: connections}
            exp_annotations:
              summary: a has exhausted its memory budget for connections
              description: Requests are delayed or rejected. See docs/operations/resource-limits.md.
              command: jackdaw top
      - eval_time: 20m
        alertname: JackdawFilesShort
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, instance: a}
            exp_annotations:
              summary: a has 95% of its file descriptors in use
              description: New connections block at the limit. Raise the hard limit (ulimit -Hn, LimitNOFILE).
              command: jackdaw top

  - name: consumers behind, one that stands still, and dead letters
    interval: 1m
    input_series:
      - series: 'jackdaw_consumergroup_lag_seconds{job="jackdaw", instance="a", consumergroup="g", topic="t"}'
        values: '400x60'
      - series: 'kafka_consumergroup_lag_sum{job="jackdaw", instance="a", consumergroup="g", group="g", topic="t"}'
        values: '20000x60'
      - series: 'kafka_consumergroup_current_offset_sum{job="jackdaw", instance="a", consumergroup="g", topic="t"}'
        values: '0x20 7x40'
      - series: 'jackdaw_consumergroup_lag_seconds{job="jackdaw", consumergroup="jackdaw-resend.dlq", topic="dlq"}'
        values: '400x60'
      - series: 'kafka_consumergroup_lag_sum{job="jackdaw", consumergroup="jackdaw-resend.dlq", topic="dlq"}'
        values: '1x60'
      - series: 'kafka_server_brokertopicmetrics_messagesin_total{job="jackdaw", instance="a", topic="orders.dlq"}'
        values: '4x50 14x10'
      - series: 'kafka_server_brokertopicmetrics_messagesin_total{job="jackdaw", instance="a", topic="new-dlt"}'
        values: '_x50 3x10'
    alert_rule_test:
      - eval_time: 15m
        alertname: JackdawConsumerLag
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, consumergroup: g, topic: t}
            exp_annotations:
              summary: g is 6m 40s behind on t
              command: jackdaw group offsets g
      - {eval_time: 36m, alertname: JackdawConsumerStandsStill, exp_alerts: []}
      - eval_time: 55m
        alertname: JackdawConsumerStandsStill
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, consumergroup: g, topic: t}
            exp_annotations:
              summary: g has 20k records of lag on t and is not committing offsets
              command: jackdaw group explain g
      - {eval_time: 49m, alertname: JackdawDeadLetters, exp_alerts: []}
      - eval_time: 52m
        alertname: JackdawDeadLetters
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, topic: orders.dlq}
            exp_annotations:
              summary: 10 dead-letter records were written to orders.dlq
              command: jackdaw consume orders.dlq --from-beginning
          - exp_labels: {severity: warning, job: jackdaw, topic: new-dlt}
            exp_annotations:
              summary: 3 dead-letter records were written to new-dlt
              command: jackdaw consume new-dlt --from-beginning

  - name: a group behind a transaction's marker is quiet, and Jackdaw's own queues are not
    interval: 1m
    input_series:
      - series: 'jackdaw_consumergroup_lag_seconds{job="jackdaw", instance="a", consumergroup="g", topic="t"}'
        values: '0x60'
      - series: 'kafka_consumergroup_lag_sum{job="jackdaw", instance="a", consumergroup="g", group="g", topic="t"}'
        values: '1x60'
      - series: 'kafka_consumergroup_current_offset_sum{job="jackdaw", instance="a", consumergroup="g", topic="t"}'
        values: '5x60'
      - series: 'kafka_server_brokertopicmetrics_messagesin_total{job="jackdaw", instance="a", topic="dlq.orders"}'
        values: '4x50 14x10'
      - series: 'kafka_server_brokertopicmetrics_messagesin_total{job="jackdaw", instance="a", topic="orders.DLT"}'
        values: '_x50 3x10'
      - series: 'kafka_server_brokertopicmetrics_messagesin_total{job="jackdaw", instance="a", topic="dltx.orders"}'
        values: '0+1x60'
    alert_rule_test:
      - {eval_time: 55m, alertname: JackdawConsumerStandsStill, exp_alerts: []}
      - eval_time: 52m
        alertname: JackdawDeadLetters
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, topic: dlq.orders}
            exp_annotations:
              summary: 10 dead-letter records were written to dlq.orders
              command: jackdaw consume dlq.orders --from-beginning
          - exp_labels: {severity: warning, job: jackdaw, topic: orders.DLT}
            exp_annotations:
              summary: 3 dead-letter records were written to orders.DLT
              command: jackdaw consume orders.DLT --from-beginning

  - name: remote deletions stay suspended across a restart, unlike in one grace period
    interval: 10m
    input_series:
      - series: 'jackdaw_remote_deletions_suspended{job="jackdaw", instance="a"}'
        values: '1x120 stale 1x120'
      - series: 'jackdaw_remote_deletions_suspended{job="rebooted", instance="b"}'
        values: '1x144 0x100'
    alert_rule_test:
      - {eval_time: 25h, alertname: JackdawRemoteDeletionsSuspended, exp_alerts: []}
      - eval_time: 37h
        alertname: JackdawRemoteDeletionsSuspended
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw}
            exp_annotations:
              summary: Deletions in tiered storage have been suspended for 36 hours
              description: The root is disputed, or restarts have extended the grace period. Expired records remain.
              command: jackdaw cluster explain

  - name: tiered storage fails after 30 minutes
    interval: 1m
    input_series:
      - series: 'jackdaw_remote_marker_verified{job="jackdaw", instance="a"}'
        values: '0x2 1x27 0x30'
      - series: 'jackdaw_remote_oldest_pending_segment_age_seconds{job="jackdaw", instance="a"}'
        values: '30x30 3600x30'
      - series: 'jackdaw_remote_root_owned{job="jackdaw", instance="a"}'
        values: '1x30 0x30'
      - series: 'jackdaw_remote_recovery_point_overdue_seconds{job="jackdaw", instance="a", topic="orders"}'
        values: '5x30 120x30'
      - series: 'jackdaw_remote_corrupt_objects_total{job="jackdaw", instance="a"}'
        values: '0x45 1x15'
      - series: 'jackdaw_remote_backup_errors_total{job="jackdaw", instance="b"}'
        values: '0x22 1x7 1+2x30'
      - series: 'jackdaw_remote_snapshot_age_seconds{job="jackdaw", instance="a"}'
        values: '60x30 3600x30'
      - series: 'jackdaw_remote_checkpoint_age_seconds{job="jackdaw", instance="a"}'
        values: '1800x30 7200x30'
      - series: 'kafka_server_brokertopicmetrics_remotecopyerrors_total{job="jackdaw", instance="a"}'
        values: '0x60'
      - series: 'kafka_server_brokertopicmetrics_remotefetcherrors_total{job="jackdaw", instance="a"}'
        values: '0x22 1x7 1+2x30'
      - series: 'kafka_server_brokertopicmetrics_remotedeleteerrors_total{job="jackdaw", instance="a"}'
        values: '0x60'
      - series: 'kafka_server_brokertopicmetrics_buildremotelogauxstateerrors_total{job="jackdaw", instance="a"}'
        values: '0x60'
    alert_rule_test:
      - {eval_time: 25m, alertname: JackdawRemoteStoreUnverified, exp_alerts: []}
      - eval_time: 55m
        alertname: JackdawRemoteStoreUnverified
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw, instance: a}
            exp_annotations:
              summary: a cannot verify its tiered storage
              description: The cluster marker is missing or the store is unreachable. This broker uploads nothing.
              command: jackdaw cluster explain
      - {eval_time: 25m, alertname: JackdawRemoteRootNotOwned, exp_alerts: []}
      - eval_time: 55m
        alertname: JackdawRemoteRootNotOwned
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw}
            exp_annotations:
              summary: Another cluster owns this cluster's root in tiered storage
              description: Nothing is uploaded or deleted, so local disks fill up.
              command: jackdaw cluster explain
      - {eval_time: 25m, alertname: JackdawRemoteRecoveryPointMissed, exp_alerts: []}
      - eval_time: 55m
        alertname: JackdawRemoteRecoveryPointMissed
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, instance: a, topic: orders}
            exp_annotations:
              summary: Topic orders misses its recovery point objective by 2m 0s
              description: An open transaction, replication or the store delays uploads.
              command: jackdaw log explain
      - {eval_time: 25m, alertname: JackdawRemoteUploadsDelayed, exp_alerts: []}
      - eval_time: 55m
        alertname: JackdawRemoteUploadsDelayed
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, instance: a}
            exp_annotations:
              summary: A segment on a has waited 1h 0m 0s for upload
              description: Local disks fill up, and a restore would lack these records.
              command: jackdaw log explain
      - {eval_time: 25m, alertname: JackdawRemoteRequestsFail, exp_alerts: []}
      - eval_time: 55m
        alertname: JackdawRemoteRequestsFail
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, instance: a}
            exp_annotations:
              summary: Tiered storage requests fail on a
              description: Uploads, deletions, new replicas or consumers of remote records are delayed.
              command: jackdaw storage check-remote
          - exp_labels: {severity: warning, job: jackdaw, instance: b}
            exp_annotations:
              summary: Tiered storage requests fail on b
              description: Uploads, deletions, new replicas or consumers of remote records are delayed.
              command: jackdaw storage check-remote
      - {eval_time: 25m, alertname: JackdawRemoteObjectCorrupt, exp_alerts: []}
      - eval_time: 55m
        alertname: JackdawRemoteObjectCorrupt
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw, instance: a}
            exp_annotations:
              summary: a found a corrupt or missing object in tiered storage
              description: Consumers cannot read past it. The server log has its key.
              command: jackdaw storage check-remote
      - {eval_time: 25m, alertname: JackdawRemoteCheckpointStale, exp_alerts: []}
      - eval_time: 55m
        alertname: JackdawRemoteCheckpointStale
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw}
            exp_annotations:
              summary: The newest complete checkpoint in tiered storage is 2h 0m 0s old
              description: A restore would lose newer transactions and group offsets. The server log has the cause.
              command: jackdaw cluster explain
      - {eval_time: 25m, alertname: JackdawRemoteSnapshotStale, exp_alerts: []}
      - eval_time: 55m
        alertname: JackdawRemoteSnapshotStale
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw}
            exp_annotations:
              summary: The metadata snapshot in tiered storage is 1h 0m 0s old
              description: A restore would lack newer topics, ACLs, users, schemas and group offsets.
              command: jackdaw storage check-remote

  - name: healthy links, brief problems and a paused link whose mirrors are promoted fire no alert
    interval: 1m
    input_series:
      - {series: 'jackdaw_link_mirrors{job="jackdaw", instance="a", link="dr", state="mirroring"}', values: '3x90'}
      - {series: 'jackdaw_link_mirrors{job="jackdaw", instance="a", link="dr", state="source_deleted"}', values: '0x90'}
      - {series: 'jackdaw_link_paused{job="jackdaw", instance="a", link="dr"}', values: '0x20 1x30 0x40'}
      - series: 'jackdaw_link_lag_seconds{job="jackdaw", instance="a", link="dr", topic="t"}'
        values: '0x9 400x2 0x80'
      - {series: 'jackdaw_link_failing_partitions{job="jackdaw", instance="a", link="dr"}', values: '0x9 4x2 0x80'}
      - {series: 'jackdaw_link_sync_age_seconds{job="jackdaw", instance="a", link="dr"}', values: '3x9 400x2 3x80'}
      - {series: 'jackdaw_link_mirrors{job="jackdaw", instance="a", link="old", state="mirroring"}', values: '0x90'}
      - {series: 'jackdaw_link_mirrors{job="jackdaw", instance="a", link="old", state="promoted"}', values: '5x90'}
      - {series: 'jackdaw_link_paused{job="jackdaw", instance="a", link="old"}', values: '1x90'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 12m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 50m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 85m, exp_samples: []}

  - name: a mirror stops, and then the source becomes unreachable
    interval: 1m
    input_series:
      - {series: 'jackdaw_link_mirrors{job="jackdaw", instance="a", link="dr", state="mirroring"}', values: '3x9 2x50'}
      - series: 'jackdaw_link_mirrors{job="jackdaw", instance="a", link="dr", state="source_deleted"}'
        values: '_x10 1x50'
      - {series: 'jackdaw_link_lag_seconds{job="jackdaw", instance="a", link="dr", topic="t"}', values: '0x19 0+60x40'}
      - {series: 'jackdaw_link_lag_seconds{job="jackdaw", instance="b", link="dr", topic="u"}', values: '0x19 60+60x40'}
      - {series: 'jackdaw_link_failing_partitions{job="jackdaw", instance="a", link="dr"}', values: '0x19 4x40'}
      - {series: 'jackdaw_link_failing_partitions{job="jackdaw", instance="b", link="dr"}', values: '0x19 2x40'}
      - {series: 'jackdaw_link_sync_age_seconds{job="jackdaw", instance="a", link="dr"}', values: '3x19 0+60x40'}
    alert_rule_test:
      - {eval_time: 9m, alertname: JackdawMirrorStopped, exp_alerts: []}
      - eval_time: 10m
        alertname: JackdawMirrorStopped
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw, link: dr, state: source_deleted}
            exp_annotations:
              summary: 1 mirror of link dr stopped (source_deleted)
              description: A stopped mirror keeps its records, but receives no new ones until an operator intervenes.
              command: jackdaw link describe dr
      - {eval_time: 28m, alertname: JackdawLinkLag, exp_alerts: []}
      - eval_time: 40m
        alertname: JackdawLinkLag
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, link: dr}
            exp_annotations:
              summary: Link dr is 21m 0s behind its source
              description: A failover would lose the records that have not been copied.
              command: jackdaw link describe dr
      - eval_time: 26m
        alertname: JackdawLinkFetchFailing
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, link: dr}
            exp_annotations:
              summary: Link dr cannot fetch 6 partitions
              description: Check the source cluster, the network, and the link's credentials and ACLs.
              command: jackdaw link describe dr --partitions
      - eval_time: 40m
        alertname: JackdawLinkSyncStale
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, link: dr}
            exp_annotations:
              summary: Link dr has not synchronized for 20m 0s
              description: New topics, partitions, configs and group offsets may be missing here.
              command: jackdaw link describe dr

  - name: the audit log drops records
    interval: 1m
    input_series:
      - {series: 'jackdaw_audit_dropped_records_total{job="jackdaw", instance="a"}', values: '0x10 7x30'}
    alert_rule_test:
      - {eval_time: 9m, alertname: JackdawAuditRecordsLost, exp_alerts: []}
      - eval_time: 13m
        alertname: JackdawAuditRecordsLost
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw, instance: a}
            exp_annotations:
              summary: The audit log on a is dropping records or cannot be written
              description: Check the disk and the permissions of the audit directory. The server log has the error.
              command: jackdaw audit AUDIT_DIRECTORY --since 1h

  - name: a link stays paused while the link coordinator changes
    interval: 1m
    input_series:
      - {series: 'jackdaw_link_paused{job="jackdaw", instance="a", link="dr"}', values: '1x30 stale'}
      - {series: 'jackdaw_link_paused{job="jackdaw", instance="b", link="dr"}', values: '_x30 1x60'}
      - series: 'jackdaw_link_mirrors{job="jackdaw", instance="a", link="dr", state="mirroring"}'
        values: '2x30 stale'
      - {series: 'jackdaw_link_mirrors{job="jackdaw", instance="b", link="dr", state="mirroring"}', values: '_x30 2x60'}
      - {series: 'jackdaw_link_mirrors{job="jackdaw", instance="b", link="dr", state="promoted"}', values: '_x30 7x60'}
    alert_rule_test:
      - {eval_time: 55m, alertname: JackdawLinkPaused, exp_alerts: []}
      - eval_time: 65m
        alertname: JackdawLinkPaused
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, link: dr}
            exp_annotations:
              summary: Link dr is paused with 2 mirrors
              description: A mirror skips the records that the source's retention deletes before they are copied.
              command: jackdaw link describe dr

  - name: a slow follower delays writes, and is then excluded
    interval: 1m
    input_series:
      - {series: 'jackdaw_slow_followers{job="jackdaw", instance="a", follower="3"}', values: '1x20'}
      - {series: 'jackdaw_acks_wait_max_seconds{job="jackdaw", instance="a"}', values: '20x9 0x10'}
      - {series: 'jackdaw_excluded_brokers{job="jackdaw", instance="b"}', values: '0x9 1x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: JackdawFollowerSlow
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw, instance: a, follower: "3"}
            exp_annotations:
              summary: Broker 3 is a slow follower of a
              description: It is much slower than the other replicas. Check it and the network between the two brokers.
              command: jackdaw cluster explain
      - eval_time: 5m
        alertname: JackdawWritesWaiting
        exp_alerts:
          - exp_labels: {severity: critical, job: jackdaw, instance: a}
            exp_annotations:
              summary: Writes with acks=all are waiting on a
              description: A replica that cannot leave the ISR, or the leader's own disk, is not acknowledging them.
              command: jackdaw cluster explain
      - {eval_time: 5m, alertname: JackdawBrokerExcluded, exp_alerts: []}
      - eval_time: 15m
        alertname: JackdawBrokerExcluded
        exp_alerts:
          - exp_labels: {severity: warning, job: jackdaw}
            exp_annotations:
              summary: A slow broker is excluded
              description: Two leaders reported it as a slow follower. Its partitions have one in-sync replica less.
              command: jackdaw cluster explain
      - {eval_time: 15m, alertname: JackdawFollowerSlow, exp_alerts: []}
      - {eval_time: 15m, alertname: JackdawWritesWaiting, exp_alerts: []}

# Alert rules for Jackdaw. Summaries say what `jackdaw cluster explain` says; `command` is what tells more, and
# docs/operations.md what to do. What a node says of the whole cluster is the same on each: hence max there, and sum for
# what each says of itself.
groups:
  - name: jackdaw-cluster
    rules:
      - alert: JackdawNoController
        # For a moment while the next one is elected.
        expr: sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) != 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} active controllers, not 1"
          description: No topic, leader or committed offset changes without one. It takes a majority of the voters.
          command: jackdaw quorum describe

      - alert: JackdawPartitionsWithoutLeader
        expr: max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partition{{ if ne $value 1.0 }}s{{ end }} without leader"
          description: Nobody can read or write them.
          command: jackdaw cluster explain

      - alert: JackdawPartitionsBelowMinInSync
        expr: sum by (job) (kafka_server_replicamanager_underminisrpartitioncount) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partition{{ if ne $value 1.0 }}s{{ end }} below min.insync.replicas"
          description: Writes with acks=all are refused.
          command: jackdaw cluster explain

      - alert: JackdawPartitionsUnderReplicated
        expr: sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partition{{ if ne $value 1.0 }}s{{ end }} under-replicated"
          description: A replica is missing or behind. Records are safe as long as the others stay.
          command: jackdaw cluster explain

      - alert: JackdawPartitionsNotLedByPreferred
        expr: max by (job) (kafka_controller_kafkacontroller_preferredreplicaimbalancecount) > 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "{{ $value }} partition{{ if ne $value 1.0 }}s{{ end }} not led by the preferred replica"
          description: Some brokers have more work than they should.
          command: jackdaw cluster explain

      - alert: JackdawReplicasFallBehind
        # One that dies is no such replica: the alerts above tell of it.
        expr: sum by (job) (increase(kafka_server_replicamanager_isrshrinks_total[15m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Replicas fall behind their leaders again and again
          description: A disk, a network or a broker is too slow for what is written.
          command: jackdaw top

      - alert: JackdawUncleanElection
        expr: sum by (job) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[15m])) > 0
        labels: {severity: critical}
        annotations:
          summary: A replica that wasn't in sync was elected leader
          description: Records that were acknowledged may be lost.
          command: jackdaw topic describe

  - name: jackdaw-node
    rules:
      - alert: JackdawNodeDown
        expr: up{job=~".*jackdaw.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Broker {{ $labels.instance }} is down"
          description: It ended, has been starting for a while, or Prometheus can't read its HTTP port.
          command: jackdaw cluster explain

      - alert: JackdawDirectoryFailed
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        labels: {severity: critical}
        annotations:
          summary: "A data directory on {{ $labels.instance }} has failed"
          description: Its replicas are offline; others lead.
          command: jackdaw cluster explain

      - alert: JackdawSyncFails
        expr: increase(jackdaw_log_flush_failures_total[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "A disk on {{ $labels.instance }} fails to keep what was written"
          description: Logs on it refuse writes until they were checked.
          command: jackdaw cluster explain

      - alert: JackdawDiskNearlyFull
        expr: 1 - jackdaw_log_directory_free_bytes / jackdaw_log_directory_size_bytes > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The disk of {{ $labels.directory }} on {{ $labels.instance }} is {{ $value | humanizePercentage }} full
          description: A full disk refuses writes.
          command: jackdaw cluster log-dirs

      - alert: JackdawDiskFull
        expr: 1 - jackdaw_log_directory_free_bytes / jackdaw_log_directory_size_bytes > 0.95
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            The disk of {{ $labels.directory }} on {{ $labels.instance }} is {{ $value | humanizePercentage }} full
          description: A full disk refuses writes.
          command: jackdaw cluster log-dirs

      - alert: JackdawLogsNotCompacted
        expr: jackdaw_uncompactable_logs > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} log{{ if ne $value 1.0 }}s{{ end }} on {{ $labels.instance }} can't be compacted"
          description: They grow without end.
          command: jackdaw log explain

      - alert: JackdawCertificateEnds
        expr: jackdaw_certificate_expiry_seconds - time() < 30 * 86400
        labels: {severity: warning}
        annotations:
          summary: >-
            The certificate of the listener {{ $labels.listener }} on {{ $labels.instance }}
            {{ if lt $value 0.0 }}has ended{{ else }}ends in {{ $value | humanizeDuration }}{{ end }}
          description: Clients that check it can't connect afterwards. A new file is taken up within seconds.
          command: jackdaw cluster explain

      - alert: JackdawProduceSlow
        # Not for Fetch, whose time has the wait for records in it.
        expr: kafka_network_requestmetrics_totaltimems{request="Produce", quantile="0.99"} > 500
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: one produce request in a hundred takes over {{ $value | humanize }} ms"
          description: The disk, a follower, or the processor is too slow.
          command: jackdaw top

      - alert: JackdawProduceFailures
        expr: rate(kafka_server_brokertopicmetrics_failedproducerequests_total{topic=""}[5m]) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value | humanize }} batches a second"
          description: For what is in them, for too few replicas in sync, or for a fault of the disk.
          command: jackdaw cluster explain

      - alert: JackdawBusy
        expr: kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent < 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is idle only {{ $value | humanizePercentage }} of the time"
          description: It needs more cores, or fewer leaders.
          command: jackdaw top

      - alert: JackdawMemoryShort
        expr: sum by (job, instance, kind) (rate(jackdaw_memory_refusals_total[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} lets requests wait or refuses them for lack of memory for {{ $labels.kind }}"
          description: The table "Memory" in docs/operations.md names the settings.
          command: jackdaw top

      - alert: JackdawFilesShort
        expr: process_open_fds{job=~".*jackdaw.*"} / process_max_fds{job=~".*jackdaw.*"} > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of the files open that it may"
          description: New connections have to wait when all are. Raise the hard limit (ulimit -Hn, LimitNOFILE).
          command: jackdaw top

      - alert: JackdawLoginsRefused
        expr: rate(jackdaw_login_failures_total[5m]) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $value | humanize }} logins a second are refused by {{ $labels.listener }} on {{ $labels.instance }}
          description: An application has an old password, or somebody tries some. The node's log names addresses.
          command: jackdaw user list

  - name: jackdaw-consumers
    rules:
      - alert: JackdawConsumerLag
        expr: max by (job, consumergroup, topic) (jackdaw_consumergroup_lag_seconds) > 300
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.consumergroup }} is {{ $value | humanizeDuration }} behind on {{ $labels.topic }}"
          command: "jackdaw group offsets {{ $labels.consumergroup }}"

      - alert: JackdawConsumerStandsStill
        # Lag in records also counts markers of transactions and expired records; lag in seconds doesn't.
        expr: |
          max by (job, consumergroup, topic) (kafka_consumergroup_lag_sum) > 0
            unless max by (job, consumergroup, topic) (jackdaw_consumergroup_lag_seconds) == 0
            unless max by (job, consumergroup, topic) (kafka_consumergroup_current_offset_sum)
              > max by (job, consumergroup, topic) (kafka_consumergroup_current_offset_sum offset 15m)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.consumergroup }} has {{ $value | humanize }} records to read on {{ $labels.topic }}
            and commits nothing
          command: "jackdaw group explain {{ $labels.consumergroup }}"

      - alert: JackdawDeadLetters
        # Names as Jackdaw's queues (dlq.orders), Connect's (orders-dlq) and Spring's (orders.DLT) have them.
        # A topic has no series before its first record, so nothing increases then: hence the second half.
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
          summary: "{{ $value | humanize }} records went to {{ $labels.topic }}"
          command: "jackdaw consume {{ $labels.topic }} --from-beginning"

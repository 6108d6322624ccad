# Jackdaw-specific: sizes, rates, lag and their history, for the console and the CLI.
# docs/development/formats/statistics.md
api describe_statistics 20010
versions 0
flexible 0

request
  part: int8
  include_topics: boolean
  include_groups: boolean
  include_health: boolean
  include_loads: boolean
  topic: string ? = null
  group: string ? = null
  stuck_after_ms: int64
  since_ms: int64

response
  error_code: int16 as error_code
  release: string
  cluster_id: string
  controller_id: int32 as broker_id
  may_describe_cluster: boolean
  live_brokers: [int32] as broker_id
  fenced_brokers: [int32] as broker_id
  loads: [broker_load]
    broker: int32 as broker_id
    leaders: int64
    replicas: int64
  topics: [topic_entry]
    name: string
    topic_id: uuid
    is_internal: boolean
    partitions: int32
    allocated: int32
    replication_factor: int32
    under_replicated: int32
    offline: int32
    groups: int32
  groups: [group_entry]
    name: string
    type: string
    protocol_type: string
    state: string
    members: int32
    topics: int32
    allocated: int32
  degraded: [degraded_entry]
    count: int64
    topic: string
    other_topics: [string]
    partition: int32 as partition_id
    leader: int32 as broker_id
    min_in_sync: int32
    replicas: [int32] as broker_id
    in_sync: [int32] as broker_id
    offline: [int32] as broker_id
    eligible: [int32] as broker_id
    last_known_eligible: [int32] as broker_id
    adding: [int32] as broker_id
  topic_usages: [topic_usage]
    name: string
    measured: int32
    size_bytes: int64
    records: int64
    bytes_in: float64 tag 0
    bytes_out: float64 tag 1
    records_in: float64 tag 2
    records_out: float64 tag 3
    lag: int64 tag 4
    lag_ms: int64 tag 5
    stuck: int32 tag 6
    open_transaction_ms: int64 tag 7
    remote_bytes: int64 = -1 tag 8
  group_lags: [group_lag]
    name: string
    measured: int32
    lag: int64
    lag_ms: int64
    stuck: int32
    backlog_ms: int64 tag 0
  partitions: [partition_usage]
    partition: int32 as partition_id
    size_bytes: int64
    log_start: int64 as offset
    high_watermark: int64 as offset
    lag: int64
    lag_ms: int64
    stuck: int32
    remote_bytes: int64 = -1 tag 0
  offsets: [offset_lag]
    topic: string
    partition: int32 as partition_id
    committed: int64 as offset
    high_watermark: int64 as offset
    lag: int64
    lag_ms: int64
    stuck: int32
    stalled_ms: int64
    backlog_ms: int64 tag 0
  samples: [sample]
    time_ms: int64
    bytes_in: float64
    bytes_out: float64
    records_in: float64
    records_out: float64
    produce_p50_us: int32 = -1
    produce_p99_us: int32 = -1
    fetch_p50_us: int32 = -1
    fetch_p99_us: int32 = -1
    lag: int64 = -1
    lag_ms: int64 = -1
    lacks_offsets: boolean tag 0
  # The broker has a partial copy of the metadata log, and could not get the committed offsets.
  lacks_offsets: boolean tag 0
  # Empty if the audit log is disabled.
  audit_series: [audit_extent] tag 1
    name: string
    oldest_ms: int64 = -1
    has_deleted: boolean
    size_bytes: int64
  # The catalog has all topics and groups: ACLs have excluded none. Set only with DESCRIBE on the cluster.
  is_complete_catalog: boolean tag 2

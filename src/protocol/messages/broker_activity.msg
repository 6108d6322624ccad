# Jackdaw's own: what a broker did and does. In tagged field 10000 of a DescribeCluster answer, for a request whose own
# tagged field 10000 is there (and empty). docs/development/formats/activity.md
data broker_activity
versions 0
flexible 0

fields
  connections: int64
  accepted: int64
  received_bytes: int64
  sent_bytes: int64
  apis: [api]
    api_key: int16
    answered: int64
  memory: [memory]
    kind: string
    used_bytes: int64
    limit_bytes: int64
    refused: int64
  slowest: [slow_request]
    began_ms: int64
    took_us: int64
    api_key: int16
    api_version: int16
    client_id: string
    peer_address: string
    request_bytes: int64
    answer_bytes: int64
  certificates: [shown_certificate] tag 0
    listener: string
    until_ms: int64
  is_remote_store_unverified: boolean tag 1
  failing_uploads: int32 tag 2
  upload_error: string tag 3
  bad_objects: int32 tag 4
  bad_object: string tag 5
  root_of_other_cluster: string tag 6
  stale_checkpoint_cause: string tag 9
  undecided_root: string tag 8
  root_dispute: string tag 10
  is_in_restart_grace: boolean tag 11
  corrupt: [corrupt_range] tag 12
    topic: string
    partition: int32 as partition_id
    first_offset: int64 as offset
    last_offset: int64 as offset
    is_leader: boolean
    lacks_copy: boolean
  pauses: int32 tag 13
  longest_pause_ms: int64 tag 14
  disks: [disk] tag 15
    directory: string
    has_metadata_log: boolean
    is_slow: boolean
    is_hung: boolean
    is_saturated: boolean
    longest_call_ms: int64
    bytes_per_second: int64
    unwritten_bytes: int64
  unready_leaders: [unready_partition] tag 16
    topic: string
    partition: int32 as partition_id
    obstacle: string
  slow_followers: [slow_follower] tag 20
    follower: int32 as broker_id
    delay_ms: int64
    other_delay_ms: int64
    slow_for_ms: int64
  excluded_brokers: [excluded_broker] tag 21
    broker: int32 as broker_id
    reported_by: [int32] as broker_id
  awaited_replicas: [awaited_replica] tag 22
    broker: int32 as broker_id
    partitions: int32
    longest_wait_ms: int64
  file_descriptor_limit: int64 tag 30
  file_systems: [file_system] tag 31
    directory: string
    type: string
  unsigned_token_listeners: [string] tag 32
  has_upload_status: boolean tag 40
  delayed_upload_topics: [string] tag 41
  confirmed_listeners: [string] tag 42

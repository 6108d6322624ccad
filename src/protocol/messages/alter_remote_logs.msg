# Jackdaw-specific: a broker commits tiered storage changes. See docs/development/formats/metadata.md.
api alter_remote_logs 20004
versions 0
flexible 0

request
  broker_id: int32 as broker_id
  broker_epoch: int64 as broker_epoch = -1
  proposed_root: string
  updates: [log_update]
    topic_id: uuid
    partition_index: int32 as partition_id
    generation: int32
    leader_epoch: int32 as leader_epoch
    action: int8
    base_offset: int64 as offset
    end_offset: int64 as offset
    level: int32
    root: int32
    upload_epoch: int32 as leader_epoch
    last_epoch: int32 as leader_epoch
    upload_id: int64
    size_bytes: int64
    segment_count: int32
    index_bytes: int32
    max_timestamp: int64
    retention_timestamp: int64
    searched_generation: int64 tag 0
    successor_id: int32 as broker_id = -1 tag 1
  completed_deletions: [completed_deletion]
    topic_id: uuid
    generation: int32
  current_root: string tag 0
  claim_sequence: int64 tag 1
  claim_token: int64 tag 2
  claim_interval_ms: int32 tag 3
  owns_inherited: boolean tag 4
  completed_tails: [completed_tail] tag 5
    topic_id: uuid
    partition_index: int32 as partition_id
  restarted_from: int64 tag 6
  since_restart_ms: int64 tag 7
  restart_token: int64 tag 8

response
  error_code: int16 as error_code

# How long a broker's logs are, with the fields that KIP-966 gives it. Kafka 4.4 has no such api, so the key is
# Jackdaw's own.
api get_replica_log_info 20002
versions 0
flexible 0

request
  topic_partitions: [topic_partition] ?
    topic_id: uuid
    partitions: [int32] as partition_id

response
  throttle_time_ms: int32
  broker_epoch: int64 as broker_epoch
  has_more_data: boolean
  topic_partition_log_info_list: [topic_partition_log_info]
    topic_id: uuid
    partition_log_info: [log_info]
      partition: int32 as partition_id
      last_written_leader_epoch: int32 as leader_epoch
      current_leader_epoch: int32 as leader_epoch
      log_end_offset: int64 as offset
      error_code: int16 as error_code
      # Jackdaw's own: see controller::log_extent.
      superseded_end_offset: int64 as offset = -1 tag 0
      superseded_leader_epoch: int32 as leader_epoch = -1 tag 1
      last_epoch_start_offset: int64 as offset = -1 tag 2
      has_lost_tail: boolean tag 3

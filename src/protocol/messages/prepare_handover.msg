# Jackdaw-specific: the active controller is about to replace a healthy leader. See
# docs/development/formats/metadata.md.
api prepare_handover 20019
versions 0
flexible 0

request
  # The move does not happen, so the leader ends its hold.
  is_cancelled: boolean
  topics: [handover_topic]
    topic_id: uuid
    partitions: [handover_partition]
      partition_index: int32 as partition_id
      leader_epoch: int32 as leader_epoch

response
  error_code: int16 as error_code

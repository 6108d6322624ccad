# Jackdaw-specific: which of Kafka's logs an imported snapshot was built from.
data import_manifest
versions 0
flexible 0

fields
  cluster_id: string
  log_id: uuid
  snapshot_index: int64
  snapshot_term: int32
  participants: [participant]
    node_id: int32 as broker_id
    inventory_crc: int64
  sources: [source_log]
    topic_id: uuid
    partition_index: int32 as partition_id
    epoch: int32 as leader_epoch
    end_offset: int64 as offset

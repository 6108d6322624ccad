# Jackdaw-specific: a broker gives up a corrupt range of its replica that has no intact copy. See
# docs/development/replication.md.
api discard_corrupt_records 20020
versions 0
flexible 0

request
  topics: [corrupt_topic]
    name: string names topic
    partitions: [corrupt_partition]
      partition_index: int32 as partition_id
      first_offset: int64 as offset
      last_offset: int64 as offset
  allow_partial_transactions: boolean

response
  topics: [topic_result] answers topics
    name: string
    partitions: [partition_result] answers partitions
      partition_index: int32 as partition_id
      error_code: int16 as error_code
      error_message: string ? = null

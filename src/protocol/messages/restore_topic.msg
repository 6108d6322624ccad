# Jackdaw-specific: `jackdaw topic restore`. See docs/development/formats/metadata.md.
api restore_topic 20025
versions 0-1
flexible 0

request
  topic: string names topic
  # Objects that were written at or after this time are ignored.
  at_ms: int64
  new_name: string
  # -1: as in the source.
  replication_factor: int16 = -1
  # These override the source's.
  configs: [config_entry]
    name: string
    value: string
  # The groups whose offsets the response lists, or all that the caller can read.
  groups: [string] names group
  all_groups: boolean
  allow_incomplete: boolean
  validate_only: boolean
  # The records continue to the newest checkpoint, and include those that were deleted after at_ms.
  through_newest: boolean @1

response
  error_code: int16 as error_code
  error_message: string ? = null
  # Zero with validate_only.
  topic_id: uuid
  restore_point_ms: int64
  replication_factor: int16
  configs: [restored_config]
    name: string
    value: string
  # By partition index.
  partitions: [restored_partition]
    start_offset: int64 as offset
    end_offset: int64 as offset
    size_bytes: int64
  offsets: [restored_offset]
    group_id: string
    partition_index: int32 as partition_id
    committed_offset: int64 as offset
  losses: [string]
  warnings: [string]
  source_topic_id: uuid @1 ignorable

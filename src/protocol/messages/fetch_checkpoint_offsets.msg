# Jackdaw-specific: `jackdaw group reset --to-checkpoint`. See docs/development/formats/metadata.md.
api fetch_checkpoint_offsets 20027
versions 0
flexible 0

request
  group_id: string names group
  at_ms: int64

response
  error_code: int16 as error_code
  error_message: string ? = null
  checkpoint_ms: int64
  offsets: [checkpoint_offset]
    topic: string
    partition_index: int32 as partition_id
    committed_offset: int64 as offset

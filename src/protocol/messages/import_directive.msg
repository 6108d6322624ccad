# Jackdaw-specific: the payload of an ImportMetadata response.
data import_directive
versions 0
flexible 0

fields
  node_id: int32 as broker_id
  role: int8
  reason: string
  advice: string
  controllers: [controller_address]
    host: string
    port: uint16
  requested: [part_request]
    part_index: int32
    position: int64
  manifest: bytes
  snapshot_position: int64
  snapshot_chunk: bytes
  is_last_chunk: boolean

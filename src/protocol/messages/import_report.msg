# Jackdaw-specific: the payload of an ImportMetadata request. Each report repeats the node's whole status.
data import_report
versions 0
flexible 0

fields
  inventory: bytes
  host: string
  port: uint16
  voters: [voter]
    node_id: int32 as broker_id
    directory_id: uuid
    host: string
    port: uint16
  replica_hosts: [int32] as broker_id
  coordinator_id: int32 as broker_id = -1
  chunks: [part_chunk]
    part_index: int32
    position: int64
    content: bytes
  log_id: uuid
  snapshot_position: int64
  is_staged: boolean

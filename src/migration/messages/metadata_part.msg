# One node's converted copy of Kafka's metadata log.
data metadata_part
versions 0
flexible 0

fields
  version: int16
  end_epoch: int32 as leader_epoch
  end_offset: int64 as offset
  kraft_version: int16
  voters: [voter]
    id: int32 as broker_id
    host: string
    port: uint16
    directory: uuid
  findings: [finding]
    is_blocker: boolean
    code: string
    message: string
    fix: string
  payloads: [bytes]

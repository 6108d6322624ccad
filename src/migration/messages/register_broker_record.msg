data register_broker_record
versions 0-4
flexible 0

fields
  broker_id: int32 as broker_id
  is_migrating_zk_broker: boolean @2-4
  incarnation_id: uuid
  broker_epoch: int64 as broker_epoch
  end_points: [endpoint]
    name: string
    host: string
    port: uint16
    security_protocol: int16
  features: [feature]
    name: string
    min_supported_version: int16
    max_supported_version: int16
  rack: string ?
  fenced: boolean = true
  in_controlled_shutdown: boolean @1-4
  log_dirs: [uuid] @3-4 tag 0
  cordoned_log_dirs: [uuid] @4 ? = null tag 1

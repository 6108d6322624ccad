data register_controller_record
versions 0
flexible 0

fields
  controller_id: int32 as broker_id
  incarnation_id: uuid
  zk_migration_ready: boolean
  end_points: [endpoint]
    name: string
    host: string
    port: uint16
    security_protocol: int16
  features: [feature]
    name: string
    min_supported_version: int16
    max_supported_version: int16

data client_quota_record
versions 0
flexible 0

fields
  entity: [entity_part]
    entity_type: string
    entity_name: string ?
  key: string
  value: float64
  remove: boolean

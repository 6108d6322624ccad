data config_record
versions 0
flexible 0

fields
  resource_type: int8
  resource_name: string
  name: string
  value: string ?

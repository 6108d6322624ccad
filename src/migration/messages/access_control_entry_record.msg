data access_control_entry_record
versions 0
flexible 0

fields
  id: uuid
  resource_type: int8
  resource_name: string
  pattern_type: int8
  principal: string
  host: string
  operation: int8
  permission_type: int8

data remove_access_control_entry_record
versions 0
flexible 0

fields
  id: uuid

data unregister_controller_record
versions 0
flexible 0

fields
  controller_id: int32 as broker_id

data unregister_broker_record
versions 0
flexible 0

fields
  broker_id: int32 as broker_id
  broker_epoch: int64 as broker_epoch

data fence_broker_record
versions 0
flexible 0

fields
  id: int32 as broker_id
  epoch: int64 as broker_epoch

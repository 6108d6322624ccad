data share_update_value
versions 0
flexible 0

fields
  snapshot_epoch: int32
  leader_epoch: int32 as leader_epoch
  start_offset: int64 as offset
  delivery_complete_count: int32 = -1 tag 0
  state_batches: [state_batch]
    first_offset: int64 as offset
    last_offset: int64 as offset
    delivery_state: int8
    delivery_count: int16

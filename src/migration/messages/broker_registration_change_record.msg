data broker_registration_change_record
versions 0-3
flexible 0

fields
  broker_id: int32 as broker_id
  broker_epoch: int64 as broker_epoch
  fenced: int8 tag 0
  in_controlled_shutdown: int8 @1-3 tag 1
  log_dirs: [uuid] @2-3 tag 2
  cordoned_log_dirs: [uuid] @3 ? = null tag 3

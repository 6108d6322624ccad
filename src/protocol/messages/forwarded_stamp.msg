# Jackdaw's own: when and where a forwarded request arrived, in tagged field 10003 of an Envelope.
# docs/development/formats/forwarding.md
data forwarded_stamp
versions 0
flexible 0

fields
  controller_epoch: int64
  connection: int64
  sequence: int64
  arrived_ns: int64
  sent_after_ns: int64
  is_rechecked: boolean
  is_never_retried: boolean tag 0

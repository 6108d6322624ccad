# Jackdaw's own: what the active controller says beside an answer, in tagged field 10000 of an Envelope's answer.
# docs/development/formats/forwarding.md
data forwarded_answer
versions 0
flexible 0

fields
  metadata_index: int64 as raft_index = -1
  mute_ms: int32

# Jackdaw's own: what shards 0 of two nodes tell each other for the metadata quorum. A frame on any listener that begins
# with this key, which no api of Kafka has; nobody answers it. docs/development/formats/metadata.md
data peer_message
versions 0
flexible 0

fields
  api_key: int16 = 20000
  api_version: int16
  cluster_id: string
  from_id: int32 as broker_id
  to_id: int32 as broker_id
  reply_host: string
  reply_port: uint16
  payload: bytes
  reply_listener: int8 tag 0
  reply_protocol: int16 = -1 tag 1
  reply_password: string tag 2
  is_stranger: boolean tag 3
  wall_clock_ms: int64 tag 10
  do_you_reach: int32 as broker_id = -1 tag 11
  i_reach: int32 as broker_id = -1 tag 12
  i_miss: int32 as broker_id = -1 tag 13
  id_taken_by: string tag 14
  incarnation: uuid tag 15
  is_stopping: boolean tag 16
  accepts_replies: boolean tag 17
  call_id: int64 tag 18
  request: bytes tag 19
  response: bytes tag 20
  refusing_node: int32 as broker_id = -1 tag 21
  leader_id: int32 as broker_id = -1 tag 22
  leader_host: string tag 23
  leader_port: uint16 tag 24
  slow_follower: int32 as broker_id = -1 tag 30
  slow_follower_epoch: int64 as broker_epoch = -1 tag 31
  slow_follower_is_late: boolean tag 32
  protocol_number: int16 tag 40

data partition_record
versions 0-2
flexible 0

fields
  partition_id: int32 as partition_id = -1
  topic_id: uuid
  replicas: [int32] as broker_id
  isr: [int32] as broker_id
  removing_replicas: [int32] as broker_id
  adding_replicas: [int32] as broker_id
  leader: int32 as broker_id = -1
  leader_recovery_state: int8 tag 0
  leader_epoch: int32 as leader_epoch = -1
  partition_epoch: int32 = -1
  directories: [uuid] @1-2
  eligible_leader_replicas: [int32] as broker_id @2 ? = null tag 1
  last_known_elr: [int32] as broker_id @2 ? = null tag 2

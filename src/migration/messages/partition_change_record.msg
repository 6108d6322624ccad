data partition_change_record
versions 0-2
flexible 0

fields
  partition_id: int32 as partition_id = -1
  topic_id: uuid
  isr: [int32] as broker_id ? = null tag 0
  leader: int32 as broker_id = -2 tag 1
  replicas: [int32] as broker_id ? = null tag 2
  removing_replicas: [int32] as broker_id ? = null tag 3
  adding_replicas: [int32] as broker_id ? = null tag 4
  leader_recovery_state: int8 = -1 tag 5
  directories: [uuid] @1-2 ? = null tag 8
  eligible_leader_replicas: [int32] as broker_id @2 ? = null tag 6
  last_known_elr: [int32] as broker_id @2 ? = null tag 7

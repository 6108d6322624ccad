# Jackdaw's own: why a group rebalanced. In tagged field 10000 of a DescribeGroups answer's group, for a request whose
# own tagged field 10000 is there (and empty). docs/development/formats/group_history.md
data group_history
versions 0
flexible 0

fields
  rebalances: [rebalance]
    began_ms: int64
    causes: [cause]
      kind: string
      member_id: string
      client_id: string
      client_host: string
      reason: string
    generation: int32 = -1
    joined_after_ms: int64 = -1
    synced_after_ms: int64 = -1
    slowest_member: string
    dropped_members: [string]
    member_count: int32
    partitions_moved: int32 = -1
    partitions_assigned: int32 = -1

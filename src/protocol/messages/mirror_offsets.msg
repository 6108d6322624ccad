# Jackdaw-specific: the link coordinator stores a source's committed offsets. See docs/development/cluster-links.md.
api mirror_offsets 20014
versions 0
flexible 0

request
  name: string
  link_id: uuid
  coordinator_id: int32 as broker_id = -1
  # After a failback: first moves local offsets that lie beyond a fork point back to it.
  rewind_to_forks: boolean
  groups: [source_group]
    group_id: string
    offsets: [source_offset]
      topic_id: uuid
      index: int32
      committed_offset: int64 as offset
      committed_leader_epoch: int32 as leader_epoch = -1
      metadata: string
      # With `is_held`: the source's log start offset.
      log_start_offset: int64 as offset = -1 tag 0
  # Only reports conflicts. The link ID is zero, so that a controller that ignores this field rejects the request.
  validate_only: boolean tag 0
  # For a recopy or a failback, instead of `groups`: rewinds higher group offsets to these limits. `conflicts` lists the
  # rewound groups, and `skipped_groups` the running groups.
  rewinds: [partition_rewind] tag 1
    topic_id: uuid
    index: int32
    end_offset: int64 as offset
  # `rewinds` has the log end offsets before a failover, sorted by topic ID and index. Running groups are rewound too.
  for_failover: boolean tag 2
  # The mirrors may lack the output that belongs to these offsets. No group advances, except to the log start offset.
  is_held: boolean tag 3

response
  error_code: int16 as error_code
  # Groups for which some offsets were not stored, because they have members or commits of their own here.
  skipped_groups: [string]
  # Tag 0 is reserved: release 0.5.0 sends it.
  # For each group and topic, one skipped offset: preferably one below the source's, then one above it.
  conflicts: [offset_conflict] tag 1
    group_id: string
    topic_id: uuid
    index: int32
    # See protocol/offset_conflict_cause.hpp.
    cause: int8
    local_offset: int64 as offset = -1
    offset_at_source: int64 as offset = -1
  # With `is_held`: the groups that remain behind the source.
  held_groups: [string] tag 2

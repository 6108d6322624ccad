# Jackdaw-specific: a broker has the controller change a link or its mirrors. See docs/development/cluster-links.md.
api update_cluster_link 20013
versions 0
flexible 0

request
  name: string
  # Zero only for create. The request is rejected if the link has another ID.
  link_id: uuid
  action: int8
  validate_only: boolean
  # Unless -1, the request is rejected if another broker is the link coordinator.
  coordinator_id: int32 as broker_id = -1
  now_ms: int64
  # For create and alter: all settings.
  source_cluster_id: string
  settings: [stored_setting]
    key: string
    value: bytes
  # For alter: the settings to which the change was applied. The request is rejected if the link has others.
  previous_settings: [previous_setting]
    key: string
    value: bytes
  # For the action update_mirrors.
  mirrors: [mirror_update]
    name: string
    # The local ID; zero only for create.
    topic_id: uuid
    change: int8
    # For create, follow and attach.
    source_topic_id: uuid
    partition_count: int32
    source_epoch: int32 as leader_epoch = -1
    source_replication_factor: int16 = -1
    # All followed configs. Null: no change.
    configs: [followed_config] ? = null
      key: string
      value: string
    # For stop.
    state: int8
    detail: string
    # For attach.
    fork_epoch: int32 as leader_epoch = -1
    forks: [fork]
      epoch: int32 as leader_epoch
      end_offset: int64 as offset
      missing_offsets: int64
    # For checkpoint. For promote and fail_over: the high watermarks that are known.
    checkpoints: [checkpoint] tag 0
      partition: int32 as partition_id
      end_offset: int64 as offset
      at_ms: int64
      delete_retention_ms: int64
      has_passed_removals: boolean
    # For skip. An empty range records where the copy of an empty partition began.
    skips: [skipped_range] tag 1
      partition: int32 as partition_id
      first_offset: int64 as offset
      end_offset: int64 as offset
    # For discard: the partitions whose old copy diverges from the source.
    divergences: [divergence] tag 2
      partition: int32 as partition_id
      end_offset: int64 as offset
  # For the action update_access: all entries of the source that are to be copied. Null: no change.
  # For update_mirrors in a failback: the local ACLs that the source also has, which the link takes over.
  acls: [source_acl] ? = null
    resource_type: int8
    resource_name: string
    pattern_type: int8
    principal: string
    host: string
    operation: int8
    permission_type: int8
  quotas: [source_quota] ? = null
    entity: [entity_part]
      entity_type: string
      entity_name: string ?
    key: string
    value: float64

response
  error_code: int16 as error_code
  error_message: string ? = null
  # One for each update, in order.
  mirrors: [mirror_result]
    error_code: int16 as error_code
    error_message: string ? = null

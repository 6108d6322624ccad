# Jackdaw-specific: the state and lag of cluster links. See docs/development/cluster-links.md.
api describe_cluster_links 20012
versions 0
flexible 0

request
  # Null: all links.
  name: string ? = null
  detail: int8
  include_deleted_acls: boolean tag 0
  # Between brokers: the response needs only the mirrors, without the links and their completeness reports.
  only_mirrors: boolean tag 1

response
  error_code: int16 as error_code
  error_message: string ? = null
  coordinator_id: int32 as broker_id = -1
  unreachable_brokers: [int32] as broker_id
  links: [link_description]
    name: string
    source_cluster_id: string
    is_paused: boolean
    # Secrets have a null value.
    settings: [visible_setting]
      key: string
      value: string ?
    # -1: not since the coordinator started.
    sync_age_ms: int64 = -1
    sync_error: string
    # Topics that match the link but are not mirrored.
    skipped_topics: [skipped_topic]
      name: string
      reason: string
    # The completeness report (link/completeness.hpp). Age -1: no full comparison, so more may be missing.
    report_age_ms: int64 = -1 tag 0
    omissions: [omission_entry] tag 1
      kind: int8
      name: string
      reason: string
    # Indexed by kind: the number of entries beyond the size limit.
    unlisted_omissions: [int32] tag 2
    # For a failback: the source's ACLs that an administrator has deleted in this cluster.
    deleted_acls: [deleted_acl] tag 3
      resource_type: int8
      resource_name: string
      pattern_type: int8
      principal: string
      host: string
      operation: int8
      permission_type: int8
    # Likewise: the copied quotas that were deleted or changed in this cluster, with the value that was copied.
    outdated_quotas: [outdated_quota] tag 4
      entity: [quota_entity_part]
        entity_type: string
        entity_name: string ?
      key: string
      value: float64
  # Also those of deleted links.
  mirrors: [mirror_description]
    name: string
    link: string
    source_cluster_id: string
    topic_id: uuid
    source_topic_id: uuid
    state: int8
    detail: string
    promoted_epoch: int32 as leader_epoch = -1
    partition_count: int32
    # The sum and the maximum over the partitions with a known lag; -1 if there is none.
    lag_records: int64 = -1
    lag_ms: int64 = -1
    unknown_partitions: int32
    # The error of one partition, or empty.
    fetch_error: string
    partitions: [partition_progress]
      index: int32
      leader_id: int32 as broker_id = -1
      high_watermark: int64 as offset = -1
      log_end_offset: int64 as offset = -1
      last_stable_offset: int64 as offset = -1
      source_high_watermark: int64 as offset = -1
      lag_ms: int64 = -1
      # For how long the source's high watermark is known not to have moved.
      idle_ms: int64 = -1
      error: string
    # The offsets that the source deleted before they were copied: their number, and the last range. With the detail
    # `partitions`, an entry without offsets shows where the copy of an empty partition began.
    skips: [partition_skips] tag 0
      partition: int32
      offsets: int64
      first_offset: int64 as offset
      end_offset: int64 as offset
      at_ms: int64

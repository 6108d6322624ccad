# Jackdaw's own: what time will do to a partition's log, and what holds it back. In tagged field 10000 of a partition's
# row of a DescribeLogDirs answer, for a request whose own tagged field 10000 is there (and empty).
# docs/development/formats/log_outlook.md
data log_outlook
versions 0
flexible 0

fields
  asked_at_ms: int64
  is_leader: boolean
  deletes: boolean
  compacts: boolean
  log_start_offset: int64
  log_end_offset: int64
  high_watermark: int64
  last_stable_offset: int64
  size_bytes: int64
  segment_count: int32
  active_base_offset: int64
  active_size_bytes: int64
  active_rolls_at_ms: int64 = -1
  segment_bytes: int32
  retention_ms: int64 = -1
  retention_bytes: int64 = -1
  oldest_end_offset: int64 = -1
  oldest_size_bytes: int64
  oldest_newest_ms: int64 = -1
  oldest_goes_at_ms: int64 = -1
  transactions: [open_transaction]
    producer_id: int64
    producer_epoch: int16
    first_offset: int64
    last_write_ms: int64
  is_cleaner_enabled: boolean
  cleaned_to: int64
  cleanable_to: int64
  held_by: string
  clean_bytes: int64
  dirty_bytes: int64
  min_dirty_ratio: float64
  min_lag_ms: int64
  max_lag_ms: int64
  tombstones_kept_ms: int64
  is_due: boolean
  due_at_ms: int64 = -1
  is_running: boolean
  uncleanable_because: string
  tiered: tiered_outlook tag 0
    local_start_offset: int64 = -1
    tiered_end_offset: int64 = -1
    remote_bytes: int64
    local_retention_ms: int64 = -1
    local_retention_bytes: int64 = -1
    upload_error: string
    local_ranges: [local_range]
      base_offset: int64
      end_offset: int64
      segment_count: int32
      size_bytes: int64
      reason: string
      expires_at_ms: int64 = -1

# Jackdaw-specific: `jackdaw link`. The numbers are in link/requests.hpp. See docs/development/cluster-links.md.
api alter_cluster_link 20011
versions 0
flexible 0

request
  name: string
  action: int8
  validate_only: boolean
  timeout_ms: int32 = 25000
  # For create and alter. A null value removes the setting.
  settings: [link_setting]
    key: string
    value: bytes ?
  # For promote, failover and failback: a regular expression. Null selects all topics.
  topics: string ? = null
  # Only brokers up to 0.5.0 read this. Later ones fence unless `skipped_checks` has that bit.
  fence: boolean
  # For promote.
  quiet_ms: int32 = 2000
  # For promote: the bits of link::promotion_check that the operator overrides.
  skipped_checks: int32 tag 0

response
  error_code: int16 as error_code
  error_message: string ? = null
  coordinator_id: int32 as broker_id = -1
  source_cluster_id: string
  topics: [topic_outcome]
    name: string
    outcome: int8
    message: string
    partitions: int32
    # -1: unknown. For failback, the number of local offsets to quarantine.
    lag_records: int64 = -1
    lag_ms: int64 = -1
    open_transactions: int32
  warnings: [string]
  # The completeness report, as in DescribeClusterLinks. For create, alter, sync, promote and failover.
  report_age_ms: int64 = -1 tag 0
  omissions: [omission_entry] tag 1
    kind: int8
    name: string
    reason: string
  unlisted_omissions: [int32] tag 2

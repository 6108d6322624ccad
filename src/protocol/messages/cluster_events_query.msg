# Jackdaw's own: selects cluster events, in tagged field 10001 of a DescribeCluster request.
# docs/development/formats/events.md
data cluster_events_query
versions 0
flexible 0

fields
  since_ms: int64
  topic: string ? = null
  group: string ? = null
  limit: int32

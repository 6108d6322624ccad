# Jackdaw's own: cluster events, in an entry of the metadata log and in tagged field 10001 of a DescribeCluster
# response. docs/development/formats/events.md
data cluster_events
versions 0
flexible 0

fields
  events: [event]
    type: string
    time_ms: int64
    attributes: [attribute]
      key: string
      text: string ? = null
      number: int64 tag 0
    metadata_index: int64 tag 0
    sequence: int32 tag 1

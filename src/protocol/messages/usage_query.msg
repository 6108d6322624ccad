# Jackdaw's own: selects the parts of broker_usage. In tagged field 10010 of a DescribeCluster request.
# docs/development/formats/activity.md
data usage_query
versions 0
flexible 0

fields
  include_clients: boolean
  include_last_use: boolean
  topics: [string]

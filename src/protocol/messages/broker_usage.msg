# Jackdaw's own: the clients of a broker, and the last use of its topics. In tagged field 10010 of a DescribeCluster
# response. docs/development/formats/activity.md
data broker_usage
versions 0
flexible 0

fields
  started_ms: int64
  is_complete: boolean
  are_clients_denied: boolean
  max_error_per_second: float64
  clients: [client_entry]
    principal: string
    client_id: string
    is_principal_total: boolean
    is_truncated: boolean
    topic: string
    address: string
    software_name: string
    software_version: string
    bytes_in_per_second: float64
    bytes_out_per_second: float64
    requests_per_second: float64
    throttle_ms_per_second: float64
    record_bytes_in_per_second: float64
    record_bytes_out_per_second: float64
    other_load_per_second: float64
    has_written: boolean
    has_read: boolean
    last_seen_ms: int64
  topics: [topic_entry]
    topic: string
    last_write_ms: int64
    last_read_ms: int64

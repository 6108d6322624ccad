# Jackdaw's own: the steps of `jackdaw quorum recover`. The receiving node handles it, with or without a quorum.
# docs/development/formats/metadata.md
api recover_quorum 20003
versions 0
flexible 0

request
  action: int8
  directory_id: uuid
  last_index: int64
  last_term: int64
  new_log_id: uuid
  highest_term: int64
  voters: [new_voter]
    node_id: int32 as broker_id
    directory_id: uuid
    host: string
    port: uint16
  running_incarnations: [uuid]
  offsets_index: int64 tag 0
  offsets: bytes tag 1

response
  throttle_time_ms: int32
  error_code: int16 as error_code
  error_message: string ? = null
  cluster_id: string
  node_id: int32 as broker_id
  directory_id: uuid
  incarnation: uuid
  host: string
  port: uint16
  is_controller: boolean
  is_voter: boolean
  is_active_controller: boolean
  has_metadata: boolean
  leader_id: int32 as broker_id
  log_id: uuid
  original_log_id: uuid
  term: int64
  last_index: int64
  last_term: int64
  commit_index: int64
  forks: [log_fork]
    log_id: uuid
    last_index: int64
    last_term: int64
  voters: [known_node]
    node_id: int32 as broker_id
    directory_id: uuid
    host: string
    port: uint16
  configured_controllers: [known_node]
  brokers: [known_node]
  is_partial: boolean tag 0
  request_bytes_max: int32 tag 1
  offsets: bytes tag 2
  terms: [term_start] tag 3
    term: int64
    first_index: int64

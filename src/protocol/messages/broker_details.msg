# Jackdaw's own: what a broker says of itself beside Kafka's fields, in tagged field 10000 of a BrokerRegistration.
# docs/development/formats/forwarding.md
data broker_details
versions 0
flexible 0

fields
  is_complement: boolean
  node_listener: string
  settings: [broker_setting]
    name: string
    value: string
  voter_directory: uuid tag 0
  kept_epoch: int64 as broker_epoch = -1 tag 1
  is_noted: boolean tag 2
  noted_epoch: int64 as broker_epoch = -1 tag 3
  fast_failover_version: int64 tag 4
  fast_failover_enabled: boolean tag 5
  fast_failover_excluded_topics: [uuid] tag 6
  incomplete_topics: [uuid] tag 7

# Jackdaw-specific: a broker has planned a RestoreTopic request. See docs/development/formats/metadata.md.
api create_restored_topic 20026
versions 0
flexible 0

request
  name: string names topic
  replication_factor: int16
  first_epoch: int32 as leader_epoch
  configs: [config_entry]
    name: string
    value: string
  # By partition index.
  tails: [tail_entry]
    end_offset: int64 as offset
    # Empty: the partition has nothing to load.
    key: string
  validate_only: boolean

response
  error_code: int16 as error_code
  error_message: string ? = null
  topic_id: uuid

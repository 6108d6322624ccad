# Jackdaw-specific: `jackdaw topic restore --list`. See docs/development/formats/metadata.md.
api list_deleted_topics 20028
versions 0
flexible 0

request

response
  error_code: int16 as error_code
  error_message: string ? = null
  topics: [restorable_topic]
    name: string
    topic_id: uuid
    partition_count: int32
    # As RestoreTopic's at_ms, it selects the topic's last checkpoint.
    deleted_ms: int64

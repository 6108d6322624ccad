data remove_topic_record
versions 0
flexible 0

fields
  topic_id: uuid

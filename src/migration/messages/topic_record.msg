data topic_record
versions 0
flexible 0

fields
  name: string
  topic_id: uuid

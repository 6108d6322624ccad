data clear_elr_record
versions 0
flexible 0

fields
  topic_name: string

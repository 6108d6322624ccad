data feature_level_record
versions 0
flexible 0

fields
  name: string
  feature_level: int16

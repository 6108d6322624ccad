data remove_user_scram_credential_record
versions 0
flexible 0

fields
  name: string
  mechanism: int8

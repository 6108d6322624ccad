data user_scram_credential_record
versions 0
flexible 0

fields
  name: string
  mechanism: int8
  salt: bytes
  stored_key: bytes
  server_key: bytes
  iterations: int32

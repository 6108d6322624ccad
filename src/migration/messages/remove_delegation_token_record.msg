data remove_delegation_token_record
versions 0
flexible 0

fields
  token_id: string

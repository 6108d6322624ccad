data delegation_token_record
versions 0
flexible 0

fields
  owner: string
  requester: string
  renewers: [string]
  issue_timestamp: int64
  max_timestamp: int64
  expiration_timestamp: int64
  token_id: string

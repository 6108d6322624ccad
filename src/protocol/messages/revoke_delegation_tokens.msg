# Jackdaw-specific: removes the delegation tokens that a user owns or requested. See
# docs/development/formats/metadata.md.
api revoke_delegation_tokens 20018
versions 0
flexible 0

request
  # For example, User:alice.
  principal: string
  validate_only: boolean

response
  error_code: int16 as error_code
  error_message: string ? = null
  token_count: int32

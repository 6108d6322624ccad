# Jackdaw-specific: a broker has the controller store console sign-outs. See docs/development/formats/metadata.md.
api revoke_sessions 20017
versions 0
flexible 0

request
  # Empty: all users.
  principal: bytes
  sessions: [signed_out_session]
    issued_ms: int64
    session_id: bytes
  issued_before_ms: int64
  expires_ms: int64

response
  error_code: int16 as error_code
  error_message: string ? = null

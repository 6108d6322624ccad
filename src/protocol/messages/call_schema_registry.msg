# Jackdaw's own: one call of the schema registry's REST interface. Only the HTTP part of a broker asks it, in an
# Envelope where the active controller has to answer; no connection of a client does. docs/development/formats/forwarding.md
api call_schema_registry 20001
versions 0
flexible 0

request
  method: string
  segments: [string]
  query: [parameter]
    name: string
    value: string
  body: bytes
  is_for_newest: boolean

response
  error_code: int16 as error_code
  error_message: string ? = null
  status: int32
  content_type: string
  body: bytes
  is_newest: boolean

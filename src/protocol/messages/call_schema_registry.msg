# Jackdaw-specific: one call to the schema registry REST API. The HTTP server of a broker sends it, in an Envelope if
# the active controller must handle it. A client can only list subjects. See docs/development/formats/forwarding.md.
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

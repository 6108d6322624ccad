# Jackdaw-specific: a node that is importing a Kafka cluster polls a controller. See docs/development/migration.md.
api import_metadata 20005
versions 0
flexible 0

request
  payload: bytes

response
  error_code: int16 as error_code
  payload: bytes

# Jackdaw's own: what the broker that passes a request on knows of its client's rights, in tagged field 10000 of an
# Envelope. docs/development/formats/forwarding.md
data forwarded_caller
versions 0
flexible 0

fields
  is_super_user: boolean
  has_authorizer: boolean
  is_open_without_acls: boolean

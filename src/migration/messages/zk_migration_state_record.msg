data zk_migration_state_record
versions 0
flexible 0

fields
  zk_migration_state: int8

data no_op_record
versions 0
flexible 0

fields

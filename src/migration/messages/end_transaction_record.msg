data end_transaction_record
versions 0
flexible 0

fields

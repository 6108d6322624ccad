data abort_transaction_record
versions 0
flexible 0

fields
  reason: string ? = null tag 0

data begin_transaction_record
versions 0
flexible 0

fields
  name: string ? = null tag 0

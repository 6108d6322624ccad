# yaml-language-server: $schema=../../config/manifest.schema.json
prefixes: [orders]

topics:
  - name: orders
    partitions: 6
    configs:
      retention.ms: 30d
  - name: orders.dlq
    partitions: 1

users:
  - name: orders-service
    passwordEnv: ORDERS_PASSWORD

acls:
  - principal: orders-service
    operations: [produce, consume]
    topic: orders
    group: orders
    prefix: true

quotas:
  - user: orders-service
    limits:
      producer_byte_rate: 10485760

schemas:
  - subject: orders-value
    file: order.schema.json
    type: json-schema
    compatibility: BACKWARD

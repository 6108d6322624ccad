apiVersion: v2
name: jackdaw
description: A Kafka-compatible broker with a built-in schema registry
type: application
version: 0.6.0
appVersion: 0.6.0
keywords: [kafka, streaming, schema-registry]

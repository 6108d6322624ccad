# The three nodes of apache/kafka's documentation, with KAFKA_CREATE_TOPICS, under a read-only root and as any user.
x-node: &node
  image: jackdaw
  user: "12345:0"
  read_only: true
  tmpfs: [/tmp]

x-settings: &settings
  CLUSTER_ID: 4L6g3nShT-eMCtK--X86sw
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
  KAFKA_LISTENERS: PLAINTEXT://:19092,CONTROLLER://:9093,PLAINTEXT_HOST://:9092
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: PLAINTEXT
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_CREATE_TOPICS: orders:3:3

services:
  kafka-1:
    <<: *node
    ports: ["21092:9092"]
    volumes: ["one:/tmp/kraft-combined-logs"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-1:19092,PLAINTEXT_HOST://localhost:21092
  kafka-2:
    <<: *node
    ports: ["21192:9092"]
    volumes: ["two:/var/lib/kafka"]
    command: /etc/kafka/docker/run
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-2:19092,PLAINTEXT_HOST://localhost:21192
  kafka-3:
    <<: *node
    ports: ["21292:9092"]
    volumes: ["three:/var/lib/kafka/data"]
    working_dir: /opt/kafka
    command: bin/kafka-server-start.sh config/server.properties
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka-3:19092,PLAINTEXT_HOST://localhost:21292

volumes: {one: {}, two: {}, three: {}}

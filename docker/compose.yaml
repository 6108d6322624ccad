# A cluster of three combined broker and controller nodes. Run `docker compose up` in this directory.
# Bootstrap servers from the host: localhost:9092,localhost:9094,localhost:9096
# From containers on the jackdaw_default network: jackdaw-1:19092,jackdaw-2:19092,jackdaw-3:19092
# The console is on http://localhost:9680, and on ports 9681 and 9682 for the other nodes.
# Its health is "Unknown" until clients have used the mapped ports. To test them, run `jackdaw cluster explain`.
# The schema registry is on localhost:8081, and on port 8081 of each node.
# No listener has authentication, so all ports are published on 127.0.0.1 only.
# To add Prometheus on localhost:9090, run `docker compose --profile monitoring up`.
# To use a published image instead of building one, set JACKDAW_IMAGE to its full name.
name: jackdaw

x-node: &node
  image: ${JACKDAW_IMAGE:-jackdaw}
  build:
    context: ..
    dockerfile: docker/Dockerfile
  restart: unless-stopped
  # Allows a graceful shutdown to transfer partition leadership.
  stop_grace_period: 30s

x-settings: &settings
  CLUSTER_ID: 5L6g3nShT-eMCtK--X86sw
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@jackdaw-1:9093,2@jackdaw-2:9093,3@jackdaw-3:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT,EXTERNAL:PLAINTEXT
  KAFKA_LISTENERS: EXTERNAL://:9092,INTERNAL://:19092,CONTROLLER://:9093
  KAFKA_JACKDAW_CONSOLE_LISTENERS: http://:9680

services:
  jackdaw-1:
    <<: *node
    ports: ["127.0.0.1:9092:9092", "127.0.0.1:8081:8081", "127.0.0.1:9680:9680"]
    volumes: ["jackdaw-1:/var/lib/kafka/data"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: EXTERNAL://localhost:9092,INTERNAL://jackdaw-1:19092

  jackdaw-2:
    <<: *node
    ports: ["127.0.0.1:9094:9092", "127.0.0.1:9681:9680"]
    volumes: ["jackdaw-2:/var/lib/kafka/data"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: EXTERNAL://localhost:9094,INTERNAL://jackdaw-2:19092

  jackdaw-3:
    <<: *node
    ports: ["127.0.0.1:9096:9092", "127.0.0.1:9682:9680"]
    volumes: ["jackdaw-3:/var/lib/kafka/data"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: EXTERNAL://localhost:9096,INTERNAL://jackdaw-3:19092

  prometheus:
    profiles: [monitoring]
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes: ["../config/monitoring:/etc/prometheus:ro", "prometheus:/prometheus"]

volumes:
  jackdaw-1:
  jackdaw-2:
  jackdaw-3:
  prometheus:

# A typical bitnami/kafka setup with a health check and a container that creates a topic.
# It differs in the image and in publishing ports on loopback only. Clients on the host connect to localhost:9094.
name: bitnami-example

services:
  kafka:
    image: ${JACKDAW_IMAGE:-jackdaw}
    ports:
      - "127.0.0.1:9094:9094"
    volumes:
      - kafka_data:/bitnami
    environment:
      - KAFKA_ENABLE_KRAFT=yes
      - ALLOW_PLAINTEXT_LISTENER=yes
      - KAFKA_CFG_NODE_ID=0
      - KAFKA_CFG_PROCESS_ROLES=controller,broker
      - KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@kafka:9093
      - KAFKA_CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER
      - KAFKA_CFG_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093,EXTERNAL://:9094
      - KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://kafka:9092,EXTERNAL://localhost:9094
      - KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,EXTERNAL:PLAINTEXT,PLAINTEXT:PLAINTEXT
    healthcheck:
      test: kafka-topics.sh --bootstrap-server localhost:9092 --list
      interval: 1s
      retries: 30

  topics:
    image: ${JACKDAW_IMAGE:-jackdaw}
    depends_on:
      kafka:
        condition: service_healthy
    command: >
      bash -c "/opt/bitnami/kafka/bin/kafka-topics.sh --bootstrap-server kafka:9092
      --create --if-not-exists --topic orders --partitions 3 --replication-factor 1"

volumes:
  kafka_data:

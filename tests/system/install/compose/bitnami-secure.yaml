# As files for bitnami/kafka have TLS and logins on every listener, a password in a file, and a dynamic quorum.
x-node: &node
  image: jackdaw
  user: "1001"

x-settings: &settings
  KAFKA_KRAFT_CLUSTER_ID: abcdefghijklmnopqrstuv
  KAFKA_CFG_PROCESS_ROLES: controller,broker
  KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: kafka-0:9093,kafka-1:9093
  KAFKA_INITIAL_CONTROLLERS: 0@kafka-0:9093:bccDdE1fRuSgH2iJkLmNoA,1@kafka-1:9093:cddEeF2gRvShI3jKlMnOpA
  KAFKA_CFG_LISTENERS: CLIENT://:9092,CONTROLLER://:9093,INTERNAL://:9094
  KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: CLIENT:SASL_SSL,CONTROLLER:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT
  KAFKA_CFG_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_CFG_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL: PLAIN
  KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL: SCRAM-SHA-256
  KAFKA_CONTROLLER_USER: controller_user
  KAFKA_CONTROLLER_PASSWORD: of-controllers-secret
  KAFKA_INTER_BROKER_USER: broker_user
  KAFKA_INTER_BROKER_PASSWORD: of-brokers-secret
  KAFKA_CLIENT_USERS: alice
  KAFKA_CLIENT_PASSWORDS_FILE: /opt/bitnami/kafka/config/certs/client_passwords
  KAFKA_CLIENT_LISTENER_NAME: CLIENT
  KAFKA_CERTIFICATE_PASSWORD: of-store-secret
  KAFKA_CREATE_TOPICS: orders:3:2

services:
  kafka-0:
    <<: *node
    ports: ["21092:9092"]
    volumes: ["${SECRETS}:/opt/bitnami/kafka/config/certs:ro", "zero:/bitnami/kafka"]
    environment:
      <<: *settings
      KAFKA_CFG_NODE_ID: 0
      KAFKA_CFG_ADVERTISED_LISTENERS: CLIENT://localhost:21092,INTERNAL://kafka-0:9094
      KAFKA_TLS_TYPE: JKS
  kafka-1:
    <<: *node
    ports: ["21192:9092"]
    volumes: ["${SECRETS}:/opt/bitnami/kafka/config/certs:ro", "one:/bitnami/kafka"]
    entrypoint: /opt/bitnami/scripts/kafka/entrypoint.sh
    command: /opt/bitnami/scripts/kafka/run.sh
    environment:
      <<: *settings
      KAFKA_CFG_NODE_ID: 1
      KAFKA_CFG_ADVERTISED_LISTENERS: CLIENT://localhost:21192,INTERNAL://kafka-1:9094
      KAFKA_TLS_TYPE: PEM

volumes: {zero: {}, one: {}}

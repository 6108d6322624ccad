# As files for confluentinc/cp-kafka have TLS and logins: key stores, credentials and a JAAS file in /etc/kafka/secrets.
services:
  broker:
    image: jackdaw
    hostname: broker
    ports: ["21092:9092"]
    volumes: ["${SECRETS}:/etc/kafka/secrets:ro", "data:/var/lib/kafka/data"]
    environment:
      CLUSTER_ID: MkU3OEVBNTcwNTJENDM2Qk
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@broker:29093
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_LISTENERS: SASL_SSL://0.0.0.0:9092,PLAINTEXT://broker:29092,CONTROLLER://broker:29093
      KAFKA_ADVERTISED_LISTENERS: SASL_SSL://localhost:21092,PLAINTEXT://broker:29092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL
      KAFKA_SSL_KEYSTORE_FILENAME: kafka.keystore.jks
      KAFKA_SSL_KEYSTORE_CREDENTIALS: store_credentials
      KAFKA_SSL_KEY_CREDENTIALS: store_credentials
      KAFKA_SASL_ENABLED_MECHANISMS: PLAIN
      KAFKA_OPTS: -Djava.security.auth.login.config=/etc/kafka/secrets/server_jaas.conf
    healthcheck:
      test: nc -z broker 29092 && kafka-topics --bootstrap-server broker:29092 --list
      interval: 1s
      retries: 30

  topics:
    image: jackdaw
    depends_on: [broker]
    entrypoint: ["/bin/sh", "-c"]
    command:
      - |
        cub kafka-ready -b broker:29092 1 20 &&
        kafka-topics --bootstrap-server broker:29092 --create --if-not-exists --topic orders --partitions 3

volumes: {data: {}}

"""The Kafka module of Testcontainers for Python starts the image; a record goes in and comes out."""
import os
import time

from kafka import KafkaConsumer, KafkaProducer
from testcontainers.community.kafka import KafkaContainer

IMAGE = os.environ['IMAGE']
ADD_USER = ['kafka-configs', '--bootstrap-server', 'localhost:9092', '--alter', '--entity-type', 'users', '--entity-name', 'alice',
            '--add-config', 'SCRAM-SHA-256=[password=secret]']


def check(name: str, container: KafkaContainer, **login: str) -> None:
    began = time.monotonic()
    with container:
        took = time.monotonic() - began
        if login:
            added = container.exec(ADD_USER)
            assert added.exit_code == 0, added.output
        settings = {'bootstrap_servers': container.get_bootstrap_server(), **login}
        producer = KafkaProducer(**settings)
        producer.send('words', name.encode()).get(30)
        producer.close()
        consumer = KafkaConsumer('words', group_id='readers', auto_offset_reset='earliest', consumer_timeout_ms=30_000, **settings)
        assert next(consumer).value == name.encode()
        consumer.close()
    print(f'{name}: started in {took * 1000:.0f} ms, a record in and out')


check('ZooKeeper', KafkaContainer(IMAGE))
check('KRaft', KafkaContainer(IMAGE).with_kraft())
check('KRaft, SCRAM',
      KafkaContainer(IMAGE, security_protocol='SASL_PLAINTEXT').with_kraft()
      .with_env('KAFKA_SASL_ENABLED_MECHANISMS', 'SCRAM-SHA-256')
      .with_env('KAFKA_LISTENER_NAME_PLAINTEXT_SCRAM-SHA-256_SASL_JAAS_CONFIG',
                'org.apache.kafka.common.security.scram.ScramLoginModule required;'),
      security_protocol='SASL_PLAINTEXT', sasl_mechanism='SCRAM-SHA-256', sasl_plain_username='alice', sasl_plain_password='secret')

"""Reads `in`, writes each value to `out`, and commits both in one transaction: a worker of tests/system/clients/exactly_once."""
import os
import sys

from confluent_kafka import Consumer, KafkaException, Producer


# librdkafka 2.16 that has lost every broker begins anew, and then waits for ever for a coordinator that it has given up.
COMMON = {'metadata.recovery.strategy': 'none', 'log_level': 0}


def main():
    servers, name = os.environ['BOOTSTRAP'], os.environ['TRANSACTIONAL_ID']
    producer = Producer({**COMMON, 'bootstrap.servers': servers, 'transactional.id': name, 'transaction.timeout.ms': 10_000,
                         'linger.ms': 1})
    producer.init_transactions()
    consumer = Consumer({**COMMON, 'bootstrap.servers': servers, 'group.id': 'workers', 'isolation.level': 'read_committed',
                         'auto.offset.reset': 'earliest', 'enable.auto.commit': False, 'session.timeout.ms': 6_000,
                         'partition.assignment.strategy': 'cooperative-sticky'})
    consumer.subscribe(['in'])
    while True:
        messages = [message for message in consumer.consume(100, 0.2) if not message.error()]
        if not messages:
            continue
        producer.begin_transaction()
        try:
            for message in messages:
                producer.produce('out', message.value(), partition=message.partition())
            producer.send_offsets_to_transaction(consumer.position(consumer.assignment()), consumer.consumer_group_metadata())
            producer.commit_transaction()
        except KafkaException as failure:
            # Whoever takes over begins where the last transaction ended.
            print(f'{name}: {failure}', file=sys.stderr)
            return 1


if __name__ == '__main__':
    sys.exit(main())

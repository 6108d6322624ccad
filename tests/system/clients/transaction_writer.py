"""One transaction after the other with librdkafka, each with records for all partitions: a writer of tests/system/clients/transactions."""
import os

from confluent_kafka import KafkaException, Producer

PARTITIONS, BURSTS = 6, 3


def main():
    producer = Producer({'bootstrap.servers': os.environ['BOOTSTRAP'], 'transactional.id': f'librdkafka-{os.getpid()}', 'linger.ms': 0,
                         'log_level': 0})
    producer.init_transactions()
    number, aborts = 0, False
    while number < int(os.environ['COUNT']):
        aborts = number % 10 == 9 and not aborts   # each tenth is first aborted
        producer.begin_transaction()
        try:
            for record in range(PARTITIONS * BURSTS):
                producer.produce('ledger', f'{"aborted " if aborts else ""}{number} {record}', partition=record % PARTITIONS)
                producer.poll(0)
            if aborts:
                producer.abort_transaction()
                continue
            producer.commit_transaction()
            number += 1
        except KafkaException as failure:
            print(f'error in transaction {number}: {failure}', flush=True)
            if failure.args[0].fatal():
                raise
            producer.abort_transaction()


if __name__ == '__main__':
    main()

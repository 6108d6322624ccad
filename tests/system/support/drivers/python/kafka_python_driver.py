"""kafka-python."""
import contextlib

from driver_protocol import POLL_S, SERVERS, Session, records_of, serve
from kafka import KafkaConsumer, KafkaProducer, TopicPartition
from kafka.errors import KafkaError

JOIN_POLL_MS = 3000   # docs/clients.md: a poll that times out during a rebalance can lose the assignment


def consume(session: Session) -> None:
    read = session.request
    partition = TopicPartition(read['topic'], read['partition'])
    consumer = KafkaConsumer(bootstrap_servers=SERVERS, group_id=read['group'], auto_offset_reset='earliest',
                             isolation_level='read_committed' if read['committed'] else 'read_uncommitted')
    with contextlib.closing(consumer):
        if read['group']:
            consumer.subscribe([read['topic']])
        else:
            consumer.assign([partition])
            if read['timestamp'] is not None:
                consumer.seek(partition, consumer.offsets_for_times({partition: read['timestamp']})[partition].offset)
            elif read['offset'] is not None:
                consumer.seek(partition, read['offset'])
        while session.is_reading():
            for records in consumer.poll(POLL_S * 1000 if consumer.assignment() else JOIN_POLL_MS).values():
                for record in records:
                    session.record(record.partition, record.offset, record.key, record.value)
            if partition in consumer.assignment():
                session.position(consumer.position(partition))


def produce(session: Session) -> None:
    transactional_id = session.request['transactional_id']
    with contextlib.closing(KafkaProducer(bootstrap_servers=SERVERS, transactional_id=transactional_id)) as producer:
        if transactional_id:
            producer.init_transactions()
        for write in session.writes():
            try:
                if transactional_id:
                    producer.begin_transaction()
                for future in [producer.send(write['topic'], value, key, partition=write['partition']) for key, value in records_of(write)]:
                    future.get()
                if transactional_id:
                    (producer.commit_transaction if write['commit'] else producer.abort_transaction)()
            except KafkaError as error:
                session.error(error)
                if transactional_id:
                    producer.abort_transaction()


if __name__ == '__main__':
    serve(consume, produce)

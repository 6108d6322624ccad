"""librdkafka, through confluent-kafka."""
import contextlib
import functools
import threading

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Producer, TopicPartition
from driver_protocol import POLL_S, SERVERS, Message, Session, records_of, serve

TIMEOUT_S = 30


def consume(session: Session) -> None:
    read = session.request
    # position() only follows delivered messages. The EOF event is how an application learns that it has reached the end.
    settings = {'bootstrap.servers': SERVERS, 'auto.offset.reset': 'earliest', 'enable.partition.eof': True,
                'isolation.level': 'read_committed' if read['committed'] else 'read_uncommitted'}
    # confluent-kafka requires a group ID even for assign().
    settings |= {'group.id': read['group']} if read['group'] else {'group.id': 'unused', 'enable.auto.commit': False}
    with contextlib.closing(Consumer(settings)) as consumer:
        if read['group']:
            consumer.subscribe([read['topic']], on_assign=lambda *_: session.emit(started=True, assigned=True))
        else:
            consumer.assign([start_of(consumer, read)])
            session.emit(started=True)
        while session.is_reading():
            if (message := consumer.poll(POLL_S)) is None:
                continue
            if not message.error():
                session.record(message.partition(), message.offset(), message.key(), message.value())
            elif message.error().code() != KafkaError._PARTITION_EOF:
                session.error(message.error())
            elif message.partition() == read['partition']:
                session.position(message.offset())


def start_of(consumer: Consumer, read: Message) -> TopicPartition:
    if read['timestamp'] is not None:
        return consumer.offsets_for_times([TopicPartition(read['topic'], read['partition'], read['timestamp'])], TIMEOUT_S)[0]
    return TopicPartition(read['topic'], read['partition'], OFFSET_BEGINNING if read['offset'] is None else read['offset'])


def send(producer: Producer, write: Message) -> None:
    results = []
    for key, value in records_of(write):
        producer.produce(write['topic'], value, key, write['partition'], on_delivery=lambda error, _: results.append(error))
    producer.flush()
    if error := next(filter(None, results), None):
        raise KafkaException(error)


class AsyncSender(threading.Thread):
    """Polls for delivery reports, from the first `send` until the driver exits."""

    def __init__(self, session: Session, producer: Producer) -> None:
        super().__init__(daemon=True)
        self.session, self.producer = session, producer

    def run(self) -> None:
        while True:
            self.producer.poll(POLL_S)

    def send(self, request: Message) -> None:
        def report(error: KafkaError | None, _: object) -> None:
            if error:
                self.session.emit(error=repr(error), failed=request['number'])
            else:
                self.session.emit(acknowledged=request['number'])
        if self.ident is None:
            self.start()
        self.producer.produce(request['topic'], str(request['number']), partition=request['partition'], on_delivery=report)


@functools.cache
def group_metadata(group: str) -> bytes:
    """confluent-kafka creates it only through a consumer."""
    with contextlib.closing(Consumer({'group.id': group})) as consumer:
        return consumer.consumer_group_metadata()


def produce(session: Session) -> None:
    transactional_id = session.request['transactional_id']
    settings = {'bootstrap.servers': SERVERS, 'enable.idempotence': True}
    producer = Producer(settings | ({'transactional.id': transactional_id} if transactional_id else {}))
    if transactional_id:
        producer.init_transactions()
    for write in session.writes(AsyncSender(session, producer).send):
        try:
            if transactional_id:
                producer.begin_transaction()
            send(producer, write)
            if group := write.get('group'):
                producer.send_offsets_to_transaction([TopicPartition(write['topic'], write['partition'], 0)], group_metadata(group))
            if transactional_id:
                (producer.commit_transaction if write['commit'] else producer.abort_transaction)()
        except KafkaException as error:
            session.error(error)
            if transactional_id:
                producer.abort_transaction()


if __name__ == '__main__':
    serve(consume, produce)

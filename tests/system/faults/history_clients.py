"""librdkafka and Java clients behind one interface, so that history_workload.py runs the same operations on each."""
import contextlib
import pathlib
import socket
import subprocess
import sys
from collections.abc import Iterator

from support import rdkafka

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / 'bench/measure'))

import dependencies

TOPIC = 'ledger'
JAVA_RELEASES = {'3.9.1': 1, '4.4.0': 2}   # and the transaction protocol that each uses

# The request timeouts of docs/clients.md. They are shorter than most cuts, so clients retry through another broker. No
# other timeout expires during a cut.
LONG_TIMEOUT_MS = 180_000
LIBRDKAFKA_SETTINGS = {'socket.timeout.ms': 2000, 'socket.connection.setup.timeout.ms': 2000, 'reconnect.backoff.max.ms': 1000,
                       'topic.metadata.refresh.interval.ms': 5000, 'log_level': 0}
JAVA_SETTINGS = {'request.timeout.ms': 2000, 'socket.connection.setup.timeout.ms': 1000, 'socket.connection.setup.timeout.max.ms': 2000,
                 'enable.metrics.push': 'false'}
PRODUCER_SETTINGS = {'transaction.timeout.ms': LONG_TIMEOUT_MS, 'linger.ms': 0}
IDEMPOTENT_SETTINGS = {'enable.idempotence': 'true', 'max.in.flight.requests.per.connection': 5, 'linger.ms': 0,
                       'delivery.timeout.ms': LONG_TIMEOUT_MS}

Settings = dict[str, int | str]


class ClientError(Exception):
    """The client library reported an error. It is fatal if the transaction cannot be aborted afterwards."""


@contextlib.contextmanager
def librdkafka_errors() -> Iterator[None]:
    try:
        yield
    except (rdkafka.TransactionFailed, ValueError) as error:
        raise ClientError(str(error)) from error


class LibrdkafkaProducer:
    def __init__(self, servers: str, name: str, common: Settings) -> None:
        self.name, self.errors = name, []
        settings = {**common, **PRODUCER_SETTINGS, 'request.timeout.ms': 1500, 'transactional.id': name}
        self.producer = rdkafka.TransactionalProducer(servers, TOPIC, settings, self.on_delivery)

    def on_delivery(self, _number: int, error: str | None, _offset: int) -> None:
        if error:
            self.errors.append(error)

    @librdkafka_errors()
    def init(self) -> None:
        self.producer.init()

    @librdkafka_errors()
    def begin(self) -> None:
        self.errors.clear()
        self.producer.begin()

    @librdkafka_errors()
    def write(self, records: dict[str, int]) -> None:
        """Sends {value: partition} and waits for the acknowledgements."""
        for value, partition in records.items():
            if not self.producer.produce(partition, 0, value.encode()):
                raise ClientError('produce: the queue is full')
        if not self.producer.flush(LONG_TIMEOUT_MS) or self.errors:
            raise ClientError(f'produce: {self.errors[0] if self.errors else "timed out"}')

    @librdkafka_errors()
    def send_offset(self, partition: int, offset: int) -> None:
        self.producer.send_offsets(self.name, TOPIC, {partition: offset})

    @librdkafka_errors()
    def commit(self) -> None:
        self.producer.commit()

    def start_commit(self, wait_ms: int) -> None:
        self.producer.start_commit(wait_ms)

    @librdkafka_errors()
    def abort(self) -> None:
        self.producer.abort()

    def close(self) -> None:
        self.producer.close()


class LibrdkafkaIdempotentProducer:
    """Sends each record in its own batch."""

    def __init__(self, servers: str, name: str, topic: str, common: Settings) -> None:
        self.errors: list[str] = []
        settings = {**common, **IDEMPOTENT_SETTINGS, 'request.timeout.ms': 1500, 'client.id': name, 'batch.num.messages': 1}
        self.producer = rdkafka.Producer(servers, topic, settings, self.on_delivery)

    def on_delivery(self, _number: int, error: str | None, _offset: int) -> None:
        if error:
            self.errors.append(error)

    @librdkafka_errors()
    def send(self, partition: int, value: str) -> None:
        if not self.producer.produce(partition, 0, value.encode()):
            raise ClientError('produce: the queue is full')

    def flush(self) -> None:
        is_complete = self.producer.flush(LONG_TIMEOUT_MS)
        if error := self.producer.fatal_words() or next(iter(self.errors), '' if is_complete else 'timed out'):
            raise ClientError(f'flush: {error}')

    def close(self) -> None:
        self.producer.close()


class LibrdkafkaCommitter:
    def __init__(self, servers: str, name: str, common: Settings) -> None:
        settings = {**common, 'group.id': name, 'enable.auto.commit': 'false'}
        self.consumer = rdkafka.Consumer(servers, TOPIC, settings, assignment={})

    @librdkafka_errors()
    def commit_offset(self, partition: int, offset: int) -> None:
        self.consumer.commit({partition: offset})

    def close(self) -> None:
        self.consumer.close()


class Librdkafka:
    name, protocol = 'librdkafka', 1

    def __init__(self, security: Settings | None = None) -> None:
        self.settings = LIBRDKAFKA_SETTINGS | (security or {})

    def producer(self, servers: str, name: str) -> LibrdkafkaProducer:
        return LibrdkafkaProducer(servers, name, self.settings)

    def idempotent_producer(self, servers: str, name: str, topic: str) -> LibrdkafkaIdempotentProducer:
        return LibrdkafkaIdempotentProducer(servers, name, topic, self.settings)

    def committer(self, servers: str, name: str) -> LibrdkafkaCommitter:
        return LibrdkafkaCommitter(servers, name, self.settings)


class JavaClient:
    """A producer or a consumer in HistoryClients.java."""

    def __init__(self, port: int, kind: str, name: str, settings: dict[str, int | str], topic: str = TOPIC) -> None:
        self.name, self.topic = name, topic
        with socket.create_connection(('127.0.0.1', port)) as connection:
            self.stream = connection.makefile('rw')
        self.call(kind, *(f'{key}={value}' for key, value in {**JAVA_SETTINGS, 'client.id': name, **settings}.items()))

    def call(self, *words: int | str) -> None:
        print(*words, file=self.stream, flush=True)
        result = self.stream.readline().strip()
        if not result:
            raise OSError('the JVM exited')
        if result != 'ok':
            raise ClientError(f'{words[0]}: {result}')

    def init(self) -> None:
        self.call('init')

    def begin(self) -> None:
        self.call('begin')

    def send(self, partition: int, value: str) -> None:
        self.call('send', self.topic, partition, value)

    def flush(self) -> None:
        self.call('flush')

    def write(self, records: dict[str, int]) -> None:
        for value, partition in records.items():
            self.send(partition, value)
        self.flush()

    def send_offset(self, partition: int, offset: int) -> None:
        self.call('send_offset', TOPIC, partition, offset, self.name)

    def commit(self) -> None:
        self.call('commit')

    def start_commit(self, wait_ms: int) -> None:
        self.call('start_commit', wait_ms)

    def abort(self) -> None:
        self.call('abort')

    def commit_offset(self, partition: int, offset: int) -> None:
        self.call('commit_offset', TOPIC, partition, offset)

    def close(self) -> None:
        with self.stream:
            self.call('close')


class Java:
    """One JVM for all clients of a release."""

    def __init__(self, release: str, class_path: str, logs: pathlib.Path) -> None:
        self.name, self.protocol = f'java-{release}', JAVA_RELEASES[release]
        with open(logs / f'{self.name}.log', 'wb') as log:
            self.process = subprocess.Popen(
                [dependencies.java(), '-Xmx96m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-XX:+ExitOnOutOfMemoryError',
                 '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn', '-Dorg.slf4j.simpleLogger.showDateTime=true',
                 '-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS', '-cp', class_path, 'HistoryClients'],
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log)
        self.port = int(self.process.stdout.readline())

    def __enter__(self) -> 'Java':
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.communicate()

    def producer(self, servers: str, name: str) -> JavaClient:
        return JavaClient(self.port, 'producer', name, {**PRODUCER_SETTINGS, 'bootstrap.servers': servers, 'transactional.id': name,
                                                        'max.block.ms': LONG_TIMEOUT_MS})

    def idempotent_producer(self, servers: str, name: str, topic: str) -> JavaClient:
        """Sends each record in its own batch."""
        return JavaClient(self.port, 'producer', name, {**IDEMPOTENT_SETTINGS, 'bootstrap.servers': servers, 'batch.size': 0,
                                                        'max.block.ms': LONG_TIMEOUT_MS}, topic)

    def committer(self, servers: str, name: str) -> JavaClient:
        return JavaClient(self.port, 'consumer', name, {'bootstrap.servers': servers, 'group.id': name, 'enable.auto.commit': 'false'})


def build_java_clients(classes: pathlib.Path) -> dict[str, str]:
    """Returns {release: class path}. The first call downloads the jars, so call it outside the test's network namespaces."""
    paths = {release: f'{classes}:{dependencies.java_client_jars(release)}/*' for release in JAVA_RELEASES}
    source = pathlib.Path(__file__).resolve().with_name('HistoryClients.java')
    dependencies.run(['javac', '-J-XX:TieredStopAtLevel=1', '-cp', paths[min(paths)], '-d', str(classes), str(source)], classes)
    return paths

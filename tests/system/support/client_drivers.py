"""Eight Kafka client libraries behind one interface. Each is installed into build/bench on first use.

    with Driver(CLIENTS['sarama'], '127.0.0.1:9092') as driver:
        results = driver.read_all([Read('orders', 0, end_offset=20, last_offset=18)])

A driver is one process, built from tests/system/support/drivers, that runs any number of consumers and producers. It only reports
what its client does, so that the rule for a complete read exists once, here. Clients keep their default settings, except
that consumers reset to the earliest offset and producers are idempotent.

The protocol is one JSON object per line, with keys and values in base64. Each request has an `op` and the `id` of a
consumer or producer, and each event has that `id`:

    read   topic, partition, offset, timestamp, committed, group   ->  `started`, and any `record`, `position` and `error`
    open   transactional_id                                        ->  `done`, after an `error` if it failed
    write  topic, partition, records, commit, group                ->  the same
    close                                                          ->  `closed`, which also follows a fatal `error`

With `group`, a transaction also commits an offset for that group, except with franz-go. The drivers of Java, librdkafka,
KafkaJS, franz-go and sarama can also read all partitions (-1), emit `assigned` after each rebalance, and send asynchronously:

    send   topic, partition, number                                ->  `acknowledged` or `failed` with the number, and any `error`
"""
import base64
import concurrent.futures
import contextlib
import dataclasses
import hashlib
import itertools
import json
import pathlib
import queue
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterable, Sequence
from typing import Any, Literal, NamedTuple, Self

from support import kafka

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / 'bench/measure'))

import dependencies

SOURCES = pathlib.Path(__file__).resolve().parent / 'drivers'
CODECS = ('none', 'gzip', 'snappy', 'lz4', 'zstd')
READ_TIMEOUT_S = 60.0
LINGER_S = 1.0   # two fetches at the usual max.wait.ms: long enough for duplicates to arrive
REQUEST_TIMEOUT_S = 90.0
CLOSE_TIMEOUT_S = 20.0
MAX_REPEATS = 100   # a client that loops would otherwise fill the memory with records or errors

Isolation = Literal['read_uncommitted', 'read_committed']
Message = dict[str, Any]


class Record(NamedTuple):
    offset: int
    key: bytes | None
    value: bytes | None


@dataclasses.dataclass(frozen=True)
class Read:
    """One partition, from `offset`, from `timestamp` (in milliseconds), or else from the beginning.

    With `group`, the consumer subscribes to the topic, and its records of other partitions are dropped. It starts at the group's
    committed offset, which is first reset if `offset` or `timestamp` is set. Concurrent reads need different groups."""
    topic: str
    partition: int
    end_offset: int   # the high watermark, or the last stable offset for read_committed
    last_offset: int | None   # of the last expected record; None if the read expects no record
    offset: int | None = None
    timestamp: int | None = None
    isolation: Isolation = 'read_uncommitted'
    group: str | None = None


@dataclasses.dataclass
class Result:
    records: list[Record] = dataclasses.field(default_factory=list)   # in the order of delivery, with any duplicates
    errors: list[str] = dataclasses.field(default_factory=list)   # what the application sees, and crashes of the process
    position: int | None = None   # the last one reported, if Client.has_position
    timed_out: bool = False   # the last record did not arrive, or the position did not reach the end offset


@dataclasses.dataclass(frozen=True)
class Client:
    name: str
    install: Callable[[], list[str]]   # returns the driver's command; call it early, because the first build takes minutes
    has_position: bool = False   # the application can see that it has reached the end offset, even if no record is there
    isolation_levels: tuple[Isolation, ...] = ('read_uncommitted', 'read_committed')
    codecs: tuple[str, ...] = CODECS   # that its consumer decompresses
    idempotent: bool = True
    transactional: bool = True
    delivers_markers: bool = False   # the application receives transaction markers as if they were records


class ClientError(Exception):
    """The client library reported an error, or its driver exited or did not respond."""


def installed(name: str, install: Callable[[pathlib.Path], None]) -> pathlib.Path:
    """A built copy of drivers/NAME. A change to any of its files causes a new build."""
    files = sorted(path for path in (SOURCES / name).iterdir() if path.is_file())
    digest = hashlib.sha256(b''.join(path.read_bytes() for path in files)).hexdigest()[:8]

    def copy_and_install(directory: pathlib.Path) -> None:
        for path in files:
            shutil.copy(path, directory)
        install(directory)
    with INSTALL_LOCK:
        return dependencies.cached(f'driver-{name}-{digest}', copy_and_install)


def java_driver() -> list[str]:
    with INSTALL_LOCK:
        jars = dependencies.maven_jars('driver-jars', SOURCES / 'java/pom.xml')
    directory = installed('java', lambda target: dependencies.run(['javac', '-cp', f'{jars}/*', 'Driver.java'], target))
    return [dependencies.java(), '-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', f'{directory}:{jars}/*',
            '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn', 'Driver']


def go_driver(client: str) -> list[str]:
    directory = installed('go', lambda target: dependencies.run(
        ['env', 'CGO_ENABLED=0', 'go', 'build', '-buildvcs=false', '-o', 'driver', '.'], target,
        'Check that Go 1.27 or later is installed, and access to the module proxy.'))
    return [str(directory / 'driver'), client]


def python_driver(script: str) -> list[str]:
    directory = installed('python', lambda target: dependencies.run(
        [sys.executable, '-m', 'pip', 'install', '--only-binary=:all:', '--target', '.', '--requirement', 'requirements.txt'], target,
        'Check access to PyPI.'))
    return [sys.executable, '-E', str(directory / script)]


def kafkajs_driver() -> list[str]:
    directory = installed('kafkajs', lambda target: dependencies.run(
        ['npm', 'ci', '--ignore-scripts', '--no-audit', '--no-fund'], target, 'Check access to the npm registry.'))
    return ['node', str(directory / 'driver.js')]


INSTALL_LOCK = threading.Lock()   # several clients share a build
CLIENTS = {client.name: client for client in (
    Client('java', java_driver, has_position=True),
    Client('librdkafka', lambda: python_driver('librdkafka_driver.py'), has_position=True),
    Client('kafkajs', kafkajs_driver),
    Client('franz-go', lambda: go_driver('franz-go')),
    Client('sarama', lambda: go_driver('sarama')),
    # Its Reader has an IsolationLevel, but delivers aborted records.
    Client('kafka-go', lambda: go_driver('kafka-go'), isolation_levels=('read_uncommitted',), idempotent=False, transactional=False,
           delivers_markers=True),
    Client('kafka-python', lambda: python_driver('kafka_python_driver.py'), has_position=True),
    Client('aiokafka', lambda: python_driver('aiokafka_driver.py'), has_position=True))}


def encode(data: bytes | None) -> str | None:
    return None if data is None else base64.b64encode(data).decode()


def decode(text: str | None) -> bytes | None:
    return None if text is None else base64.b64decode(text)


def reset_group_offset(servers: str, read: Read) -> None:
    """Commits the start of `read`, as an operator would: not every client can seek as a member of a group."""
    def connect(host: str, port: int | str) -> kafka.Client:
        return kafka.Client(int(port), host)
    deadline = time.monotonic() + REQUEST_TIMEOUT_S
    for server in itertools.cycle(servers.split(',')):
        try:
            with connect(*server.rsplit(':', 1)) as bootstrap:
                brokers, topics = bootstrap.metadata([read.topic])
                coordinator = brokers[bootstrap.coordinator(read.group)]
            offset = read.offset
            if read.timestamp is not None:
                _, leader_id = topics[read.topic][1][read.partition]
                with connect(*brokers[leader_id]) as leader:
                    offset = leader.list_offset(read.topic, read.partition, read.timestamp)
            with connect(*coordinator) as connection:
                return connection.commit_offset(read.group, read.topic, read.partition, offset)
        except (OSError, KeyError, kafka.Refused):   # the leader or the coordinator is not ready
            if time.monotonic() > deadline:
                raise
            time.sleep(0.2)


class Process:
    """One run of a driver program. Its events are routed to the channel with their ID."""

    def __init__(self, command: list[str]) -> None:
        self.channels: dict[int, queue.SimpleQueue[Message]] = {}
        self.exit_event: Message | None = None
        self.write_lock = threading.Lock()
        self.log = tempfile.TemporaryFile('a+', errors='replace')   # noqa: SIM115 - stop() closes it
        self.child = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self.log, text=True)
        self.router = threading.Thread(target=self.route_events, daemon=True)
        self.router.start()

    def route_events(self) -> None:
        for line in self.child.stdout:
            if line.endswith('\n'):   # a crash can truncate the last line
                event = json.loads(line)
                if channel := self.channels.get(event['id']):
                    channel.put(event)
        status = self.child.wait()
        self.exit_event = {'error': f'Driver exited with status {status}: {self.stderr()[-3000:]}', 'closed': True}
        for channel in list(self.channels.values()):
            channel.put(self.exit_event)

    def stderr(self) -> str:
        self.log.seek(0)
        return self.log.read()

    def send(self, request: Message) -> None:
        with self.write_lock, contextlib.suppress(BrokenPipeError):   # route_events() reports the exit
            self.child.stdin.write(json.dumps(request) + '\n')
            self.child.stdin.flush()

    def stop(self) -> None:
        self.child.kill()
        self.router.join()
        with contextlib.suppress(BrokenPipeError):
            self.child.stdin.close()
        self.child.stdout.close()
        self.log.close()


class Channel:
    """The requests and events of one consumer or producer."""
    ids = itertools.count(1)

    def __init__(self, process: Process) -> None:
        self.process, self.id = process, next(self.ids)
        self.has_exited = False   # the driver has no more events for this ID
        self.events = process.channels[self.id] = queue.SimpleQueue()

    def send(self, op: str, **fields: Any) -> None:
        if self.process.exit_event:
            self.events.put(self.process.exit_event)
        else:
            self.process.send({'op': op, 'id': self.id, **fields})

    def receive(self, deadline: float) -> Message | None:
        remaining = deadline - time.monotonic()
        if remaining <= 0:
            return None
        try:
            event = self.events.get(timeout=remaining)
        except queue.Empty:
            return None
        self.has_exited = self.has_exited or 'closed' in event
        return event

    def close(self) -> None:
        """Waits for the client to close, which limits the number of open clients. How it closes is not under test."""
        self.send('close')
        deadline = time.monotonic() + CLOSE_TIMEOUT_S
        while not self.has_exited and self.receive(deadline):
            pass
        del self.process.channels[self.id]


class Consumer(Channel):
    """A running read. It stays open between calls of wait(), so a test can append records in between."""

    def __init__(self, process: Process, client: Client, read: Read) -> None:
        super().__init__(process)
        self.client, self.result = client, Result()
        self.highest_offset, self.repeats = -1, 0
        self.started = self.failed = False
        self.send('read', topic=read.topic, partition=read.partition, offset=read.offset, timestamp=read.timestamp,
                  committed=read.isolation == 'read_committed', group=read.group)

    def wait(self, end_offset: int, last_offset: int | None, timeout: float = READ_TIMEOUT_S, linger: float = LINGER_S) -> Result:
        """Everything since the read started, `linger` seconds after it has reached the end."""
        def reached_end() -> bool:
            if last_offset is not None and self.highest_offset < last_offset:
                return False
            return self.started and (not self.client.has_position or (self.result.position or 0) >= end_offset)
        self.collect(timeout, reached_end)
        self.result.timed_out = not reached_end() and not self.failed
        if reached_end():
            self.collect(linger, lambda: False)
        return self.result

    def collect(self, seconds: float, until: Callable[[], bool]) -> None:
        deadline = time.monotonic() + seconds
        while not self.failed and not until() and (event := self.receive(deadline)):
            if record := event.get('record'):
                self.result.records.append(Record(record['offset'], decode(record['key']), decode(record['value'])))
                self.repeats += record['offset'] <= self.highest_offset
                self.highest_offset = max(self.highest_offset, record['offset'])
            if 'error' in event:
                self.result.errors.append(event['error'])
                self.repeats += 1
            self.result.position = event.get('position', self.result.position)
            self.started = self.started or bool(event.keys() & {'started', 'position'})
            self.failed = self.has_exited or self.repeats >= MAX_REPEATS


class Producer(Channel):
    def request(self, op: str, **fields: Any) -> None:
        if self.has_exited:
            raise ClientError(f'{op}: the producer is closed')
        self.send(op, **fields)
        errors, deadline = [], time.monotonic() + REQUEST_TIMEOUT_S
        while event := self.receive(deadline):
            if 'error' in event:
                errors.append(event['error'])
            if 'done' in event or self.has_exited:
                break
        else:
            errors.append(f'Timeout after {REQUEST_TIMEOUT_S:.0f} s')
        if errors:
            raise ClientError(f'{op}: {"; ".join(errors)}')

    def write(self, topic: str, partition: int, records: Iterable[tuple[bytes | None, bytes | None]], commit: bool = True) -> None:
        """Sends (key, value) pairs and waits for the acknowledgements, or raises ClientError.

        A transactional producer sends them in one transaction. It aborts unless `commit` is set, and also after an error."""
        self.request('write', topic=topic, partition=partition, commit=commit,
                     records=[{'key': encode(key), 'value': encode(value)} for key, value in records])


class Driver:
    """Safe to use from several threads. A crash fails all open consumers and producers; the next one starts a new process."""

    def __init__(self, client: Client, servers: str) -> None:
        self.client, self.servers, self.command = client, servers, [*client.install(), servers]
        self.lock = threading.Lock()
        self.process = Process(self.command)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self.process.stop()

    def running_process(self) -> Process:
        with self.lock:
            if self.process.exit_event:
                self.process.stop()
                self.process = Process(self.command)
            return self.process

    def consumer(self, read: Read) -> Consumer:
        if read.group and (read.offset is not None or read.timestamp is not None):
            reset_group_offset(self.servers, read)
            read = dataclasses.replace(read, offset=None, timestamp=None)
        return Consumer(self.running_process(), self.client, read)

    def read(self, read: Read, timeout: float = READ_TIMEOUT_S) -> Result:
        with contextlib.closing(self.consumer(read)) as consumer:
            return consumer.wait(read.end_offset, read.last_offset, timeout)

    def read_all(self, reads: Sequence[Read], timeout: float = READ_TIMEOUT_S, concurrency: int = 25) -> list[Result]:
        """The results in the order of `reads`. The timeout applies to each read."""
        with concurrent.futures.ThreadPoolExecutor(concurrency) as pool:
            return list(pool.map(lambda read: self.read(read, timeout), reads))

    def producer(self, transactional_id: str | None = None) -> Producer:
        """Uses acks=all, and idempotence if the client supports it."""
        producer = Producer(self.running_process())
        producer.request('open', transactional_id=transactional_id)
        return producer

"""Requests at fixed rates. Each stream has its own process and connections, and one request in flight.

Latency counts from a request's scheduled time, so it includes the wait behind a slow request, and all retries. The streams
ignore throttle_time_ms: a broker that throttles a client also mutes its connection.
"""
import array
import contextlib
import dataclasses
import functools
import math
import multiprocessing
import random
import signal
import struct
import sys
import time
from collections.abc import Callable, Sequence
from multiprocessing.connection import Connection
from typing import NoReturn, TypeVar

from clusters import Cluster

from support import kafka   # tests/system

END_TXN = 26
CONCURRENT_TRANSACTIONS = 51
# Unknown partition, no or wrong leader, timeout, no or wrong coordinator, too few replicas, storage error.
RETRIABLE = {3, 5, 6, 7, 14, 15, 16, 19, 20, 56, CONCURRENT_TRANSACTIONS}
RETRY_BACKOFF_S = 0.01
SETUP_TIMEOUT_S = 240
GRACE_S = 3   # for responses after the last scheduled request
VALUE_BYTES = 1000
PRODUCE_RESPONSE_ENTRY = struct.Struct('>4xh24x')   # the error code of a partition in version 7
SMALL_VALUE = b'x' * 100
T = TypeVar('T')


def now_ms() -> int:
    return int(time.time() * 1000)


def keyed_batch(records: int, variant: int, value_bytes: int = VALUE_BYTES) -> bytes:
    """Incompressible values. Variants differ only in their keys and their CRC."""
    values, encoded = random.Random(0), bytearray()
    for delta in range(records):
        key = struct.pack('>ii', variant, delta)
        record = b'\0\0' + kafka.varint(delta) + kafka.varint(len(key)) + key + kafka.varint(value_bytes)
        record += values.randbytes(value_bytes) + b'\0'
        encoded += kafka.varint(len(record)) + record
    checked = struct.pack('>hiqqqhii', 0, records - 1, prebuilt_timestamp_ms(), prebuilt_timestamp_ms(), -1, -1, -1, records) + encoded
    return struct.pack('>qiibI', 0, len(checked) + 9, -1, 2, kafka.crc32c(checked)) + checked


@functools.cache
def prebuilt_timestamp_ms() -> int:
    """For batches that are built once and sent repeatedly. It lies ahead, so that they never count as late records."""
    return now_ms() + 30 * 60_000


def keyed_batches(records: int, variant_bits: int, value_bytes: int = VALUE_BYTES) -> list[bytes]:
    """2**variant_bits batches with distinct keys. A CRC is slow in Python, but the XOR of three valid batches is valid too."""
    first = keyed_batch(records, 0, value_bytes)
    batches = [first]
    for bit in range(variant_bits):
        difference = int.from_bytes(first, 'big') ^ int.from_bytes(keyed_batch(records, 1 << bit, value_bytes), 'big')
        batches += [(int.from_bytes(batch, 'big') ^ difference).to_bytes(len(first), 'big') for batch in batches]
    return batches


def produce_frame(topic: str, batches: dict[int, bytes], transactional_id: str = '') -> bytes:
    entries = kafka.array([struct.pack('>ii', partition, len(batch)) + batch for partition, batch in batches.items()])
    request = (struct.pack('>hhi', kafka.PRODUCE, 7, 0) + kafka.string('sustained')
               + (kafka.string(transactional_id) if transactional_id else struct.pack('>h', -1))
               + struct.pack('>hi', -1, 30_000) + kafka.array([kafka.string(topic) + entries]))
    return struct.pack('>i', len(request)) + request


def check(api: str, error: int) -> None:
    if error:
        raise kafka.Refused(api, error)


class Stream:
    """`load` names the row of the report. Metadata and coordinator lookups go to the node `bootstrap`."""
    rate = 0.0           # requests per second
    phase = 0.0          # the time of the first request, as a fraction of the interval
    request_bytes = 0    # of the record batches in each request

    def __init__(self, load: str, cluster: Cluster, bootstrap: int, topic: str) -> None:
        self.load, self.cluster, self.bootstrap, self.topic = load, cluster, bootstrap, topic
        self.clients: dict[int, kafka.Client] = {}
        self.leaders: dict[int, int] = {}
        self.coordinator = 0
        self.retries = 0

    def prepare(self) -> None:
        """Runs in the stream's process. Returns when the cluster accepts the stream's requests."""
        self.send(0)

    def send(self, number: int) -> None:
        raise NotImplementedError

    def scheduled_at(self, number: int) -> float:
        """In seconds since the start."""
        return (number + self.phase) / self.rate

    def count_before(self, seconds: float) -> int:
        return math.ceil(seconds * self.rate - self.phase)

    def client(self, node: int) -> kafka.Client:
        if node not in self.clients:
            self.clients[node] = self.cluster.client(node, timeout_s=None)
        return self.clients[node]

    def retry(self, request: Callable[[], T]) -> T:
        while True:
            try:
                return request()
            except kafka.Refused as error:
                if error.code not in RETRIABLE:
                    raise
            except OSError:
                while self.clients:
                    self.clients.popitem()[1].socket.close()
            self.leaders, self.coordinator = {}, 0
            self.retries += 1
            time.sleep(RETRY_BACKOFF_S)

    def coordinator_client(self, key: str, is_transactional: bool) -> kafka.Client:
        self.coordinator = self.coordinator or self.client(self.bootstrap).coordinator(key, is_transactional)
        return self.client(self.coordinator)

    def produce(self, partition: int, frame: bytes) -> None:
        if not self.leaders:
            partitions = self.client(self.bootstrap).metadata([self.topic])[1][self.topic][1]
            self.leaders = {index: leader for index, (_, leader) in partitions.items()}
        if self.leaders.get(partition, -1) < 0:
            raise kafka.Refused('Metadata', kafka.LEADER_NOT_AVAILABLE)
        client = self.client(self.leaders[partition])
        client.socket.sendall(frame)
        response = client.receive()[1]
        _, _, count = response.unpack('>i'), response.string(), response.unpack('>i')
        check('Produce', max(PRODUCE_RESPONSE_ENTRY.iter_unpack(response.take(count * PRODUCE_RESPONSE_ENTRY.size)), key=any)[0])


@dataclasses.dataclass(frozen=True)
class Shape:
    """Of bulk Produce requests. The partitions of one request must have the same leader."""
    partitions: int = 4
    batches: int = 1        # per request, each for another partition
    records: int = 245      # per batch
    variant_bits: int = 0   # see keyed_batches()
    value_bytes: int = VALUE_BYTES
    producers: int = 1      # they take turns, so that several requests can be in flight

    def batch_bytes(self) -> int:
        return len(keyed_batch(self.records, 0, self.value_bytes))


class BulkWrites(Stream):
    """One of the shape's producers, which share `bytes_per_s`."""

    def __init__(self, load: str, cluster: Cluster, bootstrap: int, topic: str, shape: Shape, bytes_per_s: float, producer: int) -> None:
        super().__init__(load, cluster, bootstrap, topic)
        self.shape, self.producer, self.phase = shape, producer, producer / shape.producers
        self.request_bytes = shape.batches * shape.batch_bytes()
        self.rate = bytes_per_s / self.request_bytes / shape.producers

    def prepare(self) -> None:
        shape, batches = self.shape, keyed_batches(self.shape.records, self.shape.variant_bits, self.shape.value_bytes)
        self.frames = []
        step = shape.batches * shape.producers
        for first in range(shape.batches * self.producer, math.lcm(shape.partitions, len(batches), step), step):
            entries = {index % shape.partitions: batches[index % len(batches)] for index in range(first, first + shape.batches)}
            self.frames.append((first % shape.partitions, produce_frame(self.topic, entries)))
        for number in range(math.ceil(shape.partitions / step)):
            self.send(number)

    def send(self, number: int) -> None:
        self.retry(lambda: self.produce(*self.frames[number % len(self.frames)]))


class SmallWrites(Stream):
    def prepare(self) -> None:
        self.frame = produce_frame(self.topic, {0: kafka.record_batch([SMALL_VALUE], timestamp_ms=prebuilt_timestamp_ms())})
        self.send(0)

    def send(self, number: int) -> None:
        self.retry(lambda: self.produce(0, self.frame))


class MetadataRequests(Stream):
    rate = 20.0

    def send(self, number: int) -> None:
        self.retry(lambda: self.client(self.bootstrap).metadata([self.topic]))


class Coordinated(Stream):
    is_transactional = False

    def choose_key(self) -> None:
        """A group or transactional ID whose coordinator is the bootstrap node."""
        for number in range(1000):
            self.key = f'sustained-{number}'
            if self.retry(lambda: self.client(self.bootstrap).coordinator(self.key, self.is_transactional)) == self.bootstrap:
                return
        raise ValueError(f'node {self.bootstrap} is not a coordinator')


class OffsetCommits(Coordinated):
    rate = 10.0

    def prepare(self) -> None:
        self.choose_key()
        self.send(0)

    def send(self, number: int) -> None:
        self.retry(lambda: self.coordinator_client(self.key, False).commit_offset(self.key, self.topic, 0, number + 1))


class Transactions(Coordinated):
    """Each is AddPartitionsToTxn, Produce and EndTxn."""
    rate = 2.0
    is_transactional = True

    def call(self, api: int, body: bytes, error_at: int) -> bytes:
        """`error_at` is the position of the error code, relative to the end of the response."""
        def request() -> bytes:
            response = self.coordinator_client(self.key, True).call(api, 1, kafka.string(self.key) + body).data
            check(f'API key {api}', struct.unpack_from('>h', response, error_at)[0])
            return response
        return self.retry(request)

    def prepare(self) -> None:
        self.choose_key()
        self.producer = self.call(kafka.INIT_PRODUCER_ID, struct.pack('>i', 900_000), -12)[-10:]   # ID and epoch
        self.sequence = 0
        self.send(0)

    def send(self, number: int) -> None:
        partitions = kafka.array([kafka.string(self.topic) + kafka.array([struct.pack('>i', 0)])])
        self.call(kafka.ADD_PARTITIONS_TO_TXN, self.producer + partitions, -2)
        producer_id, epoch = struct.unpack('>qh', self.producer)
        batch = kafka.record_batch([SMALL_VALUE], producer_id, epoch, self.sequence, now_ms(), kafka.TRANSACTIONAL)
        self.retry(lambda: self.produce(0, produce_frame(self.topic, {0: batch}, self.key)))
        self.call(END_TXN, self.producer + b'\1', -2)
        self.sequence += 1


@dataclasses.dataclass
class Result:
    """Times are in seconds since the start."""
    stream: Stream
    completed_at: Sequence[float]
    retries: int
    stopped_at: float

    def numbers(self, start: float, end: float) -> range:
        return range(self.stream.count_before(start), self.stream.count_before(end))

    def latencies_ms(self, start: float, end: float) -> list[float]:
        """Of every request scheduled in this interval. An unfinished request, sent or not, counts until the stream stopped."""
        return [1000 * ((self.completed_at[number] if number < len(self.completed_at) else self.stopped_at)
                        - self.stream.scheduled_at(number)) for number in self.numbers(start, end)]

    def unfinished(self, start: float, end: float) -> int:
        return sum(number >= len(self.completed_at) for number in self.numbers(start, end))

    def acknowledged_bytes(self, start: float, end: float) -> int:
        return self.stream.request_bytes * sum(start <= at < end for at in self.completed_at)


class Deadline(Exception):
    """Not a TimeoutError, which Stream.retry() would catch."""


def raise_deadline(*_: object) -> NoReturn:
    raise Deadline


def run_stream(stream: Stream, seconds: float, parent: Connection) -> None:
    signal.signal(signal.SIGINT, signal.SIG_IGN)   # the parent kills this process
    signal.signal(signal.SIGALRM, raise_deadline)
    signal.alarm(SETUP_TIMEOUT_S)
    stream.prepare()
    parent.send(None)
    start, completed_at, stream.retries = parent.recv(), array.array('d'), 0
    with contextlib.suppress(Deadline):
        signal.setitimer(signal.ITIMER_REAL, start + seconds + GRACE_S - time.monotonic())
        for number in range(stream.count_before(seconds)):
            if (wait := start + stream.scheduled_at(number) - time.monotonic()) > 0:
                time.sleep(wait)
            stream.send(number)
            completed_at.append(time.monotonic() - start)
        signal.alarm(0)
    parent.send((completed_at, stream.retries))


class Load(contextlib.ExitStack):
    def start(self, streams: Sequence[Stream], seconds: float) -> float:
        """Call inside the `with` block. Returns the monotonic time of the first requests."""
        self.streams, self.seconds, self.pipes = streams, seconds, []
        for stream in streams:
            ours, theirs = multiprocessing.Pipe()
            process = multiprocessing.get_context('fork').Process(target=run_stream, args=(stream, seconds, theirs))
            process.start()
            self.callback(process.join)
            self.callback(process.kill)
            theirs.close()
            self.pipes.append(self.enter_context(ours))
        self.receive()
        start = time.monotonic() + 0.1
        for pipe in self.pipes:
            pipe.send(start)
        return start

    def receive(self) -> list[tuple[Sequence[float], int]]:
        try:
            return [pipe.recv() for pipe in self.pipes]
        except EOFError:
            sys.exit('Load generator failed: see the error above')

    def results(self) -> list[Result]:
        return [Result(stream, *message, self.seconds + GRACE_S) for stream, message in zip(self.streams, self.receive(), strict=True)]

"""The clients of power_failures. They survive the failure, as applications on another machine do, and check what they were promised."""
import collections
import itertools
import random
import re
import threading
import time
from collections.abc import Iterable
from typing import Any

from support import api, inventory, kafka
from support.links import Site, keyed_batch, now_ms
from support.waiting import wait_for

TRANSACTION_PARTITIONS, RECORDS_PER_PARTITION = 3, 2
COMPACTED_KEYS = 10
VALUE = re.compile(rb'<value \d{9}>')
Records = dict[int, bytes]   # values by offset
serial_numbers = itertools.count()


def new_values(count: int) -> list[bytes]:
    """Each is unique, so a search of the files shows whether a segment or a journal has it."""
    return [b'<value %09d>' % next(serial_numbers) for _ in range(count)]


def produce_request(topic: str, partition: int, batch: bytes, acks: int = -1, timeout_ms: int = 20_000) -> dict[str, Any]:
    data = [{'name': topic, 'partition_data': [{'index': partition, 'records': batch}]}]
    return {'acks': acks, 'timeout_ms': timeout_ms, 'topic_data': data}


def read_records(site: Site, topic: str, partition: int) -> Records:
    return {record.offset: record.value or b'' for record in site.log(topic, partition).committed()}


def last_stable_offset(site: Site, topic: str, partition: int) -> int:
    return site.on_any_broker(lambda client: inventory.offsets(client, topic, partition, [(inventory.LATEST, True)]))[0]


def assert_contains(log: Records, expected: Records, what: str) -> None:
    lost = sorted(offset for offset, value in expected.items() if log.get(offset) != value)
    assert not lost, f'{len(lost)} of {len(expected)} {what} are lost, at offsets {lost[0]} to {lost[-1]}'


class Client(threading.Thread):
    """Repeats step() until `is_stopping` is set."""

    def __init__(self, site: Site, topic: str, seed: float) -> None:
        super().__init__(daemon=True)
        self.site, self.topic, self.random = site, topic, random.Random(seed)
        self.is_stopping = False
        self.failure: Exception | None = None
        self.connections: dict[int, api.Connection] = {}
        self.last_node: dict[object, int] = {}

    def step(self) -> None:
        raise NotImplementedError

    def run(self) -> None:
        try:
            while not self.is_stopping:
                self.step()
        except Exception as error:
            self.failure = error
        for connection in self.connections.values():
            connection.socket.close()

    def finish(self) -> None:
        self.is_stopping = True
        self.join()
        if self.failure:
            raise self.failure

    def attempt(self, target: object, name: str, version: int, **fields: Any) -> Any:
        """Returns None after a retriable error. The next attempt for this partition or group then goes to another node."""
        node = self.last_node.get(target, 1)
        try:
            if node not in self.connections:
                self.connections[node] = self.site.connect(node)
            return self.connections[node].ask(name, version, **fields)
        except OSError:
            if connection := self.connections.pop(node, None):
                connection.socket.close()
        except api.Refused as error:
            if not error.is_passing():
                raise
        self.last_node[target] = node % len(self.site.ports) + 1
        time.sleep(0.01)
        return None


class Writer(Client):
    """Never retries a record, because that could hide its loss."""

    def __init__(self, site: Site, topic: str, seed: float, partitions: int, acks: int = -1) -> None:
        super().__init__(site, topic, seed)
        self.acks = acks
        self.acknowledged: list[Records] = [{} for _ in range(partitions)]

    def write(self, partition: int, values: list[bytes], batch: bytes) -> None:
        if response := self.attempt(partition, 'produce', 9, **produce_request(self.topic, partition, batch, self.acks)):
            self.acknowledged[partition].update(enumerate(values, response['responses'][0]['partition_responses'][0]['base_offset']))
        time.sleep(self.random.uniform(0, 0.004 if self.acks == -1 else 0.02))

    def step(self) -> None:
        values = new_values(self.random.randint(1, 3))
        self.write(self.random.randrange(len(self.acknowledged)), values, kafka.record_batch(values, timestamp_ms=now_ms()))


class KeyedWriter(Writer):
    """For a compacted topic with one partition."""

    def __init__(self, site: Site, topic: str, seed: float) -> None:
        super().__init__(site, topic, seed, 1)
        self.keys: dict[bytes, bytes] = {}   # by value

    def step(self) -> None:
        value, = new_values(1)
        self.keys[value] = b'%d' % self.random.randrange(COMPACTED_KEYS)
        self.write(0, [value], keyed_batch([(self.keys[value], value)]))
        time.sleep(0.005)

    def check(self) -> None:
        """An acknowledged record may be missing only if a later one has its key."""
        log = read_records(self.site, self.topic, 0)
        latest = {self.keys.get(value): offset for offset, value in log.items()}
        assert_contains(log, {offset: value for offset, value in self.acknowledged[0].items()
                              if offset in log or offset > latest.get(self.keys[value], -1)}, f'acknowledged records of {self.topic}')


class Consumer(Client):
    """Commits each position that it reaches. The commit's metadata is the last record, which shows whether the log still has it."""

    def __init__(self, site: Site, topic: str, seed: float, positions: Iterable[int]) -> None:
        super().__init__(site, topic, seed)
        self.positions = [*positions]
        self.consumed: list[Records] = [{} for _ in self.positions]
        self.committed: dict[int, int] = {}

    def step(self) -> None:
        partition = self.random.randrange(len(self.positions))
        entry = {'partition': partition, 'fetch_offset': self.positions[partition], 'partition_max_bytes': 1 << 20}
        response = self.attempt(partition, 'fetch', 11, replica_id=-1, max_wait_ms=0, topics=[{'topic': self.topic, 'partitions': [entry]}])
        if records := response and dict(kafka.read_batches(response['responses'][0]['partitions'][0]['records'] or b'')):
            self.consumed[partition] |= records
            position = self.positions[partition] = max(records) + 1
            commit = {'partition_index': partition, 'committed_offset': position, 'committed_metadata': records[position - 1].decode()}
            if self.attempt('group', 'offset_commit', 8, group_id=self.topic, topics=[{'name': self.topic, 'partitions': [commit]}]):
                self.committed[partition] = position
        time.sleep(self.random.uniform(0, 0.005))

    def check(self, partition: int, log: Records) -> None:
        name = f'{self.topic}-{partition}'
        offset, _, last_value = self.site.committed_entry(self.topic, self.topic, partition) or (0, -1, '')
        acknowledged = self.committed.get(partition, 0)
        assert offset >= acknowledged, f'the committed offset of {name} fell from {acknowledged} to {offset}'
        assert not offset or log.get(offset - 1) == last_value.encode(), f'the committed offset {offset} of {name} follows a lost record'
        assert_contains(log, self.consumed[partition], f'consumed records of {name}')


class Transactor(Client):
    """Completes its transaction after the failure. `outcomes` has None where the outcome is unknown."""

    def __init__(self, site: Site, topic: str, seed: float, name: str, protocol: int) -> None:
        super().__init__(site, topic, seed)
        self.name, self.protocol = name, protocol
        self.outcomes: dict[str, bool | None] = {}
        self.initialize()

    def initialize(self) -> None:
        self.begin_epoch(self.site.request('init_producer_id', 4, transactional_id=self.name, transaction_timeout_ms=600_000))

    def begin_epoch(self, response: dict[str, Any]) -> None:
        self.id, self.epoch, self.sequences = response['producer_id'], response['producer_epoch'], collections.Counter[int]()

    def write(self, partition: int, value: str) -> None:
        if self.protocol == 1:
            self.site.request('add_partitions_to_txn', 3, v3_and_below_transactional_id=self.name, v3_and_below_producer_id=self.id,
                              v3_and_below_producer_epoch=self.epoch, v3_and_below_topics=[{'name': self.topic, 'partitions': [partition]}])
        batch = kafka.record_batch([value.encode()], self.id, self.epoch, self.sequences[partition], now_ms(), kafka.TRANSACTIONAL)
        self.site.request('produce', 12 if self.protocol == 2 else 9, transactional_id=self.name,
                          **produce_request(self.topic, partition, batch))
        self.sequences[partition] += 1

    def transact(self, name: str) -> None:
        self.outcomes[name] = False
        for number in range(RECORDS_PER_PARTITION * TRANSACTION_PARTITIONS):
            self.write(number % TRANSACTION_PARTITIONS, f'{name} {number}')
            time.sleep(self.random.uniform(0, 0.01))
        commits = self.random.random() < 0.8
        self.outcomes[name] = None if commits else False
        response = self.site.request('end_txn', 5 if self.protocol == 2 else 3, transactional_id=self.name, producer_id=self.id,
                                     producer_epoch=self.epoch, committed=commits)
        self.outcomes[name] = commits
        if self.protocol == 2:
            self.begin_epoch(response)
        time.sleep(self.random.uniform(0, 0.05))

    def step(self) -> None:
        try:
            self.transact(f'{self.name}/{len(self.outcomes)}')
        except api.Refused as error:
            if error.is_passing():
                raise   # the partition stayed unavailable
            self.initialize()


def check_transactions(site: Site, topic: str, outcomes: dict[str, bool | None], is_lossless: bool) -> int:
    """Returns the number of committed transactions that are not complete."""
    seen = collections.Counter[bytes]()
    for partition in range(TRANSACTION_PARTITIONS):
        last = site.write(topic, [b'last'], partition)
        wait_for(lambda: last_stable_offset(site, topic, partition) > last)   # otherwise, a transaction hangs
        seen.update(site.values(topic, partition))
    assert seen.pop(b'last') >= TRANSACTION_PARTITIONS and set(seen.values()) <= {1}, 'a record was duplicated'
    counts, whole = collections.Counter(value.decode().split()[0] for value in seen), TRANSACTION_PARTITIONS * RECORDS_PER_PARTITION
    for name, outcome in outcomes.items():
        allowed = [0] if outcome is False else range(whole + 1) if not is_lossless else [whole] if outcome else [0, whole]
        assert counts[name] in allowed, f'{counts[name]} records of transaction {name} are visible, whose outcome is {outcome}'
    return sum(outcome is True and counts[name] != whole for name, outcome in outcomes.items())

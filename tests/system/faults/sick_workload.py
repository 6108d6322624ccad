"""The producers and consumers that sick_node runs with one client library, and what each of them observed."""
import collections
import contextlib
import itertools
import math
import threading
import time

from support import rdkafka
from support.client_drivers import Channel, Driver, Message, decode, encode
from support.sick_faults import Roles
from support.three_nodes import Cluster

PARTITIONS = 3
ALL_PARTITIONS = -1
SEND_INTERVAL_S = 0.07
TRANSACTION_INTERVAL_S = 0.3
READ_BACK_TIMEOUT_S = 30


class Actor(threading.Thread):
    """One producer or consumer. Record N has the value N and belongs to partition N % PARTITIONS."""
    interval_s = 0.2

    def __init__(self, name: str, driver: Driver, topic: str, op: str, **fields: object) -> None:
        super().__init__(name=name, daemon=True)
        self.topic, self.channel, self.is_stopping = topic, Channel(driver.running_process()), False
        self.errors: list[tuple[float, str]] = []
        self.succeeded: dict[int, float] = {}   # when each record was acknowledged, committed or first delivered
        self.channel.send(op, topic=topic, **fields)

    def run(self) -> None:
        while not self.is_stopping and not self.channel.has_exited:
            self.tick()
            deadline = time.monotonic() + self.interval_s
            while event := self.channel.receive(deadline):
                if 'error' in event:
                    self.errors.append((time.monotonic(), event['error']))
                self.handle(event)

    def tick(self) -> None:
        pass

    def handle(self, event: Message) -> None:
        raise NotImplementedError

    def is_ready(self) -> bool:
        return len({number % PARTITIONS for number in self.succeeded.copy()}) == PARTITIONS


class Producer(Actor):
    """Sends at a fixed rate, without waiting for acknowledgements."""
    interval_s = SEND_INTERVAL_S

    def __init__(self, name: str, driver: Driver, topic: str, transactional_id: str | None = None) -> None:
        super().__init__(name, driver, topic, 'open', transactional_id=transactional_id)
        self.sent: list[float] = []
        self.failed: dict[int, float] = {}
        self.is_open, self.send_until = False, math.inf

    def has_recovered(self) -> bool:
        """Whether a record that was sent after `send_until` has succeeded, and no other is in flight."""
        return self.in_flight() == 0 and len(self.sent) - 1 in self.succeeded and self.sent[-1] > self.send_until

    def in_flight(self) -> int:
        return len(self.sent) - len(self.succeeded) - len(self.failed)

    def may_overlap(self) -> bool:
        return time.monotonic() < self.send_until

    def tick(self) -> None:
        if self.is_open and not self.has_recovered() and (self.in_flight() == 0 or self.may_overlap()):
            self.sent.append(time.monotonic())
            self.send(len(self.sent) - 1)

    def send(self, number: int) -> None:
        self.channel.send('send', topic=self.topic, partition=number % PARTITIONS, number=number)

    def handle(self, event: Message) -> None:
        self.is_open = self.is_open or 'done' in event
        for key, results in ('acknowledged', self.succeeded), ('failed', self.failed):
            if key in event:
                results[event[key]] = time.monotonic()


class TransactionalProducer(Producer):
    """Runs one transaction at a time, with one record and one offset of `group`."""
    interval_s = TRANSACTION_INTERVAL_S

    def __init__(self, name: str, driver: Driver, topic: str, transactional_id: str, group: str) -> None:
        super().__init__(name, driver, topic, transactional_id)
        self.group = group

    def may_overlap(self) -> bool:
        return False

    def send(self, number: int) -> None:
        self.channel.send('write', topic=self.topic, partition=number % PARTITIONS, commit=True, group=self.group,
                          records=[{'key': None, 'value': encode(b'%d' % number)}])

    def handle(self, event: Message) -> None:
        if 'done' in event and self.sent:
            has_failed = self.errors and self.errors[-1][0] > self.sent[-1]
            (self.failed if has_failed else self.succeeded)[len(self.sent) - 1] = time.monotonic()
        super().handle(event)


class Consumer(Actor):
    """The only member of its group."""

    def __init__(self, name: str, driver: Driver, topic: str, group: str) -> None:
        super().__init__(name, driver, topic, 'read', partition=ALL_PARTITIONS, offset=None, timestamp=None, committed=False, group=group)
        self.assignments: list[float] = []

    def handle(self, event: Message) -> None:
        if 'assigned' in event:
            self.assignments.append(time.monotonic())
        if (record := event.get('record')) and (number := int(decode(record['value']))) >= 0:
            self.succeeded.setdefault(number, time.monotonic())


def topics_of(client: str) -> list[str]:
    return [client, f'{client}-transactions-1', f'{client}-transactions-2']


def key_at(cluster: Cluster, node: int, prefix: str, is_transactional: bool = False) -> str:
    """A group ID or transactional ID that the node coordinates."""
    keys = [f'{prefix}-{number}' for number in range(200)]
    return cluster.ask(lambda client: next((key for key in keys if client.coordinator(key, is_transactional) == node), None))


class Workload(contextlib.ExitStack):
    def __init__(self, driver: Driver, cluster: Cluster, roles: Roles) -> None:
        super().__init__()
        self.name = driver.client.name
        topic, *transaction_topics = topics_of(self.name)
        nodes = {'sick': roles.sick, 'healthy': roles.witness}
        self.producer = Producer('producer', driver, topic)
        self.transactional = [
            TransactionalProducer(f'transactions ({own} coordinator, {other} group)', driver, target,
                                  key_at(cluster, nodes[own], target, is_transactional=True), key_at(cluster, nodes[other], target))
            for (own, other), target in zip(itertools.permutations(nodes), transaction_topics)]
        self.consumers = [Consumer(f'consumer ({role} coordinator)', driver, topic, key_at(cluster, node, topic))
                          for role, node in nodes.items()]
        self.producers = [self.producer, *self.transactional]
        self.actors: list[Actor] = [*self.producers, *self.consumers]
        for actor in self.actors:
            actor.start()
            self.callback(actor.join)
        self.callback(self.stop)

    def stop(self) -> None:
        for actor in self.actors:
            actor.is_stopping = True

    def unfinished(self) -> list[Actor]:
        acknowledged = self.producer.succeeded.copy().keys()
        return [*(producer for producer in self.producers if not producer.has_recovered()),
                *(consumer for consumer in self.consumers if acknowledged - consumer.succeeded.copy().keys())]


def read_back(cluster: Cluster, topic: str) -> collections.Counter[int]:
    """The number of committed copies of each record."""
    settings = {'group.id': 'unused', 'enable.auto.commit': 'false', 'enable.partition.eof': 'true', 'fetch.wait.max.ms': 10,
                'isolation.level': 'read_committed', 'log_level': 0}
    copies, ends, deadline = collections.Counter(), 0, time.monotonic() + READ_BACK_TIMEOUT_S
    with contextlib.closing(rdkafka.Consumer(cluster.servers(), topic, settings, dict.fromkeys(range(PARTITIONS), 0))) as consumer:
        while ends < PARTITIONS:
            if time.monotonic() > deadline:
                raise AssertionError(f'Cannot read {topic} to its end within {READ_BACK_TIMEOUT_S} s')
            match consumer.poll(100):
                case (_, _, value):
                    copies[int(value)] += 1
                case 'Broker: No more messages':
                    ends += 1
    return copies

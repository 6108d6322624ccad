"""One node or three with what they have promised, for operations in random order: asks patiently, and compares all that clients can see."""
from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any, Self, TypeVar

from support import api, inventory
import promised
from support.three_nodes import Jackdaws

from support.broker import Broker

PATIENCE_S = 15
DIRECTORIES = ('a', 'b')
Answer = TypeVar('Answer')


class Difference(AssertionError):
    """A promise that isn't kept."""


class NotYet(Exception):
    """It isn't so now, and may be soon."""


class OneNode:
    """A single node with the attributes of Jackdaws that are used here."""

    def __init__(self, settings: tuple[str, ...]) -> None:
        self.brokers = {1: Broker(settings)}
        self.ports = {1: self.brokers[1].port}

    def __enter__(self) -> Self:
        self.brokers[1].start()
        return self

    def __exit__(self, *_: object) -> None:
        self.brokers[1].__exit__()


def start_nodes(count: int, settings: tuple[str, ...]) -> Any:
    settings = (f'log.dirs={",".join(DIRECTORIES)}', *settings)
    return OneNode(settings) if count == 1 else Jackdaws(('default.replication.factor=3', 'broker.session.timeout.ms=2000', *settings))


class World:
    def __init__(self, nodes: Any) -> None:
        self.brokers: dict[int, Broker] = nodes.brokers
        self.ports: dict[int, int] = nodes.ports
        self.down: set[int] = set()
        self.was_killed = False
        self.is_in_use = False   # whether a node was asked something since this was last set to False
        self.connections: dict[int, api.Connection] = {}
        self.topics: dict[str, promised.Topic] = {}
        self.groups: dict[str, dict[tuple[str, int], tuple[int, str]]] = {}
        self.settings: dict[tuple[int, str], dict[str, str]] = {}
        self.quotas: dict[str, dict[str, float]] = {}

    # ---- asking

    def running(self) -> list[int]:
        return [node for node in self.brokers if node not in self.down]

    def client(self, node: int | None = None) -> api.Connection:
        self.is_in_use = True
        node = node or self.running()[0]
        if node not in self.connections:
            self.connections[node] = api.Connection(self.ports[node], timeout_s=20)
        return self.connections[node]

    def forget_connections(self) -> None:
        for connection in self.connections.values():
            connection.socket.close()
        self.connections.clear()

    def until(self, question: Callable[[], Answer]) -> Answer:
        """The answer, once there is one; a Difference if none comes."""
        deadline = time.monotonic() + PATIENCE_S
        while True:
            try:
                return question()
            except (NotYet, ValueError, OSError) as why:
                if isinstance(why, OSError):
                    self.forget_connections()
                for node in self.running():
                    if (status := self.brokers[node].process.poll()) is not None:
                        raise Difference(f'node {node} ended with {status}:\n{self.brokers[node].output()[-2000:]}') from why
                if time.monotonic() > deadline or isinstance(why, api.Refused) and not why.is_passing():
                    raise Difference(f'{type(why).__name__}: {why}') from why
            time.sleep(0.02)

    def ask(self, name: str, version: int, allowed: tuple[str, ...] = (), node: int | None = None, **values: Any) -> dict[str, Any]:
        return self.until(lambda: self.client(node).ask(name, version, allowed, **values))

    def coordinator(self, key: str, kind: int) -> api.Connection:
        """Of a group (0) or a transactional id (1)."""
        found = self.client().ask('find_coordinator', 4, key_type=kind, coordinator_keys=[key])['coordinators'][0]
        return self.client(found['node_id'])

    def ask_coordinator(self, key: str, kind: int, name: str, version: int, **values: Any) -> dict[str, Any]:
        return self.until(lambda: self.coordinator(key, kind).ask(name, version, **values))

    def leader(self, topic: promised.Topic, partition: int) -> api.Connection:
        row = self.client().ask('metadata', 12, topics=[{'name': topic.name}])['topics'][0]
        leaders = {each['partition_index']: each['leader_id'] for each in row['partitions']}
        if row['topic_id'] != topic.id or leaders.get(partition, -1) not in self.running():
            raise NotYet(f'{topic.name}-{partition} has no leader: {row}')
        return self.client(leaders[partition])

    def ask_leader(self, topic: promised.Topic, partition: int, name: str, version: int, allowed: tuple[str, ...] = (),
                   **values: Any) -> dict[str, Any]:
        return self.until(lambda: self.leader(topic, partition).ask(name, version, allowed, **values))

    # ---- comparing

    def same(self, what: str, found: Any, expected: Any) -> None:
        if found != expected:
            raise NotYet(f'{what}: {found}, not {expected}')

    def compare_log(self, topic: promised.Topic, partition: int) -> None:
        found, log = inventory.read_partition(self.leader(topic, partition), topic.name, partition), topic.logs[partition]
        if self.was_killed or log.unanswered:
            promised.take_over_what_a_kill_decided(log, found)
        if why := promised.difference(topic, log, found):
            raise NotYet(f'{topic.name}-{partition}: {why}')

    def compare_topics(self) -> None:
        found = {name: (row['topic_id'], len(row['partitions'])) for name, row in inventory.topics(self.client()).items()}
        self.same('topics', found, {topic.name: (topic.id, len(topic.logs)) for topic in self.topics.values()})
        for topic in self.topics.values():
            own = inventory.settings(self.client(), inventory.TOPIC, topic.name)
            self.same(f'settings of {topic.name}', own, topic.settings)

    def compare_groups(self) -> None:
        listed = set().union(*(inventory.groups(self.client(node)) for node in self.running()))
        with_offsets = {name for name, offsets in self.groups.items() if offsets}
        if not with_offsets <= listed <= set(self.groups):
            raise NotYet(f'groups: {listed}, not {set(self.groups)}')
        for name in listed:
            found = inventory.committed_offsets(self.coordinator(name, 0), name)
            offsets = {(topic, int(partition)): (offset, metadata) for topic, rows in found.items()
                       for partition, (offset, _, metadata) in rows.items() if offset >= 0}
            self.same(f'offsets of {name}', offsets, self.groups[name])

    def compare_settings(self) -> None:
        for (kind, name), expected in self.settings.items():
            if kind != inventory.BROKER or not name or int(name) in self.running():
                node = int(name) if kind == inventory.BROKER and name else None
                found = inventory.settings(self.client(node), kind, name)
                found.pop('min.insync.replicas', None)   # set by the cluster itself where it has eligible leader replicas
                self.same(f'settings of {kind} {name!r}', found, expected)
        self.same('quotas', inventory.quotas(self.client()), {entity: values for entity, values in self.quotas.items() if values})

    def compare_all(self) -> None:
        for compare in self.compare_topics, self.compare_groups, self.compare_settings:
            self.until(compare)
        for topic in self.topics.values():
            for partition in range(len(topic.logs)):
                self.until(lambda topic=topic, partition=partition: self.compare_log(topic, partition))
        self.was_killed = False

    # ---- nodes

    def stop(self, nodes: list[int], is_killed: bool) -> None:
        self.forget_connections()
        for node in nodes:
            if is_killed:
                self.brokers[node].kill()
            elif status := self.brokers[node].stop():
                raise Difference(f'node {node} ended with {status}:\n{self.brokers[node].output()[-2000:]}')
        self.down |= set(nodes)
        self.was_killed |= is_killed
        if not is_killed and len(self.down) == len(self.brokers):
            for log in (log for topic in self.topics.values() for log in topic.logs):
                log.start_on_disk = log.start

    def start(self, nodes: list[int]) -> None:
        for node in nodes:
            self.brokers[node].launch()
        self.down -= set(nodes)

        def serves() -> None:
            for node in self.running():
                self.same(f'nodes that {node} knows', set(self.client(node).metadata()[0]), set(self.running()))
        self.until(serves)

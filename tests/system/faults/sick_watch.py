"""Records the ISR and leader changes that one broker's Metadata shows."""
import collections
import contextlib
import itertools
import threading
import time
from collections.abc import Callable
from typing import NamedTuple, Self

from support import kafka
from support.three_nodes import Cluster

POLL_S = 0.1
Partition = tuple[str, int]


class State(NamedTuple):
    brokers: set[int]
    leaders: dict[Partition, int]
    isrs: dict[Partition, set[int]]


class MetadataWatch(threading.Thread):
    def __init__(self, cluster: Cluster, node: int, topics: list[str]) -> None:
        super().__init__(daemon=True)
        self.cluster, self.node, self.topics, self.stopping = cluster, node, topics, threading.Event()
        self.states = [(time.monotonic(), cluster.ask(self.state, [node]))]

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stopping.set()
        self.join()

    def state(self, client: kafka.Client) -> State:
        brokers, topics = client.metadata(self.topics)
        leaders = {(topic, index): leader for topic, (_, partitions) in topics.items() for index, (_, leader) in partitions.items()}
        return State(set(brokers), leaders, {partition: set(client.in_sync[partition]) for partition in leaders})

    def run(self) -> None:
        while not self.stopping.wait(POLL_S):
            with contextlib.suppress(OSError), self.cluster.client(self.node, timeout_s=2) as client:
                while not self.stopping.wait(POLL_S):
                    state, previous = self.state(client), self.states[-1][1]
                    if state != previous and state.leaders.keys() == previous.leaders.keys():
                        self.states.append((time.monotonic(), state))

    def summary(self, sick: int, began: float, repaired: float) -> str:
        """Covers the time until `repaired`."""
        states = [(at, state) for at, state in self.states if at < repaired]
        steps = list(itertools.pairwise(state for _, state in states))

        def first(condition: Callable[[State], bool]) -> str:
            return next((f'{at - began:.1f}' for at, state in states if condition(state)), '-')
        isr_changes = collections.Counter(key for old, new in steps for key in new.isrs if old.isrs[key] != new.isrs[key])
        leader_changes = sum(old.leaders[key] != new.leaders[key] for old, new in steps for key in new.leaders)
        healthy = sum(len(old.isrs[key] - new.isrs[key] - {sick}) for old, new in steps for key in new.isrs)
        return (f'{isr_changes.total()} ISR changes (at most {max(isr_changes.values(), default=0)} per partition, '
                f'{healthy} removals of other nodes), {leader_changes} leader changes; the sick node '
                f'leads nothing after {first(lambda state: sick not in state.leaders.values())} s, '
                f'is omitted after {first(lambda state: sick not in state.brokers)} s')

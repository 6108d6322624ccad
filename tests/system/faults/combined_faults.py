"""The faults of tests/system/faults/combined_features. Each method returns when its fault has been removed."""
import errno
import itertools
import os
import random
import threading
import time
from collections.abc import Callable, Iterator

from combined_cluster import SecuredCluster
from combined_workload import EVENTS, require
from cuts import SCOPES, Cut, choose_cut
from support.mock_s3 import MockS3
from support.sites import CONTROLLERS
from support.three_nodes import NODES

STORE_FAULTS = ('InternalError', 'SlowDown', 'lost_response', 'AccessDenied')
OVERLAP_PROBABILITY = 0.5


def log(message: str) -> None:
    print(f'{time.strftime("%H:%M:%S")} {message}', flush=True)


def fill(descriptor: int) -> None:
    """Extends the file until its file system is full."""
    size = 16 << 20
    while size >= 4096:
        try:
            os.posix_fallocate(descriptor, os.fstat(descriptor).st_size, size)
        except OSError as error:
            if error.errno != errno.ENOSPC:
                raise
            size //= 4


class Faults:
    """The seed determines the order, kinds and durations. The nodes can differ between runs, because elections are not seeded."""

    def __init__(self, primary: SecuredCluster, standby: SecuredCluster, store: MockS3, seed: int) -> None:
        self.primary, self.standby, self.store, self.net = primary, standby, store, primary.net
        self.random = random.Random(f'{seed} faults')
        self.killed: set[int] = set()   # nodes of the primary, since the caller last cleared the set
        self.all = [self.kill, self.kill_several, self.partition, self.full_disk, self.store_outage, self.link_outage, self.lose_broker]

    def schedule(self) -> Iterator[Callable[[], None]]:
        """Each pass has every kind of fault once."""
        return itertools.chain.from_iterable(self.random.sample(self.all, len(self.all)) for _ in itertools.count())

    def kill_nodes(self, cluster: SecuredCluster, nodes: list[int], during: Callable[[], None]) -> None:
        log(f'Killing nodes {nodes} of {cluster.name}')
        if cluster is self.primary:
            self.killed.update(nodes)
        for node in nodes:
            cluster.kill(node)
        during()
        for node in nodes:
            cluster.launch(node)

    def pause(self) -> None:
        time.sleep(self.random.uniform(0, 3))

    def kill(self) -> None:
        self.kill_nodes(self.primary, [self.random.choice(NODES)], self.pause)

    def kill_several(self) -> None:
        """docs/concepts.md, "Durability": SIGKILL loses no acknowledged record, even on all nodes."""
        self.kill_nodes(self.primary, self.random.sample(NODES, self.random.randint(2, 3)), self.pause)

    def lose_broker(self) -> None:
        """docs/operations/balancing.md, "Self-healing": the replicas of a broker that stays offline are rebuilt on another one."""
        def brokers() -> list[int]:
            return sorted(node for partition in self.primary.partitions(EVENTS) for node in partition['replica_nodes'])
        candidates = brokers()
        node = candidates[int(self.random.random() * len(candidates))]
        self.kill_nodes(self.primary, [node],
                        lambda: require(f'self-healing to replace the replicas on broker {node}', lambda: node not in brokers()))

    def apply(self, cut: Cut) -> None:
        log(f'Cutting {cut}')
        cut.apply(self.net)

    def partition(self) -> None:
        self.apply(choose_cut(self.random, list(NODES), self.primary.controller(), list(SCOPES)))

    def isolate_leader(self) -> None:
        node = self.primary.leaders(EVENTS)[0]
        self.apply(Cut(node, [other for other in NODES if other != node], 'both', False, 8))

    def choose_duration(self) -> Callable[[], None]:
        """Returns a function that waits while a fault lasts. Some of these functions add a kill or a network partition."""
        cut = choose_cut(self.random, list(NODES), self.primary.controller(), list(SCOPES))
        second = self.random.choice((self.kill, lambda: self.apply(cut))) if self.random.random() < OVERLAP_PROBABILITY else self.pause

        def last() -> None:
            time.sleep(2)
            second()
            time.sleep(1)
        return last

    def full_disk(self) -> None:
        """docs/operations/storage.md, "Full disks". The file keeps growing, because the broker frees space."""
        node, stopping = self.random.choice(NODES), threading.Event()
        path = self.primary.disk(node) / 'filler'

        def keep_full() -> None:
            while not stopping.wait(0.2):
                fill(file.fileno())
        last = self.choose_duration()
        with path.open('wb') as file:
            log(f'Filling the disk of node {node}')
            path.unlink()   # closing the file frees the space
            fill(file.fileno())
            thread = threading.Thread(target=keep_full, daemon=True)
            thread.start()
            try:
                last()
            finally:
                stopping.set()
                thread.join()

    def store_outage(self) -> None:
        """docs/operations/tiered-storage.md, "Store failures". With lost_response, the store executes the requests."""
        fault, last = self.random.choice(STORE_FAULTS), self.choose_duration()
        log(f'Failing all requests to the store with {fault}')
        has_failed = threading.Event()

        def fail(*_: str) -> str:
            has_failed.set()
            return fault
        self.store.choose_fault = fail
        require('a request to the store during the outage', has_failed.is_set)
        last()
        self.store.choose_fault = lambda *_: None

    def cut_link(self) -> None:
        log('Cutting the primary from the standby')
        self.net.cut_path(NODES, CONTROLLERS)
        self.net.cut_path(CONTROLLERS, NODES)

    def link_outage(self) -> None:
        self.kill_nodes(self.standby, [self.random.choice(NODES)], self.pause)
        self.cut_link()
        self.pause()
        self.net.mend()

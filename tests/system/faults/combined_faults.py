"""The faults of tests/system/faults/combined_features. Each method returns when its fault has been removed."""
import collections
import errno
import functools
import itertools
import os
import pathlib
import random
import threading
import time
from collections.abc import Callable, Iterator, Sequence

from combined_cluster import SecuredCluster
from combined_workload import EVENTS, require
from cuts import SCOPES, Cut, choose_cut
from power_volumes import Volume, cut_power
from support.mock_s3 import MockS3
from support.sick_faults import DISK_FAULTS, choose_roles
from support.sites import CONTROLLERS
from support.three_nodes import NODES

STORE_FAULTS = ('InternalError', 'SlowDown', 'lost_response', 'AccessDenied')
SICK_FAULTS = ('frozen', 'sync-hang', 'lossy', 'unplugged', 'slow-disk', 'disk-hang')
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

    def __init__(self, primary: SecuredCluster, standby: SecuredCluster, volumes: dict[pathlib.Path, Volume], store: MockS3, seed: int,
                 verify_available: Callable[[str], None]) -> None:
        """`verify_available` is called with the name of a fault while a node is sick."""
        self.primary, self.standby, self.volumes, self.store, self.net = primary, standby, volumes, store, primary.net
        self.verify_available = verify_available
        self.random = random.Random(f'{seed} faults')
        self.killed: set[int] = set()   # nodes of the primary, since the caller last cleared the set
        self.counts = collections.Counter[str]()   # by kind, including the faults that overlap another one
        self.all = [self.kill, self.kill_several, self.partition, self.full_disk, self.store_outage, self.link_outage, self.lose_broker,
                    self.power_failure, self.standby_power_failure, *(functools.partial(self.power_failure, count) for count in (2, 3))]
        # Each pass has half of these faults on the active controller, and the next pass has the other half.
        for index, fault in enumerate(SICK_FAULTS, self.random.randrange(2)):
            self.all.append(functools.partial(self.sick_node, fault, itertools.cycle((index % 2 == 0, index % 2 == 1))))

    def summary(self) -> str:
        return f'{self.counts.total()} faults: {", ".join(f"{count} {kind}" for kind, count in sorted(self.counts.items()))}'

    def begin(self, kind: str, message: str) -> None:
        self.counts[kind] += 1
        log(message)

    def schedule(self) -> Iterator[Callable[[], None]]:
        """Each pass has every kind of fault once."""
        return itertools.chain.from_iterable(self.random.sample(self.all, len(self.all)) for _ in itertools.count())

    def kill_nodes(self, cluster: SecuredCluster, nodes: list[int], during: Callable[[], None]) -> None:
        self.begin(f'kill:{cluster.name}', f'Killing nodes {nodes} of {cluster.name}')
        if cluster is self.primary:
            self.killed.update(nodes)
        for node in nodes:
            cluster.kill(node)
        during()
        for node in nodes:
            cluster.launch(node)

    def cut_power(self, cluster: SecuredCluster, nodes: Sequence[int]) -> None:
        """docs/concepts.md, "Durability": no acknowledged record is lost, even if all nodes lose power."""
        def disconnect() -> None:
            """A machine without power does not close its connections."""
            for node in nodes:
                self.net.cut(cluster.first_host + node)
        for node in nodes:
            cluster.audit_logs[node].wait_until_durable()
            assert cluster.brokers[node].process.poll() is None, f'Node {node} of {cluster.name} has exited'
        self.begin(f'power:{cluster.name}:{len(nodes)}-of-{len(NODES)}', f'Cutting the power of nodes {sorted(nodes)} of {cluster.name}')
        if cluster is self.primary:
            self.killed.update(nodes)
        cut_power([cluster.brokers[node] for node in nodes], [self.volumes[cluster.disk(node)] for node in nodes], disconnect)
        for node in nodes:
            cluster.audit_logs[node].verify_power_failure()

    def restore_power(self, cluster: SecuredCluster, nodes: Sequence[int]) -> None:
        self.pause()
        self.net.mend()
        for node in nodes:
            cluster.launch(node)

    def power_failure(self, count: int = 1) -> None:
        nodes = self.random.sample(NODES, count)
        self.cut_power(self.primary, nodes)
        self.restore_power(self.primary, nodes)

    def standby_power_failure(self) -> None:
        nodes = self.random.sample(NODES, self.random.randint(1, len(NODES)))
        self.cut_power(self.standby, nodes)
        self.restore_power(self.standby, nodes)

    def sick_node(self, fault: str, on_controller: Iterator[bool]) -> None:
        """docs/operations/failover.md, "Slow brokers". Some disk faults end in a power failure of all nodes, which then have
        different records on disk."""
        roles = choose_roles(self.primary, next(on_controller))
        if self.random.random() < 0.5 and roles.sick != roles.controller:
            roles = roles._replace(sick=roles.peer, peer=roles.sick)
        duration_s = self.random.uniform(2, 14)   # some exceed broker.session.timeout.ms
        loses_power = fault in DISK_FAULTS and self.random.random() < OVERLAP_PROBABILITY
        if loses_power:
            self.primary.audit_logs[roles.sick].wait_until_durable()   # while its disk still works
        kind = f'{fault}:{"controller" if roles.sick == roles.controller else "follower"}'
        self.begin(kind, f'Injecting {kind} into node {roles.sick}')
        with self.primary.sick.inject(fault, self.primary, roles):
            deadline = time.monotonic() + duration_s
            self.verify_available(fault)
            time.sleep(max(0, deadline - time.monotonic()))
            if loses_power:
                self.cut_power(self.primary, NODES)
        if loses_power:
            self.restore_power(self.primary, NODES)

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
        self.begin('partition', f'Cutting {cut}')
        cut.apply(self.net)

    def partition(self) -> None:
        self.apply(choose_cut(self.random, list(NODES), self.primary.controller(), list(SCOPES)))

    def isolate_leader(self) -> None:
        node = self.primary.leaders(EVENTS)[0]
        self.apply(Cut(node, [other for other in NODES if other != node], 'both', False, 8))

    def choose_duration(self, *others: Callable[[], None]) -> Callable[[], None]:
        """Returns a function that waits while a fault lasts. Some of these functions add a kill, a network partition or one of `others`."""
        cut = choose_cut(self.random, list(NODES), self.primary.controller(), list(SCOPES))
        overlaps = (self.kill, lambda: self.apply(cut), *others)
        second = self.random.choice(overlaps) if self.random.random() < OVERLAP_PROBABILITY else self.pause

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
            self.begin('full-disk', f'Filling the disk of node {node}')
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
        fault, last = self.random.choice(STORE_FAULTS), self.choose_duration(lambda: self.power_failure(len(NODES)))
        self.begin('store-outage', f'Failing all requests to the store with {fault}')
        has_failed = threading.Event()

        def fail(*_: str) -> str:
            has_failed.set()
            return fault
        self.store.choose_fault = fail
        require('a request to the store during the outage', has_failed.is_set)
        last()
        self.store.choose_fault = lambda *_: None

    def cut_link(self) -> None:
        self.begin('link-outage', 'Cutting the primary from the standby')
        self.net.cut_path(NODES, CONTROLLERS)
        self.net.cut_path(CONTROLLERS, NODES)

    def link_outage(self) -> None:
        self.kill_nodes(self.standby, [self.random.choice(NODES)], self.pause)
        self.cut_link()
        self.pause()
        self.net.mend()

"""Many groups that commit the offsets of a wide topic, each on its own connection to its coordinator."""
import collections
import contextlib
import dataclasses
import functools
import resource
import select
import socket
import struct
import sys
import time

from clusters import Cluster

from support import kafka   # tests/system

TOPIC = 'payments.authorizations.v1'
PARTITIONS = 100
VERSION = 8             # of OffsetCommit: flexible, with leader epochs and topic names
IN_FLIGHT_MAX = 16      # per group; this many requests fit into a socket buffer, so a send never blocks
TIMEOUT_S = 60
RESPONSE_ENTRY_BYTES = 7   # partition, error code, tagged fields


def compact_string(text: str) -> bytes:
    return bytes([len(text) + 1]) + text.encode()


@functools.lru_cache(maxsize=256)
def offsets(step: int) -> bytes:
    """The end of every group's request number `step`. All offsets have ten digits, differ, and advance with each step."""
    entries = b''.join(struct.pack('>iqi', partition, 10**9 + partition * 7_919_003 + step * (500 + partition), 3 + partition % 11)
                       + b'\1\0' for partition in range(PARTITIONS))
    return b'\2' + compact_string(TOPIC) + bytes([PARTITIONS + 1]) + entries + b'\0\0'


def request_start(group: str) -> bytes:
    """The group has no members, like that of a consumer that assigns its own partitions."""
    start = (struct.pack('>hhi', kafka.OFFSET_COMMIT, VERSION, 0) + kafka.string('commit-load') + b'\0'
             + compact_string(group) + struct.pack('>i', -1) + compact_string('') + b'\0')
    return struct.pack('>i', len(start) + len(offsets(0))) + start


def error_of(response: bytes) -> int:
    """The first error code of any partition, or 0. Every error code has a nonzero low byte."""
    entries = response[-2 - PARTITIONS * RESPONSE_ENTRY_BYTES:-2]
    low_bytes = entries[5::RESPONSE_ENTRY_BYTES].lstrip(b'\0')
    return int.from_bytes(low_bytes[:1], 'big') if low_bytes[:1] != b'\xff' else -1


@dataclasses.dataclass(slots=True)
class Group:
    connection: socket.socket
    start: bytes
    step: int = 0
    unread: bytes = b''
    due: collections.deque[float] = dataclasses.field(default_factory=collections.deque)   # of each request in flight


@dataclasses.dataclass
class Result:
    seconds: float = 0
    latencies: list[float] = dataclasses.field(default_factory=list)   # of the successful commits
    errors: collections.Counter[int] = dataclasses.field(default_factory=collections.Counter)


class CommitLoad(contextlib.ExitStack):
    def __init__(self) -> None:
        super().__init__()
        self.poller = self.enter_context(select.epoll())
        self.groups: dict[int, Group] = {}   # by file descriptor
        self.in_flight = 0
        self.result = Result()

    def connect(self, cluster: Cluster, count: int) -> None:
        """Returns when every group has committed once."""
        limit = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (limit, limit))
        names = [f'billing-service-{number}' for number in range(count)]
        for name, node in zip(names, cluster.coordinators(names), strict=True):
            connection = self.enter_context(cluster.client(node)).socket
            connection.setblocking(False)
            self.groups[connection.fileno()] = Group(connection, request_start(name))
            self.poller.register(connection, select.EPOLLIN)
        deadline = time.monotonic() + TIMEOUT_S
        while errors := self.saturate(0).errors:   # a coordinator may still be loading
            if time.monotonic() > deadline:
                sys.exit(f'OffsetCommit still fails after {TIMEOUT_S} s (count by error code: {dict(errors)})')
            time.sleep(0.2)

    def at_rate(self, rate: float, seconds: float) -> Result:
        """Open loop: the groups take turns, and do not wait for responses. A group skips its turn at IN_FLIGHT_MAX."""
        groups, start = [*self.groups.values()], time.monotonic()
        for turn in range(round(rate * seconds)):
            due, group = start + turn / rate, groups[turn % len(groups)]
            self.receive(0)
            while (wait := due - time.monotonic()) > 0:
                self.receive(wait)
            if len(group.due) < IN_FLIGHT_MAX:
                self.send(group, due)
        return self.drain(start)

    def saturate(self, seconds: float) -> Result:
        """Closed loop: every group has one commit in flight, so that no commit supersedes another."""
        start = time.monotonic()
        for group in self.groups.values():
            self.send(group, start)
        while (wait := start + seconds - time.monotonic()) > 0:
            for group in self.receive(wait):
                self.send(group, time.monotonic())
        return self.drain(start)

    def send(self, group: Group, due: float) -> None:
        group.connection.sendall(group.start + offsets(group.step))
        group.step += 1
        group.due.append(due)
        self.in_flight += 1

    def receive(self, timeout_s: float) -> list[Group]:
        """Returns the group of each response."""
        responded = []
        for descriptor, _ in self.poller.poll(timeout_s):
            group = self.groups[descriptor]
            if not (received := group.connection.recv(65536)):
                sys.exit('Commit load failed: a broker closed the connection')
            data = group.unread + received
            while len(data) >= (size := 4 + int.from_bytes(data[:4], 'big')):
                due = group.due.popleft()
                if error := error_of(data[:size]):
                    self.result.errors[error] += 1
                else:
                    self.result.latencies.append(time.monotonic() - due)
                responded.append(group)
                data = data[size:]
            group.unread = data
        self.in_flight -= len(responded)
        return responded

    def drain(self, start: float) -> Result:
        deadline = time.monotonic() + TIMEOUT_S
        while self.in_flight:
            if time.monotonic() > deadline:
                sys.exit(f'Commit load failed: {self.in_flight} requests have no response after {TIMEOUT_S} s')
            self.receive(1)
        result, self.result = self.result, Result()
        result.seconds = time.monotonic() - start
        return result

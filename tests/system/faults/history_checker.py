"""Checks a history of transactions and offset commits against what consumers read. It does no I/O and reads no clock.

Each client has its own name, which is also its transactional ID and its group. It runs one operation at a time and commits
increasing offsets. Every record value is unique."""
import bisect
import collections
import dataclasses
import enum
import itertools
import math
from collections.abc import Iterator
from typing import NamedTuple

NO_OFFSET = -1


class Outcome(enum.Enum):
    COMMITTED = 'committed'   # the commit was acknowledged
    ABORTED = 'aborted'       # no commit was requested, or the commit failed and the abort was acknowledged
    UNKNOWN = 'unknown'       # in flight, or the commit got no definite response: both results are valid, but not a mixture


@dataclasses.dataclass
class Operation:
    """A transaction, or a plain offset commit if it has no records."""
    client: str
    number: int
    started_at: float
    records: dict[str, int] = dataclasses.field(default_factory=dict)   # value: partition, in the order of sending
    offset_partition: int | None = None   # it commits `number` as the offset of this partition
    outcome: Outcome = Outcome.UNKNOWN
    completed_at: float = math.inf        # the outcome was final by this time, even if the client does not know it

    def __str__(self) -> str:
        return f'{"transaction" if self.records else "offset commit"} {self.number} of {self.client}'


class Record(NamedTuple):
    partition: int
    offset: int
    value: str


class OffsetRead(NamedTuple):
    group: str
    partition: int
    offset: int
    started_at: float
    completed_at: float


class Violation(NamedTuple):
    kind: str
    details: str
    at: float = math.inf


@dataclasses.dataclass
class History:
    operations: list[Operation] = dataclasses.field(default_factory=list)
    consumed: list[Record] = dataclasses.field(default_factory=list)   # by a read_committed consumer, during the faults
    offset_reads: list[OffsetRead] = dataclasses.field(default_factory=list)
    failures: list[Violation] = dataclasses.field(default_factory=list)   # fatal client errors, stalls and crashes


def check_visible(operations: list[Operation], records: list[Record]) -> Iterator[Violation]:
    """The rules that hold for any prefix of the partitions."""
    writers = {value: (operation, index) for operation in operations for index, value in enumerate(operation.records)}
    seen, newest = set(), {}
    for record in records:
        place = f'{record.value} at offset {record.offset} of partition {record.partition}'
        operation, index = writers.get(record.value, (None, 0))
        if operation is None or operation.records[record.value] != record.partition:
            yield Violation('unexpected record', place)
            continue
        key, position = (operation.client, record.partition), (operation.number, index)
        if operation.outcome is Outcome.ABORTED:
            yield Violation('aborted read', f'{operation} is visible: {place}', operation.started_at)
        if record.value in seen:
            yield Violation('duplicate', place, operation.started_at)
        elif position < newest.get(key, position):
            yield Violation('reordered record', place, operation.started_at)
        seen.add(record.value)
        newest[key] = max(position, newest.get(key, position))


def check_atomicity(operations: list[Operation], visible: set[str]) -> Iterator[Violation]:
    for operation in operations:
        found = len(visible & operation.records.keys())
        if 0 < found < len(operation.records):
            yield Violation('torn transaction', f'{found} of {len(operation.records)} records of {operation} are visible '
                            f'(outcome: {operation.outcome.value})', operation.started_at)
        elif operation.records and not found and operation.outcome is Outcome.COMMITTED:
            yield Violation('lost transaction', f'no record of {operation} is visible', operation.started_at)


def check_idempotent_writes(operations: list[Operation], log: list[Record]) -> list[Violation]:
    """Each operation is one producer without transactions. COMMITTED means that all its records were acknowledged."""
    visible = {record.value for record in log}
    return [*check_visible(operations, log),
            *(Violation('lost record', f'{value} was acknowledged, but is not in partition {partition}', operation.started_at)
              for operation in operations if operation.outcome is Outcome.COMMITTED
              for value, partition in operation.records.items() if value not in visible)]


def check_consumer(consumed: list[Record], log: list[Record]) -> Iterator[Violation]:
    for kind, records in ('consumed record is not in the log', {*consumed} - {*log}), ('consumer missed a record', {*log} - {*consumed}):
        for record in sorted(records):
            yield Violation(kind, f'{record.value} at offset {record.offset} of partition {record.partition}')


def resolved(operation: Operation, visible: set[str]) -> Operation:
    """The records of a transaction with an unknown outcome show whether its offset must be committed too."""
    if operation.outcome is not Outcome.UNKNOWN or not operation.records:
        return operation
    return dataclasses.replace(operation, outcome=Outcome.COMMITTED if visible & operation.records.keys() else Outcome.ABORTED)


def check_partition_offsets(commits: dict[int, Operation], reads: list[OffsetRead]) -> Iterator[Violation]:
    """A read returns at least every offset that was acknowledged or read before it started. Reports each wrong offset once."""
    known = sorted([(commit.completed_at, commit.number) for commit in commits.values() if commit.outcome is Outcome.COMMITTED]
                   + [(read.completed_at, read.offset) for read in reads])
    times = [at for at, _ in known]
    floors = list(itertools.accumulate((offset for _, offset in known), max, initial=NO_OFFSET))
    reported = set()
    for read in reads:
        commit, floor = commits.get(read.offset), floors[bisect.bisect_left(times, read.started_at)]
        if read.offset != NO_OFFSET and (commit is None or commit.started_at > read.completed_at):
            kind, reason = 'unexpected offset', 'which no client had committed'
        elif commit and commit.outcome is Outcome.ABORTED:
            kind, reason = 'aborted offset', f'from the aborted {commit}'
        elif read.offset < floor:
            kind, reason = 'rewound offset', f'after {floor} was acknowledged or read'
        else:
            continue
        if (kind, read.offset) not in reported:
            reported.add((kind, read.offset))
            yield Violation(kind, f'group {read.group} has offset {read.offset} for partition {read.partition}, {reason}', read.started_at)


def check_offsets(operations: list[Operation], reads: list[OffsetRead]) -> Iterator[Violation]:
    commits, reads_by_key = collections.defaultdict(dict), collections.defaultdict(list)
    for operation in operations:
        commits[operation.client, operation.offset_partition][operation.number] = operation
    for read in reads:
        reads_by_key[read.group, read.partition].append(read)
    for key, own in reads_by_key.items():
        yield from check_partition_offsets(commits[key], own)


def check_progress(history: History, clients: list[str], commits_min: int) -> Iterator[Violation]:
    """A history in which nothing happened violates no other rule."""
    commits = collections.Counter(operation.client for operation in history.operations if operation.outcome is Outcome.COMMITTED)
    for client in clients:
        if commits[client] < commits_min:
            yield Violation('no progress', f'{client} committed {commits[client]} times; expected at least {commits_min}')
    last_reads = {(read.group, read.partition): read.started_at for read in sorted(history.offset_reads, key=lambda read: read.started_at)}
    for operation in history.operations:
        if operation.outcome is Outcome.COMMITTED and operation.offset_partition is not None \
                and last_reads.get((operation.client, operation.offset_partition), -math.inf) < operation.completed_at:
            yield Violation('no progress', f'the offset of {operation} was never verified', operation.started_at)


def check_so_far(history: History) -> list[Violation]:
    """For a history that clients are still extending."""
    # The reads are copied first, so that the operations include everything that was read.
    consumed, reads = list(history.consumed), list(history.offset_reads)
    operations = list(history.operations)
    return [*history.failures, *check_visible(operations, consumed), *check_offsets(operations, reads)]


def check(history: History, log: list[Record], clients: list[str], commits_min: int) -> list[Violation]:
    """For a complete history. `log` is what a read_committed consumer reads at the end. Sorted by time."""
    visible = {record.value for record in log}
    found = [*history.failures, *check_visible(history.operations, log), *check_visible(history.operations, history.consumed),
             *check_atomicity(history.operations, visible), *check_consumer(history.consumed, log),
             *check_offsets([resolved(operation, visible) for operation in history.operations], history.offset_reads),
             *check_progress(history, clients, commits_min)]
    return sorted(dict.fromkeys(found), key=lambda violation: violation.at)

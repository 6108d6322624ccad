"""What a cluster has promised its clients: the records, starts and ends of logs. difference() says in words what isn't so."""
from __future__ import annotations

import dataclasses

from support import inventory

Rows = dict[int, tuple[bytes | None, bytes | None]]   # offset: key, value
Groups = dict[str, dict[tuple[str, int], tuple[int, str]]]   # group: (topic, partition): offset, metadata


@dataclasses.dataclass
class Log:
    """The log of one partition. Records whose answer never came are in `unanswered`: all of such a batch are there, or none."""
    start: int = 0
    end: int = 0
    start_on_disk: int = 0   # the start at the last clean stop: a SIGKILL may bring back records that were deleted since then
    records: Rows = dataclasses.field(default_factory=dict)
    aborted: set[int] = dataclasses.field(default_factory=set)
    open: dict[str, int] = dataclasses.field(default_factory=dict)   # transactional id: the first offset of its open transaction
    unanswered: list[list[bytes]] = dataclasses.field(default_factory=list)
    replicas: list[int] = dataclasses.field(default_factory=list)

    def append(self, at: int, key: bytes | None, values: list[bytes]) -> None:
        if at != self.end:
            raise AssertionError(f'records were acknowledged at offset {at}, though the log ends at {self.end}')
        self.records.update((at + delta, (key, value)) for delta, value in enumerate(values))
        self.end = at + len(values)

    def stable(self) -> int:
        return min(self.open.values(), default=self.end)


@dataclasses.dataclass
class Topic:
    name: str
    id: bytes
    settings: dict[str, str]
    logs: list[Log]
    expires: bool = False        # it has, or once had, a setting by which old records go
    is_compacted: bool = False   # the same for records with a later one of their key

    def set(self, key: str, value: str | None) -> None:
        self.settings.pop(key, None)
        if value is not None:
            self.settings[key] = value
        self.expires |= key.startswith('retention.') and value is not None
        self.is_compacted |= (key, value) == ('cleanup.policy', 'compact')


def take_over_what_a_kill_decided(log: Log, found: inventory.Partition) -> None:
    """Requests without an answer were done or not; a transaction's end may be marked twice; deleted records may be back."""
    if log.start_on_disk <= found.start < log.start:
        log.start = found.start
    for batch in found.batches:
        if batch.base != log.end:
            continue
        if batch.is_control():
            log.end = batch.last + 1
            continue
        values = [record.value or b'' for record in batch.records()]
        if values in log.unanswered:
            log.unanswered.remove(values)
            log.append(batch.base, next(batch.records()).key, values)


def rows(records: list[inventory.Record]) -> Rows:
    return {record.offset: (record.key, record.value) for record in records}


def difference(topic: Topic, log: Log, found: inventory.Partition) -> str | None:
    if topic.expires and found.start > log.start:
        log.start = found.start
    # The end for readers of committed records may lie before the start, where a deletion cut into an open transaction.
    expected = log.start, log.end, max(log.stable(), log.start)
    if (found.start, found.end, max(found.stable, found.start)) != expected:
        return (f'start, end and end of what is committed are {found.start}, {found.end}, {found.stable}, '
                f'not {", ".join(map(str, expected))}')
    readable = {offset: row for offset, row in log.records.items() if offset >= log.start}
    committed = {offset: row for offset, row in readable.items() if offset < log.stable() and offset not in log.aborted}
    newest = {key: offset for offset, (key, _) in committed.items()}
    everything = [record for batch in found.batches if not batch.is_control() for record in batch.records() if record.offset >= log.start]
    for readers, promised, seen in ('all', readable, rows(everything)), ('committed ones', committed, rows(found.committed())):
        wrong = [offset for offset in sorted(promised.keys() | seen.keys()) if promised.get(offset) != seen.get(offset)]
        if topic.is_compacted:   # records with a later one of their key may be gone
            wrong = [offset for offset in wrong
                     if offset in seen or offset not in log.aborted and newest.get(promised[offset][0], -1) <= offset]
        if wrong:
            at = wrong[0]
            return (f'readers of {readers} get {len(seen)} records, not {len(promised)}; the first of {len(wrong)} differences: '
                    f'offset {at} has {seen.get(at, "no record")}, not {promised.get(at, "no record")}')
    return None


def forget_topic(groups: Groups, topic: str) -> None:
    for offsets in groups.values():
        for key in [key for key in offsets if key[0] == topic]:
            del offsets[key]


def start_partitions(groups: Groups, topic: str, partitions: range) -> None:
    """New partitions start at offset 0 for the groups that have offsets for the topic."""
    for offsets in groups.values():
        if any(key[0] == topic for key in offsets):
            offsets.update({(topic, partition): (0, '') for partition in partitions})

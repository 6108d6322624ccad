"""Compares the logs of the clusters of tests/system/faults/combined_features. It does no I/O."""
import collections
import dataclasses
import itertools
from collections.abc import Iterator

import history_checker
from history_checker import Operation, Outcome, Record, Violation
from history_clients import TOPIC as LEDGER
from support.inventory import ABORT, Partition
from support.streams_totals import INPUT, OUTPUT, find_errors

EXAMPLES_PER_KIND = 3

Logs = dict[tuple[str, int], Partition]


def committed(logs: Logs, topic: str) -> list[Record]:
    return [Record(index, record.offset, record.value.decode())
            for (name, index), log in logs.items() if name == topic for record in log.committed()]


def check_totals(logs: Logs) -> Iterator[Violation]:
    """Every input has exactly one update, with the exact total. Each partition is one account."""
    payments = [[index, offset, '', f'{index}-{offset}', index, amount] for index, offset, amount in committed(logs, INPUT)]
    updates = [[index, offset, index, *f'{index}-{value}'.split()] for index, offset, value in committed(logs, OUTPUT)]
    return itertools.starmap(Violation, find_errors(payments, updates))


def check_prefix(copy: Logs, original: Logs, floors: dict[tuple[str, int], int]) -> Iterator[Violation]:
    """Each partition has the original's batches up to at least its floor, followed only by markers that abort open transactions."""
    for (topic, index), log in copy.items():
        name, source = f'{topic}-{index}', original[topic, index]
        shared = list(itertools.takewhile(lambda pair: pair[0] == pair[1], zip(log.batches, source.batches, strict=False)))
        end = shared[-1][0].last + 1 if shared else 0
        if log.start != 0 or end < floors[topic, index]:
            yield Violation('lost records', f'{name} matches from offset {log.start} to {end}, instead of 0 to {floors[topic, index]}')
        for batch in log.batches[len(shared):]:
            if not batch.is_control() or next(batch.records()).key != ABORT:
                yield Violation('diverged log', f'{name} has a batch at offset {batch.base} that the primary does not have')
                break
        if log.stable != log.end:
            yield Violation('hanging transaction', f'{name} has last stable offset {log.stable} and high watermark {log.end}')
        for record in sorted({*log.committed()} - {*source.committed()}):
            yield Violation('aborted read', f'{name} has {record}, which is not committed on the primary')


def check_restored_transactions(operations: list[Operation], logs: Logs, floor_time: float,
                                offsets: dict[tuple[str, int], int | None]) -> Iterator[Violation]:
    """A transaction's records and offset are restored together or not at all, and always if it committed before `floor_time`.
    `offsets` has the restored offset of each transactional producer's group, by group and partition."""
    records = committed(logs, LEDGER)
    visible = {record.value for record in records}
    yield from history_checker.check_atomicity(
        [operation if operation.completed_at < floor_time else dataclasses.replace(operation, outcome=Outcome.UNKNOWN)
         for operation in operations], visible)
    expected = {(operation.client, operation.offset_partition): operation.number
                for operation in operations if visible & operation.records.keys()}
    for (group, index), offset in offsets.items():
        # A restore limits offsets to the restored range, which excludes the markers that it appends.
        number, log = expected.get((group, index), 0), logs[LEDGER, index]
        data_end = max((batch.last + 1 for batch in log.batches if not batch.is_control()), default=0)
        if not min(number, data_end) <= (offset or 0) <= number:
            yield Violation('torn transaction', f'group {group} has offset {offset} for partition {index}, but its records imply {number}')


def summarize(violations: list[Violation]) -> str:
    counts: collections.Counter[str] = collections.Counter()
    lines = []
    for violation in dict.fromkeys(violations):   # history_checker repeats the failures of the clients
        counts[violation.kind] += 1
        if counts[violation.kind] <= EXAMPLES_PER_KIND:
            lines.append(f'VIOLATION {violation.kind}: {violation.details}')
    return '\n'.join([*lines, f'Violations: {", ".join(f"{count} {kind}" for kind, count in counts.items())}'])

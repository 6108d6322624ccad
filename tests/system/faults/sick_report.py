"""Judges what one client library observed in sick_node, and formats it as a table row."""
import collections
from collections.abc import Iterable
from typing import NamedTuple

from sick_workload import PARTITIONS, Actor, Producer, Workload

COLUMNS = ('client', 'write', 'transaction', 'delivery', 'rebalances', 'errors', 'fatal', 'lost', 'duplicated')
WIDTHS = (10, 11, 11, 11, 10, 6, 5, 4, 10)
ERRORS_SHOWN = 3   # per producer or consumer
ERROR_LENGTH = 200


class Report(NamedTuple):
    lines: list[str]
    failures: list[str]


def row(cells: Iterable[object]) -> str:
    return '  ' + '  '.join(str(cell).ljust(width) for cell, width in zip(cells, WIDTHS, strict=True)).rstrip()


def pair(values: Iterable[object]) -> str:
    return ' / '.join(map(str, values))


def longest(producer: Producer, ends: dict[int, float], numbers: Iterable[int], began: float, ended: float) -> str:
    """The longest latency that ended after `began`. An unfinished record counts until `ended`."""
    spans = [(producer.sent[number], ends.get(number, ended)) for number in numbers]
    return f'{max((end - start for start, end in spans if end > began), default=0):.1f}'


def errors_of(actor: Actor, began: float) -> collections.Counter[str]:
    return collections.Counter(' '.join(text.split())[:ERROR_LENGTH] for at, text in actor.errors if at > began)


def judge(load: Workload, logs: dict[str, collections.Counter[int]], sick_partitions: set[int], began: float, ended: float) -> Report:
    def latency(producer: Producer, partitions: Iterable[int] = range(PARTITIONS)) -> str:
        numbers = [number for number in range(len(producer.sent)) if number % PARTITIONS in partitions]
        return longest(producer, producer.succeeded | producer.failed, numbers, began, ended)

    fatal = load.unfinished()
    lost = sum(len(producer.succeeded.keys() - logs[producer.topic].keys()) for producer in load.producers)
    duplicated = sum(count - 1 for producer in load.producers for number, count in logs[producer.topic].items() if number >= 0)
    errors = {actor.name: errors_of(actor, began) for actor in load.actors}
    lines = [row((
        load.name,
        pair(latency(load.producer, partitions) for partitions in (sick_partitions, set(range(PARTITIONS)) - sick_partitions)),
        pair(map(latency, load.transactional)),
        pair(longest(load.producer, consumer.succeeded, load.producer.succeeded, began, ended) for consumer in load.consumers),
        pair(sum(at > began for at in consumer.assignments) for consumer in load.consumers),
        sum(found.total() for found in errors.values()), len(fatal), lost, duplicated))]
    lines += [f'      {name}: {count} x {text}' for name, found in errors.items() for text, count in found.most_common(ERRORS_SHOWN)]
    failures = [f'{actor.name} {"exited" if actor.channel.has_exited else "did not recover"}' for actor in fatal]
    failures += [f'{count} records {kind}' for kind, count in (('lost', lost), ('duplicated', duplicated)) if count]
    return Report(lines, [f'{load.name}: {failure}' for failure in failures])

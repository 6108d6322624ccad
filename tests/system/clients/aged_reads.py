"""The reads that each client performs on an aged cluster, and the comparison of their results with the model."""
import collections
import itertools
import random
import textwrap
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from aged_cluster import Nodes
from aged_topic import Topic
from support.client_drivers import Client, Isolation, Read, Record, Result


class Case(NamedTuple):
    description: str
    read: Read
    expected: list[Record]


def stored_markers(topic: Topic) -> list[Record]:
    """The model does not predict when the cleaner removes a marker, so these come from the leader's files."""
    return [Record(*marker) for batch in topic.stored_batches() if batch.is_control() for marker in batch.records()]


def make_case(client: Client, topic: Topic, isolation: Isolation, start: str, group: str | None = None, from_offset: int = 0,
              **position: int) -> Case:
    """The consumer must get the records from `from_offset` on. `position` is how it is told to start there."""
    read_committed = isolation == 'read_committed'
    records = [Record(record.offset, record.key, record.value) for record in topic.model.records(read_committed)]
    if client.delivers_markers:   # a bug of kafka-go, also with Kafka
        records = sorted(records + stored_markers(topic))
    expected = [record for record in records if record.offset >= max(from_offset, topic.model.start)]
    read = Read(topic.name, 0, topic.model.end_offset(read_committed), expected[-1].offset if expected else None,
                isolation=isolation, group=group, **position)
    return Case(f'{topic.name} from {start}, {isolation}, {"in a group" if group else "alone"}', read, expected)


class Planner:
    """Chooses one client's reads of one topic, and prepares their groups."""

    def __init__(self, topic: Topic, client: Client, seed: int) -> None:
        self.topic, self.client, self.random = topic, client, random.Random(f'{seed} {client.name} {topic.name}')
        self.stored = topic.stored_batches()
        self.expiring_commits: list[tuple[str, str, int]] = []

    def middle(self, isolation: Isolation) -> int:
        """Half of the reads start in an empty batch, if the log has one."""
        offsets = range(self.topic.model.start + 1, self.topic.model.end_offset(isolation == 'read_committed'))
        in_empty = [offset for batch in self.stored if not batch.records_in_it for offset in range(batch.base, batch.last + 1)
                    if offset in offsets]
        return self.random.choice(in_empty if in_empty and self.random.random() < 0.5 else offsets)

    def from_start(self, isolation: Isolation, group: str | None) -> Case:
        """A group has had an offset, which has expired."""
        if group:
            self.expiring_commits.append((group, self.topic.name, self.middle(isolation)))
        return make_case(self.client, self.topic, isolation, 'the start', group)

    def from_middle(self, isolation: Isolation, group: str | None) -> Case:
        """A group resumes at its committed offset, with the leader epoch that a consumer would have committed."""
        offset = self.middle(isolation)
        if not group:
            return make_case(self.client, self.topic, isolation, f'offset {offset}', None, offset, offset=offset)
        epochs = [batch.epoch for batch in self.stored if batch.base < offset]
        self.topic.site.commit(group, self.topic.name, offset, epochs[-1] if epochs else -1)
        return make_case(self.client, self.topic, isolation, f'offset {offset}', group, offset)

    def from_timestamp(self, isolation: Isolation, group: str | None) -> Case:
        """The timestamp can be that of a removed, aborted or deleted record."""
        visible = list(self.topic.model.records(isolation == 'read_committed'))
        written = [record for record in self.topic.model.written if record.offset <= visible[-1].offset]
        # The timestamp of a removed record can lead to a marker, whose timestamp the model does not know.
        timestamp = self.random.choice(visible if self.client.delivers_markers else written).timestamp
        first = next(record.offset for record in visible if record.timestamp >= timestamp)
        return make_case(self.client, self.topic, isolation, f'the timestamp before offset {first}', group, first, timestamp=timestamp)

    def cases(self) -> list[Case]:
        starts = self.from_start, self.from_middle, self.from_timestamp
        return [start(isolation, f'{self.client.name}-{self.topic.name}-{start.__name__}-{isolation}' if in_group else None)
                for isolation, start, in_group in itertools.product(self.client.isolation_levels, starts, (False, True))]


def plan(nodes: Nodes, topics: Iterable[Topic], client: Client, seed: int) -> list[Case]:
    planners = [Planner(topic, client, seed) for topic in topics]
    cases = [case for planner in planners for case in planner.cases()]
    nodes.commit_expired_offsets([commit for planner in planners for commit in planner.expiring_commits])
    return cases


def summarize(offsets: Sequence[int]) -> str:
    return f'{len(offsets)} ({", ".join(map(str, offsets[:6]))}{", ..." if len(offsets) > 6 else ""})'


def problems(case: Case, result: Result) -> list[str]:
    found = [f'error: {textwrap.shorten(error, 300)}' for error in list(dict.fromkeys(result.errors))[:2]]
    if result.timed_out:
        found.append(f'timeout before the end offset {case.read.end_offset} (position: {result.position})')
    if result.records != case.expected:
        counts, expected = collections.Counter(result.records), set(case.expected)
        kinds = {'missing': [record.offset for record in case.expected if record not in counts],
                 'unexpected': [record.offset for record in counts if record not in expected],
                 'duplicated': [record.offset for record, count in counts.items() if count > 1]}
        found += [f'{kind} records: {summarize(offsets)}' for kind, offsets in kinds.items() if offsets] or ['records out of order']
    return found

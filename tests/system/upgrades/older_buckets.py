"""The recorded buckets of earlier releases, and the contents that a restore must return."""
import json
import pathlib
from typing import Any

from support import api, inventory
from support.restores import cli

BUCKETS = pathlib.Path(__file__).resolve().parents[1] / 'buckets'
# The recorded offsets must not expire, and the compacted topic must keep its overwritten records.
KEEP_EVERYTHING = ('offsets.retention.minutes=2147483647', 'log.cleaner.min.compaction.lag.ms=9000000000000')


def read_contents(client: api.Connection) -> dict[str, Any]:
    """The records of a read_committed consumer, and the committed offsets."""
    def records(topic: str) -> list[list[Any]]:
        partition = inventory.read_partition(client, topic, 0)
        return [[record.offset, inventory.text(record.key), inventory.text(record.value)] for record in partition.committed()]
    return {'topics': {topic: records(topic) for topic in sorted(inventory.topics(client))},
            'groups': {name: inventory.committed_offsets(client, name) for name in sorted(inventory.groups(client))}}


def waiting_topics(store: pathlib.Path) -> set[str]:
    return {row['topic'] for row in json.loads(cli('-o', 'json', 'storage', 'deletions', '--from', f'file://{store}'))}

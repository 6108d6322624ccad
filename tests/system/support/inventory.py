"""Everything that clients can read of a broker, as values that JSON can hold: to compare what it says at two times."""
import gzip
import struct
from collections.abc import Iterator
from typing import Any, NamedTuple

from support import api, kafka

COMPRESSION, TRANSACTIONAL, CONTROL = 7, 0x10, 0x20
GZIP = 1
ABORT = b'\0\0\0\0'   # the key of a marker: version, type
EARLIEST, LATEST = -2, -1
TOPIC, BROKER, GROUP = 2, 4, 32   # kinds of resources that have settings
SET_BY_USERS = {1, 2, 3, 7, 8}                 # where values come from that are neither defaults nor from files


class Record(NamedTuple):
    offset: int
    key: bytes | None
    value: bytes | None


class Batch(NamedTuple):
    base: int
    last: int
    epoch: int
    checksum: int
    attributes: int
    producer_id: int
    producer_epoch: int
    records_in_it: int
    data: bytes

    def is_control(self) -> bool:
        return bool(self.attributes & CONTROL)

    def records(self) -> Iterator[Record]:
        codec = self.attributes & COMPRESSION
        if codec not in (0, GZIP):
            raise ValueError(f'records of codec {codec} are not read here')
        rows = kafka.Reader(gzip.decompress(self.data) if codec else self.data)

        def field() -> bytes | None:
            size = rows.varint()
            return None if size < 0 else rows.take(size)
        for _ in range(self.records_in_it):
            size = rows.varint()
            end = rows.at + size
            rows.take(1), rows.varint()
            yield Record(self.base + rows.varint(), field(), field())
            rows.at = end


def batches(data: bytes) -> Iterator[Batch]:
    """Those batches of an answer that are whole; a wrong checksum is an error."""
    at = 0
    while at + 61 <= len(data):
        base, length, epoch, _, checksum, attributes, delta = struct.unpack_from('>qiibIhi', data, at)
        end = at + 12 + length
        if end > len(data):
            return
        if kafka.crc32c(data[at + 21:end]) != checksum:
            raise ValueError(f'the batch at offset {base} is damaged')
        producer_id, producer_epoch = struct.unpack_from('>qh', data, at + 43)
        count, = struct.unpack_from('>i', data, at + 57)
        yield Batch(base, base + delta, epoch, checksum, attributes, producer_id, producer_epoch, count, data[at + 61:end])
        at = end


class Partition(NamedTuple):
    start: int
    end: int
    stable: int               # where readers of committed records stop
    batches: list[Batch]
    aborted: list[list[int]]  # producer id, first offset

    def committed(self) -> list[Record]:
        """What readers of committed records are given."""
        found: list[Record] = []
        waiting, dropped = sorted(self.aborted, key=lambda row: row[1]), set()
        for batch in self.batches:
            while waiting and waiting[0][1] <= batch.last:
                dropped.add(waiting.pop(0)[0])
            if batch.is_control():
                if next(batch.records()).key == ABORT:
                    dropped.discard(batch.producer_id)
            elif batch.base < self.stable and not (batch.attributes & TRANSACTIONAL and batch.producer_id in dropped):
                found += [record for record in batch.records() if record.offset >= self.start]
        return found


def offsets(client: api.Connection, topic: str, partition: int, places: list[tuple[int, bool]]) -> list[int]:
    """For each timestamp, or EARLIEST or LATEST, as readers of committed records see it or as all do."""
    questions = [{'replica_id': -1, 'isolation_level': int(is_committed), 'topics': [
        {'name': topic, 'partitions': [{'partition_index': partition, 'timestamp': timestamp}]}]} for timestamp, is_committed in places]
    return [answer['topics'][0]['partitions'][0]['offset'] for answer in client.ask_at_once('list_offsets', 5, questions)]


def fetch(client: api.Connection, topic: str, partition: int, at: int) -> list[dict[str, Any]]:
    """What all readers get, and what those of committed records do."""
    rows = [{'topic': topic, 'partitions': [{'partition': partition, 'fetch_offset': at, 'partition_max_bytes': 1 << 20}]}]
    question = {'replica_id': -1, 'max_wait_ms': 0, 'min_bytes': 0, 'topics': rows}
    answers = client.ask_at_once('fetch', 11, [question | {'isolation_level': level} for level in (0, 1)])
    return [answer['responses'][0]['partitions'][0] for answer in answers]


def read_partition(client: api.Connection, topic: str, partition: int) -> Partition:
    """By a connection to its leader."""
    start, end, stable = offsets(client, topic, partition, [(EARLIEST, False), (LATEST, False), (LATEST, True)])
    found: list[Batch] = []
    aborted: dict[tuple[int, int], None] = {}
    at = start
    while at < end:
        everything, committed = fetch(client, topic, partition, at)
        aborted |= dict.fromkeys((row['producer_id'], row['first_offset']) for row in committed['aborted_transactions'] or [])
        part = [batch for batch in batches(everything['records'] or b'') if batch.last >= at]
        if not part:
            raise ValueError(f'{topic}-{partition}: nothing to read at {at}, though the end is {end}')
        found += part
        at = part[-1].last + 1
    return Partition(start, end, stable, found, [list(row) for row in aborted])


def settings(client: api.Connection, kind: int, name: str) -> dict[str, str | None]:
    """Those that users gave this resource, by name."""
    asked = [{'resource_type': kind, 'resource_name': name, 'configuration_keys': None}]
    rows = client.ask('describe_configs', 3, resources=asked)['results'][0]['configs']
    own = {TOPIC: {1}, BROKER: {2} if name else {3}}.get(kind, SET_BY_USERS)
    return {row['name']: row['value'] for row in rows if row['config_source'] in own}


def topics(client: api.Connection) -> dict[str, dict[str, Any]]:
    """The rows of Metadata, by name."""
    return {row['name']: row for row in client.ask('metadata', 12, topics=None)['topics'] if not row['is_internal']}


def groups(client: api.Connection) -> dict[str, str]:
    """{name: kind}"""
    version = min(5, client.versions()['list_groups'])
    return {row['group_id']: row.get('group_type', 'classic').lower() for row in client.ask('list_groups', version)['groups']}


def committed_offsets(client: api.Connection, group: str) -> dict[str, dict[str, list[Any]]]:
    """{topic: {partition as text: [offset, leader epoch, metadata]}}"""
    rows = client.ask('offset_fetch', 8, groups=[{'group_id': group, 'topics': None}])['groups'][0]['topics']
    return {row['name']: {str(p['partition_index']): [p['committed_offset'], p['committed_leader_epoch'], p['metadata']]
                          for p in row['partitions']} for row in rows}


def share_offsets(client: api.Connection, group: str) -> dict[str, dict[str, int]]:
    rows = client.ask('describe_share_group_offsets', 0, groups=[{'group_id': group, 'topics': None}])['groups'][0]['topics']
    return {row['topic_name']: {str(p['partition_index']): p['start_offset'] for p in row['partitions']} for row in rows}


def quotas(client: api.Connection) -> dict[str, dict[str, float]]:
    rows = client.ask('describe_client_quotas', 1, components=[], strict=False)['entries'] or []
    return {' '.join(sorted(f'{part["entity_type"]}={part["entity_name"]}' for part in row['entity'])):
            {value['key']: value['value'] for value in row['values']} for row in rows}


def transactions(client: api.Connection) -> dict[str, list[Any]]:
    """{transactional id: [producer id, state]}"""
    if 'list_transactions' not in client.versions():
        return {}
    rows = client.ask('list_transactions', 0, state_filters=[], producer_id_filters=[])['transaction_states']
    return {row['transactional_id']: [row['producer_id'], row['transaction_state']] for row in rows}


def text(raw: bytes | None) -> str | None:
    return None if raw is None else raw.decode()


def describe_partition(client: api.Connection, topic: str, index: int, is_compacted: bool) -> dict[str, Any]:
    """Batches by their checksums; of a compacted one the records, since batches are written anew."""
    found = read_partition(client, topic, index)
    row = {'start': found.start, 'end': found.end, 'stable': found.stable, 'aborted': found.aborted}
    if is_compacted:
        return row | {'records': [[record.offset, text(record.key), text(record.value)] for record in found.committed()]}
    return row | {'batches': [[batch.base, batch.last, batch.epoch, batch.checksum] for batch in found.batches],
                  'at times': offsets(client, topic, index, [(when, False) for when in TIMES])}


TIMES = [(1_700_000_000 + hour * 3600) * 1000 for hour in range(0, 8, 2)]   # where records of kafka.record_batch() begin, and later


def describe_topic(client: api.Connection, name: str, row: dict[str, Any]) -> dict[str, Any]:
    own = settings(client, TOPIC, name)
    return {'id': row['topic_id'].hex(), 'settings': own,
            'partitions': [describe_partition(client, name, index, own.get('cleanup.policy') == 'compact')
                           for index in range(len(row['partitions']))]}


def describe_group(client: api.Connection, name: str, kind: str) -> dict[str, Any]:
    offsets = share_offsets(client, name) if kind == 'share' else committed_offsets(client, name)
    return {'kind': kind, 'offsets': offsets, 'settings': settings(client, GROUP, name) if kind != 'classic' else {}}


def everything(client: api.Connection) -> dict[str, Any]:
    """Of a broker that runs alone, as node 1."""
    # Other consumers do not get the empty batches, which must survive an upgrade too.
    client.ask('api_versions', 3, client_software_name='jackdaw', client_software_version='1')
    return {'cluster': client.ask('metadata', 12, topics=[])['cluster_id'],
            'topics': {name: describe_topic(client, name, row) for name, row in sorted(topics(client).items())},
            'groups': {name: describe_group(client, name, kind) for name, kind in sorted(groups(client).items())},
            'broker settings': {name: settings(client, BROKER, name) for name in ('', '1')},
            'quotas': quotas(client)}

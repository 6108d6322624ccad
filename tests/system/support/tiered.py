"""Three nodes with a directory store and short intervals.

    with TieredCluster() as cluster:
        topic = cluster.topic('orders').write_segments(4).write_tail()
        topic.wait_for_offset(EARLIEST_LOCAL, 4 * SEGMENT)
        assert topic.read() == topic.written
"""
import base64
import contextlib
import os
import pathlib
import re
import shutil
import tempfile
import time
import urllib.request
from collections.abc import Iterator, Sequence
from typing import Any, Self

from support import api, kafka
from support.broker import free_port
from support.three_nodes import CONTROLLERS_FROM, NODES, Jackdaws
from support.waiting import wait_for

LATEST, EARLIEST, MAX_TIMESTAMP, EARLIEST_LOCAL, LATEST_TIERED, PENDING_UPLOAD = range(-1, -7, -1)
TOPIC, BROKER = 2, 4   # config resource types
HOUR = 3_600_000
SEGMENT = 10   # records
SETTINGS = ('remote.log.manager.task.interval.ms=100', 'remote.log.manager.task.retry.backoff.ms=50',
            'remote.log.manager.task.retry.backoff.max.ms=200', 'jackdaw.remote.storage.sweep.interval.ms=500',
            'log.retention.check.interval.ms=100', 'log.initial.task.delay.ms=0', 'log.segment.delete.delay.ms=0',
            'auto.leader.rebalance.enable=false', 'jackdaw.remote.storage.orphan.grace.ms=0',
            'jackdaw.remote.storage.restart.grace.ms=0')
ENVIRONMENT = {'AWS_EC2_METADATA_DISABLED': 'true', 'AWS_ACCESS_KEY_ID': 'test', 'AWS_SECRET_ACCESS_KEY': 'test-secret'}
TOPIC_DEFAULTS = {'remote_storage_enable': 'true', 'retention_ms': -1, 'local_retention_ms': HOUR,
                  'segment_ms': HOUR // 2, 'min_insync_replicas': 1}


def set_copy_times(paths: Sequence[pathlib.Path]) -> None:
    """Sets the modification times that a copy of the bucket in this order would have."""
    for i, path in enumerate(paths):
        os.utime(path, (time.time() - 2 * (len(paths) - i),) * 2)


def without_early_timeout(client: api.Connection) -> api.Connection:
    """For a request that is not idempotent: ask() would repeat it while a slow broker still processes it."""
    client.socket.settimeout(40)
    return client


class TieredCluster(Jackdaws):
    """`settings` override SETTINGS and the store's URL. Config keyword arguments have underscores in place of dots."""

    def __init__(self, settings: Sequence[str] = (), **options: Any) -> None:
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix='jackdaw-store-'))
        self.store = self.folder / 'store'
        self.store.mkdir()
        super().__init__((f'jackdaw.remote.storage.url=file://{self.store}', *SETTINGS, *settings), **options)
        self.http_ports = {node: free_port() for node in NODES}
        for node, port in self.http_ports.items():
            self.brokers[node].arguments += ['--override', f'jackdaw.http.listeners=http://127.0.0.1:{port}']
        for process in self.each_process():
            process.environment = dict(ENVIRONMENT)

    def __exit__(self, *_: object) -> None:
        super().__exit__()
        shutil.rmtree(self.folder, ignore_errors=True)

    def client(self, node: int, timeout_s: float = 30) -> api.Connection:
        return api.Connection(self.ports[node], self.hosts[node], timeout_s)

    def request(self, name: str, version: int, **fields: Any) -> Any:
        """Tries the running brokers in turn until one responds without a retriable error, so it finds a leader too."""
        def attempt(client: api.Connection) -> Any:
            try:
                return client.ask(name, version, **fields)
            except api.Refused as error:
                if not error.is_passing():
                    raise
            return None
        return self.ask(attempt)

    def configure(self, kind: int = BROKER, name: str = '', **configs: object) -> None:
        """Sets cluster-wide defaults, unless a resource is given. None deletes a setting."""
        changes = [{'name': key.replace('_', '.'), 'config_operation': int(value is None), 'value': str(value)}
                   for key, value in configs.items()]
        self.request('incremental_alter_configs', 1,
                     resources=[{'resource_type': kind, 'resource_name': name, 'configs': changes}])

    def topic(self, name: str, replicas: Sequence[int] = NODES, **configs: object) -> 'TieredTopic':
        """Creates a topic with one partition, which the first replica leads."""
        entries = [(key.replace('_', '.'), str(value)) for key, value in (TOPIC_DEFAULTS | configs).items()]
        self.ask(lambda client: without_early_timeout(client).create_topic(name, 1, entries, nodes=replicas) or True)
        return TieredTopic(self, name)

    def metric(self, node: int, name: str, topic: str | None = None) -> float:
        """The sum of the matching series."""
        with urllib.request.urlopen(f'http://127.0.0.1:{self.http_ports[node]}/metrics', timeout=30) as response:
            series = re.findall(rf'^{name}(\{{.*\}})? (\S+)', response.read().decode(), re.M)
        return sum(float(value) for labels, value in series if topic is None or f'topic="{topic}"' in labels)

    def root(self) -> pathlib.Path:
        """The cluster's directory in the store. Waits until it exists."""
        return self.store / re.findall(r'verified \(.*key=(\S+)/cluster', self.brokers[1].said('Remote store verified'))[-1]

    def wait_for_claim(self) -> None:
        root = self.root()
        wait_for(lambda: any(root.glob('cluster-owner-*')))

    def wait_for_snapshot(self) -> None:
        wait_for(lambda: any(self.root().glob('metadata/*.snapshot')))

    def wait_for_voter(self, node: int) -> None:
        """Waits until this node's controller has all metadata that is committed now."""
        def quorum() -> Any:
            topics = [{'topic_name': '__cluster_metadata', 'partitions': [{'partition_index': 0}]}]
            return self.request('describe_quorum', 0, topics=topics)['topics'][0]['partitions'][0]

        def has_caught_up() -> bool:
            ends = {voter['replica_id'] % CONTROLLERS_FROM: voter['log_end_offset'] for voter in quorum()['current_voters']}
            return bool(ends[node] >= end)
        end = max(voter['log_end_offset'] for voter in quorum()['current_voters'])
        wait_for(has_caught_up)

    @contextlib.contextmanager
    def store_outage(self) -> Iterator[None]:
        self.root()
        moved = self.store.rename(self.folder / 'unavailable')
        try:
            yield
        finally:
            moved.rename(self.store)


class TieredTopic:
    """Partition 0 of a topic. `written` has the offset and value of each record that this object produced."""

    def __init__(self, cluster: TieredCluster, name: str) -> None:
        self.cluster, self.name = cluster, name
        self.written: list[tuple[int, bytes]] = []
        self.timestamp_ms = int(time.time() * 1000) - 1000 * HOUR   # of the last write_segments() batch
        topic_id = cluster.request('metadata', 12, allow_auto_topic_creation=False,
                                   topics=[{'name': name}])['topics'][0]['topic_id']
        self.id = base64.urlsafe_b64encode(topic_id).decode().rstrip('=')

    def leader(self) -> int:
        return self.cluster.leaders(self.name)[0]

    def configure(self, **configs: object) -> None:
        self.cluster.configure(TOPIC, self.name, **configs)

    def write(self, timestamp_ms: int, value_bytes: int = 100) -> None:
        """Produces SEGMENT records in one batch."""
        values = [f'{self.name}-{len(self.written) + i}'.encode().ljust(value_bytes, b'.') for i in range(SEGMENT)]
        batch = kafka.record_batch(values, timestamp_ms=timestamp_ms)

        def attempt(client: api.Connection) -> int | None:
            without_early_timeout(client).send_produce(self.name, 0, batch)
            _, error, base = client.produce_answer()
            return None if error else base
        self.written += enumerate(values, self.cluster.ask(attempt))

    def write_segments(self, count: int, value_bytes: int = 100) -> Self:
        """Old batches, one hour apart: each starts a segment, and is past the default local retention."""
        for _ in range(count):
            self.timestamp_ms += HOUR
            self.write(self.timestamp_ms, value_bytes)
        return self

    def write_tail(self) -> Self:
        """Current records, which close the last old segment and stay local."""
        self.write(int(time.time() * 1000))
        return self

    def offset(self, timestamp: int) -> int:
        partitions = [{'partition_index': 0, 'timestamp': timestamp}]
        response = self.cluster.request('list_offsets', 11, replica_id=-1, timeout_ms=4000,
                                        topics=[{'name': self.name, 'partitions': partitions}])
        return response['topics'][0]['partitions'][0]['offset']

    def wait_for_offset(self, timestamp: int, expected: int) -> None:
        wait_for(lambda: self.offset(timestamp), expected)

    def read(self) -> list[tuple[int, bytes]]:
        """All records from the log start offset."""
        start, end = self.offset(EARLIEST), self.offset(LATEST)
        records: list[tuple[int, bytes]] = []
        while start < end:
            data = self.cluster.ask(lambda client, at=start: client.fetch(self.name, 0, at)[1] or None)
            records += [record for record in kafka.read_batches(data) if record[0] >= start]
            start = records[-1][0] + 1
        return records

    def delete_records(self, before: int) -> None:
        self.cluster.request('delete_records', 2, timeout_ms=4000,
                             topics=[{'name': self.name, 'partitions': [{'partition_index': 0, 'offset': before}]}])

    def delete(self) -> None:
        self.cluster.request('delete_topics', 5, timeout_ms=4000, topic_names=[self.name])

    def move(self, *replicas: int) -> None:
        """Reassigns the partition, and waits until the first replica leads."""
        self.cluster.request('alter_partition_reassignments', 0, timeout_ms=4000, topics=[
            {'name': self.name, 'partitions': [{'partition_index': 0, 'replicas': list(replicas)}]}])
        wait_for(lambda: self.cluster.request('list_partition_reassignments', 0, timeout_ms=4000, topics=[
            {'name': self.name, 'partition_indexes': [0]}])['topics'], [])
        self.cluster.request('elect_leaders', 2, allowed=['ELECTION_NOT_NEEDED'], election_type=0, timeout_ms=4000,
                             topic_partitions=[{'topic': self.name, 'partitions': [0]}])
        wait_for(self.leader, replicas[0])

    def objects(self, suffix: str = '') -> list[pathlib.Path]:
        """The topic's files in the store, sorted by end offset. Start marks are listed only for the suffix '.start'."""
        # Unlike glob, walk tolerates directories that a broker removes meanwhile.
        return sorted(pathlib.Path(folder, name) for folder, _, names in os.walk(self.cluster.store)
                      for name in names if self.id in folder and name.endswith(suffix)
                      and name.endswith('.start') == (suffix == '.start'))

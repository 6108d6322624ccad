"""Clusters on both sides of a cluster link, with the clients that the link tests need.

    class Example(LinkTest):
        def test_copy(self):
            source, target = self.start(), self.start()
            source.create('orders')
            source.write('orders', numbers(10))
            target.link_to(source)
            self.assert_mirrored(source, target, 'orders')
"""
import base64
import json
import pathlib
import re
import struct
import subprocess
import time
import unittest
import urllib.request
import uuid

from support import api, inventory, kafka
from support.broker import BIN, Broker, free_port
from support.three_nodes import Jackdaws
from support.waiting import wait_for

LINK = 'dc1'
STATES = ('mirroring', 'promoted', 'source_deleted', 'source_recreated', 'source_truncated', 'source_expired', 'invalid_source',
          'recopying')
SETTINGS = ('group.initial.rebalance.delay.ms=0', 'auto.create.topics.enable=false', 'auto.leader.rebalance.enable=false')
AUTHORIZER = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'
TIMEOUT_S = 60


def numbers(first, end=None, prefix=b''):
    return [b'%s%d' % (prefix, number) for number in (range(first) if end is None else range(first, end))]


def now_ms():
    return int(time.time() * 1000)


def new_cluster_id():
    return 'c' + base64.urlsafe_b64encode(uuid.uuid4().bytes).decode()[1:22]


def keyed_batch(records, last_delta=None):
    """A batch of (key, value) pairs. With `last_delta`, it looks as if compaction had removed its last records."""
    def field(data):
        return kafka.varint(-1) if data is None else kafka.varint(len(data)) + data
    bodies = [b'\0\0' + kafka.varint(delta) + field(key) + field(value) + b'\0' for delta, (key, value) in enumerate(records)]
    last_delta = len(records) - 1 if last_delta is None else last_delta
    checked = struct.pack('>hiqqqhii', 0, last_delta, now_ms(), now_ms(), -1, -1, -1, len(records)) + b''.join(map(field, bodies))
    return struct.pack('>qiibI', 0, len(checked) + 9, -1, 2, kafka.crc32c(checked)) + checked


class Site:
    """Requests and commands for one cluster. Subclasses provide `hosts`, `ports`, servers() and each_process()."""

    def connect(self, node):
        return api.Connection(self.ports[node], self.hosts[node])

    def on_any_broker(self, action):
        """Tries each broker until one responds without a retriable error, which also finds leaders and coordinators."""
        deadline = time.monotonic() + TIMEOUT_S
        while True:
            for node in self.ports:
                try:
                    with self.connect(node) as connection:
                        return action(connection)
                except (OSError, api.Refused) as error:
                    if time.monotonic() > deadline or isinstance(error, api.Refused) and not error.is_passing():
                        raise
            time.sleep(0.01)

    def request(self, api_name, version, **fields):
        return self.on_any_broker(lambda connection: connection.ask(api_name, version, **fields))

    def run(self, *arguments, check=True, servers=None):
        done = subprocess.run([BIN / 'jackdaw', '-b', servers or self.servers(), *map(str, arguments)], stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=2 * TIMEOUT_S, check=False)
        if check and done.returncode != 0:
            raise AssertionError(f'jackdaw {arguments} exited with {done.returncode}:\n{done.stdout}{done.stderr}')
        return done

    def json(self, *arguments):
        return json.loads(self.run('-o', 'json', *arguments).stdout)

    def server_log(self):
        return ''.join(process.output() for process in self.each_process())

    def create(self, topic, partitions=1, **configs):
        """Config names have underscores in place of dots."""
        entries = [{'name': key.replace('_', '.'), 'value': str(value)} for key, value in configs.items()]
        self.request('create_topics', 5, timeout_ms=30_000, topics=[
            {'name': topic, 'num_partitions': partitions, 'replication_factor': len(self.ports), 'configs': entries}])

    def topics(self):
        return sorted(self.on_any_broker(inventory.topics))

    def partitions(self, topic):
        response = self.request('metadata', 12, allow_auto_topic_creation=False, topics=[{'name': topic}])
        return sorted(response['topics'][0]['partitions'], key=lambda partition: partition['partition_index'])

    def config(self, topic, key):
        resources = [{'resource_type': inventory.TOPIC, 'resource_name': topic, 'configuration_keys': [key]}]
        return self.request('describe_configs', 3, resources=resources)['results'][0]['configs'][0]['value']

    def produce(self, topic, batch, partition=0, transactional_id=None, allowed=()):
        """The partition's entry in the response."""
        data = [{'name': topic, 'partition_data': [{'index': partition, 'records': batch}]}]
        response = self.request('produce', 9, allowed=allowed, transactional_id=transactional_id, acks=-1, timeout_ms=20_000,
                                topic_data=data)
        return response['responses'][0]['partition_responses'][0]

    def write(self, topic, values, partition=0, timestamp_ms=None):
        """Produces one batch and returns its base offset."""
        return self.produce(topic, kafka.record_batch(values, timestamp_ms=timestamp_ms or now_ms()), partition)['base_offset']

    def is_read_only(self, topic):
        """Writes a record unless the topic rejects it with the retriable error of a mirror."""
        batch = kafka.record_batch([b'probe'], timestamp_ms=now_ms())
        return self.produce(topic, batch, allowed=['NOT_ENOUGH_REPLICAS'])['error_code'] != 0

    def log(self, topic, partition=0):
        """The offsets, batches and aborted transactions that consumers see."""
        def read_from_leader(_):
            leader = self.partitions(topic)[partition]['leader_id']
            with self.connect(leader) as connection:
                return inventory.read_partition(connection, topic, partition)
        return self.on_any_broker(read_from_leader)

    def values(self, topic, partition=0):
        """What a read_committed consumer reads."""
        return [record.value for record in self.log(topic, partition).committed()]

    def offset(self, topic, timestamp=inventory.LATEST, partition=0):
        return self.on_any_broker(lambda connection: inventory.offsets(connection, topic, partition, [(timestamp, False)]))[0]

    def bounds(self, topic, partition=0):
        return self.offset(topic, inventory.EARLIEST, partition), self.offset(topic, inventory.LATEST, partition)

    def delete_records(self, topic, before):
        self.request('delete_records', 2, timeout_ms=20_000,
                     topics=[{'name': topic, 'partitions': [{'partition_index': 0, 'offset': before}]}])

    def end_of_epoch(self, topic, epoch):
        """(epoch, end offset) from OffsetForLeaderEpoch, as a consumer validates its position."""
        entry = {'partition': 0, 'leader_epoch': epoch, 'current_leader_epoch': self.partitions(topic)[0]['leader_epoch']}
        response = self.request('offset_for_leader_epoch', 4, replica_id=-1, topics=[{'topic': topic, 'partitions': [entry]}])
        found = response['topics'][0]['partitions'][0]
        return found['leader_epoch'], found['end_offset']

    def commit(self, group, topic, offset, epoch=-1, metadata=''):
        entry = {'partition_index': 0, 'committed_offset': offset, 'committed_leader_epoch': epoch, 'committed_metadata': metadata}
        self.request('offset_commit', 8, group_id=group, topics=[{'name': topic, 'partitions': [entry]}])

    def committed_entry(self, group, topic, partition=0):
        """[offset, leader epoch, metadata], or None."""
        offsets = self.on_any_broker(lambda connection: inventory.committed_offsets(connection, group))
        return offsets.get(topic, {}).get(str(partition))

    def committed(self, group, topic, partition=0):
        entry = self.committed_entry(group, topic, partition)
        return entry and entry[0]

    def link_to(self, source, *options, check=True):
        defaults = () if '--sync-interval' in options else ('--sync-interval', '100ms')
        return self.run('link', 'create', LINK, '--from', source if isinstance(source, str) else source.servers(), *defaults, *options,
                        check=check)

    def link(self, command, *options, check=True):
        return self.run('link', command, LINK, *options, check=check)

    def promote(self, *options, topics='.*', fence=False, check=True):
        """Without a fence by default, because most sources of the tests have no authorizer."""
        return self.link('promote', '--topics', topics, '--quiet-period', '100ms', '--execute', *([] if fence else ['--no-fence']),
                         *options, check=check)

    def link_status(self):
        return self.request('describe_cluster_links', 0, name=LINK, detail=2)

    def mirror(self, topic):
        """The topic's entry in DescribeClusterLinks, or {}."""
        return next((mirror for mirror in self.link_status()['mirrors'] if mirror['name'] == topic), {})

    def state(self, topic):
        mirror = self.mirror(topic)
        return STATES[mirror['state']] if mirror else None

    def events(self):
        return self.run('-o', 'json', 'cluster', 'events').stdout

    def quarantined(self, broker, topic='orders', partition=0):
        """{offset: value} of the partition's quarantined records on one broker."""
        segments = [segment for orphan in self.json('log', 'orphans', broker.data) if f'{topic}-{partition}' in orphan['path']
                    for segment in pathlib.Path(orphan['path']).glob('*.log')]
        return {record.offset: record.value for segment in segments for batch in inventory.batches(segment.read_bytes())
                if not batch.is_control() for record in batch.records()}


class OneNode(Site):
    def __init__(self, settings=(), port=None):
        self.http_port = free_port()
        self.broker = Broker((f'jackdaw.cluster.id={new_cluster_id()}', f'jackdaw.http.listeners=http://127.0.0.1:{self.http_port}',
                              *SETTINGS, *settings), port=port)
        self.hosts, self.ports = {1: '127.0.0.1'}, {1: self.broker.port}

    def __enter__(self):
        self.broker.start()
        return self

    def __exit__(self, *_):
        self.broker.__exit__()

    def servers(self):
        return f'127.0.0.1:{self.broker.port}'

    def each_process(self):
        return [self.broker]

    def stop(self):
        if (status := self.broker.stop()) != 0:
            raise AssertionError(f'jackdawd exited with {status}:\n{self.server_log()[-3000:]}')

    def restart(self):
        self.stop()
        self.broker.start()

    def metrics(self):
        with urllib.request.urlopen(f'http://127.0.0.1:{self.http_port}/metrics', timeout=30) as response:
            return response.read().decode()

    def metric(self, name, label=''):
        """The sum of the series that contain `label`, or None."""
        series = [float(value) for labels, value in re.findall(rf'^{name}(\{{.*\}})? (\S+)', self.metrics(), re.M) if label in labels]
        return sum(series) if series else None


class ThreeNodes(Site, Jackdaws):
    def __init__(self, settings=(), **options):
        super().__init__((f'jackdaw.cluster.id={new_cluster_id()}', *SETTINGS, *settings), **options)


class Producer:
    """An idempotent or transactional producer that sends one batch at a time. Set `site` to move it to another cluster."""

    def __init__(self, site, transactional_id=None):
        self.site, self.transactional_id, self.sequences, self.last_batch = site, transactional_id, {}, None
        response = site.request('init_producer_id', 1, transactional_id=transactional_id, transaction_timeout_ms=600_000)
        self.id, self.epoch = response['producer_id'], response['producer_epoch']

    def send(self, topic, values, partition=0):
        """Returns the base offset."""
        if self.transactional_id:
            self.site.request('add_partitions_to_txn', 3, v3_and_below_transactional_id=self.transactional_id,
                              v3_and_below_producer_id=self.id, v3_and_below_producer_epoch=self.epoch,
                              v3_and_below_topics=[{'name': topic, 'partitions': [partition]}])
        sequence = self.sequences.get((topic, partition), 0)
        self.sequences[topic, partition] = sequence + len(values)
        self.last_batch = kafka.record_batch(values, self.id, self.epoch, sequence, now_ms(),
                                             kafka.TRANSACTIONAL if self.transactional_id else 0)
        return self.site.produce(topic, self.last_batch, partition, self.transactional_id)['base_offset']

    def end(self, is_committed):
        self.site.request('end_txn', 3, transactional_id=self.transactional_id, producer_id=self.id, producer_epoch=self.epoch,
                          committed=is_committed)

    def transact(self, topic, values, is_committed=True):
        """Returns when the marker is in the log."""
        base = self.send(topic, values)
        self.end(is_committed)
        wait_for(lambda: self.site.offset(topic) > base + len(values))


class LinkTest(unittest.TestCase):
    maxDiff = 2000

    def start(self, *settings, port=None):
        """A new one-node cluster, which runs until the test ends."""
        return self.enterContext(OneNode(settings, port))

    def linked(self, *options, records=10):
        """(source, target), with that many records of `orders` mirrored."""
        source, target = self.start(), self.start()
        source.create('orders')
        source.write('orders', numbers(records))
        target.link_to(source, *options)
        self.assert_mirrored(source, target, 'orders')
        return source, target

    def wait_for(self, target, probe, expected=True):
        """A failure includes the link's state and the end of the server log."""
        try:
            wait_for(probe, expected, TIMEOUT_S)
        except (AssertionError, api.Refused, OSError) as error:
            described = target.link('describe', '--timeout', '5s', check=False)
            raise AssertionError(f'{error}\n{described.stdout}{described.stderr}{target.server_log()[-1500:]}') from None

    def assert_mirrored(self, source, target, topic, partition=0):
        """Compares offsets, leader epochs, checksums, records and aborted transactions."""
        self.wait_for(target, lambda: target.bounds(topic, partition), source.bounds(topic, partition))
        self.assertEqual(target.log(topic, partition), source.log(topic, partition))

    def assert_epochs_are_valid(self, source, target, topic):
        """A consumer that brings any of the source's leader epochs along can validate its position at the target."""
        self.assertGreaterEqual(target.partitions(topic)[0]['leader_epoch'], source.partitions(topic)[0]['leader_epoch'])
        for epoch in {batch.epoch for batch in source.log(topic).batches}:
            self.assertEqual(target.end_of_epoch(topic, epoch), source.end_of_epoch(topic, epoch))

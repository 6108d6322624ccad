#!/usr/bin/env python3
"""Every kind of reader gets remote records, also from a slow, failing or corrupt store."""
import contextlib
import subprocess
import threading
import time
import unittest

from support import api, kafka
from support.broker import BIN, free_port
from support.console import Api
from support.mock_s3 import BUCKET, MockS3
from support.tiered import EARLIEST_LOCAL, HOUR, MAX_TIMESTAMP, SEGMENT, TieredCluster
from support.waiting import wait_for

GROUP = 32   # config resource type
STORAGE_ERROR = 'KAFKA_STORAGE_ERROR'


class GatedS3(MockS3):
    def __init__(self):
        super().__init__()
        self.gate = threading.Event()
        self.gate.set()

    def begin(self, operation, key, headers):
        fault = super().begin(operation, key, headers)
        if operation == 'get' and key.endswith('.log'):
            self.gate.wait()
        return fault

    @contextlib.contextmanager
    def stalled(self):
        self.gate.clear()
        try:
            yield
        finally:
            self.gate.set()

    def downloads(self, topic):
        return sum(operation == 'get' and topic.id in key and key.endswith('.log') for operation, key, _ in list(self.requests))


def fetch_request(*positions, **fields):
    topics = [{'topic': topic.name, 'partitions': [{'partition': 0, 'fetch_offset': at, 'partition_max_bytes': 1 << 20}]}
              for topic, at in positions]
    return {'replica_id': -1, 'max_wait_ms': 0, 'min_bytes': 0, 'topics': topics, **fields}


def records_of(response):
    return [record for topic in response['responses'] for record in kafka.read_batches(topic['partitions'][0]['records'] or b'')]


class Reads(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.s3 = cls.enterClassContext(GatedS3())
        cls.cluster = TieredCluster([f'jackdaw.remote.storage.url=s3://{BUCKET}', 'remote.fetch.max.wait.ms=100',
                                     'errors.deadletterqueue.auto.create.topics.enable=true', 'log.cleaner.backoff.ms=100'])
        for process in cls.cluster.each_process():
            process.environment = dict(cls.s3.environment)
        port = free_port()
        cls.cluster.brokers[2].arguments += ['--override', f'jackdaw.console.listeners=http://127.0.0.1:{port}']
        cls.console = Api(port)
        cls.enterClassContext(cls.cluster)

    def setUp(self):
        self.client = self.enterContext(self.cluster.client(1))

    def remote_topic(self, name, segments=2):
        topic = self.cluster.topic(name).write_segments(segments).write_tail()
        topic.wait_for_offset(EARLIEST_LOCAL, segments * SEGMENT)
        return topic

    def fetch(self, *positions, allowed=(), **fields):
        return self.client.ask('fetch', 12, allowed, **fetch_request(*positions, **fields))

    def set_for_test(self, name, value):
        def current():
            resource = {'resource_type': 4, 'resource_name': '1', 'configuration_keys': [name]}
            return self.client.ask('describe_configs', 4, resources=[resource])['results'][0]['configs'][0]['value']

        def configure(to):
            self.cluster.configure(**{name: to})
            wait_for(lambda: current() == str(value), to is not None)
        configure(value)
        self.addCleanup(configure, None)

    def consume(self, name):
        command = [BIN / 'jackdaw', '-b', self.cluster.servers(), 'consume', name, '--from-beginning', '--until', 'end']
        return subprocess.run(command, capture_output=True, timeout=60, check=False).stdout.split()

    def test_a_download_outlives_its_fetch_and_never_delays_local_records(self):
        remote, local = self.remote_topic('slow'), self.cluster.topic('local').write_tail()
        with self.s3.stalled():
            wait_for(lambda: (records_of(self.fetch((remote, 0))), self.s3.downloads(remote)), ([], 1))
            self.set_for_test('remote.fetch.max.wait.ms', HOUR)
            self.assertEqual(records_of(self.fetch((remote, 0), (local, 0))), local.written)
            for epoch in (-1, 0):   # without and with a fetch session
                self.client.send_request('fetch', 12, **fetch_request((remote, 0), (local, len(local.written)), session_epoch=epoch))
                local.write_tail()
                response = self.client.take_answer('fetch', 12)
                self.assertEqual(records_of(response), local.written[-SEGMENT:])
            self.client.send_request('fetch', 12, **fetch_request((local, len(local.written)),
                                                                  session_id=response['session_id'], session_epoch=1))
        self.assertEqual(records_of(self.client.take_answer('fetch', 12)), remote.written[:SEGMENT])
        self.assertEqual(self.s3.downloads(remote), 1)

    def test_one_fetch_downloads_in_parallel_and_respects_max_bytes(self):
        topics = [self.remote_topic(f'parallel-{n}', 1) for n in range(3)]
        positions = [(topic, 0) for topic in topics]
        with self.s3.stalled():
            wait_for(lambda: self.fetch(*positions) and [self.s3.downloads(topic) for topic in topics], [1, 1, 1])
        wait_for(lambda: len(records_of(self.fetch(*positions))), 3 * SEGMENT)
        self.assertEqual(records_of(self.fetch(*positions, max_bytes=1)), topics[0].written[:SEGMENT])
        self.assertEqual(len(records_of(self.fetch(*positions, max_bytes=3000))), 2 * SEGMENT)

    def test_failures_are_retriable_and_corrupt_objects_are_never_served(self):
        topic = self.remote_topic('broken', 3)
        original = dict(self.s3.objects)
        corrupt, missing, denied = sorted(key for key in original if topic.id in key and key.endswith('.log'))
        self.s3.objects[corrupt] = original[corrupt][:7] + b'\1' + original[corrupt][8:]   # outside the batch's own CRC
        del self.s3.objects[missing]
        self.s3.choose_fault = lambda _, key: 'AccessDenied' if key == denied else None

        def errors(at):
            started = time.monotonic()
            response = self.fetch((topic, at), allowed=[STORAGE_ERROR])
            self.assertGreater(time.monotonic() - started, 0.05, 'a client would retry in a hot loop')
            self.assertEqual(records_of(response), [])
            return api.errors(response)
        for segment in range(3):
            wait_for(lambda at=segment * SEGMENT: errors(at), {STORAGE_ERROR})
        self.cluster.brokers[1].said(f'Remote object is corrupt.*{corrupt}', f'Remote object is missing.*{missing}',
                                     f'Remote read failed.*{denied}')
        self.assertGreaterEqual(self.cluster.metric(1, 'jackdaw_remote_corrupt_objects_total'), 2)
        self.s3.choose_fault = lambda *_: None
        self.s3.objects.update({key: original[key] for key in (corrupt, missing)})
        self.assertEqual(self.consume(topic.name), [value for _, value in topic.written])

    def test_list_offsets_searches_manifests_and_times_out(self):
        topic = self.cluster.topic('times').write_segments(40)
        topic.wait_for_offset(EARLIEST_LOCAL, 40 * SEGMENT)
        with self.s3.stalled(), self.assertRaisesRegex(api.Refused, 'REQUEST_TIMED_OUT'):
            self.client.ask('list_offsets', 10, replica_id=-1, timeout_ms=50,
                            topics=[{'name': topic.name, 'partitions': [{'partition_index': 0, 'timestamp': 0}]}])
        topic.delete_records(3)
        times = (0, topic.timestamp_ms - 30 * HOUR - 1, MAX_TIMESTAMP, topic.timestamp_ms + 1)
        self.assertEqual([topic.offset(at) for at in times], [3, 9 * SEGMENT, 39 * SEGMENT, -1])
        self.assertEqual(self.s3.downloads(topic), 3)

    def test_reads_cross_the_gaps_of_a_formerly_compacted_topic(self):
        topic = self.cluster.topic('gaps', [1], remote_storage_enable='false', cleanup_policy='compact', min_cleanable_dirty_ratio=0)
        topic.offset(EARLIEST_LOCAL)   # waits for the leader
        for hour, key in enumerate((b'a', b'b', b'b', b'c', b'c', b'd')):
            self.client.send_produce(topic.name, 0, kafka.record_batch([key], key=key, timestamp_ms=topic.timestamp_ms + hour * HOUR))
            self.assertEqual(self.client.produce_answer()[1], 0)
        expected = [(0, b'a'), (2, b'b'), (4, b'c'), (5, b'd')]
        wait_for(topic.read, expected)
        topic.configure(cleanup_policy='delete', remote_storage_enable='true')
        topic.wait_for_offset(EARLIEST_LOCAL, 6)
        self.assertEqual(topic.read(), expected)
        self.assertEqual(records_of(self.fetch((topic, 3), max_bytes=1)), [(4, b'c')])

    def test_the_quota_delays_only_remote_records(self):
        topic = self.remote_topic('throttled')
        self.set_for_test('remote.log.manager.fetch.max.bytes.per.second', 1)
        self.assertEqual([records_of(self.fetch((topic, 0))) for _ in range(3)], [[]] * 3)
        self.assertEqual(records_of(self.fetch((topic, 2 * SEGMENT))), topic.written[-SEGMENT:])
        self.cluster.configure(remote_log_manager_fetch_max_bytes_per_second=None)
        self.assertEqual(topic.read(), topic.written)

    def test_only_browsing_records_causes_downloads(self):
        topic = self.remote_topic('browsed')
        self.cluster.ask(lambda client: client.commit_offset('lagging', topic.name, 0, 1) or True)
        for path in ('/topics', f'/topics/{topic.name}', '/groups', '/groups/lagging'):
            self.console.get(path)
        self.cluster.metric(1, 'jackdaw_remote_cache_bytes')
        with self.assertRaisesRegex(api.Refused, 'OFFSET_MOVED_TO_TIERED_STORAGE'):
            self.fetch((topic, 0), replica_id=2)
        self.assertEqual(self.s3.downloads(topic), 0)
        values = [value.decode() for _, value in topic.written]
        self.assertEqual(self.console.get(f'/topics/{topic.name}/records/0/3')['value'], values[3])
        page = self.console.get(f'/topics/{topic.name}/records', limit=100)
        self.assertEqual([record['value'] for record in page['items']], values[::-1])

    def test_time_lag_covers_records_that_the_leader_never_had_locally(self):
        topic = self.cluster.topic('behind', [2]).write_segments(2).write_tail()
        topic.wait_for_offset(EARLIEST_LOCAL, 2 * SEGMENT)
        topic.move(1)
        self.cluster.ask(lambda client: client.commit_offset('behind', topic.name, 0, 1) or True)
        wait_for(lambda: self.cluster.metric(1, 'jackdaw_consumergroup_lag_seconds', topic.name) > 990 * 3600)
        self.assertEqual(self.s3.downloads(topic), 0)

    def test_a_share_group_starts_by_time_and_copies_remote_dead_letters(self):
        topic = self.remote_topic('shared')
        self.cluster.configure(GROUP, 'workers', share_auto_offset_reset='by_duration:PT998H30M',
                               errors_deadletterqueue_topic_name='dlq.workers', errors_deadletterqueue_copy_record_enable='true')
        expected = [value for _, value in topic.written[SEGMENT:]]
        output = subprocess.run(['kafka-console-share-consumer', '--bootstrap-server', self.cluster.servers(), '--topic', topic.name,
                                 '--group', 'workers', '--reject', '--max-messages', str(len(expected))],
                                executable=BIN / 'jackdaw', capture_output=True, timeout=60, check=True).stdout
        self.assertEqual(output.split(), expected)
        wait_for(lambda: sorted(self.consume('dlq.workers')), expected)


class WrongStore(unittest.TestCase):
    def test_an_empty_mount_point_is_not_reported_as_lost_objects(self):
        with TieredCluster(['remote.fetch.max.wait.ms=50']) as cluster:
            topic = cluster.topic('intact', [1]).write_segments(1)
            topic.wait_for_offset(EARLIEST_LOCAL, SEGMENT)
            wait_for((cluster.brokers[1].data / 'intact-0' / f'{0:020}.log').exists, False)
            cluster.kill(1)
            (cluster.folder / 'empty').mkdir()
            cluster.brokers[1].arguments += ['--override', f'jackdaw.remote.storage.url=file://{cluster.folder}/empty']
            cluster.launch(1)
            topic.wait_for_offset(EARLIEST_LOCAL, SEGMENT)
            wait_for(lambda: api.errors(cluster.request('fetch', 12, allowed=[STORAGE_ERROR], **fetch_request((topic, 0)))),
                     {STORAGE_ERROR})
            self.assertNotIn('Remote object is missing', cluster.brokers[1].said('Remote read failed'))


if __name__ == '__main__':
    unittest.main()

"""Three nodes on an S3 server that fails in the ways that real ones do."""
import collections
import itertools
import time
import unittest

from support import kafka
from support.broker import Broker
from support.mock_s3 import KEY_ID, SECRET, TOKEN, MockS3
from s3_cluster import PREFIX, s3_cluster
from support.tiered import BROKER, EARLIEST_LOCAL, LATEST_TIERED, SEGMENT
from support.waiting import wait_for

FAULTS = {'put': ['SlowDown', 'flip', 'lost_response', 'error_in_200'], 'get': ['cut', 'error_in_200', 'SlowDown', 'chunked'],
          'list': ['invalid_xml', 'empty_page'], 'delete_many': ['key_error'], 'delete': ['lost_response']}


class TieredS3(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.s3 = cls.enterClassContext(MockS3(latency_s=0.005))
        # No request times out, so only a shutdown can end a stalled one.
        settings = ['request.timeout.ms=3600000', f'access.key.id={KEY_ID}', f'secret.access.key={SECRET}', f'session.token={TOKEN}']
        cls.cluster = cls.enterClassContext(s3_cluster(cls.s3.environment, [PREFIX + setting for setting in settings]))

    def setUp(self):
        self.s3.choose_fault = lambda *_: None

    def objects_of(self, topic):
        return [key for key in list(self.s3.objects) if topic.id in key]

    def test_records_survive_faults_in_every_other_request(self):
        faults, counts = {name: itertools.cycle(kinds) for name, kinds in FAULTS.items()}, collections.defaultdict(itertools.count)
        self.s3.choose_fault = lambda operation, key: None if next(counts[operation, key]) % 2 else next(faults[operation])
        topic = self.cluster.topic('faults').write_segments(4, value_bytes=30_000).write_tail()
        topic.wait_for_offset(EARLIEST_LOCAL, 4 * SEGMENT)
        self.assertTrue(topic.read() == topic.written)
        self.assertTrue(self.objects_of(topic))
        topic.delete()
        wait_for(lambda: self.objects_of(topic), [])

    def test_backup_uploads_share_the_marker_check(self):
        def count(operation, suffix):
            return sum(name == operation and key.endswith(suffix) for name, key, _ in list(s3.requests))
        s3, partitions = self.enterContext(MockS3()), 60
        cluster = self.enterContext(s3_cluster(s3.environment, [
            PREFIX + 'snapshot.interval.ms=2000', PREFIX + 'sweep.interval.ms=3600000', 'jackdaw.log.remote.backup=all']))
        cluster.ask(lambda client: client.create_topic('light', partitions, nodes=[1]) or True)
        for uploads in partitions, 2 * partitions:   # the first round also lists each backup
            before = count('get', '/cluster')
            batch = kafka.record_batch([b'v'], timestamp_ms=int(time.time() * 1000))
            cluster.request('produce', 7, acks=1, timeout_ms=4000, topic_data=[
                {'name': 'light', 'partition_data': [{'index': index, 'records': batch} for index in range(partitions)]}])
            wait_for(lambda uploads=uploads: count('put', '.index') >= uploads)
        self.assertLess(count('get', '/cluster') - before, partitions // 2)

    def test_secrets_reach_neither_logs_nor_describe_configs(self):
        topic = self.cluster.topic('denied')
        self.s3.choose_fault = lambda operation, key: 'AccessDenied' if operation == 'put' and topic.id in key else None
        topic.write_segments(1).write_tail()
        log = self.cluster.brokers[1].said(r'AccessDenied.*\[hidden\].*s3:PutObject')
        self.assertEqual(topic.offset(LATEST_TIERED), -1)
        with self.cluster.client(1) as client:
            configs = repr(client.ask('describe_configs', 4, include_synonyms=True,
                                      resources=[{'resource_type': BROKER, 'resource_name': '1', 'configuration_keys': None}]))
        self.assertIn(PREFIX + 'secret.access.key', configs)
        for secret in (KEY_ID, SECRET, TOKEN):
            self.assertNotIn(secret, log + configs)
            self.assertFalse([key for key, content in list(self.s3.objects.items()) if secret.encode() in content])
        self.setUp()
        topic.wait_for_offset(EARLIEST_LOCAL, SEGMENT)

    def test_shutdown_and_startup_do_not_wait_for_the_store(self):
        topic = self.cluster.topic('stalled', replicas=[3])
        self.s3.choose_fault = lambda operation, key: 'stall' if operation == 'put' and topic.id in key else None
        topic.write_segments(1).write_tail()
        wait_for(lambda: any(topic.id in key for _, key, _ in self.s3.requests))
        self.assertEqual(self.cluster.brokers[3].stop(), 0)
        self.s3.choose_fault = lambda *_: 'SlowDown'
        self.cluster.brokers[3].start()
        self.assertEqual(topic.write_tail().read(), topic.written)
        self.setUp()
        topic.wait_for_offset(EARLIEST_LOCAL, SEGMENT)
        self.assertEqual(topic.read(), topic.written)

    def test_invalid_settings_fail_startup(self):
        broker = Broker([PREFIX + 'url=s3://tiered', PREFIX + 'region=eu west'], environment=self.s3.environment)
        self.addCleanup(broker.__exit__)
        self.assertIn(f'Invalid value for {PREFIX}region', broker.refusal()[1])
        plugin = ['remote.log.storage.system.enable=true', 'rsm.config.storage.s3.bucket.name=tiered',
                  'rsm.config.storage.s3.region=eu west']
        broker = Broker(plugin, environment=self.s3.environment)
        self.addCleanup(broker.__exit__)
        self.assertIn(f'Invalid value for {PREFIX}region', broker.refusal()[1])


if __name__ == '__main__':
    unittest.main()

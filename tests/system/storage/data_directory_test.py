#!/usr/bin/env python3
"""A data directory belongs to one node of one cluster and to one process at a time; a refusal says what to do."""
import pathlib
import shutil
import tempfile
import time
import unittest

from support import api, kafka
from support.broker import Broker


class DataDirectory(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix='jackdaw-test-'))
        self.addCleanup(shutil.rmtree, self.folder, ignore_errors=True)
        self.data = self.folder / 'data'

    def broker(self, *overrides, **more):
        broker = Broker(overrides, data=self.data, **more)
        self.addCleanup(broker.__exit__)
        return broker

    def filled(self):
        broker = self.broker().start()
        with broker.client() as client:
            client.create_topic('kept', 1)
            client.produce('kept', 0, [b'one', b'two'])
        return broker

    def import_log_start_offset(self):
        self.assertEqual(self.filled().stop(), 0)
        (self.data / 'log-start-offset-checkpoint').write_text('0\n1\nkept 0 1\n')   # as Kafka writes it
        (self.data / 'log-start-offset-checkpoint-topics').unlink(missing_ok=True)

    def recreate_topic(self, broker):
        with broker.client() as client, api.Connection(broker.port) as admin:
            self.assertEqual(client.list_offset('kept', 0, -2), 1)
            admin.ask('delete_topics', 5, timeout_ms=10_000, topic_names=['kept'])
            admin.ask('create_topics', 5, timeout_ms=10_000, topics=[{'name': 'kept', 'num_partitions': 1, 'replication_factor': 1}])

    def assert_new_records_survive_a_crash(self, broker):
        with broker.client() as client:
            client.produce('kept', 0, [b'new', b'newer'])
        broker.kill()
        with broker.start().client() as client:
            self.assertEqual(client.list_offset('kept', 0, -2), 0)
            self.assertEqual(list(client.read('kept', 0, 0, 2)), [(0, b'new'), (1, b'newer')])

    def test_log_start_offset_without_a_topic_id_does_not_outlive_its_topic(self):
        self.import_log_start_offset()
        broker = self.broker().start()
        self.recreate_topic(broker)
        self.assert_new_records_survive_a_crash(broker)

    def test_orphan_of_an_earlier_topic_does_not_keep_the_log_start_offset_without_an_id(self):
        self.import_log_start_offset()
        orphan = self.data / f'kept-0.unknown-topic.{int(time.time() * 1000)}-orphan'
        shutil.copytree(self.data / 'kept-0', orphan)
        (orphan / 'partition.metadata').write_text('version: 0\ntopic_id: 3Db5QLSqSZieL3rJBUUegA')
        broker = self.broker().start()
        self.recreate_topic(broker)
        self.assert_new_records_survive_a_crash(broker)

    def test_log_of_an_earlier_topic_does_not_take_the_log_start_offset_of_another_partition(self):
        for current, stale in (0, 1), (1, 0):   # either can be listed first
            with self.subTest(current=current):
                self.data = self.folder / f'data{current}'
                broker = self.broker().start()
                with broker.client() as client:
                    client.create_topic('kept', 2)
                    for partition in current, stale:
                        client.produce('kept', partition, [b'deleted', b'kept'])
                self.assertEqual(broker.stop(), 0)
                (self.data / f'kept-{stale}/partition.metadata').write_text('version: 0\ntopic_id: 3Db5QLSqSZieL3rJBUUegA')
                (self.data / 'log-start-offset-checkpoint').write_text('0\n2\nkept 0 1\nkept 1 1\n')
                (self.data / 'log-start-offset-checkpoint-topics').unlink(missing_ok=True)
                for _ in range(2):
                    with broker.start().client() as client:
                        self.assertEqual(client.list_offset('kept', current, -2), 1)
                    broker.kill()

    def test_log_is_not_created_until_the_log_start_offset_without_an_id_is_replaced(self):
        self.import_log_start_offset()
        obstacle = self.data / 'log-start-offset-checkpoint.tmp'
        obstacle.mkdir()
        broker = self.broker().start()
        self.recreate_topic(broker)
        with broker.client() as client:
            client.send_produce('kept', 0, kafka.record_batch([b'early'], timestamp_ms=int(time.time() * 1000)))
            self.assertNotEqual(client.produce_answer()[1], 0)
        broker.said('still has the log start offset of an earlier log')
        obstacle.rmdir()
        deadline = time.monotonic() + 20
        while not (self.data / 'log-start-offset-checkpoint-topics').exists():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.02)
        self.assert_new_records_survive_a_crash(broker)

    def kept(self, broker):
        with broker.client() as client:
            return [value for _, value in client.read('kept', 0, 0, client.list_offset('kept', 0))]

    def assert_refused(self, broker, *parts):
        status, output = broker.refusal()
        self.assertNotEqual(status, 0, output)
        self.assertIn(str(self.data), output)
        for part in parts:
            self.assertIn(part, output)

    def test_an_empty_directory_is_formatted_as_kafka_would(self):
        self.filled().stop()
        meta = dict(line.split('=', 1) for line in (self.data / 'meta.properties').read_text().splitlines()
                    if not line.startswith('#'))
        self.assertEqual(meta['version'], '1')
        self.assertEqual(meta['node.id'], '1')
        self.assertEqual(len(meta['cluster.id']), 22)
        self.assertTrue((self.data / 'kept-0' / '00000000000000000000.log').exists())

    def test_records_survive_a_restart(self):
        self.assertEqual(self.filled().stop(), 0)
        self.assertEqual(self.kept(self.broker().start()), [b'one', b'two'])

    def test_the_cluster_id_survives_a_restart(self):
        ids = []
        for _ in range(2):
            with self.broker() as broker, broker.client() as client:
                client.metadata()
                ids.append(client.cluster_id)
                broker.stop()
        self.assertEqual(ids[0], ids[1])

    def test_the_directory_of_another_node_is_refused(self):
        self.filled().stop()
        self.assert_refused(self.broker('node.id=2'), 'node 1', 'node 2', 'log.dirs')
        self.assertEqual(self.kept(self.broker().start()), [b'one', b'two'])

    def test_the_directory_of_another_cluster_is_refused(self):
        self.filled().stop()
        self.assert_refused(self.broker(environment={'CLUSTER_ID': '5L6g3nShT-eMCtK--X86sw'}), '5L6g3nShT-eMCtK--X86sw')
        self.assertEqual(self.kept(self.broker().start()), [b'one', b'two'])

    def test_a_directory_that_another_process_holds_is_refused(self):
        first = self.filled()
        self.assert_refused(self.broker())
        self.assertEqual(self.kept(first), [b'one', b'two'])

    def test_one_of_two_that_goes_takes_only_its_partitions_along_and_brings_them_back(self):
        other, away = self.folder / 'other', self.folder / 'away'
        broker = self.broker(f'log.dirs={self.data},{other}').start()
        with broker.client() as client:
            client.create_topic('t', 8)
            for partition in range(8):
                client.produce('t', partition, [b'one'])
            there = {int(path.name[2:]) for path in other.glob('t-*')}
            self.assertTrue(there and len(there) < 8, there)
            other.rename(away)
            end = time.monotonic() + 20
            while any(client.metadata(['t'])[1]['t'][1][partition][1] >= 0 for partition in there):
                self.assertLess(time.monotonic(), end, 'it is not noticed')
                time.sleep(0.05)
            for partition in set(range(8)) - there:
                self.assertEqual(client.produce('t', partition, [b'two']), 1)
            self.assertIsNone(broker.process.poll(), broker.output())
        self.assertEqual(broker.stop(), 0, broker.output())
        away.rename(other)
        broker.start()
        with broker.client() as client:
            while any(leader < 0 for _, leader in client.metadata(['t'])[1]['t'][1].values()):
                self.assertLess(time.monotonic(), end + 20, 'it is not taken up again')
                time.sleep(0.05)
            for partition in range(8):
                kept = [value for _, value in client.read('t', partition, 0, client.list_offset('t', partition))]
                self.assertEqual(kept, [b'one'] if partition in there else [b'one', b'two'])


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""The only replica of a partition loses files, and gets their records from the backup."""
import contextlib
import pathlib
import shutil
import tempfile
import time
import unittest

from support import kafka
from backups import LOCAL, backed_up, fetch_committed, write_transaction
from support.broker import Broker
from support.restores import jackdaw
from support.tiered import EARLIEST, HOUR, LATEST, SETTINGS, TieredCluster
from support.waiting import wait_for

FREQUENT_BACKUPS = ('jackdaw.remote.storage.snapshot.interval.ms=200', f'jackdaw.remote.storage.orphan.grace.ms={HOUR}')


class OnlyReplica(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(TieredCluster((*FREQUENT_BACKUPS, 'log.cleaner.backoff.ms=50')))

    def files(self, topic, pattern):
        return list(pathlib.Path(self.cluster.brokers[3].data).glob(f'{topic.name}-0/{pattern}'))

    def restart_without(self, topic, bases):
        broker = self.cluster.brokers[3]
        broker.stop()
        files = [path for base in bases for path in self.files(topic, f'{base:020}.*')]
        self.assertTrue(files)
        for path in files:
            path.unlink()
        broker.launch()
        return broker

    def test_restores_missing_segments(self):
        topic = self.cluster.topic('missing', replicas=(3,), jackdaw_remote_backup='all', **LOCAL).write_segments(6)
        wait_for(lambda: backed_up(topic), topic.written)
        topic.delete_records(5)
        with self.cluster.store_outage():
            self.restart_without(topic, (0, 10, 30)).said('Remote store check failed')
            self.assertEqual(topic.offset(EARLIEST), 5)
        self.assertEqual(topic.read(), topic.written[5:])
        self.cluster.wait_for()

    def test_restores_an_abort_marker(self):
        topic = self.cluster.topic('marker', replicas=(3,), jackdaw_remote_backup='all', segment_ms=1, **LOCAL)
        topic.write_tail()
        write_transaction(topic, 'marker', False)
        wait_for(lambda: len(self.files(topic, f'{12:020}.log')), 1)
        topic.write_tail()
        wait_for(lambda: [int(path.name[:20]) for path in topic.objects('.index')[-1:]], [22])
        self.restart_without(topic, (0, 10, 11))
        partition = fetch_committed(topic)
        self.assertEqual(list(kafka.read_batches(partition['records'])), topic.written[:10] + [(10, b'marker')])
        self.assertEqual([aborted['first_offset'] for aborted in partition['aborted_transactions']], [10])
        self.cluster.wait_for()

    def test_consumers_retry_until_the_operator_accepts_a_less_compacted_copy(self):
        topic = self.cluster.topic('compacted', replicas=(3,), cleanup_policy='compact', min_cleanable_dirty_ratio=0, **LOCAL)
        for at, key in enumerate((b'old', b'old', b'new')):   # each batch starts a segment
            batch = kafka.record_batch([b'%d' % at], key=key, timestamp_ms=topic.timestamp_ms + at * HOUR)
            self.cluster.request('produce', 7, transactional_id=None, acks=-1, timeout_ms=4000,
                                 topic_data=[{'name': topic.name, 'partition_data': [{'index': 0, 'records': batch}]}])
        expected = [(1, b'1'), (2, b'2')]
        wait_for(topic.read, expected)
        wait_for(lambda: (backed_up(topic) or [])[-2:], expected)
        self.restart_without(topic, (0, 1)).said(r'Corrupt records found \(broker=3 topic=compacted')
        time.sleep(0.5)   # several attempts
        with self.cluster.client(3) as client, self.assertRaisesRegex(kafka.Refused, '56'):   # KAFKA_STORAGE_ERROR
            client.fetch(topic.name, 0, 0)
        discard = ('log', 'discard-corrupt', 'compacted-0', '--broker', '3', '--first', '0', '--last', '1', '--yes')
        restored = jackdaw('-b', self.cluster.servers(), *discard)
        self.assertEqual(restored.returncode, 0, restored.stderr)
        self.assertEqual(topic.read()[-2:], expected)
        self.cluster.wait_for()

    def test_loads_its_last_segments(self):
        for name, bases in ('last', (20,)), ('every', (0, 10, 20)):
            topic = self.cluster.topic(name, replicas=(3,), jackdaw_remote_backup='all', **LOCAL).write_segments(3)
            wait_for(lambda topic=topic: backed_up(topic), topic.written)
            with self.cluster.store_outage():
                broker = self.restart_without(topic, bases)
                broker.said(rf'Failed to load lost records from the backup \(partition={name}-0')
                explained = jackdaw('-b', self.cluster.servers(), 'cluster', 'explain')
                self.assertRegex(explained.stdout, rf'(?s)offline.*{name}:0')
                self.assertIn('recovering from its backup', explained.stdout)
                broker.kill()
            broker.launch()
            self.assertEqual(topic.write_tail().read(), topic.written)
            self.assertEqual(topic.written[-1][0], 39)
            self.cluster.wait_for()

    def test_a_wait_for_the_store_aborts_no_committed_transaction_of_the_surviving_log(self):
        topic = self.cluster.topic('surviving', replicas=(3,), jackdaw_remote_backup='all', segment_ms=1, **LOCAL)
        ids = write_transaction(topic, 'waiting', None)
        wait_for(lambda: len(self.files(topic, f'{1:020}.log')), 1)
        topic.write_tail()
        wait_for(lambda: [int(path.name[:20]) for path in topic.objects('.index')[-1:]], [11])
        with self.cluster.store_outage():
            broker = self.restart_without(topic, (1, 11))
            broker.said(r'Failed to load lost records from the backup \(partition=surviving-0')
            self.cluster.request('end_txn', 1, committed=True, **ids)
            broker.stop()
        broker.launch()
        wait_for(lambda: fetch_committed(topic)['last_stable_offset'] >= 12)
        self.assertFalse(fetch_committed(topic)['aborted_transactions'])
        self.cluster.wait_for()

    def test_a_load_that_crashed_after_its_last_batch_aborts_the_open_transaction(self):
        topic = self.cluster.topic('unmarked', replicas=(3,), jackdaw_remote_backup='all', **LOCAL)
        write_transaction(topic, 'unmarked', None)
        wait_for(lambda: [int(path.name[:20]) for path in topic.objects('.index')], [1])
        broker = self.cluster.brokers[3]
        broker.stop()
        [directory] = pathlib.Path(broker.data).rglob('unmarked-0')
        (directory / f'{2**63 - 1:020}.removal-checkpoint.cleaned').write_text('0\n1\n1\n3\n0\n')   # as during the load
        broker.launch()
        topic.wait_for_offset(LATEST, 2)
        self.assertEqual([aborted['first_offset'] for aborted in fetch_committed(topic)['aborted_transactions']], [0])
        self.cluster.wait_for()


class SingleNode(unittest.TestCase):
    """Its graceful restart starts no new leader epoch."""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.store = self.folder / 'store'
        self.store.mkdir()
        self.broker = self.enterContext(Broker((
            f'jackdaw.remote.storage.url=file://{self.store}', 'jackdaw.log.remote.backup=all', *SETTINGS, *FREQUENT_BACKUPS)))

    def lose_backed_up_log(self, *configs):
        with self.broker.client() as client:
            client.create_topic('lost', 1, [('retention.ms', '-1'), *configs])
            client.produce('lost', 0, [b'before'])
        wait_for(lambda: any(self.store.glob('*/backups/**/*.index')))
        self.broker.stop()
        shutil.rmtree(self.broker.data / 'lost-0')

    def produce(self, value):
        def leads():
            with contextlib.suppress(kafka.Refused):
                return client.fetch('lost', 0, 0, max_wait_ms=0) is not None
        with self.broker.client() as client:
            wait_for(leads)
            return client.produce('lost', 0, [value])

    def test_loads_a_lost_log(self):
        self.lose_backed_up_log()
        self.broker.start().said(r'Restored records loaded \(partition=lost-0 end_offset=1')
        self.assertEqual(self.produce(b'after'), 1)
        with self.broker.client() as client:
            self.assertEqual(list(kafka.read_batches(client.fetch('lost', 0, 0)[1])), [(0, b'before'), (1, b'after')])

    def test_backs_up_the_offsets_that_it_reuses(self):
        self.lose_backed_up_log(('jackdaw.remote.allow.missing.state', 'true'))
        moved = self.store.rename(self.folder / 'unavailable')
        self.broker.start().said('Continuing without the backup')
        self.assertEqual(self.produce(b'after'), 0)
        moved.rename(self.store)
        wait_for(lambda: sorted(record for path in self.store.glob('*/backups/**/*.log')
                                for record in kafka.read_batches(path.read_bytes())), [(0, b'after'), (0, b'before')])


if __name__ == '__main__':
    unittest.main()

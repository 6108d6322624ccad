#!/usr/bin/env python3
"""docs/reference/restore-rules.md: an undo period covers every topic, up to its last record."""
import json
import unittest

from support import api
from restored_application import Application, advance, committed_records, now_ms
from support.restores import SNAPSHOTS, cli, jackdaw
from support.tiered import EARLIEST, HOUR, LATEST_TIERED, SEGMENT, TieredCluster, TieredTopic
from support.waiting import wait_for

ORDINARY = {'remote_storage_enable': 'false'}
# After the first checkpoint, only a deletion causes an upload.
RARE_CHECKPOINTS = f'jackdaw.remote.storage.snapshot.interval.ms={HOUR}'


class FinalUpload(unittest.TestCase):
    def start(self, *settings):
        self.cluster = self.enterContext(
            TieredCluster([f'jackdaw.remote.storage.undo.ms={HOUR}', 'auto.create.topics.enable=false', *settings]))
        self.cluster.wait_for_claim()
        return self.cluster

    def restore(self, name, *options):
        return jackdaw('-b', self.cluster.servers(), '-o', 'json', 'topic', 'restore', name, *options)

    def execute_restore(self, topic, *options):
        wait_for(lambda: (done := self.restore(topic.name, *options, '--execute')).returncode and done.stderr, 0)

    def restored(self, topic, *options):
        self.execute_restore(topic, *options)
        return TieredTopic(self.cluster, topic.name).read()

    def waiting_logs(self):
        return [path for broker in self.cluster.brokers.values() for path in broker.data.glob('*.deleted-topic.*')]

    def test_a_deleted_topic_has_its_last_records(self):
        cluster = self.start(RARE_CHECKPOINTS)
        excluded = cluster.topic('excluded', **ORDINARY, jackdaw_remote_backup='none').write_tail()
        tiered = cluster.topic('tiered').write_segments(2).write_tail()
        tiered.wait_for_offset(LATEST_TIERED, 2 * SEGMENT - 1)
        ordinary = cluster.topic('ordinary', **ORDINARY).write_tail()
        wait_for(lambda: len(ordinary.objects('.index')), 1)
        for topic in excluded, tiered, ordinary:
            topic.write_tail().delete()
        for topic in tiered, ordinary:
            self.assertEqual(self.restored(topic), topic.written)
        wait_for(self.waiting_logs, [])
        self.assertEqual((excluded.objects(), len(ordinary.objects('.log'))), ([], 2))

    def test_aborted_and_open_transactions_stay_invisible(self):
        cluster = self.start(RARE_CHECKPOINTS)
        cluster.topic('orders').write_tail()
        topics = [cluster.topic('invoices'), cluster.topic('state', **ORDINARY, cleanup_policy='compact')]
        application = Application(cluster, 'east')
        advance([application], 6)   # every third transaction is aborted, and the last one is open
        for topic in topics:
            topic.delete()
            self.execute_restore(topic)
        expected = [(f'east-{order}', 'invoice') for order in range(application.position)]
        self.assertEqual(committed_records(cluster.servers(), 'invoices'), expected)
        self.assertNotIn('aborted', [value for _, value in committed_records(cluster.servers(), 'state')])

    def test_logs_wait_for_the_store_and_survive_a_crash(self):
        cluster = self.start(SNAPSHOTS)
        with cluster.store_outage():
            first = cluster.topic('orders', [1], **ORDINARY).write_tail()
            first.delete()
            second = cluster.topic('orders', [1]).write_tail().write_tail()
            second.delete()
            wait_for(lambda: len(self.waiting_logs()), 2)
            cluster.kill(1)
        cluster.launch(1)
        wait_for(self.waiting_logs, [])
        deletions = json.loads(cli('-b', cluster.servers(), '-o', 'json', 'topic', 'restore', '--list'))
        self.assertEqual([row['id'] for row in deletions], [second.id, first.id])
        for row, topic in zip(deletions, (second, first), strict=True):
            copy = f'copy-{len(topic.written)}'
            cli('-b', cluster.servers(), 'topic', 'restore', 'orders', '--at', row['deleted'], '--as', copy, '--execute')
            self.assertEqual(TieredTopic(cluster, copy).read(), topic.written)

    def test_a_follower_or_a_returning_broker_uploads(self):
        cluster = self.start(SNAPSHOTS)
        replicated, single = (cluster.topic(name, replicas, **ORDINARY).write_tail()
                              for name, replicas in (('replicated', [1, 2]), ('single', [1])))
        wait_for(lambda: self.restore('single', '--at', now_ms(), '--as', 'unused').returncode == 0 and bool(single.objects('.index')))
        with cluster.store_outage():
            replicated.write_tail().delete()
            single.write_tail()
            cluster.kill(1)
            single.delete()
        self.assertEqual(self.restored(replicated, '--replicas', 1), replicated.written)
        self.assertIn('The last records of single', self.restore('single', '--execute').stderr)
        cluster.launch(1)
        self.assertEqual(self.restored(single), single.written)

    def test_low_disk_space_and_the_end_of_the_undo_period_remove_waiting_logs(self):
        for setting, undo_ms, reason in ((f'jackdaw.remote.storage.min.free.bytes={1 << 60}', HOUR, 'free disk space'),
                                         (SNAPSHOTS, 1, 'the undo period has ended')):
            cluster = self.start(setting)
            with cluster.store_outage():
                cluster.topic('orders', [1], **ORDINARY).write_tail().delete()
                cluster.brokers[1].said('Final upload failed')
                cluster.configure(jackdaw_remote_storage_undo_ms=undo_ms)
                cluster.brokers[1].said(reason)
                wait_for(self.waiting_logs, [])

    def test_retention_and_delete_records_wait_for_the_upload(self):
        cluster = self.start(SNAPSHOTS)
        topics = [cluster.topic('ordinary', **ORDINARY), cluster.topic('tiered', local_retention_ms=-2)]
        for topic in topics:
            wait_for(lambda topic=topic: self.restore(topic.name, '--at', now_ms(), '--as', 'unused').returncode, 0)
        since = now_ms()
        for topic in topics:
            topic.write_tail().delete_records(SEGMENT)
            topic.configure(retention_ms=1)
            topic.write_segments(2).wait_for_offset(EARLIEST, 3 * SEGMENT)
            topic.delete()
            self.assertEqual(self.restored(topic, '--since', since), topic.written)

    def test_delete_records_waits_for_an_open_transaction(self):
        cluster = self.start(SNAPSHOTS)
        cluster.topic('orders').write_tail()
        invoices = cluster.topic('invoices', [1])
        cluster.topic('state', **ORDINARY, cleanup_policy='compact')
        advance([Application(cluster, 'east')], 3)   # the last transaction is open
        with api.Connection(cluster.ports[1]) as client, self.assertRaisesRegex(api.Refused, 'REQUEST_TIMED_OUT'):
            client.ask('delete_records', 2, timeout_ms=500,
                       topics=[{'name': 'invoices', 'partitions': [{'partition_index': 0, 'offset': -1}]}])
        invoices.wait_for_offset(EARLIEST, 0)


if __name__ == '__main__':
    unittest.main(warnings='ignore')

#!/usr/bin/env python3
"""Uploads, total retention and the deletion of objects."""
import re
import shutil
import time
import unittest

from support.broker import Broker
from support.three_nodes import CLUSTER_ID, NODES
from support.tiered import EARLIEST, EARLIEST_LOCAL, ENVIRONMENT, HOUR, LATEST_TIERED, TieredCluster
from tiered_producer import Producer
from support.waiting import wait_for

REMOTE = 'kafka_server_brokertopicmetrics_remote'


def end_offsets(topic, suffix='.log'):
    return [int(path.name[:20]) for path in topic.objects(suffix)]


class Uploads(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(TieredCluster(['jackdaw.remote.storage.snapshot.interval.ms=1000']))

    def is_logged(self, reason, objects):
        output = ''.join(broker.output() for broker in self.cluster.brokers.values())
        prefix = f'Deleting remote objects? \\(reason="{reason}" '
        ranges = re.findall(prefix + r'count=\d+ first=(\S+) last=(\S+)\)', output)
        ranges += [(key, key) for key in re.findall(prefix + r'key=(\S+)\)', output)]
        keys = [str(path.relative_to(self.cluster.store)) for path in objects]
        return bool(keys) and all(any(first <= key <= last for first, last in ranges) for key in keys)

    def test_retention_inside_manifests(self):
        topic = self.cluster.topic('spilled').write_segments(35).write_tail()
        wait_for(lambda: end_offsets(topic, '.manifest'), [160, 320])
        topic.wait_for_offset(EARLIEST_LOCAL, 350)
        topic.configure(retention_bytes=16 * topic.objects('.log')[0].stat().st_size)
        wait_for(lambda: end_offsets(topic), list(range(210, 351, 10)))
        wait_for(lambda: self.cluster.metric(1, REMOTE + 'logmetadatacount', topic.name), 15)
        self.assertEqual(end_offsets(topic, '.manifest'), [320])
        self.assertEqual(topic.read(), topic.written[200:])
        self.cluster.brokers[1].said(r'expired \(partition=spilled-0 reason=retention.bytes .*new_start_offset=200')

    def test_expiry_and_lag_metrics_continue_during_an_outage(self):
        topic, deleted = (self.cluster.topic(name).write_segments(2) for name in ('outage', 'deleted'))
        for each in topic, deleted:
            each.wait_for_offset(LATEST_TIERED, 19)
        size = topic.objects('.log')[0].stat().st_size
        deleted_objects = deleted.objects('.log') + deleted.objects('.index')
        with self.cluster.store_outage():
            topic.write_segments(4).write_tail()
            wait_for(lambda: self.cluster.metric(1, REMOTE + 'copylagbytes', topic.name), 4 * size)
            wait_for(lambda: self.cluster.metric(1, 'jackdaw_remote_oldest_pending_segment_age_seconds') > 0)
            self.cluster.brokers[1].said('Remote upload failed')
            topic.configure(retention_bytes=3 * size)
            topic.wait_for_offset(EARLIEST, 40)
            # A broker logs only the first failure, and the deletion of a topic moves with the maintenance broker.
            self.cluster.brokers[1].said(r'Remote deletion failed.*outage-0')
            deleted.delete()
            wait_for(lambda: [len(list(b.data.glob('outage-0/*.log'))) for b in self.cluster.brokers.values()], [3] * 3)
            wait_for(lambda: self.cluster.metric(1, REMOTE + 'deletelagbytes', topic.name), 2 * size)
        wait_for(lambda: end_offsets(topic), [50, 60])
        wait_for(deleted.objects, [])
        # Any broker can be the maintenance broker. A batch is logged with its first and last key.
        wait_for(lambda: self.is_logged('topic deleted or tiering disabled', deleted_objects))
        self.cluster.brokers[1].said('Remote deletion recovered')
        self.assertEqual(topic.read(), topic.written[40:])

    def test_store_without_the_marker_receives_nothing(self):
        marker = self.cluster.root() / 'cluster'
        saved = marker.rename(self.cluster.folder / 'marker')
        topic = self.cluster.topic('unverified').write_segments(1).write_tail()
        for broker in self.cluster.brokers.values():
            broker.said('Remote store marker missing')
        objects = topic.objects()
        saved.rename(marker)
        self.assertEqual(objects, [])
        topic.wait_for_offset(LATEST_TIERED, 9)

    def test_empty_cluster_with_the_same_id_reports_its_predecessor(self):
        root = self.cluster.root()
        wait_for(lambda: any(root.glob('metadata/*')))
        settings = [f'jackdaw.cluster.id={CLUSTER_ID}', f'jackdaw.remote.storage.url=file://{self.cluster.store}']
        with Broker(settings, environment=ENVIRONMENT) as empty:
            empty.said(f'earlier cluster with this ID .* --root {root.name}')

    def test_new_leader_sweeps_orphans(self):
        topic = self.cluster.topic('swept').write_segments(2).write_tail()
        topic.wait_for_offset(LATEST_TIERED, 19)
        first = topic.objects('.log')[0]
        shutil.copy(first, first.with_suffix('.saved'))
        kept = topic.objects()
        shutil.copy(first, first.with_stem(first.stem[:-16] + '0' * 16))
        topic.move(2, 1, 3)
        wait_for(topic.objects, kept)
        self.assertEqual(topic.read(), topic.written)

    def test_corrupt_batch_is_uploaded_from_another_replica(self):
        topic = self.cluster.topic('corrupt', remote_storage_enable='false').write_segments(2).write_tail()
        with open(min(self.cluster.brokers[1].data.glob('corrupt-0/*.log')), 'r+b') as segment:
            segment.seek(100)
            segment.write(b'!')
        topic.configure(remote_storage_enable='true')
        self.cluster.brokers[1].said(r'Corrupt log detected \(partition=corrupt-0 offset=0 ')
        topic.wait_for_offset(EARLIEST_LOCAL, 20)
        self.assertEqual(topic.read(), topic.written)

    def test_a_backlog_does_not_delay_a_recovery_point_objective(self):
        limits = {'remote_log_manager_copy_max_bytes_per_second': 20_000, 'remote_log_manager_copier_thread_pool_size': 2}
        self.cluster.configure(**limits)
        self.addCleanup(self.cluster.configure, **dict.fromkeys(limits))
        backlogs = [self.cluster.topic(f'backlog{ms}', [1], remote_storage_enable='false', jackdaw_remote_max_local_only_ms=ms)
                    for ms in (-1, 1)]
        for backlog in backlogs:
            backlog.write_segments(8, 50_000).write_tail().configure(remote_storage_enable='true')
        wait_for(lambda: any(backlog.objects('.log') for backlog in backlogs))
        orders = self.cluster.topic('orders', [1], jackdaw_remote_max_local_only_ms=1000).write_tail()
        wait_for(lambda: orders.offset(LATEST_TIERED), 9, timeout_s=15)
        self.cluster.configure(**dict.fromkeys(limits))
        for backlog in backlogs:
            backlog.wait_for_offset(EARLIEST_LOCAL, 80)
            self.assertEqual(backlog.read(), backlog.written)

    def test_recovery_point_metrics_see_an_open_transaction(self):
        topic = self.cluster.topic('open', [1], jackdaw_remote_max_local_only_ms=200)
        producer = Producer(topic, 'producer')

        def seconds():
            names = 'recovery_point_age', 'recovery_point_overdue', 'oldest_pending_segment_age'
            return [self.cluster.metric(1, f'jackdaw_remote_{name}_seconds', topic.name) for name in names]
        wait_for(lambda: min(seconds()) > 0.2)
        self.cluster.request('end_txn', 3, committed=True, **producer.identity)
        topic.wait_for_offset(LATEST_TIERED, 10)
        wait_for(seconds, [0, 0, 0])

    def test_expiry_does_not_wait_for_throttled_uploads(self):
        self.cluster.configure(remote_log_manager_copy_max_bytes_per_second=1)
        topic = self.cluster.topic('throttled', jackdaw_retention_from_arrival='false').write_segments(12).write_tail()
        wait_for(lambda: self.cluster.metric(1, 'kafka_server_remotelogmanager_remote_copy_throttle_time_max') > 0)
        topic.configure(retention_ms=int(time.time() * 1000) - topic.timestamp_ms + HOUR // 2)
        topic.wait_for_offset(EARLIEST, 110)
        uploaded = end_offsets(topic)
        self.cluster.configure(remote_log_manager_copy_max_bytes_per_second=None)
        self.assertNotIn(120, uploaded)
        wait_for(lambda: end_offsets(topic), [120])


class WithoutPeriodicChecks(unittest.TestCase):
    """Neither the task interval nor log retention can start the work here."""

    def setUp(self):   # a cluster whose metadata was rolled back no longer owns its root
        self.cluster = self.enterContext(
            TieredCluster([f'remote.log.manager.task.interval.ms={1000 * HOUR}', f'log.initial.task.delay.ms={HOUR}']))

    def restart(self, with_metadata):
        for node in NODES:
            self.cluster.kill(node)
        for process in self.cluster.each_process():
            with_metadata(process.data / '__cluster_metadata-0', process.folder / 'backup')
            process.launch()
        self.cluster.wait_for()

    def test_recovery_point_objective_and_delete_records(self):
        topic = self.cluster.topic('bounded', jackdaw_remote_max_local_only_ms=1000, remote_copy_lag_ms=HOUR)
        for end in 10, 20:
            topic.write_tail().wait_for_offset(LATEST_TIERED, end - 1)
        topic.delete_records(15)
        wait_for(lambda: end_offsets(topic), [20])

    def test_backlog_drains_and_lost_commits_are_repeated(self):
        topic = self.cluster.topic('lost', [1])
        with self.cluster.store_outage():
            topic.write_segments(20).write_tail()
            self.restart(shutil.copytree)
        wait_for(lambda: len(topic.objects('.index')), 20)   # no request has opened the log
        wait_for(lambda: len(list(self.cluster.brokers[1].data.glob('lost-0/*.log'))), 1)
        segments = topic.objects('.log')
        self.restart(lambda current, backup: (shutil.rmtree(current), backup.rename(current)))
        self.cluster.brokers[1].said(r'Remote segments committed again \(partition=lost-0 from=0 to=200')
        self.assertEqual(topic.read(), topic.written)
        self.assertEqual(topic.objects('.log'), segments)


if __name__ == '__main__':
    unittest.main()

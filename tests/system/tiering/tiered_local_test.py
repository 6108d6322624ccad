#!/usr/bin/env python3
"""The local half of tiered logs: local retention, restarts, moves between data directories, and a filling disk."""
import contextlib
import json
import os
import signal
import subprocess
import time
import unittest

from support import api, kafka, namespaces
from support.broker import BIN
from support.three_nodes import NODES
from support.tiered import BROKER, EARLIEST, EARLIEST_LOCAL, ENVIRONMENT, HOUR, LATEST_TIERED, TieredCluster
from support.waiting import wait_for

# Nothing here may depend on Kafka's periodic retention check.
DEFAULT_INTERVALS = ('log.retention.check.interval.ms=300000', 'log.segment.delete.delay.ms=60000')
KAFKA_STORAGE_ERROR = 56
SET, DELETE = 0, 1   # config operations


def small_volume(broker):
    return 'unshare', '-Urm', 'sh', '-c', 'mount -t tmpfs -o size=32m none "$0" && exec "$@"', broker.data


def explain(topic, node, output='json'):
    command = [BIN / 'jackdaw', '-b', topic.cluster.servers(), '-o', output, 'log', 'explain', f'{topic.name}-0',
               '--broker', str(node)]
    return subprocess.run(command, capture_output=True, text=True, timeout=60, env=os.environ | ENVIRONMENT).stdout


def starts(topic, node):
    """A replica's log start offset and local log start offset."""
    log = json.loads(explain(topic, node) or '{}')
    return log.get('log_start'), log.get('tiered', {}).get('local_log_start')


def wait_for_starts(topic, *expected, nodes=NODES):
    for node in nodes:
        wait_for(lambda node=node: starts(topic, node), expected)


def reasons(topic, node):
    return [(r['from'], r['to'], r['reason']) for r in json.loads(explain(topic, node))['tiered']['local_ranges']]


class LocalLog(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cluster = TieredCluster()
        first = cluster.brokers[1]
        cls.directories = [first.data, first.folder / 'second']
        first.arguments += ['--override', 'log.dirs=' + ','.join(map(str, cls.directories))]
        cls.cluster = cls.enterClassContext(cluster)

    def test_replicas_apply_what_happened_while_they_were_offline(self):
        topics = [self.cluster.topic(name).write_segments(3) for name in ('idle', 'trimmed', 'reenabled')]
        idle, trimmed, reenabled = topics
        for topic in topics:
            wait_for_starts(topic, 0, 30)
        self.cluster.kill(3)
        (self.cluster.brokers[3].data / 'idle-0/tiered').unlink()   # must not raise the log start offset
        trimmed.delete_records(15)
        reenabled.configure(remote_storage_enable='false', remote_log_delete_on_disable='true')
        reenabled.configure(remote_storage_enable='true')
        self.cluster.launch(3)
        self.cluster.wait_for_all()
        for topic, start in (idle, 0), (trimmed, 15), (reenabled, 30):
            wait_for_starts(topic, start, 30)
            topic.move(3, 1, 2)
            self.assertEqual(topic.write_tail().read(), topic.written[start:])

    def topic_with_a_short_follower(self, name, followers=(2,), leader=1, **configs):
        """The leader has offsets 0 to 39. The followers' retention deleted 0 to 29 before tiering was enabled."""
        topic = self.cluster.topic(name, [leader, *followers], remote_storage_enable='false', local_retention_ms=-2)
        topic.write_segments(3).write_tail().configure(retention_ms=None, jackdaw_retention_from_arrival='false')
        wait_for(lambda: {starts(topic, node)[0] for node in followers}, {30})
        topic.configure(remote_storage_enable='true', retention_ms=-1, **configs)
        return topic

    def test_only_delete_records_moves_the_start_of_the_remote_log(self):
        self.cluster.configure(BROKER, '1', log_retention_ms=-1)   # the others keep the default of 7 days
        self.addCleanup(self.cluster.configure, BROKER, '1', log_retention_ms=None)
        topic = self.topic_with_a_short_follower('short')
        topic.wait_for_offset(LATEST_TIERED, 29)
        objects = topic.objects('.log')
        topic.move(2, 1)
        self.assertEqual(topic.read(), topic.written)
        self.assertEqual(topic.objects('.log'), objects)
        topic.delete_records(15)
        self.assertEqual([starts(topic, node)[0] for node in (1, 2)], [15, 15])
        self.cluster.kill(2)
        self.cluster.launch(2)
        self.cluster.wait_for_all()
        topic.move(2, 1)
        self.assertEqual(topic.read(), topic.written[15:])

    def assert_keeps_leading(self, topic, leader, in_sync):
        def state():
            with self.cluster.client(leader) as client:
                return client.metadata([topic.name])[1][topic.name][1][0][1], sorted(client.in_sync[topic.name, 0])
        wait_for(state, (leader, in_sync))
        for _ in range(30):
            self.assertEqual(state(), (leader, in_sync))
            time.sleep(0.05)

    def test_a_leader_with_a_gap_does_not_transfer_leadership_to_a_frozen_follower(self):
        # The active controller must keep running, so it is the replica with the gap.
        short = self.cluster.controller()
        full = next(node for node in NODES if node != short)

        def set_retention(operation):
            with self.cluster.client(full) as broker:
                broker.ask('incremental_alter_configs', 1, resources=[{
                    'resource_type': BROKER, 'resource_name': str(full),
                    'configs': [{'name': 'log.retention.ms', 'config_operation': operation, 'value': '-1'}]}])
        set_retention(SET)
        self.addCleanup(set_retention, DELETE)
        topic = self.topic_with_a_short_follower('frozen', (short,), full, remote_copy_lag_ms=HOUR * 997 + HOUR // 2)
        topic.wait_for_offset(LATEST_TIERED, 19)
        with self.cluster.client(short) as client:
            def leader():
                return client.metadata([topic.name])[1][topic.name][1][0][1]
            with self.cluster.store_outage():   # delays finding the gap until the follower has fetched and is frozen
                topic.move(short, full)
                topic.write_tail()
                self.cluster.signal(full, signal.SIGSTOP)
            try:
                self.cluster.brokers[short].said('frozen-0.*offsets 20 to 29 are in neither')
                for _ in range(50):
                    self.assertEqual(leader(), short)
                    time.sleep(0.05)
            finally:
                self.cluster.signal(full, signal.SIGCONT)
            wait_for(leader, full)
        self.cluster.wait_for_all()
        self.assertEqual(topic.read(), topic.written)

    def test_leadership_moves_to_the_replica_with_records_that_are_not_uploaded(self):
        self.cluster.configure(BROKER, '1', log_retention_ms=-1)
        self.addCleanup(self.cluster.configure, BROKER, '1', log_retention_ms=None)
        # The copy lag holds back the third segment, so only broker 1 has it.
        gap = self.topic_with_a_short_follower('gap', (2, 3), remote_copy_lag_ms=HOUR * 997 + HOUR // 2)
        gap.wait_for_offset(LATEST_TIERED, 19)
        self.cluster.stop(1)
        gap.move(2, 3, 1)
        self.cluster.brokers[2].said('offsets 20 to 29 are in neither the local log nor the store. Start a replica')
        self.assertEqual(gap.offset(EARLIEST), 0)
        with self.cluster.client(2) as client, self.assertRaisesRegex(kafka.Refused, f'error {KAFKA_STORAGE_ERROR}$'):
            wait_for(lambda: bool(client.fetch(gap.name, 0, 20)[1]))
        # Broker 3 has the same gap. Once it has led, its log start offset no longer shows that.
        for replicas in (3, 2, 1), (2, 3, 1):
            gap.move(*replicas)
            wait_for(lambda node=replicas[0]: starts(gap, node), (0, 30))
        self.assert_keeps_leading(gap, 2, in_sync=[2, 3])
        self.cluster.launch(1)
        wait_for(gap.leader, 1)
        self.assertEqual(gap.read(), gap.written)
        self.cluster.wait_for_all()
        gap.configure(remote_copy_lag_ms=0)
        gap.wait_for_offset(LATEST_TIERED, 29)
        gap.move(2, 3, 1)
        self.assertEqual(gap.read(), gap.written)

    def test_a_moved_log_keeps_its_remote_records(self):
        topics = [self.cluster.topic('moved', [1]).write_segments(2).write_tail(),
                  self.cluster.topic('moved-empty', [1]).write_segments(2)]
        for topic in topics:
            topic.wait_for_offset(EARLIEST_LOCAL, 20)
            target, source = sorted((d / f'{topic.name}-0' for d in self.directories), key=os.path.exists)
            with self.cluster.client(1) as client:
                client.ask('alter_replica_log_dirs', 2, dirs=[
                    {'path': str(target.parent), 'topics': [{'name': topic.name, 'partitions': [0]}]}])
            wait_for(source.exists, False)
            self.assertEqual(topic.read(), topic.written)
        self.cluster.kill(1)
        self.cluster.launch(1)
        self.cluster.wait_for_all()
        for topic in topics:
            topic.write_tail().configure(local_retention_bytes=0)
            topic.wait_for_offset(EARLIEST_LOCAL, len(topic.written))
            self.assertEqual(topic.read(), topic.written)

    def test_future_timestamps_leave_the_disk(self):
        topic = self.cluster.topic('future', local_retention_ms=100)
        topic.write(int(time.time() * 1000) + HOUR // 2)
        wait_for_starts(topic, 0, 10)
        self.assertEqual(topic.read(), topic.written)

    def test_explain_reports_why_segments_are_local(self):
        topic = self.cluster.topic('explained', local_retention_ms=-1, remote_copy_lag_ms=997 * HOUR + HOUR // 2)
        topic.write_segments(3).write_tail().wait_for_offset(LATEST_TIERED, 19)
        for node, reason in (1, 'copy_lag'), (2, 'not_uploaded'):
            wait_for(lambda node=node: reasons(topic, node),
                     [(0, 20, 'local_retention'), (20, 30, reason), (30, 40, 'active_segment')])
        self.assertIn('are still local: upload delayed by remote.copy.lag.ms', explain(topic, 1, 'table'))


class DefaultIntervals(unittest.TestCase):
    """Broker 1 has a volume of 32 MiB, if the machine allows mount namespaces."""

    @classmethod
    def setUpClass(cls):
        cluster = TieredCluster((*DEFAULT_INTERVALS, f'jackdaw.remote.storage.min.free.bytes={20 << 20}'))
        first = cluster.brokers[1]
        first.data.mkdir()
        command = small_volume(first)
        cls.has_small_volume = subprocess.run([*command, 'true'], capture_output=True).returncode == 0
        if cls.has_small_volume:
            first.command = command
        cls.cluster = cls.enterClassContext(cluster)

    def test_an_idle_segment_is_uploaded_for_the_recovery_point_objective(self):
        topic = self.cluster.topic('objective', [2], jackdaw_remote_max_local_only_ms=1000, remote_copy_lag_ms=HOUR)
        topic.write_tail().wait_for_offset(LATEST_TIERED, 9)
        self.assertEqual(topic.offset(EARLIEST_LOCAL), 0)

    def test_a_filling_disk_evicts_the_oldest_uploaded_segments(self):
        if not self.has_small_volume:
            self.skipTest(namespaces.skip_reason('mount namespaces are not available'))
        recent = self.cluster.topic('recent', [1], local_retention_ms=-1)
        recent.timestamp_ms += 500 * HOUR
        recent.write_segments(3).wait_for_offset(LATEST_TIERED, 19)
        old = self.cluster.topic('old', [1], local_retention_ms=-1).write_segments(3).write_tail()
        old.wait_for_offset(LATEST_TIERED, 29)
        large = self.cluster.topic('large', [1], local_retention_ms=-1)
        large.timestamp_ms += 100 * HOUR
        large.write_segments(2, 50_000).write_tail().wait_for_offset(LATEST_TIERED, 19)
        self.assertEqual(old.offset(EARLIEST_LOCAL), 0)
        first = self.cluster.brokers[1]
        volume = f'/proc/{first.process.pid}/root{first.data}'
        space = os.statvfs(volume)
        with open(f'{volume}/ballast', 'wb') as ballast:   # 100 KB below the threshold
            os.posix_fallocate(ballast.fileno(), 0, space.f_bavail * space.f_frsize - (20 << 20) + 100_000)
        first.said('Uploaded segments evicted')
        self.assertEqual([topic.offset(EARLIEST_LOCAL) for topic in (old, large, recent)], [30, 10, 0])
        for topic in old, large:
            self.assertEqual((topic.offset(EARLIEST), topic.read()), (0, topic.written))

    def test_disk_that_filled_during_a_store_outage_recovers(self):
        if not self.has_small_volume:
            self.skipTest(namespaces.skip_reason('mount namespaces are not available'))
        topic = self.cluster.topic('outage', [1], segment_bytes=4 << 20)
        topic.write_segments(2).wait_for_offset(EARLIEST_LOCAL, 10)
        batch = kafka.record_batch([b'x' * 100_000])
        first = self.cluster.brokers[1]
        with self.cluster.store_outage(), self.cluster.client(1) as client:
            for _ in range(400):
                client.send_produce(topic.name, 0, batch)
                _, error, base = client.produce_answer()
                if error:
                    break
                topic.written.append((base, b'x' * 100_000))
            first.said('space that is reserved')
        topic.write(int(time.time() * 1000), 20_000)
        self.assertEqual(topic.read(), topic.written)


class FullQuorum(unittest.TestCase):
    def test_disks_that_other_files_and_offset_commits_filled_recover(self):
        cluster = TieredCluster()
        for broker in cluster.brokers.values():
            broker.data.mkdir()
            broker.command = small_volume(broker)
        if subprocess.run([*cluster.brokers[1].command, 'true'], capture_output=True).returncode != 0:
            self.skipTest(namespaces.skip_reason('mount namespaces are not available'))
        self.enterContext(cluster)
        topic = cluster.topic('outage', [1]).write_segments(2)
        topic.wait_for_offset(LATEST_TIERED, 19)   # the retention check rolls the second segment
        cluster.wait_for_claim()
        volumes = [f'/proc/{broker.process.pid}/root{broker.data}' for broker in cluster.brokers.values()]
        ballasts = [f'{volume}/tiered-storage-ballast' for volume in volumes]
        wait_for(lambda: all(os.path.exists(path) and os.path.getsize(path) > 0 for path in ballasts))
        coordinator = cluster.ask(lambda client: client.coordinator('billing'))
        with cluster.store_outage(), cluster.client(coordinator, timeout_s=1) as client:
            topic.write_segments(6, 90_000).write_tail()
            for volume in volumes:
                with contextlib.suppress(OSError), open(f'{volume}/other-file', 'wb', buffering=0) as file:
                    while file.write(bytes(1 << 20)):
                        pass
            with contextlib.suppress(api.Refused, OSError):
                for offset in range(200):
                    partitions = [{'partition_index': 0, 'committed_offset': offset, 'committed_metadata': 'm' * 4000}]
                    client.ask('offset_commit', 8, group_id='billing', generation_id_or_member_epoch=-1,
                               topics=[{'name': topic.name, 'partitions': partitions}])
            cluster.brokers[1].said('Metadata disk nearly full')
        topic.wait_for_offset(EARLIEST_LOCAL, 80)
        topic.write_tail()
        self.assertEqual(topic.read(), topic.written)
        self.assertEqual([broker.process.poll() for broker in cluster.brokers.values()], [None] * len(NODES))


if __name__ == '__main__':
    unittest.main()

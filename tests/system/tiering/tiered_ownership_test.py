#!/usr/bin/env python3
"""Copies of a cluster's disks never change the original's objects, and a broker without the store stops no snapshots."""
import pathlib
import re
import shutil
import tempfile
import time
import unittest

from support.broker import Broker, free_port
from support.recovery_case import eventually
from support.restores import SNAPSHOTS, cli, end_offsets, jackdaw, restore
from support.three_nodes import NODES
from support.tiered import (EARLIEST, EARLIEST_LOCAL, ENVIRONMENT, HOUR, LATEST, LATEST_TIERED, SEGMENT, SETTINGS, TieredCluster,
                            set_copy_times)
from support.waiting import wait_for


class Copy(TieredCluster):
    """Three stopped nodes' disks, started with other ports on the same store."""

    def __init__(self, original):
        super().__init__([f'jackdaw.remote.storage.url=file://{original.store}'])
        self.store = original.store
        for source, target in zip(original.each_process(), self.each_process(), strict=True):
            shutil.copytree(source.data, target.data)


def stop(cluster):
    for process in cluster.each_process():
        process.kill()


def start(cluster):
    for node in NODES:
        cluster.launch(node)
    cluster.wait_for()


def output(cluster):
    return ''.join(broker.output() for broker in cluster.brokers.values())


def claims(root):
    """The sequence numbers."""
    return sorted(int(path.name.split('-')[3]) for path in root.glob('cluster-owner-*'))


def in_cluster(topic, cluster):
    return type(topic)(cluster, topic.name)


class Ownership(unittest.TestCase):
    def setUp(self):
        self.original = self.enterContext(TieredCluster())
        self.topic = self.original.topic('orders').write_segments(2).write_tail()
        self.topic.wait_for_offset(EARLIEST_LOCAL, 2 * SEGMENT)
        self.root = self.original.root()
        wait_for(lambda: bool(claims(self.root)))
        self.objects = self.topic.objects()
        stop(self.original)
        self.copy = Copy(self.original)

    def own_objects(self):
        return [path for path in self.topic.objects() if self.root in path.parents]

    def test_copy_beside_the_original_changes_nothing_until_it_takes_over(self):
        before = claims(self.root)[-1]
        for broker in self.original.brokers.values():   # the copy takes over if the original stalls for three intervals
            broker.arguments += ['--override', 'remote.log.manager.task.interval.ms=2000']
        start(self.original)
        wait_for(lambda: claims(self.root)[0] > before)
        with self.copy:
            wait_for(lambda: 'Remote root is owned by another cluster' in output(self.copy))
            wait_for(lambda: min(self.copy.metric(node, 'jackdaw_remote_root_owned') for node in NODES), 0)
            copied = in_cluster(self.topic, self.copy)
            self.assertEqual(copied.read(), self.topic.written)
            copied.delete_records(2 * SEGMENT)
            copied.configure(jackdaw_remote_max_local_only_ms=100)

            self.copy.configure(jackdaw_remote_storage_read_only_root=self.root.name)
            wait_for(lambda: len(copied.objects()) > len(self.objects))
            self.copy.configure(jackdaw_remote_storage_read_only_root=None, jackdaw_remote_storage_delete_inherited='true')
            wait_for(lambda: 'its cluster is still running' in output(self.copy))
            self.assertEqual(self.own_objects(), self.objects)
            self.assertEqual(self.topic.read(), self.topic.written)

            stop(self.original)
            wait_for(self.own_objects, [])
            wait_for(lambda: all(path.name in output(self.copy) for path in self.objects))
            start(self.original)
            wait_for(lambda: 'Remote root is owned by another cluster' in output(self.original))

    def test_copy_that_starts_first_leaves_the_root_to_the_original(self):
        with self.copy:
            wait_for(lambda: 'Moved to a new remote root' in output(self.copy))
            in_cluster(self.topic, self.copy).delete()
            wait_for(lambda: 'Remote deletion waits for the takeover' in output(self.copy))
            wait_for(lambda: f'read.only.root={self.root.name}' in jackdaw('-b', self.copy.servers(), 'cluster', 'explain').stderr)
            self.assertNotIn('Remote data deleted', output(self.copy))
            self.copy.configure(jackdaw_remote_storage_read_only_root=self.root.name)
            wait_for(lambda: 'Remote data deleted' in output(self.copy))
        start(self.original)
        self.assertEqual(self.own_objects(), self.objects)
        self.topic.configure(jackdaw_remote_max_local_only_ms=100)
        wait_for(lambda: len(self.own_objects()) > len(self.objects))
        self.assertEqual(self.topic.read(), self.topic.written)


class SameAddresses(unittest.TestCase):
    """The copy and the original take turns on the same ports and paths."""

    def setUp(self):
        self.cluster = self.enterContext(TieredCluster([f'jackdaw.remote.storage.restart.grace.ms={HOUR}', SNAPSHOTS]))
        self.topic = self.cluster.topic('orders').write_segments(2).write_tail()
        self.topic.wait_for_offset(EARLIEST_LOCAL, 2 * SEGMENT)
        self.root, self.objects = self.cluster.root(), self.topic.objects()
        self.cluster.wait_for_claim()
        self.directories = [process.data for process in self.cluster.each_process()]
        wait_for(lambda: all((broker.data / 'disk-identity').exists() for broker in self.cluster.brokers.values()))
        wait_for(lambda: any(b'orders' in read(path.with_suffix('.snapshot')) for path in self.root.glob('metadata/*.checkpoint')))
        stop(self.cluster)
        for data in self.directories:
            shutil.copytree(data, data.with_name(data.name + '.other'))

    def switch_disks(self):
        stop(self.cluster)
        for data in self.directories:
            current = data.rename(data.with_name(data.name + '.current'))
            data.with_name(data.name + '.other').rename(data)
            current.rename(data.with_name(data.name + '.other'))
        start(self.cluster)

    def wait_for_line(self, text):
        wait_for(lambda: text in output(self.cluster))

    def test_file_copy_leaves_the_root_to_the_original(self):
        if (self.cluster.brokers[1].data / 'disk-identity').read_text().startswith('birth=\n'):
            self.skipTest('the file system has no birth times')
        # An empty node proves nothing, so it must not decide before the copied ones.
        empty = self.cluster.brokers[3].data.with_name(self.cluster.brokers[3].data.name + '.other')
        shutil.rmtree(empty)
        empty.mkdir()
        self.switch_disks()
        self.wait_for_line('the data files were copied')
        self.topic.delete()
        self.wait_for_line('Remote deletion waits for the takeover')
        self.switch_disks()
        self.assertEqual(self.topic.read(), self.topic.written)
        self.assertEqual(self.topic.objects(), self.objects)

    def start_block_copy(self):
        for data in self.directories:
            (data.with_name(data.name + '.other') / 'disk-identity').unlink(missing_ok=True)
        self.switch_disks()
        self.wait_for_line('Remote deletions postponed')

    def suspended(self):
        return max(self.cluster.metric(node, 'jackdaw_remote_deletions_suspended') for node in NODES)

    def test_original_can_be_restored_during_the_grace_period_of_a_block_copy(self):
        snapshots, expected = set(self.root.glob('metadata/*.snapshot')), restore(self.cluster.store)
        self.assertEqual(end_offsets(expected, 'orders'), [2 * SEGMENT])
        started_ms = int(time.time() * 1000)
        self.start_block_copy()
        wait_for(self.suspended, 1)
        wait_for(lambda: 'Remote deletions postponed' in jackdaw('-b', self.cluster.servers(), 'cluster', 'explain').stderr)
        self.topic.configure(jackdaw_remote_max_local_only_ms=100)
        self.topic.wait_for_offset(LATEST_TIERED, 3 * SEGMENT - 1)
        self.topic.delete()
        seen = set(snapshots)

        def has_rotated():
            self.cluster.topic(f'staging-{time.monotonic_ns()}')
            seen.update(self.root.glob('metadata/*.snapshot'))
            return len(seen - snapshots) > 7 and not all(path.exists() for path in seen)
        wait_for(has_rotated)
        wait_for(lambda: end_offsets(restore(self.cluster.store), 'orders'), [])
        self.assertEqual(restore(self.cluster.store, '--before', started_ms), expected)
        self.assertNotEqual(jackdaw('storage', 'restore', '--from', f'file://{self.cluster.store}', '--before', '').returncode, 0)

        self.cluster.configure(jackdaw_remote_storage_restart_grace_ms=0)
        wait_for(self.suspended, 0)
        wait_for(lambda: any(path.exists() for path in snapshots), False)

    def test_block_copy_deletes_nothing_until_the_dispute_is_dismissed(self):
        self.start_block_copy()
        self.topic.delete_records(2 * SEGMENT)
        self.wait_for_renewals()

        self.switch_disks()
        wait_for(lambda: any(self.root.glob('cluster-dispute-*')))
        self.assertEqual(self.topic.read(), self.topic.written)

        self.switch_disks()
        self.wait_for_line('Remote root is disputed')
        self.cluster.configure(jackdaw_remote_storage_restart_grace_ms=0)
        key = ','.join(sorted(str(path.relative_to(self.cluster.store)) for path in self.root.glob('cluster-dispute-*')))
        self.wait_for_renewals()
        wait_for(lambda: f'dismissed.dispute={key}' in jackdaw('-b', self.cluster.servers(), 'cluster', 'explain').stdout)
        self.assertEqual(self.topic.objects(), self.objects)
        wait_for(self.suspended, 1)
        self.cluster.configure(jackdaw_remote_storage_dismissed_dispute=key)
        wait_for(self.topic.objects, [])

    def wait_for_renewals(self):
        before = claims(self.root)[-1]
        wait_for(lambda: claims(self.root)[-1] > before + 1)


class RecoveredOriginal(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(TieredCluster([f'jackdaw.remote.storage.restart.grace.ms={HOUR}']))
        self.directories = [process.data for process in self.cluster.each_process()]

    def start_block_copy(self):
        self.cluster.wait_for_claim()
        self.cluster.kill(3)   # each commit now needs node 1
        self.cluster.wait_for_voter(1)
        stop(self.cluster)
        for data in self.directories:
            shutil.copytree(data, data.with_name(data.name + '.original'))
            (data / 'disk-identity').unlink(missing_ok=True)
        start(self.cluster)
        wait_for(lambda: 'Remote deletions postponed' in output(self.cluster))

    def recover_original(self):
        stop(self.cluster)
        for data in self.directories:
            shutil.rmtree(data)
            data.with_name(data.name + '.original').rename(data)
        self.cluster.launch(1)
        eventually(lambda: cli('-b', self.cluster.servers(), 'quorum', 'recover', '--execute'))
        self.cluster.brokers[1].said("Recovered uploads may be another cluster's")

    def test_records_that_a_block_copy_deleted_stay_readable(self):
        topic = self.cluster.topic('orders', replicas=[1]).write_segments(3).write_tail()
        topic.wait_for_offset(EARLIEST_LOCAL, 3 * SEGMENT)
        self.start_block_copy()
        topic.delete_records(2 * SEGMENT)
        topic.configure(jackdaw_remote_max_local_only_ms=100)
        topic.write_tail().wait_for_offset(LATEST_TIERED, 5 * SEGMENT - 1)
        self.recover_original()
        topic.wait_for_offset(LATEST, len(topic.written))
        self.assertEqual(topic.read(), topic.written)

    def test_local_records_that_a_block_copy_deleted_are_kept(self):
        topic = self.cluster.topic('orders', replicas=[1], remote_log_copy_disable='true', local_retention_ms=-2)
        topic.write_segments(3).write_tail()
        self.start_block_copy()
        topic.delete_records(2 * SEGMENT)
        topic.configure(remote_log_copy_disable='false')
        topic.wait_for_offset(LATEST_TIERED, 3 * SEGMENT - 1)
        self.recover_original()
        self.assertEqual(topic.read(), topic.written)

    def test_a_stale_voter_serves_what_was_uploaded_after_a_reboot(self):
        cluster = self.cluster
        topic = cluster.topic('orders').write_segments(3).write_tail()
        topic.wait_for_offset(EARLIEST_LOCAL, 3 * SEGMENT)
        cluster.wait_for_claim()
        cluster.wait_for_voter(3)
        cluster.stop(3)
        for node in 1, 2:
            cluster.kill(node)
            (cluster.brokers[node].data / 'disk-identity').unlink(missing_ok=True)
        for node in 1, 2:
            cluster.launch(node)
        wait_for(lambda: 'Remote deletions postponed' in output(cluster))
        cluster.configure(jackdaw_remote_storage_restart_grace_ms=0)
        topic.configure(jackdaw_remote_max_local_only_ms=100)
        for _ in range(4):
            topic.write_tail().wait_for_offset(LATEST_TIERED, len(topic.written) - 1)
        topic.delete_records(7 * SEGMENT)
        wait_for(lambda: len(topic.objects('.log')), 1)
        topic.write_tail().wait_for_offset(LATEST_TIERED, len(topic.written) - 1)
        cluster.kill(1)
        cluster.kill(2)

        cluster.launch(3)
        server = f'127.0.0.1:{cluster.ports[3]}'
        eventually(lambda: cli('-b', server, 'quorum', 'recover', '--execute'))
        eventually(lambda: cli('-b', server, 'topic', 'elect', 'orders:0', '--unclean', '--yes'))
        topic.wait_for_offset(EARLIEST, 7 * SEGMENT)
        topic.wait_for_offset(LATEST, len(topic.written))
        self.assertEqual(topic.read(), topic.written[7 * SEGMENT:])
        cluster.brokers[3].said('Truncated records saved')


class Addresses(unittest.TestCase):
    def test_added_listener_keeps_the_root_and_removed_listener_leaves_it(self):
        store = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        broker = Broker(overrides=[f'jackdaw.remote.storage.url=file://{store}', *SETTINGS])
        broker.environment = dict(ENVIRONMENT)
        with broker:
            broker.said('Remote store verified')
            marker, = store.glob('*/cluster')
            root = marker.parent
            wait_for(lambda: bool(claims(root)))
            broker.stop()
            before = claims(root)[-1]
            broker.arguments += [
                '--override', f'listeners=PLAINTEXT://127.0.0.1:{broker.port},EXTRA://127.0.0.1:{free_port()}',
                '--override', 'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,EXTRA:PLAINTEXT,CONTROLLER:PLAINTEXT']
            broker.start()
            wait_for(lambda: claims(root)[0] > before)
            self.assertEqual(list(store.glob('*/cluster')), [marker])

            broker.stop()
            before = claims(root)
            broker.arguments += ['--override', f'listeners=PLAINTEXT://127.0.0.1:{broker.port}']
            broker.start()
            broker.said('Moved to a new remote root')
            self.assertEqual(claims(root), before)


class Moves(unittest.TestCase):
    def test_read_only_root_also_decides_earlier_roots(self):
        cluster = self.enterContext(TieredCluster())
        topic = cluster.topic('orders').write_segments(2).write_tail()
        topic.wait_for_offset(EARLIEST_LOCAL, 2 * SEGMENT)
        first, objects = cluster.root().name, topic.objects()
        cluster.configure(jackdaw_remote_storage_read_only_root=first)
        wait_for(lambda: f'previous_root={first}' in output(cluster))
        second, = re.findall(r'Moved to a new remote root \(root=(\S+)', output(cluster))
        cluster.configure(jackdaw_remote_storage_read_only_root=second)
        wait_for(lambda: f'previous_root={second}' in output(cluster))

        cluster.configure(jackdaw_remote_storage_read_only_root=None)
        wait_for(lambda: f'read.only.root={second}' in jackdaw('-b', cluster.servers(), 'cluster', 'explain').stderr)
        cluster.configure(jackdaw_remote_storage_read_only_root=second)
        topic.delete()
        wait_for(lambda: 'Remote data deleted' in output(cluster))
        self.assertEqual(topic.objects(), objects)

    def test_recovered_copy_ignores_uploads_of_the_original_after_the_move(self):
        original = self.enterContext(TieredCluster())
        topic = original.topic('orders', replicas=[1], jackdaw_remote_max_local_only_ms=100).write_segments(2)
        topic.wait_for_offset(LATEST_TIERED, 2 * SEGMENT - 1)
        root, expected = original.root(), list(topic.written)
        original.wait_for_claim()
        # Node 1 must have every stored claim, or its copy would find a rival. Without node 3, each commit needs node 1.
        original.kill(3)
        original.wait_for_voter(1)
        stop(original)
        copy = Copy(original)
        self.addCleanup(copy.__exit__)
        copy.launch(1)
        eventually(lambda: cli('-b', copy.servers(), 'quorum', 'recover', '--execute'))
        copy.brokers[1].said('Moved to a new remote root')
        copied = in_cluster(topic, copy)
        self.assertEqual(copied.read(), expected)

        start(original)
        topic.write_segments(1).delete_records(SEGMENT)
        topic.write_segments(1).wait_for_offset(LATEST_TIERED, 4 * SEGMENT - 1)
        copy.brokers[1].stop()
        markers = sorted(copy.store.glob('*/cluster'), key=lambda marker: marker.parent != root)
        set_copy_times(topic.objects()[-4:] + markers)   # the original's uploads appear to precede the move
        copy.brokers[1].start()
        self.assertEqual((copied.offset(EARLIEST), copied.offset(LATEST)), (0, 2 * SEGMENT))
        copied.delete_records(SEGMENT)   # the original has deleted that object
        self.assertEqual(copied.read(), expected[SEGMENT:])


class Maintenance(unittest.TestCase):
    def test_snapshots_continue_when_the_maintenance_broker_loses_the_store(self):
        cluster = TieredCluster(['jackdaw.remote.storage.snapshot.interval.ms=200'])
        mounts = {node: cluster.folder / f'mount-{node}' for node in NODES}
        for node, mount in mounts.items():
            mount.symlink_to(cluster.store)
            cluster.brokers[node].arguments += ['--override', f'jackdaw.remote.storage.url=file://{mount}']
        with cluster:
            root = cluster.root()
            wait_for(lambda: bool(claims(root)))
            # Whichever broker holds the claim loses the store in one of the rounds.
            for survivor in (3, 1):
                for node, mount in mounts.items():
                    mount.unlink(missing_ok=True)
                    if node == survivor:
                        mount.symlink_to(cluster.store)
                name = f'created-with-{survivor}'
                cluster.topic(name, replicas=[survivor])
                wait_for(lambda name=name: any(name.encode() in read(path) for path in root.glob('metadata/*.snapshot')))


def read(path: pathlib.Path) -> bytes:
    try:
        return path.read_bytes()
    except FileNotFoundError:
        return b''


if __name__ == '__main__':
    unittest.main()

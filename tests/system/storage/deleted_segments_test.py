#!/usr/bin/env python3
"""An operator deletes segment files to free disk space."""
import json
import os
import shutil
import signal
import struct
import subprocess
import unittest

from support import kafka
from support.broker import BIN, Broker
from disk_waits import wait_until
from support.small_disks import SmallDisks
from support.three_nodes import NODES, Jackdaws
from support.tiered import HOUR, LATEST_TIERED, TieredCluster
from support.waiting import wait_for

FREQUENT_CHECKS = ('log.retention.check.interval.ms=200', 'log.initial.task.delay.ms=0')
EARLIEST = -2
RECORDS = [(at, b'%d' % at) for at in range(5)]


def write_segments(client, topic, records=RECORDS):
    """One segment for each record, because their timestamps are further apart than segment.ms."""
    for at, value in records:
        client.send_produce(topic, 0, kafka.record_batch([value], timestamp_ms=1_700_000_000_000 + at * 10 ** 9, key=value[:9]))
        assert client.produce_answer()[1:] == (0, at)


def create(client, topic, nodes, policy='delete'):
    configs = {'retention.ms': '-1', 'flush.messages': '1', 'cleanup.policy': policy, 'min.compaction.lag.ms': str(10 ** 12)}
    client.create_topic(topic, 1, configs.items(), nodes=nodes)


def delete(directory, bases, suffix='*'):
    for base in bases:
        for path in directory.glob(f'{base:020}.{suffix}'):
            path.unlink(missing_ok=True)


def stored(directory):
    """The records in a replica's files, or None while they change."""
    try:
        return [record for path in sorted(directory.glob('*.log')) for record in kafka.read_batches(path.read_bytes())]
    except FileNotFoundError:
        return None


def stored_bytes(path):
    try:
        return path.read_bytes()
    except FileNotFoundError:
        return None


def read(client, topic, end=len(RECORDS)):
    try:
        return list(client.read(topic, 0, client.list_offset(topic, 0, EARLIEST), end))
    except ValueError:
        return None


def jackdaw(broker, *arguments):
    return subprocess.run([BIN / 'jackdaw', '-b', f'127.0.0.1:{broker.port}', *arguments], capture_output=True, check=False).stdout


def is_listed(broker, topic, first, last):
    command = f'discard-corrupt {topic}-0 --broker 1 --first {first} --last {last}'
    return wait_until(lambda: command in str(json.loads(jackdaw(broker, '-o', 'json', 'cluster', 'explain'))))


def delete_records(client, topic, before):
    rows = kafka.array([kafka.string(topic) + kafka.array([struct.pack('>iq', 0, before)])])
    assert client.call(21, 0, rows + struct.pack('>i', 10_000)).data[-2:] == bytes(2)


def fill_disk(disks, free_bytes):
    with open(disks.directory(3) / 'other', 'wb') as file:
        os.posix_fallocate(file.fileno(), 0, shutil.disk_usage(disks.directory(3)).free - free_bytes)


def fill(cluster, topic, policy='delete', records=RECORDS):
    cluster.ask(lambda client: create(client, topic, NODES, policy) or True)
    cluster.leaders(topic, [1])
    cluster.wait_for(topic)
    with cluster.client(1) as client:
        write_segments(client, topic, records)


class ThreeReplicas(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Jackdaws(FREQUENT_CHECKS))

    def directory(self, node, topic):
        return self.cluster.brokers[node].data / f'{topic}-0'

    def test_deleted_segments_are_restored_without_a_reader(self):
        cases = {f'{name}-{node}-{policy}': (node, bases, suffix, policy)
                 for name, bases, suffix in (('first', [0, 1], '*'), ('middle', [1, 2], 'log'), ('active', [4], '*'),
                                             ('scattered', [0, 2, 4], 'log'), ('directory', None, None))
                 for node, policy in ((1, 'delete'), (2, 'delete'), (1, 'compact'))}
        for topic, (node, bases, suffix, policy) in cases.items():
            fill(self.cluster, topic, policy)
            directory = self.directory(node, topic)
            if bases:
                delete(directory, bases, suffix)
            else:
                directory.rename(self.cluster.brokers[node].folder / topic)
        records = [*RECORDS, (5, b'5')]
        for topic, (node, *_) in cases.items():
            with self.subTest(topic), self.cluster.client(1) as client:
                self.assertTrue(wait_until(lambda: stored(self.directory(node, topic)) == RECORDS), self.cluster.output(node))
                write_segments(client, topic, records[-1:])
                self.assertTrue(wait_until(lambda: read(client, topic, 6) == records))
                self.assertEqual(stored(self.directory(node, topic)), records)

    def test_a_segment_that_contains_the_log_start_offset_is_restored(self):
        self.cluster.ask(lambda client: create(client, 'inside', NODES) or True)
        self.cluster.leaders('inside', [1])
        self.cluster.wait_for('inside')
        with self.cluster.client(1) as client:
            for _, value in RECORDS:
                client.produce('inside', 0, [value])
            delete_records(client, 'inside', 2)
            for node in (1, 2):
                delete(self.directory(node, 'inside'), [0])
                self.assertTrue(wait_until(lambda: (stored(self.directory(node, 'inside')) or [])[-3:] == RECORDS[2:]),
                                self.cluster.output(node))
            self.assertTrue(wait_until(lambda: read(client, 'inside') == RECORDS[2:]), self.cluster.output(1))

    def test_first_segments_that_no_replica_has_wait_for_delete_records(self):
        fill(self.cluster, 'everywhere')
        for node in NODES:
            self.cluster.signal(node, signal.SIGSTOP)
            delete(self.directory(node, 'everywhere'), [0, 1])
        for node in NODES:
            self.cluster.signal(node, signal.SIGCONT)
        with self.cluster.client(1) as client:
            self.assertTrue(is_listed(self.cluster.brokers[1], 'everywhere', 0, 0), self.cluster.output(1))
            self.assertEqual(client.list_offset('everywhere', 0, EARLIEST), 0)
            delete_records(client, 'everywhere', 2)
            self.assertTrue(wait_until(lambda: read(client, 'everywhere') == RECORDS[2:]), self.cluster.output(1))


class OneReplica(unittest.TestCase):
    def test_a_read_finds_deleted_segments(self):
        with Broker() as broker, broker.client() as client:
            create(client, 't', ())
            write_segments(client, 't')
            self.assertEqual(broker.stop(), 0)   # so that no file is open
            with broker.start().client() as again:
                self.assertEqual(again.list_offset('t', 0), 5)
                delete(broker.data / 't-0', [0, 2])
                self.assertIsNone(read(again, 't'))
                self.assertTrue(is_listed(broker, 't', 0, 0) and is_listed(broker, 't', 2, 2), broker.output())
                self.assertEqual(list(again.read('t', 0, 3, 5)), RECORDS[3:])
                jackdaw(broker, 'log', 'discard-corrupt', 't-0', '--broker', '1', '--first', '0', '--last', '0', '--yes')
                self.assertEqual(read(again, 't', 2), RECORDS[1:2])

    def test_the_log_start_offset_advances_only_at_a_restart(self):
        """Otherwise consumers would skip acknowledged records, such as the first ones of an open transaction."""
        with Broker(FREQUENT_CHECKS) as broker, broker.client() as client:
            create(client, 't', ())
            write_segments(client, 't', RECORDS[:2])
            delete(broker.data / 't-0', [0, 1], 'log')
            self.assertTrue(is_listed(broker, 't', 0, 0) and is_listed(broker, 't', 1, 1), broker.output())
            write_segments(client, 't', RECORDS[2:])
            self.assertEqual((client.list_offset('t', 0, EARLIEST), read(client, 't')), (0, None))
            self.assertEqual(broker.stop(), 0)
            with broker.start().client() as again:
                self.assertTrue(wait_until(lambda: read(again, 't') == RECORDS[2:]), broker.output())

    def test_files_that_are_moved_back_are_served_again(self):
        with Broker(FREQUENT_CHECKS) as broker, broker.client() as client:
            create(client, 't', ())
            write_segments(client, 't')
            paths = [path for base in (0, 2, 4) for path in (broker.data / 't-0').glob(f'{base:020}.*')]
            for path in paths:
                path.rename(broker.folder / path.name)
            self.assertTrue(all(is_listed(broker, 't', at, at) for at in (0, 2, 4)), broker.output())
            for path in paths:
                (broker.folder / path.name).rename(path)
            jackdaw(broker, 'log', 'discard-corrupt', 't-0', '--broker', '1', '--first', '2', '--last', '2', '--yes')
            self.assertTrue(wait_until(lambda: read(client, 't') == RECORDS), broker.output())
            self.assertEqual(broker.stop(), 0)
            with broker.start().client() as again:
                self.assertTrue(wait_until(lambda: read(again, 't') == RECORDS), broker.output())

    def test_a_log_whose_flush_failed_without_its_directory_accepts_records_again(self):
        with Broker(('log.retention.check.interval.ms=1500', 'log.initial.task.delay.ms=0')) as broker, broker.client() as client:
            client.create_topic('t', 1, [('retention.ms', '-1'), ('flush.ms', '300')])
            client.produce('t', 0, [b'0'])
            shutil.rmtree(broker.data / 't-0')
            self.assertTrue(is_listed(broker, 't', 0, 0), broker.output())
            client.produce('t', 0, [b'1'])
            self.assertEqual(list(client.read('t', 0, 1, 2)), RECORDS[1:2])

    def test_retention_continues_after_deleted_segments(self):
        with Broker(FREQUENT_CHECKS) as broker, broker.client() as client:
            client.create_topic('t', 1, [('retention.ms', '-1')])
            write_segments(client, 't')
            self.assertEqual(broker.stop(), 0)   # so that retention has to read the timestamps
            with broker.start().client() as again:
                self.assertEqual(again.list_offset('t', 0), 5)
                delete(broker.data / 't-0', [0, 2])
                subprocess.run([BIN / 'jackdaw', '-b', f'127.0.0.1:{broker.port}', 'topic', 'alter', 't', '--set', 'retention.ms=1000',
                                '--yes'], check=True, capture_output=True)
                self.assertTrue(wait_until(lambda: again.list_offset('t', 0, EARLIEST) == 5), broker.output())
                write_segments(again, 't', [(5, b'5')])


class FreedSpace(unittest.TestCase):
    def test_segments_are_restored_only_below_the_disk_limit(self):
        disks = SmallDisks(self, [3], 8)
        with Jackdaws(FREQUENT_CHECKS, data={1: None, 2: None, 3: disks.paths[3]}, command={3: disks.command},
                      shape='combined') as cluster:
            records = [(at, bytes([97 + at]) * 400_000) for at in range(5)]
            fill(cluster, 't', records=records)
            directory, other = disks.directory(3) / 't-0', disks.directory(3) / 'other'
            fill_disk(disks, 650_000)   # 92% are then used
            delete(directory, [0, 1, 2])
            cluster.brokers[3].said('would fill more than 85% of the disk')
            self.assertLess(disks.usage()[3], 85)
            other.unlink()
            self.assertTrue(wait_until(lambda: stored(directory) == records), cluster.output(3))

    def test_a_corrupt_end_of_a_segment_is_repaired_above_the_disk_limit(self):
        disks = SmallDisks(self, [3], 8)
        with Jackdaws((), data={1: None, 2: None, 3: disks.paths[3]}, command={3: disks.command}, shape='combined') as cluster:
            records = [(at, bytes([97 + at]) * 150_000) for at in range(5)]
            cluster.ask(lambda client: create(client, 't', (3, 1, 2)) or True)
            cluster.leaders('t', [3])
            cluster.wait_for('t')
            with cluster.client(3) as client:
                write_segments(client, 't', records)
            cluster.stop(3)
            path = disks.directory(3) / 't-0' / f'{1:020}.log'
            intact = path.read_bytes()
            path.write_bytes(bytes(4096) + intact[4096:])
            fill_disk(disks, 1_000_000)
            cluster.launch(3)
            cluster.wait_for('t')
            with cluster.client(3) as client:   # a consumer's Fetch, which a follower serves too
                rows = kafka.array([kafka.string('t') + kafka.array([struct.pack('>iiqqi', 0, -1, 1, -1, 1 << 20)])])
                fetch = struct.pack('>iiiibii', -1, 100, 1, 1 << 20, 0, 0, -1) + rows + kafka.array([]) + kafka.string('')
                self.assertTrue(wait_until(lambda: client.call(1, 11, fetch) and stored_bytes(path) == intact), cluster.output(3))

    def test_a_tiered_segment_is_restored_above_the_disk_limit(self):
        disks = SmallDisks(self, [3], 16)
        with TieredCluster(data={1: None, 2: None, 3: disks.paths[3]}, command={3: disks.command}, shape='combined') as cluster:
            topic = cluster.topic('t', [3], local_retention_ms=10_000 * HOUR).write_segments(3, 20_000).write_tail()
            wait_for(lambda: topic.offset(LATEST_TIERED), 29)
            fill_disk(disks, 1_900_000)
            path = disks.directory(3) / 't-0' / f'{0:020}.log'
            intact = path.read_bytes()
            delete(path.parent, [0])
            self.assertTrue(wait_until(lambda: stored_bytes(path) == intact), cluster.output(3))
            self.assertEqual(topic.read(), topic.written)


if __name__ == '__main__':
    unittest.main()

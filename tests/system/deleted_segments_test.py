#!/usr/bin/env python3
"""An operator deletes segment files to free disk space."""
import json
import os
import shutil
import signal
import subprocess
import unittest

import kafka
from broker import BIN, Broker
from disk_trouble_test import wait_until
from small_disks import SmallDisks
from three_nodes import NODES, Jackdaws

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


def read(client, topic, end=len(RECORDS)):
    try:
        return list(client.read(topic, 0, client.list_offset(topic, 0, EARLIEST), end))
    except ValueError:
        return None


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

    def test_first_segments_that_no_replica_has_are_deleted(self):
        fill(self.cluster, 'everywhere')
        for node in NODES:
            self.cluster.signal(node, signal.SIGSTOP)
            delete(self.directory(node, 'everywhere'), [0, 1])
        for node in NODES:
            self.cluster.signal(node, signal.SIGCONT)
        with self.cluster.client(1) as client:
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
                self.assertTrue(wait_until(lambda: read(again, 't', 2) == RECORDS[1:2]), broker.output())
                explain = [BIN / 'jackdaw', '-b', f'127.0.0.1:{broker.port}', '-o', 'json', 'cluster', 'explain']
                self.assertTrue(wait_until(lambda: 'discard-corrupt t-0 --broker 1 --first 2 --last 2' in str(
                    json.loads(subprocess.run(explain, capture_output=True, check=False).stdout))))
                self.assertEqual(list(again.read('t', 0, 3, 5)), RECORDS[3:])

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
            with open(other, 'wb') as file:   # 92% are then used
                os.posix_fallocate(file.fileno(), 0, shutil.disk_usage(directory).free - 650_000)
            delete(directory, [0, 1, 2])
            cluster.brokers[3].said('would fill more than 85% of the disk')
            self.assertLess(disks.usage()[3], 85)
            other.unlink()
            self.assertTrue(wait_until(lambda: stored(directory) == records), cluster.output(3))


if __name__ == '__main__':
    unittest.main()

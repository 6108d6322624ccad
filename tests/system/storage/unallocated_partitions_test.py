#!/usr/bin/env python3
"""Partitions that have no directory before their first write."""
import pathlib
import tempfile
import unittest

from support import kafka
from support.broker import Broker
from support.recovery_case import eventually, jackdaw, move_metadata_log_aside, wipe
from support.three_nodes import APART, NODES, Jackdaws

REQUEST_TIMED_OUT = 7


class Unallocated(unittest.TestCase):
    def setUp(self):
        self.cluster = Jackdaws(['jackdaw.lazy.partitions.threshold=0'], shape=APART).__enter__()
        self.addCleanup(self.cluster.__exit__)
        self.brokers = self.cluster.brokers

    def cli(self, *arguments):
        done = jackdaw('-b', self.cluster.servers(), *arguments)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def create(self, topic, partitions, replicas):
        with self.cluster.client(2) as client:
            client.create_topic(topic, partitions, nodes=replicas)
        self.cluster.leaders(topic, replicas)

    def at_leader(self, topic, partition, action):
        def attempt():
            running = [node for node in NODES if self.brokers[node].process.poll() is None]
            with self.cluster.client(self.cluster.leaders(topic, running)[partition]) as client:
                return action(client)
        return eventually(attempt)

    def write(self, topic, partition, value, acks=-1):
        return self.at_leader(topic, partition, lambda client: client.produce(topic, partition, [value], acks))

    def directories(self, node):
        return sorted(path.name for path in self.brokers[node].data.glob('t-*'))

    def expect_on_disk(self, node, directory, values):
        eventually(lambda: self.assertEqual([value for path in self.brokers[node].data.glob(f'{directory}/*.log')
                                             for _, value in kafka.read_batches(path.read_bytes())], values))

    def expect_records(self, partition, values):
        self.at_leader('t', partition, lambda client: self.assertEqual(
            [value for _, value in client.read('t', partition, 0, client.list_offset('t', partition))], values))

    def test_only_the_first_write_needs_a_controller(self):
        self.create('t', 3, NODES)
        self.write('t', 0, b'first')
        self.assertIn('t-1', self.cli('log', 'explain', 't-1'))
        self.cli('cluster', 'log-dirs')
        self.cli('topic', 'describe', 't', '--offsets')
        for controller in self.cluster.controllers.values():
            controller.kill()
        with self.cluster.client(1) as client:
            self.assertEqual(client.produce('t', 0, [b'second']), 1)
            self.assertEqual(client.list_offset('t', 1), 0)
            self.assertEqual(client.fetch('t', 1, 0, max_wait_ms=0), (0, b''))
            client.send_produce('t', 1, kafka.record_batch([b'rejected']))
            self.assertEqual(client.produce_answer()[1], REQUEST_TIMED_OUT)
        self.brokers[1].said('Partition allocation timed out')
        self.assertEqual([self.directories(node) for node in NODES], [['t-0']] * 3)
        for controller in self.cluster.controllers.values():
            controller.launch()
        self.write('t', 1, b'retried')
        self.expect_records(1, [b'retried'])

    def test_a_lost_disk_takes_only_written_partitions_offline(self):
        self.create('t', 2, (1,))
        self.write('t', 0, b'lost')
        wipe(self.brokers[1])
        self.brokers[1].start()
        with self.cluster.client(1) as client:
            self.assertEqual(eventually(lambda: client.produce('t', 1, [b'new'])), 0)
            self.assertRaises(kafka.Refused, client.list_offset, 't', 0)
        self.brokers[1].stop()
        self.brokers[1].start()
        with self.cluster.client(1) as client:
            self.assertEqual(eventually(lambda: list(client.read('t', 1, 0, 1))), [(0, b'new')])

    def test_records_survive_the_loss_of_their_allocation(self):
        self.create('t', 3, NODES)
        self.cluster.stop(1)
        for partition in range(3):
            self.write('t', partition, b'old')
        for node in 2, 3:
            self.cluster.kill(node)
        # Broker 2 has not yet replicated this partition, so it must not claim it.
        for path in [*self.brokers[2].data.glob('t-2/0*'), *self.brokers[2].data.glob('*-checkpoint')]:
            path.unlink()
        self.cluster.launch(1)
        eventually(lambda: self.cli('quorum', 'recover', '--execute'))
        self.write('t', 1, b'new', acks=1)
        for node in 2, 3:
            move_metadata_log_aside(self.brokers[node])
            self.brokers[node].start()
        self.brokers[2].said(r'Found records in an unallocated partition \(partition=t-0')
        for partition, value in enumerate([b'old', b'new', b'old']):
            self.expect_records(partition, [value])
        self.expect_on_disk(1, 't-0', [b'old'])
        self.expect_on_disk(2, 't-1.quorum-recovery.*', [b'old'])


class FailedDirectories(unittest.TestCase):
    def test_first_writes_use_a_healthy_directory(self):
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        broker = self.enterContext(Broker(['jackdaw.lazy.partitions.threshold=0', f'log.dirs={root}/a,{root}/b,{root}/c']))

        def fail(name):
            (root / name).rename(root / f'{name}.failed')
            (root / name).touch()

        def write(partitions):
            with broker.client() as client:
                for partition in partitions:
                    self.assertEqual(eventually(lambda at=partition: client.produce('t', at, [b'x'])), 0)

        with broker.client() as client:
            client.create_topic('t', 6)
        fail('c')
        write(range(3))   # before the broker detects the failure
        broker.stop()
        broker.start()   # with a missing directory, the controller assigns directories
        fail('b')
        broker.said(r'Data directory failed.*/b\)')
        write(range(3, 6))


if __name__ == '__main__':
    unittest.main()

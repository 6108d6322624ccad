#!/usr/bin/env python3
"""Cordoning, and automatic balancing onto a fourth broker."""
import struct
import subprocess
import tempfile
import unittest

from support.broker import BIN, Broker, free_port
from support.kafka import array, string
from support.three_nodes import Jackdaws

THROTTLE = 'jackdaw.auto.balance.throttle.bytes.per.second'
PARTITIONS = 12
INCREMENTAL_ALTER_CONFIGS, BROKER_RESOURCE, SET = 44, 4, 0


def values(partition):
    return [f'{partition}-{i}'.encode().ljust(2000) for i in range(5)]


class AutoBalance(unittest.TestCase):
    def setUp(self):
        # A fetch returns one batch, so no move completes until the throttle is raised.
        self.cluster = self.enterContext(Jackdaws(['jackdaw.auto.balance.enable=true', f'{THROTTLE}=1', 'replica.fetch.max.bytes=2500']))
        self.cluster.create_topic('t', PARTITIONS)
        for partition, leader in self.cluster.leaders('t').items():
            with self.cluster.client(leader) as client:
                for value in values(partition):
                    client.produce('t', partition, [value])
        port = self.cluster.ports[4] = free_port()
        self.cluster.hosts = {**self.cluster.hosts, 4: '127.0.0.1'}
        listener = f'PLAINTEXT://127.0.0.1:{port}'
        data = self.enterContext(tempfile.TemporaryDirectory())
        self.new = self.enterContext(Broker(port=port, overrides=[
            *self.cluster.brokers[1].arguments[1::2], 'node.id=4', 'process.roles=broker', f'listeners={listener}',
            f'advertised.listeners={listener}', f'log.dirs={data}']))
        self.wait_for_replicas(5)

    def jackdaw(self, command):
        done = subprocess.run([BIN / 'jackdaw', '-b', self.cluster.servers(), *command.split()],
                              capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def wait_for_replicas(self, count, in_sync=0):
        def matches(client):
            client.metadata(['t'])
            return [sum(4 in nodes for nodes in of.values()) for of in (client.replicas, client.in_sync)] == [count, in_sync] or None
        self.cluster.ask(matches)

    def finish_and_verify(self):
        self.jackdaw(f'config set broker default {THROTTLE}=100000000')
        self.new.said(r'Automatic balancing completed \(brokers=4\)')
        self.wait_for_replicas(9, in_sync=9)
        self.cluster.ask(lambda client: [row[1] for row in client.metadata(['t'])[1]['t'][1].values()].count(4) == 3 or None)
        for p in range(PARTITIONS):
            read = self.cluster.ask(lambda client, p=p: list(client.read('t', p, 0, client.list_offset('t', p))), (4, 1, 2, 3))
            self.assertEqual(read, list(enumerate(values(p))))
        self.assertNotIn('replication.throttled', self.jackdaw('cluster events'))

    def test_survives_controller_failover(self):
        controller = self.cluster.controller()
        self.cluster.kill(controller)
        self.new.said(f'Automatic balancing paused.*broker {controller} is offline')
        self.wait_for_replicas(5)
        self.cluster.launch(controller)
        self.finish_and_verify()

    def test_resumes_after_a_crash_and_does_not_throttle_catch_up(self):
        self.new.kill()
        self.wait_for_replicas(0)
        self.new.start()
        self.finish_and_verify()
        self.jackdaw(f'config set broker default {THROTTLE}=1')
        self.new.stop()
        self.wait_for_replicas(9)
        self.jackdaw('bench produce -t t --records 2000 --keys 100 --batch 1k')
        self.new.start()
        self.wait_for_replicas(9, in_sync=9)

    def test_cordons_a_broker_that_is_down(self):
        self.new.stop()
        entry = string('cordoned.log.dirs') + struct.pack('>b', SET) + string('*')
        resource = struct.pack('>b', BROKER_RESOURCE) + string('4') + array([entry])
        for node in self.cluster.brokers:
            with self.cluster.client(node) as client:
                response = client.call(INCREMENTAL_ALTER_CONFIGS, 0, array([resource]) + struct.pack('>?', False))
                self.assertEqual(response.unpack('>iih')[2], 0)
                self.assertRaisesRegex(ValueError, 'error 39.*cordoned', client.create_topic, 'u', 1, nodes=[1, 4])

    def test_cordon_cancels_moves_and_excludes_new_topics(self):
        self.jackdaw('config set broker 4 cordoned.log.dirs=*')
        self.new.said('Automatic balancing stopped.*broker 4 is cordoned')
        self.wait_for_replicas(0)
        with self.cluster.client(1) as client:
            self.assertRaisesRegex(ValueError, 'error 38.*cordoned', client.create_topic, 'u', 1, replicas=4)
            self.assertRaisesRegex(ValueError, 'error 39.*cordoned', client.create_topic, 'u', 1, nodes=[4])
        self.jackdaw('config unset broker 4 cordoned.log.dirs')
        self.finish_and_verify()


if __name__ == '__main__':
    unittest.main()

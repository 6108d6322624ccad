#!/usr/bin/env python3
"""A broker that cannot store metadata loses its leaderships, stops acting as a leader, and recovers with its disk."""
import json
import resource
import signal
import struct
import subprocess
import time
import unittest

from support import kafka
from support.broker import BIN
from support.three_nodes import NODES, Jackdaws

SETTINGS = ('broker.session.timeout.ms=6000', 'metadata.log.max.record.bytes.between.snapshots=100000',
            'auto.leader.rebalance.enable=false', 'replica.fetch.max.bytes=10000',
            'follower.replication.throttled.rate=100')
WIDE_PARTITIONS = 400
NOT_LEADER_OR_FOLLOWER = 6


def commit_large_offsets(client, offset):
    """1.6 MB of metadata, unless the group has this offset already."""
    partitions = kafka.array([struct.pack('>iq', p, offset) + kafka.string('m' * 4000) for p in range(WIDE_PARTITIONS)])
    header = kafka.string('group') + struct.pack('>i', -1) + kafka.string('') + struct.pack('>q', -1)
    client.call(kafka.OFFSET_COMMIT, 2, header + kafka.array([kafka.string('wide') + partitions]))


class StaleMetadata(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Jackdaws(SETTINGS, shape='combined'))
        self.controller = self.cluster.controller()
        self.stale, self.other = (node for node in NODES if node != self.controller)
        self.client = self.enterContext(self.cluster.client(self.controller))
        self.client.create_topic('wide', WIDE_PARTITIONS, nodes=[self.controller])
        self.client.create_topic('replicated', 1, nodes=[self.stale, self.controller, self.other])
        self.cluster.wait_for('replicated')
        self.produce(self.stale, 'replicated', b'before')

    def produce(self, node, topic, value):
        def attempt(client):
            client.send_produce(topic, 0, kafka.record_batch([value]))
            return client.produce_answer()[1] == 0 or None
        self.cluster.ask(attempt, [node])

    def limit_file_size(self, limit):
        pid = self.cluster.pid(self.stale)
        hard = resource.prlimit(pid, resource.RLIMIT_FSIZE)[1]
        resource.prlimit(pid, resource.RLIMIT_FSIZE, (limit or hard, hard))

    def freeze_metadata(self):
        """The broker misses entries, and the snapshot that replaces them exceeds its file size limit."""
        self.limit_file_size(1 << 20)
        self.cluster.signal(self.stale, signal.SIGSTOP)
        for offset in range(40):
            self.client.commit_offset('group', 'wide', 0, offset)
        for offset in range(10):
            commit_large_offsets(self.client, offset)
        self.cluster.signal(self.stale, signal.SIGCONT)
        self.cluster.brokers[self.stale].said('This broker is fenced and its metadata is stale')

    def wait_for_problems(self, node, condition):
        command = [BIN / 'jackdaw', '-b', f'127.0.0.1:{self.cluster.ports[node]}', '-o', 'json', 'cluster', 'explain']
        deadline = time.monotonic() + 30
        while True:
            result = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
            if result.returncode == 0 and condition({row['problem'] for row in json.loads(result.stdout)}):
                return
            self.assertLess(time.monotonic(), deadline, result.stdout + result.stderr)
            time.sleep(0.2)

    def check_replaced(self):
        leader = self.cluster.leaders('replicated', [self.controller, self.other])[0]
        self.produce(leader, 'replicated', b'during')
        with self.cluster.client(self.stale) as client:
            client.send_produce('replicated', 0, kafka.record_batch([b'lost']), acks=1)
            self.assertEqual(client.produce_answer()[1], NOT_LEADER_OR_FOLLOWER)
            self.assertRaises(kafka.Refused, client.fetch, 'replicated', 0, 0)
            self.assertRaises(OSError, client.metadata)
        for node in self.controller, self.stale:
            self.wait_for_problems(node, lambda found: 'broker_metadata_stale' in found and 'broker_down' not in found)

    def check_recovery(self):
        self.limit_file_size(None)
        self.cluster.wait_for('replicated')
        self.wait_for_problems(self.controller, lambda found: 'broker_metadata_stale' not in found)
        with self.cluster.client(self.cluster.leaders('replicated')[0]) as client:
            values = [value for _, value in client.read('replicated', 0, 0, client.list_offset('replicated', 0))]
        self.assertEqual(values, [b'before', b'during'])

    def test_is_fenced_until_it_has_caught_up(self):
        self.freeze_metadata()
        self.check_replaced()
        self.check_recovery()
        output = self.cluster.brokers[self.controller].said('Broker is not applying the metadata log', 'Broker fenced.*stale metadata')
        self.assertEqual(output.count('Broker fenced'), 1, output)

    def test_repeated_pauses_are_reported(self):
        for _ in range(3):
            self.cluster.signal(self.stale, signal.SIGSTOP)
            time.sleep(1.2)
            self.cluster.signal(self.stale, signal.SIGCONT)
            self.cluster.ask(lambda client: client.metadata(), [self.stale])
        self.wait_for_problems(self.controller, lambda found: 'broker_pausing' in found)

    def test_keeps_serving_its_sole_replica(self):
        self.client.create_topic('sole', 1, nodes=[self.stale])
        self.produce(self.stale, 'sole', b'before')
        self.freeze_metadata()
        self.check_replaced()
        self.assertEqual(self.cluster.leaders('sole', NODES)[0], self.stale)
        self.produce(self.stale, 'sole', b'during')
        with self.cluster.client(self.stale) as client:
            self.assertEqual([value for _, value in client.read('sole', 0, 0, 2)], [b'before', b'during'])
        self.check_recovery()

    def test_stops_leading_when_its_follower_joins_the_isr(self):
        def produce_acks_1(value):
            with self.cluster.client(self.stale, timeout_s=10) as client:
                client.send_produce('pair', 0, kafka.record_batch([value]), acks=1)
                return client.produce_answer()[1]

        def cli(*arguments):
            subprocess.run([BIN / 'jackdaw', '-b', f'127.0.0.1:{self.cluster.ports[self.controller]}', *arguments], check=True,
                           capture_output=True, timeout=30)

        configs = (('min.insync.replicas', '1'), ('follower.replication.throttled.replicas', '*'))
        self.client.create_topic('pair', 1, configs, nodes=[self.stale])
        for _ in range(4):
            self.produce(self.stale, 'pair', bytes(9000))
        cli('reassign', 'run', 'pair', '--replicas', '2', '--no-wait')
        self.freeze_metadata()
        self.assertEqual(produce_acks_1(b'during'), 0)
        cli('topic', 'alter', 'pair', '--unset', 'follower.replication.throttled.replicas')
        self.cluster.leaders('pair', [self.controller, self.other])
        self.assertEqual(produce_acks_1(b'lost'), NOT_LEADER_OR_FOLLOWER)


if __name__ == '__main__':
    unittest.main()

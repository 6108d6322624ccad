#!/usr/bin/env python3
"""A consumer of __consumer_offsets sees no false tombstone and no older offset while its leader or the controller changes."""
import collections
import contextlib
import struct
import threading
import time
import unittest

from support import api, kafka
from support.broker import Broker, free_port
from internal_topics import OFFSETS, keyed_records
from support.recovery_case import eventually
from support.three_nodes import CLUSTER_ID
from support.waiting import wait_until

CONTROLLERS, BROKERS = (101, 102, 103), (1, 2, 3, 4)
BUSY = [(group, partition) for group in ('a', 'b') for partition in range(3)]
IDLE = [('a', 3), ('idle', 0)]   # committed once, so incremental responses omit them


class Consumer(unittest.TestCase):
    entry = 1   # the broker that the test connects to

    def setUp(self):
        ports = {node: free_port() for node in CONTROLLERS}
        voters = ','.join(f'{node}@127.0.0.1:{port}' for node, port in ports.items())
        common = (f'jackdaw.cluster.id={CLUSTER_ID}', f'controller.quorum.voters={voters}', 'controller.listener.names=CONTROLLER',
                  'offsets.topic.num.partitions=1', 'offsets.topic.replication.factor=4', 'auto.leader.rebalance.enable=false',
                  'min.insync.replicas=1')
        self.nodes = {node: Broker(port=port, overrides=(
            *common, f'node.id={node}', 'process.roles=controller', f'listeners=CONTROLLER://127.0.0.1:{port}'))
            for node, port in ports.items()}
        self.nodes |= {node: Broker((*common, f'node.id={node}', 'process.roles=broker')) for node in BROKERS}
        for node in self.nodes.values():
            self.addCleanup(node.launch().__exit__)
        eventually(lambda: self.assertEqual(len(self.call(1, lambda client: client.metadata()[0])), len(BROKERS)))
        self.call(1, lambda client: client.create_topic('orders', 4))
        self.committed, self.seen, self.position = {}, collections.defaultdict(list), 0
        for key in IDLE + BUSY:
            eventually(lambda key=key: self.commit(key, 1))
        self.partial = wait_until(lambda: len(found := [n for n in BROKERS if self.is_partial(n)]) == 2 and found, 'partial copies')
        self.full = [node for node in BROKERS if node not in self.partial]
        self.entry = self.partial[1]   # never stopped
        eventually(self.leader)
        self.is_done = False
        threads = [threading.Thread(target=self.repeat, args=[step]) for step in (self.commit_all, self.poll)]
        for thread in threads:
            thread.start()
            self.addCleanup(thread.join)
        self.addCleanup(setattr, self, 'is_done', True)
        self.committer = threads[0]

    def call(self, node, action):
        with kafka.Client(self.nodes[node].port, timeout_s=8) as client:
            return action(client)

    def is_partial(self, node):
        return 'partial=1' in (self.nodes[node].data / '__cluster_metadata-0/quorum-state').read_text()

    def leader(self):
        return self.call(self.entry, lambda client: client.metadata([OFFSETS])[1][OFFSETS][1][0][1])

    def commit(self, key, offset):
        self.call(self.entry, lambda client: client.commit_offset(key[0], 'orders', key[1], offset))
        self.committed[key] = offset

    def repeat(self, step):
        while not self.is_done:
            with contextlib.suppress(OSError, kafka.Refused, KeyError):
                step()
            time.sleep(0.02)

    def commit_all(self):
        for key in BUSY:
            self.commit(key, self.committed[key] + 1)

    def poll(self):
        data = self.call(self.leader(), lambda client: client.fetch(OFFSETS, 0, self.position, max_wait_ms=200)[1])
        for offset, key, value in keyed_records(data):
            fields = kafka.Reader(key)
            if offset >= self.position and fields.unpack('>h') <= 1:
                group, _, partition = fields.string(), fields.string(), fields.unpack('>i')
                self.seen[group, partition].append(value and struct.unpack_from('>q', value, 2)[0])
            self.position = max(self.position, offset + 1)

    def check(self):
        """Waits for commits that are made from now on."""
        wanted = {key: offset + 2 * (key in BUSY) for key, offset in self.committed.items()}
        wait_until(lambda: all(((self.seen[key] or [0])[-1] or 0) >= offset for key, offset in wanted.items()), 'the commits', 30)
        for key in wanted:
            offsets = list(self.seen[key])
            self.assertNotIn(None, offsets, key)
            self.assertEqual(offsets, sorted(offsets), key)
        self.assertEqual([self.seen[key] for key in IDLE], [[1]] * len(IDLE))

    def move_leader(self, node):
        def attempt():
            with api.Connection(self.nodes[self.entry].port) as admin:
                rows = [{'partition_index': 0, 'replicas': [node, *(other for other in BROKERS if other != node)]}]
                admin.ask('alter_partition_reassignments', 0, timeout_ms=5000, topics=[{'name': OFFSETS, 'partitions': rows}])
                admin.ask('elect_leaders', 2, allowed=['ELECTION_NOT_NEEDED'], election_type=0, timeout_ms=5000,
                          topic_partitions=[{'topic': OFFSETS, 'partitions': [0]}])
            self.assertEqual(self.leader(), node)
        eventually(attempt)
        self.check()

    def check_last_commit(self):
        self.is_done = True
        self.committer.join()
        time.sleep(0.5)
        eventually(self.commit_all)
        wait_until(lambda: self.poll() or {key: offsets[-1] for key, offsets in self.seen.items()} == self.committed, 'the end', 10)

    def test_leader_moves_between_partial_and_full_copies(self):
        for node in [self.partial[0], self.full[0], self.partial[1], self.partial[0], self.full[1]] * 2 + [self.partial[0]]:
            self.move_leader(node)
        self.check_last_commit()

    def test_controller_fails_over(self):
        self.move_leader(self.partial[0])
        for stop in Broker.kill, Broker.stop, Broker.kill:
            controller = self.nodes[eventually(lambda: self.call(self.entry, kafka.Client.controller))]
            stop(controller)
            self.check()
            controller.launch()
            self.check()
        self.assertEqual(self.leader(), self.partial[0])
        self.check_last_commit()


if __name__ == '__main__':
    unittest.main()

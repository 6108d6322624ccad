#!/usr/bin/env python3
"""librdkafka consumers keep their partitions through a quorum outage that is longer than their session timeout."""
import json
import subprocess
import time
import unittest

from support import api, rdkafka
from support.broker import BIN
from support.three_nodes import APART, NODES, Jackdaws

TOPIC, GROUP = 'orders', 'billing'
SESSION_TIMEOUT_S = 15


class QuorumOutage(unittest.TestCase):
    def start(self, shape):
        self.cluster = self.enterContext(Jackdaws(('group.initial.rebalance.delay.ms=0',), shape=shape))
        coordinator = self.cluster.ask(lambda client: client.coordinator(GROUP))
        self.survivor = next(node for node in NODES if node != coordinator)
        self.client = self.enterContext(api.Connection(self.cluster.ports[self.survivor]))
        self.client.create_topic(TOPIC, 1, nodes=[self.survivor])
        self.consumer = rdkafka.Consumer(self.cluster.servers(), TOPIC, {
            'group.id': GROUP, 'auto.offset.reset': 'earliest', 'session.timeout.ms': SESSION_TIMEOUT_S * 1000, 'log_level': 0})
        self.addCleanup(self.consumer.close)
        self.consumed = 0

    def produce_and_consume(self):
        value = b'%d' % self.consumed
        self.client.produce(TOPIC, 0, [value])
        deadline = time.monotonic() + 20
        while not isinstance(record := self.consumer.poll(100), tuple):
            self.assertLess(time.monotonic(), deadline, f'record {self.consumed} was not consumed')
        self.assertEqual(record, (0, self.consumed, value))
        self.consumed += 1

    def members(self):
        group = api.patiently(lambda: self.client.ask('describe_groups', 5, groups=[GROUP]))['groups'][0]
        return [member['member_id'] for member in group['members']]

    def committed(self):
        topics = [{'name': TOPIC, 'partition_indexes': [0]}]
        response = api.patiently(lambda: self.client.ask('offset_fetch', 7, group_id=GROUP, topics=topics))
        return response['topics'][0]['partitions'][0]['committed_offset']

    def problems(self):
        command = [BIN / 'jackdaw', '-b', f'127.0.0.1:{self.cluster.ports[self.survivor]}', '-o', 'json', 'cluster', 'explain']
        return [row['problem'] for row in json.loads(subprocess.check_output(command, timeout=60))]

    def check_outage(self, voters):
        self.produce_and_consume()
        members = self.members()
        majority = [voters[node] for node in NODES if node != self.survivor]
        for process in majority:
            process.process.kill()
        end = time.monotonic() + SESSION_TIMEOUT_S + 5
        while time.monotonic() < end:
            time.sleep(0.2)
            self.produce_and_consume()
        if self.cluster.is_apart:   # a broker that cannot finish starting must not block the diagnosis
            restarted = self.cluster.brokers[next(node for node in NODES if node != self.survivor)]
            restarted.kill()
            restarted.launch()
            restarted.said('Metadata quorum voters')
        self.assertIn('no_active_controller', self.problems())
        for process in majority:
            process.kill()
            process.launch()
        deadline = time.monotonic() + 30
        while self.committed() != self.consumed:
            self.assertLess(time.monotonic(), deadline, 'commits did not resume')
            self.assertNotIsInstance(self.consumer.poll(100), tuple)
        self.assertEqual(self.members(), members)
        self.assertNotIn('no_active_controller', self.problems())

    def test_dedicated_controllers(self):
        self.start(APART)
        self.check_outage(self.cluster.controllers)

    def test_combined_nodes_including_the_coordinator(self):
        self.start('combined')
        self.check_outage(self.cluster.brokers)


if __name__ == '__main__':
    unittest.main()

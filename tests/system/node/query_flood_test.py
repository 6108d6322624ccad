#!/usr/bin/env python3
"""Floods of Metadata requests and monitoring queries are throttled by the request quota, and use bounded memory."""
import struct
import unittest

from support import api, kafka
from support.broker import resident_mib
from support.console import Consoles
from support.waiting import wait_until

DESCRIBE_CLUSTER, THROTTLING_QUOTA_EXCEEDED = 60, 89
# The header's tagged fields, the request's only field, and tagged field 10010 with `include_clients`.
USAGE_QUERY = b'\0' + b'\0' + b'\x01\x9a\x4e\x04' + b'\x01\0\x01\0'


class QueryFlood(unittest.TestCase):
    def setUp(self):
        # A long window keeps the used time, however slowly a busy machine runs the requests.
        self.cluster = self.enterContext(Consoles(nodes=1, settings=['quota.window.num=2', 'quota.window.size.seconds=10']))
        self.client = self.enterContext(api.Connection(self.cluster.ports[1]))

    def fill_usage_table(self):
        with self.cluster.client() as client:
            for number in range(3000):
                client.client_id = f'{number:0250}'
                client.api_versions()

    def test_metadata_for_all_topics_is_throttled(self):
        self.cluster.jackdaw('topic', 'create', *(f'topic-{number}' for number in range(1000)), '-p', 1)
        self.cluster.jackdaw('quota', 'set', '--client-id', 'system-test', 'request_percentage=1')
        # The quota allows 100 ms in a window. That covers the dispatch of these requests, but not their responses.
        all_topics = struct.pack('>ib', -1, False)
        self.assertTrue(any(self.client.call(kafka.METADATA, 4, all_topics).unpack('>i') for _ in range(1500)))

    def test_usage_queries_are_throttled(self):
        self.fill_usage_table()
        self.cluster.jackdaw('quota', 'set', '--client-id', 'system-test', 'request_percentage=1')
        self.assertTrue(any(self.client.call(DESCRIBE_CLUSTER, 0, USAGE_QUERY).unpack('>bi')[1] for _ in range(500)))

    def test_unread_usage_responses_use_bounded_memory(self):
        self.fill_usage_table()
        pid = self.cluster.brokers[1].process.pid
        before = resident_mib(pid)
        for _ in range(1000):
            self.client.send(DESCRIBE_CLUSTER, 0, USAGE_QUERY)
        # This query waits behind those that were accepted.
        self.cluster.jackdaw('top', '--once', '-i', '100ms')
        self.assertLess(resident_mib(pid) - before, 100)
        errors = [self.client.receive()[1].unpack('>bih')[2] for _ in range(1000)]
        self.assertEqual((errors[0], set(errors)), (0, {0, THROTTLING_QUOTA_EXCEEDED}))
        self.assertEqual(self.client.call(DESCRIBE_CLUSTER, 0, USAGE_QUERY).unpack('>bih')[2], 0)

    def test_too_many_pipelined_statistics_queries_are_rejected(self):
        def errors(count):
            query = {'part': 1, 'include_groups': True, 'topic': None, 'group': None}
            return api.errors(self.client.ask_at_once('describe_statistics', 0, [query] * count, {'THROTTLING_QUOTA_EXCEEDED'}))
        wait_until(lambda: errors(500), 'a rejected query')
        self.assertEqual(errors(5), set())


if __name__ == '__main__':
    unittest.main()

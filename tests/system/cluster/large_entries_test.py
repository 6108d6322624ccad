#!/usr/bin/env python3
"""Metadata log entries that exceed socket.request.max.bytes do not stop the quorum."""
import struct
import unittest

from support import kafka
from support.three_nodes import NODES, Jackdaws

OFFSET_FETCH, DELETE_TOPICS = 9, 20
WIDE = 'x' * 249


def commit(client, group, topic, partitions):
    """The error of the last partition."""
    rows = kafka.array([kafka.string(topic) + kafka.array([struct.pack('>iqh', p, 7, 0) for p in partitions])])
    response = client.call(kafka.OFFSET_COMMIT, 2, kafka.string(group) + struct.pack('>ihq', -1, 0, -1) + rows)
    return struct.unpack('>h', response.data[-2:])[0]


def committed_topics(client, group):
    response = client.call(OFFSET_FETCH, 2, kafka.string(group) + struct.pack('>i', -1))

    def partition():
        return response.unpack('>iq'), response.string(), response.unpack('>h')
    topics = response.array(lambda: (response.string(), response.array(partition)))
    return None if response.unpack('>h') else [name for name, _ in topics]


class LargeEntries(unittest.TestCase):
    def test_an_entry_may_exceed_the_request_limit(self):
        nodes = self.enterContext(Jackdaws(['socket.request.max.bytes=100000']))
        nodes.create_topic('other', 1)
        with nodes.client(nodes.controller()) as client:
            client.create_topic(WIDE, 1000)
            for group in range(8):
                self.assertEqual(commit(client, f'g{group}', WIDE, range(1000)), 0)
            client.call(DELETE_TOPICS, 1, kafka.array([kafka.string(WIDE)]) + struct.pack('>i', 30_000))
            self.assertEqual(commit(client, 'g7', 'other', [0]), 0)
        for node in NODES:
            nodes.ask(lambda client: committed_topics(client, 'g7') == ['other'] or None, [node])
        for process in nodes.each_process():
            self.assertNotIn('invalid request size', process.output())


if __name__ == '__main__':
    unittest.main()

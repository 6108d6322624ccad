#!/usr/bin/env python3
"""A crash is detected although the node's name also has an unusable address, as localhost has ::1 in a container without IPv6."""
import tempfile
import unittest

from support import preload
from support.three_nodes import NODES, Jackdaws

UNUSABLE = 'fe80::1'   # without a scope, connect() fails before it sends anything


def isr(client):
    client.metadata(['t'])
    return client.in_sync['t', 0]


class UnusableAddress(unittest.TestCase):
    def test_a_killed_node_is_fenced_before_its_session_expires(self):
        environment = preload.build('other_machine.c', self.enterContext(tempfile.TemporaryDirectory()))
        cluster = Jackdaws(['broker.session.timeout.ms=120000'], shape='combined')
        for broker in cluster.brokers.values():
            broker.environment = environment | {'OTHER_ADDRESS': UNUSABLE}
            broker.arguments = [word.replace('@127.0.0.1', '@localhost') for word in broker.arguments]
        self.enterContext(cluster)
        cluster.create_topic('t', 1)
        controller = cluster.controller()
        victim = next(node for node in NODES if node != controller)
        for _ in range(8):   # it takes a second attempt only if the dying process still accepts the first
            cluster.kill(victim)
            cluster.ask(lambda client: victim not in isr(client) or None, [controller], timeout_s=30)
            cluster.brokers[victim].process.wait()
            cluster.launch(victim)
            cluster.wait_for('t')


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""The cluster test of `./dev test --quick`. It needs only jackdawd and Python."""
import unittest

from support.three_nodes import NODES, Jackdaws


class LeaderFailover(unittest.TestCase):
    def test_acknowledged_records_survive_the_loss_of_two_leaders_in_turn(self):
        cluster = self.enterContext(Jackdaws())
        cluster.create_topic('orders', 1)
        acknowledged = {}

        def produce(nodes):
            """A request that fails is sent again, so only the offset in a response is known to hold its record."""
            for _ in range(100):
                value = f'order {len(acknowledged)}'.encode()
                acknowledged[cluster.ask(lambda client, value=value: produce_if_leader(client, value), nodes)] = value

        def read(client):
            return dict(client.read('orders', 0, 0, max(acknowledged) + 1)) if client.list_offset('orders', 0) > max(acknowledged) else None

        for _ in range(2):
            leader = cluster.leaders('orders')[0]
            produce([leader, *NODES])
            cluster.kill(leader)
            survivors = [node for node in NODES if node != leader]
            produce([cluster.leaders('orders', survivors)[0], *survivors])
            stored = cluster.ask(read, survivors)
            self.assertEqual({offset: stored.get(offset) for offset in acknowledged}, acknowledged)
            cluster.launch(leader)
            cluster.wait_for('orders')
        self.assertEqual(len(acknowledged), 400)


def produce_if_leader(client, value):
    try:
        return client.produce('orders', 0, [value])
    except ValueError:   # an error code, such as NOT_LEADER_OR_FOLLOWER
        return None


if __name__ == '__main__':
    unittest.main()

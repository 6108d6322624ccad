#!/usr/bin/env python3
"""A node sends no request to a process that merely has the address of its peer."""
import unittest

from support.broker import Broker, free_port
from support.three_nodes import CLUSTER_ID


class PeerIdentity(unittest.TestCase):
    def test_follower_does_not_fetch_from_another_cluster(self):
        stranger = self.enterContext(Broker(['node.id=1', 'jackdaw.log.level=debug']))
        quorum, ports = free_port(), {1: free_port(), 2: free_port()}
        common = [f'jackdaw.cluster.id={CLUSTER_ID}', f'controller.quorum.voters=1@127.0.0.1:{quorum}',
                  'controller.listener.names=CONTROLLER']
        self.enterContext(Broker(port=ports[1], overrides=[
            *common, 'node.id=1', 'process.roles=broker,controller', f'advertised.listeners=PLAINTEXT://127.0.0.1:{stranger.port}',
            f'listeners=PLAINTEXT://127.0.0.1:{ports[1]},CONTROLLER://127.0.0.1:{quorum}']))
        follower = self.enterContext(Broker(port=ports[2], overrides=[*common, 'node.id=2', 'process.roles=broker']))
        with follower.client() as client:
            client.create_topic('orders', 2, (), 2)
        follower.said(f'is not node 1 of cluster {CLUSTER_ID}')
        self.assertEqual(stranger.stop(), 0)
        self.assertIn('ApiVersions', stranger.output())
        self.assertNotIn('Fetch', stranger.output())


if __name__ == '__main__':
    unittest.main()

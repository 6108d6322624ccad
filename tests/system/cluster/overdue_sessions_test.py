#!/usr/bin/env python3
"""A late heartbeat does not interrupt its group while the quorum cannot commit."""
import resource
import struct
import time
import unittest

from support import kafka
from support.three_nodes import NODES, Jackdaws

JOIN_GROUP, HEARTBEAT, SYNC_GROUP = 11, 12, 14
SESSION_TIMEOUT_MS = 9000
OVERDUE_AFTER_S = 4.5


def join(client):
    """The group ID, generation and member ID that start a Heartbeat request."""
    group, empty = kafka.string('group'), struct.pack('>i', 0)
    protocols = kafka.string('test') + kafka.array([kafka.string('test') + empty])
    response = client.call(JOIN_GROUP, 0, group + struct.pack('>i', SESSION_TIMEOUT_MS) + kafka.string('') + protocols)
    error, generation = response.unpack('>hi')
    _, _, member = response.string(), response.string(), kafka.string(response.string())
    claim = group + struct.pack('>i', generation) + member
    if error := error or client.call(SYNC_GROUP, 0, claim + kafka.array([member + empty])).unpack('>h'):
        raise kafka.Refused('joining the group', error)
    return claim


class OverdueSessions(unittest.TestCase):
    def check_heartbeat(self, is_leader_full):
        cluster = self.enterContext(Jackdaws(['group.initial.rebalance.delay.ms=0'], shape='combined'))
        leader = cluster.controller()
        client = self.enterContext(cluster.client(leader, timeout_s=8))
        claim = join(client)
        for node in NODES if is_leader_full else set(NODES) - {leader}:
            hard = resource.prlimit(cluster.pid(node), resource.RLIMIT_FSIZE)[1]
            resource.prlimit(cluster.pid(node), resource.RLIMIT_FSIZE, (1, hard))
        time.sleep(OVERDUE_AFTER_S)
        self.assertEqual(client.call(HEARTBEAT, 0, claim).unpack('>h'), 0)

    def test_all_metadata_disks_are_full(self):
        self.check_heartbeat(is_leader_full=True)

    def test_only_the_followers_disks_are_full(self):
        self.check_heartbeat(is_leader_full=False)


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""The console distinguishes a slow consumer from a blocked one."""
import unittest

from support import api
from support.console import Consoles
from support.waiting import wait_until


class StuckGroups(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Consoles(nodes=1))
        self.api = self.cluster.api()
        self.kafka = self.enterContext(api.Connection(self.cluster.ports[1]))
        self.cluster.jackdaw('topic', 'create', 'backlog', '-p', 2)
        for partition in (0, 1):
            self.cluster.jackdaw('produce', 'backlog', '-p', partition, stdin='x\n' * 5000)
        self.epoch = 0
        wait_until(self.join, 'the assignment')

    def send(self, name, version, **values):
        return api.patiently(lambda: self.kafka.ask(name, version, group_id='slow', member_id='m', **values))

    def join(self):
        joined = self.send('consumer_group_heartbeat', 1, member_epoch=0, rebalance_timeout_ms=60_000,
                           subscribed_topic_names=['backlog'], topic_partitions=[])
        self.epoch = joined['member_epoch']
        return [row['member'] for row in self.offsets()] == ['m', 'm']

    def commit(self, *offsets):
        rows = [{'partition_index': partition, 'committed_offset': offset} for partition, offset in enumerate(offsets)]
        self.send('offset_commit', 9, generation_id_or_member_epoch=self.epoch, topics=[{'name': 'backlog', 'partitions': rows}])

    def offsets(self, **query):
        return self.api.get('/groups/slow/offsets', stuck_after_seconds=1, **query)['items']

    def stuck_counts(self):
        """In the list of all groups, and in the list of the topic's groups."""
        return [row['stuck_partitions'] for query in ({}, {'topic': 'backlog'})
                for row in self.api.get('/groups', stuck_after_seconds=1, **query)['items']]

    def test_a_partition_is_stuck_only_once_its_member_stops_making_progress(self):
        progress = iter(range(1, 5000))

        def is_only_waiting():
            self.commit(next(progress), 1)
            waiting, = self.offsets(partition=1)
            return (waiting['stalled_seconds'] or 0) > 1 and not waiting['stuck'] and self.stuck_counts() == [0, 0]

        wait_until(is_only_waiting, 'partition 1 to wait without being stuck', timeout_s=20)
        wait_until(lambda: self.stuck_counts() == [2, 2], 'both partitions to be stuck')


if __name__ == '__main__':
    unittest.main(warnings='ignore')

#!/usr/bin/env python3
"""All replicas lose segments inside an aborted transaction, and no backup has their records."""
import functools
import re
import unittest

import kafka
from broker import Broker
from tiered import LATEST, TieredCluster, wait_for
from tiered_backup_test import LOCAL, fetch_committed, write_transaction
from tiered_restore_test import jackdaw


class LostRecords(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(TieredCluster())

    def jackdaw(self, *words):
        return jackdaw('-b', self.cluster.servers(), *words)

    def restart_without(self, name, bases, stop, replicas=(3,)):
        """The segment 0 has the transaction's record, 11 its abort marker, and 1 and 12 ten other records each."""
        brokers = [self.cluster.brokers[node] for node in replicas]
        topic = self.cluster.topic(name, replicas=replicas, segment_ms=1, **LOCAL)

        def files(base, suffix='*'):
            return [path for broker in brokers for path in broker.data.glob(f'{name}-0/{base:020}.{suffix}')]
        ids = write_transaction(topic, name, None)
        abort = functools.partial(self.cluster.request, 'end_txn', 1, committed=False, **ids)
        for base, write in (1, topic.write_tail), (11, abort), (12, topic.write_tail), (22, lambda: None):
            wait_for(lambda base=base: len(files(base, 'log')), len(brokers))
            write()
        for broker in brokers:
            stop(broker)
        for path in (path for base in bases for path in files(base)):
            path.unlink()
        for broker in brokers:
            broker.launch()
        return topic

    def discard(self, topic, first, last):
        def find_commands():
            return re.findall(rf'log discard-corrupt {topic.name}-0 --broker \d --first {first} --last {last}',
                              self.jackdaw('-o', 'json', 'cluster', 'explain').stdout)
        wait_for(lambda: bool(find_commands()))
        command = find_commands()[0]
        self.assertEqual(fetch_committed(topic)['last_stable_offset'], 0)
        self.assertIn('--allow-partial-transactions', self.jackdaw(*command.split(), '--yes').stderr)
        self.assertEqual(self.jackdaw(*command.split(), '--yes', '--allow-partial-transactions').returncode, 0)

    def assert_aborted(self, topic, end):
        wait_for(lambda: fetch_committed(topic)['last_stable_offset'], end)
        self.assertEqual([aborted['first_offset'] for aborted in fetch_committed(topic)['aborted_transactions']], [0])

    def test_keeps_the_segments_after_a_gap_above_the_recovery_point(self):
        topic = self.restart_without('middle', (1,), Broker.kill)
        self.assertEqual(topic.offset(LATEST), 22)
        self.discard(topic, 1, 10)
        self.assert_aborted(topic, 22)
        data = self.cluster.ask(lambda client: client.fetch(topic.name, 0, 12)[1] or None)
        self.assertEqual(list(kafka.read_batches(data)), topic.written[10:])

    def test_a_lost_marker_is_left_to_the_operator(self):
        for name, stop in ('killed', Broker.kill), ('stopped', Broker.stop):
            topic = self.restart_without(name, (11, 12, 22), stop)
            self.assertEqual(topic.offset(LATEST), 22)
            self.discard(topic, 11, 21)
            self.assertIn(name, self.jackdaw('txn', 'find-hanging', '--longer-than', '0s').stdout)
            self.assertEqual(self.jackdaw('txn', 'abort', '--partition', f'{name}:0').returncode, 0)
            self.assert_aborted(topic, 23)

    def test_replication_continues_after_the_discard_of_a_marker_that_all_replicas_lost(self):
        topic = self.restart_without('all', (11, 12, 22), Broker.kill, replicas=(1, 2, 3))
        self.discard(topic, 11, 21)
        self.cluster.wait_for(topic.name)
        self.assertEqual(self.jackdaw('txn', 'abort', '--partition', 'all:0').returncode, 0)
        self.assert_aborted(topic, 23)


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""All replicas lose segments inside an aborted transaction, and no backup has their records."""
import functools
import re
import unittest

from support import kafka
from backups import LOCAL, fetch_committed, write_transaction
from support.broker import Broker
from support.restores import jackdaw
from support.tiered import LATEST, TieredCluster
from support.waiting import wait_for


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
            for path in broker.data.glob('journal-*.wal'):
                path.unlink()
            broker.launch()
        return topic

    def discard(self, topic, first, last):
        def find_commands():
            return re.findall(rf'log discard-corrupt {topic.name}-0 --broker \d --first {first} --last {last}',
                              self.jackdaw('-o', 'json', 'cluster', 'explain').stdout)
        wait_for(lambda: bool(find_commands()))
        command = find_commands()[0]
        self.assertIn('--allow-partial-transactions', self.jackdaw(*command.split(), '--yes').stderr)
        self.assertEqual(self.jackdaw(*command.split(), '--yes', '--allow-partial-transactions').returncode, 0)

    def assert_aborted(self, topic, end):
        wait_for(lambda: fetch_committed(topic)['last_stable_offset'], end)
        self.assertEqual([aborted['first_offset'] for aborted in fetch_committed(topic)['aborted_transactions']], [0])

    def test_keeps_the_segments_after_a_gap(self):
        topic = self.restart_without('middle', (1,), Broker.stop)
        self.assertEqual(topic.offset(LATEST), 22)
        self.discard(topic, 1, 10)
        self.assert_aborted(topic, 22)
        data = self.cluster.ask(lambda client: client.fetch(topic.name, 0, 12)[1] or None)
        self.assertEqual(list(kafka.read_batches(data)), topic.written[10:])

    def test_the_leader_replaces_a_marker_that_is_lost_with_the_last_segments(self):
        for name, stop, replicas in ('killed', Broker.kill, (3,)), ('stopped', Broker.stop, (3,)), ('all', Broker.kill, (1, 2, 3)):
            self.assert_aborted(self.restart_without(name, (11, 12, 22), stop, replicas), 12)


if __name__ == '__main__':
    unittest.main()

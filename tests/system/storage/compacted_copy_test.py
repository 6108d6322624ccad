#!/usr/bin/env python3
"""Replicas that copy a compacted partition while or after the leader removes tombstones and markers."""
import subprocess
import tempfile
import time
import unittest

from support import kafka, preload
from support.broker import BIN
from support.compaction import COMPACTED, EAGER, compact_away, put, reassign, set_config, table
from support.links import Producer, ThreeNodes
from support.three_nodes import Jackdaws
from support.waiting import wait_for

SETTINGS = ('replica.lag.time.max.ms=600', 'replica.fetch.max.bytes=10000', 'log.cleaner.backoff.ms=50')
CONFIGS = (('cleanup.policy', 'compact'), ('delete.retention.ms', '100'), ('segment.ms', '100'),
           ('min.cleanable.dirty.ratio', '0.001'), ('min.insync.replicas', '1'))
VALUES = [bytes([letter]) * 9000 for letter in b'abcd']


class CompactedCopy(unittest.TestCase):
    def produce(self, client, key, value):
        client.send_produce('t', 0, kafka.record_batch([value], key=key, timestamp_ms=int(time.time() * 1000)))
        self.assertEqual(client.produce_answer()[1], 0)

    def test_pauses_between_throttled_fetches_do_not_restart_the_copy(self):
        cluster = self.enterContext(Jackdaws(SETTINGS))
        client = self.enterContext(cluster.client(1))
        client.create_topic('t', 1, CONFIGS, nodes=[1])
        cluster.leaders('t', [1])
        for value in VALUES:
            self.produce(client, value[:1], value)
        # Each value takes one fetch, and the throttle allows one every 1.5 seconds.
        subprocess.run([BIN / 'jackdaw', '-b', cluster.servers(), 'reassign', 'run', 't', '--replicas', '2', '--throttle', '6k',
                        '--no-wait'], check=True, capture_output=True, timeout=30)
        deadline = time.monotonic() + 60
        while client.metadata(['t']) and len(client.in_sync['t', 0]) < 2:
            self.assertLess(time.monotonic(), deadline, cluster.output(2) + cluster.output(3))
            self.produce(client, b'deleted %d' % time.monotonic_ns(), None)
            time.sleep(0.15)
        [follower] = set(client.in_sync['t', 0]) - {1}
        cluster.stop(1)
        cluster.leaders('t', [follower])
        with cluster.client(follower) as copy:
            self.assertEqual([value for _, value in copy.read('t', 0, 0, len(VALUES))], VALUES)


class CopiedGaps(unittest.TestCase):
    """Broker 2 copies a gap from broker 1, and then leads broker 3, which was offline when the gap appeared."""

    def start(self, *settings):
        cluster = self.enterContext(ThreeNodes((*EAGER, 'min.insync.replicas=1', 'replica.lag.time.max.ms=2000', *settings)))
        configs = [(key.replace('_', '.'), str(value)) for key, value in COMPACTED.items()]
        with cluster.client(1) as client:
            client.create_topic('table', 1, [*configs, ('delete.retention.ms', '1')], nodes=[1, 3])
        cluster.leaders('table', [1])
        return cluster

    def read_from_broker_3(self, cluster):
        reassign(cluster, [2, 3])
        cluster.leaders('table', [2])
        cluster.launch(3)
        wait_for(lambda: set(cluster.partitions('table')[0]['isr_nodes']), {2, 3})
        reassign(cluster, [3])
        cluster.leaders('table', [3])
        return table(cluster)

    def remove_a_marker_that_broker_3_lacks(self, cluster):
        producer = Producer(cluster, 'aborting')
        put(cluster, b'a', b'old')
        put(cluster, b'a', b'aborted', producer)
        cluster.stop(3)
        producer.end(False)
        wait_for(lambda: cluster.offset('table'), 3)
        put(cluster, b'b', b'next transaction', producer)
        producer.end(True)
        compact_away(cluster, 2)

    def end_compaction_before_an_upgrade(self, cluster, node):
        set_config(cluster, 'cleanup.policy', 'delete')
        cluster.stop(node)
        [checkpoint] = cluster.brokers[node].data.glob('table-0/*-checkpoint.cleaned')
        checkpoint.unlink()   # release 0.2.0 writes none
        cluster.launch(node)

    def test_slow_checkpoint_does_not_restart_a_new_replica(self):
        cluster = self.start('replica.fetch.max.bytes=100')   # one batch per response
        reassign(cluster, [1])
        for key, value in (b'a', b'first'), (b'b', b'superseded'), (b'b', b'new'):
            put(cluster, key, value)
        compact_away(cluster, 1)
        self.end_compaction_before_an_upgrade(cluster, 1)
        cluster.stop(2)
        cluster.brokers[2].environment = preload.build('slow_checkpoint.c', self.enterContext(tempfile.TemporaryDirectory()))
        cluster.launch(2)
        reassign(cluster, [2])
        cluster.leaders('table', [2])
        self.assertEqual(table(cluster), {b'a': b'first', b'b': b'new', b'roll': b''})
        self.assertNotIn('Replica missed tombstones', cluster.server_log())

    def test_gap_from_a_leader_that_reports_no_removals_may_have_held_a_marker(self):
        cluster = self.start()
        self.remove_a_marker_that_broker_3_lacks(cluster)
        cluster.kill(1)
        [checkpoint] = cluster.brokers[1].data.glob('table-0/*-checkpoint.cleaned')
        checkpoint.write_text('0\n0\n0\n-1\n0\n')   # broker 1 now sends no mark, like release 0.2.0
        cluster.launch(1)
        self.assertEqual(self.read_from_broker_3(cluster), {b'a': b'old', b'b': b'next transaction', b'roll': b''})

    def test_gap_in_a_topic_that_was_compacted_only_before_an_upgrade_may_have_held_a_marker(self):
        cluster = self.start()
        self.remove_a_marker_that_broker_3_lacks(cluster)
        reassign(cluster, [2, 3])
        self.end_compaction_before_an_upgrade(cluster, 2)
        self.assertEqual(self.read_from_broker_3(cluster), {b'a': b'old', b'b': b'next transaction', b'roll': b''})

    def test_gap_without_removals_does_not_restart_a_replica(self):
        cluster = self.start()
        cluster.stop(2)
        cluster.brokers[2].arguments += ['--override', 'log.cleaner.backoff.ms=600000']   # it leads without a checkpoint
        cluster.launch(2)
        put(cluster, b'a', b'old')
        cluster.stop(3)
        put(cluster, b'b', b'superseded')
        put(cluster, b'b', b'new')
        compact_away(cluster, 1)
        self.assertEqual(self.read_from_broker_3(cluster), {b'a': b'old', b'b': b'new', b'roll': b''})
        self.assertNotIn('Replica missed tombstones', cluster.server_log())


if __name__ == '__main__':
    unittest.main()

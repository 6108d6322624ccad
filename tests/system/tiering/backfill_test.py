#!/usr/bin/env python3
"""Records with old timestamps are retained from their arrival on, wherever they are copied."""
import json
import unittest

from support.links import LinkTest, now_ms, numbers
from support.restores import SNAPSHOTS, jackdaw
from support.tiered import EARLIEST, EARLIEST_LOCAL, HOUR, LATEST, SETTINGS, TieredCluster, TieredTopic
from support.waiting import wait_for

LOCAL = {'remote_storage_enable': 'false', 'local_retention_ms': -2, 'retention_ms': HOUR}


class Backfill(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(TieredCluster([SNAPSHOTS, 'jackdaw.shards=1']))
        cls.cluster.wait_for_claim()

    def assert_retained(self, topic, written):
        """The retention check that empties another topic on the leader's only shard also covers this one."""
        for configs in LOCAL, {'retention_ms': HOUR}:
            other = self.cluster.topic(f'{topic.name}-{len(configs)}', [topic.leader()], jackdaw_retention_from_arrival='false', **configs)
            other.write_segments(1).wait_for_offset(EARLIEST, 10)
        self.assertEqual(topic.read(), written)

    def assert_expires(self, topic, written):
        topic.configure(jackdaw_retention_from_arrival='false')
        topic.wait_for_offset(EARLIEST, len(written))

    def test_a_new_replica_retains_it_after_a_kill(self):
        topic = self.cluster.topic('moved', [1], **LOCAL).write_segments(3)
        topic.move(2)
        self.cluster.kill(2)
        self.cluster.launch(2)
        self.cluster.wait_for_all()
        self.assert_retained(topic, topic.written)
        self.assert_expires(topic, topic.written)

    def test_tiered_storage_retains_it(self):
        topic = self.cluster.topic('tiered', [1], retention_ms=HOUR).write_segments(3)
        topic.wait_for_offset(EARLIEST_LOCAL, 30)
        topic.move(3)
        self.assert_retained(topic, topic.written)
        self.assert_expires(topic, topic.written)

    def test_a_restored_topic_retains_it(self):
        topic = self.cluster.topic('saved', [1], jackdaw_remote_backup='all', **LOCAL).write_segments(3)

        def restore(*options):
            done = jackdaw('-b', self.cluster.servers(), '-o', 'json', 'topic', 'restore', 'saved', '--at', now_ms(), '--as', 'restored',
                           '-c', f'retention.ms={HOUR}', *options)
            return done.stderr if done.returncode else json.loads(done.stdout)['partitions'][0]['end']
        wait_for(restore, topic.offset(LATEST))
        self.assertEqual(restore('--execute'), 30)
        self.assert_retained(TieredTopic(self.cluster, 'restored'), topic.written)


class Mirror(LinkTest):
    def test_a_promoted_mirror_retains_it(self):
        source, target = self.start(), self.start('jackdaw.shards=1', *(s for s in SETTINGS if s.startswith('log.')))
        source.create('orders', retention_ms=HOUR)
        source.write('orders', numbers(5), timestamp_ms=now_ms() - 100 * HOUR)
        target.link_to(source)
        self.assert_mirrored(source, target, 'orders')
        target.promote()
        target.create('other', retention_ms=HOUR, jackdaw_retention_from_arrival='false')
        target.write('other', numbers(5), timestamp_ms=now_ms() - 100 * HOUR)
        wait_for(lambda: target.bounds('other'), (5, 5))
        self.assertEqual(target.values('orders'), numbers(5))


if __name__ == '__main__':
    unittest.main()

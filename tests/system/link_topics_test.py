#!/usr/bin/env python3
"""Which topics a cluster link mirrors, with which configs, and how it copies one again."""
import shutil
import unittest

from link_groups_test import member, read
from links import LinkTest, ThreeNodes, now_ms, numbers


class Topics(LinkTest):
    def recopy(self, target):
        """Returns when the old copy of `orders` is quarantined. Each of the two steps raises the leader epoch."""
        def epoch():
            return target.partitions('orders')[0]['leader_epoch']
        before = epoch()
        self.wait_for(target, lambda: target.link('recopy', '--topics', 'orders', '--execute', check=False).returncode, 0)
        self.wait_for(target, lambda: epoch() >= before + 2 and target.state('orders') == 'mirroring')

    def test_promoted_topic_accepts_the_timestamps_that_the_source_accepted(self):
        source, target = self.start(f'log.message.timestamp.after.max.ms={2**63 - 1}'), self.start()
        source.create('orders')
        source.write('orders', [b'now'])
        target.link_to(source)
        self.assert_mirrored(source, target, 'orders')
        target.promote()
        target.write('orders', [b'tomorrow'], timestamp_ms=now_ms() + 86_400_000)
        self.assertEqual(target.values('orders'), [b'now', b'tomorrow'])

    def test_excluded_and_canary_topics_are_not_mirrored(self):
        source, target = self.start(), self.start()
        for topic in 'orders', 'orders-debug', '__amazon_msk_canary_state':
            source.create(topic)
        target.link_to(source, '--exclude-topics', '.*-debug')
        self.wait_for(target, lambda: target.state('orders'), 'mirroring')
        self.assertEqual([mirror['name'] for mirror in target.link_status()['mirrors']], ['orders'])
        target.link('alter', '--reset', 'exclude-topics')
        self.wait_for(target, lambda: target.state('orders-debug'), 'mirroring')

    def test_deleted_promoted_topic_returns_only_on_request(self):
        source, target = self.linked()
        target.promote()
        target.run('topic', 'delete', 'orders')
        target.restart()
        source.create('payments')
        self.wait_for(target, lambda: target.state('payments'), 'mirroring')
        self.assertNotIn('orders', target.topics())
        target.link('recopy', '--topics', 'orders', '--execute')
        self.assert_mirrored(source, target, 'orders')

    def test_recopy_keeps_the_topic_and_its_offsets_and_quarantines_the_old_copy(self):
        source, target = self.linked()
        target.commit('billing', 'orders', 8)
        topic_id = target.mirror('orders')['topic_id']
        target.link('recopy', '--topics', 'orders')
        self.assertEqual(target.quarantined(target.broker), {})
        self.recopy(target)
        source.write('orders', numbers(10, 20))
        self.assert_mirrored(source, target, 'orders')
        self.assertEqual(target.quarantined(target.broker), dict(enumerate(numbers(10))))
        self.assertEqual((target.mirror('orders')['topic_id'], target.committed('billing', 'orders')), (topic_id, 8))
        source.stop()
        target.restart()
        self.wait_for(target, lambda: target.values('orders'), numbers(20))
        self.assertIn('billing', target.run('topic', 'delete', 'orders').stderr)

    def test_recopy_rewinds_groups_that_have_read_records_that_the_source_lost(self):
        source, target = self.linked(records=5)
        source.stop()
        backup = shutil.copytree(source.broker.data, source.broker.folder / 'backup')
        source.broker.start()
        source.write('orders', numbers(5, 10))
        self.assert_mirrored(source, target, 'orders')
        target.commit('billing', 'orders', 8)
        target.commit('shipping', 'orders', 3)
        target.link('pause')
        source.stop()
        shutil.rmtree(source.broker.data)
        backup.rename(source.broker.data)
        source.broker.start()
        source.write('orders', numbers(5, 12, prefix=b'new'))
        target.link('resume')
        self.wait_for(target, lambda: target.state('orders'), 'source_truncated')

        def plan():
            done = target.link('recopy', '--topics', 'orders', check=False)
            return done.stdout + done.stderr
        with member(target, 'billing') as consumer:
            self.assertEqual(read(consumer, 2), numbers(8, 10))
            self.wait_for(target, lambda: 'Stop their members' in plan())
        self.wait_for(target, lambda: 'billing (partition 0: 8 to 5)' in plan())
        self.assertEqual(target.committed('billing', 'orders'), 8)
        self.recopy(target)
        self.assert_mirrored(source, target, 'orders')
        self.assertEqual([target.committed(group, 'orders') for group in ('billing', 'shipping')], [5, 3])

    def test_failover_during_a_recopy_says_where_the_records_are(self):
        source, target = self.start(), self.start()
        source.create('orders')
        source.write('orders', numbers(10))
        target.link_to(source, '--sync-interval', '60s')
        self.assert_mirrored(source, target, 'orders')
        while target.state('orders') != 'recopying':  # a round can end the recopy before the pause
            target.link('resume')
            target.link('recopy', '--topics', 'orders', '--execute')
            target.link('pause')
        self.wait_for(target, lambda: target.values('orders'), [])
        done = target.link('failover', '--execute')
        target.write('orders', [b'new'])
        self.assertEqual(target.values('orders'), [b'new'])
        self.assertEqual(target.quarantined(target.broker), dict(enumerate(numbers(10))))
        self.assertIn('jackdaw log orphans', done.stdout + done.stderr)

    def test_recopy_of_a_replicated_topic(self):
        source, target = self.start(), self.enterContext(ThreeNodes())
        source.create('orders')
        source.write('orders', numbers(10))
        target.link_to(source, '--replicas', 3)
        self.assert_mirrored(source, target, 'orders')
        self.recopy(target)
        source.write('orders', numbers(10, 20))
        self.assert_mirrored(source, target, 'orders')
        copies = [target.quarantined(process) for process in target.each_process()]
        self.assertIn(dict(enumerate(numbers(10))), copies)


if __name__ == '__main__':
    unittest.main(warnings='ignore')

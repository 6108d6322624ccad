#!/usr/bin/env python3
"""Which topics a cluster link mirrors, with which configs, and how it copies one again."""
import select
import shutil
import socket
import unittest
from concurrent.futures import ThreadPoolExecutor

from link_consumers import member, read
from support.links import LinkTest, ThreeNodes, now_ms, numbers


def output(done):
    return done.stdout + done.stderr


def reset_share_group(site, group, offset):
    site.request('alter_share_group_offsets', 0, group_id=group,
                 topics=[{'topic_name': 'orders', 'partitions': [{'partition_index': 0, 'start_offset': offset}]}])


def share_start_offset(site, group):
    response = site.request('describe_share_group_offsets', 0, groups=[{'group_id': group, 'topics': None}])
    return response['groups'][0]['topics'][0]['partitions'][0]['start_offset']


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

    def test_automatic_creation_does_not_take_the_name_of_a_future_mirror(self):
        source, target = self.start(), self.start('auto.create.topics.enable=true')
        source.create('orders')
        source.write('orders', numbers(10))
        target.link_to(source, '--sync-interval', '60s')
        self.assert_mirrored(source, target, 'orders')
        target.run('topic', 'delete', 'orders')
        source.create('payments')

        def creates(topic):
            names = [{'name': name} for name in ('orders', 'payments', topic)]
            target.request('metadata', 12, allowed=['UNKNOWN_TOPIC_OR_PARTITION'], allow_auto_topic_creation=True, topics=names)
            return topic in target.topics()
        self.wait_for(target, lambda: creates('local'))
        target.link('sync')
        self.wait_for(target, lambda: [target.state(topic) for topic in ('orders', 'payments')], ['mirroring'] * 2)
        self.assert_mirrored(source, target, 'orders')
        source.stop()
        self.wait_for(target, lambda: creates('during-the-outage'))

    def test_automatic_creations_share_connections_to_an_unresponsive_source(self):
        source, target = self.start(), self.start('auto.create.topics.enable=true', 'jackdaw.shards=1')
        target.link_to(source, '--sync-interval', '60s')
        source.stop()
        unresponsive = self.enterContext(socket.create_server(('127.0.0.1', source.broker.port), backlog=128))
        names = [f'topic-{number}' for number in range(20)]

        def request(name):
            target.request('metadata', 12, allowed=['UNKNOWN_TOPIC_OR_PARTITION'], allow_auto_topic_creation=True, topics=[{'name': name}])
        with ThreadPoolExecutor(len(names)) as pool:
            list(pool.map(request, names))
        self.wait_for(target, lambda: set(names) <= set(target.topics()))
        connections = []
        while select.select([unresponsive], [], [], 0)[0]:
            connections.append(self.enterContext(unresponsive.accept()[0]))
        self.assertIn(len(connections), range(1, 10))

    def test_deleted_topic_returns_from_its_own_mirror_only_after_a_failover(self):
        east, west = self.linked()
        east.link_to(west)
        east.run('topic', 'delete', 'orders')
        west.create('payments')
        self.wait_for(east, lambda: east.state('payments'), 'mirroring')
        self.assertNotIn('orders', east.topics())
        self.wait_for(east, lambda: 'is a mirror of a topic that was deleted here' in str(east.link_status()['links']))
        west.link('failover', '--topics', 'orders', '--execute')
        self.assert_mirrored(west, east, 'orders')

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

    def truncated_source(self):
        """(source, target). The target has ten records, and the source has replaced the records from offset 5."""
        source, target = self.linked(records=5)
        source.stop()
        backup = shutil.copytree(source.broker.data, source.broker.folder / 'backup')
        source.broker.start()
        source.write('orders', numbers(5, 10))
        self.assert_mirrored(source, target, 'orders')
        target.link('pause')
        source.stop()
        shutil.rmtree(source.broker.data)
        backup.rename(source.broker.data)
        source.broker.start()
        source.write('orders', numbers(5, 12, prefix=b'new'))
        target.link('resume')
        self.wait_for(target, lambda: target.state('orders'), 'source_truncated')
        return source, target

    def test_recopy_rewinds_groups_that_have_read_records_that_the_source_lost(self):
        source, target = self.truncated_source()
        target.commit('billing', 'orders', 8)
        target.commit('shipping', 'orders', 3)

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

    def test_recopy_is_rejected_while_a_member_has_an_uncommitted_position(self):
        _, target = self.truncated_source()
        with member(target, 'billing') as consumer:
            self.assertEqual(read(consumer, 10), numbers(10))
            self.wait_for(target, lambda: 'Stop their members' in output(target.link('recopy', '--topics', 'orders', check=False)))

    def test_recopy_rewinds_offsets_that_are_committed_after_the_command(self):
        source, target = self.truncated_source()
        target.link('alter', '--sync-interval', '60s')
        self.wait_for(target, lambda: target.link('recopy', '--topics', 'orders', '--execute', check=False).returncode, 0)
        target.link('pause')
        if target.state('orders') != 'recopying':
            self.skipTest('a round finished the recopy before the pause')
        target.commit('billing', 'orders', 8)
        reset_share_group(target, 'workers', 9)
        target.restart()
        target.link('alter', '--sync-interval', '100ms')
        target.link('resume')
        self.assert_mirrored(source, target, 'orders')
        self.assertEqual((target.committed('billing', 'orders'), share_start_offset(target, 'workers')), (5, 5))

    def test_failback_rewinds_share_groups(self):
        primary, standby = self.start(), self.start()
        primary.create('orders')
        primary.write('orders', numbers(10))
        standby.link_to(primary, '--topics', 'orders')
        self.assert_mirrored(primary, standby, 'orders')
        standby.link('failover', '--execute')
        primary.write('orders', numbers(3, prefix=b'diverged'))
        standby.write('orders', numbers(10, 20))
        primary.link_to(standby)
        reset_share_group(primary, 'workers', 13)
        primary.link('failback', '--execute')
        self.assert_mirrored(standby, primary, 'orders')
        self.assertEqual(share_start_offset(primary, 'workers'), 10)

    def test_failover_during_a_recopy_rewinds_groups_and_says_where_the_records_are(self):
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
        target.commit('billing', 'orders', 8)
        reset_share_group(target, 'workers', 9)
        source.stop()
        done = target.link('failover', '--execute')
        self.assertEqual((target.committed('billing', 'orders'), share_start_offset(target, 'workers')), (0, 0))
        target.write('orders', [b'new'])
        self.assertEqual(target.values('orders'), [b'new'])
        self.assertEqual(target.quarantined(target.broker), dict(enumerate(numbers(10))))
        self.assertIn('jackdaw log orphans', done.stdout + done.stderr)

    def test_failover_rewinds_groups_that_are_beyond_the_log_end(self):
        source, target = self.linked(records=5)
        source.stop()
        # A recopy that has copied five records so far leaves the groups in this state.
        target.commit('billing', 'orders', 8)
        target.commit('shipping', 'orders', 3)
        reset_share_group(target, 'workers', 9)

        def offsets():
            return target.committed('billing', 'orders'), target.committed('shipping', 'orders'), share_start_offset(target, 'workers')
        plan = target.link('failover')
        self.assertEqual(offsets(), (8, 3, 9))
        target.link('failover', '--execute')
        self.assertEqual(offsets(), (5, 3, 5))
        self.assertIn('billing, workers', output(plan))
        target.write('orders', numbers(5, 10))
        with member(target, 'billing') as consumer:
            self.assertEqual(read(consumer, 5), numbers(5, 10))

    def test_failover_rewinds_a_running_group_that_committed_beyond_the_log_end(self):
        source, target = self.linked(records=5)
        source.stop()
        target.commit('billing', 'orders', 8)
        with member(target, 'billing') as consumer:
            def has_joined():
                consumer.poll(50)
                return target.request('describe_groups', 0, groups=['billing'])['groups'][0]['group_state']
            self.wait_for(target, has_joined, 'Stable')
            done = target.link('failover', '--execute')
            self.assertEqual(target.committed('billing', 'orders'), 5)
        self.assertIn('billing', output(done))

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

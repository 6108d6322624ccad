#!/usr/bin/env python3
"""A promotion does not complete with stale group offsets, an interrupted chain of links, or records that the source deleted."""
import unittest

from support.broker import free_port
from link_consumers import member, read
from link_proxy import Proxy, fetched_partitions
from support.links import AUTHORIZER, LinkTest, Producer, numbers


def text(done):
    return done.stdout + done.stderr


def plan(site):
    return text(site.link('promote', '--no-fence', '--topics', '.*', '--quiet-period', '100ms', check=False))


def commit_in_transaction(site, group, offset):
    """Returns the producer, whose transaction is still open."""
    producer = Producer(site, 'ledger')
    ids = {'transactional_id': 'ledger', 'producer_id': producer.id, 'producer_epoch': producer.epoch, 'group_id': group}
    site.request('add_offsets_to_txn', 1, **ids)
    site.request('txn_offset_commit', 2, **ids,
                 topics=[{'name': 'orders', 'partitions': [{'partition_index': 0, 'committed_offset': offset}]}])
    return producer


class Checks(LinkTest):
    def with_copied_offset(self):
        source, target = self.linked()
        source.commit('billing', 'orders', 4)
        self.wait_for(target, lambda: target.committed('billing', 'orders'), 4)
        return source, target

    def assert_not_promoted(self, target, message):
        self.wait_for(target, lambda: message in plan(target))
        self.assertEqual((target.promote('--wait', '100ms', check=False).returncode, target.state('orders')), (1, 'mirroring'))

    def test_group_that_restarted_behind_its_last_commit_blocks_the_promotion_until_it_stops(self):
        source, target = self.with_copied_offset()
        with member(target, 'billing') as consumer:
            self.assertEqual(read(consumer, 6), numbers(4, 10))
            source.commit('billing', 'orders', 10)
            self.assert_not_promoted(target, 'group billing would process records again')
        self.wait_for(target, lambda: target.promote(check=False).returncode, 0)
        self.assertEqual(target.committed('billing', 'orders'), 10)

    def test_pending_commit_at_a_stale_offset_blocks_the_promotion_unless_it_is_allowed(self):
        source, target = self.with_copied_offset()
        producer = commit_in_transaction(target, 'billing', 6)
        source.commit('billing', 'orders', 10)
        self.assert_not_promoted(target, 'group billing would process records again')
        target.promote('--allow-stale-offsets')
        producer.end(is_committed=True)
        self.wait_for(target, lambda: target.committed('billing', 'orders'), 6)

    def test_stale_local_commit_blocks_the_promotion_until_it_is_deleted(self):
        source, target = self.with_copied_offset()
        target.commit('billing', 'orders', 6)
        source.commit('billing', 'orders', 10)
        self.assert_not_promoted(target, 'group billing would process records again')
        target.run('group', 'delete', 'billing', '-t', 'orders')
        target.promote()
        self.assertEqual(target.committed('billing', 'orders'), 10)

    def test_group_that_started_early_and_has_caught_up_is_reported(self):
        source, target = self.with_copied_offset()
        source.commit('shipping', 'orders', 4)
        target.link('sync')
        for group in 'billing', 'shipping':
            target.commit(group, 'orders', 10)
        source.commit('billing', 'orders', 10)
        self.assertIn('Group billing: the group became active', target.link('sync').stdout)
        self.assertRegex(text(target.promote()), '(?m)for duplicates: billing$')

    def test_moved_groups_do_not_block_the_promotion(self):
        source, target = self.with_copied_offset()
        source.commit('shipping', 'orders', 4)
        target.commit('shipping', 'orders', 8)
        with member(target, 'billing') as billing, member(target, 'shipping') as shipping:
            self.assertEqual((read(billing, 6), read(shipping, 2)), (numbers(4, 10), numbers(8, 10)))
            target.promote()
        self.assertEqual([target.committed(group, 'orders') for group in ('billing', 'shipping')], [4, 8])

    def test_promotion_waits_for_the_first_transactional_commit_of_a_partition(self):
        source, target = self.linked()
        producer = commit_in_transaction(source, 'billing', 7)
        self.assert_not_promoted(target, 'UNSTABLE_OFFSET_COMMIT')
        producer.end(is_committed=True)
        target.promote()
        self.assertEqual(target.committed('billing', 'orders'), 7)

    def test_pending_commit_at_the_source_can_be_overridden(self):
        source, target = self.with_copied_offset()
        source.commit('billing', 'orders', 5)
        commit_in_transaction(source, 'billing', 7)
        self.assert_not_promoted(target, 'UNSTABLE_OFFSET_COMMIT')
        self.assertRegex(plan(target), 'group billing: .*--allow-stale-offsets')
        target.promote('--allow-stale-offsets')
        self.assertEqual(target.committed('billing', 'orders'), 5)

    def test_promotion_waits_while_the_link_of_its_source_is_paused(self):
        first, middle = self.linked()
        last = self.start()
        last.link_to(middle)
        self.assert_mirrored(first, last, 'orders')
        middle.link('pause')
        first.write('orders', numbers(10, 20))
        self.assert_not_promoted(last, 'is paused')
        self.assertNotIn('is paused', text(last.link('promote', '--no-fence', '--topics', '.*', '--allow-mirror-source')))
        middle.link('resume')
        self.assert_mirrored(first, last, 'orders')
        self.assertIn('themselves mirrors', text(last.promote()))
        self.assertEqual(last.values('orders'), numbers(20))

    def test_promotion_waits_for_the_log_start_offset(self):
        def hide_log_start(response):
            for partition in fetched_partitions(response):
                partition['log_start_offset'] = 0
        port = free_port()
        proxy = self.enterContext(Proxy(port))
        proxy.on_response['fetch'] = hide_log_start
        source, target = self.start(f'advertised.listeners=PLAINTEXT://127.0.0.1:{proxy.port}', port=port), self.start()
        source.create('orders')
        source.write('orders', numbers(10))
        target.link_to(source)
        self.assert_mirrored(source, target, 'orders')
        source.delete_records('orders', 4)
        self.assert_not_promoted(target, "below the source's log start offset 4")
        self.assertNotIn('log start offset', text(target.link('promote', '--no-fence', '--topics', '.*', '--allow-deleted-records')))
        del proxy.on_response['fetch']
        source.delete_records('orders', 6)
        target.promote()
        self.assertEqual(target.bounds('orders'), (6, 10))

    def test_report_has_the_fix_for_a_local_commit_and_lists_excluded_groups(self):
        source, target = self.linked('--groups', 'billing')
        target.commit('billing', 'orders', 2)
        for group in 'billing', 'shipping':
            source.commit(group, 'orders', 9)
        for expected in 'jackdaw group delete billing -t orders', 'shipping':
            self.wait_for(target, lambda wanted=expected: wanted in text(target.link('describe')))
        target.run('group', 'delete', 'billing', '-t', 'orders')
        self.wait_for(target, lambda: target.committed('billing', 'orders'), 9)
        self.wait_for(target, lambda: 'group delete' in text(target.link('describe')), False)

    def test_report_lists_a_group_that_the_link_may_not_describe(self):
        source, target = self.start(AUTHORIZER, 'allow.everyone.if.no.acl.found=true'), self.start()
        source.create('orders')
        source.commit('billing', 'orders', 0)
        source.run('acl', 'add', 'alice', 'read', '--group', 'billing')
        self.wait_for(target, lambda: 'GROUP_AUTHORIZATION_FAILED' in text(target.link_to(source, '--dry-run')))
        target.link_to(source)
        self.wait_for(target, lambda: 'GROUP_AUTHORIZATION_FAILED' in text(target.link('describe')))
        self.assertIsNone(target.committed('billing', 'orders'))


if __name__ == '__main__':
    unittest.main(warnings='ignore')

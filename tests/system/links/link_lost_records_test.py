#!/usr/bin/env python3
"""A switchover loses no record unnoticed: the fence, the later comparison with the source, and offsets that wait for the output."""
import os
import pathlib
import tempfile
import unittest

from support.links import AUTHORIZER, LINK, LinkTest, Producer, numbers

OPEN = (AUTHORIZER, 'allow.everyone.if.no.acl.found=true')


def entries(site, kind):
    report = site.json('link', 'describe', LINK)['completeness']
    return ' '.join(f'{entry["name"]}: {entry["reason"]}' for entry in report['omissions'] if entry['kind'] == kind)


class Fence(LinkTest):
    def fenceable(self):
        source, target = self.start(*OPEN), self.start(*OPEN)
        source.run('acl', 'add', '*', 'all', '--topic', '*')
        source.create('orders')
        source.write('orders', numbers(10))
        target.link_to(source)
        self.assert_mirrored(source, target, 'orders')
        return source, target

    def assert_rejected(self, source, target, message):
        for options in (), ('--execute',):
            self.assertRegex(target.link('promote', '--topics', 'orders', *options, check=False).stderr, message)
        source.write('orders', [b'10'])
        self.wait_for(target, lambda: target.values('orders'), numbers(11))

    def test_promotion_is_rejected_without_the_permission_to_fence(self):
        source, target = self.fenceable()
        source.run('acl', 'add', 'ANONYMOUS', 'describe', '--cluster')
        self.assert_rejected(source, target, 'lacks ALTER.*--no-fence')

    def test_promotion_that_another_check_rejects_does_not_fence(self):
        source, target = self.fenceable()
        target.commit('billing', 'orders', 2)
        source.commit('billing', 'orders', 10)
        self.assert_rejected(source, target, 'would process records again')

    def test_a_lagging_mirror_leaves_the_source_writable(self):
        source, target = self.fenceable()
        target.link('alter', '--bandwidth', '16K')
        for _ in range(30):
            source.write('orders', [os.urandom(100_000)])
        self.wait_for(target, lambda: target.json('link', 'describe', LINK)['topics'][0]['lag_ms'] > 2000)
        self.assertNotEqual(target.link('promote', '--topics', 'orders', '--execute', '--wait', '1s', check=False).returncode, 0)
        source.write('orders', [b'last'])
        self.assertEqual(source.values('orders')[-1], b'last')

    def test_a_failover_names_the_stopped_mirror_that_held_the_groups(self):
        source, target = self.fenceable()
        source.run('topic', 'delete', 'orders')
        source.create('orders')
        self.wait_for(target, lambda: target.state('orders'), 'source_recreated')
        source.stop()
        target.restart()
        self.assertIn('offsets were held: orders', target.link('failover').stderr)

    def test_promotion_is_rejected_if_the_producers_write_to_a_third_cluster(self):
        first, middle = self.fenceable()
        middle.run('acl', 'add', '*', 'all', '--topic', '*')
        last = self.start()
        last.link_to(middle)
        self.assert_mirrored(first, last, 'orders')
        self.assert_rejected(first, last, 'itself a mirror.*--no-fence')

    def test_failback_removes_the_fence_and_its_copies_are_not_reported(self):
        primary, standby = self.fenceable()
        standby.promote(fence=True)
        standby.write('orders', numbers(10, 15))
        primary.link_to(standby)
        primary.link('failback', '--execute')
        self.assert_mirrored(standby, primary, 'orders')
        self.assertNotIn('only at the source', standby.link('sync').stdout)
        primary.link('failover', '--execute')
        self.assertEqual(primary.write('orders', [b'15']), 15)


class SourceOnlyRecords(LinkTest):
    def test_later_writes_are_reported_after_the_copied_records_are_deleted_and_can_be_recovered(self):
        source, target = self.linked()
        target.promote()
        target.write('orders', numbers(10, 30))
        target.delete_records('orders', 30)
        target.restart()
        self.wait_for(target, lambda: target.json('link', 'describe', LINK)['completeness']['status'], 'complete')
        source.write('orders', [b'late', b'later'])
        self.wait_for(target, lambda: 'orders: these offsets were not copied (partition 0: 10 to 11)' in entries(target, 'source_only'))
        explained = target.run('cluster', 'explain', check=False)
        self.assertIn('exist only at the source', explained.stdout + explained.stderr)
        self.assertIn('partition 0: 10 to 11', target.link('delete').stderr)
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / 'late.jsonl'
        source.run('record', 'export', 'orders', file, '--partitions', 0, '--from', 10)
        target.run('record', 'import', 'orders', file, '--keep-partitions')
        self.assertEqual(target.values('orders'), [b'late', b'later'])

    def test_records_that_a_failover_left_behind_are_unknown_until_the_source_returns(self):
        source, target = self.linked()
        target.link('pause')
        source.write('orders', numbers(10, 15))
        source.stop()
        target.link('failover', '--execute')
        target.write('orders', numbers(20))
        self.wait_for(target, lambda: 'orders: whether records exist only at the source' in entries(target, 'unchecked'))
        source.broker.start()
        self.wait_for(target, lambda: '(partition 0: 10 to 14)' in entries(target, 'source_only'))
        source.stop()
        self.assertIn('whether records exist only at the source', target.link('delete').stderr)


class OffsetsWaitForOutput(LinkTest):
    def processing(self):
        """The group `billing` has processed four of ten `orders` into `invoices`, and both are copied."""
        source, target = self.start(*OPEN), self.start()
        for topic, count in ('orders', 10), ('invoices', 4):
            source.create(topic)
            source.write(topic, numbers(count))
        source.commit('billing', 'orders', 4)
        target.link_to(source)
        self.wait_for(target, lambda: target.committed('billing', 'orders'), 4)
        return source, target

    def await_rounds(self, source, target):
        """Returns after a round has read the latest commits. A lower offset is safe, so it is copied immediately."""
        source.commit('billing', 'invoices', 0, metadata='seen')
        self.wait_for(target, lambda: target.committed_entry('billing', 'invoices'), [0, -1, 'seen'])

    def assert_failover_skips_no_input(self, source, target):
        source.commit('billing', 'orders', 10)
        self.await_rounds(source, target)
        target.link('failover', '--execute')
        self.wait_for(target, lambda: target.values('invoices'), numbers(4))
        self.assertEqual(target.committed('billing', 'orders'), 4)

    def block_output(self, source, target):
        source.run('acl', 'add', 'ANONYMOUS', 'read', '--deny', '--topic', 'invoices')
        source.run('acl', 'add', 'ANONYMOUS', 'all', '--topic', 'invoices')
        source.write('invoices', numbers(4, 10))
        self.wait_for(target, lambda: bool(target.mirror('invoices')['fetch_error']))

    def test_offsets_wait_for_a_transaction_whose_marker_is_not_copied(self):
        source, target = self.processing()
        Producer(source, 'billing').send('invoices', numbers(4, 10))
        self.assert_mirrored(source, target, 'invoices')
        self.assert_failover_skips_no_input(source, target)

    def test_offsets_wait_for_a_failing_mirror_and_say_so(self):
        source, target = self.processing()
        self.block_output(source, target)
        source.commit('billing', 'orders', 10)
        source.commit('new', 'orders', 10)
        self.assertRegex(target.link('sync').stdout, 'billing, new: .*topic invoices, partition 0')
        self.assertEqual([target.committed(group, 'orders') for group in ('billing', 'new')], [4, 0])
        source.run('acl', 'remove', 'ANONYMOUS', 'read', '--deny', '--topic', 'invoices')
        self.wait_for(target, lambda: target.committed('billing', 'orders'), 10)
        self.assertEqual(target.values('invoices'), numbers(10))

    def test_offsets_advance_while_some_transaction_is_always_open(self):
        source, target = self.processing()
        first, second = Producer(source, 'first'), Producer(source, 'second')
        first.send('invoices', numbers(4, 6))
        source.commit('billing', 'orders', 6)
        self.await_rounds(source, target)
        second.send('invoices', numbers(6, 10))
        source.commit('billing', 'orders', 10)
        first.end(is_committed=True)
        self.wait_for(target, lambda: target.committed('billing', 'orders'), 6)

    def test_promotion_has_exact_offsets_although_another_mirror_fails(self):
        source, target = self.processing()
        self.block_output(source, target)
        source.commit('billing', 'orders', 10)
        target.promote(topics='orders')
        self.assertEqual(target.committed('billing', 'orders'), 10)


if __name__ == '__main__':
    unittest.main(warnings='ignore')

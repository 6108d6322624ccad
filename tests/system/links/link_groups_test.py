#!/usr/bin/env python3
"""A cluster link copies committed offsets, but never beyond the mirror's end or over a group that is active here."""
import unittest

from link_consumers import member, read
from support.links import LinkTest, numbers


class Groups(LinkTest):
    def test_offsets_of_matching_groups_follow_in_both_directions(self):
        source, target = self.linked('--groups', 'bill.*')
        epoch = source.partitions('orders')[0]['leader_epoch']
        source.commit('other', 'orders', 3)
        for offset in 7, 2:
            source.commit('billing', 'orders', offset, epoch, 'note')
            self.wait_for(target, lambda: target.committed_entry('billing', 'orders'), [offset, epoch, 'note'])
        self.assertIsNone(target.committed('other', 'orders'))

    def test_group_that_is_active_at_the_source_is_synchronized(self):
        source, target = self.linked()
        with member(source, 'billing', enable_auto_commit='true', auto_commit_interval_ms=20) as consumer:
            self.assertEqual(read(consumer, 10), numbers(10))
            self.wait_for(target, lambda: target.committed('billing', 'orders'), 10)

    def test_offsets_are_capped_at_the_end_of_the_mirror(self):
        source, target = self.linked()
        source.commit('billing', 'orders', 15)
        self.wait_for(target, lambda: target.committed('billing', 'orders'), 10)
        source.write('orders', numbers(10, 20))
        self.wait_for(target, lambda: target.committed('billing', 'orders'), 15)

    def test_offsets_are_not_written_while_the_group_has_members_here(self):
        source, target = self.linked()
        source.commit('billing', 'orders', 4)
        self.wait_for(target, lambda: target.committed('billing', 'orders'), 4)
        with member(target, 'billing') as consumer:
            self.assertEqual(read(consumer, 6), numbers(4, 10))
            source.commit('billing', 'orders', 2)
            target.link('sync')
            self.assertEqual(target.committed('billing', 'orders'), 4)
        self.wait_for(target, lambda: target.committed('billing', 'orders'), 2)

    def test_local_commits_are_never_overwritten(self):
        source, target = self.linked()
        for group in 'billing', 'shipping':
            source.commit(group, 'orders', 4)
            self.wait_for(target, lambda name=group: target.committed(name, 'orders'), 4)
        target.commit('billing', 'orders', 6)
        target.restart()
        for offset in 5, 9:
            for group in 'billing', 'shipping':
                source.commit(group, 'orders', offset)
            self.wait_for(target, lambda: target.committed('shipping', 'orders'), offset)
            target.link('sync')
            self.assertEqual(target.committed('billing', 'orders'), 6)

    def test_promotion_copies_the_last_offsets_and_consumers_continue_without_a_gap_or_repeat(self):
        source, target = self.linked('--sync-interval', '60s')
        source.commit('billing', 'orders', 7)
        target.promote()
        target.write('orders', numbers(10, 12))
        with member(target, 'billing') as consumer:
            self.assertEqual(read(consumer, 5), numbers(7, 12))

    def test_offsets_stop_following_after_a_promotion(self):
        source, target = self.linked()
        source.commit('billing', 'orders', 7)
        target.promote()
        source.commit('billing', 'orders', 9)
        target.link('sync')
        self.assertEqual(target.committed('billing', 'orders'), 7)

    def test_offsets_beyond_the_memory_limit_are_reported(self):
        source, target = self.start(), self.start()
        source.create('orders', partitions=30)
        entries = [{'partition_index': index, 'committed_offset': 0, 'committed_metadata': 'x' * 4000} for index in range(30)]
        for group in range(75):
            source.request('offset_commit', 8, group_id=f'group-{group}', topics=[{'name': 'orders', 'partitions': entries}])
        target.link_to(source, '--memory', '4M', '--sync-interval', '60s')
        self.assertIn('memory', target.link('sync', check=False).stderr)
        target.link('alter', '--memory', '64M')
        self.wait_for(target, lambda: target.link('sync', check=False).returncode, 0)
        self.assertEqual(target.committed('group-74', 'orders', 29), 0)


if __name__ == '__main__':
    unittest.main(warnings='ignore')

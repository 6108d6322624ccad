#!/usr/bin/env python3
"""Retention, compaction and lost writes on either side of a cluster link must not make the two logs differ."""
import os
import pathlib
import time
import unittest

from support.compaction import COMPACTED, EAGER, compact_away, is_compacted_away, put, put_into_new_segment, reassign, set_config, table
from support.links import LinkTest, Producer, ThreeNodes, now_ms, numbers
from support.waiting import wait_for


def lose_power(broker, segment, flushed):
    """Drops the unflushed tail, and changes the boot ID by which the broker tells a reboot from a crash."""
    os.truncate(segment, flushed)
    for journal in broker.data.glob('journal-*.wal'):   # as with write caching
        journal.unlink()
    boot = pathlib.Path('/proc/sys/kernel/random/boot_id').read_bytes().strip()
    for file in filter(pathlib.Path.is_file, broker.data.rglob('*')):
        if file.stat().st_size < 100_000 and boot in file.read_bytes():
            file.write_bytes(file.read_bytes().replace(boot, b'0' * 8 + boot[8:]))


class Retention(LinkTest):
    def test_mirror_keeps_what_the_source_keeps_until_it_is_promoted(self):
        source, target = self.start(), self.start(*EAGER, 'jackdaw.log.retention.from.arrival=false')
        source.create('orders', retention_ms=60_000)
        source.write('orders', numbers(5), timestamp_ms=now_ms() - 3_600_000)
        target.link_to(source)
        self.assert_mirrored(source, target, 'orders')
        target.create('local', retention_ms=60_000)
        target.write('local', numbers(5), timestamp_ms=now_ms() - 3_600_000)
        wait_for(lambda: target.bounds('local'), (5, 5))
        self.assertEqual(target.bounds('orders'), (0, 5))
        target.promote()
        wait_for(lambda: target.bounds('orders'), (5, 5))


class MissedRemovals(LinkTest):
    """The source's cleaner removes markers and tombstones while the destination is down."""

    def start_source(self):
        source = self.start(*EAGER)
        source.create('table', delete_retention_ms=1, **COMPACTED)
        return source

    def resume_when_stopped(self, target):
        """The lag exceeds delete.retention.ms, so the mirror may also have missed a tombstone."""
        self.wait_for(target, lambda: target.state('table'), 'source_expired')
        target.link('resume')

    def assert_stops(self, source, target):
        end = source.offset('table')
        self.wait_for(target, lambda: target.state('table') != 'mirroring' or target.offset('table') == end)
        self.assertEqual(target.state('table'), 'source_expired')
        target.link('resume')
        self.wait_for(target, lambda: target.offset('table'), end)

    def test_transactions_keep_their_outcome_when_a_marker_is_removed(self):
        source, target = self.start_source(), self.start()
        aborting, committing = Producer(source, 'aborting'), Producer(source, 'committing')
        put(source, b'a', b'old')
        put(source, b'a', b'aborted', aborting)
        put(source, b'b', b'superseded', committing)
        put(source, b'c', b'committed', committing)
        target.link_to(source)
        self.assert_mirrored(source, target, 'table')
        target.stop()
        aborting.end(False)
        wait_for(lambda: source.offset('table'), 5)
        put(source, b'b', b'new', committing)
        committing.end(True)
        put(source, b'd', b'next transaction', aborting)
        aborting.end(True)
        compact_away(source, 4)
        target.broker.start()
        self.resume_when_stopped(target)
        self.wait_for(target, lambda: target.offset('table'), source.offset('table'))
        self.assertEqual(table(target), {b'a': b'old', b'b': b'new', b'c': b'committed', b'd': b'next transaction', b'roll': b''})
        self.assertEqual(target.state('table'), 'mirroring')

    def test_committed_tombstone_stays_in_effect_after_the_source_has_removed_it(self):
        source, target = self.start_source(), self.start()
        deleting = Producer(source, 'deleting')
        put(source, b'key', b'deleted')
        put(source, b'key', None, deleting)
        target.link_to(source)
        self.assert_mirrored(source, target, 'table')
        target.stop()
        put(source, b'other', b'superseded')
        put(source, b'last', b'keeps the marker', deleting)
        deleting.end(True)
        wait_for(lambda: source.offset('table'), 5)
        put(source, b'other', b'')
        compact_away(source, 1)
        target.broker.start()
        self.wait_for(target, lambda: target.state('table') != 'mirroring' or target.offset('table') == source.offset('table'))
        self.assertEqual((target.state('table'), table(target).get(b'key')), ('mirroring', None))

    def test_added_marker_waits_for_a_replica_that_may_be_ahead(self):
        source, target = self.start_source(), self.enterContext(ThreeNodes())
        producer = Producer(source, 'aborting')
        put(source, b'a', b'old')
        put(source, b'a', b'aborted', producer)
        target.link_to(source, '--replicas', '3')
        self.assert_mirrored(source, target, 'table')
        target.wait_for_all()
        target.link('pause')
        former = target.leaders('table')[0]
        target.kill(former)
        producer.end(False)
        put(source, b'b', b'next transaction', producer)
        producer.end(True)
        compact_away(source, 2)
        target.link('resume')
        self.wait_for(target, lambda: f'waiting for the replica on broker {former}' in target.link('describe', check=False).stdout)
        self.assertEqual(target.offset('table'), 2)
        target.launch(former)
        self.resume_when_stopped(target)
        self.wait_for(target, lambda: target.offset('table'), source.offset('table'))
        self.assertEqual(table(target), {b'a': b'old', b'b': b'next transaction', b'roll': b''})

    def test_mirror_stops_when_a_tombstone_is_removed(self):
        source, target = self.start_source(), self.start()
        target.link_to(source)
        self.wait_for(target, lambda: target.state('table'), 'mirroring')
        time.sleep(0.01)   # the record is newer than the mirror
        put(source, b'key', b'deleted')
        self.assert_mirrored(source, target, 'table')
        target.stop()
        put(source, b'key', None)
        compact_away(source, 1)
        target.broker.start()
        self.assert_stops(source, target)

    def test_log_that_was_never_compacted_gets_a_checkpoint_without_removals(self):
        source = self.start_source()
        put(source, b'key', b'value')
        wait_for(lambda: [file.read_text().split()[1] for file in source.broker.data.glob('table-0/*-checkpoint.cleaned')], ['0'])

    def test_first_copy_that_outlasts_delete_retention_passes_old_gaps(self):
        source, target = self.start(*EAGER), self.start()
        source.create('table', delete_retention_ms=0, **COMPACTED)
        for key in numbers(4):   # each fills a Fetch response
            put(source, b'gone', None)
            put(source, key, bytes(3000))
        compact_away(source, 6)
        target.link_to(source, '--bandwidth', '16K')
        self.wait_for(target, lambda: target.offset('table'), source.offset('table'))
        self.assertEqual((target.state('table'), table(target)), ('mirroring', table(source)))

    def test_first_copy_stops_when_a_copied_key_is_deleted_and_its_tombstone_removed(self):
        source, target = self.start_source(), self.start()
        put(source, b'key', b'deleted')
        for key in numbers(100):   # 18 seconds at the link's bandwidth
            put(source, key, bytes(3000))
        put(source, b'gone', None)
        compact_away(source, 101)
        target.link_to(source, '--bandwidth', '16K')
        self.wait_for(target, lambda: target.offset('table') > 0)
        target.link('pause')
        put(source, b'key', None)
        compact_away(source, source.offset('table') - 1)
        target.link('alter', '--reset', 'bandwidth')
        target.link('resume')
        self.assert_stops(source, target)

    def test_mirror_stops_although_delete_retention_was_raised_after_the_removal(self):
        source, target = self.start_source(), self.start()
        put(source, b'key', b'deleted')
        target.link_to(source)
        self.assert_mirrored(source, target, 'table')
        target.link('pause')
        put(source, b'key', None)
        compact_away(source, 1)
        set_config(source, 'delete.retention.ms', 86_400_000)
        target.restart()
        target.link('resume')
        self.assert_stops(source, target)


class Failback(LinkTest):
    def fail_back(self, primary, standby, topic):
        primary.link_to(standby)
        primary.link('failback', '--execute')
        self.wait_for(primary, lambda: primary.offset(topic), standby.offset(topic))

    def test_key_that_a_diverged_commit_superseded_is_copied_again(self):
        primary, standby = self.start(*EAGER), self.start()
        primary.create('table', **COMPACTED)
        producer = Producer(primary, 'writer')
        put(primary, b'key', b'committed')
        put(primary, b'key', b'open at the failover', producer)
        put_into_new_segment(primary, b'other', b'')
        standby.link_to(primary)
        self.assert_mirrored(primary, standby, 'table')
        standby.link('failover', '--execute')
        producer.end(True)
        wait_for(lambda: primary.offset('table'), 4)
        primary.restart()   # starts the cleaner without rolling the segment
        wait_for(lambda: b'committed' in primary.values('table'), False)
        put(standby, b'new', b'')
        self.fail_back(primary, standby, 'table')
        self.wait_for(primary, lambda: table(primary), {b'key': b'committed', b'other': b'', b'new': b''})

    def test_log_that_lost_its_tail_stops_when_a_tombstone_is_removed(self):
        primary, standby = self.start(), self.start(*EAGER)
        primary.create('table', delete_retention_ms=1, **COMPACTED)
        put(primary, b'key', b'deleted')
        [segment] = primary.broker.data.glob('table-0/*.log')
        flushed = segment.stat().st_size
        put(primary, b'lost', b'')
        standby.link_to(primary)
        self.assert_mirrored(primary, standby, 'table')
        standby.link('failover', '--execute')
        primary.broker.kill()
        lose_power(primary.broker, segment, flushed)
        put(standby, b'key', None)
        compact_away(standby, 2)
        primary.broker.start()
        primary.link_to(standby)
        primary.link('failback', '--execute')
        self.wait_for(primary, lambda: primary.state('table') != 'mirroring' or primary.offset('table') == standby.offset('table'))
        self.assertEqual(primary.state('table'), 'source_expired')

    def test_fork_point_of_a_rebuilt_compacted_replica_is_not_trusted(self):
        primary, standby = self.start(), self.enterContext(ThreeNodes(EAGER))
        primary.create('table', **COMPACTED)
        put(primary, b'common', b'')
        standby.link_to(primary, '--replicas', '1')
        self.assert_mirrored(primary, standby, 'table')
        standby.link('failover', '--execute')
        put(primary, b'diverged', b'')
        for value in numbers(3):
            put(standby, b'key', value)
        put_into_new_segment(standby, b'roll', b'')
        wait_for(lambda: standby.values('table'), [b'', b'2', b''])
        reassign(standby, [standby.partitions('table')[0]['leader_id'] % 3 + 1])
        self.fail_back(primary, standby, 'table')
        self.assertEqual(table(primary), table(standby))

    def promote_while_a_compacted_replica_is_down(self):
        """Returns the primary cluster, whose partition has replicas on node 1 and on node 3, which is down."""
        primary, standby = self.enterContext(ThreeNodes(EAGER)), self.start()
        primary.create('table', min_insync_replicas=1, **COMPACTED)
        reassign(primary, [1, 3])
        put(primary, b'other', b'')
        put(primary, b'key', b'common')
        standby.link_to(primary)
        self.assert_mirrored(primary, standby, 'table')
        standby.link('failover', '--execute')
        put(primary, b'key', b'diverged')
        put_into_new_segment(primary, b'roll', b'')
        segment = primary.brokers[3].data / 'table-0' / f'{0:020}.log'
        wait_for(lambda: is_compacted_away(b'common', segment))
        primary.brokers[3].stop()
        primary.leaders('table', [1, 2])
        self.fail_back(primary, standby, 'table')
        primary.promote()
        return primary

    def test_replica_that_was_down_until_after_the_promotion_copies_its_compacted_log_again(self):
        primary = self.promote_while_a_compacted_replica_is_down()
        primary.launch(3)
        reassign(primary, [3])
        self.assertEqual(table(primary), {b'other': b'', b'key': b'common'})

    def test_replica_that_returns_before_the_leader_also_copies_its_compacted_log_again(self):
        primary = self.promote_while_a_compacted_replica_is_down()
        primary.brokers[1].stop()
        primary.brokers[3].start()
        wait_for(lambda: primary.request('metadata', 12, allowed=['LEADER_NOT_AVAILABLE'], allow_auto_topic_creation=False,
                                         topics=[{'name': 'table'}])['topics'][0]['partitions'][0]['offline_replicas'], [1])
        primary.launch(1)
        reassign(primary, [3])
        self.assertEqual(table(primary), {b'other': b'', b'key': b'common'})

    def test_lost_records_that_were_copied_back_survive_a_restart(self):
        primary, standby = self.linked()
        segment = next(primary.broker.data.glob('orders-0/*.log'))
        flushed = segment.stat().st_size
        primary.write('orders', numbers(10, 20))
        self.assert_mirrored(primary, standby, 'orders')
        standby.link('failover', '--execute')
        primary.broker.kill()
        lose_power(primary.broker, segment, flushed)
        primary.broker.start()
        self.fail_back(primary, standby, 'orders')
        standby.stop()
        primary.restart()
        primary.link('failover', '--execute')
        self.assertEqual(primary.values('orders'), numbers(20))

    def test_plan_warns_of_records_that_only_the_source_has_kept(self):
        primary, standby = self.linked()
        standby.link('failover', '--execute')
        primary.link_to(standby)
        self.assertNotIn('older records', primary.link('failback').stderr)
        primary.delete_records('orders', 4)
        self.assertIn('orders (4 offsets)', primary.link('failback').stderr)

    def test_groups_are_rewound_to_where_a_rewritten_log_diverges(self):
        primary, standby = self.linked()
        segment = next(primary.broker.data.glob('orders-0/*.log'))
        flushed = segment.stat().st_size
        primary.write('orders', numbers(10, 100))
        self.assert_mirrored(primary, standby, 'orders')
        standby.link('failover', '--execute')
        primary.broker.kill()
        lose_power(primary.broker, segment, flushed)
        primary.broker.start()
        primary.write('orders', numbers(30, prefix=b'rewritten'))
        primary.commit('billing', 'orders', 40)
        self.fail_back(primary, standby, 'orders')
        self.assertEqual((primary.values('orders'), primary.committed('billing', 'orders')), (numbers(100), 10))

    def test_failback_on_the_current_primary_names_the_other_cluster(self):
        primary, standby = self.linked()
        standby.link('failover', '--execute')
        self.assertGreaterEqual(standby.link_status()['links'][0]['sync_age_ms'], 0)
        self.fail_back(primary, standby, 'orders')
        primary.promote()
        rejected = primary.link('failback', '--execute', check=False)
        self.assertIn('Run the failback on the other cluster', rejected.stdout + rejected.stderr)


if __name__ == '__main__':
    unittest.main(warnings='ignore')

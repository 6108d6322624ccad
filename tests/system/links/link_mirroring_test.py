#!/usr/bin/env python3
"""A cluster link copies records, topics and configs exactly, and stops a mirror that cannot follow its source."""
import os
import shutil
import tempfile
import time
import unittest

from support import tiered
from support.links import LinkTest, Producer, keyed_batch, now_ms, numbers
from support.tiered import HOUR
from support.waiting import wait_for

CLEANER = ('log.cleaner.backoff.ms=20', 'log.initial.task.delay.ms=0')


class Records(LinkTest):
    def test_batches_keep_their_offsets_timestamps_and_checksums(self):
        source, target = self.linked()
        Producer(source).send('orders', numbers(10, 20))
        source.run('produce', 'orders', '--codec', 'gzip', '--key', 'k', '--header', 'h=1', '--value', 'z' * 1000)
        self.assert_mirrored(source, target, 'orders')
        self.assertEqual(target.values('orders'), [*numbers(20), b'z' * 1000])

    def test_markers_are_copied_and_aborted_records_stay_hidden(self):
        source, target = self.linked(records=2)
        producer = Producer(source, 'ledger')
        producer.transact('orders', [b'aborted'], is_committed=False)
        producer.transact('orders', [b'committed'])
        producer.send('orders', [b'open'])
        source.write('orders', [b'behind the open transaction'])
        self.assert_mirrored(source, target, 'orders')
        self.assertEqual([batch.base for batch in target.log('orders').batches if batch.is_control()], [3, 5])
        self.assertEqual(target.values('orders'), [b'0', b'1', b'committed'])
        target.restart()
        producer.end(is_committed=False)
        self.wait_for(target, lambda: target.values('orders'), [b'0', b'1', b'committed', b'behind the open transaction'])

    def test_a_mirror_that_lost_a_marker_fetches_it_again(self):
        source, target = self.linked(records=2)
        producer = Producer(source, 'ledger')
        producer.send('orders', [b'aborted'])
        self.assert_mirrored(source, target, 'orders')
        [segment] = target.broker.data.glob('orders-0/*.log')
        size = segment.stat().st_size
        producer.end(is_committed=False)
        producer.transact('orders', [b'committed'])
        self.assert_mirrored(source, target, 'orders')
        target.broker.kill()
        os.truncate(segment, size)
        target.broker.start()
        self.assert_mirrored(source, target, 'orders')
        self.assertEqual(target.values('orders'), [b'0', b'1', b'committed'])

    def test_log_append_time_is_not_stamped_again(self):
        source, target = self.start(), self.start()
        source.create('orders', message_timestamp_type='LogAppendTime')
        stamped = source.produce('orders', keyed_batch([(b'k', b'v')]))['log_append_time_ms']
        wait_for(lambda: now_ms() > stamped + 1)
        target.link_to(source)
        self.assert_mirrored(source, target, 'orders')
        self.assertEqual(target.config('orders', 'message.timestamp.type'), 'LogAppendTime')
        self.assertEqual(target.run('consume', 'orders', '--until', 'end', '--format', '%T').stdout, str(stamped))
        self.assertEqual([target.offset('orders', at) for at in (stamped, stamped + 1)], [0, -1])

    def test_limits_for_producers_do_not_apply_to_mirrored_batches(self):
        source, target = self.start(), self.start()
        source.create('orders')
        source.write('orders', [b'x' * 5000], timestamp_ms=now_ms() - HOUR)
        source.run('topic', 'alter', 'orders', '--set', 'max.message.bytes=1000', '--set', 'message.timestamp.before.max.ms=1000')
        target.link_to(source)
        self.assert_mirrored(source, target, 'orders')
        self.assertEqual(target.config('orders', 'max.message.bytes'), '1000')

    def test_compaction_gaps_between_and_inside_batches_are_kept(self):
        source, target = self.start(*CLEANER), self.start()
        source.create('orders', cleanup_policy='compact', segment_ms=1, min_cleanable_dirty_ratio=0)
        for keys in 'abcd', 'e', 'bde', 'f':
            time.sleep(0.005)   # longer than segment.ms
            source.produce('orders', keyed_batch([(key.encode(), keys.encode()) for key in keys]))
        wait_for(lambda: [record.offset for record in source.log('orders').committed()], [0, 2, 5, 6, 7, 8])
        target.link_to(source)
        self.assert_mirrored(source, target, 'orders')
        self.assertEqual([(batch.base, batch.last) for batch in target.log('orders').batches], [(0, 3), (5, 7), (8, 8)])

    def test_log_start_offset_follows_delete_records_without_new_data(self):
        source, target = self.linked()
        for start in 4, 10:
            source.delete_records('orders', start)
            self.wait_for(target, lambda: target.bounds('orders'), (start, 10))
            self.assertEqual(target.values('orders'), numbers(start, 10))

    def test_source_that_is_empty_at_a_nonzero_offset(self):
        source, target = self.start(), self.start()
        source.create('orders')
        source.write('orders', numbers(10))
        source.delete_records('orders', 10)
        target.link_to(source)
        self.wait_for(target, lambda: target.bounds('orders'), (10, 10))
        target.restart()
        self.assertEqual(target.bounds('orders'), (10, 10))
        target.promote()
        self.assertEqual(target.write('orders', [b'first']), 10)
        self.assertEqual(target.values('orders'), [b'first'])

    def test_new_mirror_starts_at_a_log_start_offset_inside_a_batch(self):
        source, target = self.start(), self.start()
        source.create('orders')
        source.write('orders', numbers(10))
        source.write('orders', numbers(10, 20))
        source.delete_records('orders', 13)
        target.link_to(source)
        self.assert_mirrored(source, target, 'orders')
        self.assertEqual(target.values('orders'), numbers(13, 20))

    def test_mirror_can_be_tiered(self):
        store = self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-store-'))
        source, target = self.start(), self.start(f'jackdaw.remote.storage.url=file://{store}', *tiered.SETTINGS)
        source.create('orders', retention_ms=-1, segment_ms=HOUR // 2)
        target.link_to(source)
        self.wait_for(target, lambda: target.state('orders'), 'mirroring')
        target.run('topic', 'alter', 'orders', '--set', 'remote.storage.enable=true', '--set', f'local.retention.ms={HOUR}')
        producer = Producer(source, 'ledger')
        for age in 30, 20, 10:
            source.write('orders', numbers(10), timestamp_ms=now_ms() - age * HOUR)
            self.assert_mirrored(source, target, 'orders')
        producer.transact('orders', [b'aborted'], is_committed=False)
        query = [{'name': 'orders', 'partitions': [{'partition_index': 0, 'timestamp': tiered.EARLIEST_LOCAL}]}]

        def local_start():
            return target.request('list_offsets', 8, replica_id=-1, topics=query)['topics'][0]['partitions'][0]['offset']
        self.wait_for(target, local_start, 30)
        self.assert_mirrored(source, target, 'orders')
        target.promote()
        target.write('orders', [b'local'])
        self.assertEqual(target.values('orders'), [*numbers(10) * 3, b'local'])


class Topics(LinkTest):
    def test_new_topics_and_partitions_follow_the_pattern(self):
        source, target = self.linked('--topics', 'orders.*')
        source.create('old-orders')
        source.create('orders-eu', 2)
        source.write('orders-eu', numbers(3), partition=1)
        self.assert_mirrored(source, target, 'orders-eu', 1)
        source.request('create_partitions', 3, timeout_ms=20_000, topics=[{'name': 'orders', 'count': 3, 'assignments': None}])
        source.write('orders', numbers(3), partition=2)
        self.assert_mirrored(source, target, 'orders', 2)
        self.assertEqual(target.topics(), ['orders', 'orders-eu'])
        target.link('alter', '--topics', '.*orders.*')
        self.wait_for(target, target.topics, ['old-orders', 'orders', 'orders-eu'])

    def test_followed_configs_track_the_source_and_local_ones_stay(self):
        source, target = self.start(f'log.retention.ms={500 * HOUR}'), self.start(f'log.retention.ms={HOUR}')
        source.create('orders', segment_ms=HOUR, flush_messages=7)
        target.link_to(source)
        self.wait_for(target, lambda: target.config('orders', 'segment.ms'), str(HOUR))
        self.assertEqual(target.config('orders', 'retention.ms'), str(500 * HOUR))
        self.assertNotEqual(target.config('orders', 'flush.messages'), '7')
        target.run('topic', 'alter', 'orders', '--set', 'flush.messages=9')
        source.run('topic', 'alter', 'orders', '--set', 'cleanup.policy=compact')
        self.wait_for(target, lambda: target.config('orders', 'cleanup.policy'), 'compact')
        self.assertEqual(target.config('orders', 'flush.messages'), '9')

    def test_existing_local_topic_is_untouched(self):
        source, target = self.start(), self.start()
        source.create('orders', 3, retention_ms=HOUR)
        source.write('orders', numbers(10))
        source.commit('billing', 'orders', 1)
        target.create('orders', retention_ms=-1)
        target.write('orders', [b'local'])
        target.link_to(source)
        target.link('sync')
        self.assertEqual([topic['name'] for topic in target.link_status()['links'][0]['skipped_topics']], ['orders'])
        self.assertEqual((len(target.partitions('orders')), target.config('orders', 'retention.ms')), (1, '-1'))
        self.assertIsNone(target.committed('billing', 'orders'))
        target.write('orders', [b'still writable'])
        self.assertEqual(target.values('orders'), [b'local', b'still writable'])


class Control(LinkTest):
    def test_pause_survives_a_restart_and_resume_catches_up(self):
        source, target = self.linked()
        target.link('pause')
        target.restart()
        source.write('orders', numbers(10, 20))
        source.create('later')
        time.sleep(0.4)   # several sync intervals
        self.assertEqual((target.values('orders'), target.topics()), (numbers(10), ['orders']))
        self.assertTrue(target.is_read_only('orders'))
        target.link('resume')
        self.assert_mirrored(source, target, 'orders')
        self.wait_for(target, target.topics, ['later', 'orders'])

    def test_lag_is_never_negative_and_is_zero_after_a_marker(self):
        source, target = self.linked()
        self.wait_for(target, lambda: target.mirror('orders')['lag_records'], 0)
        producer = Producer(source, 'ledger')
        for _ in range(10):
            producer.transact('orders', numbers(5))
            self.assertGreaterEqual(target.mirror('orders')['lag_records'], 0)
            self.assertGreaterEqual(target.metric('jackdaw_link_lag_records', 'topic="orders"'), 0)
        self.assert_mirrored(source, target, 'orders')
        self.wait_for(target, lambda: target.mirror('orders')['lag_records'], 0)

    def test_lag_in_seconds_grows_while_the_source_is_unreachable(self):
        source, target = self.linked()
        source.broker.kill()
        self.wait_for(target, lambda: target.metric('jackdaw_link_failing_partitions'), 1)
        self.wait_for(target, lambda: (target.metric('jackdaw_link_lag_seconds') or 0) >= 0.5)
        self.assertEqual(target.state('orders'), 'mirroring')
        source.broker.start()
        source.write('orders', numbers(10, 20))
        self.assert_mirrored(source, target, 'orders')

    def test_bandwidth_limit_delays_the_copy_until_it_is_raised(self):
        source, target = self.start(), self.start()
        source.create('orders')
        batch, limit = keyed_batch([(None, b'x' * 8192)]), 64 << 10
        for _ in range(512):
            source.produce('orders', batch)
        began = time.monotonic()
        target.link_to(source, '--bandwidth', limit)
        self.wait_for(target, lambda: target.offset('orders') >= 8)
        time.sleep(1)
        copied = target.offset('orders') * len(batch)
        self.assertLess(copied, limit * (time.monotonic() - began + 2))
        target.link('alter', '--bandwidth', 1 << 30)
        self.wait_for(target, lambda: target.offset('orders'), 512)


class StoppedMirrors(LinkTest):
    def assert_stopped(self, target, state):
        """The mirror keeps its ten records, rejects writes, and reports why."""
        self.wait_for(target, lambda: target.state('orders'), state)
        self.assertEqual((target.bounds('orders'), target.values('orders')), ((0, 10), numbers(10)))
        self.assertTrue(target.is_read_only('orders'))
        self.assertIn(state, target.link('describe').stdout)
        self.wait_for(target, lambda: 'mirror_stopped' in target.events())
        self.wait_for(target, lambda: target.metric('jackdaw_link_mirrors', f'state="{state}"'), 1)

    def pause(self, target):
        target.link('pause')
        target.restart()   # no fetch is in flight afterwards

    def test_deleted_source_topic_stops_only_its_mirror(self):
        source, target = self.linked()
        source.request('delete_topics', 5, timeout_ms=20_000, topic_names=['orders'])
        self.assert_stopped(target, 'source_deleted')
        source.create('payments')
        source.write('payments', numbers(3))
        self.assert_mirrored(source, target, 'payments')
        target.link('failover', '--topics', 'orders', '--execute')
        self.assertEqual(target.write('orders', [b'local']), 10)

    def test_recreated_source_topic_is_not_continued_at_the_old_offset(self):
        source, target = self.linked()
        self.pause(target)
        source.request('delete_topics', 5, timeout_ms=20_000, topic_names=['orders'])
        source.create('orders')
        for _ in range(2):
            source.write('orders', numbers(10, prefix=b'new'))
        target.link('resume')
        self.assert_stopped(target, 'source_recreated')

    def test_source_that_was_restored_from_an_older_backup_stops_the_mirror(self):
        source, target = self.linked(records=5)
        source.stop()
        backup = shutil.copytree(source.broker.data, source.broker.folder / 'backup')
        source.broker.start()
        source.write('orders', numbers(5, 10))
        self.assert_mirrored(source, target, 'orders')
        source.stop()
        shutil.rmtree(source.broker.data)
        backup.rename(source.broker.data)
        source.broker.start()
        self.assert_stopped(target, 'source_truncated')
        self.assertEqual(target.promote(check=False).returncode, 1)


if __name__ == '__main__':
    unittest.main(warnings='ignore')

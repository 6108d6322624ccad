#!/usr/bin/env python3
"""Promotion, failover and failback of mirror topics, and the producer IDs and leader epochs that clients bring along."""
import json
import threading
import unittest

from support import rdkafka
from support.links import AUTHORIZER, LINK, LinkTest, Producer, numbers
from support.waiting import wait_for


def outcome(done):
    """The only topic in the JSON output of a command."""
    topic, = json.loads(done.stdout)['topics']
    return topic


class Promotion(LinkTest):
    def test_mirror_rejects_writes_with_a_retriable_error_until_the_promotion_is_executed(self):
        source, target = self.linked()
        self.assertTrue(target.is_read_only('orders'))
        for command, *options in ('promote', '--no-fence'), ('failover',):
            self.assertFalse(target.json('link', command, LINK, '--topics', 'orders', *options)['executed'])
            self.assertTrue(target.is_read_only('orders'))
        target.promote()
        source.write('orders', [b'too late'])
        self.assertEqual(target.write('orders', [b'10']), 10)
        self.assertEqual(outcome(target.promote('-o', 'json'))['outcome'], 'done')
        target.link('delete')
        target.restart()
        target.write('orders', [b'11'])
        self.assertEqual(target.values('orders'), numbers(12))

    def test_only_the_selected_topics_are_promoted(self):
        source, target = self.linked()
        source.create('payments')
        self.wait_for(target, lambda: target.state('payments'), 'mirroring')
        target.promote(topics='payments')
        self.assertEqual([target.is_read_only(topic) for topic in ('orders', 'payments')], [True, False])
        source.write('orders', numbers(10, 20))
        self.assert_mirrored(source, target, 'orders')

    def test_promotion_waits_until_writes_at_the_source_have_stopped(self):
        source, target = self.linked()
        stop = threading.Event()

        def write():
            while not stop.wait(0.01):
                source.write('orders', [b'more'])
        writer = threading.Thread(target=write)
        writer.start()
        try:
            wait_for(lambda: target.offset('orders') > 10)
            done = target.link('promote', '--topics', 'orders', '--quiet-period', '30s', '--wait', '300ms', '--execute', '-o', 'json',
                               '--no-fence', check=False)
        finally:
            stop.set()
            writer.join()
        self.assertEqual((done.returncode, outcome(done)['outcome']), (1, 'waiting'))
        target.promote()
        self.assertEqual(target.log('orders'), source.log('orders'))

    def test_promotion_waits_for_an_open_transaction(self):
        source, target = self.linked()
        producer = Producer(source, 'ledger')
        producer.send('orders', numbers(10, 12))
        self.assert_mirrored(source, target, 'orders')
        done = target.promote('--wait', '500ms', '-o', 'json', check=False)
        self.assertEqual((done.returncode, outcome(done)['outcome'], outcome(done)['open_transactions']), (1, 'waiting', 1))
        producer.end(is_committed=True)
        target.promote()
        self.assertEqual(target.values('orders'), numbers(12))

    def test_producer_that_moves_before_the_promotion_loses_nothing(self):
        _, target = self.linked()
        reports = []
        producer = rdkafka.Producer(target.servers(), 'orders', {'enable.idempotence': 'true', 'retry.backoff.ms': 20, 'log_level': 0,
                                                                 'batch.num.messages': 10},
                                    lambda _, error, offset: reports.append(error or offset))
        self.addCleanup(producer.close)
        for value in numbers(10, 110):
            producer.produce(0, 0, value)
        self.assertFalse(producer.flush(1000))
        self.assertEqual((reports, target.offset('orders')), ([], 10))
        target.promote()
        self.assertTrue(producer.flush(60_000))
        self.assertEqual((reports, target.values('orders')), (list(range(10, 110)), numbers(110)))

    def test_fence_blocks_writes_at_the_source_but_not_reads(self):
        source, target = self.start(AUTHORIZER, 'allow.everyone.if.no.acl.found=true'), self.start()
        source.run('acl', 'add', '*', 'all', '--topic', '*')
        for topic in 'orders', 'payments':
            source.create(topic)
            source.write(topic, numbers(10))
        target.link_to(source)
        self.assert_mirrored(source, target, 'orders')
        target.link('promote', '--topics', 'orders')
        source.write('orders', [b'10'])
        target.promote(topics='orders', fence=True)
        with self.assertRaisesRegex(ValueError, 'TOPIC_AUTHORIZATION_FAILED'):
            source.write('orders', [b'fenced'])
        self.assertEqual(source.write('payments', [b'10']), 10)
        self.assertEqual((source.values('orders'), target.values('orders')), (numbers(11), numbers(11)))
        source.run('acl', 'remove', '*', 'write', '--deny', '--topic', 'orders')
        self.assertEqual(source.write('orders', [b'unfenced']), 11)

    def test_fence_is_rejected_if_it_would_lock_out_the_consumers(self):
        source, target = self.start(AUTHORIZER, 'allow.everyone.if.no.acl.found=true'), self.start()
        source.create('orders')
        target.link_to(source)
        self.wait_for(target, lambda: target.state('orders'), 'mirroring')
        done = target.promote(fence=True, check=False)
        self.assertEqual(done.returncode, 1)
        self.assertIn('no ACL at the source', done.stdout + done.stderr)
        self.assertEqual((source.json('acl', 'list'), target.state('orders')), ([], 'mirroring'))

    def test_promotion_is_rejected_if_the_source_has_no_authorizer(self):
        _, target = self.linked()
        self.assertRegex(target.promote(fence=True, check=False).stderr, 'no authorizer.*--no-fence')
        self.assertTrue(target.is_read_only('orders'))


class Failover(LinkTest):
    def test_failover_aborts_open_transactions_and_reports_the_lag(self):
        source, target = self.linked()
        Producer(source, 'ledger').send('orders', [b'open'])
        source.write('orders', [b'10'])
        self.assert_mirrored(source, target, 'orders')
        source.broker.kill()
        self.assertEqual(target.promote('--wait', '100ms', check=False).returncode, 1)
        failed_over = outcome(target.link('failover', '--execute', '-o', 'json'))
        self.assertEqual((failed_over['outcome'], failed_over['lag_records']), ('done', 0))
        self.wait_for(target, lambda: target.values('orders'), numbers(11))
        Producer(target, 'ledger').transact('orders', [b'11'])
        target.restart()
        self.assertEqual(target.values('orders'), numbers(12))

    def test_open_transaction_is_aborted_even_if_the_source_commits_it_later(self):
        source, target = self.linked()
        producer = Producer(source, 'ledger')
        producer.send('orders', [b'open'])
        self.assert_mirrored(source, target, 'orders')
        target.link('failover', '--execute')
        target.broker.kill()
        producer.end(is_committed=True)
        target.broker.start()
        target.write('orders', [b'10'])
        self.assertEqual(target.values('orders'), numbers(11))


class ProducerIds(LinkTest):
    """Both clusters count producer IDs from 0."""

    def colliding(self, transactional_id=None):
        """(source, target, the source's producer, a producer with the same ID that the target created before the link)."""
        source, target = self.start(), self.start()
        source.create('orders')
        remote, local = Producer(source, transactional_id), Producer(target, transactional_id)
        self.assertEqual(remote.id, local.id)
        target.link_to(source)
        return source, target, remote, local

    def test_producers_created_after_the_link_never_get_a_mirrored_id(self):
        source, target = self.start(), self.start()
        source.create('orders')
        Producer(target)   # the broker now holds a block of low IDs
        remote = [Producer(source) for _ in range(5)]
        for number, producer in enumerate(remote):
            producer.send('orders', [b'%d' % number])
        target.link_to(source)
        self.assert_mirrored(source, target, 'orders')
        target.promote()
        self.assertEqual(Producer(target).send('orders', [b'5']), 5)
        target.restart()
        producer = Producer(target)
        self.assertNotIn(producer.id, [other.id for other in remote])
        self.assertEqual(producer.send('orders', [b'6']), 6)
        self.assertEqual(target.values('orders'), numbers(7))

    def test_id_issued_before_the_link_is_not_deduplicated_against_mirrored_batches(self):
        source, target, remote, local = self.colliding()
        remote.send('orders', numbers(2))
        self.assert_mirrored(source, target, 'orders')
        target.promote()
        self.assertEqual(local.send('orders', numbers(2, 4)), 2)
        self.assertEqual(target.produce('orders', local.last_batch)['base_offset'], 2)   # its own retry is a duplicate
        self.assertEqual(target.values('orders'), numbers(4))

    def test_id_issued_before_the_link_is_not_deduplicated_after_a_restart(self):
        for stop in 'stop', 'kill':   # the producer state comes from a snapshot, or from the log
            with self.subTest(stop):
                source, target, remote, local = self.colliding()
                remote.send('orders', numbers(2))
                self.assert_mirrored(source, target, 'orders')
                target.promote()
                getattr(target.broker, stop)()
                target.broker.start()
                self.assertEqual(local.send('orders', numbers(2, 4)), 2)
                self.assertEqual(target.values('orders'), numbers(4))

    def test_local_transaction_is_neither_fenced_by_nor_merged_with_a_mirrored_one(self):
        source, target, _, local = self.colliding('ledger')
        remote = Producer(source, 'ledger')
        self.assertEqual((remote.id, remote.epoch), (local.id, local.epoch + 1))
        remote.transact('orders', [b'0'])
        remote.send('orders', [b'open'])
        self.assert_mirrored(source, target, 'orders')
        target.link('failover', '--execute')
        local.transact('orders', [b'1'])
        self.assertEqual(target.values('orders'), numbers(2))

    def test_retry_of_a_mirrored_batch_is_deduplicated_if_no_local_id_can_collide(self):
        source, target = self.linked()
        producer = Producer(source)
        producer.send('orders', numbers(10, 12))
        target.promote()
        producer.site = target
        self.assertEqual(target.produce('orders', producer.last_batch)['base_offset'], 10)
        self.assertEqual(producer.send('orders', [b'12']), 12)
        self.assertEqual(target.values('orders'), numbers(13))


class LeaderEpochs(LinkTest):
    def test_epoch_is_never_lower_than_a_high_epoch_at_the_source(self):
        _, source = self.linked()
        source.promote()   # raises the epoch by more than a mirror's margin
        source.write('orders', numbers(10, 20))
        target = self.start()
        target.link_to(source)
        self.assert_mirrored(source, target, 'orders')
        self.assertGreater(target.log('orders').batches[-1].epoch, 10_000)
        self.assert_epochs_are_valid(source, target, 'orders')


class Failback(LinkTest):
    def diverged(self):
        """(primary, standby): both have ten common records, then different ones."""
        primary, standby = self.linked()
        standby.link('failover', '--execute')
        primary.write('orders', numbers(3, prefix=b'diverged'))
        primary.commit('billing', 'orders', 13)
        standby.write('orders', numbers(10, 15))
        standby.commit('billing', 'orders', 11)
        return primary, standby

    def test_failback_quarantines_the_diverged_tail_and_copies_only_the_rest(self):
        primary, standby = self.start(), self.start()
        primary.create('orders')
        common = [b'x' * 200_000, b'the link fetches the last common batch again to compare it']
        for value in common:
            primary.write('orders', [value])
        standby.link_to(primary)
        self.assert_mirrored(primary, standby, 'orders')
        standby.link('failover', '--execute')
        primary.write('orders', numbers(3, prefix=b'diverged'))
        standby.write('orders', numbers(5))
        primary.link_to(standby)
        self.assertEqual(outcome(primary.link('failback', '-o', 'json'))['lag_records'], 3)
        self.assertEqual(primary.values('orders'), common + numbers(3, prefix=b'diverged'))
        primary.link('failback', '--execute')
        self.assert_mirrored(standby, primary, 'orders')
        self.assertTrue(primary.is_read_only('orders'))
        self.assertLess(primary.metric('jackdaw_link_received_bytes_total'), 100_000)
        self.assertEqual(primary.quarantined(primary.broker), dict(enumerate(numbers(3, prefix=b'diverged'), 2)))

    def test_roles_can_be_switched_back_and_the_standby_follows_again(self):
        primary, standby = self.diverged()
        primary.link_to(standby)
        primary.link('failback', '--execute')
        self.wait_for(primary, lambda: primary.committed('billing', 'orders'), 11)
        primary.promote()
        primary.write('orders', numbers(15, 20))
        standby.link('resume')
        standby.link('failback', '--execute')
        self.assert_mirrored(primary, standby, 'orders')
        self.assertEqual((standby.values('orders'), standby.quarantined(standby.broker)), (numbers(20), {}))

    def test_failback_rejects_a_topic_that_was_never_mirrored_from_this_cluster(self):
        primary, other = self.start(), self.start()
        for site in primary, other:
            site.create('orders')
        primary.write('orders', numbers(10))
        primary.link_to(other)
        self.assertNotEqual(primary.link('failback', '--topics', 'orders', '--execute', check=False).returncode, 0)
        primary.write('orders', [b'10'])
        self.assertEqual(primary.values('orders'), numbers(11))

    def test_rejected_topic_stops_the_failback_until_it_is_excluded(self):
        primary, standby = self.linked()
        primary.create('grown')
        self.wait_for(standby, lambda: standby.state('grown'), 'mirroring')
        standby.link('failover', '--execute')
        primary.request('create_partitions', 3, timeout_ms=20_000, topics=[{'name': 'grown', 'count': 2, 'assignments': None}])
        primary.link_to(standby)
        self.assertEqual((primary.link('failback', '--execute', check=False).returncode, primary.state('orders')), (1, None))
        primary.link('failback', '--topics', 'orders', '--execute')
        self.assertEqual([primary.is_read_only(topic) for topic in ('orders', 'grown')], [True, False])


if __name__ == '__main__':
    unittest.main(warnings='ignore')

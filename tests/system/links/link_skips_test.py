#!/usr/bin/env python3
"""A link continues, and reports its true state, when the source deletes records first, throttles or redirects it."""
import tempfile
import threading
import unittest

from support import tiered
from support.broker import free_port
from link_proxy import Proxy, fetched_partitions
from support.links import LINK, LinkTest, Producer, ThreeNodes, now_ms, numbers
from support.three_nodes import NODES

OFFSET_OUT_OF_RANGE = 1
DESCRIBE_CLUSTER_LINKS = 20012


def skips(target, topic='orders'):
    """(offsets, first offset, last offset) of each partition that has skipped any."""
    [mirror] = [entry for entry in target.json('link', 'describe', LINK)['topics'] if entry['topic'] == topic]
    return [(entry['offsets'], entry['first_offset'], entry['last_offset']) for entry in mirror['skipped_records']]


def purge(source, topic='orders'):
    """Writes 20 records, and deletes everything up to the middle of the second batch. Returns the log start offset."""
    source.write(topic, numbers(10))
    start = source.write(topic, numbers(10, 20)) + 5
    source.delete_records(topic, start)
    return start


class Skips(LinkTest):
    def assert_caught_up(self, source, target, topic='orders'):
        self.wait_for(target, lambda: target.bounds(topic), source.bounds(topic))
        self.wait_for(target, lambda: target.log(topic).stable, source.offset(topic))
        self.assertEqual((target.values(topic), target.state(topic)), (source.values(topic), 'mirroring'))

    def test_protected_mirror_ignores_deletions_at_the_source_and_applies_its_own_retention(self):
        eager = ('log.retention.check.interval.ms=50', 'log.initial.task.delay.ms=0', 'jackdaw.shards=1',
                 'jackdaw.log.retention.from.arrival=false')
        source, target = self.start('log.initial.task.delay.ms=3600000'), self.start(*eager)
        target.run('config', 'set', 'broker', 'default', 'jackdaw.log.deletion.protection=true')
        topics, kept = ('orders', 'promoted', 'app-repartition'), numbers(2, 10) + numbers(20, 30)
        for topic in topics:
            source.create(topic)
            source.write(topic, numbers(2))
            source.write(topic, numbers(2, 10))
            source.delete_records(topic, 2)
        source.create('expired', retention_ms=60_000)
        source.write('expired', numbers(5), timestamp_ms=now_ms() - 3_600_000)
        target.link_to(source)
        for topic in topics:
            self.assert_mirrored(source, target, topic)
        self.assert_mirrored(source, target, 'expired')
        # The retention check that empties this topic also covers the mirror, because both are on one shard.
        target.create('local', retention_ms=60_000)
        target.write('local', numbers(5), timestamp_ms=now_ms() - 3_600_000)
        self.wait_for(target, lambda: target.bounds('local'), (5, 5))
        self.assertEqual(target.bounds('expired'), (0, 5), 'the source still has these records')
        self.assertIn('only when its source has deleted it', target.run('log', 'explain', 'expired-0').stdout)
        source.delete_records('expired', 5)
        self.wait_for(target, lambda: target.bounds('expired'), (5, 5))
        target.stop()
        for topic in topics:
            source.write(topic, numbers(10, 20))
            source.write(topic, numbers(20, 30))
            source.delete_records(topic, 20)
        target.broker.start()
        self.assert_mirrored(source, target, 'app-repartition')
        self.wait_for(target, lambda: [target.values('orders'), target.values('promoted')], [kept, kept])
        self.assertEqual(skips(target), [(10, 10, 19)])
        target.promote(topics='promoted')
        self.assertEqual((target.state('promoted'), target.values('promoted')), ('promoted', kept))
        target.run('config', 'set', 'broker', 'default', 'jackdaw.log.deletion.protection=false')
        self.assert_mirrored(source, target, 'orders')

    def test_skipped_offsets_are_reported_and_survive_a_restart_and_a_promotion(self):
        source, target = self.linked()
        target.stop()
        purge(source)
        target.broker.start()
        self.assert_caught_up(source, target)
        self.assertEqual(skips(target), [(15, 10, 24)])
        self.assertIn('10 to 24', target.link('describe').stdout)
        self.wait_for(target, lambda: 'mirror_records_skipped' in target.events())
        target.stop()
        source.write('orders', numbers(10))
        source.delete_records('orders', 40)
        target.broker.start()
        self.assert_caught_up(source, target)
        self.wait_for(target, lambda: target.metric('jackdaw_link_skipped_offsets'), 25)
        target.promote()
        self.assertEqual((target.write('orders', [b'local']), skips(target)), (40, [(25, 30, 39)]))

    def test_empty_mirror_reports_a_skip_after_a_restart_but_a_first_copy_does_not(self):
        source, target = self.start(), self.start()
        source.create('orders')
        source.create('old')
        purge(source, 'old')
        target.link_to(source)
        self.assert_caught_up(source, target, 'old')
        self.wait_for(target, lambda: bool(target.mirror('orders').get('skips')))
        target.stop()
        purge(source)
        target.broker.start()
        self.assert_caught_up(source, target)
        self.assertEqual((skips(target), skips(target, 'old')), ([(15, 0, 14)], []))

    def test_open_transactions_do_not_outlive_a_skip_on_any_replica(self):
        source, target = self.start(), self.enterContext(ThreeNodes())
        producers = {}
        # One topic has room for the abort markers in the skipped offsets, and the other has not.
        for topic in 'wide', 'narrow':
            source.create(topic)
            producers[topic] = [Producer(source, f'{topic}-{number}') for number in range(2)]
            for producer in producers[topic]:
                producer.send(topic, [b'deleted'])
        target.link_to(source, '--replicas', '3')
        for topic in producers:
            self.assert_mirrored(source, target, topic)
        target.link('pause')
        for node in NODES:   # no fetch is in flight afterwards
            target.stop(node)
            target.launch(node)
            target.wait_for_all()
        for topic, (aborted, committed) in producers.items():
            aborted.end(False)
            self.wait_for(target, lambda name=topic: source.offset(name), 3)
            if topic == 'wide':
                source.write(topic, numbers(5))
            source.delete_records(topic, source.offset(topic))
            committed.transact(topic, [b'kept'])
        target.link('resume')
        for topic in producers:
            self.assert_caught_up(source, target, topic)
        target.wait_for_all()
        for node in NODES:
            target.stop(node)
            for topic in producers:
                target.leaders(topic, [other for other in NODES if other != node])
                self.assert_caught_up(source, target, topic)
                self.assertEqual(target.values(topic), [b'kept'])
            target.launch(node)
            target.wait_for_all()

    def test_idempotent_producer_whose_last_batch_was_skipped_continues_after_the_promotion(self):
        source, target = self.linked()
        producer = Producer(source)
        producer.send('orders', [b'copied'])
        self.assert_mirrored(source, target, 'orders')
        target.stop()
        source.delete_records('orders', producer.send('orders', numbers(5)) + 5)
        source.write('orders', [b'kept'])
        target.broker.start()
        self.assert_caught_up(source, target)
        target.promote()
        target.broker.kill()
        target.broker.start()
        self.wait_for(target, lambda: target.offset('orders'), 17)
        producer.site = target
        self.assertEqual(producer.send('orders', [b'moved']), 17)
        self.assertEqual(target.values('orders')[-2:], [b'kept', b'moved'])

    def test_tiered_mirror_continues_after_a_skip(self):
        store = self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-store-'))
        source, target = self.start(), self.start(f'jackdaw.remote.storage.url=file://{store}', *tiered.SETTINGS)
        source.create('orders', retention_ms=-1, segment_ms=tiered.HOUR // 2)
        target.link_to(source)
        self.wait_for(target, lambda: target.state('orders'), 'mirroring')
        target.run('topic', 'alter', 'orders', '--set', 'remote.storage.enable=true', '--set', f'local.retention.ms={tiered.HOUR}')
        query = [{'name': 'orders', 'partitions': [{'partition_index': 0, 'timestamp': tiered.EARLIEST_LOCAL}]}]

        def upload(*ages):
            for age in ages:
                last = source.write('orders', numbers(10), timestamp_ms=now_ms() - age * tiered.HOUR)
                self.assert_caught_up(source, target)
            self.wait_for(target, lambda: target.request('list_offsets', 8, replica_id=-1, topics=query)
                          ['topics'][0]['partitions'][0]['offset'] >= last)
        upload(50, 40)
        target.stop()
        source.write('orders', numbers(10), timestamp_ms=now_ms() - 35 * tiered.HOUR)
        source.delete_records('orders', 30)
        target.broker.start()
        upload(30, 20, 10)
        target.restart()
        self.assert_caught_up(source, target)


class Detours(LinkTest):
    def setUp(self):
        port = free_port()
        self.proxy = self.enterContext(Proxy(port))
        self.source = self.start(f'advertised.listeners=PLAINTEXT://127.0.0.1:{self.proxy.port}', port=port)
        self.target = self.start()
        self.source.create('orders')
        self.source.write('orders', numbers(10))

    def test_lag_in_records_is_true_while_the_source_withholds_responses(self):
        def throttle(response):
            if any(partition['records'] for partition in fetched_partitions(response)):
                response.update(throttle_time_ms=100, responses=[])
        self.target.link_to(f'127.0.0.1:{self.proxy.port}')
        self.assert_mirrored(self.source, self.target, 'orders')
        self.proxy.on_response['fetch'] = throttle
        self.source.write('orders', numbers(100))
        self.wait_for(self.target, lambda: self.target.mirror('orders')['lag_records'], 100)
        self.proxy.on_response.clear()
        self.assert_mirrored(self.source, self.target, 'orders')

    def test_one_false_log_start_offset_deletes_and_skips_nothing(self):
        def raise_start(response):
            for partition in fetched_partitions(response):
                if partition['records']:
                    partition['log_start_offset'] = 5
                    del self.proxy.on_response['fetch']

        def reject_offset(response):
            for partition in fetched_partitions(response):
                if partition['records']:
                    partition.update(error_code=OFFSET_OUT_OF_RANGE, records=b'')
                    del self.proxy.on_response['fetch']

        def list_end(response):
            for partition in (partition for topic in response['topics'] for partition in topic['partitions']):
                partition['offset'] = 30
        self.target.link_to(f'127.0.0.1:{self.proxy.port}')
        self.assert_mirrored(self.source, self.target, 'orders')
        self.proxy.on_response['fetch'] = raise_start
        self.source.write('orders', numbers(10, 20))
        self.wait_for(self.target, lambda: self.target.offset('orders'), 20)
        self.proxy.on_response.update(fetch=reject_offset, list_offsets=list_end)
        self.source.write('orders', numbers(20, 30))
        self.wait_for(self.target, lambda: self.target.offset('orders'), 30)
        self.assertEqual((self.target.values('orders'), skips(self.target)), (numbers(30), []))

    def test_mirror_catches_up_with_a_source_that_deletes_records_during_every_skip(self):
        starts, lock = list(range(1000, 15, -1)), threading.Lock()

        def delete_one_more(_):
            with lock:
                if starts:
                    self.source.delete_records('orders', starts.pop())
        self.target.link_to(f'127.0.0.1:{self.proxy.port}')
        self.assert_mirrored(self.source, self.target, 'orders')
        self.target.stop()
        self.source.write('orders', numbers(10, 2000))
        self.source.delete_records('orders', 15)
        self.proxy.on_request['metadata'] = delete_one_more   # each confirmation of a log start offset ends with one
        self.target.broker.start()
        self.wait_for(self.target, lambda: self.target.offset('orders'), 2000)
        with lock:
            self.assertTrue(starts)
            starts.clear()
        self.assert_mirrored(self.source, self.target, 'orders')
        self.assertEqual(skips(self.target)[0][1], 10)

    def test_records_come_from_the_leader_if_the_preferred_read_replica_is_unreachable(self):
        def redirect(response):
            for partition in fetched_partitions(response):
                if 'preferred_read_replica' in partition:   # from version 11
                    partition.update(preferred_read_replica=2, records=b'')
        self.proxy.on_response['fetch'] = redirect   # the source has no broker 2
        self.target.link_to(f'127.0.0.1:{self.proxy.port}')
        self.assert_mirrored(self.source, self.target, 'orders')

    def test_log_explain_omits_is_mirror_if_it_cannot_list_the_links(self):
        def hide_links(response):
            response['api_keys'] = [entry for entry in response['api_keys'] if entry['api_key'] != DESCRIBE_CLUSTER_LINKS]
        self.target.create('local')
        self.target.write('local', numbers(1))
        self.assertIs(self.target.json('log', 'explain', 'local-0')['is_mirror'], False)
        self.proxy.on_response['api_versions'] = hide_links
        explained = self.source.run('-o', 'json', 'log', 'explain', 'orders-0', servers=f'127.0.0.1:{self.proxy.port}').stdout
        self.assertIn('"orders-0"', explained)
        self.assertNotIn('is_mirror', explained)

    def test_records_come_from_the_preferred_read_replica(self):
        replica = self.enterContext(Proxy(self.source.broker.port))

        def add_replica(response):
            response['brokers'].append({**response['brokers'][0], 'node_id': 2, 'port': replica.port})

        def redirect(response):
            for partition in fetched_partitions(response):
                partition.update(preferred_read_replica=2, records=b'')
        self.proxy.on_response.update(metadata=add_replica, fetch=redirect)
        replica.on_response['metadata'] = add_replica
        self.target.link_to(f'127.0.0.1:{self.proxy.port}')
        self.assert_mirrored(self.source, self.target, 'orders')
        self.source.write('orders', numbers(10, 20))
        self.target.promote()
        self.assertEqual(self.target.values('orders'), numbers(20))


if __name__ == '__main__':
    unittest.main()

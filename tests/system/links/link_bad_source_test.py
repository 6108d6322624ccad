#!/usr/bin/env python3
"""A link treats the source's responses as untrusted input. A proxy in front of the source rewrites them."""
import struct
import tempfile
import threading
import time
import unittest

from support import inventory, kafka, preload
from support.broker import free_port
from link_proxy import Proxy, fetched_partitions, framed
from support.links import LINK, LinkTest, keyed_batch, numbers

LEADER_EPOCH, MAGIC, CRC, LAST_OFFSET_DELTA = 12, 16, 17, 23   # positions in a batch


def patched(batch, at, layout, value):
    """The batch with one field replaced, and a valid checksum."""
    changed = bytearray(batch)
    struct.pack_into(layout, changed, at, value)
    struct.pack_into('>I', changed, CRC, kafka.crc32c(changed[CRC + 4:]))
    return bytes(changed)


def split(records):
    while records:
        size = 12 + struct.unpack_from('>i', records, 8)[0]
        yield records[:size]
        records = records[size:]


CORRUPT_BATCHES = {
    'wrong-checksum': lambda batch: batch[:-2] + bytes([batch[-2] ^ 1]) + batch[-1:],
    'negative-length': lambda batch: patched(batch, 8, '>i', -1),
    'length-below-the-header': lambda batch: patched(batch, 8, '>i', 5),
    'unknown-magic': lambda batch: patched(batch, MAGIC, '>b', 7),
    'negative-offset-delta': lambda batch: patched(batch, LAST_OFFSET_DELTA, '>i', -5),
    'overlapping-offsets': lambda batch: patched(batch, 0, '>q', 5),
    'overflowing-offset': lambda batch: patched(batch, 0, '>q', 2**63 - 2),
    'huge-leader-epoch': lambda batch: patched(batch, LEADER_EPOCH, '>i', 2**31 - 1),
}
MALFORMED_FRAMES = {
    'huge size': lambda frame: struct.pack('>i', 2**31 - 1) + frame,
    'negative size': lambda frame: struct.pack('>i', -2) + frame,
    'empty': lambda _: framed(b''),
    'truncated': lambda frame: framed(frame[:len(frame) // 2]),
    'wrong correlation ID': lambda frame: framed(b'\x7f\xff\xff\xff' + frame[4:]),
    'huge counts': lambda frame: framed(frame[:4] + b'\0' + b'\xff\xff\xff\xff\x07' * 20),
}


class BadSource(LinkTest):
    def setUp(self):
        port = free_port()
        self.proxy = self.enterContext(Proxy(port))
        self.source = self.start(f'advertised.listeners=PLAINTEXT://127.0.0.1:{self.proxy.port}', port=port)
        self.target = self.start()
        self.source.create('orders')
        self.source.write('orders', numbers(10))

    def link(self):
        self.target.link_to(f'127.0.0.1:{self.proxy.port}')

    def assert_target_serves(self):
        self.target.create('local')
        self.target.write('local', [b'v'])
        self.assertEqual(self.target.values('local'), [b'v'])
        self.target.stop()

    def test_corrupt_batches_are_never_stored_and_other_mirrors_continue(self):
        def corrupt(response):
            for partition in fetched_partitions(response):
                for name, change in CORRUPT_BATCHES.items():
                    if name.encode() in (partition['records'] or b''):
                        partition['records'] = change(partition['records'])
        self.link()
        for topic in CORRUPT_BATCHES:
            self.source.create(topic)
            self.source.write(topic, numbers(10))
        for topic in CORRUPT_BATCHES:
            self.assert_mirrored(self.source, self.target, topic)
        self.proxy.on_response['fetch'] = corrupt
        for topic in CORRUPT_BATCHES:
            self.source.write(topic, [topic.encode()] * 10)
        for topic in CORRUPT_BATCHES:
            self.wait_for(self.target, lambda name=topic: self.target.state(name) != 'mirroring' or
                          bool(self.target.mirror(name)['fetch_error']))
        self.source.write('orders', numbers(10, 20))
        self.assert_mirrored(self.source, self.target, 'orders')
        self.assertEqual({topic: self.target.bounds(topic) for topic in CORRUPT_BATCHES}, dict.fromkeys(CORRUPT_BATCHES, (0, 10)))
        self.proxy.on_response.clear()
        self.target.link('resume')
        for topic in CORRUPT_BATCHES:
            self.assert_mirrored(self.source, self.target, topic)
        self.assert_target_serves()

    def test_alter_that_waits_for_the_source_does_not_undo_another_one(self):
        def alter_meanwhile(_):
            del self.proxy.on_request['describe_client_quotas']
            self.target.link('alter', '--groups', 'billing')
        self.link()
        self.target.link('sync')  # the first round also describes the quotas, and must not trigger the hook
        self.proxy.on_request['describe_client_quotas'] = alter_meanwhile
        self.target.link('alter', '--quotas')
        settings = self.target.json('link', 'describe', LINK)['settings']
        self.assertEqual((settings.get('groups'), settings['sync.quotas']), ('billing', 'true'))

    def test_partition_that_is_added_during_a_promotion_is_copied_first(self):
        def grow_meanwhile(_):
            del self.proxy.on_request['list_groups']
            self.source.request('create_partitions', 2, timeout_ms=20_000, topics=[{'name': 'orders', 'count': 2, 'assignments': None}])
            self.source.write('orders', [b'late'], partition=1)
        self.target.link_to(f'127.0.0.1:{self.proxy.port}', '--sync-interval', '60s')
        self.assert_mirrored(self.source, self.target, 'orders')
        self.target.link('sync')
        self.proxy.on_request['list_groups'] = grow_meanwhile
        self.target.promote()
        self.assertEqual(self.target.values('orders', 1), [b'late'])

    def test_leader_change_during_a_promotion_is_noticed(self):
        """The former leader may be isolated, and then keeps returning its old end offset."""
        def raise_epoch(response):
            for partition in (partition for topic in response['topics'] for partition in topic['partitions']):
                partition['leader_epoch'] += 1
        self.target.link_to(f'127.0.0.1:{self.proxy.port}', '--sync-interval', '60s')
        self.assert_mirrored(self.source, self.target, 'orders')
        self.target.link('sync')
        self.proxy.on_request['list_groups'] = lambda _: self.proxy.on_response.update(metadata=raise_epoch)
        done = self.target.link('promote', '--no-fence', '--topics', 'orders', '--quiet-period', '0ms', '--wait', '0ms', '--execute',
                                check=False)
        self.assertIn('changed during the promotion', done.stdout)
        self.assertEqual(self.target.state('orders'), 'mirroring')

    def test_trickling_response_times_out(self):
        def trickle(frame):
            for byte in framed(frame):
                time.sleep(1)
                yield bytes([byte])

        def trickle_once(_):
            del self.proxy.on_response['list_groups']
            is_trickling.set()
            return lambda frame: trickle(frame + bytes(1000))
        is_trickling = threading.Event()
        self.link()
        self.proxy.on_response['list_groups'] = trickle_once
        self.wait_for(self.target, is_trickling.is_set)
        self.source.create('later')
        self.wait_for(self.target, lambda: self.target.state('later'), 'mirroring')

    def test_blocked_lookups_delay_neither_other_lookups_nor_a_shutdown(self):
        def add_brokers(response):
            response['brokers'] += [{'node_id': node, 'host': f'{node}.blocked', 'port': 1, 'rack': None} for node in range(2, 32)]
        preloaded = preload.build('other_machine.c', self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-')))
        self.target.broker.environment = {**self.target.broker.environment, **preloaded}
        self.target.restart()
        is_listing = threading.Event()
        self.proxy.on_response['metadata'] = add_brokers
        self.proxy.on_request['list_groups'] = lambda _: is_listing.set()
        self.link()
        self.wait_for(self.target, is_listing.is_set)
        self.target.run('link', 'create', 'other', '--from', f'localhost:{self.proxy.port}', '--dry-run')
        self.assert_target_serves()

    def test_link_recovers_from_huge_and_malformed_responses(self):
        self.link()
        self.assert_mirrored(self.source, self.target, 'orders')
        for name, mangle in MALFORMED_FRAMES.items():
            sent = {api: threading.Event() for api in ('fetch', 'metadata')}
            for api, event in sent.items():
                self.proxy.on_response[api] = lambda _, once=event, change=mangle: None if once.is_set() else once.set() or change
            self.source.write('orders', [name.encode()])
            self.wait_for(self.target, lambda events=sent: all(event.is_set() for event in events.values()))
            self.assert_mirrored(self.source, self.target, 'orders')
        self.assert_target_serves()

    def test_invalid_topics_in_metadata_are_not_created(self):
        def add_topics(response):
            for orders in [topic for topic in response['topics'] if topic['name'] == 'orders']:
                partition = orders['partitions'][0]
                for number, (name, partitions) in enumerate((
                        ('../escape', [partition]), ('x' * 300, [partition]), ('no-partitions', []),
                        ('huge-index', [partition | {'partition_index': 2**31 - 1}]),
                        ('negative-index', [partition | {'partition_index': -1}]),
                        ('huge-epoch', [partition | {'leader_epoch': 2**31 - 1}])), 1):
                    response['topics'].append(orders | {'name': name, 'topic_id': bytes([number]) * 16, 'partitions': partitions})
        self.link()
        self.assert_mirrored(self.source, self.target, 'orders')
        self.proxy.on_response['metadata'] = add_topics
        self.target.link('sync', check=False)
        self.assertEqual(self.target.topics(), ['orders'])
        self.proxy.on_response.clear()
        self.source.write('orders', numbers(10, 20))
        self.assert_mirrored(self.source, self.target, 'orders')
        self.assert_target_serves()

    def test_copy_continues_after_a_compacted_end(self):
        """The next offset comes from the batch's header, not from its last record."""
        def compact(response):
            for partition in fetched_partitions(response):
                if partition['records']:
                    partition['records'] = b''.join(patched(batch[:8] + remainder[8:], LEADER_EPOCH, '>4s', batch[LEADER_EPOCH:MAGIC])
                                                    for batch in split(partition['records']))
        self.proxy.on_response['fetch'] = compact
        remainder = keyed_batch([(b'k', b'kept')], last_delta=9)
        self.link()
        self.wait_for(self.target, lambda: self.target.bounds('orders'), (0, 10))
        remainder = keyed_batch([], last_delta=9)
        self.source.write('orders', numbers(10))
        self.wait_for(self.target, lambda: self.target.bounds('orders'), (0, 20))
        self.target.promote()
        self.assertEqual(self.target.write('orders', [b'local']), 20)
        records = self.target.log('orders').committed()
        self.assertEqual([(record.offset, record.value) for record in records], [(0, b'kept'), (20, b'local')])

    def test_list_offsets_result_of_minus_one_is_not_taken_for_zero(self):
        """Neither as the start of a new mirror, nor as the source's end in a promotion."""
        def unknown(response):
            for partition in (partition for topic in response['topics'] for partition in topic['partitions']):
                partition['offset'] = -1
        self.source.delete_records('orders', 4)
        self.source.create('empty')
        self.proxy.on_response['list_offsets'] = unknown
        self.link()
        self.wait_for(self.target, lambda: 'OFFSET_OUT_OF_RANGE' in self.target.mirror('orders').get('fetch_error', ''))
        self.wait_for(self.target, lambda: self.target.mirror('empty').get('lag_records'), 0)
        done = self.target.link('promote', '--no-fence', '--topics', 'empty', '--quiet-period', '0ms', '--wait', '200ms', '--execute',
                                check=False)
        self.assertEqual(done.returncode, 1)
        self.assertEqual([self.target.state(topic) for topic in ('orders', 'empty')], ['mirroring'] * 2)
        self.proxy.on_response.clear()
        self.assert_mirrored(self.source, self.target, 'orders')
        self.assertEqual(self.target.values('orders'), numbers(4, 10))

    def shift_offsets(self, first, distance):
        """The link sees every offset from `first` on that much higher."""
        def up(offset):
            return offset + distance if offset >= first else offset

        def fetch_request(request):
            for partition in (partition for topic in request['topics'] for partition in topic['partitions']):
                if partition['fetch_offset'] >= first + distance:
                    partition['fetch_offset'] -= distance
                elif first == 0:
                    partition['fetch_offset'] = 2**62   # out of range, like the offset that the link sent

        def fetch_response(response):
            for partition in fetched_partitions(response):
                partition.update({key: up(partition[key]) for key in ('high_watermark', 'last_stable_offset', 'log_start_offset')})
                partition['records'] = b''.join(patched(batch, 0, '>q', up(struct.unpack_from('>q', batch)[0]))
                                                for batch in split(partition['records']))

        def list_offsets(response):
            for partition in (partition for topic in response['topics'] for partition in topic['partitions']):
                partition['offset'] = up(partition['offset'])
        self.proxy.on_request['fetch'] = fetch_request
        self.proxy.on_response.update(fetch=fetch_response, list_offsets=list_offsets)

    def assert_offsets_survive_a_restart(self, offsets):
        self.wait_for(self.target, lambda: self.target.offset('orders', inventory.LATEST), offsets[-1] + 1)
        self.target.broker.kill()
        self.target.broker.start()
        self.assertEqual([record.offset for record in self.target.log('orders').committed()], offsets)
        self.assert_target_serves()

    def test_log_that_starts_above_32_bits(self):
        self.shift_offsets(0, 2**33)
        self.link()
        self.assert_offsets_survive_a_restart([2**33 + number for number in range(10)])

    def test_gap_of_more_than_32_bits(self):
        self.source.write('orders', numbers(10, 20))
        self.shift_offsets(10, 2**33)
        self.link()
        self.assert_offsets_survive_a_restart([*range(10), *range(2**33 + 10, 2**33 + 20)])


if __name__ == '__main__':
    unittest.main(warnings='ignore')

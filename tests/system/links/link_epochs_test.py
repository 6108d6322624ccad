#!/usr/bin/env python3
"""A link takes the leader epochs and message formats that the source serves. A proxy rewrites the source's responses."""
import gzip
import struct
import unittest
import zlib

from support.broker import free_port
from link_proxy import Proxy, fetched_partitions
from support.links import LinkTest, keyed_batch, now_ms, numbers

FETCH_KEY, GZIP = 1, 1


def whole_batches(records):
    """(base offset, bytes) of each complete batch."""
    while len(records) >= 12 and len(records) >= (size := 12 + struct.unpack_from('>i', records, 8)[0]):
        yield struct.unpack_from('>q', records)[0], records[:size]
        records = records[size:]


def message(offset, magic, key, value, timestamp=None, attributes=0):
    def field(data):
        return struct.pack('>i', -1) if data is None else struct.pack('>i', len(data)) + data
    body = struct.pack('>bb', magic, attributes) + (struct.pack('>q', timestamp) if magic else b'') + field(key) + field(value)
    return struct.pack('>qiI', offset, len(body) + 4, zlib.crc32(body)) + body


class SourceEpochs(LinkTest):
    def setUp(self):
        port = free_port()
        self.proxy = self.enterContext(Proxy(port))
        self.source = self.start(f'advertised.listeners=PLAINTEXT://127.0.0.1:{self.proxy.port}', port=port)
        self.target = self.start()
        self.source.create('orders')
        self.epochs, self.replaced = {}, {}   # by base offset
        self.proxy.on_response['fetch'] = self.rewrite

    def rewrite(self, response):
        def served(base, batch):
            batch = self.replaced.get(base, batch)
            return batch[:12] + struct.pack('>i', self.epochs[base]) + batch[16:] if base in self.epochs else batch
        for partition in fetched_partitions(response):
            partition['records'] = b''.join(served(*found) for found in whole_batches(partition['records'] or b''))

    def link(self):
        self.target.link_to(f'127.0.0.1:{self.proxy.port}')

    def append(self, *epochs):
        """One record for each epoch. Its value is its offset."""
        for epoch in epochs:
            offset = len(self.epochs)
            self.epochs[offset] = epoch
            self.source.write('orders', numbers(offset, offset + 1))

    def assert_copied(self):
        self.wait_for(self.target, lambda: self.target.bounds('orders'), (0, len(self.epochs)))
        self.assertEqual(self.target.values('orders'), numbers(len(self.epochs)))

    def assert_replaced_record_stops_the_mirror(self):
        last = len(self.epochs) - 1
        self.target.stop()
        self.replaced[last] = struct.pack('>q', last) + keyed_batch([(None, b'diverged')])[8:]
        self.append(self.epochs[last])
        self.target.broker.start()
        self.wait_for(self.target, lambda: self.target.state('orders'), 'source_truncated')
        self.assertEqual(self.target.values('orders'), numbers(last + 1))

    def test_missing_and_decreasing_epochs_above_the_current_one(self):
        self.append(-1, 4, 5000, 2)
        self.source.commit('billing', 'orders', 4, 2)
        self.source.commit('billing-old', 'orders', 2, 4)
        self.link()
        self.assert_copied()
        self.wait_for(self.target, lambda: self.target.committed_entry('billing', 'orders'), [4, -1, ''])
        self.wait_for(self.target, lambda: self.target.committed_entry('billing-old', 'orders'), [2, 4, ''])
        self.target.restart()
        self.append(2)
        self.assert_copied()
        self.assertEqual([batch.epoch for batch in self.target.log('orders').batches], [0, 4, 5000, 5000, 5000])
        self.assertGreater(self.target.partitions('orders')[0]['leader_epoch'], 5000)
        self.assert_replaced_record_stops_the_mirror()

    def test_new_fetcher_does_not_rely_on_an_accepted_epoch(self):
        self.append(-1, 0)
        self.link()
        self.assert_copied()
        self.assert_replaced_record_stops_the_mirror()

    def test_source_without_fetch_sessions_and_epoch_validation(self):
        def offer_fetch_6(response):
            for entry in response['api_keys']:
                if entry['api_key'] == FETCH_KEY:
                    entry['max_version'] = 6
        self.proxy.on_response['api_versions'] = offer_fetch_6
        self.append(0, 0)
        self.link()
        self.assert_copied()
        self.target.restart()
        self.append(0)
        self.assert_copied()
        self.assert_replaced_record_stops_the_mirror()

    def test_message_formats_v0_and_v1_are_converted(self):
        at = now_ms()
        set_v0 = message(1, 0, b'b', b'1') + message(2, 0, b'c', None)
        set_v1 = message(0, 1, b'e', b'4', at + 1) + message(1, 1, b'f', b'5', at + 2)
        self.replaced = {0: message(0, 0, None, b'0'), 1: message(2, 0, None, gzip.compress(set_v0), attributes=GZIP),
                         3: message(3, 1, b'd', b'3', at), 4: message(5, 1, None, gzip.compress(set_v1), at + 2, GZIP)}
        for count in 1, 2, 1, 2:
            self.source.write('orders', numbers(count))
        self.link()
        self.wait_for(self.target, lambda: self.target.bounds('orders'), (0, 6))
        self.source.write('orders', [b'v2'])
        self.wait_for(self.target, lambda: self.target.bounds('orders'), (0, 7))
        records = self.target.log('orders').committed()
        self.assertEqual([(record.offset, record.key, record.value) for record in records],
                         [(0, None, b'0'), (1, b'b', b'1'), (2, b'c', None), (3, b'd', b'3'), (4, b'e', b'4'), (5, b'f', b'5'),
                          (6, None, b'v2')])
        self.assertEqual([self.target.offset('orders', at + delta) for delta in range(3)], [3, 4, 5])


if __name__ == '__main__':
    unittest.main(warnings='ignore')

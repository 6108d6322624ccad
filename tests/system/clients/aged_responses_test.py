#!/usr/bin/env python3
"""Fetch responses from the logs of aged_cluster.py have a shape that every client can read. aged_clients runs the real clients.

A consumer's response has only batches with a record at or after the fetch offset, and skips none of them. If no such batch is
left, one empty batch takes the consumer to the end offset."""
import itertools
import os
import time
import unittest

import aged_batches
import aged_checks
from support import inventory
from aged_cluster import EMPTY_TAILS, SMALL, AgedCluster
from support.waiting import wait_for

SEED = int(os.environ.get('AGED_SEED', '1'))
KAFKA_GO, KAFKAJS, JAVA = 10, 11, 17   # their Fetch versions; reading from followers requires 11
MAX_BYTES = 1 << 20
NO_TIMEOUT_MS = 600_000   # if the broker waits for it, the socket's timeout fails the test


def describe(batches):
    return [(batch.base, batch.last, batch.records_in_it) for batch in batches]


def aborted_bases(aborted_transactions, batches, version):
    """The data batches that a read_committed consumer drops. KafkaJS does not sort the list, and takes at most one entry per record."""
    pending = list(aborted_transactions) if version == KAFKAJS else sorted(aborted_transactions, key=lambda entry: entry['first_offset'])
    aborting, dropped = set(), set()
    for batch in batches:
        for _ in range(batch.records_in_it if version == KAFKAJS else len(pending)):
            if pending and pending[0]['first_offset'] <= batch.last:
                aborting.add(pending.pop(0)['producer_id'])
        if batch.is_control():
            if next(batch.records()).key == inventory.ABORT:
                aborting.discard(batch.producer_id)
        elif batch.attributes & inventory.TRANSACTIONAL and batch.producer_id in aborting:
            dropped.add(batch.base)
    return dropped


class Replica:
    """One replica of a topic, as consumers with one isolation level see it."""

    def __init__(self, topic, node, connection, read_committed):
        self.topic, self.connection, self.read_committed = topic, connection, read_committed
        self.end = topic.model.end_offset(read_committed)
        self.batches = [batch for batch in topic.stored_batches(node) if batch.base < self.end]
        self.last_records = {batch.base: batch.records[-1].offset for batch in topic.model.batches if batch.records}
        segments = aged_batches.segments(topic.directory(node))
        self.local_segments = {batch.base: base for base, batches in segments.items() for batch in batches}
        self.topic_id = topic.site.request('metadata', 12, topics=[{'name': topic.name}])['topics'][0]['topic_id']
        self.versions = [KAFKAJS, JAVA] + [KAFKA_GO] * (node == topic.partition()['leader_id'])
        # A follower learns the high watermark after the leader.
        wait_for(lambda: self.fetch(JAVA, [topic.model.start])[0]['high_watermark'], topic.model.end)

    def fetch(self, version, offsets, max_bytes=MAX_BYTES, max_wait_ms=0):
        requests = [{'max_wait_ms': max_wait_ms, 'min_bytes': 1, 'isolation_level': int(self.read_committed), 'topics': [
            {'topic': self.topic.name, 'topic_id': self.topic_id,
             'partitions': [{'partition': 0, 'fetch_offset': offset, 'partition_max_bytes': max_bytes}]}]} for offset in offsets]
        return [response['responses'][0]['partitions'][0] for response in self.connection.ask_at_once('fetch', version, requests)]

    def offsets(self):
        """The offsets at both ends of each batch and gap."""
        edges = {self.topic.model.start, *(offset for batch in self.batches for offset in (batch.base, batch.last, batch.last + 1))}
        return sorted(offset for offset in edges if self.topic.model.start <= offset < self.end)

    def readable_batches(self, offset):
        return [batch for batch in self.batches if batch.records_in_it and self.last_records.get(batch.base, batch.last) >= offset]


class AgedResponses(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(AgedCluster(SEED, SMALL))
        cls.cluster.age()

    def for_each_replica(self, names, check):
        for node in self.cluster.nodes.ports:
            with self.cluster.nodes.connect(node) as connection:
                for name, read_committed in itertools.product(names, (False, True)):
                    with self.subTest(topic=name, node=node, read_committed=read_committed):
                        check(Replica(self.cluster.topics[name], node, connection, read_committed))

    def check_records(self, replica):
        """Each offset is fetched once, with one of the versions and limits. A limit of one byte still returns the first batch."""
        offsets = [offset for offset in replica.offsets() if replica.readable_batches(offset)]
        replica.topic.random.shuffle(offsets)
        variants = list(itertools.product(replica.versions, (MAX_BYTES, 1)))
        aborted = {batch.base for batch in replica.topic.model.batches if batch.is_aborted()}
        for number, (version, max_bytes) in enumerate(variants):
            chosen = offsets[number::len(variants)]
            for offset, response in zip(chosen, replica.fetch(version, chosen, max_bytes, max_wait_ms=NO_TIMEOUT_MS), strict=True):
                batches, readable = list(inventory.batches(response['records'] or b'')), replica.readable_batches(offset)
                context = f'Fetch v{version} of {max_bytes} bytes at offset {offset}'
                self.assertTrue(batches and batches == readable[:len(batches)],
                                f'{context} returned {describe(batches)} instead of a prefix of {describe(readable[:10])}')
                segment = replica.local_segments.get(batches[-1].base)
                if max_bytes == MAX_BYTES and segment is not None:   # each early end would cost the consumer a round trip
                    left = [batch for batch in readable[len(batches):] if replica.local_segments.get(batch.base) == segment]
                    self.assertFalse(describe(left), f'{context} ended before the end of its segment')
                if replica.read_committed:
                    dropped = aborted_bases(response['aborted_transactions'] or [], batches, version)
                    self.assertEqual(dropped, aborted & {batch.base for batch in batches}, context)

    def check_tail(self, replica):
        """Several clients reject an empty batch with a codec or the control flag. Any empty batch rewinds kafka-go to offset 1."""
        offsets = [offset for offset in replica.offsets() if not replica.readable_batches(offset)]
        self.assertEqual(bool(offsets), replica.read_committed or replica.topic.name != 'open-transaction')
        for version in replica.versions:
            responses = replica.fetch(version, offsets, max_wait_ms=NO_TIMEOUT_MS if version == JAVA else 0)
            for offset, response in zip(offsets, responses, strict=True):
                found = [(batch.last, batch.records_in_it, batch.attributes, batch.producer_id)
                         for batch in inventory.batches(response['records'] or b'')]
                expected = [] if version == KAFKA_GO else [(replica.end - 1, 0, 0, -1)]
                self.assertEqual(found, expected, f'Fetch v{version} at offset {offset}')

    def check_tail_delay(self, replica):
        for version in set(replica.versions) - {JAVA}:
            started_at = time.monotonic()
            replica.fetch(version, [replica.end - 1], max_wait_ms=20)
            self.assertGreater(time.monotonic() - started_at, 0.015, f'Fetch v{version}')

    def test_the_logs_have_aged(self):
        aged_checks.check_aging(self.cluster)

    def test_a_response_has_only_batches_with_records(self):
        self.for_each_replica(self.cluster.topics, self.check_records)

    def test_one_empty_batch_takes_a_consumer_to_the_end_offset(self):
        self.for_each_replica(EMPTY_TAILS, self.check_tail)

    def test_consumers_that_ignore_empty_batches_do_not_fetch_in_a_busy_loop(self):
        self.for_each_replica(['empty-tail'], self.check_tail_delay)

    def test_a_new_follower_copies_empty_batches(self):
        aged_checks.check_follower(self.cluster)

    def test_a_mirror_keeps_the_producers_and_leader_epochs_of_empty_batches(self):
        aged_checks.check_mirror(self.cluster)


if __name__ == '__main__':
    unittest.main(warnings='ignore')

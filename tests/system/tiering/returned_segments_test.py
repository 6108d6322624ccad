#!/usr/bin/env python3
"""An operator moves a segment with an abort marker away, and later moves some or all of its files back."""
import contextlib
import time
import unittest

from support import api, kafka
from backups import fetch_committed, write_transaction
from support.broker import Broker
from support.waiting import wait_for

SETTINGS = ('log.retention.check.interval.ms=100', 'log.initial.task.delay.ms=0')


class ReturnedSegment(unittest.TestCase):
    name = 't'

    def setUp(self):
        self.cluster = self   # for the helpers, which take a topic of a cluster
        self.broker = self.enterContext(Broker(SETTINGS))
        with self.broker.client() as client:
            client.create_topic(self.name, 1, [('segment.ms', '1'), ('retention.ms', '-1')])
        ids = write_transaction(self, 'aborted', None)
        self.wait_for_segment(1)
        self.request('end_txn', 1, committed=False, **ids)
        for base in 2, 3:
            self.wait_for_segment(base)
            batch = kafka.record_batch([b'later'], timestamp_ms=int(time.time() * 1000))
            self.request('produce', 7, transactional_id=None, acks=-1, timeout_ms=4000,
                         topic_data=[{'name': self.name, 'partition_data': [{'index': 0, 'records': batch}]}])

    def request(self, name, version, **values):
        with api.Connection(self.broker.port) as client:
            return api.patiently(lambda: client.ask(name, version, **values))

    def wait_for_segment(self, base):
        wait_for(lambda: (self.broker.data / f't-0/{base:020}.log').exists())

    def move_away(self):
        for path in self.broker.data.glob(f't-0/{1:020}.*'):
            path.rename(self.broker.folder / path.name)

    def move_back(self, suffix):
        for path in self.broker.folder.glob(f'{1:020}.{suffix}'):
            path.rename(self.broker.data / 't-0' / path.name)

    def start_without_the_segment(self):
        self.broker.stop()
        self.move_away()
        self.broker.start()

        def is_replaced():
            with api.Connection(self.broker.port) as client, contextlib.suppress(api.Refused):
                client.ask('fetch', 4, replica_id=-1, max_bytes=1 << 20, isolation_level=1, topics=[
                    {'topic': self.name, 'partitions': [{'partition': 0, 'fetch_offset': 0, 'partition_max_bytes': 1 << 20}]}])
            return (self.broker.data / f't-0/{1:020}.log').exists()
        wait_for(is_replaced)

    def assert_aborted(self):
        def read():
            with contextlib.suppress(api.Refused):
                partition = fetch_committed(self)
                return partition if partition['records'] else None
        found = []
        wait_for(lambda: found.append(read()) or found[-1] is not None)
        self.assertEqual([aborted['first_offset'] for aborted in found[-1]['aborted_transactions']], [0])

    def test_all_files_return_after_a_restart(self):
        self.start_without_the_segment()
        self.move_back('*')
        self.assert_aborted()

    def test_only_the_log_returns_before_the_next_start(self):
        self.start_without_the_segment()
        self.broker.stop()
        self.move_back('log')
        self.broker.start()
        self.assert_aborted()

    def test_only_the_log_returns_to_a_running_broker(self):
        self.move_away()
        self.broker.said('Log segments are missing')
        self.move_back('log')
        self.assert_aborted()

    def test_only_the_indexes_are_deleted_under_a_running_broker(self):
        for path in self.broker.data.glob(f't-0/{1:020}.*'):
            if path.suffix != '.log':
                path.unlink()
        self.assert_aborted()


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""A disk that is full, and one that takes no more writes: nothing acknowledged is lost, reading goes on, and writing goes
on by itself once the disk takes it again. What only a simulated disk can do (a sync that fails, lost writes) is tested
in tests/unit/broker.
"""
import contextlib
import resource
import time
import unittest

from support import kafka
from support.broker import Broker
from disk_waits import wait_until
from support.small_disks import SmallDisks

STORAGE_ERROR = 56
MIB = 1 << 20


def produce_error(client, topic, content):
    client.send_produce(topic, 0, kafka.record_batch([content], timestamp_ms=int(time.time() * 1000)))
    return client.produce_answer()[1]


def value(number):
    return bytes([97 + number % 26]) * 100_000


def produce_until_it_fails(client, topic, first=0, most=400):
    """Record `first` and so on; the number of the one that was refused, by a retriable error."""
    for number in range(first, first + most):
        error = produce_error(client, topic, value(number))
        if error:
            assert error == STORAGE_ERROR, error
            return number
    raise AssertionError(f'{most} records were taken')


def holds(client, topic, count):
    return [found for _, found in client.read(topic, 0, 0, count)] == [value(number) for number in range(count)]


def delete_topic(client, topic):
    client.call(20, 1, kafka.array([kafka.string(topic)]) + bytes(4))


def fill_volume(volume):
    with open(volume / 'other', 'ab', buffering=0) as other:
        for size in 65536, 1024, 1024:
            with contextlib.suppress(OSError):
                while other.write(bytes(size)):
                    pass


class FullDisk(unittest.TestCase):
    """full_file_systems_test.py repeats these tests on other file systems."""

    def mount(self):
        return SmallDisks(self, ['a'], 4)

    def setUp(self):
        disks = self.mount()
        self.volume = disks.directory('a')
        self.broker = Broker(data=disks.paths['a'] / 'data')
        self.broker.command = disks.command
        self.enterContext(self.broker)

    def test_a_killed_node_serves_reads_and_accepts_writes_after_a_deletion(self):
        with self.broker.client() as client:
            client.create_topic('ballast', 1)
            self.assertEqual(produce_error(client, 'ballast', b'b' * 900_000), 0)
            client.create_topic('full', 30)
            taken = produce_until_it_fails(client, 'full')
            self.assertGreater(taken, 5)
            while produce_error(client, 'ballast', b'b' * 1000) == 0:
                pass
            self.assertTrue(holds(client, 'full', taken))
        self.broker.kill()
        self.broker.start()
        with self.broker.client() as client:
            self.assertTrue(holds(client, 'full', taken))
            delete_topic(client, 'ballast')
            self.assertTrue(wait_until(lambda: produce_error(client, 'full', value(taken)) == 0), self.broker.output())
            self.assertTrue(holds(client, 'full', taken + 1))

    def test_a_deletion_frees_a_disk_that_other_files_have_filled(self):
        with self.broker.client() as client:
            for topic in 'ballast', 'full':
                client.create_topic(topic, 1)
            self.assertEqual(produce_error(client, 'full', value(0)), 0)
            for _ in range(2):
                self.assertEqual(produce_error(client, 'ballast', b'b' * 900_000), 0)
            fill_volume(self.volume)
            taken = produce_until_it_fails(client, 'full', first=1)
            delete_topic(client, 'ballast')
            self.assertTrue(wait_until(lambda: produce_error(client, 'full', value(taken)) == 0), self.broker.output())
            self.assertTrue(holds(client, 'full', taken + 1))
        self.broker.kill()
        self.broker.start()
        with self.broker.client() as client:
            self.assertTrue(holds(client, 'full', taken + 1))

    def test_a_node_starts_and_serves_reads_on_a_disk_that_other_files_have_filled(self):
        with self.broker.client() as client:
            client.create_topic('t', 1)
            self.assertEqual(produce_error(client, 't', value(0)), 0)
        for stop in self.broker.stop, self.broker.kill:
            stop()
            fill_volume(self.volume)
            self.broker.start()
            with self.broker.client() as client:
                self.assertTrue(holds(client, 't', 1))


class FailingDisk(unittest.TestCase):
    def test_files_that_may_not_grow_are_a_failing_disk_until_they_may(self):
        with Broker() as broker, broker.client() as client:
            client.create_topic('t', 1)
            for number in range(10):
                self.assertEqual(produce_error(client, 't', value(number)), 0)
            hard = resource.prlimit(broker.process.pid, resource.RLIMIT_FSIZE)[1]
            resource.prlimit(broker.process.pid, resource.RLIMIT_FSIZE, (MIB + 100_000, hard))
            taken = produce_until_it_fails(client, 't', first=10)
            self.assertTrue(holds(client, 't', taken))
            self.assertIsNone(broker.process.poll(), broker.output())
            resource.prlimit(broker.process.pid, resource.RLIMIT_FSIZE, (hard, hard))
            self.assertTrue(wait_until(lambda: produce_error(client, 't', value(taken)) == 0))
            self.assertTrue(holds(client, 't', taken + 1))
            broker.kill()
            broker.start()
            with broker.client() as again:
                self.assertTrue(holds(again, 't', taken + 1))


if __name__ == '__main__':
    unittest.main()

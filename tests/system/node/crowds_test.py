#!/usr/bin/env python3
"""Connections that clients forget take no descriptors from logs, and keep no new client out for good."""
import contextlib
import os
import pathlib
import time
import unittest

from support import kafka
from support.broker import Broker, free_port


def open_segments(broker):
    """Without the metadata log, which is always open and is not part of the partitions' budget."""
    count = 0
    for descriptor in pathlib.Path(f'/proc/{broker.process.pid}/fd').iterdir():
        with contextlib.suppress(FileNotFoundError):
            path = pathlib.Path(os.readlink(descriptor))
            count += path.suffix == '.log' and path.parent.name != '__cluster_metadata-0'
    return count


class Crowds(unittest.TestCase):
    def test_forgotten_connections_leave_descriptors_to_logs_and_give_way(self):
        broker = Broker(['jackdaw.shards=2', 'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,OTHER:PLAINTEXT'])
        # Beside another listener PLAINTEXT is that for brokers, without anybody saying so.
        broker.arguments += ['--override', f'listeners=PLAINTEXT://127.0.0.1:{broker.port},OTHER://127.0.0.1:{free_port()}']
        broker.command = ('prlimit', '--nofile=200:200')
        with broker, broker.client() as first:
            forgotten = [kafka.Client(broker.port) for _ in range(120)]
            for client in forgotten:
                self.addCleanup(client.socket.close)
            broker.said('File descriptor limit for connections reached')
            first.create_topic('t', 60)
            for partition in range(60):
                self.assertEqual(first.produce('t', partition, [b'x']), 0)
            # Small logs open no indexes. With those each takes three descriptors, of the 100 that connections leave.
            deadline = time.monotonic() + 10
            while open_segments(broker) > 100 // 4:
                self.assertLess(time.monotonic(), deadline, 'logs count on descriptors of connections')
                time.sleep(0.05)
            with broker.client() as late:
                self.assertEqual(list(late.read('t', 59, 0, 1)), [(0, b'x')])

    def test_the_table_of_descriptors_has_room_before_a_crowd_comes(self):
        broker = Broker([])
        broker.command = ('prlimit', '--nofile=1024:1024')
        with broker:
            self.assertIn('FDSize:\t1024\n', pathlib.Path(f'/proc/{broker.process.pid}/status').read_text())

    def test_a_client_is_closed_for_a_broker_beyond_the_limit(self):
        broker = Broker(['max.connections=2', 'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,OTHER:PLAINTEXT'])
        of_clients = free_port()
        broker.arguments += ['--override', f'listeners=PLAINTEXT://127.0.0.1:{broker.port},OTHER://127.0.0.1:{of_clients}']
        with broker, kafka.Client(of_clients, timeout_s=10) as idle:
            idle.api_versions()
            with broker.client() as one, broker.client() as beyond:
                one.api_versions()
                beyond.api_versions()
                self.assertEqual(idle.socket.recv(1), b'')


if __name__ == '__main__':
    unittest.main()

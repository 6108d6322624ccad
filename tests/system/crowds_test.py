#!/usr/bin/env python3
"""Connections that clients forget take no descriptors from logs, and keep no new client out for good."""
import pathlib
import unittest

import kafka
from broker import Broker, free_port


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
            broker.said('logs need the other descriptors')
            first.create_topic('t', 60)
            for partition in range(60):
                self.assertEqual(first.produce('t', partition, [b'x']), 0)
            with broker.client() as late:
                self.assertEqual(list(late.read('t', 59, 0, 1)), [(0, b'x')])

    def test_the_table_of_descriptors_has_room_before_a_crowd_comes(self):
        broker = Broker([])
        broker.command = ('prlimit', '--nofile=1024:1024')
        with broker:
            self.assertIn('FDSize:\t1024\n', pathlib.Path(f'/proc/{broker.process.pid}/status').read_text())


if __name__ == '__main__':
    unittest.main()

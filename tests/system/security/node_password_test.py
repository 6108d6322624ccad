#!/usr/bin/env python3
"""A rolling restart replaces the inter-node password that each node generates."""
import concurrent.futures
import contextlib
import re
import socket
import struct
import threading
import unittest

from support import api, kafka
from secured_nodes import Nodes

SASL_HANDSHAKE, API_VERSIONS, SASL_AUTHENTICATE, SASL_AUTHENTICATION_FAILED = 17, 18, 36, 58


class GeneratedPassword(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Nodes('unused', 'combined', 'PLAINTEXT', 'SASL_PLAINTEXT', 'PLAIN'))
        self.acknowledged, self.done = [], threading.Event()

    def start_and_capture_password(self):
        """Node 1 sends its password to the configured voters, so the test listens in place of voter 3."""
        with socket.create_server(('127.0.0.1', int(self.cluster.voters.rpartition(':')[2]))) as voter:
            voter.settimeout(30)
            self.cluster.nodes[1].launch()
            with voter.accept()[0] as peer, peer.makefile('rb') as incoming:
                peer.settimeout(30)
                request = incoming.read(int.from_bytes(incoming.read(4), 'big'))
                # The node first confirms the voter's identity with ApiVersions.
                response = request[4:8] + struct.pack('>hBhhhBiB', 0, 2, API_VERSIONS, 0, 5, 0, 0, 0)
                peer.sendall(struct.pack('>i', len(response)) + response)
                incoming.read(int.from_bytes(incoming.read(4), 'big'))   # its first ping
                frame = incoming.read(int.from_bytes(incoming.read(4), 'big'))
        for node in (2, 3):
            self.cluster.nodes[node].launch()
        for port in self.cluster.clients.values():
            self.cluster.until(port, lambda client: len(client.metadata()[0]) == 3)
        return re.search(rb'[A-Za-z0-9+/]{43}=', frame)[0]

    def authenticate(self, password):
        properties = (self.cluster.nodes[1].folder / 'server.properties').read_text()
        token = b'\0node\0' + password
        with kafka.Client(int(re.search(r'NODES://127.0.0.1:(\d+)', properties)[1])) as peer:
            self.assertEqual(peer.call(SASL_HANDSHAKE, 1, kafka.string('JACKDAW-NODE')).unpack('>h'), 0)
            return peer.call(SASL_AUTHENTICATE, 0, struct.pack('>i', len(token)) + token).unpack('>h')

    def produce(self):
        sent = 0
        while not self.done.wait(0.005):
            for port in self.cluster.clients.values():   # Only the leader accepts the record.
                sent += 1
                with contextlib.suppress(OSError, ValueError, kafka.Refused), api.Connection(port, timeout_s=5) as client:
                    client.produce('orders', 0, [b'%d' % sent])
                    self.acknowledged.append(b'%d' % sent)

    def wait_for_full_isr_and_a_write(self, node):
        before = len(self.acknowledged)
        self.cluster.until(self.cluster.clients[node], lambda client: client.metadata(['orders']) and
                           len(client.in_sync.get(('orders', 0), ())) == 3 and len(self.acknowledged) > before)

    def test_rolling_restart_under_load_invalidates_the_old_password(self):
        password = self.start_and_capture_password()
        self.assertEqual(self.authenticate(password), 0)
        with api.Connection(self.cluster.clients[1]) as client:
            client.create_topic('orders', 1, replicas=3)
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            producer = pool.submit(self.produce)
            try:
                self.wait_for_full_isr_and_a_write(1)
                for number, node in self.cluster.nodes.items():
                    node.stop()
                    before = len(self.acknowledged)
                    self.cluster.until(self.cluster.clients[number % 3 + 1], lambda _, n=before: len(self.acknowledged) > n + 1)
                    node.launch()
                    self.wait_for_full_isr_and_a_write(number)
            finally:
                self.done.set()
            producer.result()
        self.assertEqual(self.authenticate(password), SASL_AUTHENTICATION_FAILED)

        def has_all_records(_):
            with api.Connection(self.cluster.clients[self.cluster.leader()]) as leader:
                stored = leader.read('orders', 0, 0, leader.list_offset('orders', 0))
                return set(self.acknowledged) <= {value for _, value in stored}
        self.cluster.until(self.cluster.clients[1], has_all_records)


if __name__ == '__main__':
    unittest.main()

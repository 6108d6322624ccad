#!/usr/bin/env python3
"""Dedicated controllers need no connections to brokers, and no keys for the brokers' listeners."""
import pathlib
import re
import socket
import struct
import tempfile
import unittest

from support import kafka
from support.broker import free_port
from secured_nodes import CLUSTER_ID, Nodes, make_keys

SASL_HANDSHAKE, SASL_AUTHENTICATE, SASL_AUTHENTICATION_FAILED = 17, 36, 58


def edit_properties(node, pattern, replacement):
    file = node.folder / 'server.properties'
    text, count = re.subn(pattern, replacement, file.read_text(), flags=re.MULTILINE)
    assert count > 0, pattern
    file.write_text(text)


class ConnectionDirection(unittest.TestCase):
    def setUp(self):
        keys = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-')))
        make_keys(keys)
        self.cluster = self.enterContext(Nodes(keys, 'apart', 'PLAINTEXT', 'SASL_SSL', 'PLAIN'))
        self.controllers = [node for number, node in self.cluster.nodes.items() if number not in self.cluster.clients]
        for controller in self.controllers:
            edit_properties(controller, r'\.pem$', '.missing')

    def commit_and_read(self):
        self.cluster.start()
        self.cluster.write()
        self.cluster.check()
        for controller in self.controllers:
            self.assertNotIn('Handshake with node failed', controller.output())

    def test_transactions_and_crash_detection_need_no_keys(self):
        self.commit_and_read()
        self.cluster.nodes[2].kill()
        self.cluster.nodes[1].said('Broker fenced.*new connections refused')

    def test_any_controller_serves_as_the_only_bootstrap_server(self):
        # At least one of the two is not the active controller.
        for broker, voter in zip(self.cluster.clients, self.cluster.voters.split(',')[:2], strict=True):
            edit_properties(self.cluster.nodes[broker], r'^controller\.quorum\.voters=.*',
                            'controller.quorum.bootstrap.servers=' + voter.partition('@')[2])
        self.commit_and_read()

    def test_broker_whose_address_refuses_connections_serves_transactions(self):
        self.cluster.nodes.pop(2).__exit__()
        del self.cluster.clients[2]
        advertised = f'CLIENTS://127.0.0.1:{self.cluster.clients[1]},NODES://127.0.0.1:{free_port()}'
        edit_properties(self.cluster.nodes[1], '^min.insync.replicas=2', f'advertised.listeners={advertised}')
        self.commit_and_read()
        self.assertNotIn('Broker fenced', self.cluster.nodes[1].output())


class UnauthenticatedPeer(unittest.TestCase):
    def test_outdated_generated_password_is_not_reported_as_an_unknown_user(self):
        cluster = self.enterContext(Nodes('unused', 'combined', 'SASL_PLAINTEXT', 'SASL_PLAINTEXT', 'PLAIN'))
        cluster.start()
        token = b'\0node\0outdated'
        with kafka.Client(int(cluster.voters.split(',')[0].rpartition(':')[2])) as peer:
            self.assertEqual(peer.call(SASL_HANDSHAKE, 1, kafka.string('JACKDAW-NODE')).unpack('>h'), 0)
            response = peer.call(SASL_AUTHENTICATE, 0, struct.pack('>i', len(token)) + token)
            self.assertEqual(response.unpack('>h'), SASL_AUTHENTICATION_FAILED)
        cluster.nodes[1].said('Authentication failed: not the password that this node generated')

    def test_does_not_receive_the_generated_password(self):
        def compact(text):
            return bytes([len(text) + 1]) + text.encode()

        cluster = self.enterContext(Nodes('unused', 'combined', 'PLAINTEXT', 'SASL_PLAINTEXT', 'PLAIN'))
        cluster.start()
        cluster.nodes[3].kill()
        cluster.nodes[1].said('Broker fenced')
        ports = [int(voter.rpartition(':')[2]) for voter in cluster.voters.split(',')]
        # A peer_message from node 3 to node 1, with no payload and with accepts_replies.
        keepalive = (struct.pack('>hh', 20000, 0) + compact(CLUSTER_ID) + struct.pack('>ii', 3, 1) + compact('127.0.0.1') +
                     struct.pack('>H', ports[2]) + bytes([1, 1, 17, 1, 1]))
        with socket.create_connection(('127.0.0.1', ports[0]), 30) as peer, peer.makefile('rb') as incoming:
            peer.sendall(struct.pack('>i', len(keepalive)) + keepalive)
            frame = incoming.read(int.from_bytes(incoming.read(4), 'big'))
        # Tags ascend, so reply_password (2) would follow reply_listener (0) and reply_protocol (1).
        _, found, rest = frame.rpartition(bytes([0, 1, 1, 1, 2, 0, 0]))
        self.assertTrue(found)
        self.assertGreater(rest[0], 2)


if __name__ == '__main__':
    unittest.main()

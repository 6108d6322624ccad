#!/usr/bin/env python3
"""A node with many shards: a stalled data write, read-your-writes on every connection, and the shared inter-node lanes."""
import pathlib
import struct
import subprocess
import tempfile
import time
import unittest

from support import kafka, preload
from support.broker import BIN, Broker, free_port
from support.http_endpoints import get
from support.three_nodes import NODES, Jackdaws

SHARDS = 8
JOIN_GROUP = 11


class ShardIsolation(unittest.TestCase):
    def wait_until(self, what, condition):
        deadline = time.monotonic() + 60
        while not condition():
            self.assertLess(time.monotonic(), deadline, what)
            time.sleep(0.05)

    def start_with_stallable_disks(self):
        preloaded = preload.build('stalled_disk.c', self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-')))
        nodes = Jackdaws([f'jackdaw.shards={SHARDS}', 'broker.session.timeout.ms=6000'])
        http_ports = {node: free_port() for node in NODES}
        for node, broker in nodes.brokers.items():
            broker.arguments += ['--override', f'jackdaw.http.listeners=http://localhost:{http_ports[node]}']
            broker.environment = {**preloaded, 'STALL_FLAG': str(broker.folder / 'stall')}
        return self.enterContext(nodes), http_ports

    def test_a_stalled_write_blocks_neither_the_controller_nor_its_partition(self):
        nodes, http_ports = self.start_with_stallable_disks()
        active = nodes.controller()
        others = [node for node in NODES if node != active]
        writer = self.enterContext(nodes.client(active))
        writer.create_topic('stalled', 1, nodes=[active, *others])
        writer.produce('stalled', 0, [b'before'])
        flag = nodes.brokers[active].folder / 'stall'
        flag.touch()
        writer.send_produce('stalled', 0, kafka.record_batch([b'blocked']))
        nodes.brokers[active].said('Shard is not responding')

        self.assertIn('\njackdaw_stalled_shards 1\n', get(http_ports[active], '/metrics')[2])
        self.assertEqual(get(http_ports[active], '/readyz')[0], 200)
        with nodes.client(active) as relay:   # a blocked request on the relay lane delays no later response
            relay.client_id = 'jackdaw-relay'
            partitions = kafka.array([kafka.string('stalled') + kafka.array([struct.pack('>iq', 0, -1)])])
            relay.send(kafka.LIST_OFFSETS, 1, struct.pack('>i', -1) + partitions)
            self.assertTrue(relay.api_versions())
        for node in NODES:
            for i in range(2 * SHARDS):   # the connections stay open, so that every running shard gets some
                client = self.enterContext(nodes.client(node))
                client.create_topic(f'new-{node}-{i}', 1, nodes=others)
                client.init_producer_id()

        self.assertEqual(nodes.leaders('stalled', others[:1]), {0: others[0]})
        successor = self.enterContext(nodes.client(others[0]))
        self.assertEqual(successor.produce('stalled', 0, [b'after']), 1)
        flag.unlink()
        _, error, _ = writer.produce_answer()
        self.wait_until('a full ISR', lambda: successor.metadata(['stalled']) and len(successor.in_sync['stalled', 0]) == 3)
        with nodes.client(nodes.leaders('stalled')[0]) as leader:
            values = [value for _, value in leader.read('stalled', 0, 0, leader.list_offset('stalled', 0))]
        self.assertEqual(values, [b'before', b'after'] + ([] if error else [b'blocked']))

    def test_all_shards_see_a_forwarded_change_and_share_one_connection(self):
        nodes = self.enterContext(Jackdaws(['jackdaw.shards=16'], shape='combined'))
        active = nodes.controller()
        node = active % 3 + 1
        clients = [self.enterContext(nodes.client(node)) for _ in range(32)]

        def sockets():
            descriptors = pathlib.Path(f'/proc/{nodes.pid(active)}/fd')
            return sum(descriptor.is_socket() for descriptor in descriptors.iterdir())
        before = sockets()
        for i, client in enumerate(clients):
            client.create_topic(f't{i}', 1, [('min.insync.replicas', '1')], nodes=[node])
            self.assertEqual(clients[i - 1].produce(f't{i}', 0, [b'v']), 0)
            client.commit_offset('g', f't{i}', 0, 1)
        self.assertLessEqual(sockets() - before, 4)

    def test_an_acl_change_applies_to_every_connection(self):
        broker = self.enterContext(Broker([f'jackdaw.shards={SHARDS}', 'allow.everyone.if.no.acl.found=true',
                                           'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer']))
        clients = [self.enterContext(broker.client()) for _ in range(2 * SHARDS)]
        clients[0].create_topic('t', 1)
        for action, user, error in (('add', 'alice', 29), ('add', 'ANONYMOUS', 0), ('remove', 'ANONYMOUS', 29)):
            subprocess.run([BIN / 'jackdaw', '-b', f'127.0.0.1:{broker.port}', 'acl', action, user, 'describe', '--topic', 't'],
                           check=True, capture_output=True, timeout=60)
            self.assertEqual({client.metadata(['t'])[1]['t'][0] for client in clients}, {error})

    def test_an_oversized_envelope_fails_only_its_client(self):
        limit = 100_000
        nodes = self.enterContext(Jackdaws([f'jackdaw.shards={SHARDS}', f'socket.request.max.bytes={limit}']))
        node = nodes.controller() % 3 + 1
        member, large = (self.enterContext(nodes.client(node)) for _ in range(2))

        def join_request(group, metadata_bytes):
            protocols = kafka.array([kafka.string('range') + struct.pack('>i', metadata_bytes) + bytes(metadata_bytes)])
            return kafka.string(group) + struct.pack('>ii', 30_000, 30_000) + kafka.string('') + kafka.string('test') + protocols
        member.send(JOIN_GROUP, 1, join_request('a', 4))
        large.send(JOIN_GROUP, 1, join_request('b', limit - 10 - len(large.client_id) - len(join_request('b', 0))))
        nodes.brokers[node].said('request too large to forward')
        self.assertEqual(member.receive()[1].unpack('>h'), 0)


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Request memory and connection limits apply to the node, and clients cannot keep replication out with them."""
import concurrent.futures
import pathlib
import re
import signal
import time
import unittest

from support import api, kafka
from support.broker import PROGRAM, Broker, free_port
from support.http_endpoints import get
from support.three_nodes import Jackdaws

MIB = 1 << 20
VALUE = b'x' * 900_000
BATCH = kafka.record_batch([VALUE])


def produce(client, partition=0):
    client.send_produce('t', partition, BATCH)
    return client.produce_answer()[1]


class NodeLimits(unittest.TestCase):
    def wait_until(self, what, condition):
        deadline = time.monotonic() + 40
        while not condition():
            self.assertLess(time.monotonic(), deadline, what)
            time.sleep(0.05)

    def test_the_request_memory_limit_does_not_depend_on_the_shard_count(self):
        def limit(shards, *settings):
            port = free_port()
            with Broker([f'jackdaw.shards={shards}', f'jackdaw.http.listeners=http://localhost:{port}', *settings]) as broker:
                broker.said('Kafka Server started')   # the Kafka listener opens just before /metrics is available
                return float(re.search(r'jackdaw_memory_limit_bytes{kind="connections"} (\S+)', get(port, '/metrics')[2])[1])
        self.assertEqual(limit(1), limit(8))
        self.assertEqual(limit(8, f'jackdaw.memory.requests.bytes={3 * MIB}'), 3 * MIB)

    def test_waiting_producers_do_not_block_the_follower(self):
        nodes = self.enterContext(Jackdaws(['jackdaw.shards=8', f'jackdaw.memory.requests.bytes={4 * MIB}']))
        leader = nodes.controller()
        follower = leader % 3 + 1
        clients = [self.enterContext(nodes.client(leader)) for _ in range(32)]
        clients[0].create_topic('t', 1, [('min.insync.replicas', '1')], nodes=[leader, follower])
        self.assertEqual(produce(clients[0]), 0)
        nodes.signal(follower, signal.SIGSTOP)
        with concurrent.futures.ThreadPoolExecutor(len(clients)) as threads:
            errors = threads.map(produce, clients)
            time.sleep(0.5)
            nodes.signal(follower, signal.SIGCONT)
            self.assertEqual(set(errors), {0})
        self.assertEqual(list(clients[0].read('t', 0, 32, 33)), [(32, VALUE)])

    def test_default_client_quotas_do_not_throttle_replication(self):
        nodes = self.enterContext(Jackdaws(['replica.lag.time.max.ms=120000']))
        client = self.enterContext(nodes.client(1))
        client.create_topic('t', 1, nodes=[1, 2])
        with api.Connection(nodes.ports[1]) as admin:
            admin.ask('alter_client_quotas', 0, validate_only=False, entries=[
                {'entity': [{'entity_type': 'client-id', 'entity_name': None}],
                 'ops': [{'key': 'consumer_byte_rate', 'value': 1000.0, 'remove': False}]}])
        # With acks=all, each response shows that the follower has the batch.
        self.assertEqual([produce(client) for _ in range(3)], [0, 0, 0])
        self.assertEqual(client.list_offset('t', 0), 3)

    def test_only_nodes_are_exempt_from_client_quotas(self):
        nodes = self.enterContext(Jackdaws())
        nodes.create_topic('t', 1)
        leader = nodes.leaders('t')[0]
        with api.Connection(nodes.ports[leader]) as admin:
            admin.ask('alter_client_quotas', 0, validate_only=False, entries=[
                {'entity': [{'entity_type': 'client-id', 'entity_name': None}],
                 'ops': [{'key': 'request_percentage', 'value': 1e-9, 'remove': False}]}])

        def is_throttled(client_id, key, version, body):
            with nodes.client(leader) as client:
                client.client_id = client_id
                response = client.call(key, version, body)
                # throttle_time_ms is the last field of ApiVersions v1, and the first field of ListOffsets v2.
                return any(response.data[-4:] if key == kafka.API_VERSIONS else response.take(4))
        self.wait_until('the quota applies', lambda: is_throttled('app', kafka.API_VERSIONS, 1, b''))
        self.assertFalse(any(is_throttled('node', kafka.API_VERSIONS, 1, b'') for _ in range(3)))
        for client_id in ('node', 'jackdaw-relay'):
            self.wait_until(f'{client_id} is throttled', lambda name=client_id: is_throttled(name, 2, 2, b'\xff' * 4 + bytes(5)))

    def test_a_follower_connects_when_clients_have_reached_a_limit(self):
        for setting in ('max.connections', 'max.connections.per.ip'):
            with self.subTest(setting), Jackdaws([f'{setting}=8']) as nodes, nodes.client(1) as writer:
                writer.create_topic('t', 1, nodes=[1, 2])
                nodes.brokers[2].stop()
                for _ in range(40):
                    self.enterContext(nodes.client(1)).send(18, 0, b'')
                nodes.brokers[1].said(f'Connection .*{setting}')
                nodes.brokers[2].start()
                self.wait_until('a full ISR', lambda w=writer: w.metadata(['t']) and len(w.in_sync['t', 0]) == 2)
                self.assertEqual(writer.produce('t', 0, [b'replicated']), 0)

    def test_memory_is_returned_after_a_peak_on_many_shards(self):
        if re.search(b'__[at]san_init', pathlib.Path(PROGRAM).read_bytes()):
            self.skipTest('sanitizers replace the allocator')
        broker = self.enterContext(Broker(['jackdaw.shards=64']))

        def resident():
            return int(re.search(r'RssAnon:\s+(\d+)', pathlib.Path(f'/proc/{broker.process.pid}/status').read_text())[1]) * 1024
        clients = [self.enterContext(broker.client()) for _ in range(128)]
        clients[0].create_topic('t', len(clients))
        before = resident()
        with concurrent.futures.ThreadPoolExecutor(len(clients)) as threads:
            self.assertEqual(set(threads.map(produce, clients, range(len(clients)))), {0})
        self.wait_until('memory is returned', lambda: resident() < before + 8 * MIB)


if __name__ == '__main__':
    unittest.main()

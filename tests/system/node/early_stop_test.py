#!/usr/bin/env python3
"""SIGTERM during startup or the first requests of a new node, as a test fixture sends it. The exit status must be 0.

    early_stop_test.py --rounds 1000 --seed 1 --jobs 4

Round N uses seed + N, and every fourth seed runs three nodes. Set JACKDAW_BIN=build/asan/bin to find memory errors.
"""
import argparse
import concurrent.futures
import contextlib
import http.client
import itertools
import json
import pathlib
import random
import re
import signal
import socket
import struct
import sys
import tempfile
import threading
import time
import unittest

from support import group, kafka, preload
from support.broker import Broker, free_port
from support.kafka import array, string
from support.three_nodes import Jackdaws

TIMEOUT_S = 120
OPTIONS = argparse.Namespace(rounds=12, seed=1, jobs=4)


def check(error):
    if error:
        raise kafka.Refused('request', error)


def partition_error(response):
    return response.array(lambda: (response.string(), response.array(lambda: response.unpack('>ih')[1])))[0][1][0]


def block_response(port):
    """Returns a client that never reads its Fetch responses. Its shard runs for another second after the logs are closed."""
    client = kafka.Client(port, timeout_s=TIMEOUT_S)
    client.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
    partitions = array([string('large') + array([struct.pack('>iqi', 0, 0, 1 << 20)])])
    for _ in range(100):
        client.send(kafka.FETCH, 4, struct.pack('>iiiib', -1, 0, 1, 1 << 20, 0) + partitions)
    client.socket.recv(1, socket.MSG_PEEK)
    return client


def produce_large_record(client, node):
    client.create_topic('large', 1, kafka.KEEP, nodes=[node])
    deadline = time.monotonic() + TIMEOUT_S
    while client.metadata(['large'])[1]['large'][0] and time.monotonic() < deadline:
        time.sleep(0.01)
    client.produce('large', 0, [bytes(100_000)], acks=1)


class Workload(threading.Thread):
    """The first requests of a typical test. Retries each step on the next broker, until `stopping` is set."""

    def __init__(self, brokers, registry_port):
        super().__init__(daemon=True)
        self.brokers, self.registry_port = brokers, registry_port
        self.steps = [self.create_topic, self.produce, self.join_group, self.commit_offset, self.run_transaction, self.register_schema]
        self.completed, self.last_error = [], None
        self.stopping = threading.Event()

    def run(self):
        for step in self.steps:
            for broker in itertools.cycle(self.brokers):
                try:
                    with broker.client() as client:
                        step(client)
                    self.completed.append(step)
                    break
                except (OSError, ValueError, http.client.HTTPException) as error:
                    self.last_error = error
                if self.stopping.wait(0.005):
                    return

    def create_topic(self, client):
        if client.metadata(['orders'])[1]['orders'][0]:
            client.create_topic('orders', 2, kafka.KEEP, len(self.brokers))

    def produce(self, client):
        client.produce('orders', 0, [b'first'])

    def join_group(self, client):
        subscription = struct.pack('>h', 0) + array([string('orders')]) + struct.pack('>i', -1)
        protocols = array([string('range') + group.data(subscription)])
        request = string('shipping') + struct.pack('>ii', 10_000, 10_000) + string('') + string('consumer') + protocols
        check(client.call(group.JOIN_GROUP, 2, request).unpack('>ih')[1])

    def commit_offset(self, client):
        client.commit_offset('billing', 'orders', 0, 1)

    def run_transaction(self, client):
        name = string('payments')
        _, error, producer, epoch = client.call(kafka.INIT_PRODUCER_ID, 1, name + struct.pack('>i', 60_000)).unpack('>ihqh')
        check(error)
        identity = name + struct.pack('>qh', producer, epoch)
        added = client.call(kafka.ADD_PARTITIONS_TO_TXN, 1, identity + array([string('orders') + array([struct.pack('>i', 0)])]))
        added.take(4)
        check(partition_error(added))
        batch = kafka.record_batch([b'second'], producer, epoch, 0, attributes=kafka.TRANSACTIONAL)
        data = array([string('orders') + array([struct.pack('>ii', 0, len(batch)) + batch])])
        check(partition_error(client.call(kafka.PRODUCE, 7, name + struct.pack('>hi', -1, 30_000) + data)))
        check(client.call(26, 1, identity + b'\1').unpack('>ih')[1])   # EndTxn

    def register_schema(self, _):
        with contextlib.closing(http.client.HTTPConnection('127.0.0.1', self.registry_port, timeout=30)) as registry:
            registry.request('POST', '/subjects/orders-value/versions', json.dumps({'schema': '"string"'}),
                             {'Content-Type': 'application/json'})
            if (status := registry.getresponse().status) != 200:
                raise ValueError(f'HTTP status {status}')


def handles_signals(node):
    """Before main(), SIGTERM kills any process. jackdawd ignores SIGXFSZ as soon as it has blocked SIGTERM."""
    status = pathlib.Path(f'/proc/{node.process.pid}/status').read_text()
    return int(re.search(r'SigIgn:\s*(\w+)', status)[1], 16) >> (signal.SIGXFSZ - 1) & 1


def wait_until(condition, nodes, describe=lambda: ''):
    deadline = time.monotonic() + TIMEOUT_S
    while not condition():
        if time.monotonic() > deadline or any(node.process.poll() is not None for node in nodes):
            raise AssertionError(f'A node exited, or the wait timed out: {describe()}\n' + '\n'.join(node.output() for node in nodes))
        time.sleep(0.001)


def assert_clean_exit(node):
    status = node.process.wait(TIMEOUT_S)
    if status != 0 or re.search('Sanitizer|runtime error:', node.output()):
        raise AssertionError(f'Exit status {status} after SIGTERM:\n{node.output()}')


def stop_all(nodes, rng):
    for node in rng.sample(nodes, len(nodes)):
        node.process.send_signal(signal.SIGTERM)
        time.sleep(rng.choice([0, 0.005, 0.1]))
    for node in nodes:
        assert_clean_exit(node)


def assert_data_survived(workload, nodes):
    """Restarts the nodes and reads what was acknowledged."""
    if workload.produce not in workload.completed:
        return
    brokers = itertools.cycle(workload.brokers)
    found = {}

    def read():
        with contextlib.suppress(OSError, ValueError), next(brokers).client() as client:
            found['records'] = [value for _, value in client.read('orders', 0, 0, 1)]
            found['offsets'] = group.committed_offsets(client, 'billing', 'orders', [0])
        return found.get('offsets') is not None

    for node in nodes:
        node.launch()
    wait_until(read, nodes, lambda: f'read after the restart: {found}')
    assert found['records'] == [b'first'], found
    assert workload.commit_offset not in workload.completed or found['offsets'] == {0: 1}, found


def run_round(seed, slow_sync):
    rng, registry_port = random.Random(seed), free_port()
    shards = rng.choice([1, 2, 4])
    settings = [f'jackdaw.shards={shards}', 'group.initial.rebalance.delay.ms=0',
                f'controlled.shutdown.enable={rng.choice(["true", "true", "false"])}']
    cluster = Jackdaws(settings) if seed % 4 == 0 else None
    brokers = list(cluster.brokers.values()) if cluster else [Broker(['node.id=1', *settings])]
    nodes = cluster.each_process() if cluster else brokers
    brokers[0].arguments += ['--override', f'jackdaw.schema.registry.listeners=http://127.0.0.1:{registry_port}']
    workload = Workload(brokers, registry_port)
    # The moment follows the workload's progress, so that slow and fast machines cover the same steps. 0 is the startup.
    steps_before = max(0, rng.randint(-1, len(workload.steps)))
    with contextlib.ExitStack() as cleanup:
        cleanup.callback(workload.stopping.set)
        for node in nodes:
            cleanup.push(node)
            node.environment = slow_sync if rng.random() < 0.3 else {}
            node.launch()
        wait_until(lambda: all(handles_signals(node) for node in nodes), nodes)
        workload.start()
        wait_until(lambda: len(workload.completed) >= steps_before, nodes, lambda: workload.last_error)
        if steps_before > 1 and rng.random() < 0.4:
            with brokers[0].client() as client:
                produce_large_record(client, 1)
            for _ in range(shards):
                cleanup.enter_context(block_response(brokers[0].port))
        time.sleep(10 ** rng.uniform(-3.5, 0))
        stop_all(nodes, rng)
        workload.stopping.set()
        workload.join()
        assert_data_survived(workload, nodes)


class EarlyStop(unittest.TestCase):
    def test_no_timer_uses_the_closed_quorum(self):
        with Broker(['node.id=1', 'jackdaw.shards=1']) as broker, broker.client() as client:
            produce_large_record(client, 1)
            with block_response(broker.port):
                client.commit_offset('billing', 'large', 0, 1)   # the first commit sets a timer of one second
                broker.process.send_signal(signal.SIGTERM)
                assert_clean_exit(broker)
            with broker.start(TIMEOUT_S).client() as restarted:
                self.assertEqual(group.committed_offsets(restarted, 'billing', 'large', [0]), {0: 1})

    def test_sigterm_at_random_moments(self):
        with tempfile.TemporaryDirectory() as folder, concurrent.futures.ThreadPoolExecutor(OPTIONS.jobs) as pool:
            slow_sync = preload.build('slow_sync.c', folder)
            rounds = {seed: pool.submit(run_round, seed, slow_sync) for seed in range(OPTIONS.seed, OPTIONS.seed + OPTIONS.rounds)}
            for seed, outcome in rounds.items():
                with self.subTest(f'--seed {seed} --rounds 1'):
                    outcome.result()


if __name__ == '__main__':
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('--rounds', type=int, help='number of short runs')
    parser.add_argument('--seed', type=int, help='seed of the first round')
    parser.add_argument('--jobs', type=int, help='number of rounds that run concurrently')
    unittest.main(argv=[sys.argv[0], *parser.parse_known_args(namespace=OPTIONS)[1]])

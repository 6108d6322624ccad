#!/usr/bin/env python3
"""/readyz/in-sync during restarts, and the return of leadership afterwards."""
import json
import subprocess
import time
import unittest

from support.broker import BIN, free_port
from support.http_endpoints import get
from support.three_nodes import NODES, Jackdaws

IN_SYNC = '/readyz/in-sync'
THROTTLE = 'leader.replication.throttled.rate'


class InSyncCheck(unittest.TestCase):
    def setUp(self):
        self.nodes = Jackdaws()
        self.http_ports = {process: free_port() for process in self.nodes.each_process()}
        for process, port in self.http_ports.items():
            process.arguments += ['--override', f'jackdaw.http.listeners=http://localhost:{port}']
        self.enterContext(self.nodes)
        for node in NODES:
            self.wait_until_ready(node)
        self.nodes.create_topic('orders', 3)
        with self.nodes.client(1) as client:
            client.create_topic('backlog', 1, [('leader.replication.throttled.replicas', '*')], nodes=NODES)
        self.nodes.leaders('backlog', [1])

    def status(self, process, path=IN_SYNC):
        try:
            code, _, body = get(self.http_ports[process], path)
        except OSError:
            return None
        return code, json.loads(body)['status']

    def wait_until(self, what, condition):
        deadline = time.monotonic() + 60
        while not condition():
            self.assertLess(time.monotonic(), deadline, what)
            time.sleep(0.01)

    def wait_until_ready(self, node, path=IN_SYNC):
        self.wait_until(f'{path} of node {node}', lambda: all(self.status(p, path) == (200, 'ready') for p in self.nodes.processes(node)))

    def throttle(self, rate):
        for node in (1, 2):
            subprocess.run([BIN / 'jackdaw', '-b', self.nodes.servers(), 'config', 'set', 'broker', str(node), f'{THROTTLE}={rate}'],
                           check=True, capture_output=True, timeout=60)

    def write(self, value):
        with self.nodes.client(1) as client:
            client.produce('backlog', 0, [value])

    def test_waits_for_the_isr_and_then_stays_ready(self):
        preferred = self.nodes.leaders('orders')
        self.throttle(1000)
        self.nodes.stop(3)
        for _ in range(20):
            self.write(b'x' * 200_000)
        self.nodes.launch(3)
        self.wait_until_ready(3, '/readyz')
        self.assertEqual(self.status(self.nodes.brokers[3]), (503, 'catching_up'))

        self.throttle(10**9)
        self.wait_until_ready(3)
        with self.nodes.client(3) as client:
            client.metadata(['orders', 'backlog'])
            self.assertTrue(all(3 in isr for isr in client.in_sync.values()), client.in_sync)
        self.wait_until('leadership returns', lambda: self.nodes.leaders('orders') == preferred)

        self.nodes.kill(1)
        self.nodes.kill(2)
        self.assertEqual(self.status(self.nodes.brokers[3]), (200, 'ready'))

    def test_passes_after_a_cold_start_without_the_last_leader(self):
        self.nodes.ask(lambda client: client.create_topic('pair', 1, [('min.insync.replicas', '1')], nodes=(3, 1)) or True)
        self.write(b'before')
        self.nodes.stop(1)
        self.nodes.kill(2)
        self.nodes.kill(3)
        for node in (1, 2):
            self.nodes.launch(node)
        for node in (1, 2):
            self.wait_until_ready(node)
        self.nodes.launch(3)
        self.wait_until_ready(3)
        self.assertEqual(self.nodes.leaders('pair'), {0: 3})


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""The readiness probe and the graceful shutdown that keep a Kubernetes drain from rejecting acks=all writes."""
import signal
import subprocess
import time
import unittest

from support.broker import BIN, Broker, free_port
from support.http_endpoints import get
from support.three_nodes import NODES, Jackdaws

PROBE = '/readyz/in-sync?current=true'
WAITING = 'Shutdown is waiting for in-sync replicas'


def jackdaw(servers, *arguments):
    return subprocess.run([BIN / 'jackdaw', '-b', servers, *arguments], check=True, capture_output=True, text=True, timeout=60).stdout


class SafeDrain(unittest.TestCase):
    def start(self, timeout_ms=120_000):
        self.nodes = Jackdaws([f'jackdaw.shutdown.isr.timeout.ms={timeout_ms}', 'replica.lag.time.max.ms=3000'])
        self.http_ports = {node: free_port() for node in NODES}
        for node, port in self.http_ports.items():
            self.nodes.brokers[node].arguments += ['--override', f'jackdaw.http.listeners=http://localhost:{port}']
        self.enterContext(self.nodes)
        throttled = [('leader.replication.throttled.replicas', '*')]
        self.nodes.ask(lambda client: client.create_topic('orders', 1, throttled, nodes=NODES) or True)
        self.nodes.leaders('orders', [1])
        self.nodes.wait_for('orders')
        self.written = 0
        self.write()
        self.wait_until(lambda: all(self.status(node) == 200 for node in NODES))

    def status(self, node, path=PROBE):
        return get(self.http_ports[node], path)[0]

    def wait_until(self, condition):
        deadline = time.monotonic() + 60
        while not condition():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.02)

    def write(self, value=b'order'):
        """With acks=all and without retries."""
        with self.nodes.client(1) as client:
            self.assertEqual(client.produce('orders', 0, [value]), self.written)
        self.written += 1

    def throttle(self, rate):
        jackdaw(self.nodes.servers(), 'config', 'set', 'broker', '1', f'leader.replication.throttled.rate={rate}')

    def make_node_3_lag(self):
        self.throttle(1000)
        self.nodes.brokers[3].process.send_signal(signal.SIGSTOP)
        self.nodes.controller(NODES if self.nodes.is_apart else (1, 2))
        for _ in range(20):
            self.write(b'x' * 200_000)
        self.nodes.brokers[3].process.send_signal(signal.SIGCONT)
        self.wait_until(lambda: self.status(3) == 503)

    def terminate(self, node):
        process = self.nodes.brokers[node].process
        process.terminate()
        return process

    def write_until_exit(self, process):
        self.wait_until(lambda: self.write() or process.poll() is not None)
        self.assertEqual(process.returncode, 0)
        self.write()

    def test_shutdown_waits_for_a_lagging_node(self):
        self.start()
        self.make_node_3_lag()
        self.assertEqual([self.status(1), self.status(2), self.status(3, '/readyz'), self.status(3, '/readyz/in-sync')], [200] * 4)
        second = self.terminate(2)
        self.nodes.brokers[2].said(WAITING)
        self.write()
        self.assertIsNone(second.poll())
        self.throttle(10**9)
        self.write_until_exit(second)
        self.wait_until(lambda: self.status(3) == 200)
        stored = jackdaw(f'127.0.0.1:{self.nodes.ports[1]}', 'consume', 'orders', '--until', 'end', '--format', r'%o\n')
        self.assertEqual(len(stored.split()), self.written)

    def test_two_nodes_that_are_stopped_together_leave_in_turn(self):
        self.start()
        second, third = self.terminate(2), self.terminate(3)
        self.write_until_exit(second)
        self.nodes.brokers[3].said(WAITING)
        self.assertIsNone(third.poll())
        self.nodes.brokers[2].launch()
        self.write_until_exit(third)

    def test_shutdown_does_not_wait_forever(self):
        self.start(timeout_ms=1000)
        self.make_node_3_lag()
        self.assertEqual(self.terminate(2).wait(60), 0)
        self.nodes.brokers[2].said('Timed out waiting for in-sync replicas')


class SelfHealingDefault(unittest.TestCase):
    def test_applies_only_to_a_new_cluster(self):
        setting = 'jackdaw.self.healing.enable.for.new.cluster=true'
        with Broker([setting]) as new, Broker() as existing:
            existing.stop()
            existing.arguments += ['--override', setting]
            existing.start()
            configs = [jackdaw(f'127.0.0.1:{node.port}', 'config', 'describe', 'broker', 'default') for node in (new, existing)]
        self.assertRegex(configs[0], 'jackdaw.self.healing.enable +true')
        self.assertNotIn('self.healing', configs[1])


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""`cluster explain`, the console, the events and the metrics report a frozen broker, and do not wait for it."""
import json
import os
import signal
import subprocess
import time
import unittest

from support import kafka
from support.broker import BIN, free_port
from support.http_endpoints import get
from support.three_nodes import NODES, Jackdaws
from support.waiting import wait_for

# Far below the request timeout of 30 seconds, which the command must not wait for.
EXPLAIN_LIMIT_S = 10


class FrozenBroker(unittest.TestCase):
    def setUp(self):
        self.cluster = Jackdaws(['broker.session.timeout.ms=120000', 'replica.lag.time.max.ms=120000'], shape='combined')
        self.http, self.console = ({node: free_port() for node in NODES} for _ in range(2))
        for node, broker in self.cluster.brokers.items():
            broker.arguments += ['--override', f'jackdaw.http.listeners=http://localhost:{self.http[node]}',
                                 '--override', f'jackdaw.console.listeners=http://localhost:{self.console[node]}']
        self.enterContext(self.cluster)

    def freeze(self, node):
        self.cluster.signal(node, signal.SIGSTOP)
        self.addCleanup(self.cluster.signal, node, signal.SIGCONT)
        for process in self.cluster.processes(node):   # its threads can run on after kill() has returned
            os.waitid(os.P_PID, process.process.pid, os.WSTOPPED)
        self.first = node

    def jackdaw(self, *arguments):
        """The frozen broker is the first bootstrap server."""
        servers = ','.join(f'127.0.0.1:{self.cluster.ports[node]}' for node in sorted(NODES, key=lambda node: node != self.first))
        return subprocess.run([BIN / 'jackdaw', '-b', servers, *arguments], capture_output=True, text=True, timeout=60, check=False)

    def explain_until(self, text):
        def has_text():
            started = time.monotonic()
            self.explained = self.jackdaw('cluster', 'explain')
            self.assertLess(time.monotonic() - started, EXPLAIN_LIMIT_S)
            self.assertNotIn('healthy', self.explained.stderr)
            return text in self.explained.stdout
        wait_for(has_text)
        self.assertNotRegex(self.explained.stdout, 'is down|replace the disk|topic elect')
        return self.explained.stdout

    def start_write(self, node, topic, partition):
        self.enterContext(self.cluster.client(node)).send_produce(topic, partition, kafka.record_batch([b'waits']))

    def test_reports_an_excluded_controller(self):
        self.cluster.create_topic('orders', 3)
        leaders = self.cluster.leaders('orders')
        for partition, leader in leaders.items():
            with self.cluster.client(leader) as client:
                client.produce('orders', partition, [b'before'])
        frozen = self.cluster.controller()
        first, second = (node for node in NODES if node != frozen)
        self.freeze(frozen)
        for partition, leader in leaders.items():
            if leader != frozen:
                self.start_write(leader, 'orders', partition)

        self.explain_until(f'Broker {frozen} is excluded and not responding')
        text = self.explain_until(f'instead of {frozen}, which is excluded')
        self.assertIn(f'brokers {first} and {second} reported it', text)
        self.assertRegex(text, rf'broker {first} waited up to \d+ ms for broker {frozen}')

        self.assertIn(f'Broker {frozen} is excluded', get(self.console[first], '/api/v1/overview')[2])
        states = {row['id']: row['state'] for row in json.loads(get(self.console[first], '/api/v1/brokers')[2])['items']}
        self.assertEqual(states, {frozen: 'excluded', first: 'up', second: 'up'})
        metrics = ''.join(get(self.http[node], '/metrics')[2] for node in (first, second))
        self.assertIn('\njackdaw_excluded_brokers 1\n', metrics)
        self.assertIn(f'\njackdaw_slow_followers{{follower="{frozen}"}} 1\n', metrics)
        self.cluster.brokers[first].said('Follower slow', 'Broker excluded', 'Partition leader changed.*broker excluded')

        # Metadata omits the broker by now.
        self.first = first
        described = json.loads(self.jackdaw('-o', 'json', 'cluster', 'describe').stdout)['brokers']
        self.assertEqual([row['id'] for row in described if row['state'] == 'unresponsive'], [frozen])
        self.assertEqual(self.jackdaw('group', 'list').returncode, 0)
        self.assertIn('is not responding', self.jackdaw('config', 'describe', 'broker', str(frozen)).stderr)

    def test_reports_writes_that_wait_for_the_only_follower(self):
        leader = self.cluster.controller()
        frozen = next(node for node in NODES if node != leader)
        with self.cluster.client(leader) as client:
            client.create_topic('pair', 1, nodes=[leader, frozen])
            self.cluster.leaders('pair', [leader])
            client.produce('pair', 0, [b'before'])
        self.freeze(frozen)
        self.start_write(leader, 'pair', 0)

        text = self.explain_until(f'Writes with acks=all are waiting for broker {frozen}')
        self.assertIn(f'in 1 partition led by broker {leader}', text)
        self.assertIn(f'Broker {frozen} could not be checked', text)
        self.assertRegex(get(self.http[leader], '/metrics')[2], r'\njackdaw_acks_wait_max_seconds [1-9]')


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""`jackdaw export` and `jackdaw apply` on three secured nodes, as docs/operations/manifests.md describes them."""
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from support.broker import BIN, Broker, free_port
from support.waiting import wait_until

EXAMPLE = pathlib.Path(__file__).resolve().parents[3] / 'examples/manifest'
DRIFT = 6


class Manifests(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-')))
        port = free_port(beside=[10 * node + listener for node in range(3) for listener in range(4) if node + listener])
        self.login = ()
        self.jackdaw('security', 'init', '--directory', 'keys', '--nodes', '3', '--port', str(port))
        nodes = [Broker((), properties=(self.folder / f'keys/node-{node + 1}.properties').read_text() +
                        f'\njackdaw.schema.registry.listeners=https://localhost:{port + 10 * node + 3}\n') for node in range(3)]
        for node in nodes:
            self.addCleanup(node.__exit__)
            node.launch()
        for node in nodes:
            node.said('Kafka Server started')
        self.login = '--config', 'keys/admin.properties'
        shutil.copytree(EXAMPLE, self.folder / 'kafka')

    def run_jackdaw(self, *arguments, password='hunter2'):
        return subprocess.run([BIN / 'jackdaw', *self.login, *arguments], cwd=self.folder, input='', capture_output=True, text=True,
                              timeout=90, check=False, env={**os.environ, 'ORDERS_PASSWORD': password})

    def jackdaw(self, *arguments, status=0, password='hunter2'):
        done = self.run_jackdaw(*arguments, password=password)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        self.assertNotIn('hunter2', done.stdout + done.stderr)
        return done.stdout + done.stderr

    def await_plan(self, text, *options):
        wait_until(lambda: text in self.run_jackdaw('apply', 'kafka', *options).stdout, text)

    def apply(self, *options):
        self.jackdaw('apply', 'kafka', '--execute', *options)
        self.await_plan('No changes.', *options)

    def edit(self, name, old, new):
        path = self.folder / 'kafka' / name
        self.assertIn(old, path.read_text())
        path.write_text(path.read_text().replace(old, new))

    def test_apply_export_drift_and_prune(self):
        self.assertIn('+ topic orders.dlq', self.jackdaw('apply', 'kafka', status=DRIFT))
        self.assertIn('passwordEnv is not set', self.jackdaw('apply', 'kafka', '--execute', password='', status=2))
        self.assertNotIn('orders', self.jackdaw('topic', 'list'))
        self.apply()
        self.jackdaw('export', 'exported')
        self.assertIn('operations: [produce, consume]', (self.folder / 'exported/cluster.yaml').read_text())
        self.assertEqual(self.jackdaw('apply', 'exported'), 'No changes.\n')

        self.jackdaw('config', 'set', 'topic', 'orders', 'retention.ms=90d')
        self.await_plan('! retention.ms')
        self.assertIn('add --yes', self.jackdaw('apply', 'kafka', '--execute', status=2))
        self.apply('--yes')

        self.jackdaw('topic', 'create', 'orders.old', 'orders-store-changelog', 'payments')
        self.jackdaw('acl', 'add', 'bob', 'read', '--topic', 'orders')
        self.await_plan('0 to change, 2 to delete', '--prune')
        self.apply('--prune', '--yes')
        topics = set(self.jackdaw('topic', 'list').split())
        self.assertLessEqual({'orders', 'orders-store-changelog', 'payments'}, topics)
        self.assertNotIn('orders.old', topics)

    def test_validates_first_and_reassigns(self):
        self.edit('orders.yaml', 'partitions: 1', 'partitions: 1\n    replicationFactor: 2')
        self.apply()
        self.edit('orders.yaml', 'partitions: 1\n    replicationFactor: 2', 'partitions: 4\n    replicationFactor: 3')
        self.edit('order.schema.json', '"string"', '"boolean"')
        self.assertRegex(self.jackdaw('apply', 'kafka', '--execute', status=1), r'orders.yaml:\d+: subject orders-value: .*incompatible')
        self.assertIn('partitions: 1\n  replicationFactor: 2', self.jackdaw('export'))
        self.edit('order.schema.json', '"boolean"', '["string", "null"]')
        self.apply()
        self.assertIn('partitions: 4\n  replicationFactor: 3', self.jackdaw('export'))


if __name__ == '__main__':
    unittest.main()

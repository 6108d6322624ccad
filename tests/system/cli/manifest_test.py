#!/usr/bin/env python3
"""`jackdaw export` and `jackdaw apply` on three secured nodes, as docs/operations/manifests.md describes them."""
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from support.broker import BIN, Broker, free_port
from support.manifest_rounds import check_rounds
from support.waiting import wait_until

EXAMPLE = pathlib.Path(__file__).resolve().parents[3] / 'examples/manifest'
DRIFT = 6
ID = {'name': 'id', 'type': 'string'}


def record(name, *fields):
    return json.dumps({'type': 'record', 'name': name, 'fields': fields})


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
        self.node = nodes[0]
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

    def write(self, files):
        """Replaces the manifest."""
        shutil.rmtree(self.folder / 'kafka')
        (self.folder / 'kafka').mkdir()
        for name, text in files.items():
            (self.folder / 'kafka' / name).write_text(text)

    def test_after_apply_the_plan_is_empty_and_the_export_equals_the_file(self):
        check_rounds(('--config', self.folder / 'keys/admin.properties'), seed=1, rounds=12)

    def test_an_edited_export_is_applied_and_exported_again(self):
        self.apply()
        self.jackdaw('topic', 'create', 'product-changelog')
        wait_until(lambda: 'topic product-changelog' in self.jackdaw('export'))
        shutil.rmtree(self.folder / 'kafka')
        self.jackdaw('export', 'kafka')
        self.edit('cluster.yaml', 'partitions: 6', 'partitions: 8')
        self.edit('cluster.yaml', 'producer_byte_rate: 10485760', 'consumer_byte_rate: 1000')
        edited = (self.folder / 'kafka/cluster.yaml').read_text()
        (self.folder / 'kafka/prefixes.yaml').write_text('prefixes: [""]')
        self.assertIn('partitions: 6 -> 8', self.jackdaw('apply', 'kafka', '--prune', status=DRIFT))
        self.apply('--prune')
        self.jackdaw('export', 'again')
        self.assertEqual((self.folder / 'again/cluster.yaml').read_text(), edited)

    def test_drift_that_apply_cannot_resolve(self):
        self.apply()
        self.jackdaw('topic', 'add-partitions', 'orders', '--total', '7')
        self.jackdaw('topic', 'create', 'orders.old', '--config', 'jackdaw.deletion.protection=true')
        (self.folder / 'v2.json').write_text((EXAMPLE / 'order.schema.json').read_text().replace('"string"', '["string", "null"]'))
        self.jackdaw('schema', 'register', 'orders-value', 'v2.json')
        for text in ('partitions: 7 -> 6', '- topic orders.old', 'latest version: 2 -> 1'):
            self.await_plan(text, '--prune')
        self.assertIn('--execute would fail', self.jackdaw('apply', 'kafka', '--prune', status=DRIFT))
        self.assertIn('nothing was changed', self.jackdaw('apply', 'kafka', '--prune', '--execute', '--yes', status=1))

    def test_a_read_only_user_gets_the_plan(self):
        self.write({'ci.yaml': '''
            users: [{name: ci, passwordEnv: ORDERS_PASSWORD}]
            acls: [{principal: ci, operations: [describe, describe_configs], cluster: true, topic: "*"}]'''})
        self.apply()
        admin = (self.folder / 'keys/admin.properties').read_text()
        (self.folder / 'keys/ci.properties').write_text(
            admin + '\nsasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="ci" password="hunter2";')
        self.login = '--config', 'keys/ci.properties'
        shutil.copytree(EXAMPLE, self.folder / 'kafka', dirs_exist_ok=True)
        self.await_plan('+ topic orders.dlq')
        self.assertIn('the plan requires ALTER', self.jackdaw('apply', 'kafka', status=DRIFT))
        self.assertIn('nothing was changed', self.jackdaw('apply', 'kafka', '--execute', status=1))

    def test_topic_configs_change_before_the_cluster_default(self):
        self.write({'a.yaml': '''
            cluster: {configs: {log.retention.ms: 2d}}
            topics: [{name: audit}, {name: state, configs: {cleanup.policy: compact}}]'''})
        self.apply('--yes')
        self.write({'a.yaml': '''
            cluster: {configs: {log.retention.ms: 77777777}}
            topics: [{name: audit, configs: {retention.ms: 99999999999}}, {name: state, configs: {cleanup.policy: delete}}]'''})
        self.apply('--yes')
        self.assertRegex(self.jackdaw('export'), r'cleanup.policy: delete\n(?! +retention)')
        logs = [*self.node.folder.rglob('__cluster_metadata*/*.log'), *self.folder.rglob('__cluster_metadata*/*.log')]
        wait_until(lambda: re.search(rb'(?s)99999999999.*log\.retention\.ms.{0,9}77777777', logs[0].read_bytes()), timeout_s=10)

    def test_topics_are_validated_against_the_planned_cluster_configs(self):
        def commit(configs, topics):
            self.write({'a.yaml': f'{{prefixes: [""], cluster: {{configs: {{{configs}}}}}, topics: [{topics}]}}'})

        protection, minimum = 'jackdaw.log.deletion.protection: true', 'jackdaw.min.replication.factor'
        commit(f'{minimum}: 3', '{name: old}')
        self.apply()
        commit(f'{protection}, {minimum}: 3', '')
        self.assertIn('topic old: it is protected', self.jackdaw('apply', 'kafka', '--prune', status=DRIFT))
        commit(f'{minimum}: 4', '{name: old}, {name: new}')
        self.assertIn('factor 3 is below', self.jackdaw('apply', 'kafka', status=1))
        commit(f'{protection}, {minimum}: 2', '{name: old}, {name: two, replicationFactor: 2}')
        self.apply()
        commit(protection.replace('true', 'false'), '{name: one, replicationFactor: 1}')
        self.apply('--prune', '--yes')

    def test_only_a_shorter_undo_period_is_a_risk(self):
        self.assertNotIn('Warning', self.jackdaw('config', 'set', 'broker', 'default', 'jackdaw.remote.storage.undo.ms=1d', '--dry-run'))
        self.write({'a.yaml': 'cluster: {configs: {jackdaw.remote.storage.undo.ms: 1d}}'})
        self.apply()
        self.assertIn('be undone', self.jackdaw('config', 'set', 'broker', 'default', 'jackdaw.remote.storage.undo.ms=1h', '--dry-run'))
        self.edit('a.yaml', '1d', '1h')
        self.assertIn('add --yes', self.jackdaw('apply', 'kafka', '--execute', status=2))

    def test_rejects_a_quota_that_allows_no_connections(self):
        for rate, status in (0, 2), (0.5, 1):
            self.write({'a.yaml': f'quotas: [{{defaultIp: true, limits: {{connection_creation_rate: {rate}}}}}]'})
            self.jackdaw('apply', 'kafka', status=status)

    def test_schemas_are_checked_as_they_will_be(self):
        user = '{subject: a, file: a.avsc, references: [{name: Z, subject: z, version: 1}]}'
        self.write({'a.yaml': f'schemas: [{user}, {{subject: z, file: z.avsc, compatibility: NONE}}]',
                    'a.avsc': record('A', {'name': 'z', 'type': 'Z'}), 'z.avsc': record('Z')})
        self.edit('a.yaml', 'version: 1', 'version: 2')
        self.assertIn('neither exists nor is in the plan', self.jackdaw('apply', 'kafka', status=1))
        self.edit('a.yaml', 'version: 2', 'version: 1')
        self.apply()
        self.write({'a.yaml': 'schemas: [{subject: z, file: z.avsc, compatibility: BACKWARD}]', 'z.avsc': record('Z', ID)})
        self.assertRegex(self.jackdaw('apply', 'kafka', status=1), 'incompatible .* BACKWARD')
        self.write({'a.yaml': '{prefixes: [z], schemas: []}'})
        self.assertIn('subject a references it', self.jackdaw('apply', 'kafka', '--prune', status=1))
        self.edit('a.yaml', '[z]', '[a, z]')
        self.apply('--prune', '--yes')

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
        self.jackdaw('config', 'set', 'broker', 'default', 'jackdaw.min.replication.factor=3')
        self.edit('orders.yaml', 'replicationFactor: 3', 'replicationFactor: 2')
        wait_until(lambda: 'replicationFactor 2 is below' in self.run_jackdaw('apply', 'kafka').stderr)


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""The reports and exit statuses of the migration commands, on a server and in the container image's scripts."""
import json
import os
import subprocess
import unittest

from support import migration
from support.broker import BIN, ROOT, Broker

AUTHORIZER = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'
POLICY = 'create.topic.policy.class.name'


def jackdaw(*arguments, status=0, program=(BIN / 'jackdaw',), variables=None):
    done = subprocess.run([*program, *arguments], env=variables, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == status, f'exit status {done.returncode}:\n{done.stdout}{done.stderr}'
    return done.stdout


def report(*arguments, **options):
    return json.loads(jackdaw(*arguments, '-o', 'json', **options))


def codes(found, severity='blocker'):
    return {finding['code'] for finding in found['findings'] if finding['severity'] == severity}


def overrides(*settings):
    return [f'--override={setting}' for setting in settings]


class Storage(unittest.TestCase):
    def test_reports_all_blockers_and_changes_nothing(self):
        node = self.enterContext(migration.KafkaCluster('one')).nodes[0]
        before, command = node.files(), ('storage', 'import-kafka', '-c', node.config, '--execute')
        tls = ('listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL:SASL_SSL',
               f'ssl.keystore.location={node.folder}/missing.jks', 'ssl.keystore.password=S3cret')
        plugins = ('authorizer.class.name=a.B', f'{POLICY}=a.C', 'sasl.enabled.mechanisms=GSSAPI,SCRAM-SHA-256')
        for settings, expected in ((tls + plugins, {'custom_authorizer', 'security_plugin', 'kerberos', 'tls_settings'}),
                                   (plugins[:1], {'custom_authorizer'}), (['authorizer.class.name='], {'missing_authorizer'}),
                                   (['num.partitions=x'], {'invalid_configuration'})):
            found = report(*command, *overrides(*settings), status=1)
            self.assertEqual((found['status'], codes(found)), ('blocked', expected))
            self.assertNotIn('S3cret', str(found))
        jackdaw(*command, '--settings-only', status=2)
        self.assertEqual(node.files(), before)
        found = report(*command, *overrides(f'{POLICY}=a.C', f'jackdaw.import.kafka.ignore.settings={POLICY}'))
        self.assertEqual(found['status'], 'converted')
        self.assertIn('security_plugin', codes(found, 'warning'))

    def test_a_container_imports_and_exports_with_kafkas_variables(self):
        node = self.enterContext(migration.KafkaCluster('chart')).nodes[0]
        settings = dict(line.split('=', 1) for line in node.config.read_text().splitlines() if '=' in line)
        node.program, node.arguments = ROOT / 'docker/root/usr/lib/jackdaw/entrypoint', []
        node.environment = {'KAFKA_' + key.upper().replace('.', '_'): value for key, value in settings.items() if key != 'node.id'} | {
            'PATH': f'{BIN.resolve()}:{os.environ["PATH"]}', 'JACKDAW_IMAGE_ROOT': str(ROOT / 'docker/root'), 'JACKDAW_CONTAINER': '1',
            'KAFKA_NODE_ID_COMMAND': 'echo 0', 'KAFKA_JACKDAW_IMPORT_KAFKA_ENABLE': 'true',
            'KAFKA_SUPER_USERS': r'User:CN\=admin'}  # version 0.1.0 read this differently, but it never ran on this volume
        image = {'program': (node.program, 'jackdaw', 'storage'), 'variables': node.environment}
        found = report('import-kafka', **image)
        self.assertEqual((found['status'], found['node_id'], found['topics']), ('ready', 0, 1))
        node.start()
        self.assertEqual(jackdaw('-b', f'127.0.0.1:{node.port}', 'consume', 'events', '--until', 'end').split(), ['a', 'b', 'c'])
        self.assertEqual(report('import-kafka', '--settings-only', **image)['status'], 'ready')
        self.assertEqual(codes(report('export-kafka', '--execute', status=1, **image)), {'directory_in_use'})
        self.assertEqual(report('remove-migration-backup', '--execute', **image)['status'], 'removed')
        node.stop()
        found = report('import-kafka', '--discard', status=1, **image)
        self.assertIn('export-kafka', str(found))
        self.assertNotIn('again', found['next_step'])
        saved = node.folder / 'cluster.metadata'
        self.assertEqual(report('export-kafka', '--save-metadata', saved, **image)['status'], 'saved')
        self.assertEqual(saved.stat().st_mode & 0o777, 0o600)
        jackdaw('export-kafka', '--save-metadata', saved, status=5, **image)
        self.assertEqual(report('export-kafka', '--metadata', saved, '--execute', **image)['status'], 'exported')
        self.assertEqual(report('export-kafka', '--undo', '--execute', **image)['status'], 'reverted')


class CheckMigration(unittest.TestCase):
    """Jackdaw stands in for Kafka, which its settings reveal."""

    def test_reports_obstacles_and_what_it_may_not_read(self):
        node = self.enterContext(Broker((AUTHORIZER, 'allow.everyone.if.no.acl.found=true', f'{POLICY}=a.B',
                                         f'jackdaw.import.kafka.ignore.settings={POLICY}')))
        server = ('-b', f'127.0.0.1:{node.port}')
        jackdaw(*server, 'topic', 'create', '_schemas')
        found = report(*server, 'cluster', 'check-migration', status=1)
        self.assertEqual((codes(found), found['unchecked']), ({'not_kafka', 'security_plugin'}, []))
        self.assertIn('schemas_topic', codes(found, 'warning'))
        jackdaw(*server, 'acl', 'add', 'registry', 'read', '--topic', '_schemas')
        self.assertIn('_schemas', str(report(*server, 'cluster', 'check-migration', status=1)['unchecked']))
        jackdaw(*server, 'acl', 'add', 'admin', 'describe', '--cluster')
        found = report(*server, 'cluster', 'check-migration', status=1)
        self.assertEqual((found['status'], codes(found)), ('incomplete', set()))
        self.assertIn('the settings of broker 1', str(found['unchecked']))


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""`jackdaw cluster report` contains no secrets or records, and works with nodes down."""
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tarfile
import tempfile
import unittest

from support.broker import BIN, Broker, free_port
from support.mock_s3 import MockS3
from support.three_nodes import Jackdaws
from support.waiting import wait_for

MARK = 'PLANTED'
PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
SECRET_SETTINGS = (
    'delegation.token.secret.key', 'ssl.keystore.password', 'ssl.truststore.password',
    'sasl.oauthbearer.client.credentials.client.id', 'sasl.oauthbearer.client.credentials.client.secret',
    'sasl.oauthbearer.assertion.private.key.passphrase', 'sasl.oauthbearer.scope', 'sasl.kerberos.kinit.cmd',
    'jackdaw.console.session.secret', 'jackdaw.console.oidc.client.secret', 'jackdaw.remote.storage.azure.account.key',
    'jackdaw.remote.storage.azure.sas.token', 'jackdaw.remote.storage.azure.connection.string',
    'jackdaw.remote.storage.gcs.credentials.json', 'rsm.config.storage.aws.secret.access.key')


def planted(place):
    return f'{MARK}-{place}-0123456789abcdef0123456789'


class ReportTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-')))
        self.options, self.environment = [], {}

    def jackdaw(self, *arguments, status=0, text=''):
        done = subprocess.run([BIN / 'jackdaw', *self.options, *arguments], input=text, capture_output=True, text=True, timeout=120,
                              cwd=self.folder, env={**os.environ, **self.environment}, check=False)
        self.assertEqual(done.returncode, status, f'{arguments}: {done.stderr}')
        return done.stdout

    def report(self, *options, status=0):
        """{name: text}"""
        path = self.folder / self.jackdaw('cluster', 'report', *options, status=status).strip()
        with tarfile.open(path) as archive:
            files = {entry.name.removeprefix('jackdaw-report/'): archive.extractfile(entry).read().decode() for entry in archive}
        path.unlink()
        return files

    def write(self, name, *lines):
        (self.folder / name).write_text('\n'.join(lines) + '\n')
        return self.folder / name


@unittest.skipUnless(shutil.which('openssl'), 'openssl is not installed (./dev deps test)')
class Secrets(ReportTest):
    def client_properties(self, user, *more):
        return self.write(f'{user}.properties', 'security.protocol=SASL_SSL', 'sasl.mechanism=PLAIN',
                          f'ssl.truststore.location={self.folder}/certificate.pem',
                          f'sasl.jaas.config={PLAIN} username="{user}" password="{planted(user)}";', *more)

    def secured(self, user, *settings, environment=None):
        """A broker that accepts `user`, and its address."""
        port, secure = free_port(), f'127.0.0.1:{free_port()}'
        key, certificate = ((self.folder / name).read_text() for name in ('key.pem', 'certificate.pem'))
        broker = Broker(port=port, environment=environment, overrides=(
            f'listeners=PLAINTEXT://127.0.0.1:{port},SASL_SSL://{secure}', 'sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512',
            'ssl.keystore.type=PEM', f'ssl.keystore.key={key}', f'ssl.keystore.certificate.chain={certificate}',
            f'ssl.key.password={planted("key")}',
            f'listener.name.sasl_ssl.plain.sasl.jaas.config={PLAIN} user_{user}="{planted(user)}";', *settings))
        broker.arguments.insert(0, self.write('server.properties', f'unknown.password={planted("unknown")}', planted('name')))
        return self.enterContext(broker), secure

    def start_with_static_secrets(self):
        s3 = self.enterContext(MockS3())
        self.closed = f'127.0.0.1:{free_port()}'
        url = f'https://user:{planted("userinfo")}@{self.closed}/path?sig={planted("signature")}'
        self.metrics = f'127.0.0.1:{free_port()}'
        provided = self.write('provided', f'secret={planted("provider")}')
        _, address = self.secured(
            'admin', *(f'{key}={planted(key)}' for key in SECRET_SETTINGS),
            f'jackdaw.http.listeners=https://{self.metrics}', f'sasl.oauthbearer.token.endpoint.url={url}',
            f'sasl.oauthbearer.jwks.endpoint.url={url}', f'sasl.jaas.config={PLAIN} password="{planted("jaas")}";',
            'config.providers=file', 'config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider',
            f'sasl.oauthbearer.assertion.claim.sub=${{file:{provided}:secret}}', 'jackdaw.remote.storage.url=s3://tiered',
            'remote.log.storage.system.enable=true', f'jackdaw.remote.storage.endpoint={s3.environment["AWS_ENDPOINT_URL"]}',
            *(f'jackdaw.remote.storage.{key}={planted(key)}' for key in ('access.key.id', 'secret.access.key', 'session.token')),
            environment={**s3.environment, 'AWS_SECRET_ACCESS_KEY': planted('aws'), 'KAFKA_UNKNOWN_TOKEN': planted('variable'),
                         'KAFKA_SASL_OAUTHBEARER_ASSERTION_CLAIM_ISS': planted('variable')})
        self.options = ['-b', address, '--config', self.client_properties('admin', f'basic.auth.user.info=u:{planted("registry")}')]
        self.environment = {'JACKDAW_REGISTRY': f'http://u:{planted("cli-variable")}@{self.closed}'}
        return url

    def plant_dynamic_secrets(self, url):
        """Returns the secrets that the cluster generates."""
        self.jackdaw('topic', 'create', 'orders')
        self.jackdaw('config', 'set', 'topic', 'orders', 'retention.ms=123456789')
        self.jackdaw('produce', 'orders', '--value-format', 'text', text=planted('record') + '\n')
        node = str(json.loads(self.jackdaw('-o', 'json', 'cluster', 'brokers'))[0]['id'])
        self.jackdaw('config', 'set', 'broker', node, f'listener.name.sasl_ssl.ssl.key.password={planted("key")}',
                     f'listener.name.sasl_ssl.ssl.keystore.key={(self.folder / "key.pem").read_text()}')
        self.jackdaw('config', 'set', 'broker', 'default', f'unknown.dynamic.url={url}', f'{planted("dynamic-name")}=1')
        self.jackdaw('user', 'add', 'alice', '--password', planted('scram'))
        token = self.jackdaw('token', 'create', '--print-client', 'java')
        return list(re.search(r'username="(.+?)".*password="(.+?)"', token).groups())

    def plant_failing_link(self):
        source, address = self.secured('link')
        self.jackdaw('link', 'create', 'dc1', '--from', address, '--source-config', self.client_properties('link'), '--sync-interval',
                     '100ms')
        source.kill()
        wait_for(lambda: 'link_sync_failing' in self.jackdaw('-o', 'json', 'cluster', 'explain'), True, 60)

    def test_no_planted_secret_is_in_the_report(self):
        subprocess.run(['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-days', '90', '-subj', '/CN=broker', '-addext',
                        'subjectAltName=IP:127.0.0.1', '-passout', f'pass:{planted("key")}', '-keyout', 'key.pem',
                        '-out', 'certificate.pem'],
                       cwd=self.folder, check=True, capture_output=True)
        generated = self.plant_dynamic_secrets(self.start_with_static_secrets())
        self.plant_failing_link()
        files = self.report('--timeout', '2m', '--metrics', f'https://admin:{planted("admin")}@{self.metrics}',
                            '--metrics', f'http://u:{planted("metrics")}@{self.closed}')
        key_lines = (self.folder / 'key.pem').read_text().splitlines()[1:-2]
        for name, text in files.items():
            for secret in MARK, MARK.lower(), *generated, *key_lines:
                self.assertNotIn(secret, name + text, name)
        self.assertEqual(re.findall('Missing: (.*)', files['summary.txt']), ['metrics/url-2.txt: unreachable or timed out'])
        self.assertRegex(files['summary.txt'], r'Server version \(metrics/broker-\d+.txt\): version="\d')
        settings = {row['name']: row['value'] for name in files if name.startswith('configs/broker') for row in json.loads(files[name])}
        for key in 'ssl.keystore.key', 'sasl.oauthbearer.token.endpoint.url', 'sasl.oauthbearer.assertion.claim.iss':
            self.assertEqual(settings[key], '[redacted]')
        self.assertEqual(settings['sasl.enabled.mechanisms'], 'PLAIN,SCRAM-SHA-512')
        self.assertIn({'topic': 'orders', 'name': 'retention.ms', 'value': '123456789'}, json.loads(files['configs/topics.json']))
        self.assertLessEqual({'config_changed', 'credential_set', 'token_created', 'link_created'},
                             {row['event'] for row in json.loads(files['events.json'])})
        self.assertIn('link_sync_failing', files['findings.json'])


class NodesDown(ReportTest):
    def test_a_stalled_node_then_no_quorum_then_no_node(self):
        cluster = self.enterContext(Jackdaws(['broker.session.timeout.ms=4000', 'broker.heartbeat.interval.ms=500']))
        cluster.create_topic('orders', 3)
        cluster.signal(1, signal.SIGSTOP)
        for node in 2, 3:
            cluster.ask(lambda client: len(client.metadata()[0]) == 2 or None, [node])
        self.options = ['-b', cluster.servers()]
        files = self.report('--timeout', '18s')
        self.assertIn('Broker 1 is not responding', files['findings.json'])
        self.assertIn('leader', [row['role'] for row in json.loads(files['quorum.json'])])
        self.assertIn('configs/broker-3.json', files)

        cluster.kill(1)
        cluster.kill(2)
        files = self.report('--timeout', '12s')
        self.assertIn('configs/broker-3.json', files)
        self.assertIn('orders', files['partitions.json'])
        self.assertIn('Missing: configs/broker-2.json', files['summary.txt'])

        cluster.signal(3, signal.SIGSTOP)
        self.assertIn('Missing: brokers.json', self.report('--timeout', '1s', status=3)['summary.txt'])

    def test_an_existing_file_is_kept(self):
        path = self.write('report.tar.gz', 'earlier')
        self.jackdaw('-b', f'127.0.0.1:{free_port()}', 'cluster', 'report', path, status=5)
        self.assertEqual(path.read_text(), 'earlier\n')


if __name__ == '__main__':
    unittest.main()

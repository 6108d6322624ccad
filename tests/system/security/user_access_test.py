#!/usr/bin/env python3
"""Removing a user ends all of its access, and no command reports a password change that has no effect."""
import re
import subprocess
import unittest

from support import api
from support.broker import BIN, Broker, free_port
from support.console import Api, basic
from support.scram import authenticate_with_scram

PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required'
SHA_256, SHA_512 = 'SCRAM-SHA-256', 'SCRAM-SHA-512'


class UserAccess(unittest.TestCase):
    def setUp(self):
        port, self.sasl_port, self.registry_port = free_port(), free_port(), free_port()
        self.broker = self.enterContext(Broker(port=port, overrides=[
            f'listeners=PLAINTEXT://127.0.0.1:{port},SASL_PLAINTEXT://127.0.0.1:{self.sasl_port}',
            'inter.broker.listener.name=SASL_PLAINTEXT', f'sasl.mechanism.inter.broker.protocol={SHA_512}',
            f'sasl.enabled.mechanisms=PLAIN,{SHA_256},{SHA_512}', 'delegation.token.secret.key=secret',
            f'listener.name.sasl_plaintext.plain.sasl.jaas.config={PLAIN} user_listed="secret";',
            f'listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config={SCRAM} username="node" password="secret";',
            f'jackdaw.initial.scram.credential={SHA_512}=[name=first,password=secret]',
            'sasl.oauthbearer.token.endpoint.url=https://app:hunter2@idp.invalid/token',
            f'jackdaw.schema.registry.listeners=http://127.0.0.1:{self.registry_port}']))

    def config(self, user, password, mechanism=SHA_512, options=''):
        path = self.broker.folder / 'client.properties'
        path.write_text(f'security.protocol=SASL_PLAINTEXT\nsasl.mechanism={mechanism}\n'
                        f'sasl.jaas.config={SCRAM} username="{user}" password="{password}" {options};\n')
        return '-b', f'127.0.0.1:{self.sasl_port}', '--config', path

    def jackdaw(self, *arguments, status=0, config=()):
        done = subprocess.run([BIN / 'jackdaw', *(config or ('-b', f'127.0.0.1:{self.broker.port}')), *arguments],
                              capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout + done.stderr

    def kafka_configs(self, user, *change, check=True):
        return subprocess.run(['kafka-configs', '--bootstrap-server', f'127.0.0.1:{self.broker.port}', '--alter', '--user', user,
                               *change], executable=BIN / 'jackdaw', capture_output=True, text=True, timeout=60, check=check)

    def assert_authenticates(self, expected, *credentials):
        self.jackdaw('topic', 'list', config=self.config(*credentials), status=0 if expected else 2)

    def connect(self, user, password, extensions=''):
        client = self.enterContext(api.Connection(self.sasl_port))
        authenticate_with_scram(client, user, password, extensions)
        return client

    def create_token(self, owner):
        printed = self.jackdaw('token', 'create', '--print-client', 'java', config=self.config(owner, 'secret'))
        return re.search(r'username="(.+?)".*password="(.+?)"', printed).groups()

    def test_removal_ends_credentials_tokens_and_waiting_fetches(self):
        self.jackdaw('topic', 'create', 'payroll', '-p', '1')
        for mechanism in SHA_256, SHA_512:
            self.jackdaw('user', 'add', 'alice', '-p', 'secret', '-m', mechanism)
        token = self.create_token('alice')
        clients = [self.connect(*login) for login in (('alice', 'secret'), (*token, ',tokenauth=true'), ('first', 'secret'))]
        for client in clients:
            client.send_request('fetch', 4, replica_id=-1, min_bytes=1, max_wait_ms=600_000, max_bytes=1 << 20, topics=[
                {'topic': 'payroll', 'partitions': [{'partition': 0, 'fetch_offset': 0, 'partition_max_bytes': 1 << 20}]}])
        self.jackdaw('user', 'remove', 'alice')
        with self.broker.client() as producer:
            producer.produce('payroll', 0, [b'salary'])
        self.assertIn(b'salary', bytes(clients.pop().receive()[1].data))
        for client in clients:
            self.assertRaises(ConnectionError, client.receive)
        for mechanism in SHA_256, SHA_512:
            self.assert_authenticates(False, 'alice', 'secret', mechanism)
        self.assert_authenticates(False, *token, SHA_512, 'tokenauth="true"')
        self.jackdaw('user', 'remove', 'alice', status=4)

    def test_kafka_configs_revokes_access_only_with_the_last_credential(self):
        self.kafka_configs('first', '--add-config', f'{SHA_256}=[password=other]')
        token, client = self.create_token('first'), self.connect('first', 'secret')
        self.kafka_configs('first', '--add-config', f'{SHA_512}=[password=changed]')
        self.kafka_configs('first', '--delete-config', SHA_512)
        self.assertTrue(client.metadata()[0])
        self.assert_authenticates(True, *token, SHA_512, 'tokenauth="true"')
        self.kafka_configs('first', '--delete-config', SHA_256)
        self.assertRaises(ConnectionError, client.metadata)
        self.assert_authenticates(False, *token, SHA_512, 'tokenauth="true"')

    def test_removal_during_the_scram_exchange_fails_it(self):
        client = self.enterContext(api.Connection(self.sasl_port))
        with self.assertRaises(api.Refused):
            authenticate_with_scram(client, 'first', 'secret', before_proof=lambda: self.jackdaw('user', 'remove', 'first'))

    def test_new_password_replaces_both_mechanisms_and_survives_a_restart(self):
        self.jackdaw('user', 'add', 'first', '-p', 'changed', '-m', SHA_256)
        self.broker.stop()
        self.broker.start()
        self.assert_authenticates(False, 'first', 'secret')
        self.assert_authenticates(True, 'first', 'changed')
        self.assertIn('cannot remove itself', self.jackdaw('user', 'remove', 'first', config=self.config('first', 'changed'), status=2))
        self.jackdaw('user', 'remove', 'first')
        self.broker.stop()
        self.broker.start()
        for password in 'secret', 'changed':
            self.assert_authenticates(False, 'first', password)

    def test_users_of_the_configuration_are_not_reported_as_changed(self):
        for command in 'add', 'remove':
            self.assertIn('remove user_listed on every node', self.jackdaw('user', command, 'listed', status=1))
        self.kafka_configs('listed', '--add-config', f'{SHA_512}=[password=other]')   # as in Kafka
        self.jackdaw('user', 'remove', 'listed', status=1)
        self.assert_authenticates(True, 'listed', 'other')

    def test_the_inter_broker_user_is_not_removed(self):
        self.jackdaw('user', 'add', 'node', '-p', 'secret')
        for command in 'add', 'remove':
            self.assertIn('authenticate to other nodes', self.jackdaw('user', command, 'node', status=1))
        self.assertNotEqual(self.kafka_configs('node', '--delete-config', SHA_512, check=False).returncode, 0)
        self.assert_authenticates(True, 'node', 'secret')

    def test_registry_requires_credentials_despite_a_plaintext_listener(self):
        def status(**headers):
            return Api(self.registry_port, headers).fetch('GET', '/subjects').status
        self.assertEqual((status(), status(Authorization=basic('first', 'secret'))), (401, 200))
        self.jackdaw('user', 'remove', 'first')
        self.assertEqual(status(Authorization=basic('first', 'secret')), 401)

    def test_a_write_needs_a_format_without_access_to_the_registry(self):
        registry = Api(self.registry_port, {'Authorization': basic('first', 'secret')})
        for topic in 'orders', 'plain':
            self.jackdaw('topic', 'create', topic)
        registry.fetch('POST', '/subjects/orders-value/versions', {'schema': '"string"'})
        rows = self.broker.folder / 'rows.csv'
        rows.write_text('value\ntext\n')
        self.assertIn('has a schema', self.jackdaw('produce', 'orders', '-v', 'text', status=2))
        self.assertIn('has a schema', self.jackdaw('record', 'import', 'orders', rows, status=1))
        self.assertNotIn('schema', self.jackdaw('produce', 'plain', '-v', 'text') + self.jackdaw('record', 'import', 'plain', rows))
        with api.Connection(self.broker.port) as client, self.assertRaises(api.Refused):
            client.ask('call_schema_registry', 0, method='DELETE', segments=['subjects', 'orders-value'])
        self.assertEqual(registry.fetch('GET', '/subjects').body, b'["orders-value"]')

    def test_describe_configs_hides_the_password_in_a_url(self):
        with api.Connection(self.broker.port) as client:
            node = str(client.ask('metadata', 12, topics=[])['brokers'][0]['node_id'])
            shown = str(client.ask('describe_configs', 4, include_synonyms=True, resources=[
                {'resource_type': 4, 'resource_name': node, 'configuration_keys': None}]))
        self.assertIn('https://***@idp.invalid/token', shown)
        self.assertNotIn('hunter2', shown + self.broker.output())


if __name__ == '__main__':
    unittest.main()

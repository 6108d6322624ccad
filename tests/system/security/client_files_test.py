#!/usr/bin/env python3
"""The command line logs in with the files that Kafka's tools take by --command-config, with delegation tokens too, and says which
rights are missing."""
import base64
import json
import os
import pathlib
import shlex
import subprocess
import time
import unittest

from support.broker import BIN, Broker, free_port

PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
BEARER = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required'
ALICE = f'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config={PLAIN} username="alice" password="a secret";\n'


class ClientFiles(unittest.TestCase):
    def setUp(self):
        self.port = free_port()
        self.broker = Broker([
            'inter.broker.listener.name=PLAINTEXT', 'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SECURE:SASL_PLAINTEXT',
            'listener.name.secure.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512,OAUTHBEARER', 'delegation.token.secret.key=of all nodes',
            f'listener.name.secure.plain.sasl.jaas.config={PLAIN} user_alice="a secret";',
            f'listener.name.secure.oauthbearer.sasl.jaas.config={BEARER} unsecuredLoginStringClaim_sub="broker";',
            'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users=User:ANONYMOUS'])
        self.addCleanup(self.broker.__exit__)
        open_to_all = f'listeners=PLAINTEXT://127.0.0.1:{self.broker.port}'
        self.broker.arguments[self.broker.arguments.index(open_to_all)] = f'{open_to_all},SECURE://127.0.0.1:{self.port}'
        self.broker.start()
        self.folder = pathlib.Path(self.broker.folder)
        for topic in ('orders', 'hidden'):
            self.admin('topic', 'create', topic)
        self.admin('acl', 'add', 'alice', 'describe', '--topic', 'orders')

    def run_jackdaw(self, *arguments, text='', **environment):
        return subprocess.run([BIN / 'jackdaw', *arguments], input=text, capture_output=True, text=True, timeout=60, check=False,
                              env={**os.environ, **environment})

    def admin(self, *arguments):
        done = self.run_jackdaw('-b', f'127.0.0.1:{self.broker.port}', *arguments)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def client(self, settings, *arguments, **environment):
        file = self.folder / 'client.properties'
        file.write_text(f'bootstrap.servers=127.0.0.1:{self.port}\n{settings}')
        return self.run_jackdaw('--config', file, *arguments, **environment)

    def assert_is_alice(self, settings, **environment):
        seen = self.client(settings, 'topic', 'list', **environment)
        self.assertEqual(seen.returncode, 0, seen.stderr)
        self.assertIn('orders', seen.stdout)
        self.assertNotIn('hidden', seen.stdout)

    def test_each_way_to_say_who_logs_in(self):
        subprocess.run(['kafka-configs', '--bootstrap-server', f'127.0.0.1:{self.broker.port}', '--alter', '--user', 'alice',
                        '--add-config', 'SCRAM-SHA-512=[password=s=1,]'], executable=BIN / 'jackdaw', check=True, capture_output=True)
        (self.folder / 'jaas.conf').write_text(f'KafkaClient {{ {PLAIN} username="alice" password="a secret"; }};')
        (self.folder / 'secrets').write_text('of.alice=a secret\n')
        sasl = 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism='
        self.assert_is_alice(f'{sasl.lower()}PLAIN  \nsasl.jaas.config={PLAIN} \\\n  username="alice" password="a secret"; \n')
        self.assert_is_alice(f'{sasl}PLAIN\n', KAFKA_OPTS=f'-Xmx1g -Djava.security.auth.login.config={self.folder}/jaas.conf')
        provider = 'config.providers.p.class=org.apache.kafka.common.config.provider.'
        for name, variable in (('EnvVar', '${p:OF_ALICE}'), ('File', f'${{p:{self.folder}/secrets:of.alice}}')):
            self.assert_is_alice(f'{sasl}PLAIN\nconfig.providers=p\n{provider}{name}ConfigProvider\n'
                                 f'sasl.jaas.config={PLAIN} username="alice" password="{variable}";\n', OF_ALICE='a secret')
        scram = 'org.apache.kafka.common.security.scram.ScramLoginModule required'
        self.assert_is_alice(f'{sasl}SCRAM-SHA-512\nsasl.jaas.config={scram} username="alice" password="s=1,";\n')
        self.assert_is_alice(f'{sasl}OAUTHBEARER\nsasl.jaas.config={BEARER} unsecuredLoginStringClaim_sub="alice";\n')
        refused = self.client(f'{sasl}PLAIN\n', 'topic', 'list')
        self.assertEqual(refused.returncode, 2)
        self.assertIn('sasl.jaas.config', refused.stderr)

    def test_a_token_logs_in_until_it_ends(self):
        made = self.client(ALICE, 'token', 'create', '--print-client', 'java')
        self.assertEqual(made.returncode, 0, made.stderr)
        self.assertIn('tokenauth="true"', made.stdout)
        self.assert_is_alice(made.stdout)
        self.assertNotEqual(self.client(made.stdout.replace(' tokenauth="true"', ''), 'topic', 'list').returncode, 0)
        another = self.client(made.stdout, 'token', 'create')
        self.assertEqual(another.returncode, 1, 'a token makes no others')
        token = self.client(ALICE, 'token', 'list').stdout.splitlines()[1].split()[0]
        self.assertEqual(self.client(ALICE, 'token', 'renew', token, '--for', '1h').returncode, 0)
        self.assertEqual(self.client(ALICE, 'token', 'remove', token).returncode, 0)
        ended = self.client(made.stdout, 'topic', 'list')
        self.assertNotEqual(ended.returncode, 0, ended.stdout)

    def unsigned_token(self, user):
        parts = {'alg': 'none'}, {'sub': user, 'exp': int(time.time()) + 3600}
        return '.'.join(base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip('=') for part in parts) + '.'

    def start(self, settings, *arguments):
        """A jackdaw that goes on, and whose output can be read while it does."""
        file = self.folder / 'long.properties'
        file.write_text(f'bootstrap.servers=127.0.0.1:{self.port}\n{settings}')
        process = subprocess.Popen([BIN / 'jackdaw', '--config', file, *arguments], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                   stderr=subprocess.PIPE, text=True)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def test_who_logs_in_again_does_so_by_the_newer_token_of_the_file(self):
        token = self.folder / 'token'
        token.write_text(self.unsigned_token('alice'))
        self.admin('acl', 'add', 'alice', 'consume', '--topic', 'orders', '--group', 'billing')
        self.admin('produce', 'orders', '--value', 'one')
        settings = ('security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\n'
                    f'sasl.oauthbearer.token.endpoint.url=file://{token}\nsasl.jaas.config={BEARER};\n')
        readers = [self.start(settings, 'consume', 'orders', '--from', 'beginning', *group) for group in ((), ('--group', 'billing'))]
        for reader in readers:
            self.assertEqual(reader.stdout.readline(), 'one\n')
        # Whose rights count afterwards shows which token it was.
        self.admin('acl', 'add', 'bob', 'consume', '--topic', 'orders', '--group', 'billing')
        token.write_text(self.unsigned_token('bob') + '\n')
        self.broker.stop()
        self.broker.start()
        self.admin('acl', 'remove', 'alice', 'consume', '--topic', 'orders', '--group', 'billing')
        for value in 'two', 'three':   # a fetch from before the removal may still get the first
            self.admin('produce', 'orders', '--value', value)
            for reader in readers:
                self.assertEqual(reader.stdout.readline(), f'{value}\n', reader.poll() is not None and reader.stderr.read())

    def test_who_loses_its_rights_leaves_its_group_and_hears_what_to_add(self):
        refused = self.client(ALICE, 'produce', 'orders', '--value', 'no')
        self.assertEqual(refused.returncode, 1, refused.stderr)
        self.assertIn('jackdaw acl explain alice produce orders', refused.stderr)
        refused = self.client(ALICE, 'consume', 'hidden')
        self.assertEqual(refused.returncode, 2, refused.stderr)
        self.assertIn('jackdaw acl explain alice consume hidden', refused.stderr)
        self.admin('acl', 'add', 'alice', 'consume', '--topic', 'orders', '--group', 'billing')
        self.admin('produce', 'orders', '--value', 'one')
        reader = self.start(ALICE, 'consume', 'orders', '--from', 'beginning', '--group', 'billing')
        self.assertEqual(reader.stdout.readline(), 'one\n')
        self.admin('acl', 'remove', 'alice', 'consume', '--topic', 'orders')
        _, said = reader.communicate(timeout=30)
        self.assertEqual(reader.returncode, 2)
        self.assertIn('jackdaw acl explain alice consume orders --group billing', said)
        self.admin('group', 'delete', 'billing')   # which no group with members lets happen

    def test_one_command_adds_all_that_is_missing(self):
        cases = {('consume', 'orders', '--group', 'billing'): 'jackdaw acl add alice read --topic orders --group billing',
                 ('write', 'orders', '--transactional-id', 'tx'): 'jackdaw acl add alice write --topic orders --transactional-id tx',
                 ('produce', 'absent'): 'jackdaw acl add alice write create --topic absent'}
        for asked, advice in cases.items():
            told = self.admin('acl', 'explain', 'alice', *asked)
            self.assertIn(f'to allow it: {advice}\n', told)
            self.admin(*shlex.split(advice)[1:])
            told = self.admin('acl', 'explain', 'alice', *asked)
            self.assertNotIn('is not authorized', told)
        self.assertIn('--group GROUP', self.admin('acl', 'explain', 'bob', 'read', 'orders'), 'who reads does so in a group')


if __name__ == '__main__':
    unittest.main()

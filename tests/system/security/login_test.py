#!/usr/bin/env python3
"""kcat (librdkafka) and the command line log in over TLS with a password. Nobody else gets in."""
import shutil
import subprocess
import unittest

from support.broker import BIN, Broker, free_port

PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'


@unittest.skipUnless(shutil.which('kcat') and shutil.which('openssl'), 'kcat or openssl is not installed (./dev deps test)')
class Login(unittest.TestCase):
    def setUp(self):
        self.port = free_port()
        self.broker = Broker([
            'inter.broker.listener.name=PLAINTEXT', 'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL',
            'listener.name.secure.ssl.keystore.location=server.pem', 'listener.name.secure.sasl.enabled.mechanisms=PLAIN',
            f'listener.name.secure.plain.sasl.jaas.config={PLAIN} user_alice="a";'])
        self.addCleanup(self.broker.__exit__)
        open_to_all = f'listeners=PLAINTEXT://127.0.0.1:{self.broker.port}'
        self.broker.arguments[self.broker.arguments.index(open_to_all)] = f'{open_to_all},SECURE://127.0.0.1:{self.port}'
        folder = self.broker.folder
        subprocess.run(['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '2', '-subj', '/CN=broker', '-addext',
                        'subjectAltName=IP:127.0.0.1', '-keyout', folder / 'key.pem', '-out', folder / 'certificate.pem'],
                       check=True, capture_output=True)
        (folder / 'server.pem').write_text((folder / 'key.pem').read_text() + (folder / 'certificate.pem').read_text())
        self.broker.start()

    def kcat(self, password, *arguments, text=''):
        settings = {'security.protocol': 'SASL_SSL', 'sasl.mechanism': 'PLAIN', 'sasl.username': 'alice', 'sasl.password': password,
                    'ssl.ca.location': self.broker.folder / 'certificate.pem'}
        options = [part for key, value in settings.items() for part in ('-X', f'{key}={value}')]
        return subprocess.run(['kcat', '-b', f'127.0.0.1:{self.port}', *options, *arguments], input=text, capture_output=True,
                              text=True, timeout=60, check=False)

    def jackdaw(self, password, *arguments):
        properties = self.broker.folder / 'client.properties'
        properties.write_text(f'bootstrap.servers=127.0.0.1:{self.port}\nsecurity.protocol=SASL_SSL\nsasl.mechanism=PLAIN\n'
                              f'sasl.jaas.config={PLAIN} username="alice" password="{password}";\n'
                              f'ssl.truststore.location={self.broker.folder}/certificate.pem\n')
        return subprocess.run([BIN / 'jackdaw', '--config', properties, *arguments], capture_output=True, text=True, timeout=60,
                              check=False)

    def test_who_knows_the_password_gets_in_and_nobody_else(self):
        lines = [f'{number} ' + 'x' * 1000 for number in range(2000)]
        self.assertEqual(self.kcat('a', '-P', '-t', 'orders', text='\n'.join(lines) + '\n').returncode, 0)
        read = self.kcat('a', '-C', '-q', '-t', 'orders', '-o', 'beginning', '-e')
        self.assertEqual(read.stdout.splitlines(), lines, read.stderr)
        listed = self.jackdaw('a', 'topic', 'list')
        self.assertIn('orders', listed.stdout, listed.stderr)
        consumed = self.jackdaw('a', 'consume', 'orders', '--from', 'beginning', '--count', '2000', '--format', '%v\\n')
        self.assertEqual(consumed.stdout.splitlines(), lines, consumed.stderr)
        self.assertNotEqual(self.kcat('b', '-X', 'message.timeout.ms=3000', '-P', '-t', 'orders', text='no\n').returncode, 0)
        refused = self.jackdaw('b', 'topic', 'list')
        self.assertEqual((refused.returncode, refused.stdout), (2, ''))
        self.assertIn('Invalid username or password', refused.stderr)
        self.broker.said(r'Authentication failed: .*\(user=alice client=127.0.0.1:\d+ listener=SECURE mechanism=PLAIN\)')

    def test_a_listener_takes_no_keys_that_it_cant_use(self):
        key = 'listener.name.secure.ssl.keystore.location'

        def set_keys(name):
            return subprocess.run([BIN / 'jackdaw', '-b', f'127.0.0.1:{self.broker.port}', 'config', 'set', 'broker', '1', f'{key}={name}'],
                                  capture_output=True, text=True, timeout=60, check=False)
        for unusable in 'missing.pem', 'certificate.pem':   # the second has no private key
            refused = set_keys(unusable)
            self.assertNotEqual(refused.returncode, 0)
            for part in 'SECURE', 'ssl.keystore.location', unusable, 'keeps its current TLS keys':
                self.assertIn(part, refused.stderr)
        shutil.copy(self.broker.folder / 'server.pem', self.broker.folder / 'new.pem')
        self.assertEqual(set_keys('new.pem').returncode, 0)

    def test_who_may_no_longer_log_in_ends(self):
        self.assertEqual(self.kcat('a', '-P', '-t', 'orders', text='one\n').returncode, 0)
        self.jackdaw('a', 'topic', 'list')
        command = [BIN / 'jackdaw', '--config', self.broker.folder / 'client.properties']
        pipes = {'stdin': subprocess.PIPE, 'stdout': subprocess.PIPE, 'stderr': subprocess.PIPE, 'text': True}
        reader = subprocess.Popen([*command, 'consume', 'orders', '--from', 'beginning'], **pipes)
        member = subprocess.Popen([*command, 'consume', 'orders', '--group', 'billing', '--from', 'beginning'], **pipes)
        writer = subprocess.Popen([*command, 'produce', 'orders'], **pipes)
        writer.stdin.write('two\n')
        writer.stdin.flush()
        for client in reader, member:   # so all three are logged in
            self.assertEqual([client.stdout.readline(), client.stdout.readline()], ['one\n', 'two\n'])
        self.broker.stop()
        self.broker.arguments = [str(argument).replace('user_alice="a"', 'user_alice="b"') for argument in self.broker.arguments]
        self.broker.start()
        for client, text in (reader, None), (member, None), (writer, 'three\n'):
            _, said = client.communicate(text, timeout=30)
            self.assertNotEqual(client.returncode, 0)
            self.assertIn('authentication failed for user alice', said)

    def test_a_leader_whose_certificate_is_for_another_host_is_told_at_once(self):
        self.jackdaw('a', 'topic', 'create', 'orders')
        self.broker.stop()
        self.broker.arguments += ['--override', 'advertised.listeners='
                                  f'PLAINTEXT://127.0.0.1:{self.broker.port},SECURE://localhost:{self.port}']
        self.broker.start()
        command = [BIN / 'jackdaw', '--config', self.broker.folder / 'client.properties']
        pipes = {'stdin': subprocess.PIPE, 'stdout': subprocess.PIPE, 'stderr': subprocess.PIPE, 'text': True}
        for arguments, status in (('produce', 'orders'), 1), (('consume', 'orders'), 3):
            with subprocess.Popen([*command, *arguments], **pipes) as client:
                client.stdin.write('one\n')
                client.stdin.flush()   # it stays open: there might be more
                self.assertEqual(client.wait(30), status)
                self.assertIn('is not valid for localhost', client.stderr.read())


if __name__ == '__main__':
    unittest.main()

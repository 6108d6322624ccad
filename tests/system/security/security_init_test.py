#!/usr/bin/env python3
"""`jackdaw security init` makes three nodes that nobody enters without a login, and newer certificates are taken up while they run."""
import os
import pathlib
import shutil
import ssl
import subprocess
import tempfile
import time
import unittest

from support.broker import BIN, Broker, free_port
from support.three_nodes import are_all_up, wait_until_each


class SecurityInit(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix='jackdaw-test-'))
        self.addCleanup(shutil.rmtree, self.folder, ignore_errors=True)
        self.keys = self.folder / 'keys'
        self.port = free_port(beside=[10 * node + listener for node in range(3) for listener in range(3) if node + listener])
        self.servers = [f'localhost:{self.port + 10 * node}' for node in range(3)]
        made = self.jackdaw('security', 'init', '--directory', self.keys, '--nodes', '3', '--port', str(self.port), '--name', 'tested')
        self.assertEqual(made.returncode, 0, made.stderr)

    def jackdaw(self, *arguments, user=None, text='', **variables: str):
        login = ('--config', user) if user else ()
        return subprocess.run([BIN / 'jackdaw', *login, *arguments], input=text, capture_output=True, text=True, timeout=90, check=False,
                              env={**os.environ, 'XDG_CONFIG_HOME': str(self.folder), **variables})

    def admin(self, *arguments, text=''):
        return self.jackdaw(*arguments, user=self.keys / 'admin.properties', text=text)

    def shown_certificate(self):
        return ssl.get_server_certificate(('localhost', self.port))

    def test_three_nodes(self):
        for name in ('ca.key', 'node-1.pem', 'node-1.properties', 'admin.properties'):
            self.assertEqual((self.keys / name).stat().st_mode & 0o077, 0, name)
        again = self.jackdaw('security', 'init', '--directory', self.keys)
        self.assertEqual(again.returncode, 5, again.stderr)
        nodes = [Broker((), properties=(self.keys / f'node-{node}.properties').read_text()) for node in (1, 2, 3)]
        for node in nodes:
            self.addCleanup(node.__exit__)
            node.launch()
        wait_until_each(self.servers, lambda server: self.admin('-b', server, '-o', 'json', 'cluster', 'brokers'), are_all_up)
        made = self.admin('topic', 'create', 'orders', '-r', '3')
        self.assertEqual(made.returncode, 0, made.stderr + ''.join(node.output()[-1500:] for node in nodes))
        self.mistakes_of_a_first_hour()
        self.change_admin_password()
        self.one_user(nodes)
        self.newer_certificate(nodes)

    def mistakes_of_a_first_hour(self) -> None:
        forgotten = self.jackdaw('--bootstrap-server', self.servers[0], 'topic', 'list')
        self.assertEqual(forgotten.returncode, 3, forgotten.stderr)
        self.assertIn('TLS or SASL (--command-config)', forgotten.stderr)
        elsewhere = f'localhost:{free_port()}'
        by_file = self.jackdaw('topic', 'list', user='tested', JACKDAW_BOOTSTRAP=elsewhere)
        self.assertIn('orders', by_file.stdout, by_file.stderr)
        self.assertEqual(self.jackdaw('topic', 'list', JACKDAW_CONFIG='tested', JACKDAW_BOOTSTRAP=elsewhere).returncode, 3)
        for invalid in '\n', 'two\nlines\n':
            self.assertEqual(self.admin('user', 'add', 'bob', '--password-file', '-', text=invalid).returncode, 2)
        (self.folder / 'password').write_text('right\r\n', encoding='utf-16')
        self.assertEqual(self.admin('user', 'add', 'bob', '--password-file', self.folder / 'password').stdout, '')
        settings = self.admin('user', 'add', 'bob', '--password-file', self.folder / 'password', '--print-client', 'java').stdout
        self.assertIn('password="right"', settings)
        self.assertIn(f'ssl.truststore.location={self.keys}/ca.pem', settings, 'the authority comes from --config')
        bob = self.folder / 'bob.properties'
        bob.write_text(settings)
        wait_until_each(self.servers, lambda server: self.jackdaw('-b', server, 'topic', 'list', user=bob),
                        lambda said: 'that you are authorized to see' in said.stderr)
        bob.write_text(settings.replace('"right"', '"wrong"'))
        refused = self.jackdaw('topic', 'list', user=bob)
        self.assertEqual(refused.returncode, 2, refused.stderr)

    def change_admin_password(self):
        old = shutil.copy(self.keys / 'admin.properties', self.folder / 'old.properties')
        changed = self.admin('user', 'add', 'admin', '--print-client', 'java')
        self.assertEqual(changed.returncode, 0, changed.stderr)
        for path in self.keys / 'admin.properties', self.folder / 'jackdaw/tested.properties':
            path.write_text(changed.stdout)
        wait_until_each(self.servers, lambda server: self.jackdaw('-b', server, 'topic', 'list', user=old),
                        lambda said: said.returncode == 2)

    def one_user(self, nodes):
        added = self.admin('user', 'add', 'alice', '--print-client', 'java', '--ca', self.keys / 'ca.pem')
        self.assertEqual(added.returncode, 0, added.stderr)
        alice = self.folder / 'alice.properties'
        alice.write_text(added.stdout)
        self.assertNotEqual(self.jackdaw('produce', 'orders', user=alice, text='no\n').returncode, 0)
        for role in ('consume', 'produce'):
            self.assertEqual(self.admin('acl', 'add', 'alice', role, '--topic', 'orders').returncode, 0)
        self.wait_until_alice('is authorized to write orders', self.servers)
        nodes[2].kill()
        written = self.jackdaw('produce', 'orders', user=alice, text='one\ntwo\n')
        self.assertEqual(written.returncode, 0, written.stderr)
        read = self.jackdaw('consume', 'orders', '--from', 'beginning', '--count', '2', '--format', '%v\\n', user=alice)
        self.assertEqual(sorted(read.stdout.split()), ['one', 'two'], read.stderr)
        self.assertEqual(self.admin('acl', 'remove', 'alice', 'produce', '--topic', 'orders').returncode, 0)
        self.wait_until_alice('is not authorized to write orders', self.servers[:2])
        self.assertNotEqual(self.jackdaw('produce', 'orders', user=alice, text='no\n').returncode, 0)

    def wait_until_alice(self, has_right, servers):
        """Whichever of these nodes is asked."""
        wait_until_each(servers, lambda server: self.admin('-b', server, 'acl', 'explain', 'alice', 'write', 'orders'),
                        lambda said: has_right in said.stdout)

    def newer_certificate(self, nodes):
        before = self.shown_certificate()
        pem = self.keys / 'node-1.pem'
        good = pem.read_text()
        pem.write_text('half a fi')
        renewed = self.jackdaw('security', 'certificate', 'node-1', '--directory', self.keys, '--host', 'localhost')
        self.assertEqual(renewed.returncode, 0, renewed.stderr)
        self.assertNotEqual(pem.read_text(), good)
        deadline = time.monotonic() + 30
        while self.shown_certificate() == before and time.monotonic() < deadline:
            time.sleep(0.2)
        self.assertNotEqual(self.shown_certificate(), before, nodes[0].output()[-1500:])
        self.assertEqual(self.jackdaw('topic', 'list', user='tested').stdout.split()[0], 'TOPIC')


if __name__ == '__main__':
    unittest.main()

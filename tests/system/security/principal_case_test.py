#!/usr/bin/env python3
"""ACLs for a certificate whose principal changes when a mapping rule converts its non-ASCII letters."""
import http.client
import pathlib
import shutil
import socket
import ssl
import struct
import subprocess
import tempfile
import unittest

from support.broker import BIN, Broker, free_port
from support.waiting import wait_until


@unittest.skipUnless(shutil.which('openssl'), 'openssl is not installed (./dev deps test)')
class PrincipalCase(unittest.TestCase):
    def start(self, super_users=''):
        folder = self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run(['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-utf8', '-subj', '/CN=ÉMILE', '-addext',
                        'subjectAltName=IP:127.0.0.1', '-keyout', folder / 'key', '-out', folder / 'ca.pem'],
                       check=True, capture_output=True)
        (folder / 'both.pem').write_text((folder / 'key').read_text() + (folder / 'ca.pem').read_text())
        stores = [f'ssl.keystore.location={folder}/both.pem', f'ssl.truststore.location={folder}/ca.pem']
        (folder / 'client').write_text('\n'.join(['security.protocol=SSL', *stores]))
        port, self.tls_port = free_port(), free_port()
        self.ports = {endpoint: free_port() for endpoint in ('http', 'registry', 'console')}
        self.broker = self.enterContext(Broker([
            f'listeners=PLAINTEXT://127.0.0.1:{port},SSL://127.0.0.1:{self.tls_port}', *stores, 'ssl.client.auth=required',
            f'jackdaw.http.listeners=https://127.0.0.1:{self.ports["http"]}',
            f'jackdaw.schema.registry.listeners=https://127.0.0.1:{self.ports["registry"]}',
            f'jackdaw.console.listeners=https://127.0.0.1:{self.ports["console"]}',
            'ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/L', f'super.users=User:ANONYMOUS;{super_users}',
            'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'], port=port))
        self.admin('topic create t')

    def admin(self, words):
        return subprocess.check_output([BIN / 'jackdaw', '-b', f'127.0.0.1:{self.broker.port}', *words.split()], text=True, timeout=60)

    def acl(self, words):
        for resource in ('--topic t', '--cluster'):
            self.admin(f'acl {words} {resource}')

    def get(self, endpoint, path):
        context = ssl.create_default_context(cafile=self.folder / 'ca.pem')
        context.load_cert_chain(self.folder / 'both.pem')
        connection = http.client.HTTPSConnection('127.0.0.1', self.ports[endpoint], context=context, timeout=60)
        self.addCleanup(connection.close)
        connection.request('GET', path)
        response = connection.getresponse()
        return response.status, response.read().decode()

    def assert_access(self, is_allowed):
        topics = subprocess.check_output([BIN / 'jackdaw', '-b', f'127.0.0.1:{self.tls_port}', '--config', self.folder / 'client',
                                          'topic', 'list'], text=True, timeout=60)
        self.assertEqual('t' in topics.split(), is_allowed)
        self.assertEqual(self.get('http', '/metrics')[0], 200 if is_allowed else 403)

    def connect(self):
        context = ssl.create_default_context(cafile=self.folder / 'ca.pem')
        context.load_cert_chain(self.folder / 'both.pem')
        plain = socket.create_connection(('127.0.0.1', self.tls_port), 30)
        return self.enterContext(context.wrap_socket(plain, server_hostname='127.0.0.1'))

    @staticmethod
    def is_served(connection):
        api_versions = struct.pack('>ihhih', 10, 18, 0, 1, -1)
        connection.sendall(api_versions)
        with connection.makefile('rb') as incoming:
            return incoming.read(int.from_bytes(incoming.read(4))) != b''

    def test_only_the_acls_of_the_current_principal_apply(self):
        self.start('User:Émile')
        self.assert_access(False)
        for change, is_allowed in (('add Émile describe', False), ('add émile describe', True), ('add émile describe --deny', False)):
            with self.subTest(change):
                self.acl(change)
                self.assert_access(is_allowed)

    def test_a_deny_for_the_legacy_principal_rejects_the_client_until_it_is_copied(self):
        self.start()
        self.acl('add * describe')
        connection = self.connect()
        self.assertTrue(self.is_served(connection))
        self.admin('acl add Émile describe --deny --topic t')
        wait_until(lambda: not self.is_served(connection), 'the rejection on an open connection')
        self.assertFalse(self.is_served(self.connect()))
        for endpoint, path, expected in ('http', '/metrics', 401), ('registry', '/subjects', 401), ('console', '/api/v1/topics', 503):
            status, body = self.get(endpoint, path)
            self.assertEqual(status, expected, body)
            self.assertIn('legacy principal', body)
        self.broker.said(r'Authentication failed: a DENY ACL names the legacy principal User:Émile \(DESCRIBE on LITERAL TOPIC t\)')
        self.assertIn('Émile', self.admin('acl list --user User:Émile'))
        self.admin('acl add émile describe --deny --topic t')
        self.assertTrue(self.is_served(self.connect()))
        self.acl('add émile describe --deny')
        self.assert_access(False)

    def test_a_super_user_is_not_rejected(self):
        self.start('User:émile')
        self.acl('add Émile describe --deny')
        self.assert_access(True)


if __name__ == '__main__':
    unittest.main()

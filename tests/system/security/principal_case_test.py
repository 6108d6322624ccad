#!/usr/bin/env python3
"""ACLs for a certificate whose principal changes when a mapping rule converts its non-ASCII letters."""
import http.client
import pathlib
import shutil
import ssl
import subprocess
import tempfile
import unittest

from support.broker import BIN, Broker, free_port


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
        port, self.tls_port, self.http_port = free_port(), free_port(), free_port()
        self.broker = self.enterContext(Broker([
            f'listeners=PLAINTEXT://127.0.0.1:{port},SSL://127.0.0.1:{self.tls_port}', *stores, 'ssl.client.auth=required',
            f'jackdaw.http.listeners=https://127.0.0.1:{self.http_port}', 'listener.name.http.ssl.client.auth=required',
            'ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/L', f'super.users=User:ANONYMOUS;{super_users}',
            'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'], port=port))
        self.admin('topic create t')

    def admin(self, words):
        subprocess.check_output([BIN / 'jackdaw', '-b', f'127.0.0.1:{self.broker.port}', *words.split()], timeout=60)

    def acl(self, words):
        for resource in ('--topic t', '--cluster'):
            self.admin(f'acl {words} {resource}')

    def assert_access(self, is_allowed):
        topics = subprocess.check_output([BIN / 'jackdaw', '-b', f'127.0.0.1:{self.tls_port}', '--config', self.folder / 'client',
                                          'topic', 'list'], text=True, timeout=60)
        self.assertEqual('t' in topics.split(), is_allowed)
        context = ssl.create_default_context(cafile=self.folder / 'ca.pem')
        context.load_cert_chain(self.folder / 'both.pem')
        connection = http.client.HTTPSConnection('127.0.0.1', self.http_port, context=context, timeout=60)
        self.addCleanup(connection.close)
        connection.request('GET', '/metrics')
        self.assertEqual(connection.getresponse().status, 200 if is_allowed else 403)

    def test_legacy_acls_apply_until_they_are_removed(self):
        self.start()
        self.assert_access(False)
        for change, is_allowed in (('add Émile describe', True), ('add émile describe', True), ('remove Émile describe', True),
                                   ('add * describe', True), ('add Émile describe --deny', False),
                                   ('remove Émile describe --deny', True), ('add émile describe --deny', False)):
            with self.subTest(change):
                self.acl(change)
                self.assert_access(is_allowed)
        self.assertIn('User:Émile', self.broker.said('Legacy principal in use'))
        self.assertIn('for User:émile do not apply', self.broker.said('Legacy principal in use'))

    def test_legacy_super_user_keeps_its_permissions(self):
        self.start('User:Émile')
        self.assert_access(True)


if __name__ == '__main__':
    unittest.main()

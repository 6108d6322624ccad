#!/usr/bin/env python3
"""A link authenticates with PLAIN, OAUTHBEARER or mTLS, and only with its own credentials. link_security_test has SCRAM."""
import base64
import http.server
import json
import pathlib
import shutil
import subprocess
import tempfile
import threading
import time
import unittest

from support.broker import free_port
from support.links import LinkTest, numbers

SECRET = 'pw-6d41b0e2c9'
PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
BEARER = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required'


class TokenEndpoint(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers['Content-Length']))
        parts = {'alg': 'none'}, {'sub': 'link', 'iat': int(time.time()), 'exp': int(time.time()) + 600}
        token = ''.join(base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip('=') + '.' for part in parts)
        is_valid = self.headers['Authorization'] == 'Basic ' + base64.b64encode(f'link:{SECRET}'.encode()).decode()
        rejection = '401 No\r\n\r\n' + json.dumps({'error_description': f'{SECRET}-wrong has expired'})
        response = '200 OK\r\n\r\n' + json.dumps({'access_token': token, 'expires_in': 600}) if is_valid else rejection
        self.wfile.write(b'HTTP/1.0 ' + response.encode())


@unittest.skipUnless(shutil.which('openssl'), 'openssl is not installed (./dev deps test)')
class Authentication(LinkTest):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-')))
        key, self.certificate, self.keystore = (self.folder / name for name in ('key', 'certificate.pem', 'keystore.pem'))
        subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '2',
                        '-subj', '/CN=broker', '-addext', 'subjectAltName=IP:127.0.0.1', '-keyout', key, '-out', self.certificate],
                       check=True, capture_output=True)
        self.keystore.write_text(key.read_text() + self.certificate.read_text())
        self.trust = f'ssl.truststore.location={self.certificate}'
        # The source would accept the target's own certificate.
        self.target, _ = self.start_secured('SSL')

    def start_secured(self, protocol, *settings):
        """(cluster, the address of its listener with that protocol)"""
        port, address = free_port(), f'127.0.0.1:{free_port()}'
        return self.start(f'listeners=PLAINTEXT://127.0.0.1:{port},{protocol}://{address}', f'ssl.keystore.location={self.keystore}',
                          self.trust, *settings, port=port), address

    def create_link(self, address, *properties):
        path = self.folder / 'client.properties'
        path.write_text('\n'.join(properties))
        return self.target.link_to(address, '--source-config', path, check=False)

    def assert_rejected(self, done, text):
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn(text, done.stderr)
        self.assertNotIn(SECRET, done.stdout + done.stderr + self.target.server_log())

    def assert_mirrors(self, source, done):
        self.assertEqual(done.returncode, 0, done.stderr)
        source.create('orders')
        source.write('orders', numbers(10))
        self.assert_mirrored(source, self.target, 'orders')

    def test_plain(self):
        source, address = self.start_secured('SASL_SSL', 'sasl.enabled.mechanisms=PLAIN',
                                             f'listener.name.sasl_ssl.plain.sasl.jaas.config={PLAIN} user_link="{SECRET}";')
        common = 'security.protocol=SASL_SSL', 'sasl.mechanism=PLAIN', self.trust
        jaas = f'sasl.jaas.config={PLAIN} username="link" password="{SECRET}%s";'
        self.assert_rejected(self.create_link(address, *common, jaas % '-wrong'), 'SASL PLAIN authentication failed')
        self.assert_mirrors(source, self.create_link(address, *common, jaas % ''))

    def test_oauthbearer_with_a_token_endpoint(self):
        issuer = self.enterContext(http.server.ThreadingHTTPServer(('127.0.0.1', 0), TokenEndpoint))
        threading.Thread(target=issuer.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(issuer.shutdown)
        source, address = self.start_secured(
            'SASL_PLAINTEXT', 'sasl.enabled.mechanisms=OAUTHBEARER',
            f'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config={BEARER} unsecuredLoginStringClaim_sub="source";')
        common = ('security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=OAUTHBEARER',
                  f'sasl.oauthbearer.token.endpoint.url=http://127.0.0.1:{issuer.server_port}/token')
        jaas = f'sasl.jaas.config={BEARER} clientId="link" clientSecret="{SECRET}%s";'
        self.assert_rejected(self.create_link(address, *common, jaas % '-wrong'), 'HTTP status 401: [hidden] has expired')
        self.assert_mirrors(source, self.create_link(address, *common, jaas % ''))

    def test_mtls_uses_neither_the_keystore_nor_the_truststore_of_the_broker(self):
        source, address = self.start_secured('SSL', 'ssl.client.auth=required')
        tls, keystore = 'security.protocol=SSL', f'ssl.keystore.location={self.keystore}'
        self.assert_rejected(self.create_link(address, tls, self.trust), 'ssl.keystore.location')
        self.assert_rejected(self.create_link(address, tls, keystore), "cannot verify the source's certificate")
        self.assert_mirrors(source, self.create_link(address, tls, self.trust, keystore))


if __name__ == '__main__':
    unittest.main()

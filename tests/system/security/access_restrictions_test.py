#!/usr/bin/env python3
"""A setting that restricts access is applied, or the node does not start."""
import base64
import json
import pathlib
import subprocess
import tempfile
import time
import unittest
import urllib.error
import urllib.request

from support.broker import Broker, free_port
from support.console import Api
from support.waiting import wait_until


def base64url(data):
    return base64.urlsafe_b64encode(data).rstrip(b'=').decode()


def openssl(*arguments, data=None):
    return subprocess.run(['openssl', *arguments], input=data, check=True, capture_output=True).stdout


def oauth_listener(options):
    return ['listener.name.sasl_plaintext.sasl.enabled.mechanisms=OAUTHBEARER',
            'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config='
            f'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required {options};']


class AccessRestrictions(unittest.TestCase):
    def broker(self, *settings):
        port = free_port()
        broker = Broker([f'listeners=PLAINTEXT://127.0.0.1:{port},SASL_PLAINTEXT://127.0.0.1:{free_port()}', *settings], port=port)
        self.addCleanup(broker.__exit__)
        return broker

    def test_startup_fails_and_names_the_restriction(self):
        for name, settings in (('principal.builder.class', [*oauth_listener(''), 'principal.builder.class=a.B']),
                               ('oauth.introspection.endpoint.uri', oauth_listener('oauth.introspection.endpoint.uri="x"'))):
            status, output = self.broker(*settings).refusal()
            self.assertNotEqual(status, 0)
            self.assertIn(name, output.splitlines()[-1])

    def create_keys(self):
        """Returns the path of the JWKS."""
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.key, keys = folder / 'key.pem', folder / 'keys.json'
        openssl('genrsa', '-out', self.key, '2048')
        modulus = bytes.fromhex(openssl('rsa', '-in', self.key, '-noout', '-modulus').decode().strip().removeprefix('Modulus='))
        keys.write_text(json.dumps({'keys': [{'kty': 'RSA', 'kid': 'k', 'n': base64url(modulus), 'e': 'AQAB'}]}))
        return keys

    def token(self, **claims):
        claims = {'sub': 'alice', 'typ': 'Bearer', 'iss': 'i', 'exp': int(time.time()) + 600, **claims}
        text = '.'.join(base64url(json.dumps(part).encode()) for part in ({'alg': 'RS256', 'kid': 'k'}, claims))
        return f"{text}.{base64url(openssl('dgst', '-sha256', '-sign', self.key, data=text.encode()))}"

    def test_console_session_ends_when_token_rules_change(self):
        def restart(options):
            if broker.process:
                broker.stop()
            for setting in oauth_listener(options):
                broker.arguments += ['--override', setting]
            broker.start()
            wait_until(lambda: console.request('GET', '/session').status == 200, 'the console')

        def sign_in():
            response = console.request('POST', '/session', {'token': token})
            return response.status == 200 and Api(console.port, {'Cookie': response.headers['Set-Cookie'].split(';')[0]})

        options = f'oauth.jwks.endpoint.uri="file://{self.create_keys()}" oauth.valid.issuer.uri="i"'
        console, token = Api(free_port()), self.token(name='bob', aud='kafka')
        broker = self.broker(f'jackdaw.console.listeners=http://127.0.0.1:{console.port}', 'super.users=User:ANONYMOUS',
                             'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer')
        restart(options)
        signed_in = {}
        for added in ('', 'oauth.username.claim="name"', 'oauth.check.audience=true oauth.client.id="kafka"',
                      'oauth.custom.claim.check="@.staff"'):
            session = wait_until(sign_in, 'the keys to load')
            options += f' {added}'
            restart(options)
            signed_in[added] = session.get('/session')['signed_in']
        self.assertEqual([added for added, is_valid in signed_in.items() if is_valid], [''])

    def test_strimzi_options_select_the_principal_and_reject_tokens(self):
        keys, http = self.create_keys(), free_port()
        options = (f'oauth.jwks.endpoint.uri="file://{keys}" oauth.valid.issuer.uri="i" oauth.username.claim="name" '
                   'oauth.custom.claim.check="\'kafka-users\' in @.groups"')
        self.broker(*oauth_listener(options), f'jackdaw.http.listeners=http://127.0.0.1:{http}', 'super.users=User:alice;User:ANONYMOUS',
                    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer').start()

        def status_for(name, group):
            token = self.token(name=name, groups=[group])
            request = urllib.request.Request(f'http://127.0.0.1:{http}/metrics', headers={'Authorization': f'Bearer {token}'})
            try:
                with urllib.request.urlopen(request, timeout=30) as response:
                    return response.status
            except urllib.error.HTTPError as rejected:
                return rejected.code

        deadline = time.monotonic() + 30
        while status_for('alice', 'kafka-users') != 200:  # the keys are loaded in the background
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.1)
        self.assertEqual(status_for('bob', 'kafka-users'), 403)
        self.assertEqual(status_for('alice', 'visitors'), 401)


if __name__ == '__main__':
    unittest.main()

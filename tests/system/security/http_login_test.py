#!/usr/bin/env python3
"""HTTP asks for the login that clients of the broker need: what `jackdaw security init` makes serves metrics to who may see them."""
import base64
import concurrent.futures
import contextlib
import functools
import http.client
import json
import pathlib
import shutil
import ssl
import subprocess
import tempfile
import time
import unittest
import urllib.error
import urllib.request

from support.broker import BIN, Broker, free_port


def basic(user, password):
    return 'Basic ' + base64.b64encode(f'{user}:{password}'.encode()).decode()


def base64url(data):
    return base64.urlsafe_b64encode(data).rstrip(b'=').decode()


class HttpLogin(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix='jackdaw-test-'))
        self.addCleanup(shutil.rmtree, self.folder, ignore_errors=True)
        self.keys = self.folder / 'keys'
        port = free_port()
        made = self.jackdaw('security', 'init', '--directory', self.keys, '--port', str(port))
        self.assertEqual(made.returncode, 0, made.stderr)
        self.port = free_port()
        settings = (self.keys / 'node-1.properties').read_text()
        self.assertIn('jackdaw.http.listeners=https://:9644\n', settings)
        self.issuer = self.folder / 'issuer.pem'
        oauth = 'listener.name.clients.oauthbearer.sasl.oauthbearer.jwks.endpoint.url'
        settings = settings.replace('https://:9644', f'https://localhost:{self.port}')
        settings = settings.replace('SCRAM-SHA-512,PLAIN', 'SCRAM-SHA-512,PLAIN,OAUTHBEARER')
        self.registry = free_port()
        settings = settings.replace('https://:8081', f'https://localhost:{self.registry}')
        settings += f'listener.name.http.ssl.client.auth=requested\n{oauth}=file://{self.public_keys()}\n'
        settings += 'sasl.oauthbearer.expected.audience=kafka\nsasl.oauthbearer.expected.issuer=issuer\n'
        self.console = free_port()
        settings += f'jackdaw.console.listeners=https://localhost:{self.console}\nlistener.name.console.ssl.client.auth=requested\n'
        self.broker = Broker((), properties=settings)
        self.addCleanup(self.broker.__exit__)
        self.broker.launch()
        self.wait_until_ready()

    def jackdaw(self, *arguments):
        return subprocess.run([BIN / 'jackdaw', *arguments], capture_output=True, text=True, timeout=90, check=False)

    def admin(self, *arguments):
        done = self.jackdaw('--config', self.keys / 'admin.properties', *arguments)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def public_keys(self):
        """Of an issuer of tokens, as a JSON web key set."""
        subprocess.run(['openssl', 'genrsa', '-out', self.issuer, '2048'], check=True, capture_output=True)
        modulus = subprocess.run(['openssl', 'rsa', '-in', self.issuer, '-noout', '-modulus'], check=True, capture_output=True,
                                 text=True)
        number = bytes.fromhex(modulus.stdout.strip().removeprefix('Modulus='))
        path = self.folder / 'keys.json'
        path.write_text(json.dumps({'keys': [{'kty': 'RSA', 'kid': 'one', 'alg': 'RS256', 'n': base64url(number), 'e': 'AQAB'}]}))
        return path

    def token(self, user, expires_in_s=600, **more):
        claims = {'sub': user, 'aud': 'kafka', 'iss': 'issuer', 'exp': int(time.time()) + expires_in_s, **more}
        signed = '.'.join(base64url(json.dumps(part).encode()) for part in ({'alg': 'RS256', 'kid': 'one'}, claims))
        signature = subprocess.run(['openssl', 'dgst', '-sha256', '-sign', self.issuer], input=signed.encode(), check=True,
                                   capture_output=True)
        return f'{signed}.{base64url(signature.stdout)}'

    def get(self, path, authorization=None, certificate=None, port=None):
        """(status, headers, text)"""
        context = ssl.create_default_context(cafile=self.keys / 'ca.pem')
        if certificate:
            context.load_cert_chain(self.keys / certificate)
        headers = {'Authorization': authorization} if authorization else {}
        asked = urllib.request.Request(f'https://localhost:{port or self.port}{path}', headers=headers)
        try:
            with urllib.request.urlopen(asked, timeout=30, context=context) as answer:
                return answer.status, answer.headers, answer.read().decode()
        except urllib.error.HTTPError as refused:
            return refused.code, refused.headers, refused.read().decode()

    def wait_until_ready(self):
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline:
            try:
                if self.get('/readyz')[0] == 200:
                    return
            except OSError:
                pass
            time.sleep(0.05)
        self.fail(self.broker.output())

    def test_who_gets_metrics(self):
        self.assertEqual(self.get('/healthz')[0], 200)
        status, headers, _ = self.get('/metrics')
        self.assertEqual((status, headers['WWW-Authenticate'].split()[0]), (401, 'Basic'))
        password = self.admin('user', 'add', 'prometheus').strip().removeprefix('password: ')
        known = basic('prometheus', password)
        with concurrent.futures.ThreadPoolExecutor(150) as fleet:
            told = set(fleet.map(lambda number: self.status_at(f'127.0.1.{number}', known), range(1, 151)))
        self.assertEqual(told, {403}, 'programs that start at once share the check of their password')
        status, _, text = self.get('/metrics', known)
        self.assertEqual(status, 403)
        self.assertIn('jackdaw acl add prometheus DESCRIBE --cluster', text)
        self.admin('acl', 'add', 'prometheus', 'DESCRIBE', '--cluster')
        status, _, text = self.get('/metrics', known)
        self.assertEqual(status, 200, text)
        self.assertIn('kafka_', text)
        self.a_wrong_password_tells_nothing()
        self.a_guesser_who_has_to_wait_learns_nothing(known)
        self.admin('user', 'add', 'prometheus')
        self.assertEqual(self.get('/metrics', known)[0], 401, 'a password that was changed is no longer known')
        with concurrent.futures.ThreadPoolExecutor(4) as programs:
            old = set(programs.map(lambda _: self.get('/metrics', known)[0], range(60)))
        self.assertEqual(old, {401}, 'programs with an old password are no guessers')
        self.other_proofs()
        self.console_accepts_tokens_and_certificates()
        self.assertEqual(self.broker.stop(), 0)
        told = [line for line in self.broker.output().splitlines() if 'Authentication failed: ' in line and '(user=guessed ' in line]
        self.assertEqual(len(told), 1, 'each trouble is told once, then counted')

    def a_wrong_password_tells_nothing(self):
        answers = []
        for user in ('prometheus', 'nobody', 'admin'):
            began = time.monotonic()
            status, _, text = self.get('/metrics', basic(user, 'wrong'))
            self.assertGreaterEqual(time.monotonic() - began, 0.1)
            answers.append((status, text))
        self.assertEqual(set(answers), {(401, answers[0][1])})
        self.broker.said(r'Authentication failed: unknown user or wrong password \(user=nobody client=\S+ listener=HTTP mechanism=Basic\)')
        with concurrent.futures.ThreadPoolExecutor(40) as guessers:
            tried = list(guessers.map(lambda number: self.get('/metrics', basic('guessed', str(number)))[0], range(40)))
        self.assertEqual(set(tried), {401, 429}, tried)

    def status_at(self, address, authorization):
        context = ssl.create_default_context(cafile=self.keys / 'ca.pem')
        other = http.client.HTTPSConnection('localhost', self.port, timeout=30, source_address=(address, 0), context=context)
        with contextlib.closing(other):
            other.request('GET', '/metrics', headers={'Authorization': authorization})
            return other.getresponse().status

    def a_guesser_who_has_to_wait_learns_nothing(self, known):
        from_elsewhere = functools.partial(self.status_at, '127.0.0.2')
        guesses = (basic('prometheus', f'guess {number}') for number in range(1000))
        self.assertIn(429, map(from_elsewhere, guesses))
        # If the wait happens to end just now, the right password gets in, and the next guess is looked at, too.
        self.assertNotEqual((from_elsewhere(known), from_elsewhere(next(guesses))), (200, 429))
        self.assertEqual(self.get('/metrics', known)[0], 200, 'at its own address the password is remembered')

    def console_accepts_tokens_and_certificates(self):
        session = json.loads(self.get('/api/v1/session', certificate='scraper.pem', port=self.console)[2])
        self.assertEqual((session['principal'], session['methods']), ('User:CN=scraper', ['password', 'token', 'certificate']))
        self.assertEqual(self.get('/api/v1/topics', 'Bearer ' + self.token('carol'), port=self.console)[0], 200)
        context = ssl.create_default_context(cafile=self.keys / 'ca.pem')
        browser = urllib.request.build_opener(urllib.request.HTTPSHandler(context=context), urllib.request.HTTPCookieProcessor())
        url, body = f'https://localhost:{self.console}/api/v1/session', json.dumps({'token': self.token('carol', 600)}).encode()
        with browser.open(urllib.request.Request(url, body, {'Content-Type': 'application/json'})) as response:
            self.assertIn('; Secure', response.headers['Set-Cookie'])
        with browser.open(url) as response:
            session = json.load(response)
        self.assertEqual((session['principal'], session['authenticated_by']), ('User:carol', 'token'))
        self.assertLessEqual(session['expires_at_ms'] / 1000, time.time() + 600)

    def other_proofs(self):
        admins = (self.keys / 'admin.properties').read_text().split('password="')[1].split('"')[0]
        self.assertEqual(self.get('/metrics', basic('admin', admins))[0], 200)
        self.assertEqual(self.get('/subjects', port=self.registry)[0], 401)
        self.assertEqual(self.get('/subjects', basic('admin', admins), port=self.registry)[::2], (200, '[]'))
        self.assertEqual(self.get('/metrics', 'Bearer ' + self.token('prometheus', groups=[f'{n:036}' for n in range(900)]))[0], 200)
        self.assertEqual(self.get('/metrics', 'Bearer ' + self.token('prometheus', -600))[0], 401)
        self.assertEqual(self.get('/metrics', 'Bearer ' + self.token('prometheus')[:-8] + 'AAAAAAAA')[0], 401)
        self.assertEqual(self.jackdaw('security', 'certificate', 'scraper', '--directory', self.keys).returncode, 0)
        self.assertEqual(self.get('/metrics', certificate='scraper.pem')[0], 403)
        self.admin('acl', 'add', 'CN=scraper', 'describe', '--cluster')
        self.assertEqual(self.get('/metrics', certificate='scraper.pem')[0], 200)


class KeyFetch(unittest.TestCase):
    def log_of_failed_fetch(self, url):
        port = free_port()
        settings = [f'listeners=PLAINTEXT://127.0.0.1:{port},SASL_PLAINTEXT://127.0.0.1:{free_port()}',
                    'sasl.enabled.mechanisms=OAUTHBEARER', 'sasl.oauthbearer.expected.audience=kafka',
                    'sasl.oauthbearer.expected.issuer=issuer', f'sasl.oauthbearer.jwks.endpoint.url={url}']
        with Broker(settings, port=port) as broker:
            return broker.said('Failed to fetch OAuth signing keys')

    def test_log_omits_the_password_in_the_jwks_url(self):
        closed = free_port()
        log = self.log_of_failed_fetch(f'http://user:p@ssw0rd@127.0.0.1:{closed}/keys')
        self.assertNotIn('ssw0rd', log)
        self.assertIn(f'url=http://***@127.0.0.1:{closed}/keys', log)

    def test_log_omits_a_password_with_an_unencoded_slash(self):
        log = self.log_of_failed_fetch(f'http://127.0.0.1:pa55/w0rd@127.0.0.1:{free_port()}/keys')
        self.assertNotIn('pa55', log)
        self.assertIn('must be encoded as %2F', log)

    def test_log_omits_a_password_in_a_url_without_a_scheme(self):
        self.assertNotIn('pa55', self.log_of_failed_fetch('user:pa55@127.0.0.1/keys'))


if __name__ == '__main__':
    unittest.main()

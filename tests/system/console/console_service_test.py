#!/usr/bin/env python3
"""The console's listener: assets, browser guards, limits and sessions. http_login_test.py covers TLS and bearer tokens."""
import gzip
import pathlib
import re
import signal
import socket
import time
import unittest

from support import api
from support.broker import Broker, free_port
from support.console import MECHANISM, USERS, Api, Consoles
from support.scram import authenticate_with_scram
from support.waiting import wait_until


class Listener(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        settings = ['jackdaw.http.host.names=kafka.example', 'jackdaw.memory.console.bytes=4194304']
        cls.cluster = cls.enterClassContext(Consoles(nodes=1, settings=settings))
        cls.api = cls.cluster.api()

    def assert_error(self, response, status):
        self.assertEqual((response.status, response.body['error_code']), (status, status), response.body)
        self.assertEqual(list(response.body), ['error_code', 'error', 'message'])
        self.assertEqual((response.headers['Cache-Control'], response.headers['X-Content-Type-Options']), ('no-store', 'nosniff'))

    def test_logs_its_url_and_starts_no_worker(self):
        with Broker(['jackdaw.console.listeners=http://127.0.0.1:0']) as broker:
            port = int(re.search(r'Console: http://127.0.0.1:(\d+)/', broker.said('Kafka Server started'))[1])
            session = Api(port).get('/session')
            self.assertEqual((session['authentication_required'], session['principal']), (False, 'User:ANONYMOUS'))
            self.assertNotIn('console\n', [path.read_text() for path in pathlib.Path(f'/proc/{broker.process.pid}').glob('task/*/comm')])
            self.assertEqual(broker.stop(), 0)

    def test_never_shares_a_port(self):
        self.assertEqual(Api(self.cluster.http_ports[1]).request('GET', '/topics').status, 404)
        url = f'http://127.0.0.1:{free_port()}'
        broker = Broker([f'jackdaw.console.listeners={url}', f'jackdaw.http.listeners={url}'])
        self.addCleanup(broker.__exit__)
        self.assertIn('a port that no other listener uses', broker.refusal()[1])

    def test_assets(self):
        for path, content_type in ('/', 'text/html'), ('/vendor/chart.js', 'text/javascript'):
            plain, compressed = self.api.fetch('GET', path), self.api.fetch('GET', path, headers={'Accept-Encoding': 'gzip'})
            self.assertEqual(gzip.decompress(compressed.body), plain.body)
            self.assertEqual(plain.headers.get_content_type(), content_type)
            self.assertIn("require-trusted-types-for 'script'", plain.headers['Content-Security-Policy'])
            self.assertEqual(self.api.fetch('GET', path, headers={'If-None-Match': plain.headers['ETag']}).status, 304)

    def test_compresses_responses(self):
        response = self.api.request('GET', '/openapi.json', headers={'Accept-Encoding': 'gzip'})
        self.assertIn(b'"signIn"', gzip.decompress(response.body))

    def test_host_and_origin(self):
        for host in 'localhost:1', '192.0.2.1', '[2001:db8::1]:80', 'Kafka.example', socket.gethostname():
            self.assertEqual(self.api.request('GET', '/session', headers={'Host': host, 'Origin': f'https://{host}'}).status, 200, host)
        rebound = self.api.request('GET', '/session', headers={'Host': 'other.example'})
        self.assert_error(rebound, 421)
        self.assertIn('jackdaw.http.host.names', rebound.body['message'])
        for origin in 'http://other.example', 'http://127.0.0.1:1', 'null':
            self.assert_error(self.api.request('POST', '/topics', {'topic': 'a'}, {'Origin': origin}), 403)

    def test_all_errors_have_one_shape(self):
        self.assert_error(self.api.fetch('GET', '/missing.js'), 404)
        self.assert_error(self.api.fetch('GET', '/%zz'), 400)
        self.assert_error(self.api.fetch('POST', '/'), 405)
        self.assert_error(self.api.request('OPTIONS', '/topics'), 405)
        self.assert_error(self.api.request('GET', '/topics', headers={'X-Large': 'x' * 66_000}), 431)
        self.assert_error(self.api.request('POST', '/topics', {'topic': 'a'}, {'Content-Type': 'text/plain'}), 415)
        self.assert_error(self.api.request('POST', '/session', b'{'), 400)

    def test_memory_budget(self):
        self.assert_error(self.api.request('POST', '/topics', b' ' * 600_000), 413)
        expands = self.api.request('POST', '/topics', [0] * 150_000)
        self.assert_error(expands, 413)
        self.assertIn('jackdaw.memory.console.bytes', expands.body['message'])

        def upload():
            return self.api.request('POST', '/topics', b' ' * 520_000)
        started = time.monotonic()
        with socket.create_connection(('127.0.0.1', self.api.port)) as slow:
            slow.sendall(b'POST /api/v1/topics HTTP/1.1\r\nHost: localhost\r\nContent-Length: 524288\r\n\r\n' + b' ' * 520_000)
            for _ in range(80):   # each response means that the server has also read a part of the slow body
                self.api.get('/session')
            busy = upload()
            if time.monotonic() < started + 2:   # afterwards, the slow upload is closed instead
                self.assert_error(busy, 429)
                self.assertEqual(busy.headers['Retry-After'], '1')
            self.api.post('/topics', b' ' * 16_000, status=400)
            wait_until(lambda: upload().status != 429)
            self.assertEqual(slow.recv(1), b'')


def sign_in(cluster, user, password=None, node=1):
    response = cluster.api(node, None).request('POST', '/session', {'username': user, 'password': password or USERS[user]})
    return response.status == 200 and response.headers['Set-Cookie'].split(';')[0]


def principal(cluster, cookie, node=1):
    return Api(cluster.console_ports[node], {'Cookie': f'a=b; {cookie}; c=d'}).get('/session')['principal']


class Sessions(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        settings = ['jackdaw.http.allow.anonymous=true', 'delegation.token.secret.key=secret']
        cls.cluster = cls.enterClassContext(Consoles(secured=True, settings=settings))
        cls.anonymous = cls.cluster.api(user=None)

    def principals(self, cookie):
        return {principal(self.cluster, cookie, node) for node in self.cluster.nodes}

    def test_discloses_nothing_before_sign_in(self):
        known = {name: value for name, value in self.anonymous.get('/session').items() if value is not None}
        self.assertEqual(known, {'authentication_required': True, 'signed_in': False, 'methods': ['password']})
        for response in (self.anonymous.request('GET', '/topics'), self.cluster.api(password='wrong').request('GET', '/session'),
                         self.anonymous.request('POST', '/session', {'username': 'alice', 'password': 'wrong'})):
            self.assertEqual((response.status, response.body['error']), (401, 'AUTHENTICATION_REQUIRED'))
            self.assertEqual(response.headers.get_all('WWW-Authenticate'), ['Bearer realm="jackdaw"'])

    def test_rejects_users_of_the_inter_broker_listener(self):
        node = self.cluster.api(user='node', password='node-secret')
        self.assertEqual(Api(self.cluster.http_ports[1], node.headers).fetch('GET', '/metrics').status, 401)
        node.get('/topics', status=401)

    def test_rejects_users_of_a_disabled_mechanism(self):
        with Consoles(nodes=1, secured=True, settings=[f'sasl.enabled.mechanisms={MECHANISM}']) as other:
            other.jackdaw('user', 'add', 'bob', '--password', 'secret', '--mechanism', 'SCRAM-SHA-512')
            other.api(user='bob', password='secret').get('/topics', status=401)

    def test_cookie_attributes(self):
        for headers, secure in ({}, ''), ({'X-Forwarded-Proto': 'https'}, '; Secure'):
            response = self.anonymous.request('POST', '/session', {'username': 'alice', 'password': USERS['alice']}, headers)
            self.assertEqual(response.headers['Set-Cookie'].split('; ', 1)[1], 'Max-Age=28800; HttpOnly; SameSite=Strict' + secure)

    def test_sign_out_revokes_only_that_session(self):
        first, second = (Api(self.anonymous.port, {'Cookie': sign_in(self.cluster, 'alice')}) for _ in range(2))
        first.post('/topics', {'topic': 'denied'}, status=403)
        self.assertIn('=; Max-Age=0;', first.request('DELETE', '/session').headers['Set-Cookie'])
        first.get('/topics', status=401)
        second.get('/topics')

    def test_sign_out_holds_on_all_brokers_after_quorum_loss_and_restart(self):
        first, second, kept = (sign_in(self.cluster, 'alice') for _ in range(3))
        wait_until(lambda: self.principals(first) == {'User:alice'})
        wait_until(lambda: not Api(self.anonymous.port, {'Cookie': first}).delete('/session')['revocation_pending'])
        wait_until(lambda: self.principals(first) == {None})
        self.cluster.kill(2)
        self.cluster.kill(3)
        self.assertTrue(Api(self.anonymous.port, {'Cookie': second}).delete('/session')['revocation_pending'])
        self.assertIsNone(principal(self.cluster, second))
        self.cluster.start(2, 3)
        wait_until(lambda: self.principals(second) == {None})
        self.cluster.kill(1)
        self.cluster.start(1)
        self.assertEqual([self.principals(cookie) for cookie in (first, second, kept)], [{None}, {None}, {'User:alice'}])

    def test_isolated_broker_rejects_sessions_that_may_have_been_revoked(self):
        earlier = [sign_in(self.cluster, 'alice', node=node) for node in (1, 2)]
        try:
            for node in (2, 3):
                self.cluster.brokers[node].process.send_signal(signal.SIGSTOP)
            wait_until(lambda: [principal(self.cluster, cookie) for cookie in earlier] == [None, None])
            self.assertEqual(principal(self.cluster, sign_in(self.cluster, 'alice')), 'User:alice')
        finally:
            for node in (2, 3):
                self.cluster.kill(node)
            self.addCleanup(self.cluster.start, 2, 3)

    def test_quorum_loss_requires_a_new_sign_in(self):
        earlier = Api(self.anonymous.port, {'Cookie': sign_in(self.cluster, 'admin')})
        self.cluster.kill(2)
        self.cluster.kill(3)
        self.addCleanup(self.cluster.start, 2, 3)
        wait_until(lambda: not earlier.get('/session')['signed_in'])
        self.assertIn('Sign in again on this broker', earlier.get('/topics', status=401)['message'])
        self.assertEqual(principal(self.cluster, sign_in(self.cluster, 'admin')), 'User:admin')
        self.assertEqual(self.cluster.api(user='admin').get('/session')['principal'], 'User:admin')

    def test_other_users_cannot_read_secrets(self):
        data = self.cluster.brokers[3].folder / 'data'
        log = data / '__cluster_metadata-0'
        self.assertEqual(log.stat().st_mode & 0o007, 0)
        self.cluster.kill(3)
        existing = [log, *log.glob('*.log'), *data.glob('initial-users')]
        for path in existing:
            path.chmod(0o755 if path.is_dir() else 0o644)   # as 0.2.0 created them
        self.cluster.start(3)
        self.assertEqual({path.stat().st_mode & 0o047 for path in existing if path.exists()}, {0o040})

    def test_tokens_of_a_deleted_user_are_revoked_in_one_step(self):
        client = self.cluster.jackdaw('token', 'create', '--owner', 'carol', '--print-client', 'java', node=1)
        token, hmac = (re.search(f'{key}="(.*?)"', client)[1] for key in ('username', 'password'))
        cookie = wait_until(lambda: sign_in(self.cluster, token, hmac))
        self.cluster.jackdaw('token', 'revoke', '--owner', 'carol', user='alice', status=None)
        self.cluster.jackdaw('user', 'add', 'carol', '--password', 'secret')
        self.cluster.api().delete('/users/carol')
        wait_until(lambda: self.principals(cookie) == {None})

    def test_open_connections_of_a_deleted_user_create_no_tokens_and_close(self):
        def create_token(client):
            return api.errors(api.patiently(lambda: client.ask('create_delegation_token', 2, rejected, renewers=[], max_lifetime_ms=-1)))

        def is_closed(client):
            try:
                self.assertEqual(create_token(client), rejected)   # this broker has not seen the removal yet
            except ConnectionError:
                return True
            return False

        def connect(port):
            client = self.enterContext(api.Connection(port))
            try:
                authenticate_with_scram(client, 'dave', 'secret')
            except api.Refused:   # this broker does not have the credential yet
                return None
            return client

        rejected = {'DELEGATION_TOKEN_REQUEST_NOT_ALLOWED'}
        self.cluster.jackdaw('user', 'add', 'dave', '--password', 'secret')
        clients = [wait_until(lambda port=port: connect(port)) for port in self.cluster.ports.values()]
        self.assertEqual([create_token(client) for client in clients], [set()] * len(clients))
        self.cluster.jackdaw('user', 'remove', 'dave')
        for client in clients:
            wait_until(lambda client=client: is_closed(client))

    def test_ends_with_the_password_and_the_user(self):
        for change in ('add', 'bob', '--password', 'second'), ('remove', 'bob'):
            self.cluster.jackdaw('user', 'add', 'bob', '--password', 'first', '--mechanism', MECHANISM)
            cookie = wait_until(lambda: sign_in(self.cluster, 'bob', 'first'))
            wait_until(lambda cookie=cookie: self.principals(cookie) == {'User:bob'})
            self.cluster.jackdaw('user', *change, '--mechanism', MECHANISM)
            wait_until(lambda cookie=cookie: self.principals(cookie) == {None})
            # A broker cannot revoke a cookie that it cannot verify, and must not claim to have done so.
            self.assertTrue(Api(self.anonymous.port, {'Cookie': cookie}).delete('/session')['revocation_pending'])

    def test_ends_with_its_delegation_token(self):
        client = self.cluster.jackdaw('token', 'create', '--print-client', 'java', user='alice', node=1)
        token, hmac = (re.search(f'{key}="(.*?)"', client)[1] for key in ('username', 'password'))
        cookie = wait_until(lambda: sign_in(self.cluster, token, hmac))
        wait_until(lambda: self.principals(cookie) == {'User:alice'})
        self.cluster.jackdaw('token', 'remove', '--', token, user='alice')
        wait_until(lambda: self.principals(cookie) == {None})

    def test_survives_quorum_loss_and_a_full_restart(self):
        self.cluster.kill(2)
        self.cluster.kill(3)
        cookie = sign_in(self.cluster, 'admin')
        self.cluster.kill(1)
        self.cluster.start(1, 2, 3)
        self.assertEqual(self.principals(cookie), {'User:admin'})

    def test_other_cluster_secret_and_timeout(self):
        def restart_with(setting):
            other.stop(1)
            other.brokers[1].arguments += ['--override', setting]
            other.start(1)
        with Consoles(nodes=1, secured=True) as other:   # has the same cluster ID
            cookie = sign_in(other, 'alice')
            self.assertNotEqual(cookie.split('=')[0], sign_in(self.cluster, 'alice').split('=')[0])
            restart_with('jackdaw.console.session.secret=new')
            self.assertIsNone(principal(other, cookie))
            started, cookie = time.time(), sign_in(other, 'alice')
            restart_with('jackdaw.console.session.timeout.ms=1000')
            wait_until(lambda: principal(other, cookie) is None)
            self.assertGreater(time.time() - started, 0.99)


if __name__ == '__main__':
    unittest.main()

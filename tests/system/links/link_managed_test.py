#!/usr/bin/env python3
"""Links from stand-ins for managed services: old API versions, AWS IAM, SASL extensions and registries with tokens."""
import base64
import contextlib
import hashlib
import hmac
import http.server
import json
import pathlib
import socket
import struct
import tempfile
import threading
import unittest
import urllib.parse

from support.broker import free_port
from link_proxy import Proxy, framed, read_frame
from link_registry import Registry, avro
from support.links import LinkTest, Producer, numbers

KEY_ID, SECRET, SESSION_TOKEN, REGION = 'AKIDEXAMPLE', 'made-up/secret+1', 'made/up+token==', 'eu-west-1'
AWS_KEYS = f'aws.access.key.id={KEY_ID}', f'aws.session.token={SESSION_TOKEN}', f'aws.region={REGION}'
OLD_VERSIONS = {'metadata': 5, 'fetch': 6, 'list_offsets': 2, 'offset_fetch': 3, 'find_coordinator': 1, 'list_groups': 1,
                'describe_configs': 1, 'offset_for_leader_epoch': -1, 'describe_cluster_links': -1, 'api_versions': 1,
                'sasl_authenticate': 0}
UNSUPPORTED_VERSION, INVALID_REQUEST, SASL_AUTHENTICATION_FAILED = 35, 42, 58


def string(text):
    return struct.pack('>h', len(text)) + text.encode()


class Service(Proxy):
    """Supports no version above `versions`; -1 removes an API. If `authenticate` is set, it handles SASL itself: the
    function gets the mechanism and the client's message, and returns the response, or raises PermissionError."""

    def __init__(self, broker_port):
        super().__init__(broker_port)
        self.versions, self.authenticate, self.session_ms, self.sessions = {}, None, 0, 0
        self.on_response['api_versions'] = self.limit_versions

    def limit_versions(self, response):
        for entry in response['api_keys']:
            if entry['api_key'] in self.apis:
                entry['max_version'] = min(entry['max_version'], self.versions.get(self.apis[entry['api_key']].name, 99))
        response['api_keys'] = [entry for entry in response['api_keys'] if entry['max_version'] >= 0]

    def serve(self, client):
        session = {}
        with contextlib.suppress(OSError), client, socket.create_connection(('127.0.0.1', self.broker_port)) as broker:
            with client.makefile('rb') as requests, broker.makefile('rb') as responses:
                while True:
                    request = read_frame(requests)
                    key, version = struct.unpack_from('>hh', request)
                    if (body := self.own_response(session, self.apis[key].name, version, request)) is not None:
                        client.sendall(framed(request[4:8] + body))
                        continue
                    broker.sendall(self.rewrite_request(self.apis[key], version, request))
                    client.sendall(self.rewrite_response(self.apis[key], version, read_frame(responses)))

    def own_response(self, session, name, version, request):
        body = request[10 + max(struct.unpack_from('>h', request, 8)[0], 0):]
        if version > self.versions.get(name, 99):
            if name == 'api_versions':
                return struct.pack('>hi', UNSUPPORTED_VERSION, 0)
            raise ConnectionResetError('unsupported version')
        if name == 'sasl_handshake':
            session['mechanism'] = body[2:].decode()
            return struct.pack('>hi', 0, 1) + string(session['mechanism'])
        if name == 'sasl_authenticate':
            lifetime = struct.pack('>q', self.session_ms) if version else b''
            try:
                message = self.authenticate(session['mechanism'], body[4:].decode())
            except PermissionError as error:
                return struct.pack('>h', SASL_AUTHENTICATION_FAILED) + string(str(error)) + framed(b'') + lifetime
            session['is_authenticated'] = True
            self.sessions += 1
            return struct.pack('>hh', 0, -1) + framed(message) + lifetime
        if self.authenticate and 'is_authenticated' not in session:
            raise ConnectionResetError('not authenticated')
        return None


def verify_aws_iam(mechanism, message):
    """Checks the presigned request as AWS documents it. Like AWS, the error repeats the request."""
    names = 'Action', *('X-Amz-' + name for name in ('Algorithm', 'Credential', 'Date', 'Expires', 'Security-Token', 'SignedHeaders'))
    if mechanism == 'AWS_MSK_IAM':
        fields, host = json.loads(message), '127.0.0.1'
    else:
        url = urllib.parse.urlsplit(base64.urlsafe_b64decode(message.split('\x01')[1].removeprefix('auth=Bearer ') + '==').decode())
        fields = {'host': url.hostname, **{name.lower(): value for name, value in urllib.parse.parse_qsl(url.query)}}
        host = f'kafka.{REGION}.amazonaws.com'
    date = fields['x-amz-date']
    scope = f'{date[:8]}/{REGION}/kafka-cluster/aws4_request'
    values = 'kafka-cluster:Connect', 'AWS4-HMAC-SHA256', f'{KEY_ID}/{scope}', date, '900', SESSION_TOKEN, 'host'
    query = urllib.parse.urlencode(list(zip(names, values)), quote_via=urllib.parse.quote)
    canonical = f'GET\n/\n{query}\nhost:{host}\n\nhost\n{hashlib.sha256().hexdigest()}'
    key = b'AWS4' + SECRET.encode()
    for part in *scope.split('/'), f'AWS4-HMAC-SHA256\n{date}\n{scope}\n{hashlib.sha256(canonical.encode()).hexdigest()}':
        key = hmac.digest(key, part.encode(), 'sha256')
    if (fields['x-amz-signature'], fields['host'], *(fields[name.lower()] for name in names)) != (key.hex(), host, *values):
        raise PermissionError('expected ' + query[query.index('X-Amz-Security-Token'):])
    return b'{"version":"2020_10_22","request-id":"1"}' if mechanism == 'AWS_MSK_IAM' else b''


class TokenRegistry(http.server.ThreadingHTTPServer):
    """An OAuth issuer, and a registry that accepts only `token` and rejects its second request with status 429."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def log_message(self, *_):
            pass

        def respond(self, status, body, headers=''):
            self.wfile.write(f'HTTP/1.0 {status} X\r\n{headers}\r\n{json.dumps(body)}'.encode())

        def do_POST(self):
            self.rfile.read(int(self.headers['Content-Length']))
            if self.headers['Authorization'] != 'Basic ' + base64.b64encode(f'link:{SECRET}'.encode()).decode():
                return self.respond(401, {})
            self.server.issued += 1
            return self.respond(200, {'access_token': self.server.token, 'expires_in': 3600})

        def do_GET(self):
            sent = [self.headers[name] for name in ('Authorization', 'target-sr-cluster', 'Confluent-Identity-Pool-Id')]
            if sent != ['Bearer ' + self.server.token, 'lsrc-1', 'pool-1']:
                return self.respond(401, {'error_code': 401})
            self.server.reads += 1
            if self.server.reads == 2:
                return self.respond(429, {}, 'Retry-After: 1\r\n')
            body = self.server.registry.request(self.path)
            return self.respond(int(str(body['error_code'])[:3]) if isinstance(body, dict) and 'error_code' in body else 200, body)

    def __init__(self, registry):
        super().__init__(('127.0.0.1', 0), self.Handler)
        self.registry, self.token, self.issued, self.reads = registry, 'made-up-token-1', 0, 0
        self.url = f'http://127.0.0.1:{self.server_port}'
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class Managed(LinkTest):
    def setUp(self):
        port, self.remote, self.local = free_port(), Registry(), Registry()
        self.service = self.enterContext(Service(port))
        self.address = f'127.0.0.1:{self.service.port}'
        self.source = self.start(f'advertised.listeners=PLAINTEXT://{self.address}', self.remote.setting, port=port)
        self.target = self.start(self.local.setting)
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-')))
        self.source.create('orders', retention_ms=86_400_000)
        self.source.write('orders', numbers(10))

    def properties(self, *lines):
        (self.folder / 'source.properties').write_text('\n'.join(lines))
        return self.folder / 'source.properties'

    def assert_hidden(self, *outputs):
        text = self.target.server_log() + ''.join(done.stdout + done.stderr for done in outputs)
        for secret in KEY_ID, SECRET, SESSION_TOKEN, urllib.parse.quote(SESSION_TOKEN, ''), 'made-up-token':
            self.assertNotIn(secret, text)

    def test_old_versions(self):
        self.service.versions = OLD_VERSIONS
        self.service.authenticate = lambda _, message: b''
        self.source.restart()   # later batches have a leader epoch that Metadata 5 does not report
        Producer(self.source, 'aborted').transact('orders', numbers(3), is_committed=False)
        self.source.commit('billing', 'orders', 7)
        self.target.link_to(self.address, '--source-config', self.properties(
            'security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=PLAIN',
            'sasl.jaas.config=PlainLoginModule required username="$ConnectionString" password="Endpoint=sb://made-up";'))
        self.assert_mirrored(self.source, self.target, 'orders')
        self.wait_for(self.target, lambda: self.target.committed('billing', 'orders'), 7)
        self.assertEqual(self.target.config('orders', 'retention.ms'), '86400000')
        done = self.target.promote()
        for check in 'no topic IDs', 'no ListGroups version 4', 'no OffsetFetch version 7':
            self.assertIn(check, done.stdout + done.stderr)
        self.assertEqual(self.target.write('orders', numbers(1)), 14)

    def test_missing_apis_are_omissions(self):
        def reject_replicas(request):
            if request['replica_id'] != -1:
                request['topics'][0]['name'] = 'rejected'

        def restore_name(response):
            if response['topics'][0]['name'] == 'rejected':
                response['topics'][0]['name'] = 'orders'
                response['topics'][0]['partitions'][0]['error_code'] = INVALID_REQUEST
        self.service.versions = {**OLD_VERSIONS, 'list_offsets': 1, 'list_groups': -1, 'describe_configs': -1}
        self.service.on_request['list_offsets'], self.service.on_response['list_offsets'] = reject_replicas, restore_name
        producer = Producer(self.source, 'open')
        producer.send('orders', numbers(3))
        self.target.link_to(self.address)
        self.wait_for(self.target, lambda: self.target.bounds('orders'), (0, 13))
        for api in 'DescribeConfigs', 'ListGroups':
            self.wait_for(self.target, lambda api=api: f'does not support {api}' in self.target.link('describe', check=False).stdout)
        self.wait_for(self.target, lambda: 'a transaction is open' in self.target.link(
            'promote', '--no-fence', '--topics', '.*', '--quiet-period', '100ms', check=False).stdout)
        producer.end(True)
        done = self.target.promote()
        self.assertIn('above the high watermark', done.stdout + done.stderr)
        self.assertEqual(self.target.values('orders'), numbers(10) + numbers(3))
        self.assertEqual(self.target.config('orders', 'retention.ms'), '-1')

    def test_aws_iam(self):
        self.service.authenticate, self.service.session_ms = verify_aws_iam, 300
        iam = 'security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=AWS_MSK_IAM'
        done = self.target.link_to(self.address, '--source-config', self.properties(*iam), check=False)
        self.assertIn('AWS IAM requires aws.access.key.id', done.stderr)
        wrong = self.target.link_to(self.address, '--source-config', self.properties(*iam, *AWS_KEYS, 'aws.secret.access.key=wrong'),
                                    check=False)
        self.assertIn('SASL AWS_MSK_IAM authentication failed', wrong.stderr)
        keys = *AWS_KEYS, f'aws.secret.access.key={SECRET}'
        created = self.target.link_to(self.address, '--source-config', self.properties(*iam, *keys))
        self.assert_mirrored(self.source, self.target, 'orders')
        sessions = self.service.sessions
        self.wait_for(self.target, lambda: self.service.sessions > sessions + 2)
        self.target.link('alter', '--source-config', self.properties(iam[0], 'sasl.mechanism=OAUTHBEARER', *keys))
        self.source.write('orders', numbers(10, 20))
        self.assert_mirrored(self.source, self.target, 'orders')
        self.assert_hidden(wrong, created, self.target.link('describe', check=False))

    def test_sasl_extensions(self):
        def verify(_, message):
            if message != 'n,,\x01auth=Bearer made-up-token-1\x01identityPoolId=pool-1\x01logicalCluster=lkc-1\x01\x01':
                raise PermissionError('missing extensions')
            return b''
        self.service.authenticate = verify
        issuer = self.enterContext(TokenRegistry(None))
        self.target.link_to(self.address, '--source-config', self.properties(
            'security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=OAUTHBEARER', f'sasl.oauthbearer.token.endpoint.url={issuer.url}/token',
            f'sasl.jaas.config=OAuthBearerLoginModule required clientId="link" clientSecret="{SECRET}" '
            'extension_logicalCluster="lkc-1" extension_identityPoolId="pool-1";'))
        self.assert_mirrored(self.source, self.target, 'orders')

    def test_registry_tokens_and_rate_limit(self):
        front = self.enterContext(TokenRegistry(self.remote))
        pool = 'bearer.auth.logical.cluster=lsrc-1', 'bearer.auth.identity.pool.id=pool-1'
        self.remote.register('first', avro('First'))
        self.target.run('--registry', self.local.url, 'schema', 'import', '--from', front.url, '--from-config', self.properties(
            'bearer.auth.credentials.source=STATIC_TOKEN', f'bearer.auth.token={front.token}', *pool))
        self.assertEqual(self.local.versions(), self.remote.versions())
        front.reads = 0
        created = self.target.link_to(self.address, '--schema-registry', front.url, '--source-config', self.properties(
            'bearer.auth.credentials.source=OAUTHBEARER', f'bearer.auth.issuer.endpoint.url={front.url}/token',
            'bearer.auth.client.id=link', f'bearer.auth.client.secret={SECRET}', *pool))
        for name in 'Second', 'Third':
            self.remote.register(name, avro(name))
            self.wait_for(self.target, self.local.versions, self.remote.versions())
            front.token += '1'   # revokes the link's token
        self.assertLessEqual(front.issued, 4)   # one for the validation, one for the rounds, and one for each revocation
        self.assert_hidden(created, self.target.link('describe', check=False))


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""HTTP endpoints accept the certificates and passwords that a Kafka client listener accepts, as the same principal."""
import base64
import contextlib
import http.client
import json
import pathlib
import re
import shutil
import socket
import ssl
import struct
import subprocess
import tempfile
import time
import types
import unittest

from support import audit_records
from support.broker import BIN, Broker, free_port
from support.three_nodes import NODES, Jackdaws
from support.waiting import wait_until

PATHS = {'console': '/api/v1/session', 'registry': '/subjects', 'http': '/metrics'}
ISSUERS = {'node': None, 'old': None, 'new': None, 'system': None, 'issuing': 'old', 'alice': 'issuing', 'bob': 'new'}
SHORT_NAMES = 'ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/'


@unittest.skipUnless(shutil.which('openssl'), 'openssl is not installed (./dev deps test)')
class HttpCertificates(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        for name, issuer in ISSUERS.items():
            signer = ['-CA', f'{issuer}.crt', '-CAkey', f'{issuer}.key'] if issuer else []
            subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj',
                            f'/CN={name}', '-addext', 'subjectAltName=IP:127.0.0.1', '-keyout', f'{name}.key', '-out', f'{name}.crt',
                            *signer], cwd=cls.folder, check=True, capture_output=True)
            cls.join(f'{name}.pem', f'{name}.key', f'{name}.crt', *([f'{issuer}.crt'] if issuer else []))

    @classmethod
    def join(cls, target, *sources):
        (cls.folder / target).write_text(''.join((cls.folder / source).read_text() for source in sources))
        return cls.folder / target

    def trust(self, listener, *cas):
        path = self.join(f'{listener}.trust', *(f'{ca}.crt' for ca in cas))
        return f'listener.name.{listener}.ssl.truststore.location={path}'

    def start(self, *settings, protocols='NODES:PLAINTEXT,A:SSL,B:SSL'):
        port, self.ports = free_port(), {endpoint: free_port() for endpoint in PATHS}
        others = ','.join(f'{entry.split(":")[0]}://127.0.0.1:{free_port()}' for entry in protocols.split(','))
        self.broker = self.enterContext(Broker([
            f'listeners=PLAINTEXT://127.0.0.1:{port},{others}', f'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,{protocols}',
            'inter.broker.listener.name=NODES', f'ssl.keystore.location={self.folder}/node.pem', 'ssl.client.auth=required',
            'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'allow.everyone.if.no.acl.found=true',
            f'jackdaw.console.listeners=https://127.0.0.1:{self.ports["console"]}',
            f'jackdaw.schema.registry.listeners=https://127.0.0.1:{self.ports["registry"]}',
            f'jackdaw.http.listeners=https://127.0.0.1:{self.ports["http"]}', *settings],
            port=port, environment={'SSL_CERT_FILE': str(self.folder / 'system.crt')}))

    def admin(self, *words):
        return subprocess.check_output([BIN / 'jackdaw', '-b', f'127.0.0.1:{self.broker.port}', *words], text=True, timeout=60)

    def connect(self, endpoint, certificate=None):
        context = ssl.create_default_context(cafile=self.folder / 'node.crt')
        if certificate:
            context.load_cert_chain(self.folder / f'{certificate}.pem')
        connection = http.client.HTTPSConnection('127.0.0.1', self.ports[endpoint], context=context, timeout=30)
        connection.endpoint = endpoint
        self.addCleanup(connection.close)
        return connection

    def get(self, connection, login=None):
        """(status, body). The status is None if the handshake fails."""
        headers = {'Authorization': 'Basic ' + base64.b64encode(login.encode()).decode()} if login else {}
        deadline = time.monotonic() + 30
        while True:
            try:
                connection.request('GET', PATHS[connection.endpoint], headers=headers)
                response = connection.getresponse()
                status, body = response.status, response.read()
            except (ssl.SSLError, ConnectionResetError, BrokenPipeError):
                return None, b''
            if status != 503 or time.monotonic() > deadline:
                return status, body
            time.sleep(0.05)

    def principal(self, certificate):
        status, body = self.get(self.connect('console', certificate))
        return json.loads(body).get('principal') if status == 200 else None

    def statuses(self, certificate):
        return {self.get(self.connect(endpoint, certificate))[0] for endpoint in PATHS}

    def wait_for_rejection(self, certificate):
        deadline = time.monotonic() + 30
        while self.statuses(certificate) != {None}:
            self.assertLess(time.monotonic(), deadline, 'the certificate is still accepted')
            time.sleep(0.2)

    def test_removed_ca_is_rejected_on_open_connections(self):
        self.start(self.trust('a', 'old', 'new'), f'ssl.truststore.location={self.folder}/old.crt', 'node.id=1',
                   protocols='NODES:PLAINTEXT,A:SSL')
        kept = [self.connect(endpoint, 'alice') for endpoint in PATHS]
        self.assertEqual({self.get(connection)[0] for connection in kept}, {200})
        has_ticket = kept[0].sock.session.has_ticket
        self.admin('config', 'set', 'broker', '1', f'listener.name.a.ssl.truststore.location={self.folder}/new.crt')
        self.wait_for_rejection('alice')
        self.assertEqual({self.get(connection)[0] for connection in kept}, {403})
        self.assertEqual(self.statuses('bob'), {200})
        self.assertFalse(has_ticket)

    def check_client_that_connects_during_a_restart(self, controller_listeners, sends_early):
        def connect():
            """Returns None if the broker rejects the certificate."""
            context = ssl.create_default_context(cafile=self.folder / 'node.crt')
            context.load_cert_chain(self.folder / 'alice.pem')
            plain = self.enterContext(socket.create_connection(('127.0.0.1', port), 30))
            with contextlib.suppress(ssl.SSLError, ConnectionError):
                return self.enterContext(context.wrap_socket(plain, server_hostname='127.0.0.1'))

        def send(client):
            describe_cluster = struct.pack('>ihhihbbb', 13, 60, 0, 1, -1, 0, 0, 0)
            with contextlib.suppress(ssl.SSLError, ConnectionError):
                if client is not None:
                    client.sendall(describe_cluster)
            return client

        def is_served(client):
            with contextlib.suppress(ssl.SSLError, ConnectionError):
                return client is not None and client.recv(4) != b''
            return False

        def is_listening():
            with socket.socket() as probe:
                return probe.connect_ex(('127.0.0.1', port)) == 0

        port = free_port()
        cluster = Jackdaws(['listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,A:SSL', self.trust('a', 'old'),
                            f'ssl.keystore.location={self.folder}/node.pem', 'ssl.client.auth=required'], shape='combined')
        self.broker = cluster.brokers[1]
        self.broker.arguments = [f'{a},A://127.0.0.1:{port}' if a.startswith(('listeners=', 'advertised.listeners=')) else a
                                 for a in self.broker.arguments]
        self.broker.arguments += ['--override', f'controller.listener.names={controller_listeners}']
        self.enterContext(cluster)
        self.assertTrue(is_served(send(connect())))
        self.admin('config', 'set', 'broker', '1', f'listener.name.a.ssl.truststore.location={self.folder}/new.crt')
        for node in NODES:
            cluster.kill(node)
        cluster.launch(1)
        wait_until(is_listening, 'the listener')
        early = send(connect()) if sends_early else connect()
        for node in 2, 3:
            cluster.launch(node)
        cluster.wait_for()
        self.assertEqual((is_served(early if sends_early else send(early)), is_served(send(connect()))), (False, False))

    def test_dynamic_truststore_applies_to_clients_that_connect_during_a_restart(self):
        self.check_client_that_connects_during_a_restart('CONTROLLER', sends_early=True)

    def test_controller_listener_closes_connections_that_only_the_static_truststore_admits(self):
        self.check_client_that_connects_during_a_restart('CONTROLLER,A', sends_early=False)

    def test_dedicated_controller_closes_connections_that_only_the_static_truststore_admits(self):
        def string(text):
            return struct.pack('>h', len(text)) + text.encode()

        def connect():
            with contextlib.suppress(ConnectionRefusedError):
                return socket.create_connection(('127.0.0.1', port), 30)

        port = free_port()
        cluster = Jackdaws(['listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,A:SSL', self.trust('a', 'old'),
                            f'ssl.keystore.location={self.folder}/node.pem', 'ssl.client.auth=required'], shape='apart')
        controller = cluster.controllers[1]
        controller.arguments = [f'{a},A://127.0.0.1:{port}' if a.startswith('listeners=') else a for a in controller.arguments]
        controller.arguments += ['--override', 'controller.listener.names=CONTROLLER,A']
        self.enterContext(cluster)
        # IncrementalAlterConfigs, because `jackdaw config set` accepts only the IDs of brokers.
        request = (struct.pack('>hhihib', 44, 0, 1, -1, 1, 4) + string('101') + struct.pack('>i', 1) +
                   string('listener.name.a.ssl.truststore.location') + b'\0' + string(f'{self.folder}/new.crt') + b'\0')
        with socket.create_connection(('127.0.0.1', cluster.controllers[cluster.controller()].port), 30) as admin:
            admin.sendall(struct.pack('>i', len(request)) + request)
            self.assertEqual(admin.makefile('rb').read(18)[16:], b'\0\0')
        for node in NODES:
            cluster.kill(node)
        controller.launch()
        context = ssl.create_default_context(cafile=self.folder / 'node.crt')
        context.load_cert_chain(self.folder / 'alice.pem')
        plain = self.enterContext(wait_until(connect, 'the listener'))
        with contextlib.suppress(ssl.SSLError, ConnectionError):
            early = self.enterContext(context.wrap_socket(plain, server_hostname='127.0.0.1'))
            for node in 2, 3:
                cluster.controllers[node].launch()
            self.assertEqual(early.recv(1), b'')

    def test_principal_comes_from_the_listeners_that_trust_the_certificate(self):
        self.start(self.trust('a', 'old', 'new'), f'listener.name.a.{SHORT_NAMES}', self.trust('b', 'new'), self.trust('nodes', 'node'),
                   f'listener.name.registry.{SHORT_NAMES}', protocols='NODES:SSL,A:SSL,B:SSL')
        self.assertEqual(self.principal('alice'), 'User:alice')
        self.assertEqual(self.principal('bob'), 'User:CN=bob', 'as on listener B, which uses the unprefixed rules')
        self.assertEqual(self.get(self.connect('registry', 'bob'))[0], 200)
        self.assertEqual(self.statuses('node') | self.statuses('system'), {None})
        self.trust('a', 'new')
        self.wait_for_rejection('alice')

    def test_own_truststore_replaces_the_listeners_trust(self):
        self.start(self.trust('a', 'old', 'node'), f'listener.name.a.{SHORT_NAMES}', self.trust('console', 'old', 'new'),
                   self.trust('b', 'system'))
        self.assertEqual([self.principal(name) for name in ('alice', 'bob', 'node')], ['User:alice', 'User:CN=bob', None])
        self.assertIsNone(self.principal('system'))
        self.assertEqual(self.get(self.connect('registry', 'system'))[0], 200, 'listener B trusts that CA')

    def test_system_cas_are_not_trusted_without_an_mtls_listener(self):
        self.start('listener.name.registry.ssl.client.auth=required', protocols='NODES:PLAINTEXT')
        self.assertEqual(self.statuses('system'), {None})

    def test_client_certificates_require_a_truststore(self):
        for mode in 'required', 'requested':
            broker = Broker([f'listeners=SSL://127.0.0.1:{free_port()}', f'ssl.keystore.location={self.folder}/node.pem',
                             f'ssl.client.auth={mode}'])
            self.addCleanup(broker.__exit__)
            self.assertIn('Missing truststore', broker.refusal()[1])
        self.start('ssl.client.auth=none', 'node.id=1', protocols='NODES:PLAINTEXT,A:SSL')
        change = [BIN / 'jackdaw', '-b', f'127.0.0.1:{self.broker.port}', 'config', 'set', 'broker', '1']
        done = subprocess.run([*change, 'listener.name.a.ssl.client.auth=required'], capture_output=True, text=True, check=False)
        self.assertIn('Missing truststore', done.stderr)

    def test_audit_log_has_trusted_and_untrusted_certificates(self):
        self.start(self.trust('a', 'old'), audit_records.ENABLE, protocols='NODES:PLAINTEXT,A:SSL')
        port = int(re.search(r'A://127.0.0.1:(\d+)', ' '.join(self.broker.arguments))[1])
        self.assertEqual((self.principal('alice'), self.principal('bob')), ('User:CN=alice', None))
        for name in 'alice', 'bob':
            context = ssl.create_default_context(cafile=self.folder / 'node.crt')
            context.load_cert_chain(self.folder / f'{name}.pem')
            self.enterContext(context.wrap_socket(socket.create_connection(('127.0.0.1', port), 30), server_hostname='127.0.0.1'))
        cluster = types.SimpleNamespace(brokers={1: self.broker})
        wait_until(lambda: {(r.service, r.result) for r in audit_records.read(cluster) if r.operation == 'Authenticate'} >=
                   {('console', 'success'), ('http', 'denied'), ('kafka', 'success'), ('kafka', 'denied')}, 'the authentication records')
        audit_records.wait_for(cluster, [('Authenticate', 'User:CN=alice', 'success'), ('Authenticate', 'CN=bob', 'denied')])

    def test_inter_broker_certificate_needs_the_endpoints_own_setting(self):
        settings = [f'ssl.truststore.location={self.join("nodes.trust", "node.crt", "new.crt")}', 'sasl.enabled.mechanisms=SCRAM-SHA-256',
                    'super.users=User:ANONYMOUS;User:CN=node', 'listener.name.http.ssl.client.auth=required']
        protocols = 'NODES:SSL,A:SASL_PLAINTEXT'
        self.start(*settings, protocols=protocols)
        self.assertEqual([self.get(self.connect(endpoint, 'bob'))[0] for endpoint in ('registry', 'http')], [401, 200])
        self.admin('acl', 'add', 'User:CN=bob', 'describe', '--cluster', '--deny')
        self.admin('acl', 'add', '*', 'describe', '--cluster')
        self.assertEqual(self.get(self.connect('http', 'bob'))[0], 403)
        with self.assertRaisesRegex(AssertionError, 'Client certificates would be ignored.*listener.name.registry.ssl.client.auth'):
            self.start(*settings, 'jackdaw.http.allow.anonymous=true', protocols=protocols)

    def test_a_copy_of_the_inter_broker_truststore_admits_no_other_ca(self):
        self.start(f'ssl.truststore.location={self.join("all.trust", "old.crt", "new.crt")}', self.trust('nodes', 'node', 'new'),
                   self.trust('registry', 'node', 'new'), 'sasl.enabled.mechanisms=SCRAM-SHA-256', protocols='NODES:SSL,A:SASL_PLAINTEXT')
        self.assertEqual([self.get(self.connect('registry', name))[0] for name in ('bob', 'alice')], [200, None])
        self.assertIn(b'certificate is not sufficient', self.get(self.connect('http', 'bob'))[1])

    def password_statuses(self, *settings):
        """The registry's and then the metrics' statuses for a client, a node and a SCRAM user."""
        jaas = 'plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required'
        self.start('ssl.client.auth=none', 'sasl.enabled.mechanisms=PLAIN', 'sasl.mechanism.inter.broker.protocol=PLAIN',
                   f'listener.name.nodes.{jaas} username="node" password="n" user_node="n";', f'listener.name.a.{jaas} user_app="a";',
                   *settings, protocols='NODES:SASL_PLAINTEXT,A:SASL_PLAINTEXT')
        scram = 'scraper:' + self.admin('user', 'add', 'scraper').split('password: ')[1].split()[0]
        return [[self.get(self.connect(endpoint), login)[0] for login in ('app:a', 'node:n', scram)] for endpoint in ('registry', 'http')]

    def test_passwords_are_those_of_client_listeners(self):
        self.assertEqual(self.password_statuses(), [[200, 401, 401], [200, 401, 200]])

    def test_endpoint_can_enable_other_mechanisms(self):
        self.assertEqual(self.password_statuses('listener.name.registry.sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512',
                                                'listener.name.http.sasl.enabled.mechanisms=PLAIN'), [[200, 401, 200], [200, 200, 401]])


if __name__ == '__main__':
    unittest.main()

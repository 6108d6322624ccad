#!/usr/bin/env python3
"""The addresses that a node listens on, and the registry that the CLI uses, when the user specifies none.

The tests need the default ports, so they run in a network namespace of their own."""
import contextlib
import http.server
import json
import os
import re
import socket
import subprocess
import sys
import threading
import unittest
import urllib.request

from support import namespaces
from support.broker import BIN, Broker

INSIDE = 'JACKDAW_TEST_OWN_NETWORK'
REGISTRY = 'jackdaw.schema.registry.listeners='
AUTHORIZER = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'
FIRST, SECOND = '127.0.0.1:9092', '127.0.0.1:9192'
REMOTE = '192.0.2.1'   # added to the loopback interface of the namespace
OK, FAILED = 0, 1


def setUpModule():
    if INSIDE not in os.environ:
        raise unittest.SkipTest(namespaces.skip_reason('cannot create a network namespace'))


def get(url):
    with urllib.request.urlopen(url, timeout=30) as response:
        return json.load(response)


class ThirdPartyRegistry(http.server.BaseHTTPRequestHandler):
    """Has no subjects, and reports no cluster ID."""

    def do_GET(self):
        is_known = not self.path.startswith('/v1/')
        self.send_response(200 if is_known else 404)
        self.send_header('Content-Length', '2')
        self.end_headers()
        self.wfile.write(b'[]' if is_known else b'{}')

    def log_message(self, *_):
        pass


class RegistryDiscovery(unittest.TestCase):
    def node(self, bootstrap, *settings, registry='http://127.0.0.1:8081'):
        broker = self.enterContext(Broker([REGISTRY + registry, *settings], port=int(bootstrap.split(':')[1])))
        broker.said('Kafka Server started')
        self.schema = broker.folder / 'order.avsc'
        self.schema.write_text('"int"')
        return broker

    def jackdaw(self, *arguments, status=OK, stdin=''):
        environment = {name: value for name, value in os.environ.items() if not name.startswith(('JACKDAW_', 'KAFKA_'))}
        done = subprocess.run([BIN / 'jackdaw', *arguments], input=stdin, capture_output=True, text=True, timeout=120, check=False,
                              env=environment)
        self.assertEqual(done.returncode, status, f'{arguments}: {done.stdout}{done.stderr}')
        return done.stdout + done.stderr

    def forward(self, address, destination, rewrite=bytes):
        listener = self.enterContext(socket.create_server(address))
        self.addCleanup(listener.shutdown, socket.SHUT_RDWR)

        def copy(source, target):
            with contextlib.suppress(OSError), source:
                while data := source.recv(65536):
                    target.sendall(rewrite(data))
                target.shutdown(socket.SHUT_WR)

        def accept():
            with contextlib.suppress(OSError):
                while True:
                    ends = listener.accept()[0], socket.create_connection(destination)
                    for pair in (ends, ends[::-1]):
                        threading.Thread(target=copy, args=pair, daemon=True).start()

        threading.Thread(target=accept, daemon=True).start()

    def test_commands_reject_the_registry_of_another_cluster(self):
        self.node(FIRST)
        second = self.node(SECOND)
        self.jackdaw('schema', 'register', 'orders-value', self.schema)
        self.jackdaw('-b', SECOND, 'topic', 'create', 'orders')
        config = second.folder / 'client.properties'
        config.write_text(f'bootstrap.servers={SECOND}\n')
        delete = ('schema', 'delete', 'orders-value', '--yes')
        for command in (delete, ('schema', 'list'), ('produce', 'orders', '--value', 'avro', '--schema', 'latest'),
                        ('consume', 'orders', '--until', 'end', '--value-format', 'registry')):
            self.assertRegex(self.jackdaw('-b', SECOND, *command, status=FAILED, stdin='1\n'), 'belongs to .*cluster.* --registry')
        self.assertIn('belongs to', self.jackdaw('--config', config, *delete, status=FAILED))
        second.kill()
        self.assertIn('--registry', self.jackdaw('-b', SECOND, *delete, status=FAILED))
        self.assertEqual(get('http://127.0.0.1:8081/subjects'), ['orders-value'])
        self.assertIn('orders-value', self.jackdaw('-b', SECOND, '--registry', 'http://127.0.0.1:8081', 'schema', 'list'))

    def test_an_optional_registry_of_another_cluster_is_ignored(self):
        self.node(FIRST)
        self.node(SECOND)
        self.jackdaw('schema', 'register', 'orders-value', self.schema)
        for bootstrap in (FIRST, SECOND):
            self.jackdaw('-b', bootstrap, 'topic', 'create', 'orders')
            self.jackdaw('-b', bootstrap, 'produce', 'orders', '--value-format', 'text', stdin='\0\0\0\0\1\x54\n')  # 42 with schema ID 1
        consume = ('consume', 'orders', '--until', 'end', '--value-format', 'auto')
        self.assertEqual(self.jackdaw('-b', FIRST, *consume), '42\n')
        self.assertNotIn('42', self.jackdaw('-b', SECOND, *consume).splitlines())

    def test_the_default_bootstrap_needs_no_broker_but_is_checked_if_it_has_one(self):
        self.node(SECOND)
        self.jackdaw('schema', 'register', 'orders-value', self.schema)
        self.assertEqual(get('http://127.0.0.1:8081/subjects'), ['orders-value'])
        self.node(FIRST)
        self.assertIn('belongs to', self.jackdaw('schema', 'list', status=FAILED))

    def test_ports_bound_by_0_are_reported_and_found_even_if_cluster_ids_are_equal(self):
        same_id = 'jackdaw.cluster.id=5L6g3nShT-eMCtK--X86sw'
        self.node(FIRST, same_id)
        log = self.node(SECOND, same_id, 'jackdaw.http.listeners=http://127.0.0.1:0', registry='http://127.0.0.1:0').output()
        urls = dict(re.findall(r'(Schema registry|Health checks and metrics): (http://\S+)', log))
        self.assertEqual(get(urls['Health checks and metrics'] + '/healthz')['status'], 'up')
        self.jackdaw('-b', SECOND, 'schema', 'register', 'orders-value', self.schema)
        self.assertEqual([get(f'{url}/subjects') for url in (urls['Schema registry'], 'http://127.0.0.1:8081')], [['orders-value'], []])

    def test_the_default_port_needs_no_describe_configs_permission(self):
        broker = self.node(SECOND, AUTHORIZER, 'jackdaw.http.allow.anonymous=true')
        self.assertIn('http://127.0.0.1:8081 has no schemas', self.jackdaw('-b', SECOND, 'schema', 'list'))
        self.assertEqual(broker.stop(), 0)
        self.assertNotIn('Authorization failed', broker.output())

    def test_a_bootstrap_server_that_is_down_is_skipped(self):
        port = SECOND.split(':')[1]
        self.node(SECOND, f'advertised.listeners=PLAINTEXT://localhost:{port}')
        self.assertIn('http://127.0.0.1:8081 has no schemas', self.jackdaw('-b', f'127.0.0.2:{port},127.0.0.1:{port}', 'schema', 'list'))

    def test_only_the_reported_port_is_used(self):
        # As in a container: the CLI can reach neither the advertised address nor the port that the broker reports.
        self.node(SECOND, 'advertised.listeners=PLAINTEXT://127.0.0.1:1', registry='http://127.0.0.2:8085')
        self.forward(('127.0.0.1', 8081), ('127.0.0.2', 8085))
        self.assertRegex(self.jackdaw('-b', SECOND, 'schema', 'list', status=3), r'cannot reach .*127\.0\.0\.1:8085.* --registry')
        self.forward(('127.0.0.1', 8085), ('127.0.0.2', 8085))
        self.jackdaw('-b', SECOND, 'schema', 'register', 'orders-value', self.schema)
        self.assertEqual(get('http://127.0.0.2:8085/subjects'), ['orders-value'])

    def test_a_registry_without_a_cluster_id_is_used_unless_the_cluster_has_its_own(self):
        server = self.enterContext(http.server.ThreadingHTTPServer(('127.0.0.1', 8081), ThirdPartyRegistry))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        self.assertIn(':8081 has no schemas', self.jackdaw('-b', FIRST, 'schema', 'list'))   # no broker
        self.node(FIRST, registry='http://127.0.0.1:8181')
        self.node(SECOND, registry='')
        self.assertIn(':8181 has no schemas', self.jackdaw('-b', FIRST, 'schema', 'list'))
        self.assertIn(':8081 has no schemas', self.jackdaw('-b', SECOND, 'schema', 'list'))
        self.node('127.0.0.1:9292', registry='http://127.0.0.2:8281')   # as a port that is not published
        self.assertIn('cannot reach', self.jackdaw('-b', '127.0.0.1:9292', 'schema', 'list', status=3))

    def test_registry_credentials_need_no_broker_credentials(self):
        settings = [f'listeners=SASL_PLAINTEXT://{SECOND}', 'inter.broker.listener.name=SASL_PLAINTEXT', REGISTRY + 'http://127.0.0.1:8081',
                    'sasl.enabled.mechanisms=SCRAM-SHA-256', 'sasl.mechanism.inter.broker.protocol=SCRAM-SHA-256',
                    'jackdaw.http.allow.anonymous=true']
        broker = Broker(settings, port=9192).launch()
        self.addCleanup(broker.__exit__)
        broker.said('Kafka Server started')
        self.assertIn(':8081 has no schemas', self.jackdaw('-b', f'127.0.0.1:9292,{SECOND}', 'schema', 'list'))

    def test_a_wildcard_listener_finds_its_registry(self):
        self.node(FIRST, 'listeners=PLAINTEXT://:9092')
        self.assertIn(':8081 has no schemas', self.jackdaw('-b', FIRST, 'schema', 'list'))

    def test_containers_with_the_same_cluster_id_are_told_apart(self):
        same_id = 'jackdaw.cluster.id=5L6g3nShT-eMCtK--X86sw'
        self.node(FIRST, same_id)
        self.node(SECOND, same_id, registry='http://127.0.0.2:8081')
        self.jackdaw('schema', 'register', 'orders-value', self.schema)
        self.assertIn('belongs to another cluster', self.jackdaw('-b', SECOND, 'schema', 'delete', 'orders-value', '--yes', status=FAILED))
        self.assertEqual(get('http://127.0.0.1:8081/subjects'), ['orders-value'])

    def test_clusters_with_the_same_id_on_a_remote_host_are_told_apart(self):
        subprocess.run(['ip', 'address', 'replace', f'{REMOTE}/32', 'dev', 'lo'], check=True)
        same_id = 'jackdaw.cluster.id=5L6g3nShT-eMCtK--X86sw'
        self.node(FIRST, same_id, 'listeners=PLAINTEXT://:9092', f'advertised.listeners=PLAINTEXT://{REMOTE}:9092',
                  registry=f'http://{REMOTE}:8081')
        self.node(SECOND, same_id, 'listeners=PLAINTEXT://:9192', f'advertised.listeners=PLAINTEXT://{REMOTE}:9192', registry='')
        self.node('127.0.0.1:9292', same_id, 'listeners=PLAINTEXT://[::]:9292', registry='')
        self.jackdaw('-b', f'{REMOTE}:9092', 'schema', 'register', 'orders-value', self.schema)
        delete = ('schema', 'delete', 'orders-value', '--yes')
        for port in 9192, 9292:
            self.assertIn('belongs to another cluster', self.jackdaw('-b', f'{REMOTE}:{port}', *delete, status=FAILED))
        self.assertIn('orders-value', self.jackdaw('-b', f'{REMOTE}:9092', 'schema', 'list'))

    def test_a_proxy_that_rewrites_broker_addresses_finds_its_registry(self):
        self.node(SECOND)
        self.forward(('127.0.0.1', 9392), ('127.0.0.1', 9192), lambda data: data.replace(b'.1\0\0' + (9192).to_bytes(2, 'big'),
                                                                                        b'.1\0\0' + (9392).to_bytes(2, 'big')))
        self.assertIn(' 9392 ', self.jackdaw('-b', '127.0.0.1:9392', 'cluster', 'describe'))
        self.assertIn(':8081 has no schemas', self.jackdaw('-b', '127.0.0.1:9392', 'schema', 'list'))


class DefaultListener(unittest.TestCase):
    def is_exposed(self, *arguments, **variables):
        broker = Broker(port=9092, environment=variables)
        broker.arguments = ['--override', f'log.dirs={broker.data}', *arguments]
        with broker, socket.socket() as other_interface:
            return other_interface.connect_ex(('127.0.0.2', 9092)) == 0

    def test_client_variables_keep_the_node_on_localhost(self):
        self.assertFalse(self.is_exposed(
            KAFKA_BOOTSTRAP_SERVERS='localhost:9092', KAFKA_GROUP_ID='billing', KAFKA_NUM_PARTITIONS='3', KAFKA_COMPRESSION_TYPE='lz4',
            KAFKA_SSL_TRUSTSTORE_TYPE='PEM', KAFKA_SASL_KERBEROS_SERVICE_NAME='kafka', KAFKA_REQUEST_TIMEOUT_MS='30000',
            KAFKA_SCHEMA_REGISTRY_URL='http://localhost:8081', CLUSTER_ID='5L6g3nShT-eMCtK--X86sw'))

    def test_a_node_that_advertises_localhost_listens_only_there(self):
        self.assertFalse(self.is_exposed(KAFKA_ADVERTISED_LISTENERS='PLAINTEXT://localhost:9092'))

    def test_broker_variables_and_containers_listen_on_all_interfaces(self):
        self.assertTrue(self.is_exposed(KAFKA_NODE_ID='1'))
        self.assertTrue(self.is_exposed(JACKDAW_CONTAINER='1', KAFKA_ADVERTISED_LISTENERS='PLAINTEXT://localhost:9092'))
        self.assertTrue(self.is_exposed(KAFKA_MESSAGE_MAX_BYTES='2000000', CLUSTER_ID='5L6g3nShT-eMCtK--X86sw'))
        for name in 'KAFKA_CFG_MESSAGE_MAX_BYTES', 'KAFKA_ZOOKEEPER_CONNECT', 'KAFKA_ADVERTISED_HOST_NAME':
            self.assertTrue(self.is_exposed(**{name: '2000000'}), name)
        self.assertTrue(self.is_exposed(JACKDAW_CONTAINER='1', KAFKA_BOOTSTRAP_SERVERS='localhost:9092'))


if __name__ == '__main__':
    enter = ['unshare', '-Urn', 'sh', '-ec', 'ip link set lo up; exec "$@"', '-']
    if INSIDE not in os.environ and subprocess.run([*enter, 'true'], capture_output=True, check=False).returncode == 0:
        os.execvpe(enter[0], [*enter, sys.executable, *sys.argv], os.environ | {INSIDE: '1'})
    unittest.main()

"""Three Apache Kafka nodes with TLS, SCRAM and an authorizer, as the source of a cluster link. Needs bench/measure on the path.

Users connect to the SASL_SSL listener. The brokers and the test itself use a plaintext listener, as a super user."""
import contextlib
import hashlib
import os
import pathlib
import subprocess
import tempfile

import apache_kafka
from support import api
import dependencies
from support import three_nodes
from support.broker import free_port
from support.three_nodes import NODES

MECHANISM, MECHANISM_CODE, ITERATIONS = 'SCRAM-SHA-512', 2, 4096
TOPIC, GROUP, CLUSTER, TRANSACTIONAL_ID = 2, 3, 4, 5
READ, WRITE, ALTER, DESCRIBE, DESCRIBE_CONFIGS = 3, 4, 7, 8, 10
LITERAL, PREFIXED, ALLOW = 3, 4, 3
KEYSTORE_PASSWORD = 'keystore-secret'
SMALL_JVM = ('-Xmx384m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC')
TIMEOUT_S = 180
apache_kafka.STARTUP_TIMEOUT_S = 600   # a killed node restarts while both clusters and the clients compete for the CPU


class KRaftNode(apache_kafka.Node):
    def __init__(self, node_id):
        super().__init__(node_id, free_port(), free_port())
        self.secure_port = free_port()
        self.listeners = f'PLAINTEXT://{self.host}:{self.port},SASL_SSL://{self.host}:{self.secure_port}'

    def format(self, cluster_id, voters, settings):
        listeners = f'{self.listeners},CONTROLLER://{self.controller_address}'
        super().format(cluster_id, voters, [
            *settings, f'listeners={listeners}', f'advertised.listeners={listeners}',
            'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT',
            'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'])

    def launch(self):
        self.launch_program([*self.java, *SMALL_JVM, 'kafka.Kafka'])


class ZooKeeperNode(KRaftNode):
    def __init__(self, node_id):
        super().__init__(node_id)
        self.java = [dependencies.java(), '-cp', f'{dependencies.zookeeper_kafka_jars()}/*', '-Dorg.slf4j.simpleLogger.showDateTime=true']

    def format(self, _cluster_id, _voters, settings):
        lines = [*settings, f'broker.id={self.id}', f'log.dirs={self.data}', f'listeners={self.listeners}',
                 'authorizer.class.name=kafka.security.authorizer.AclAuthorizer']
        (self.directory / 'server.properties').write_text('\n'.join(lines) + '\n')


class SecuredKafka(three_nodes.Cluster):
    def __init__(self, has_zookeeper, settings=()):
        self.has_zookeeper, self.settings = has_zookeeper, list(settings)
        self.cleanup = contextlib.ExitStack()

    def __enter__(self):
        with self.cleanup:
            self.directory = pathlib.Path(self.cleanup.enter_context(tempfile.TemporaryDirectory(prefix='jackdaw-test-')))
            self.nodes = {node: (ZooKeeperNode if self.has_zookeeper else KRaftNode)(node) for node in NODES}
            self.ports = {node: self.nodes[node].port for node in NODES}
            for node in self.nodes.values():
                self.cleanup.callback(node.remove)
            settings = [*self.security_settings(), *self.settings, *(self.start_zookeeper() if self.has_zookeeper else [])]
            apache_kafka.start(list(self.nodes.values()), settings)
            self.wait_for()
            self.cleanup = self.cleanup.pop_all()
        return self

    def __exit__(self, *_):
        self.cleanup.close()

    def security_settings(self):
        dependencies.run(['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '2', '-subj', '/CN=kafka', '-addext',
                          'subjectAltName=IP:127.0.0.1', '-keyout', 'key.pem', '-out', 'certificate.pem'], self.directory)
        dependencies.run(['openssl', 'pkcs12', '-export', '-inkey', 'key.pem', '-in', 'certificate.pem', '-out', 'keystore.p12',
                          '-passout', f'pass:{KEYSTORE_PASSWORD}'], self.directory)
        return ['ssl.keystore.type=PKCS12', f'ssl.keystore.location={self.directory}/keystore.p12',
                f'ssl.keystore.password={KEYSTORE_PASSWORD}', f'sasl.enabled.mechanisms={MECHANISM}', 'super.users=User:ANONYMOUS',
                f'listener.name.sasl_ssl.{MECHANISM.lower()}.sasl.jaas.config='
                'org.apache.kafka.common.security.scram.ScramLoginModule required;']

    def start_zookeeper(self):
        port, config = free_port(), self.directory / 'zookeeper.properties'
        config.write_text(f'dataDir={self.directory}/zookeeper\nclientPort={port}\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\n')
        with (self.directory / 'zookeeper.log').open('wb') as log:
            process = self.cleanup.enter_context(subprocess.Popen(
                [*self.nodes[1].java, *SMALL_JVM, 'org.apache.zookeeper.server.ZooKeeperServerMain', config],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log))
        self.cleanup.callback(process.kill)
        return [f'zookeeper.connect=127.0.0.1:{port}', f'zookeeper.connection.timeout.ms={TIMEOUT_S * 1000}']

    def pid(self, node):
        return self.nodes[node].pid

    def kill(self, node):
        super().kill(node)
        self.nodes[node].process.wait()

    def launch(self, node):
        """Waits until the previous process's session has expired: with ZooKeeper, the broker would otherwise exit."""
        self.ask(lambda client: node not in client.metadata()[0] or None, [other for other in NODES if other != node], TIMEOUT_S)
        self.nodes[node].launch()
        self.nodes[node].wait_until_ready()

    def secure_servers(self):
        return ','.join(f'{node.host}:{node.secure_port}' for node in self.nodes.values())

    def administer(self, request, version, **values):
        """Tries each node, because ZooKeeper-based brokers do not forward requests to the controller."""
        def attempt():
            for port in self.ports.values():
                with api.Connection(port) as client:
                    if not api.errors(client.ask(request, version, allowed=['NOT_CONTROLLER'], **values)):
                        return
            raise api.Refused(request, {'NOT_CONTROLLER'}, 'no active controller')
        api.patiently(attempt, TIMEOUT_S)

    def add_user(self, name):
        """Returns the path of the user's client.properties."""
        password, salt = f'{name}-secret', os.urandom(16)
        self.administer('alter_user_scram_credentials', 0, deletions=[], upsertions=[
            {'name': name, 'mechanism': MECHANISM_CODE, 'iterations': ITERATIONS, 'salt': salt,
             'salted_password': hashlib.pbkdf2_hmac('sha512', password.encode(), salt, ITERATIONS)}])
        path = self.directory / f'{name}.properties'
        path.write_text(f'bootstrap.servers={self.secure_servers()}\nsecurity.protocol=SASL_SSL\nsasl.mechanism={MECHANISM}\n'
                        'sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required '
                        f'username="{name}" password="{password}";\n'
                        f'ssl.truststore.type=PEM\nssl.truststore.location={self.directory}/certificate.pem\n')
        return path

    def allow(self, user, resource_type, prefix, *operations):
        """Grants the operations on all resources with the prefix, or on the cluster."""
        name, pattern = ('kafka-cluster', LITERAL) if resource_type == CLUSTER else (prefix, PREFIXED)
        self.administer('create_acls', 2, creations=[
            {'resource_type': resource_type, 'resource_name': name, 'resource_pattern_type': pattern, 'principal': f'User:{user}',
             'host': '*', 'operation': operation, 'permission_type': ALLOW} for operation in operations])

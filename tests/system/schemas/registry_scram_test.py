#!/usr/bin/env python3
"""The schema registry accepts the SCRAM users of a mechanism only if a client listener or the registry itself enables it."""
import http.client
import json
import subprocess
import unittest

from support.broker import BIN, Broker, free_port
from support.console import basic
from support.waiting import wait_until

AUTHORIZER = ('authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users=User:ANONYMOUS')
PLAIN = ('sasl.enabled.mechanisms=PLAIN', 'listener.name.extra.plain.sasl.jaas.config='
         'org.apache.kafka.common.security.plain.PlainLoginModule required user_app="secret";')


class RegistryScram(unittest.TestCase):
    def node(self, *settings, extra=None, port=None):
        """`extra` is the security protocol of a second client listener."""
        port, registry = port or free_port(), free_port()
        if extra:
            settings = (f'listeners=PLAINTEXT://127.0.0.1:{port},EXTRA://127.0.0.1:{free_port()}', *PLAIN,
                        f'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,EXTRA:{extra}', *settings)
        broker = Broker([*AUTHORIZER, f'jackdaw.schema.registry.listeners=http://127.0.0.1:{registry}', *settings], port=port)
        self.addCleanup(broker.__exit__)
        broker.registry = registry
        broker.launch().said('Kafka Server started', timeout_s=60)
        return broker

    def admin(self, broker, *words):
        return subprocess.check_output([BIN / 'jackdaw', '-b', f'127.0.0.1:{broker.port}', *words], text=True, timeout=60,
                                       stderr=subprocess.STDOUT)

    def add_user(self, broker):
        return basic('alice', self.admin(broker, 'user', 'add', 'alice').split('password: ')[1].split()[0])

    def status(self, port, login, path='/subjects', body=None):
        connection = http.client.HTTPConnection('127.0.0.1', port, timeout=30)
        self.addCleanup(connection.close)
        headers = {'Content-Type': 'application/json'} | ({'Authorization': login} if login else {})
        connection.request('POST' if body else 'GET', path, body and json.dumps(body), headers)
        return connection.getresponse().status

    def test_scram_users_get_their_acls_on_the_registry_and_no_access_to_the_console(self):
        console = free_port()
        broker = self.node(f'jackdaw.console.listeners=http://127.0.0.1:{console}',
                           'listener.name.registry.sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512')
        alice = self.add_user(broker)
        self.admin(broker, 'acl', 'add', 'alice', 'write', '--topic', 'orders')
        self.assertEqual([self.status(broker.registry, alice, f'/subjects/{topic}-value/versions', {'schema': '"int"'})
                          for topic in ('orders', 'payments')], [200, 403])
        self.assertEqual([self.status(broker.registry, login) for login in (None, basic('alice', 'wrong'))], [401, 401])
        self.assertEqual(self.status(console, alice, '/api/v1/topics'), 401)

    def test_scram_users_are_rejected_unless_their_mechanism_is_enabled(self):
        for extra, reason in (None, 'the endpoint accepts no passwords'), ('SASL_PLAINTEXT', 'unknown user or wrong password'):
            with self.subTest(extra=extra):
                broker = self.node(extra=extra)
                self.assertEqual(self.status(broker.registry, self.add_user(broker)), 401)
                broker.said(reason)

    def test_a_dedicated_controller_does_not_bypass_the_brokers_authentication(self):
        port = free_port()
        common = ('jackdaw.cluster.id=5L6g3nShT-eMCtK--X86sw', f'controller.quorum.voters=1@127.0.0.1:{port}',
                  'controller.listener.names=CONTROLLER', 'authorizer.class.name=')
        controller = self.node(*common, 'node.id=1', 'process.roles=controller', f'listeners=CONTROLLER://127.0.0.1:{port}', port=port)
        self.wait_for_status(200, None, controller, self.node(*common, 'node.id=2', 'process.roles=broker'))
        self.wait_for_status(401, None, controller, self.node(*common, 'node.id=3', 'process.roles=broker', extra='SASL_PLAINTEXT'))

    def wait_for_status(self, status, login, *nodes):
        wait_until(lambda: all(self.status(node.registry, login) == status for node in nodes), f'status {status}')


if __name__ == '__main__':
    unittest.main()

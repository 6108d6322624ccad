#!/usr/bin/env python3
"""`jackdaw dev --listener`, with the manual's examples."""
import re
import shlex
import socket
import unittest

from support.broker import ROOT, free_port
from dev_case import JACKDAW, Case, http_get

AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'


class Listeners(Case):
    def start_example(self, title, *more):
        """Runs the manual's commands under this bold title, on free ports."""
        manual = (ROOT / 'docs/testing-with-jackdaw.md').read_text().replace('\\\n', '').replace(':9192', '')
        *preparations, command = re.search(rf'(?s)\*\*{title}\.\*\*.*?\n\n(.*?)\n\n', manual)[1].splitlines()
        for preparation in preparations:
            self.call(*shlex.split(preparation))
        cluster = self.start(*shlex.split(command.partition(' -- ')[0])[2:], '--topic', 'orders', *more)[1]
        return cluster, cluster['listeners'][0]['bootstrap_servers']

    def client(self, servers, properties, *arguments, **options):
        (self.folder / 'client').write_text(f'bootstrap.servers={servers}\n{properties}')
        return self.call(JACKDAW, '--config', './client', '--timeout', '20s', *arguments, **options)

    def test_sasl_with_acls(self):
        cluster, servers = self.start_example('SASL', '--override', f'authorizer.class.name={AUTHORIZER}',
                                              '--override', 'super.users=User:ANONYMOUS')
        login = 'security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n' \
                'sasl.jaas.config=PlainLoginModule required username=app password='
        self.assertIn('AUTHORIZATION', self.client(servers, login + 'secret;', 'produce', 'orders', text='no\n', status=2).stderr)
        self.call(JACKDAW, '-b', cluster['bootstrap_servers'], 'acl', 'add', 'app', 'produce', '--topic', 'orders')
        self.assertIn('uthentication', self.client(servers, login + 'wrong;', 'produce', 'orders', text='no\n', status=2).stderr)
        self.client(servers, login + 'secret;', 'produce', 'orders', text='yes\n')
        self.assert_records(cluster['bootstrap_servers'], ['yes'])
        self.assertEqual(http_get(cluster['schema_registry_url'] + '/subjects'), '[]')

    def test_acls_apply_to_anonymous_http(self):
        _, cluster = self.start('--override', f'authorizer.class.name={AUTHORIZER}', '--override', 'allow.everyone.if.no.acl.found=true')
        (self.folder / 'order.avsc').write_text('"string"')
        register = JACKDAW, '--registry', cluster['schema_registry_url'], 'schema', 'register'
        self.call(JACKDAW, '-b', cluster['bootstrap_servers'], 'acl', 'add', 'app', 'produce', '--topic', 'secret')
        self.call(*register, 'orders-value', 'order.avsc')
        self.call(*register, 'secret-value', 'order.avsc', status=1)
        self.assertNotIn('secret-value', http_get(cluster['schema_registry_url'] + '/subjects'))

    def test_tls_survives_a_killed_node(self):
        cluster, servers = self.start_example('TLS', '--nodes', 3)
        self.dev('kill', 1)
        self.assertEqual(self.status()['listeners'], [{'listener': 'SSL', 'protocol': 'SSL', 'bootstrap_servers': servers}])
        self.client(servers, 'security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location=tls/ca.pem',
                    'produce', 'orders', text='hello\n')
        self.assert_records(cluster['bootstrap_servers'], ['hello'])

    def test_only_a_host_name_binds_all_interfaces(self):
        cluster, servers = self.start_example('Containers', '--listener', 'local://127.0.0.3', '--listener', 'LOGIN://localhost',
                                              '--override', 'listener.security.protocol.map=login:SASL_PLAINTEXT',
                                              '--override', 'sasl.enabled.mechanisms=SCRAM-SHA-512')
        self.assertEqual([each['protocol'] for each in cluster['listeners']], ['PLAINTEXT', 'PLAINTEXT', 'SASL_PLAINTEXT'])
        addresses = [cluster['bootstrap_servers'], *(each['bootstrap_servers'] for each in cluster['listeners'])]
        for address, is_open in zip(addresses, (False, True, False, False), strict=True):
            with socket.socket() as client:
                self.assertEqual(client.connect_ex(('127.0.0.2', int(address.rpartition(':')[2]))) == 0, is_open, address)
        self.assertRegex(servers, r'^host\.docker\.internal:\d+$')
        self.assertIn('127.0.0.3', self.call(JACKDAW, '-b', addresses[2], 'cluster', 'describe').stdout)

    def test_the_command_gets_the_addresses(self):
        port = free_port(beside=(2,))
        done = self.dev('--nodes', 2, '--listener', f'docker://localhost:{port}', '--', 'printenv', 'JACKDAW_LISTENER_DOCKER')
        self.assertEqual(done.stdout, f'localhost:{port},localhost:{port + 2}\n')


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Three nodes that speak TLS with each other, and log in: clients do what the ACLs allow them, also while a node is gone."""
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from support.broker import BIN
from support.three_nodes import NODES, Jackdaws, are_all_up, wait_until_each

PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'


def settings(folder):
    return (
        'listener.security.protocol.map=PLAINTEXT:SASL_SSL,CONTROLLER:SSL',
        f'ssl.keystore.location={folder}/node.pem', f'ssl.truststore.location={folder}/certificate.pem',
        'ssl.truststore.type=PEM', 'listener.name.controller.ssl.client.auth=required',
        'listener.name.controller.ssl.principal.mapping.rules=RULE:^CN=([^,]+).*$/$1/,DEFAULT',
        'listener.name.plaintext.sasl.enabled.mechanisms=PLAIN', 'sasl.mechanism.inter.broker.protocol=PLAIN',
        f'listener.name.plaintext.plain.sasl.jaas.config={PLAIN} username="node" password="n" user_node="n" user_admin="a" user_alice="b";',
        'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users=User:node;User:admin')


@unittest.skipUnless(shutil.which('openssl'), 'openssl is not installed (./dev deps test)')
class SecuredCluster(unittest.TestCase):
    def jackdaw(self, user, password, *arguments, text='', servers=None):
        properties = self.folder / f'{user}.properties'
        properties.write_text(f'security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nssl.truststore.location={self.folder}/certificate.pem\n'
                              f'sasl.jaas.config={PLAIN} username="{user}" password="{password}";\n')
        return subprocess.run([BIN / 'jackdaw', '-b', servers or self.cluster.servers(), '--config', properties, *arguments], input=text,
                              capture_output=True, text=True, timeout=90, check=False)

    def wait_for(self, topic=None):
        """Until each node knows that all of them are in service."""
        wait_until_each(self.cluster.servers().split(','), lambda server: self.jackdaw(
            'admin', 'a', '-o', 'json', 'cluster', 'brokers', servers=server), are_all_up)

    def test_nodes_and_clients(self):
        with tempfile.TemporaryDirectory() as made:
            self.folder = pathlib.Path(made)
            subprocess.run(['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '2', '-subj', '/CN=node', '-addext',
                            'subjectAltName=IP:127.0.0.1', '-keyout', self.folder / 'key.pem', '-out', self.folder / 'certificate.pem'],
                           check=True, capture_output=True)
            (self.folder / 'node.pem').write_text((self.folder / 'key.pem').read_text() + (self.folder / 'certificate.pem').read_text())
            self.cluster = Jackdaws(settings(self.folder))
            self.cluster.wait_for = self.wait_for   # the cluster's own speaks without TLS
            with self.cluster:
                self.clients()

    def clients(self):
        made = self.jackdaw('admin', 'a', 'topic', 'create', 'orders', '-p', '3', '-r', '3')
        self.assertEqual(made.returncode, 0, made.stderr + ''.join(self.cluster.output(node)[-2000:] for node in NODES))
        added = self.jackdaw('admin', 'a', 'user', 'add', 'bob', '--print-client', 'java')
        self.assertIn(f'bootstrap.servers={self.cluster.servers()}\n', added.stdout, added.stderr)
        refused = self.jackdaw('alice', 'b', 'produce', 'orders', text='no\n')
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn('is not authorized to write orders', self.jackdaw('admin', 'a', 'acl', 'explain', 'alice', 'write', 'orders').stdout)
        for role in ('consume', 'produce'):
            added = self.jackdaw('admin', 'a', 'acl', 'add', 'alice', role, '--topic', 'orders')
            self.assertEqual(added.returncode, 0, added.stderr)
        wait_until_each(self.cluster.servers().split(','), lambda server: self.jackdaw(
            'admin', 'a', 'acl', 'explain', 'alice', 'write', 'orders', servers=server),
            lambda said: 'is authorized to write orders' in said.stdout)
        self.cluster.kill(NODES[-1])
        lines = [str(number) for number in range(300)]
        written = self.jackdaw('alice', 'b', 'produce', 'orders', text='\n'.join(lines) + '\n')
        self.assertEqual(written.returncode, 0, written.stderr)
        read = self.jackdaw('alice', 'b', 'consume', 'orders', '--from', 'beginning', '--count', '300', '--format', '%v\\n')
        self.assertEqual(sorted(read.stdout.split()), sorted(lines), read.stderr)
        self.assertNotIn('orders', self.jackdaw('alice', 'wrong', 'topic', 'list').stdout)


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""A dedicated controller restarts with static and stored dynamic TLS configs of which only one is current."""
import contextlib
import http.client
import pathlib
import shutil
import socket
import ssl
import struct
import subprocess
import tempfile
import unittest

from support.broker import free_port
from support.three_nodes import CONTROLLERS_FROM, NODES, Jackdaws
from support.waiting import wait_until

KEYSTORE, TRUSTSTORE = (f'listener.name.controller.ssl.{store}.location' for store in ('keystore', 'truststore'))
API_VERSIONS = struct.pack('>hhih', 18, 0, 1, -1)
DESCRIBE_CLUSTER = struct.pack('>hhihbbb', 60, 0, 1, -1, 0, 0, 0)
DESCRIBE_QUORUM = struct.pack('>hhihbbb18sbibbb', 55, 0, 1, -1, 0, 2, 19, b'__cluster_metadata', 2, 0, 0, 0, 0)
DESCRIBE_ACLS = struct.pack('>hhihbhbhhbb', 29, 1, 1, -1, 1, -1, 1, -1, -1, 1, 1)


def string(text):
    return struct.pack('>h', len(text)) + text.encode()


@unittest.skipUnless(shutil.which('openssl'), 'openssl is not installed (./dev deps test)')
class ControllerTls(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, signer in ('old', []), ('new', []), ('renewed', ['-CA', 'old.crt', '-CAkey', 'old.key']):
            subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj',
                            f'/CN={name}', '-addext', 'subjectAltName=IP:127.0.0.1', '-keyout', f'{name}.key', '-out', f'{name}.crt',
                            '-addext', 'keyUsage=digitalSignature,keyCertSign', *signer], cwd=self.folder, check=True, capture_output=True)
            (self.folder / f'{name}.pem').write_text(self.read(f'{name}.key') + self.read(f'{name}.crt'))
        (self.folder / 'both.crt').write_text(self.read('old.crt') + self.read('new.crt'))
        cluster = Jackdaws(['listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SSL', 'ssl.client.auth=required',
                            f'ssl.keystore.location={self.folder}/old.pem', f'ssl.truststore.location={self.folder}/both.crt'],
                           shape='apart')
        self.addCleanup(cluster.__exit__)
        self.controllers, self.http_port = cluster.controllers, free_port()
        self.controllers[1].arguments = [f'{a}https://127.0.0.1:{self.http_port}' if a == 'jackdaw.http.listeners=' else a
                                         for a in self.controllers[1].arguments]
        for controller in self.controllers.values():
            controller.launch()

    def read(self, name):
        return (self.folder / name).read_text()

    def context(self, certificate='new'):
        context = ssl.create_default_context(cafile=self.folder / 'both.crt')
        if certificate:
            context.load_cert_chain(self.folder / f'{certificate}.pem')
        return context

    def connect(self, node, certificate='new'):
        with socket.create_connection(('127.0.0.1', self.controllers[node].port), 10) as plain:
            return self.context(certificate).wrap_socket(plain, server_hostname='127.0.0.1')

    def send(self, node, request, certificate='new'):
        """The response, or no bytes if the connection fails."""
        with contextlib.suppress(OSError), self.connect(node, certificate) as client, client.makefile('rb') as responses:
            client.sendall(struct.pack('>i', len(request)) + request)
            return responses.read(int.from_bytes(responses.read(4), 'big'))
        return b''

    def presents(self, node, certificate):
        with contextlib.suppress(OSError), self.connect(node) as client:
            return client.getpeercert(True) == ssl.PEM_cert_to_DER_cert(self.read(f'{certificate}.crt'))
        return False

    def metrics(self):
        connection = http.client.HTTPSConnection('127.0.0.1', self.http_port, context=self.context(), timeout=10)
        with contextlib.suppress(OSError), contextlib.closing(connection):
            connection.request('GET', '/metrics')
            response = connection.getresponse()
            return response.status, response.read()
        return None, b''

    def set_config(self, resource, key, value):
        request = (struct.pack('>hhihib', 44, 0, 1, -1, 1, 4) + string(resource) + struct.pack('>i', 1) +
                   string(key) + b'\0' + string(value) + b'\0')
        wait_until(lambda: any(self.send(node, request)[12:14] == b'\0\0' for node in NODES), f'the quorum to commit {key}')

    def rotate_ca(self, running):
        for node in NODES:
            self.set_config(str(CONTROLLERS_FROM + node), KEYSTORE, f'{self.folder}/new.pem')
        wait_until(lambda: all(self.presents(node, 'new') for node in running), 'the new keystores')
        for node in NODES:
            self.set_config(str(CONTROLLERS_FROM + node), TRUSTSTORE, f'{self.folder}/new.crt')
        wait_until(lambda: not any(self.send(node, API_VERSIONS, 'old') for node in running), 'the new truststores')

    def stop_all(self):
        self.controllers[1].stop()
        for node in 2, 3:
            self.controllers[node].kill()

    def test_outdated_static_configs_serve_only_the_quorum(self):
        self.rotate_ca(NODES)
        self.stop_all()
        self.controllers[1].launch()
        status, _ = wait_until(lambda: (response := self.metrics()) and b'may be stale' in response[1] and response, 'status 503')
        self.assertEqual(status, 503)
        self.assertTrue(self.send(1, DESCRIBE_CLUSTER))
        self.assertIn(b'__cluster_metadata', self.send(1, DESCRIBE_QUORUM))
        self.assertFalse(self.send(1, DESCRIBE_ACLS))
        self.controllers[2].launch()
        wait_until(lambda: self.metrics()[0] == 200 and self.send(1, DESCRIBE_ACLS), 'the node to catch up')
        self.assertFalse(self.send(1, API_VERSIONS, 'old'))

    def assert_rejected_until_caught_up(self, certificate):
        """Node 1 has the old keystore in its static configs and the new one in its stored configs."""
        def presents_while_rejecting(keystore):
            self.assertFalse(self.send(1, API_VERSIONS, certificate))
            return self.presents(1, keystore)

        self.controllers[1].launch()
        for keystore in 'new', 'old':
            wait_until(lambda k=keystore: presents_while_rejecting(k), f'the {keystore} keystore')
        self.assertFalse(self.send(1, API_VERSIONS, certificate))
        self.assertTrue(self.send(1, API_VERSIONS))

    def test_removed_ca_is_never_trusted_after_a_restart(self):
        self.rotate_ca(NODES)
        for controller in self.controllers.values():
            controller.kill()
        self.assert_rejected_until_caught_up('old')
        node = self.controllers[1]
        path = node.data / 'tls-restrictions'
        node.said(f'TLS restrictions apply .* delete {path}')
        node.kill()
        path.write_text(path.read_text()[:-4])
        status, output = node.refusal()
        self.assertNotEqual(status, 0)
        self.assertIn(f'Corrupt TLS restrictions file: {path}', output)
        path.unlink()
        node.launch()
        self.controllers[2].launch()
        wait_until(path.exists, 'the node to record the removed CA again')
        self.set_config(str(CONTROLLERS_FROM + 1), TRUSTSTORE, f'{self.folder}/both.crt')
        wait_until(lambda: 'removed-ca' not in path.read_text(), 'the node to lift the restriction')

    def test_client_authentication_stays_required_after_a_restart(self):
        self.set_config(str(CONTROLLERS_FROM + 1), 'listener.name.controller.ssl.client.auth', 'required')
        self.set_config(str(CONTROLLERS_FROM + 1), KEYSTORE, f'{self.folder}/new.pem')
        wait_until(lambda: self.presents(1, 'new'), 'the new keystore')
        self.stop_all()
        self.controllers[1].arguments += ['--override', 'ssl.client.auth=none']
        self.assert_rejected_until_caught_up(None)

    def test_ca_removed_while_the_node_was_down_is_not_trusted(self):
        node = self.controllers[1]
        self.set_config(str(CONTROLLERS_FROM + 1), TRUSTSTORE, f'{self.folder}/both.crt')
        self.set_config(str(CONTROLLERS_FROM + 1), KEYSTORE, f'{self.folder}/new.pem')
        wait_until(lambda: self.presents(1, 'new'), 'the new keystore')
        node.stop()
        self.rotate_ca((2, 3))
        for other in 2, 3:
            self.controllers[other].kill()
        node.arguments += ['--override', f'ssl.truststore.location={self.folder}/new.crt']
        self.assert_rejected_until_caught_up('old')

    def test_rejoins_after_it_missed_a_rotation_and_waited_for_the_quorum(self):
        self.set_config(str(CONTROLLERS_FROM + 1), KEYSTORE, f'{self.folder}/renewed.pem')
        wait_until(lambda: self.presents(1, 'renewed'), 'the renewed keystore')
        self.controllers[1].stop()
        self.rotate_ca((2, 3))
        for node in 2, 3:
            self.controllers[node].kill()
        for controller in self.controllers.values():
            controller.arguments += ['--override', f'ssl.keystore.location={self.folder}/new.pem',
                                     '--override', f'ssl.truststore.location={self.folder}/new.crt']
        self.controllers[1].launch()
        wait_until(lambda: self.presents(1, 'renewed'), 'the stored keystore')
        self.controllers[2].launch()
        self.set_config('', 'log.retention.ms', '86400000')
        wait_until(lambda: self.send(1, DESCRIBE_ACLS), 'the node to catch up')
        self.assertTrue(self.presents(1, 'new'))


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""The first start of a cluster that was converted from Kafka."""
import json
import os
import random
import shutil
import socket
import struct
import subprocess
import time
import unittest
import urllib.error
import urllib.request

from support import api, kafka
from support.broker import free_port
from support.migration import PORT, KafkaCluster

TOPIC, BROKER = 2, 4


def compact(*texts):
    return b''.join(bytes([len(text) + 1]) + text.encode() for text in texts)


def config_record(resource_type, name, key, value):
    return bytes([1, 4, 0, resource_type]) + compact(name, key, value) + b'\0'


def cluster_action_record(principal):
    return bytes([1, 18, 0]) + b'a' * 16 + b'\4' + compact('kafka-cluster') + b'\3' + compact(principal, '*') + bytes([9, 3, 0])


def append_metadata(node, *records, epoch=100):
    """Appends to Kafka's metadata log, as if this node alone had heard from a later leader."""
    segment = max(node.data.glob('*/__cluster_metadata-0/*.log'))
    data, at, end = segment.read_bytes(), 0, 0
    while at < len(data):
        base, size = struct.unpack_from('>qi', data, at)
        end, at = base + struct.unpack_from('>i', data, at + 23)[0] + 1, at + 12 + size
    batch = kafka.record_batch(records)
    segment.write_bytes(data + struct.pack('>qii', end, len(batch) - 12, epoch) + batch[16:])


def configure(node, *lines):
    node.config.write_text(node.config.read_text() + '\n'.join((*lines, '')))


def ask(node, name, version, **values):
    def attempt():
        with api.Connection(node.port) as client:
            return client.ask(name, version, **values)
    return api.patiently(attempt)


def retention_of(node):
    resource = {'resource_type': TOPIC, 'resource_name': 'codecs', 'configuration_keys': ['retention.bytes']}
    return ask(node, 'describe_configs', 4, resources=[resource])['results'][0]['configs'][0]['value']


def health(port, path):
    try:
        response = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f'http://127.0.0.1:{port}{path}', timeout=30)
    except urllib.error.HTTPError as error:
        response = error
    with response:
        return response.status, json.load(response)['message']


def make_keystore(path):
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=node',
                    '-addext', 'subjectAltName=IP:127.0.0.1', '-keyout', path, '-out', path.with_suffix('.crt')],
                   check=True, capture_output=True)
    path.write_text(path.read_text() + path.with_suffix('.crt').read_text())
    return path


class FirstStart(unittest.TestCase):
    def check_offsets(self, cluster):
        for group, expected in cluster.seen['group_offsets'].items():
            topics = ask(cluster.brokers[-1], 'offset_fetch', 7, group_id=group, topics=None)['topics']
            found = {f"{t['name']}-{p['partition_index']}": p['committed_offset'] for t in topics for p in t['partitions']}
            self.assertEqual(found, {partition: commit[0] for partition, commit in expected.items()})

    def test_waits_for_an_unconverted_node_and_takes_its_longer_log(self):
        with KafkaCluster('split') as cluster, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
            controller, early, late = cluster.nodes
            port = free_port()
            configure(early, f'jackdaw.http.listeners=http://127.0.0.1:{port}')
            systemd.bind(str(cluster.folder / 'notify'))
            systemd.settimeout(30)
            controller.environment['NOTIFY_SOCKET'] = systemd.getsockname()
            before = early.files()
            for node in (controller, early):
                node.storage('import-kafka', '--execute')
                node.launch()
            while (line := systemd.recv(1000)) != b'STATUS=Kafka import: no report from node 3':
                self.assertNotIn(b'READY', line)
            systemd.close()
            self.assertIn('import-kafka', late.refusal()[1])
            for node in (controller, early):
                node.said('Kafka import waiting: no report from node 3.*import-kafka')
            self.assertEqual(health(port, '/healthz')[0], 200)
            self.assertEqual(health(port, '/readyz'), (503, 'Kafka import: no report from node 3. See the server log for details.'))
            self.assertRaises(ConnectionRefusedError, early.client)
            early.storage('import-kafka', '--execute', succeeds=False)
            self.assertEqual(early.stop(), 0)
            self.assertLessEqual(before.items(), early.files().items())

            late.storage('import-kafka', '--execute')
            append_metadata(late, config_record(TOPIC, 'codecs', 'retention.bytes', '987654321'))
            self.assertRegex(late.refusal()[1], 'Kafka import failed: .*import-kafka')
            configure(late, 'jackdaw.import.kafka.enable=true')
            cluster.start()
            self.assertEqual(retention_of(early), '987654321')
            self.check_offsets(cluster)

    def test_checks_the_configuration_and_user_of_the_server(self):
        with KafkaCluster('one') as cluster:
            node = cluster.convert().nodes[0]
            original = node.config.read_text()
            configure(node, 'authorizer.class.name=')
            self.assertRegex(node.refusal()[1], '(?s)authorizer.class.name.*fix the errors above')
            node.config.write_text(original)
            if os.geteuid() == 0:
                for path in (node.data / 'b', node.data / 'a/__cluster_metadata-0'):
                    os.chown(path, 4242, -1)
                    self.assertIn(f'running as root, but {path} ', node.refusal()[1])
            configure(node, 'jackdaw.import.kafka.enable=true', f'log.dirs={node.data}')
            self.assertIn(f'is not a data directory, but {node.data}/', node.refusal()[1])
            configure(node, f'log.dirs={node.data}/empty')
            node.launch().said('found nothing to import')

    def test_survives_kills_with_the_opt_in_setting(self):
        with KafkaCluster('three', ['jackdaw.import.kafka.enable=true']) as cluster:
            seeded = random.Random(1)
            for node in cluster.nodes:
                node.launch()
            for _ in range(12):
                time.sleep(seeded.uniform(0.01, 0.12))
                node = seeded.choice(cluster.nodes)
                self.assertIsNone(node.process.poll(), node.output())
                node.kill()
                node.launch()
            self.check_offsets(cluster.start())

    def test_skipped_voter_joins_later(self):
        with KafkaCluster('three') as cluster:
            skipped, *others = cluster.nodes
            voters = ','.join(f"{n.id}@127.0.0.1:{PORT.findall(n.settings['listeners'])[1]}" for n in cluster.nodes)
            configure(skipped, f'controller.quorum.voters={voters}', 'controller.quorum.bootstrap.servers=')
            append_metadata(skipped, config_record(TOPIC, 'codecs', 'retention.bytes', '987654321'))
            cluster.convert()
            for node in others:
                configure(node, 'jackdaw.import.kafka.skip.nodes=1')
                node.launch()
            for node in others:
                node.said('Kafka Server started')
            self.check_offsets(cluster)
            self.assertIn('__cluster_metadata-0', skipped.refusal()[1].partition('This node has records in')[2])
            configure(skipped, 'jackdaw.import.kafka.skip.nodes=1')
            cluster.start()
            self.assertEqual(retention_of(skipped), '-1')
            self.assertNotIn('not a voter', skipped.said('Kafka Server started'))

    def test_wiped_controller_does_not_replace_the_import(self):
        with KafkaCluster('split') as cluster:
            controller = cluster.convert().nodes[0]
            configure(controller, f"jackdaw.cluster.id={cluster.seen['cluster']['id']}")
            (controller.data / 'a').rename(controller.data / 'unmounted')
            for node in cluster.nodes:
                node.launch()
            for node in cluster.brokers:
                node.said("it has started without Kafka's metadata")
            controller.kill()
            shutil.rmtree(controller.data / 'a')
            (controller.data / 'unmounted').rename(controller.data / 'a')
            self.check_offsets(cluster.start())

    @unittest.skipUnless(shutil.which('openssl'), 'requires openssl')
    def test_nodes_use_the_imported_users_acls_and_keystore(self):
        def login(user, password):
            return ('listener.name.controller.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule '
                    f'required username="{user}" password="{password}";')
        with KafkaCluster('three') as cluster:
            untrusted, current = (make_keystore(cluster.folder / name) for name in ('untrusted.pem', 'current.pem'))
            keystores = [config_record(BROKER, str(n.id), 'listener.name.controller.ssl.keystore.location', str(current))
                         for n in cluster.nodes]
            for node in cluster.nodes:
                append_metadata(node, cluster_action_record('User:alice'), *keystores)
                configure(node, 'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_SSL,SASL:SASL_PLAINTEXT',
                          'ssl.keystore.type=PEM', f'ssl.keystore.location={untrusted}', 'ssl.truststore.type=PEM',
                          f"ssl.truststore.location={current.with_suffix('.crt')}", 'super.users=User:ANONYMOUS',
                          'sasl.mechanism.controller.protocol=SCRAM-SHA-256', login('alice', 'alice-secret'),
                          'listener.name.controller.sasl.enabled.mechanisms=SCRAM-SHA-256')
            first, second, third = cluster.convert().nodes
            configure(second, login('alice', 'wrong'))
            configure(third, login('admin', 'admin-secret'))
            for node in cluster.nodes:
                node.launch()
            first.said('no report from nodes 2, 3')
            second.said('Handshake with node failed')
            third.said('denied CLUSTER_ACTION; add')
            for node in (second, third):
                node.kill()
                configure(node, login('alice', 'alice-secret'))
            self.check_offsets(cluster.start())


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""While an authorizer is turned on node by node, clients of the other nodes go on."""
import struct
import subprocess
import unittest

from support import kafka
from support.broker import BIN, free_port
from support.three_nodes import NODES, Jackdaws

SASL_HANDSHAKE, SASL_AUTHENTICATE = 17, 36
AUTHORIZER = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'


def overrides(*settings):
    return [word for setting in settings for word in ('--override', setting)]


def restart_with_authorizer(cluster, node, setting):
    cluster.stop(node)
    cluster.brokers[node].arguments += overrides(AUTHORIZER, setting)
    cluster.launch(node)
    cluster.wait_for()


def logged_in(port, user):
    client, message = kafka.Client(port), f'\0{user}\0p'.encode()
    client.call(SASL_HANDSHAKE, 1, kafka.string('PLAIN'))
    client.call(SASL_AUTHENTICATE, 0, struct.pack('>i', len(message)) + message)
    return client


def add_acl(cluster, *words):
    subprocess.run([BIN / 'jackdaw', '--bootstrap', f'127.0.0.1:{cluster.ports[1]}', 'acl', 'add', *words], check=True, timeout=60,
                   stdout=subprocess.DEVNULL)


class FirstAuthorizer(unittest.TestCase):
    def test_clients_of_brokers_without_one_are_not_refused(self):
        with Jackdaws() as cluster:
            for changed in NODES[:2]:
                restart_with_authorizer(cluster, changed, 'allow.everyone.if.no.acl.found=true')
                for node in NODES:
                    with cluster.client(node) as client:
                        topic = f't-{changed}-{node}'
                        client.create_topic(topic, 1)
                        client.commit_offset('g', topic, 0, 1)
                        self.assertIn(topic, client.metadata([topic])[1])

    def test_a_broker_without_one_opens_nothing_that_the_others_guard(self):
        cluster, port = Jackdaws(shape='apart'), free_port()
        listeners = f'PLAINTEXT://127.0.0.1:{cluster.ports[2]},SASL_PLAINTEXT://127.0.0.1:{port}'
        cluster.brokers[2].arguments += overrides(
            f'listeners={listeners}', f'advertised.listeners={listeners}', 'sasl.enabled.mechanisms=PLAIN',
            'listener.name.sasl_plaintext.plain.sasl.jaas.config=PlainLoginModule required user_alice="p" user_admin="p";')
        with cluster:
            restart_with_authorizer(cluster, 1, 'super.users=User:ANONYMOUS;User:admin')
            with logged_in(port, 'admin') as admin, logged_in(port, 'alice') as alice:
                admin.create_topic('of-a-super-user', 1)
                with self.assertRaisesRegex(ValueError, 'error 29'):
                    alice.create_topic('of-anybody', 1)

    def test_controllers_that_get_one_first_stop_no_group(self):
        cluster = Jackdaws(shape='apart')
        for controller in cluster.controllers.values():
            controller.arguments += overrides(AUTHORIZER, 'allow.everyone.if.no.acl.found=true')
        with cluster, cluster.client(1) as client:
            client.create_topic('t', 1)
            add_acl(cluster, 'bob', 'read', '--group', 'g')
            client.commit_offset('g', 't', 0, 1)

    def test_a_broker_without_one_writes_into_no_closed_queue(self):
        with Jackdaws() as cluster:
            restart_with_authorizer(cluster, 1, 'allow.everyone.if.no.acl.found=true')
            with cluster.client(3) as client:
                client.create_topic('dlq.closed', 1, nodes=[3])
                validated = [('confluent.value.schema.validation', 'true'), ('errors.deadletterqueue.topic.name', 'dlq.closed')]
                client.create_topic('t', 1, validated, nodes=[3])
                self.assertRaisesRegex(ValueError, 'error 87', client.produce, 't', 0, [b'no schema'])


if __name__ == '__main__':
    unittest.main()

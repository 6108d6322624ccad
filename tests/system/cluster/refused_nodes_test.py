#!/usr/bin/env python3
"""A node that a cluster doesn't let in says why in its own log, once, and which setting mends it."""
import re
import signal
import time
import unittest

from support.broker import Broker, free_port

PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
CLUSTER_ID = 'Q3p6nS8hT1eKLdP4xW7zgA'


class RefusedNodes(unittest.TestCase):
    def setUp(self):
        self.quorum = free_port()
        self.first = self.node(1, 'broker,controller', 'node', 'n', f',CONTROLLER://127.0.0.1:{self.quorum}')
        self.first.start()

    def node(self, number, roles, user, password, more_listeners='', controllers='SASL_PLAINTEXT', cluster=CLUSTER_ID):
        port = free_port()
        made = Broker(port=port, overrides=(
            f'node.id={number}', f'process.roles={roles}', f'jackdaw.cluster.id={cluster}', 'controller.listener.names=CONTROLLER',
            f'controller.quorum.voters=1@127.0.0.1:{self.quorum}',
            f'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:{controllers}',
            f'advertised.listeners=PLAINTEXT://127.0.0.1:{port}',
            'sasl.mechanism.controller.protocol=PLAIN',
            'listener.name.controller.sasl.enabled.mechanisms=PLAIN',
            f'listener.name.controller.plain.sasl.jaas.config={PLAIN} username="{user}" password="{password}" '
            'user_node="n" user_other="o";',
            'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users=User:node;User:ANONYMOUS'))
        made.arguments = [f'{argument}{more_listeners}' if argument.startswith('listeners=') else argument for argument in made.arguments]
        self.addCleanup(made.__exit__)
        return made

    def test_each_reason_is_told_once_with_what_mends_it(self):
        users = 'listener.name.controller.plain.sasl.jaas.config'
        reasons = {
            'a wrong password': (('node', 'wrong'), {}, f'authentication failed for user node with PLAIN: .*{users}'),
            'an unknown user': (('nobody', 'n'), {}, f'authentication failed for user nobody with PLAIN: .*{users}'),
            'a missing right': (('other', 'o'), {}, 'denied CLUSTER_ACTION .*User:other .* super.users'),
            'another cluster': (('node', 'n'), {'cluster': '5L6g3nShT-eMCtK--X86sw'}, 'of cluster 5L6g3nShT-eMCtK--X86sw.* CLUSTER_ID'),
            'no login': (('node', 'n'), {'controllers': 'PLAINTEXT'}, 'has not authenticated.* listener.security.protocol.map'),
            'TLS': (('node', 'n'), {'controllers': 'SASL_SSL'}, 'does not use TLS, .* listener.security.protocol.map')}
        for reason, (login, settings, line) in reasons.items():
            with self.subTest(reason):
                newcomer = self.node(2, 'broker', *login, **settings)
                newcomer.launch()
                newcomer.said(line)
                time.sleep(2)   # some more tries
                self.assertEqual(len(re.findall(line, newcomer.output())), 1, newcomer.output())
                newcomer.kill()

    def test_a_copied_node_id_ends_no_broker_while_the_controller_restarts(self):
        healthy, double = (self.node(2, 'broker', 'node', 'n') for _ in range(2))
        healthy.start()
        double.launch()
        double.said('also has node.id 2')
        self.first.said('rejected the node at .* node.id 2 is in use')
        for _ in range(3):
            self.first.kill()
            healthy.process.send_signal(signal.SIGSTOP)   # so that the controller hears the double first
            self.first.start()
            time.sleep(0.7)
            healthy.process.send_signal(signal.SIGCONT)
            topic = f'made-{time.monotonic_ns()}'
            with healthy.client() as client:
                client.create_topic(topic, 1, nodes=[2])
                client.produce(topic, 0, [b'x'])
        self.assertIsNone(healthy.process.poll(), healthy.output())

    def test_the_right_login_gets_in(self):
        newcomer = self.node(2, 'broker', 'node', 'n')
        newcomer.start()
        with newcomer.client() as client:
            self.assertEqual(sorted(client.metadata()[0]), [1, 2])


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Group: ACLs on three nodes, two of which forward to the active controller. Node 3 lacks the groups claim."""
import base64
import json
import subprocess
import time
import unittest

from support import api
from support.broker import BIN
from support.three_nodes import NODES, Jackdaws, are_all_up, wait_until_each

PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
SETTINGS = (
    'listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT', 'sasl.mechanism.inter.broker.protocol=PLAIN',
    'listener.name.plaintext.sasl.enabled.mechanisms=PLAIN,OAUTHBEARER', 'delegation.token.secret.key=secret',
    f'listener.name.plaintext.plain.sasl.jaas.config={PLAIN} username="admin" password="a" user_admin="a";',
    'listener.name.plaintext.oauthbearer.sasl.jaas.config=OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="admin";',
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'connections.max.reauth.ms=3600000',
    'super.users=User:admin;User:ANONYMOUS;Group:temps', 'group.consumer.assignment.interval.ms=0')
WITH_CLAIM, WITHOUT_CLAIM = (1, 2), 3
MANY = [f'team-{number}' for number in range(200)]
DENIED = {'TOPIC_AUTHORIZATION_FAILED'}


def authenticate(client, groups):
    parts = ({'alg': 'none'}, {'sub': 'alice', 'exp': int(time.time()) + 3600} | ({} if groups is None else {'groups': groups}))
    token = ''.join(base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip('=') + '.' for part in parts)
    client.ask('sasl_handshake', 1, mechanism='OAUTHBEARER')
    client.ask('sasl_authenticate', 2, auth_bytes=f'n,,\x01auth=Bearer {token}\x01\x01'.encode())


def describe(client, topic):
    return api.errors(client.ask('metadata', 12, DENIED, topics=[{'name': topic}], allow_auto_topic_creation=False))


def create(client, topic):
    rows = [{'name': topic, 'num_partitions': 1, 'replication_factor': 1}]
    return api.errors(api.patiently(lambda: client.ask('create_topics', 5, DENIED, timeout_ms=30_000, topics=rows, validate_only=True)))


class GroupAcls(unittest.TestCase):
    def jackdaw(self, *arguments, server=None):
        properties = self.cluster.brokers[1].folder / 'admin.properties'
        properties.write_text('security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n'
                              f'sasl.jaas.config={PLAIN} username="admin" password="a";\n')
        return subprocess.run([BIN / 'jackdaw', '-b', server or self.cluster.servers(), '--config', properties, *arguments],
                              capture_output=True, text=True, timeout=90, check=False)

    def admin(self, *arguments):
        done = self.jackdaw(*arguments)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done

    def wait_for(self, _=None):
        wait_until_each(self.cluster.servers().split(','),
                        lambda server: self.jackdaw('-o', 'json', 'cluster', 'brokers', server=server), are_all_up)

    def alice(self, node, *groups):
        client = self.enterContext(api.Connection(self.cluster.ports[node]))
        authenticate(client, [*MANY, *groups])
        return client

    def wait_until(self, condition):
        deadline = time.monotonic() + 60
        while not condition():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.05)

    def test_groups_apply_on_every_node(self):
        self.cluster = Jackdaws(SETTINGS, shape='combined')
        self.cluster.wait_for = self.wait_for
        self.enterContext(self.cluster)
        before_claim = self.alice(WITHOUT_CLAIM, 'temps')
        for node in WITH_CLAIM:
            self.cluster.stop(node)
            self.cluster.brokers[node].arguments += ['--override', 'listener.name.plaintext.jackdaw.oauth.groups.claim=groups']
            self.cluster.launch(node)
            self.wait_for()
        self.add_acls()
        self.assertEqual((describe(before_claim, 'own-secret'), create(before_claim, 'own-secret2')), (DENIED, DENIED))
        for node in WITH_CLAIM:
            self.check_broker(node)
            self.check_token_without_claim(node)
        self.check_broker_without_claim()
        self.check_pattern_subscription()
        explained = self.admin('acl', 'explain', 'alice', 'describe', 'own-secret', '--member-of', 'temps', '--member-of', 'ops')
        self.assertIn('as a member of Group:temps, denied', explained.stdout)

    def add_acls(self):
        for topic in ('ops-log', 'own-secret', 'own-last'):
            self.admin('topic', 'create', topic, '-p', '1', '-r', '3')
        added = self.admin('acl', 'add', 'Group:ops', 'all', '--topic', 'ops-', '--prefix')
        self.assertIn('set jackdaw.oauth.groups.claim on these brokers too: 3.', added.stderr)
        self.admin('acl', 'add', 'Group:temps', 'all', '--topic', 'own-secret', '--prefix', '--deny')
        self.admin('acl', 'add', 'alice', 'all', '--topic', 'own-', '--group', 'own-', '--prefix')
        for node in NODES:
            client = self.alice(node)
            self.wait_until(lambda client=client: not describe(client, 'own-last'))

    def check_broker(self, node):
        client = self.alice(node, 'ops')
        for topic in ('ops-log', 'own-secret'):
            self.assertEqual((describe(client, topic), create(client, topic + '2')), (set(), set()))
        with self.assertRaises(api.Refused) as rejected:
            client.ask('create_delegation_token', 2, renewers=[], max_lifetime_ms=-1)
        self.assertEqual(rejected.exception.errors, {'DELEGATION_TOKEN_REQUEST_NOT_ALLOWED'})
        authenticate(client, [*MANY, 'temps'])
        for topic in ('ops-log', 'own-secret'):
            self.assertEqual((describe(client, topic), create(client, topic + '2')), (DENIED, DENIED))

    def check_token_without_claim(self, node):
        client = self.alice(node)
        authenticate(client, None)
        for topic, expected in (('ops-log', DENIED), ('own-secret', DENIED), ('own-last', set())):
            self.assertEqual((describe(client, topic), create(client, topic + '2')), (expected, expected))
        api.patiently(lambda: client.ask('create_delegation_token', 2, renewers=[], max_lifetime_ms=-1))

    def check_broker_without_claim(self):
        client = self.alice(WITHOUT_CLAIM, 'ops', 'temps')
        for topic, expected in (('ops-log', DENIED), ('own-secret', DENIED), ('own-last', set())):
            self.assertEqual((describe(client, topic), create(client, topic + '2')), (expected, expected))

    def check_pattern_subscription(self):
        client = self.alice(1, 'ops')
        ids = {row['topic_id']: row['name'] for row in client.ask('metadata', 12, topics=None)['topics']}
        epoch, owned = 0, []

        def is_assigned(*topics):
            nonlocal epoch, owned
            response = api.patiently(lambda: client.ask(
                'consumer_group_heartbeat', 1, group_id='own-readers', member_id='member', member_epoch=epoch,
                rebalance_timeout_ms=60_000, subscribed_topic_regex='o.*', topic_partitions=owned))
            epoch = response['member_epoch']
            if response['assignment'] is not None:
                owned = response['assignment']['topic_partitions']
            return {ids[row['topic_id']] for row in owned} == {*topics}

        self.wait_until(lambda: is_assigned('ops-log', 'own-secret', 'own-last'))
        authenticate(client, ['temps'])
        self.wait_until(lambda: is_assigned('own-last'))


if __name__ == '__main__':
    unittest.main()

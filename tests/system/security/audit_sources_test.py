#!/usr/bin/env python3
"""Every Kafka API leaves an audit record, allowed and denied. console_routes_test.py checks the same for every route."""
import base64
import json
import types
import unittest

from support import api, audit_records, kafka
from support.api import codec
from audit_requests import CONTENT, PASSWORDS, SETTINGS, advertised, connect, operation_of, produce, sample
from support.broker import Broker, free_port
from support.console import MECHANISM, USERS, Api, Consoles, basic
from support.three_nodes import CLUSTER_ID
from support.waiting import wait_until

AUTHENTICATION = {'sasl_handshake', 'sasl_authenticate'}
# A user without permissions gets a filtered response, or an error that is not about authorization.
NEVER_DENIED = {'api_versions', 'describe_cluster', 'list_groups', 'list_transactions', 'get_telemetry_subscriptions', 'push_telemetry',
                'renew_delegation_token', 'expire_delegation_token', 'describe_delegation_token', 'list_deleted_topics',
                'call_schema_registry', 'describe_statistics'}
# Later versions identify topics by ID, and an unknown ID is never denied.
VERSIONS = {'produce': 12, 'fetch': 12}


def fetch(client, topic, offset, **values):
    topics = [{'topic': topic, 'partitions': [{'fetch_offset': offset, 'partition_max_bytes': 1 << 20}]}] if topic else []
    return client.ask('fetch', 12, topics=topics, min_bytes=1, max_wait_ms=30_000, **values)


def offsets(records, operation, topic):
    return {offset for r in records if r.operation == operation and r.resources == [('topic', topic)]
            for _, first, last in r.ranges for offset in range(first, last + 1)}


class TwoNodes(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Consoles(nodes=2, secured=True, settings=SETTINGS))

    def tearDown(self):
        text = audit_records.text(self.cluster)
        secrets = [*PASSWORDS.values(), *USERS.values(), 'node-secret', 'token-key-secret', 'wrong-password', CONTENT.decode()]
        self.assertEqual([secret for secret in secrets if secret in text], [])

    def test_every_api_allowed_and_denied(self):
        versions = {name: VERSIONS.get(name, newest) for name, newest in advertised(self.cluster.ports[1]).items()
                    if name not in AUTHENTICATION}
        self.assertIn('revoke_delegation_tokens', versions)
        expected, allowed_to_guest = set(), set()
        for index, (name, version) in enumerate(versions.items()):
            for user in ('guest', 'app'):
                with connect(self.cluster, user, node=1 + index % 2) as client:
                    client.send_request(name, version, **sample(codec.apis()[name].messages[0]))
                    errors = api.errors(client.take_answer(name, version))
                is_denied = any(error.endswith('AUTHORIZATION_FAILED') for error in errors)
                self.assertFalse(is_denied and user == 'app', name)
                if user == 'guest' and not is_denied:
                    allowed_to_guest.add(name)
                expected.add((operation_of(name), f'User:{user}', 'denied' if is_denied else None))
        self.assertEqual(allowed_to_guest - NEVER_DENIED, set())
        audit_records.wait_for(self.cluster, expected)

    def test_every_api_for_nodes_is_denied_to_a_client(self):
        versions = advertised(self.cluster.quorum_ports[1])
        names = versions.keys() - advertised(self.cluster.ports[1]).keys()
        self.assertIn('envelope', names)
        for name in names:
            with connect(self.cluster, 'guest') as client:
                client.send_request(name, versions[name], **sample(codec.apis()[name].messages[0]))
                audit_records.wait_for(self.cluster, [(operation_of(name), 'User:guest', 'denied')])

    def test_empty_admin_requests_are_aggregated(self):
        with connect(self.cluster, 'guest') as client:
            client.ask('delete_records', 1, topics=[])
        records = audit_records.wait_for(self.cluster, [('DeleteRecords', 'User:guest', 'success')])
        self.assertTrue(all('"aggregated":true' in r.line for r in records if r[1:4] == ('DeleteRecords', 'User:guest', 'success')))

    def test_http_request_that_is_denied_before_routing(self):
        self.assertEqual(self.cluster.api().request('GET', '/topics', headers={'Host': 'other.example'}).status, 421)
        audit_records.wait_for(self.cluster, [('HttpRequest', '', 'denied')])

    def test_a_change_has_one_record_with_its_result_on_either_node(self):
        for node in self.cluster.nodes:
            with connect(self.cluster, 'app', node) as client:
                topics = [{'name': f'new{node}', 'num_partitions': 1, 'replication_factor': 1},
                          {'name': f'invalid{node}', 'num_partitions': 1, 'replication_factor': 9}]
                client.ask('create_topics', 7, allowed=['INVALID_REPLICATION_FACTOR'], topics=topics)

        def results():
            return sorted((name, r.principal, r.error) for r in audit_records.read(self.cluster) if r.operation == 'CreateTopics'
                          for _, name in r.resources if name[:-1] in ('new', 'invalid'))
        wait_until(lambda: len(results()) >= 4, 'the records of CreateTopics')
        error = 'INVALID_REPLICATION_FACTOR'
        self.assertEqual(results(), [('invalid1', 'User:app', error), ('invalid2', 'User:app', error),
                                     ('new1', 'User:app', None), ('new2', 'User:app', None)])
        self.cluster.jackdaw('acl', 'add', 'User:carol', 'READ', '--topic', 'new1')
        records = audit_records.wait_for(self.cluster, [('acl_created', 'User:admin', 'success')])
        self.assertEqual(sum(r.operation == 'acl_created' and 'User:carol' in r.line for r in records), 1)

    def test_authentication_tokens_and_http(self):
        with self.assertRaises(api.Refused), connect(self.cluster, 'mallory', password='wrong-password'):
            pass
        with connect(self.cluster, 'app') as client:
            token = client.ask('create_delegation_token', 2, max_lifetime_ms=-1)
        token_password = base64.b64encode(token['hmac']).decode()
        registry, metrics = self.cluster.registry_ports[1], self.cluster.http_ports[1]
        schema = {'schema': json.dumps('string')}
        for user, password, status in ('admin', USERS['admin'], 200), ('alice', USERS['alice'], 403), ('eve', 'wrong-password', 401):
            headers = {'Authorization': basic(user, password)}
            self.assertEqual(Api(metrics, headers).fetch('GET', '/metrics').status, status)
            self.assertEqual(Api(registry, headers).fetch('POST', '/subjects/audited-value/versions', schema).status, status)
        holder = Api(registry, {'Authorization': basic(token['token_id'], token_password)})
        self.assertEqual(holder.fetch('GET', '/subjects').status, 200)
        records = audit_records.wait_for(self.cluster, [
            ('Authenticate', 'User:app', 'success'), ('Authenticate', 'mallory', 'denied'), ('Authenticate', 'User:alice', 'success'),
            ('Authenticate', 'eve', 'denied'), ('GET /metrics', 'User:admin', 'success'), ('GET /metrics', 'User:alice', 'denied'),
            ('GET /metrics', '', 'denied'), ('POST /subjects/*/versions', 'User:admin', 'success'), ('POST /*', '', 'denied'),
            ('POST /subjects/*/versions', 'User:alice', 'denied'), ('GET /subjects', 'User:app', 'success')])
        self.assertEqual({r.token_id for r in records if r.operation == 'GET /subjects'}, {token['token_id']})
        self.assertTrue(any(r.operation == 'Authenticate' and MECHANISM in r.line for r in records))
        self.assertNotIn(token_password, audit_records.text(self.cluster))

    def test_followers_and_clients_with_a_replica_id_are_readers(self):
        with connect(self.cluster, 'app') as client:
            client.ask('create_topics', 7, topics=[{'name': 'replicated', 'num_partitions': -1, 'replication_factor': -1,
                                                    'assignments': [{'broker_ids': [1, 2]}],
                                                    'configs': [{'name': 'retention.ms', 'value': '-1'}]}])
            produce(client, 'replicated', 2)
            fetch(client, 'replicated', 0, replica_id=2)

        def reads():
            return {(r.principal, *r.ranges) for r in audit_records.read(self.cluster)
                    if r.operation == 'Fetch' and r.resources == [('topic', 'replicated')] and r.ranges}
        wait_until(lambda: len(reads()) >= 2, 'the Fetch records')
        self.assertEqual(reads(), {('User:app', (0, 0, 1)), ('User:node', (0, 0, 1))})

    def test_authorizer_logger(self):
        self.cluster.jackdaw('config', 'set', 'broker-logger', 1, 'kafka.authorizer.logger=DEBUG')
        self.addCleanup(self.cluster.jackdaw, 'config', 'unset', 'broker-logger', 1, 'kafka.authorizer.logger')
        for user in PASSWORDS:
            with connect(self.cluster, user) as client:
                client.ask('metadata', 9, allowed=codec.errors().values(), topics=[{'name': 'logged'}], allow_auto_topic_creation=False)
        line = ('Principal = User:{} is {} operation = DESCRIBE from host = 127.0.0.1 on resource = Topic:LITERAL:logged '
                'for request = Metadata with resourceRefCount = 1 based on rule {}')
        self.cluster.brokers[1].said(line.format('guest', 'Denied', 'DefaultDeny'), line.format('app', 'Allowed', 'SuperUser'))


class WithoutAuthorizer(unittest.TestCase):
    def test_shutdown_writes_the_counts_and_offset_ranges(self):
        with Consoles(nodes=1, settings=[audit_records.ENABLE]) as cluster:
            with api.Connection(cluster.ports[1]) as client:
                client.create_topic('orders', 1, kafka.KEEP)
                produce(client, 'orders', 3)
                produce(client, 'orders', 2)
                session = fetch(client, 'orders', 3, session_epoch=0)['session_id']
                produce(client, 'orders', 4, acks=0)
                fetch(client, 'orders', 5, session_id=session, session_epoch=1)
                fetch(client, None, None, session_id=session, session_epoch=2)
            cluster.brokers[1].stop()
            records = audit_records.read(cluster)
            self.assertEqual(offsets(records, 'Produce', 'orders'), set(range(9)))
            self.assertEqual(offsets(records, 'Fetch', 'orders'), set(range(3, 9)))
            self.assertEqual([r.count for r in records if r.operation == 'Fetch'], [1, 2])

    def test_dedicated_controller_and_share_fetch(self):
        port, controller_port = free_port(), free_port()
        common = [f'jackdaw.cluster.id={CLUSTER_ID}', 'controller.listener.names=CONTROLLER', 'log.dirs=data', audit_records.ENABLE,
                  f'controller.quorum.voters=1@127.0.0.1:{controller_port}', 'jackdaw.http.listeners=',
                  'jackdaw.schema.registry.listeners=', 'offsets.topic.num.partitions=1', 'offsets.topic.replication.factor=1',
                  'listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT']
        controller = Broker(common, f'node.id=1\nprocess.roles=controller\nlisteners=CONTROLLER://127.0.0.1:{controller_port}')
        self.addCleanup(controller.__exit__)
        controller.launch()
        broker = self.enterContext(Broker(common, f'node.id=2\nprocess.roles=broker\nlisteners=PLAINTEXT://127.0.0.1:{port}', port=port))
        with api.Connection(port) as client:
            client.create_topic('tasks', 1, kafka.KEEP)
            client.ask('incremental_alter_configs', 1, resources=[
                {'resource_type': 32, 'resource_name': 'workers', 'configs': [{'name': 'share.auto.offset.reset', 'value': 'earliest'}]}])
            produce(client, 'tasks', 3)
            topic_id = client.ask('metadata', 12, topics=[{'name': 'tasks'}])['topics'][0]['topic_id']
            member = {'group_id': 'workers', 'member_id': 'A' * 21 + 'Q'}
            api.patiently(lambda: client.ask('share_group_heartbeat', 1, subscribed_topic_names=['tasks'], **member))

            def acquire():
                response = client.ask('share_fetch', 1, max_records=10, batch_size=10, max_wait_ms=500, **member,
                                      topics=[{'topic_id': topic_id, 'partitions': [{'partition_index': 0}]}])
                return any(partition['acquired_records'] for topic in response['responses'] for partition in topic['partitions'])
            wait_until(lambda: api.patiently(acquire), 'acquired records')
        self.assertEqual(broker.stop(), 0)
        cluster = types.SimpleNamespace(brokers={1: controller, 2: broker})
        records = audit_records.wait_for(cluster, [('CreateTopics', 'User:ANONYMOUS', 'success')])
        self.assertEqual(offsets(records, 'ShareFetch', 'tasks'), {0, 1, 2})
        self.assertEqual([(r.node, 'forwarded by' in r.line) for r in records
                          if r.operation == 'CreateTopics' and ('topic', 'tasks') in r.resources], [(1, True)])


if __name__ == '__main__':
    unittest.main(warnings='ignore')

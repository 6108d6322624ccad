#!/usr/bin/env python3
"""Access control on every route of the OpenAPI document. Node 1 leads the partitions, node 2 receives the requests, and
node 3 is read-only. Each request must also succeed for a super user, which proves that only access control rejected it."""
import json
import tempfile
import unittest

from support import api, audit_records
import hanging
from support import rdkafka
from support.console import OTHER_CLUSTER_ID, PLAIN_BROKER, PLAIN_CLIENT, USERS, Consoles
from console_examples import RECORD_VALUE, commit_example_offset, create_examples, create_topic_on, set_replicas
from support.waiting import wait_until

PUBLIC = {'getSession', 'signIn', 'signOut', 'startOidcSignIn', 'finishOidcSignIn'}
# These respond to a user without permissions, with only what Kafka's APIs show that user.
FILTERED = {'getOpenApi', 'getOverview', 'listEvents', 'listTopics', 'listGroups', 'listSubjects', 'listBrokers', 'listTransactions',
            'listPartitionTransactions', 'getAuthorizedOperations', 'listDeletedTopics', 'listTopicUsage'}
SECRETS = ('orders', 'billing', 'payments', 'ledger', 'standby', 'User:admin', RECORD_VALUE)
# They delete what other routes need.
LAST = ['deleteRecords', 'deleteGroupOffsets', 'deleteGroup', 'deleteSchema', 'deleteSubject', 'deleteTopic']
STATE = {'/topics': ('topic', 'partitions'), '/topics/orders/partitions': ('records', 'end', 'replicas', 'leader'),
         '/topics/orders/configs': ('value',), '/groups/billing/offsets': ('current',), '/reassignments': ('topic',),
         '/links': ('paused',), '/transactions/partitions': ('producer_id',),
         '/subjects': (), '/users': (), '/acls': (), '/quotas': ()}


def examples(fields):
    return {name: schema['examples'][0] for name, schema in fields.items() if 'examples' in schema}


class Route:
    def __init__(self, method, path, operation):
        self.method, self.path, self.name = method.upper(), path, operation['operationId']
        self.is_change = operation['x-jackdaw-effect'] == 'change'
        self.is_public = operation.get('security') == []
        self.parameters = examples({p['name']: p['schema'] for p in operation['parameters']})
        body = operation.get('requestBody')
        self.body = examples(body['content']['application/json']['schema']['properties']) if body else None

    def call(self, api, **overrides):
        values = {name: overrides.get(name, value) for name, value in self.parameters.items()}
        body = None if self.body is None else {name: overrides.get(name, value) for name, value in self.body.items()}
        query = {name: value for name, value in values.items() if f'{{{name}}}' not in self.path}
        return api.request(self.method, self.path.format(**values), body, **query)


class EveryRoute(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        store = cls.enterClassContext(tempfile.TemporaryDirectory())
        cls.cluster = Consoles(secured=True, settings=[*PLAIN_BROKER, 'auto.leader.rebalance.enable=false', audit_records.ENABLE,
                                                       'offsets.topic.num.partitions=1', 'transaction.state.log.num.partitions=1',
                                                       f'jackdaw.remote.storage.url=file://{store}',
                                                       'jackdaw.remote.storage.snapshot.interval.ms=500',
                                                       'remote.log.manager.task.interval.ms=100'])
        cls.cluster.brokers[3].arguments += ['--override', 'jackdaw.console.read.only=true']
        cls.enterClassContext(cls.cluster)
        cls.admin, cls.alice, cls.anonymous = (cls.cluster.api(2, user) for user in ('admin', 'alice', None))
        cls.read_only = cls.cluster.api(3)
        cls.routes = [Route(method, path, operation) for path, methods in cls.admin.get('/openapi.json')['paths'].items()
                      for method, operation in methods.items()]
        cls.create_hanging_transaction()
        cls.begin_transaction()
        create_examples(cls.cluster)
        preview = next(route for route in cls.routes if route.name == 'previewTopicRestore')
        wait_until(lambda: preview.call(cls.admin).status == 200, 'a snapshot with the examples')
        source = cls.enterClassContext(Consoles(nodes=1, settings=[OTHER_CLUSTER_ID]))
        cls.cluster.jackdaw('link', 'create', 'standby', '--from', source.servers())

    @classmethod
    def create_hanging_transaction(cls):
        create_topic_on(cls.admin, 'ledger', 1)
        cls.admin.post('/topics/ledger/records', {'value': 'first'})
        with api.Connection(cls.cluster.ports[1]) as connection:
            connection.ask('sasl_handshake', 1, mechanism='PLAIN')
            connection.ask('sasl_authenticate', 1, auth_bytes=b'\0app\0app-secret')
            cls.hanging_producer = hanging.create(connection, 'ledger')

    @classmethod
    def begin_transaction(cls):
        settings = {'transactional.id': 'payments', 'transaction.timeout.ms': '600000', **PLAIN_CLIENT}
        producer = rdkafka.TransactionalProducer(cls.cluster.servers(), 'ledger', settings, lambda *_: None)
        cls.addClassCleanup(producer.close)
        producer.init()
        producer.begin()
        producer.produce(0, 1, b'pending')
        producer.flush(30_000)

    def prepare(self, name):
        """Makes the change possible and effective. Returns the arguments that differ from the examples."""
        match name:
            case 'createTopic':
                return {'topic': 'new'}
            case 'restoreTopic':
                return {'allow_incomplete': True}
            case 'createUser':
                return {'user': 'new'}
            case 'createAcls':
                return {'operations': ['WRITE']}
            case 'addPartitions':
                create_topic_on(self.admin, 'growing', 1)
                return {'topic': 'growing', 'partitions': 2}
            case 'deleteRecords':
                return {'partitions': [{'partition': 0, 'before': 1}]}
            case 'resendRecords':
                start = self.admin.post('/topics/orders/resend', {'search': {}, 'destination': 'orders'})
                return {'token': start['next_token']}
            case 'importRecords':
                body = next(route.body for route in self.routes if route.name == 'validateImport')
                token = self.admin.post('/topics/orders/import/validate', body)['next_token']
                return {'token': self.admin.post('/topics/orders/import', {**body, 'token': token})['next_token']}
            case 'deleteGroup':
                commit_example_offset(self.cluster)
            case 'cancelReassignments':
                create_topic_on(self.admin, 'moving', 1)
                for _ in range(4):
                    self.admin.post('/topics/moving/records', {'value': 'x' * 900_000})
                self.cluster.jackdaw('reassign', 'run', 'moving', '--replicas', 2, '--throttle', '1k', '--no-wait', node=2)
                return {'topic': 'moving'}
            case 'startBalance':
                create_topic_on(self.admin, 'unbalanced', 1)
                return {'partitions': [{'topic': 'unbalanced', 'partition': 0, 'replicas': [1], 'new_replicas': [2]}]}
            case 'removeReplicationThrottle':
                self.admin.patch('/brokers/1/configs', {'configs': {'leader.replication.throttled.rate': '1000000'}})
            case 'electPreferredLeaders':
                set_replicas(self.admin, 'orders', [3, 1])
            case 'abortHangingTransaction':
                return {'topic': 'ledger', 'producer_id': self.hanging_producer, 'start_offset': 2}
        return {}

    def audited_events(self):
        return [event['message'] for event in self.admin.get('/events', q='principal=', limit=1000)['items']]

    def state(self):
        def rows(path, names):
            items = self.admin.request('GET', path, limit=1000).body.get('items', [])
            return [[row[name] for name in names] if names else row for row in items]
        return self.audited_events(), {path: rows(path, names) for path, names in STATE.items()}

    def check_status(self, response, *statuses):
        self.assertIn(response.status, statuses, response.body)

    def check_read(self, route):
        self.check_status(route.call(self.anonymous), 401)
        self.check_status(route.call(self.read_only), 200)
        self.check_status(route.call(self.admin), 200)
        self.check_status(route.call(self.admin, topic='absent'), 200, 404)
        response = route.call(self.alice)
        self.check_status(response, 200 if route.name in FILTERED else 403)
        if route.name not in FILTERED:
            # The status must not reveal which objects exist.
            self.check_status(route.call(self.alice, topic='absent', group='absent', subject='absent-value', link='absent'), 403)
        elif route.name != 'getOpenApi':
            self.assertEqual([secret for secret in SECRETS if secret in json.dumps(response.body)], [])
            self.assertFalse(route.name != 'listBrokers' and response.body.get('total'))
            self.assertFalse(any(response.body.get('totals', {}).get(name) for name in ('topics', 'groups', 'size_bytes', 'records')))

    def check_change(self, route):
        self.assertNotEqual(route.method, 'GET')
        wait_until(lambda: not self.admin.get('/reassignments')['items'], 'reassignments to complete')
        arguments = self.prepare(route.name)
        before = self.state()
        self.check_status(route.call(self.anonymous, **arguments), 401)
        self.check_status(route.call(self.alice, **arguments), 403)
        self.check_status(route.call(self.read_only, **arguments), 403)
        self.assertEqual(self.state(), before)
        self.check_status(route.call(self.admin, **arguments), 200, 201)
        wait_until(lambda: len(self.audited_events()) > len(before[0]), 'an event with a principal', 10)
        self.assertIn('principal=User:admin client=127.0.0.1 client_id=jackdaw-console', self.audited_events()[0])

    def check_audit_records(self):
        expected = set()
        for route in self.routes:
            operation = f'{route.method} /api/v1{route.path}'
            if route.name not in PUBLIC:
                expected |= {(operation, 'User:admin', 'success'), (operation, '', 'denied'),
                             (operation, 'User:alice', 'success' if route.name in FILTERED else 'denied')}
        audit_records.wait_for(self.cluster, expected)
        reads = [record for record in audit_records.read(self.cluster) if record.operation == 'Fetch' and record.service == 'console']
        self.assertIn(('User:admin', ('topic', 'orders')), {(r.principal, *r.resources) for r in reads if r.ranges})
        self.assertTrue(any(r.ranges and 'forwarded by User:node at 127.0.0.1' in r.line for r in reads))
        text = audit_records.text(self.cluster)
        self.assertEqual([secret for secret in (RECORD_VALUE, *USERS.values(), 'app-secret', 'node-secret') if secret in text], [])

    def test_only_session_routes_are_public(self):
        self.assertEqual({route.name for route in self.routes if route.is_public}, PUBLIC)

    def test_reads_and_then_changes(self):
        before = self.state()
        for route in self.routes:
            if not route.is_change and route.name not in PUBLIC:
                with self.subTest(route.name):
                    self.check_read(route)
        self.assertEqual(self.state(), before)
        internal = {row['topic'] for row in self.admin.get('/topics', internal=True)['items']}
        self.assertEqual(internal - {'orders', 'ledger'}, {'__transaction_state', '__consumer_offsets'})   # but not _schemas
        for route in sorted(self.routes, key=lambda route: LAST.index(route.name) if route.name in LAST else -1):
            if route.is_change:
                with self.subTest(route.name):
                    self.check_change(route)
        self.check_audit_records()


if __name__ == '__main__':
    unittest.main(warnings='ignore')

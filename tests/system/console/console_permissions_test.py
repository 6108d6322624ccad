#!/usr/bin/env python3
"""The report of authorized operations agrees with the changes that succeed for a user with limited permissions."""
import unittest

from support import audit_records
from support.console import Consoles
from support.waiting import wait_until

CLUSTER = ('CLUSTER', 'kafka-cluster')


def resource(kind, name):
    return {'resource_type': kind, 'resource_name': name}


class AuthorizedOperations(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Consoles(nodes=1, secured=True, settings=[audit_records.ENABLE]))
        cls.admin, cls.alice = cls.cluster.api(), cls.cluster.api(1, 'alice')

    def create(self, name):
        """Creates a topic with a record and a schema, and a group of the same name."""
        self.admin.post('/topics', {'topic': name, 'partitions': 1, 'replication_factor': 1})
        self.admin.post(f'/topics/{name}/records', {'value': 'first'})
        self.admin.post(f'/subjects/{name}-key/versions', {'schema': '"bytes"'})
        self.cluster.jackdaw('group', 'reset', name, '-t', name, '--to-offset', 0, '--execute')

    def grant(self, target, *operations):
        self.admin.post('/acls', {'principal': 'User:alice', 'operations': operations, 'resources': [resource(*target)]})
        wait_until(lambda: set(operations) <= self.report(target).get(target, set()), f'{operations} on {target}')

    def report(self, *targets):
        rows = self.alice.post('/authorized-operations', {'resources': [resource(*each) for each in targets]})['resources']
        return {(row['resource_type'], row['resource_name']): set(row['operations']) for row in rows}

    def check(self, target, actions):
        """Grants one operation at a time. Each action must be denied exactly until the report lists its operation."""
        while actions:
            reported = self.report(target)[target]
            for operation, *request in actions:
                response = self.alice.request(*request)
                self.assertIn(response.status, (200, 201) if operation in reported else (403,), (request, response.body))
            actions = [action for action in actions if action[0] not in reported]
            if actions:
                self.grant(target, actions[0][0])

    def test_topic(self):
        self.create('orders')
        self.grant(('TOPIC', 'orders'), 'DESCRIBE', 'DESCRIBE_CONFIGS')
        self.assertEqual(self.report(('TOPIC', 'orders')), {('TOPIC', 'orders'): {'DESCRIBE', 'DESCRIBE_CONFIGS'}})
        self.check(('TOPIC', 'orders'), [
            ('WRITE', 'POST', '/topics/orders/records', {'value': 'second'}),
            ('WRITE', 'POST', '/subjects/orders-key/versions', {'schema': '"bytes"'}),
            ('ALTER', 'POST', '/topics/orders/partitions', {'partitions': 2}),
            ('ALTER_CONFIGS', 'PATCH', '/topics/orders/configs', {'configs': {'max.message.bytes': '2000000'}, 'confirm': True}),
            ('ALTER_CONFIGS', 'PUT', '/subjects/orders-key/compatibility', {'compatibility': 'FULL'}),
            ('DELETE', 'DELETE', '/subjects/orders-key'),
            ('DELETE', 'DELETE', '/topics/orders')])

    def test_group(self):
        self.create('billing')
        self.grant(('TOPIC', 'billing'), 'READ')
        self.grant(('GROUP', 'billing'), 'DESCRIBE')
        changes = [{'topic': 'billing', 'partition': 0, 'current': 0, 'new': 1}]
        self.check(('GROUP', 'billing'), [('READ', 'POST', '/groups/billing/offsets/reset', {'changes': changes}),
                                          ('DELETE', 'DELETE', '/groups/billing')])

    def test_cluster(self):
        self.assertEqual(self.report(CLUSTER), {CLUSTER: set()})
        self.check(CLUSTER, [('ALTER_CONFIGS', 'PUT', '/quotas', {'user': 'app', 'quota': 'producer_byte_rate', 'value': 1000}),
                             ('ALTER', 'POST', '/users', {'user': 'app', 'password': 'app-password'})])

    def test_hidden_and_absent_resources_are_omitted_without_a_denial(self):
        self.create('hidden')
        self.create('visible')
        visible = [('TOPIC', 'visible'), ('GROUP', 'visible')]
        for target in visible:
            self.grant(target, 'DESCRIBE')
        omitted = [(kind, name) for kind in ('TOPIC', 'GROUP') for name in ('hidden', 'absent')]
        self.assertEqual(self.report(*omitted, *visible), {target: {'DESCRIBE'} for target in visible})
        for target in omitted:
            self.assertEqual(self.report(target), {})
        # The audit record of this denial follows any record of the requests above.
        self.alice.get('/topics/marker/configs', status=403)
        audit_records.wait_for(self.cluster, {('GET /api/v1/topics/{topic}/configs', 'User:alice', 'denied')})
        lines = [record.line for record in audit_records.read(self.cluster) if record.principal == 'User:alice']
        self.assertEqual([line for line in lines if 'hidden' in line or 'absent' in line], [])

    def test_session_reports_the_authorizer(self):
        self.assertIs(self.alice.get('/session')['authorizer_enabled'], True)

    def test_error_schema_has_an_optional_field(self):
        error = self.admin.get('/openapi.json')['components']['schemas']['Error']
        self.assertEqual(set(error['properties']) - set(error['required']), {'field'})


if __name__ == '__main__':
    unittest.main(warnings='ignore')

"""The admin API for SCRAM users, ACLs and quotas."""
import unittest

from support.console import Consoles
from support.waiting import wait_until


def grant(principal, operation, kind='CLUSTER', name='kafka-cluster', pattern='LITERAL', **more):
    return {'principal': principal, 'operations': [operation],
            'resources': [{'resource_type': kind, 'resource_name': name, 'pattern_type': pattern}], **more}


class Security(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Consoles(secured=True))
        cls.api = cls.cluster.api(node=2)

    def acls(self, principal, **query):
        return self.api.get('/acls', principal=principal, **query)['items']

    def explain(self, principal, operation, name, **query):
        return self.api.get('/acls/explain', principal=principal, operation=operation, resource_name=name, **query)

    def test_password_changes_apply_to_all_mechanisms_and_are_never_shown(self):
        def status(password):
            return self.cluster.api(2, 'carol', password).request('GET', '/subjects').status
        user = {'user': 'carol', 'password': 'hunter-1', 'iterations': 5000}
        seen = [self.api.post('/users', {**user, **bad}, status=400)
                for bad in ({'iterations': 16385}, {'password': ''}, {'password': 'hunter' * 200}, {'password': ['hunter']})]
        seen += [self.api.post('/users', user, status=201), self.api.post('/users', {**user, 'password': 'hunter-3'}, status=409)]
        self.assertEqual(status('hunter-1'), 200)
        self.cluster.jackdaw('user', 'add', 'carol', '-m', 'SCRAM-SHA-256', '-p', 'hunter-1', node=2)
        seen.append(self.api.put('/users/carol/password', {'password': 'hunter-2'}))
        self.assertEqual((status('hunter-1'), status('hunter-2')), (401, 200))
        self.assertEqual([c['iterations'] for c in self.api.get('/users', q='carol')['items'][0]['credentials']], [4096, 5000])
        self.api.delete('/users/carol')
        self.assertEqual(status('hunter-2'), 401)
        self.api.put('/users/carol/password', {'password': 'hunter-2'}, status=404)
        self.assertNotIn('hunter', str([seen, self.api.get('/events'), [b.output() for b in self.cluster.brokers.values()]]))

    def test_presets_match_the_cli(self):
        for role in ('produce', 'consume'):
            body = grant(role, role.upper(), 'TOPIC', 'orders')
            body['resources'].append({'resource_type': 'GROUP', 'resource_name': 'billing'})
            planned = self.api.post('/acls/preview', body)['acls']
            self.assertEqual(self.acls(role), [])
            self.cluster.jackdaw('acl', 'add', role, role, '-t', 'orders', '-g', 'billing', node=2)
            self.assertEqual(self.acls(role), planned)

    def test_invalid_grants_add_nothing(self):
        good = grant('erin', 'ALL', 'TOPIC', 'orders')
        for bad in ({'host': 'example'}, {'operations': ['READ', 'ANY']}, {'principal': 'User:'},
                    {'resources': [*good['resources'], {'resource_type': 'CLUSTER', 'resource_name': 'x'}]}):
            self.api.post('/acls', {**good, **bad}, status=400)
        self.assertEqual(self.acls('erin'), [])

    def test_deletes_exactly_one_acl(self):
        [wide], *others = (self.api.post('/acls', body)['acls'] for body in (
            grant('frank', 'ALL', 'TOPIC', '*'), grant('frank', 'READ', 'TOPIC', '*'), grant('frank', 'ALL', 'TOPIC', 'a'),
            grant('frank', 'ALL', 'TOPIC', '*', host='127.0.0.2'), grant('frank', 'ALL', 'TOPIC', '*', 'PREFIXED')))
        for name in wide:
            self.api.delete('/acls', status=400, **{key: value for key, value in wide.items() if key != name})
            for value in ('', 'ANY', 'MATCH'):
                self.assertIn(self.api.request('DELETE', '/acls', **{**wide, name: value}).status, (400, 404))
        self.api.delete('/acls', **wide)
        self.assertCountEqual(self.acls('frank'), [acl for [acl] in others])

    def test_explains_the_deciding_and_the_missing_acls(self):
        [allow] = self.api.post('/acls', grant('gina', 'READ', 'TOPIC', 'pay', 'PREFIXED'))['acls']
        [deny] = self.api.post('/acls', grant('gina', 'ALL', 'TOPIC', 'payroll', permission='DENY', host='127.0.0.0/24'))['acls']
        self.assertEqual(self.acls('gina', resource_name='payments'), [allow])
        result = self.explain('gina', 'CONSUME', 'payroll', group='hr')
        self.assertEqual((result['allowed'], result['depends_on_host']), (False, True))
        self.assertEqual([(d['resource_name'], d['acl'], d['missing']) for d in result['decisions']],
                         [('payroll', allow, False), ('hr', None, True)])
        self.assertEqual(self.explain('gina', 'READ', 'payroll', host='127.0.0.2')['decisions'][0]['acl'], deny)
        self.assertEqual([d['operation'] for d in self.explain('gina', '', 'payments')['decisions'] if d['allowed']], ['READ', 'DESCRIBE'])
        self.assertEqual([d['operation'] for d in self.explain('gina', 'PRODUCE', 'new')['decisions']], ['WRITE', 'CREATE'])
        self.assertEqual(self.api.get('/topics')['items'], [])

    def test_warns_before_a_lockout(self):
        alice = self.cluster.api(2, 'alice')
        deny = grant('*', 'ALTER', permission='DENY', host='127.0.0.1')
        alice.post('/acls/preview', deny, status=403)
        [own] = self.api.post('/acls', grant('alice', 'ALTER'))['acls']
        self.assertIn('lock yourself out', alice.post('/acls/preview', deny)['warnings'][0])
        self.assertIn('lock yourself out', alice.post('/acls/deletion-preview', own)['warnings'][0])
        self.assertEqual(self.api.post('/acls/preview', deny)['warnings'], [])
        alice.delete('/acls', **own)
        alice.get('/acls', status=403)

    def test_default_quotas_are_distinct_from_names(self):
        def quotas():
            return [(q['user'], q['user_default'], q['client_id'], q['value']) for q in self.api.get('/quotas', sort='value')['items']]
        key = {'quota': 'producer_byte_rate'}
        for value, entity in enumerate(({'user_default': True}, {'user': '(default)'}, {'user_default': True, 'client_id': 'c'}), 1):
            self.api.put('/quotas', {**entity, **key, 'value': value})
        for bad in ({}, {'user': '', 'client_id': 'c'}, {'user': 'u', 'user_default': True}, {'user': 'u', 'ip_default': True},
                    {'user': 'u', 'value': 0}, {'user': 'u', 'quota': 'x'}):
            self.api.put('/quotas', {**key, 'value': 9, **bad}, status=400)
        expected = [(None, True, None, 1), ('(default)', False, None, 2), (None, True, 'c', 3)]
        self.assertEqual(quotas(), expected)
        self.api.delete('/quotas', user_default=True, **key)
        self.assertEqual(quotas(), expected[1:])

    def test_works_with_a_node_down(self):   # runs last
        self.cluster.kill(1)
        self.assertEqual(self.explain('admin', 'DELETE', 'orders')['decisions'][0]['reason'], 'super_user')
        wait_until(lambda: self.api.request('POST', '/acls', grant('hank', 'DESCRIBE')).status == 201)
        self.assertEqual(len(self.acls('hank')), 1)


if __name__ == '__main__':
    unittest.main()

"""The admin API for schemas, on a cluster without a registry listener."""
import json
import tempfile
import unittest

from support.console import Consoles

ID = {'name': 'id', 'type': 'long', 'default': 2**53 + 1}
NOTE = {'name': 'note', 'type': 'string'}


def record(*fields, name='Order'):
    return {'schema': json.dumps({'type': 'record', 'name': name, 'fields': fields})}


class Schemas(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Consoles(secured=True, settings=['jackdaw.schema.registry.listeners=']))
        cls.api = cls.cluster.api()

    def test_check_register_and_compare(self):
        api, path = self.api, '/subjects/orders-value'
        self.assertTrue(api.post(f'{path}/check', record(ID))['compatible'])
        api.get(path, status=404)
        api.post(f'{path}/versions', record(ID))
        self.assertIn(f'\n    {json.dumps(ID)}\n', self.cluster.api(node=3).get(f'{path}/versions/latest')['schema'])
        verdict = api.post(f'{path}/check', record(ID, NOTE))
        self.assertEqual((verdict['compatible'], verdict['version'], verdict['compatibility']), (False, 1, 'BACKWARD'))
        self.assertIn(verdict['reasons'][0], api.post(f'{path}/versions', record(ID, NOTE), status=409)['message'])
        for action in ('check', 'versions'):
            api.post(f'{path}/{action}', {'schema': '{"type": "nope"}'}, status=400)
        api.put(f'{path}/compatibility', {'compatibility': 'FORWARD'})
        self.assertEqual(api.post(f'{path}/versions', record(ID, NOTE))['version'], 2)
        self.assertIn(f'\n+    {json.dumps(NOTE)}\n', api.get(f'{path}/diff?from=1&to=2')['diff'])
        api.put(f'{path}/compatibility', {'compatibility': None})
        api.put('/subjects/:.:/compatibility', {'compatibility': 'NONE'}, status=400)
        self.assertEqual([api.get(path)[key] for key in ('versions', 'compatibility', 'topic')], [[1, 2], 'BACKWARD', None])

    def test_every_node_lists_its_own_changes(self):
        for node, (kind, text) in enumerate({'AVRO': '"int"', 'JSON': '{"type": "object"}', 'PROTOBUF': 'message A {}'}.items(), 1):
            api = self.cluster.api(node)
            added = api.post(f'/subjects/:.sales:a%2F{node}/versions', {'schema': text})
            page = api.get('/subjects', q='sales', sort='subject', order='desc', limit=1)
            self.assertEqual(page['items'], [{'subject': f':.sales:a/{node}', 'version': 1, 'id': added['id'], 'type': kind}])
            self.assertEqual(page['total'], node)

    def test_references_and_deletion(self):
        api, references = self.api, [{'name': 'Address', 'subject': 'address', 'version': 1}]
        api.post('/subjects/address/versions', record(NOTE, name='Address'))
        api.post('/subjects/customer/versions', {**record({'name': 'home', 'type': 'Address'}), 'references': references})
        api.delete('/subjects/address', status=409)
        self.assertGreaterEqual(api.request('DELETE', '/subjects/customer/versions/').status, 400)
        api.delete('/subjects/customer/versions/1')
        self.assertEqual(api.get('/subjects/customer')['deleted_versions'], [1])
        self.assertEqual(api.get('/subjects/customer/versions/1')['references'], references)
        self.assertEqual([(s['subject'], s['version']) for s in api.get('/subjects', deleted=True)['items']], [('customer', 1)])
        for subject in ('customer', 'address'):
            api.delete(f'/subjects/{subject}', permanent=True)
            api.get(f'/subjects/{subject}', status=404)

    def test_large_diffs_are_bounded(self):
        self.api.put('/subjects/large/compatibility', {'compatibility': 'NONE'})
        for prefix, count in (('a', 15000), ('b', 15000), ('c', 30000)):
            schema = {'type': 'enum', 'name': 'E', 'symbols': [f'{prefix}{n}' for n in range(count)]}
            self.api.post('/subjects/large/versions', {'schema': json.dumps(schema)})
        self.assertEqual(self.api.get('/subjects/large/diff?from=1&to=2')['diff'].count('\n+    "b'), 15000)
        self.api.get('/subjects/large/diff?from=2&to=3', status=413)

    def test_parsing_is_charged_to_the_memory_budget(self):
        def values(i):
            return ''.join(f'  C{i}_{j} = {j};\n' for j in range(250))

        def enums(count, package='codes'):
            text = ''.join(f'enum Code{i} {{\n{values(i)}}}\n' for i in range(count))
            return {'type': 'PROTOBUF', 'schema': f'syntax = "proto3";\npackage {package};\n{text}'}

        # The second schema is small, but every full name repeats its package.
        for schema in (enums(220), enums(30, package='p' * 5000)):
            for action in ('check', 'versions'):
                self.api.post(f'/subjects/codes/{action}', schema, status=413)
        self.api.get('/subjects/codes', status=404)
        self.api.post('/subjects/codes/check', enums(60))

        # Only a transitive level makes the registry parse the large first version.
        cluster = self.enterContext(Consoles(nodes=1))
        api = cluster.api()
        for count in (220, 1):
            with tempfile.NamedTemporaryFile('w', suffix='.proto') as file:
                print(enums(count)['schema'], file=file, flush=True)
                cluster.jackdaw('schema', 'register', 'codes', file.name, '--registry', cluster.registry(1))
            api.put('/subjects/codes/compatibility', {'compatibility': 'NONE'})
        for level, status in (('BACKWARD', 200), ('BACKWARD_TRANSITIVE', 413)):
            api.put('/subjects/codes/compatibility', {'compatibility': level})
            api.post('/subjects/codes/check', enums(2), status=status)

    def test_reference_shared_by_versions_is_charged_once(self):
        api = self.enterContext(Consoles(nodes=1)).api()
        api.post('/subjects/shared/versions', record({**NOTE, 'doc': 'x' * 500_000}, name='Shared'))
        references = [{'name': 'Shared', 'subject': 'shared', 'version': 1}]
        *versions, candidate = ({**record({'name': 'shared', 'type': 'Shared', 'doc': str(n)}), 'references': references}
                                for n in range(21))
        for version in versions:
            api.post('/subjects/user/versions', version)
        api.put('/subjects/user/compatibility', {'compatibility': 'BACKWARD_TRANSITIVE'})
        self.assertTrue(api.post('/subjects/user/check', candidate)['compatible'])

    def test_topic_acls_apply(self):
        self.cluster.jackdaw('topic', 'create', 'visible', node=1)
        self.cluster.jackdaw('acl', 'add', 'alice', 'read', '-t', 'visible', node=1)
        for subject in ('visible-value', 'hidden-value'):
            self.api.post(f'/subjects/{subject}/versions', record(ID))
        alice = self.cluster.api(user='alice')
        self.assertEqual([s['subject'] for s in alice.get('/subjects')['items']], ['visible-value'])
        subject = alice.get('/subjects/visible-value')
        self.assertEqual((subject['topic'], subject['compatibility']), ('visible', None))
        alice.get('/subjects/hidden-value', status=403)
        for node in self.cluster.nodes:
            self.cluster.api(node, 'alice').post('/subjects/visible-value/versions', record(), status=403)


if __name__ == '__main__':
    unittest.main()

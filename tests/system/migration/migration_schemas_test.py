#!/usr/bin/env python3
"""`jackdaw schema import --from-topic` loads an external registry's storage topic into the built-in registry."""
import http.client
import json
import subprocess
import unittest

from support.broker import BIN, Broker, free_port


def record(keytype, subject, value, **key):
    return json.dumps({'keytype': keytype, 'subject': subject, **key, 'magic': 0}) + '\t' + (json.dumps(value) if value else '')


def avro(name, field_type='int'):
    return json.dumps({'type': 'record', 'name': name, 'fields': [{'name': 'f', 'type': field_type}]})


def schema(subject, version, schema_id, text, **more):
    value = {'subject': subject, 'version': version, 'id': schema_id, 'schema': text, 'deleted': False, **more}
    return record('SCHEMA', subject, value, version=version)


HISTORY = [
    record('NOOP', None, None),
    record('FUTURE', None, {'unknown': 1}),
    record('CONFIG', None, {'compatibilityLevel': 'FULL', 'subject': None, 'offset': 2, 'ts': 3}),
    schema('cleared', 1, 2, avro('Cleared'), deleted=True),
    record('CLEAR_SUBJECT', 'cleared', {'subject': 'cleared'}),
    schema('part', 3, 21, avro('Part')),
    schema('order', 1, 22, avro('Order', 'Part'), references=[{'name': 'Part', 'subject': 'part', 'version': 3}]),
    schema('again', 1, 23, avro('First')),
    record('DELETE_SUBJECT', 'again', {'subject': 'again', 'version': 1}),
    schema('again', 2, 24, avro('Second')),
    schema('hard', 1, 25, avro('Hard')),
    record('SCHEMA', 'hard', None, version=1),
    schema('proto', 1, 40, 'syntax = "proto3";\nmessage M { int32 a = 1; }', schemaType='PROTOBUF'),
    schema(':.sales:lead', 1, 21, '{"type":"object"}', schemaType='JSON'),
    record('CONFIG', 'planned', {'subject': 'planned', 'compatibilityLevel': 'NONE', 'alias': None}),
    record('CONFIG', 'order', {'compatibilityLevel': 'NONE'}),
    record('CONFIG', 'order', None),
    record('MODE', 'part', {'subject': 'part', 'mode': 'READONLY'}),
]


class SchemasTopic(unittest.TestCase):
    def setUp(self):
        self.port = free_port()
        self.broker = self.enterContext(Broker([f'jackdaw.schema.registry.listeners=http://127.0.0.1:{self.port}']))
        self.cli('topic', 'create', '_schemas')
        self.assertEqual(self.request('/mode', 'PUT', {'mode': 'READONLY'}), {'mode': 'READONLY'})   # as after a migration

    def cli(self, *arguments, lines=(), status=0):
        done = subprocess.run([BIN / 'jackdaw', '-b', f'127.0.0.1:{self.broker.port}', '--registry', f'http://127.0.0.1:{self.port}',
                               *arguments], input='\n'.join(lines), capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def produce(self, *lines):
        self.cli('produce', '_schemas', '-k', '\t', '--empty-is-null', lines=lines)

    def request(self, path, method='GET', body=None):
        connection = http.client.HTTPConnection('127.0.0.1', self.port, timeout=30)
        self.addCleanup(connection.close)
        connection.request(method, path, body and json.dumps(body), {'Content-Type': 'application/json'})
        return json.load(connection.getresponse())

    def versions(self, query=''):
        return {(s['subject'], s['version'], s['id']) for s in self.request('/schemas?subjectPrefix=:*:' + query)}

    def test_keeps_ids_versions_and_settings(self):
        self.produce(*HISTORY)
        self.assertIn('is missing', self.cli('schema', 'import', '--from-topic', '--dry-run'))
        self.assertEqual(self.versions(), set())
        live = {('part', 3, 21), ('order', 1, 22), ('again', 2, 24), ('proto', 1, 40), (':.sales:lead', 1, 21)}
        for topic in [], ['_schemas']:
            self.assertIn('skipped 1 record', self.cli('schema', 'import', '--from-topic', *topic))
            self.assertEqual(self.versions(), live)
            self.assertEqual(self.versions('&deleted=true'), live | {('again', 1, 23)})
        self.assertEqual([self.request('/config' + s).get('compatibilityLevel') for s in ('', '/planned', '/order')],
                         ['FULL', 'NONE', None])
        self.assertEqual(self.request('/mode/part'), {'mode': 'READONLY'})
        self.assertEqual(self.request('/subjects/new/versions', 'POST', {'schema': avro('New')})['id'], 41)

    def test_stays_read_only_while_schemas_are_missing(self):
        self.assertIn('contains no schemas', self.cli('schema', 'import', '--from-topic', status=1))
        self.cli('schema', 'import', '--from-topic', 'absent', status=4)
        self.cli('schema', 'import', status=2)
        for invalid in schema('b', 1, 2, 'not Avro'), schema('b', 1, 'two', avro('B')):
            self.produce(schema('a', 1, 1, avro('A')), record('SCHEMA', 'b', None, version=1), invalid)
            self.cli('schema', 'import', '--from-topic', status=1)
            self.assertEqual(self.request('/mode'), {'mode': 'READONLY'})
        self.produce(record('SCHEMA', 'b', None, version=1), record('CONFIG', None, {'compatibilityLevel': 'NONE'}))
        self.cli('schema', 'import', '--from-topic')
        self.assertEqual(self.request('/mode'), {'mode': 'READWRITE'})


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""jackdaw schema, and registered values in produce and consume, against the registry of a running broker."""
import http.client
import json
import os
import pathlib
import subprocess
import tempfile
import unittest

from support.broker import BIN, Broker, free_port

OK, FAILED, USAGE, UNREACHABLE, NOT_FOUND = 0, 1, 2, 3, 4

ORDER = {'type': 'record', 'name': 'Order', 'fields': [{'name': 'id', 'type': 'long'}]}


class Schemas(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.broker, cls.registry = cls.start()

    @classmethod
    def start(cls):
        """A broker, and where its registry is."""
        port = free_port()
        broker = Broker([f'jackdaw.schema.registry.listeners=http://localhost:{port}']).start()
        cls.addClassCleanup(broker.__exit__)
        return broker, f'http://localhost:{port}'

    def setUp(self):
        self.name = self.id().rsplit('.', 1)[-1].replace('_', '-')

    def jackdaw(self, *arguments, text='', status=OK, registry=None):
        """What it printed, and what it said on standard error."""
        environment = {**os.environ, 'JACKDAW_BOOTSTRAP': f'127.0.0.1:{self.broker.port}',
                       'JACKDAW_REGISTRY': registry or self.registry}
        done = subprocess.run([BIN / 'jackdaw', *arguments], input=text, capture_output=True, text=True, timeout=60,
                              check=False, env=environment)
        self.assertEqual(done.returncode, status, f'{arguments}: {done.stdout}{done.stderr}')
        return done.stdout, done.stderr

    def schema(self, name, schema):
        path = self.folder / name
        path.write_text(schema if isinstance(schema, str) else json.dumps(schema))
        return str(path)

    def consumed(self, *arguments):
        return self.jackdaw('consume', self.name, '--until', 'end', *arguments)

    def test_values_go_in_as_json_and_come_out_as_json(self):
        self.jackdaw('topic', 'create', self.name, '-p', '1')
        for schema, word in ((self.schema('a.avsc', ORDER), 'avro'),
                             (self.schema('a.proto', 'syntax = "proto3"; message Order { int32 id = 1; }'), 'protobuf'),
                             (self.schema('a.json', {'type': 'object', 'properties': {'id': {'type': 'integer'}}}),
                              'json-schema')):
            self.jackdaw('schema', 'level', '--set', 'NONE')
            self.jackdaw('produce', self.name, '--value', word, '--schema', schema, text='{"id": 1}\n{"id": 2}\n')
        self.assertEqual([json.loads(line) for line in self.consumed('--value-format', 'registry')[0].splitlines()],
                         [{'id': 1}, {'id': 2}] * 3)
        # Behind a zero and the schema's id, as serializers of other clients write them.
        first = json.loads(self.jackdaw('-o', 'json', 'schema', 'get', f'{self.name}-value', '1')[0])
        record = json.loads(self.consumed('-o', 'json', '--value-format', 'registry', '-c', '1')[0])
        self.assertEqual((record['value'], record['value_schema_id']), ({'id': 1}, first['id']))
        raw = json.loads(self.consumed('-o', 'json', '-c', '1')[0])
        self.assertEqual(raw['value'].encode(), bytes([0]) + first['id'].to_bytes(4, 'big') + bytes([2]))

    def test_keys_may_be_registered_too(self):
        self.jackdaw('topic', 'create', self.name)
        self.jackdaw('produce', self.name, '--schema', self.schema('b.avsc', ORDER), '-k', '|',
                     '--key-schema', self.schema('k.avsc', '"string"'), text='"a"|{"id": 7}\n')
        self.assertEqual(self.consumed('--value-format', 'registry', '--key', '--key-format', 'registry')[0], '"a"\t{"id":7}\n')

    def test_a_line_that_does_not_fit_is_named_with_its_field(self):
        self.jackdaw('topic', 'create', self.name)
        said = self.jackdaw('produce', self.name, '--schema', self.schema('c.avsc', ORDER),
                            text='{"id": 1}\n{"id": "two"}\n', status=FAILED)[1]
        self.assertRegex(said, r'jackdaw: line 2: invalid value: .*\bid\b')
        self.assertEqual(self.consumed('--value-format', 'registry')[0], '{"id":1}\n')
        said = self.jackdaw('produce', self.name, '--value', 'avro', status=USAGE)[1]
        self.assertIn('requires --schema', said)

    def test_what_has_no_schema_does_not_end_the_reading(self):
        self.jackdaw('topic', 'create', self.name, '-p', '1')
        self.jackdaw('produce', self.name, text='plain\n')
        self.jackdaw('produce', self.name, '--schema', self.schema('d.avsc', ORDER), text='{"id": 1}\n')
        self.jackdaw('produce', self.name, '--value-format', 'text', text='text\n')
        printed, said = self.consumed('--value-format', 'registry')
        self.assertEqual(printed, 'plain\n{"id":1}\ntext\n')
        self.assertEqual(said.count('has no schema ID'), 1, said)
        self.jackdaw('consume', self.name, '--value-format', 'registry', registry='http://127.0.0.1:1', status=UNREACHABLE)

    def test_many_unknown_schema_ids_do_not_end_the_lookups(self):
        self.jackdaw('topic', 'create', self.name, '-p', '1')
        self.jackdaw('produce', self.name, text=''.join(f'\0\0\0A{letter}x\n' for letter in 'abcdefghijklmnopqrst'))
        self.jackdaw('produce', self.name, '--schema', self.schema('h.avsc', ORDER), text='{"id": 1}\n')
        self.assertEqual(self.consumed('--value-format', 'registry')[0].splitlines()[-1], '{"id":1}')

    def test_import_takes_over_another_registry(self):
        other = self.start()[1]
        self.jackdaw('schema', 'register', 'a-value', self.schema('e.avsc', ORDER))
        self.jackdaw('schema', 'register', ':.sales:b', self.schema('f.avsc', '"string"'))
        self.jackdaw('schema', 'delete', 'a-value')
        printed = self.jackdaw('schema', 'import', '--from', self.registry, registry=other)[0]
        self.assertRegex(printed, r'compared 2 contexts, .* no differences\n')
        listed = ('schema', 'list', '--deleted')
        self.assertEqual(self.jackdaw(*listed)[0], self.jackdaw(*listed, registry=other)[0])

    def test_an_invalid_schema_is_refused_by_check(self) -> None:
        said = self.jackdaw('schema', 'check', self.name, self.schema('g.avsc', '"nonsense"'), status=FAILED)[1]
        self.assertIn('nonsense', said)

    def test_an_empty_list_may_be_for_lack_of_rights(self) -> None:
        self.assertIn('no schemas that you are authorized to see', self.jackdaw('schema', 'list', registry=self.start()[1])[1])

    def test_the_log_names_a_version_that_is_too_large_for_the_topic_of_schemas(self) -> None:
        broker, registry = self.start()
        large = self.schema('h.avsc', {**ORDER, 'doc': 'x' * 2_000_000})
        self.jackdaw('schema', 'register', 'large', large, registry=registry)
        self.jackdaw('-b', f'127.0.0.1:{broker.port}', 'consume', '_schemas', '--until', 'end')
        broker.said('"subject":"large","version":1.* of _schemas exceeds')

    def test_a_setting_names_the_hosts_of_a_proxy(self) -> None:
        port = free_port()
        with Broker([f'jackdaw.schema.registry.listeners=http://127.0.0.1:{port}',
                     'jackdaw.http.host.names=ui.example, schemas.example']).start():
            for host, status in (('schemas.example', 200), ('other.example', 421)):
                connection = http.client.HTTPConnection('127.0.0.1', port, timeout=30)
                self.addCleanup(connection.close)
                connection.request('GET', '/subjects', headers={'Host': host, 'Origin': f'https://{host}'})
                self.assertEqual(connection.getresponse().status, status)
        status, said = Broker(['jackdaw.http.host.names=https://schemas.example']).refusal()
        self.assertEqual(status, 1)
        self.assertIn('expected full host names', said)

    def test_a_browser_needs_a_known_host_also_without_a_console(self) -> None:
        port = free_port()
        with Broker([f'jackdaw.schema.registry.listeners=http://:{port}']):
            for host, origin, status in (('other.example', True, 421), ('other.example', False, 200), ('registry', True, 200)):
                connection = http.client.HTTPConnection('127.0.0.1', port, timeout=30)
                self.addCleanup(connection.close)
                connection.request('GET', '/subjects', headers={'Host': host} | ({'Origin': f'http://{host}'} if origin else {}))
                self.assertEqual(connection.getresponse().status, status, host)


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Protobuf schemas that Confluent's registry took and protoc refuses: imported, kept, and used for records."""
import json
import subprocess
import unittest
import urllib.error
import urllib.request
from typing import Any

from support.broker import BIN, Broker, free_port

PROTO3 = 'syntax = "proto3"; '
# By topic: the schema, a record, and a next version that protoc takes.
OLD = {'fields': ('message A { int32 foo_bar = 1; string fooBar = 2; }', {'foo_bar': 1, 'fooBar': 'b'},
                  'message A { int32 foo_bar = 1; string text = 2; }'),
       'zero': ('message A { E e = 1; } enum E { X = 1; Y = 2; }', {'e': 'Y'},
                'message A { E e = 1; } enum E { NONE = 0; X = 1; Y = 2; }'),
       'values': ('message A { F f = 1; } enum E { N = 0; X = 1; } enum F { N = 0; X = 2; }', {'f': 'X'},
                  'message A { F f = 1; } enum F { N = 0; X = 2; }')}


class Node:
    def __init__(self, test: unittest.TestCase) -> None:
        self.registry = f'http://127.0.0.1:{free_port()}'
        self.broker = test.enterContext(Broker([f'jackdaw.schema.registry.listeners={self.registry}']))

    def ask(self, method: str, path: str, body: dict[str, Any]) -> tuple[int, Any]:
        request = urllib.request.Request(self.registry + path, json.dumps(body).encode(), {'Content-Type': 'application/json'},
                                         method=method)
        try:
            with urllib.request.urlopen(request, timeout=20) as answer:
                return answer.status, json.load(answer)
        except urllib.error.HTTPError as refusal:
            return refusal.code, json.load(refusal)

    def register(self, subject: str, text: str, **more: Any) -> int:
        return self.ask('POST', f'/subjects/{subject}/versions', {'schemaType': 'PROTOBUF', 'schema': PROTO3 + text, **more})[0]

    def jackdaw(self, *arguments: str, stdin: bytes = b'') -> subprocess.CompletedProcess[bytes]:
        return subprocess.run([BIN / 'jackdaw', '-b', f'127.0.0.1:{self.broker.port}', '--registry', self.registry, *arguments],
                              input=stdin, capture_output=True, timeout=60, check=False)


class ProtobufImport(unittest.TestCase):
    def succeeds(self, node: Node, *arguments: str, stdin: bytes = b'') -> str:
        done = node.jackdaw(*arguments, stdin=stdin)
        self.assertEqual(done.returncode, 0, (arguments, done.stdout, done.stderr))
        return done.stdout.decode()

    def test_old_schemas_come_along_and_serve_records_after_a_restart(self) -> None:
        source, node = Node(self), Node(self)
        source.ask('PUT', '/mode', {'mode': 'IMPORT'})
        for number, (topic, (text, _, _)) in enumerate(OLD.items(), 1):
            self.assertEqual(node.register('new', text), 422)
            self.assertEqual(source.register(f'{topic}-value', text, id=number, version=1), 200)
        source.ask('PUT', '/mode', {'mode': 'READWRITE'})
        self.assertIn('no differences', self.succeeds(node, 'schema', 'import', '--from', source.registry))
        node.broker.stop()
        node.broker.start()
        for number, (topic, (_, record, next_text)) in enumerate(OLD.items(), 1):
            self.succeeds(node, 'topic', 'create', topic, '-p', '1')
            self.succeeds(node, 'config', 'set', 'topic', topic, 'jackdaw.schema.validation=payload')
            self.succeeds(node, 'produce', topic, '--schema', 'latest', stdin=json.dumps(record).encode() + b'\n')
            cut_off = node.jackdaw('produce', topic, '--value-format', 'text', stdin=b'\0' + number.to_bytes(4, 'big') + b'\0\x08\n')
            self.assertIn(f'is not valid against schema {number}', cut_off.stderr.decode())
            self.assertEqual(json.loads(self.succeeds(node, 'consume', topic, '--until', 'end', '--value-format', 'registry')), record)
            self.assertEqual(node.register(f'{topic}-value', 'message A { double other = 1; }'), 409)
            self.assertEqual(node.register(f'{topic}-value', next_text), 200)

    def test_an_old_schema_can_be_sent_again_and_tagged(self) -> None:
        node, text = Node(self), OLD['fields'][0]
        node.ask('PUT', '/mode', {'mode': 'IMPORT'})
        self.assertEqual(node.register('a', text, id=1, version=1), 200)
        node.ask('PUT', '/mode', {'mode': 'READWRITE'})
        node.ask('PUT', '/config', {'defaultMetadata': {'properties': {'owner': 'sales'}}})
        self.assertEqual(node.register('a', text), 200)
        entity = {'schemaEntity': {'entityPath': 'A.foo_bar', 'entityType': 'sr_field'}}
        for body, status in (({'schemaTagsToAdd': [{**entity, 'tags': ['PII']}]}, 422), ({'tagsToAdd': [{**entity, 'tag': ['PII']}]}, 400),
                             ({'tagsToAdd': [{**entity, 'tags': ['PII']}]}, 200)):
            self.assertEqual(node.ask('POST', '/subjects/a/versions/1/tags', body)[0], status, body)

    def test_a_reference_named_like_confluents_decimal_is_passed_over_as_in_stored_schemas(self) -> None:
        node = Node(self)
        node.register('other', 'message Other {}')
        reference = {'name': 'confluent/type/decimal.proto', 'subject': 'other', 'version': 1}
        text = 'import "confluent/type/decimal.proto"; message A { confluent.type.Decimal d = 1; }'
        self.assertEqual(node.register('a', text, references=[reference]), 200)

    def test_a_reserved_field_is_found_in_a_later_message(self) -> None:
        node = Node(self)
        node.ask('PUT', '/config', {'validateFields': True})
        text = 'message A { string name = 1; } message B { string email = 1; }'
        self.assertEqual(node.register('a', text, metadata={'properties': {'confluent:reserved': 'email'}}), 409)
        self.assertEqual(node.register('a', text, metadata={'properties': {'confluent:reserved': 'phone'}}), 200)


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Record formats, the topic's subject, and edits of a resent record, through the admin API."""
import json
import struct
import unittest

from support.console import Consoles
from console_examples import create_topic_on
from support.waiting import wait_until

INVOICE = json.dumps({'type': 'record', 'name': 'Invoice', 'fields': [{'name': 'id', 'type': 'int'}]})
SHOP = 'syntax = "proto3"; package shop; message Customer { string id = 1; } message Order { int64 cents = 1; string id = 2; }'


def hex_header(key, value):
    return {'key': key, 'value': value.hex(), 'value_format': 'hex'}


def framing(schema_id):
    return struct.pack('>bi', 0, schema_id)


class Formats(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.api = cls.enterClassContext(Consoles(nodes=1)).api()

    def create(self, topic, kind=None, schema=None):
        """Returns the path of the records and the ID of the value schema."""
        create_topic_on(self.api, topic, 1)
        path = f'/topics/{topic}/records'
        wait_until(lambda: self.api.request('GET', path).body.get('unavailable_partitions') == [])
        if kind:
            self.api.post(f'/subjects/{topic}-value/versions', {'schema': schema, 'type': kind})
        return path, self.api.post(f'{path}/schemas', {})['value']['schema_id']

    def stored(self, path, sent, part='value'):
        return self.api.request('GET', f'{path}/0/{sent["offset"]}/download', part=part).body

    def malformed(self, path, **query):
        return [record['offset'] for record in self.api.get(path, malformed=True, order='oldest', **query)['items']]

    def test_a_value_without_a_schema_id_is_malformed_in_an_avro_topic(self):
        path, schema_id = self.create('invoices', 'AVRO', INVOICE)
        for body in ({'value': '{"id": 1}', 'value_format': 'registry'}, {'value': '{"id": 7}', 'value_format': 'text'},
                     {'value': None},
                     {'value': '02', 'value_format': 'hex', 'headers': [hex_header('__value_schema_id', framing(schema_id))]}):
            self.api.post(path, body)
        self.assertEqual(self.malformed(path), [1])
        self.assertIn("no schema ID, but subject 'invoices-value'", self.api.get(f'{path}/0/1')['value_info']['fallback_reason'])

    def test_plain_json_is_valid_with_a_json_schema_subject_or_a_similar_subject(self):
        self.api.post('/subjects/plain-value-old/versions', {'schema': INVOICE})
        for path, _ in (self.create('described', 'JSON', '{"type": "object"}'), self.create('plain')):
            self.api.post(path, {'value': '{"id": 7}', 'value_format': 'text'})
            self.assertEqual(self.malformed(path), [])
            self.assertIsNone(self.api.get(f'{path}/0/0')['value_info']['fallback_reason'])

    def test_produces_any_protobuf_message(self):
        path, schema_id = self.create('orders', 'PROTOBUF', SHOP)
        body = {'value': '{"id": "o"}', 'value_format': 'registry'}
        self.assertIn('shop.Order', self.api.post(path, body, status=400)['message'])
        self.assertEqual(self.stored(path, self.api.post(path, {**body, 'value_message': 'Customer'})), framing(schema_id) + b'\0\x0a\1o')
        self.assertEqual(self.stored(path, self.api.post(path, {**body, 'value_message': 'Order'})), framing(schema_id) + b'\2\2\x12\1o')
        self.assertEqual(self.api.get(f'{path}/0/1')['value_info']['message'], 'shop.Order')
        schemas = self.api.post(f'{path}/schemas', {})
        self.assertEqual((schemas['key']['state'], schemas['value']['message']), ('absent', 'shop.Order'))
        self.assertIn('cents', json.loads(schemas['value']['template']))
        edited = self.api.post(f'{path}/0/1/resend', {'value': {'text': '{"id": "p"}', 'format': 'registry', 'json_style': 'readable'}})
        self.assertEqual(self.stored(path, edited), framing(schema_id) + b'\2\2\x12\1p')

    def test_protobuf_without_a_registry(self):
        path, _ = self.create('bare')
        proto = {'value_format': 'protobuf', 'proto_file': SHOP, 'value_message': 'Order'}
        self.assertEqual(self.stored(path, self.api.post(path, {'value': '{"id": "o"}', **proto})), b'\x12\1o')
        self.assertEqual(json.loads(self.api.post(f'{path}/0/0/read', proto)['value'])['id'], 'o')
        self.assertEqual(len(self.api.post(f'{path}/search', {'field': 'id', 'field_value': 'o', **proto})['items']), 1)
        for invalid in ({'value_message': ''}, {'value_message': 'Absent'}, {'proto_file': 'message {'}, {'proto_file': ''}):
            self.api.post(f'{path}/0/0/read', {**proto, **invalid}, status=400)
            self.api.post(path, {'value': '{}', **proto, **invalid}, status=400)

    def test_reads_and_searches_a_windowed_count(self):
        path, _ = self.create('counts')
        formats = {'key_window': 'time', 'value_format': 'int64'}
        sent = self.api.post(path, {'key': '{"key": "eu", "start": "2024-05-01T10:00:00Z"}', 'value': '42', **formats})
        self.assertEqual(self.stored(path, sent, 'key'), b'eu' + struct.pack('>q', 1714557600000))
        [record] = self.api.get(path, text='2024-05-01', window_size_ms=60_000, **formats)['items']
        self.assertEqual((json.loads(record['key'])['end'], record['value']), ('2024-05-01T10:01:00.000Z', '42'))
        self.assertEqual((self.malformed(path, **formats), self.malformed(path, value_format='int32')), ([], [0]))

    def test_a_resend_keeps_the_parts_that_were_not_edited(self):
        path, schema_id = self.create('edited', 'AVRO', INVOICE)
        headers = [hex_header('a', b'\xff\r\n'), {'key': 'a', 'value': None}, hex_header('__value_schema_id', framing(schema_id))]
        self.api.post(path, {'key': 'ff00', 'key_format': 'hex', 'value': '02', 'value_format': 'hex', 'headers': headers})
        resend = f'{path}/0/0/resend'
        self.assertEqual(self.api.post(resend, {'value': {'text': '{"id": 2}'}}, status=400)['field'], 'value')
        sent = self.api.post(resend, {'value': {'text': '{"id": 2}', 'format': 'registry'}})
        self.assertEqual((self.stored(path, sent, 'key'), self.stored(path, sent)), (b'\xff\0', b'\4'))
        self.assertEqual(self.api.get(f'{path}/0/1')['headers'], self.api.get(f'{path}/0/0')['headers'])
        headers = [{'source_index': 1}, {'key': 'b', 'value': 'x\r\ny'}, {'source_index': 0}]
        self.api.post(resend, {'key': {'text': None}, 'headers': headers})
        record = self.api.get(f'{path}/0/2')
        self.assertEqual((record['key'], record['value']), (None, '02'))
        self.assertEqual([(h['key'], h['value']) for h in record['headers']], [('a', None), ('b', 'x\r\ny'), ('a', 'ff0d0a')])
        self.assertEqual(self.api.post(resend, {'headers': [{'source_index': 3}]}, status=400)['field'], 'headers')
        self.assertEqual(self.api.post(resend, {'value': {'text': '{"id": "x"}', 'format': 'registry'}}, status=400)['field'], 'value.id')


if __name__ == '__main__':
    unittest.main(warnings='ignore')

#!/usr/bin/env python3
"""Export and import of records through the admin API."""
import base64
import csv
import io
import json
import unittest

from support.console import Consoles
from support.waiting import wait_until

INVOICE = {'type': 'record', 'name': 'Invoice', 'fields': [{'name': 'id', 'type': 'int'}]}


class Files(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.api = cls.enterClassContext(Consoles(nodes=1)).api()

    def create(self, topic, partitions=1, schema=None):
        self.api.post('/topics', {'topic': topic, 'partitions': partitions, 'replication_factor': 1,
                                  'configs': {'min.insync.replicas': '1'}}, status=201)
        wait_until(lambda: self.api.request('GET', f'/topics/{topic}/records').body.get('unavailable_partitions') == [])
        if schema:
            self.api.post(f'/subjects/{topic}-value/versions', {'schema': json.dumps(schema)})

    def export(self, topic, kind, **search):
        chunks = []
        while True:
            chunk = self.api.post(f'/topics/{topic}/export', {'format': kind, 'search': search})
            self.assertEqual((chunk['skipped'], chunk['unavailable_partitions']), ([], []))
            chunks.append(chunk['text'])
            if not chunk['has_more']:
                return chunks
            search['cursor'] = chunk['next_cursor']

    def step(self, path, data, step, options, size=None):
        end = step['position'] + (size or step['wanted_bytes'])
        body = {'data': base64.b64encode(data[step['position']:end]).decode(), 'last': end >= len(data), 'token': step['next_token']}
        return self.api.request('POST', path, {**body, **options})

    def validate(self, topic, data, **options):
        """Returns the last response or the error."""
        step = {'position': 0, 'wanted_bytes': 10, 'next_token': '', 'complete': False}
        while step.get('complete') is False:
            step = self.step(f'/topics/{topic}/import/validate', data, step, options).body
        return step

    def load(self, topic, data, **options):
        """Sends each step twice, with chunks of different sizes, as a client can after a lost response."""
        step = self.validate(topic, data, **options)
        self.assertTrue(step.get('complete'), step)
        step['complete'] = False
        while not step['complete']:
            self.step(f'/topics/{topic}/import', data, step, options, size=1 << 20)
            response = self.step(f'/topics/{topic}/import', data, step, options)
            self.assertEqual(response.status, 200, response.body)
            step = response.body
            self.assertEqual((step['rejected'], step['uncertain']), ([], None))
        return step['records']

    def stored(self, topic):
        records = self.api.get(f'/topics/{topic}/records', order='oldest', limit=100, key_format='hex', value_format='hex')['items']
        return [[record[name] for name in ('partition', 'offset', 'timestamp', 'key', 'value', 'headers')]
                for record in sorted(records, key=lambda record: (record['partition'], record['offset']))]

    def test_an_unedited_export_gives_the_same_bytes(self):
        self.create('source', 2, INVOICE)
        headers = [{'key': 'a', 'value': 'x\r\ny'}, {'key': 'a', 'value': None}, {'key': 'b', 'value': '00ff', 'value_format': 'hex'}]
        for body in ({'key': '{"id": 1}', 'value': '{"id": 5}', 'value_format': 'registry', 'headers': headers},
                     {'key': '', 'value': None}, {'key': None, 'value': ''}, {'key': '007', 'value': '=1+1'},
                     {'key': 'ff00', 'key_format': 'hex', 'value': '{ "id": 1.50,\n"é": [] }'}):
            self.api.post('/topics/source/records', {'value_format': 'text', **body})
        rows = [json.loads(line) for line in ''.join(self.export('source', 'jsonl')).splitlines()]
        self.assertEqual([row['value'] for row in rows if row['value_format'] == 'avro'], [{'id': 5}])
        for kind in ('jsonl', 'csv'):
            text = ''.join(self.export('source', kind, columns=['value.id', 'header.a']))
            self.create(kind, 2)
            self.assertEqual(self.load(kind, text.encode(), keep_timestamps=True, keep_partitions=True), 5)
            self.assertEqual(self.stored(kind), self.stored('source'))
        table = list(csv.DictReader(io.StringIO(text.removeprefix('\ufeff'), newline='')))
        self.assertIn("'=1+1", [row['value'] for row in table])
        self.assertEqual(sorted(row['value.id'] for row in table), ['', '', '', '1.50', '5'])

    def test_a_large_file_takes_few_steps_and_has_no_duplicates(self):
        self.create('many')
        data = ('key,value\n' + ''.join(f'k{i},v{i}\n' for i in range(12_000))).encode()
        self.assertIn('line 12002', self.validate('many', data + b'last,')['message'])
        self.assertEqual(self.stored('many'), [])
        self.assertEqual(self.load('many', data), 12_000)
        chunks = self.export('many', 'jsonl')
        self.assertLess(len(chunks), 10)
        self.assertEqual([json.loads(line)['value'] for line in ''.join(chunks).splitlines()], [f'v{i}' for i in range(12_000)])

    def test_writes_only_the_validated_file(self):
        self.create('changed')
        step = self.step('/topics/changed/import', b'', self.validate('changed', b'value\na\n'), {}).body
        self.assertIn('differs', self.step('/topics/changed/import', b'value\nb\n', step, {}).body['message'])
        self.assertIn('options', self.step('/topics/changed/import', b'value\na\n', step, {'bare_values': True}).body['message'])
        self.assertEqual(self.stored('changed'), [])

    def test_warns_about_a_changed_key(self):
        self.create('keys')
        self.api.post('/topics/keys/records', {'key': '1.234', 'value': 'a'})
        text = ''.join(self.export('keys', 'csv'))
        for key, is_changed in ((',1.234,', False), (',1234,', True)):
            warnings = self.validate('keys', text.replace(',1.234,', key).encode())['warnings']
            self.assertEqual(any('keys were changed' in warning for warning in warnings), is_changed, warnings)

    def test_rejects_a_schema_id_that_means_another_schema(self):
        fields = [{'name': 'a', 'type': 'int'}, {'name': 'b', 'type': 'int'}]
        self.create('pairs', schema={'type': 'record', 'name': 'Pair', 'fields': fields})
        self.api.post('/topics/pairs/records', {'value': '{"a": 1, "b": 2}', 'value_format': 'registry'})
        row = json.loads(''.join(self.export('pairs', 'jsonl')))
        checksum, original = row['value_original'].split(':')
        # A registry with the same fields in the opposite order gives the second payload.
        for payload, is_foreign in ((b'\2\4', False), (b'\4\2', True)):
            row['value_original'] = checksum + ':' + base64.b64encode(base64.b64decode(original)[:5] + payload).decode()
            data = json.dumps(row).encode()
            self.assertEqual('destination_schemas' in self.validate('pairs', data).get('message', ''), is_foreign)
            warnings = self.validate('pairs', data, allow_missing_schema_ids=True)['warnings']
            self.assertEqual(any('another registry' in warning for warning in warnings), is_foreign, warnings)
        prefix = base64.b64decode(original)[:5]
        for value, problem in ((prefix + b'\2\4', None), (prefix + b'\2', 'another schema'), (b'\0\0\0\x7f\0', 'not in this registry')):
            step = self.validate('pairs', json.dumps({'value_base64': base64.b64encode(value).decode()}).encode())
            self.assertTrue(problem in step['message'] if problem else step['complete'], step)

    def test_plain_json_needs_the_subject_of_an_avro_topic(self):
        self.create('invoices', schema=INVOICE)
        data = b'{"key": "a", "value": {"id": 3}}'
        self.assertIn("subject 'invoices-value' requires a schema ID", self.validate('invoices', data)['message'])
        preview, = self.validate('invoices', data, destination_schemas=True, preview_records=5)['preview']
        self.assertEqual((preview['line'], preview['record']['value_info']['format']), (1, 'avro'))
        self.load('invoices', data, destination_schemas=True)
        exported = ''.join(self.export('invoices', 'jsonl'))
        self.load('invoices', exported.replace('{"id":3}', '{"id":4}').encode())
        self.assertEqual([row[4][10:] for row in self.stored('invoices')], ['06', '08'])


if __name__ == '__main__':
    unittest.main(warnings='ignore')

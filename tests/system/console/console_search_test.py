#!/usr/bin/env python3
"""Search conditions and columns through the admin API."""
import json
import time
import unittest

from support.console import Api, Consoles
from support.waiting import wait_until


def condition(field, operator, value='', **more):
    return {'field': field, 'operator': operator, 'value': value, **more}


class Search(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Consoles())
        cls.api = cls.cluster.api()

    def create(self, topic):
        with self.cluster.client() as client:
            client.create_topic(topic, 1, [('retention.ms', '-1')])
        path = f'/topics/{topic}/records'
        wait_until(lambda: self.api.request('GET', path).status == 200)
        return path

    def search(self, path, *conditions, **query):
        query = {'conditions': conditions, 'order': 'oldest', 'limit': 1, **query}
        pages = [self.api.post(f'{path}/search', query)]
        while pages[-1]['has_more']:
            pages.append(self.api.post(f'{path}/search', {'cursor': pages[-1]['next_cursor'], **query}))
        return [record for page in pages for record in page['items']]

    def offsets(self, path, *conditions, **query):
        return [record['offset'] for record in self.search(path, *conditions, **query)]

    def test_conditions_and_columns(self):
        path, now = self.create('orders'), int(time.time() * 1000)
        for value, hours in (('{"note": "%s", "amount": 100.00, "city": "Z\\u00dcRICH"}' % ('x' * 5000), 30),
                             ('{"amount": "100.01"}', 30), ('{"amount": 250}', 0), (None, 0)):
            self.api.post(path, {'key': 'k', 'value': value, 'timestamp': now - hours * 3_600_000,
                                 'headers': [{'key': 'trace.id', 'value': f'h{hours}'}]})
        above = condition('value.amount', 'greater', '100')
        self.assertEqual(self.offsets(path, above), [1, 2])
        self.assertEqual(self.offsets(path, above, condition('timestamp', 'less', '-1d')), [1])
        self.assertEqual(self.offsets(path, above, condition('value', 'missing'), match='any'), [1, 2, 3])
        self.assertEqual(self.offsets(path, above, condition('value', 'missing'), match='any', to_time='-1d'), [1])
        tested = self.api.post(f'{path}/search', {'conditions': [above, condition('value.city', 'less', '5')]})['tested_conditions']
        self.assertEqual({one['condition']: one['compared'] for one in tested}, {'value.amount > 100': True, 'value.city < 5': False})
        self.assertEqual(self.offsets(path, from_time=str(now)), [2, 3])
        self.assertEqual(self.offsets(path, to_time=str(now)), [0, 1])
        self.assertEqual(self.offsets(path, condition('header.trace.id', 'not_equals', 'h30')), [2, 3])
        self.assertEqual(self.offsets(path, condition('key', 'equals', 'k'), text='250'), [2])
        [found] = self.search(path, condition('value.city', 'equals', 'z\u00fcrich', ignore_case=True), max_bytes=100,
                              columns=['value.amount', 'header.trace.id', 'value.none', 'key', 'value.note'])
        self.assertTrue(found['value_info']['truncated'])
        self.assertEqual(found['columns'], ['100.00', 'h30', None, 'k', 'x' * 61 + '\u2026'])
        for query in ({'conditions': [condition('amount', 'exists')]}, {'conditions': [condition('offset', 'less', 'x')]},
                      {'conditions': [above] * 33}, {'columns': ['key'] * 33}, {'to_time': 'soon'}):
            self.api.post(f'{path}/search', query, status=400)

    def test_protobuf_names_and_undecoded_values(self):
        path = self.create('typed')
        schema = {'schemaType': 'PROTOBUF', 'schema': 'syntax = "proto3"; message R { int64 order_id = 1; }'}
        registered = Api(self.cluster.registry_ports[1]).fetch('POST', '/subjects/r/versions', schema, {'Accept': 'application/json'})
        for number in (2**53, 2**53 + 1):
            self.api.post(path, {'value': json.dumps({'orderId': str(number)}), 'value_format': 'registry',
                                 'value_schema_id': registered.body['id']})
        self.api.post(path, {'value': '000000ffff01', 'value_format': 'hex'})
        self.assertEqual([record['value_info']['malformed'] for record in self.search(path)], [False, False, False])
        for style in ('raw', 'readable'):
            for name in ('order_id', 'orderId'):
                self.assertEqual(self.offsets(path, field=name, field_value=str(2**53), json_style=style), [0])
                self.assertEqual(self.offsets(path, condition(f'value.{name}', 'not_equals', str(2**53)), json_style=style), [1])
        self.api.post(path, {'value': f'00{registered.body["id"]:08x}0008', 'value_format': 'hex'})
        self.assertIn('not valid against', self.api.get(f'{path}/0/3')['value_info']['fallback_reason'])


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Reading, searching, producing and resending records through the admin API."""
import base64
import gzip
import json
import struct
import unittest

from support import kafka
from support.api import Connection, patiently
from support.console import Api, Consoles
from support.waiting import wait_until

BIG = 9007199254740993   # a double cannot hold it


def raw_batch(value, headers=0, compress=False):
    """One record with `headers` empty headers."""
    body = b'\0\0\0\1' + kafka.varint(len(value)) + value + kafka.varint(headers) + b'\0\1' * headers
    record = kafka.varint(len(body)) + body
    rest = struct.pack('>hiqqqhii', compress, 0, 1, 1, -1, -1, -1, 1) + (gzip.compress(record) if compress else record)
    return struct.pack('>qiibI', 0, len(rest) + 9, -1, 2, kafka.crc32c(rest)) + rest


def values(records):
    return [record['value'] for record in records]


class Records(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Consoles())
        cls.api = cls.cluster.api()

    def create(self, topic, partitions=1):
        """A single partition is on node 2, so that node 1 forwards the requests."""
        with self.cluster.client() as client:
            client.create_topic(topic, partitions, [('retention.ms', '-1')], nodes=[2] if partitions == 1 else ())
        for node in self.cluster.nodes:
            wait_until(lambda node=node: self.cluster.api(node).request('GET', f'/topics/{topic}/records').status == 200)
        return f'/topics/{topic}/records'

    def append(self, topic, batch):
        with self.cluster.client(2) as client:
            client.send_produce(topic, 0, batch)
            self.assertEqual(client.produce_answer()[1], 0)

    def pages(self, path, **query):
        """Each page comes from another node."""
        pages = [self.api.get(path, **query)]
        while pages[-1]['has_more']:
            pages.append(self.cluster.api(len(pages) % 3 + 1).get(path, cursor=pages[-1]['next_cursor'], **query))
        return pages

    def read(self, path, **query):
        return [record for page in self.pages(path, **query) for record in page['items']]

    def register(self, subject, kind, schema):
        response = Api(self.cluster.registry_ports[1]).fetch('POST', f'/subjects/{subject}/versions',
                                                             {'schemaType': kind, 'schema': schema}, {'Accept': 'application/json'})
        return response.body['id']

    def test_pages_searches_and_tails_across_partitions(self):
        path = self.create('orders', 5)
        sent = [json.dumps({'n': n, 'tags': [f't{n % 10}']}) for n in range(30)]
        for n, value in enumerate(sent):
            self.api.post(path, {'key': f'k{n}', 'value': value, 'timestamp': 1000 + n, 'headers': [{'key': 'h', 'value': f'v{n % 3}'}]})
        for query, expected in (({}, sent[::-1]), ({'order': 'oldest'}, sent), ({'time': 1020}, sent[20:]),
                                ({'time': 1004, 'order': 'newest'}, sent[4::-1]), ({'offset': 99}, []), ({'key': 'k1'}, [sent[1]]),
                                ({'text': 't9'}, sent[::-10]), ({'field': 'tags', 'field_value': 't9'}, sent[::-10]),
                                ({'header': 'h', 'header_value': 'v2'}, sent[::-3])):
            self.assertEqual(values(self.read(path, limit=7, **query)), expected, query)
        first = self.api.get(path, key='k1')
        self.cluster.jackdaw('produce', 'orders', '--key', 'k1', '-v', 'later')
        [later] = self.api.post(f'{path}/search', {'cursor': first['tail_cursor']})['items']
        self.assertEqual((later['value'], later['partition']), ('later', first['items'][0]['partition']))
        self.api.get(self.create('other'), cursor=first['tail_cursor'], status=409)

    def test_null_empty_binary_and_large_content_survives_a_resend(self):
        path, large = self.create('content'), bytes(range(256)) * 2000
        headers = [{'key': 'a', 'value': None}, {'key': 'a', 'value': ''}, {'key': '', 'value': 'ff 00', 'value_format': 'hex'}]
        self.api.post(path, {'key': '', 'value': None, 'headers': headers})
        self.api.post(path, {'value': base64.b64encode(large).decode(), 'value_format': 'base64'})
        for offset in (0, 1):
            self.api.post(f'{path}/0/{offset}/resend', {})
        small, big = self.read(path, offset=2, max_bytes=1024)
        self.assertEqual((small['key'], small['value'], values(small['headers'])), ('', None, [None, '', 'ff00']))
        self.assertEqual((big['key'], big['value'], big['value_info']['truncated']), (None, large[:512].hex(), True))
        download = self.api.request('GET', f'{path}/0/3/download')
        self.assertEqual(download.body, large)
        self.assertIn('attachment', download.headers['Content-Disposition'])
        self.api.get(f'{path}/0/4', status=404)
        self.api.post(path, {'value': 'f', 'value_format': 'hex'}, status=400)
        self.api.post(path, {'value': 'x' * 2_000_000}, status=413)
        self.api.post('/topics/missing/records', {'value': 'x'}, status=404)
        self.assertNotIn('missing', self.cluster.jackdaw('topic', 'list'))

    def test_large_header_values_are_produced_and_edited(self):
        path, trace = self.create('traces'), 'at Consumer.poll\n' * 3000   # more than the default limit of a string field
        self.api.post(path, {'value': 'v', 'headers': [{'key': 'trace', 'value': trace}]})
        self.api.post(f'{path}/0/0/resend', {'headers': [{'source_index': 0}, {'key': 'edited', 'value': trace.upper()}]})
        self.assertEqual(values(self.api.get(f'{path}/0/1', max_bytes=200_000)['headers']), [trace, trace.upper()])

    def test_registry_values_are_encoded_decoded_and_searched(self):
        path = self.create('typed')
        avro = {'type': 'record', 'name': 'R', 'fields': [{'name': 'id', 'type': ['null', 'long']}]}
        for kind, schema, value in (('AVRO', json.dumps(avro), {'long': BIG}), ('JSON', '{"type":"object"}', BIG),
                                    ('PROTOBUF', 'syntax = "proto3"; message R { int64 id = 1; }', str(BIG))):
            body = {'value_format': 'registry', 'value_schema_id': self.register(kind, kind, schema)}
            self.api.post(path, {'value': json.dumps({'id': value}), **body})
            self.api.post(path, {'value': '[]', **body}, status=400)
        self.api.post(path, {'value': '000000ffff01', 'value_format': 'hex'})
        for query in ({'field': 'id', 'field_value': BIG}, {'text': BIG}):
            found = self.read(path, order='oldest', **query)
            self.assertEqual([record['value_info']['format'] for record in found], ['avro', 'json_schema', 'protobuf'])
        self.assertEqual(self.api.get(path, text='x', offset=3)['undecoded_values'], 0)
        self.assertIsNone(self.api.get(f'{path}/0/3')['value_info']['fallback_reason'])
        self.assertEqual(self.api.get(path, text='x', offset=3, value_format='registry')['undecoded_values'], 1)
        self.register('typed-value', 'AVRO', json.dumps(avro))
        wait_until(lambda: self.api.get(path, text='x', offset=3)['undecoded_values'] == 1)
        self.assertIn('not in the registry', self.api.get(f'{path}/0/3')['value_info']['fallback_reason'])
        self.assertEqual(self.api.get(f'{path}/0/0', value_format='hex')['value'][:8], '00000000')

    def test_values_that_expand_when_decoded_fall_back_to_hex(self):
        path = self.create('expanding')
        avro = json.dumps({'type': 'array', 'items': {'type': 'enum', 'name': 'E', 'symbols': ['S' * 50_000]}})
        fields = ' '.join(f'int32 f{n} = {n};' for n in range(2, 500))
        protobuf = f'syntax = "proto3"; message M {{ repeated M m = 1; {fields} }}'
        for kind, schema, payload in (('AVRO', avro, kafka.varint(5000) + bytes(5001)), ('PROTOBUF', protobuf, b'\0' + b'\n\0' * 5000)):
            self.append('expanding', raw_batch(struct.pack('>bi', 0, self.register(f'wide-{kind}', kind, schema)) + payload))
            self.assertIn('too large', self.api.get(path, limit=1)['items'][0]['value_info']['fallback_reason'])
        self.assertEqual(self.read(path, malformed=True), [])

    def test_schemas_that_expand_and_deep_json_are_rejected(self):
        path = self.create('costly')
        fields = [{'name': f'f{n}', 'type': {'type': 'fixed', 'name': f'x{n}', 'size': 0}} for n in range(200)]
        avro = json.dumps({'type': 'record', 'name': 'r', 'namespace': 'n' * 60_000, 'fields': fields})
        protobuf = f'syntax = "proto3"; message {"M" * 60_000} {{ {" ".join(f"int32 f{n} = {n};" for n in range(1, 200))} }}'
        for kind, schema in (('AVRO', avro), ('PROTOBUF', protobuf)):
            body = {'value_format': 'registry', 'value_schema_id': self.register(f'costly-{kind}', kind, schema)}
            self.append('costly', raw_batch(struct.pack('>bib', 0, body['value_schema_id'], 0)))
            self.assertIn('memory limit', self.api.get(path, limit=1)['items'][0]['value_info']['fallback_reason'])
            self.assertIn('memory limit', self.api.post(path, {'value': '{}', **body}, status=409)['message'])
        self.assertIn('64 levels', self.api.post(path, {'value': '[' * 65 + ']' * 65, **body}, status=400)['message'])

    def test_reads_past_a_decompression_bomb_and_a_million_headers(self):
        path = self.create('bomb')
        for batch in (raw_batch(b'first', 1_000_000, True), raw_batch(bytes(20 << 20), compress=True), raw_batch(b'last')):
            self.append('bomb', batch)
        pages = self.pages(path)
        self.assertEqual([(r['value'], r['header_count']) for page in pages for r in page['items']], [('last', 0), ('first', 1_000_000)])
        self.assertEqual([skipped['first_offset'] for page in pages for skipped in page['skipped']], [1])

    def test_open_and_aborted_transactions_are_hidden_by_default(self):
        path = self.create('txn')
        with Connection(self.cluster.ports[2]) as client:
            producer = patiently(lambda: client.ask('init_producer_id', 4, transactional_id='t', transaction_timeout_ms=60_000))
            identity = {name: producer[name] for name in ('producer_id', 'producer_epoch')}
            batch = kafka.record_batch([b'aborted'], *identity.values(), sequence=0, attributes=0x10)
            client.ask('produce', 12, transactional_id='t', acks=-1, timeout_ms=30_000,
                       topic_data=[{'name': 'txn', 'partition_data': [{'index': 0, 'records': batch}]}])
            self.api.post(path, {'value': 'plain'})
            page = self.api.get(path)
            self.assertEqual((page['items'], page['unstable_offsets']), ([], 2))
            self.assertEqual(self.api.get(f'{path}/0/0')['transaction'], 'open')
            preview = self.api.post('/topics/txn/resend/preview', {'search': {}, 'destination': 'txn'})
            self.assertEqual((preview['destinations'], preview['unstable_offsets']), ([], 2))
            client.ask('end_txn', 5, transactional_id='t', committed=False, **identity)
        self.assertEqual(values(wait_until(lambda: self.read(path))), ['plain'])
        self.assertEqual(values(self.read(path, isolation_level='read_uncommitted')), ['plain', 'aborted'])
        self.assertEqual([self.api.get(f'{path}/0/{offset}')['transaction'] for offset in (0, 1)], ['aborted', None])
        self.api.post(f'{path}/0/0/resend', {}, status=409)
        self.api.post(f'{path}/0/1/resend', {'expected_timestamp': 1}, status=409)
        self.api.post(f'{path}/0/0/resend', {'allow_uncommitted': True})
        self.assertEqual(values(self.read(path)), ['aborted', 'plain'])

    def test_finds_malformed_values_and_other_spellings_of_json(self):
        path, valid, malformed = self.create('poison'), r'{"name":"M\u00fcller"}', ['{"id":137', '{"id":01}', '{} x', 'text', '']
        for value in (valid, None, *malformed):
            self.api.post(path, {'value': value})
        found = self.read(path, order='oldest', malformed=True)
        self.assertEqual(values(found), malformed)
        self.assertIn('not valid JSON', found[0]['value_info']['fallback_reason'])
        self.assertEqual(values(self.read(path, text='"name": "Müller"')), [valid])

    def test_resending_an_invalid_dead_letter_record_fails(self):
        path, queue = self.create('checked'), self.create('dlq.checked')
        self.cluster.jackdaw('config', 'set', 'topic', 'checked', 'jackdaw.schema.validation=payload',
                             'errors.deadletterqueue.topic.name=dlq.checked', node=2)
        wait_until(lambda: self.append('checked', raw_batch(b'no schema')) or self.read(queue))
        before = self.read(queue)
        rejection = self.api.post(f'{queue}/0/0/resend', {'topic': 'checked'}, status=400)
        self.assertEqual(rejection['error'], 'INVALID_RECORD')
        self.api.post(path, {'value': 'no schema'}, status=400)
        self.assertEqual(self.read(queue), before)

    def test_dead_letter_records_specify_their_source(self):
        path, source = self.create('dlq'), self.create('source')
        for kind, prefix in (('connect', '__connect.errors.'), ('streams', '__streams.errors.'), ('spring', 'kafka_dlt-original-'),
                             ('spring', 'kafka_original-'), ('spring_cloud_stream', 'x-original-'), ('quarkus', 'dead-letter-'),
                             ('share_group', '__dlq.errors.')):
            position = {'value': f'{7:016x}', 'value_format': 'hex'} if 'spring' in kind else {'value': '7'}
            headers = [{'key': 'x-original-url', 'value': 'kept'}, {'key': f'{prefix}topic', 'value': 'source'},
                       {'key': f'{prefix}offset', **position}]
            record = f'{path}/0/{self.api.post(path, {"value": kind, "headers": headers})["offset"]}'
            letter = self.api.get(record)['dead_letter']
            self.assertEqual((letter['kind'], letter['topic'], letter['offset']), (kind, 'source', 7))
            self.api.post(f'{record}/resend', {'topic': 'source', 'remove_dead_letter_headers': True})
            copy = self.api.get(source)['items'][0]
            self.assertEqual((copy['value'], values(copy['headers'])), (kind, ['kept']))
        self.api.post(path, {'value': None, 'headers': headers})
        self.assertFalse(self.api.get(f'{path}/0/7')['dead_letter']['has_copy'])
        self.api.post(f'{path}/0/7/resend', {'topic': 'source'}, status=400)

    def test_spring_retry_topics_lead_back_to_the_main_topic(self):
        path = self.create('billing-dlt')
        headers = [('kafka_original-topic', 'billing'), ('kafka_dlt-original-consumer-group', 'g'), ('retry_topic-attempts', '4'),
                   ('kafka_original-topic', 'billing-retry'), ('kafka_exception-message', 'timed out'), ('trace', 'kept')]
        self.api.post(path, {'value': 'x', 'headers': [{'key': key, 'value': value} for key, value in headers]})
        letter = self.api.get(f'{path}/0/0')['dead_letter']
        self.assertEqual((letter['topic'], letter['reason']), ('billing', 'timed out'))
        self.api.post(f'{path}/0/0/resend', {'remove_dead_letter_headers': True})
        self.assertEqual(values(self.api.get(f'{path}/0/1')['headers']), ['kept'])

    def test_z_offline_partitions_are_reported_and_read_later(self):
        path = self.create('offline')
        self.api.post(path, {'value': 'x'})
        self.cluster.kill(2)
        page = self.api.get(path)
        self.assertEqual((page['unavailable_partitions'], page['partial'], page['has_more']), ([0], True, False))
        self.cluster.start(2)
        self.assertEqual(values(wait_until(lambda: self.api.get(path, cursor=page['next_cursor'])['items'])), ['x'])


class Permissions(unittest.TestCase):
    def test_cursors_and_resends_obey_acls(self):
        with Consoles(nodes=1, secured=True) as cluster:
            admin, alice = cluster.api(), cluster.api(user='alice')
            cluster.jackdaw('topic', 'create', 'in', 'out')
            cluster.jackdaw('acl', 'add', 'alice', 'read', '--topic', 'in', '--group', 'g')
            cluster.jackdaw('acl', 'add', 'alice', 'write', '--topic', 'out')
            cursor = admin.get('/topics/out/records')['tail_cursor']
            admin.post('/topics/in/records', {'value': 'x'})
            alice.post('/topics/in/records/0/0/resend', {'topic': 'out'})
            self.assertEqual(values(admin.get('/topics/out/records', cursor=cursor)['items']), ['x'])
            alice.get('/topics/out/records', cursor=cursor, status=403)
            alice.get('/topics/out/records/0/0/download', status=403)
            for topic in ('in', 'out'):
                alice.post(f'/topics/{topic}/records/0/0/resend', {}, status=403)

            cluster.jackdaw('topic', 'create', 'keyed', '-p', '3')
            cluster.jackdaw('acl', 'add', 'alice', 'write', '--topic', 'keyed')
            first = admin.post('/topics/keyed/records', {'key': 'k', 'value': 'x'})
            unchecked = alice.post('/topics/keyed/records', {'key': 'k', 'value': None})
            self.assertEqual(unchecked['partition'], first['partition'])
            self.assertIn('requires READ', unchecked['warning'])
            admin.post('/topics/in/records', {'value': 'y', 'headers': [{'key': 'dead-letter-topic', 'value': 'out'}]})
            body = {'search': {}, 'confirmed_topics': ['out']}
            self.assertIn("group 'jackdaw-resend.in'", alice.post('/topics/in/resend', body, status=403)['message'])
            body['skip_resent'] = False
            start = alice.post('/topics/in/resend', body)
            done = alice.post('/topics/in/resend', {**body, 'token': start['next_token']})
            self.assertEqual((done['resent_records'], done['next_token']), (1, None))
            self.assertIn('Cannot commit', done['notices'][0])
            cluster.jackdaw('acl', 'add', 'alice', 'read', '--group', 'jackdaw-resend.in')
            cluster.jackdaw('acl', 'add', 'alice', 'read', '--group', 'jackdaw-resend.in:in')
            for _ in range(2):   # a denied step wrote nothing, so the second resend does not wait for it
                denied = {'search': {}, 'destination': 'in'}
                alice.post('/topics/in/resend', {**denied, 'token': alice.post('/topics/in/resend', denied)['next_token']}, status=403)
            admin.post('/subjects/out-value/versions', {'schema': '"string"'})
            self.assertEqual(alice.post('/topics/out/records', {'value': 'x'}, status=400)['field'], 'value')


if __name__ == '__main__':
    unittest.main()

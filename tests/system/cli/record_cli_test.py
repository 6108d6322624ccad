#!/usr/bin/env python3
"""jackdaw record, and the formats of produce and consume."""
import base64
import http.server
import json
import pathlib
import signal
import struct
import subprocess
import tempfile
import threading
import time
import unittest
import zlib

from support.api import Connection
from support.broker import BIN, Broker, free_port
from support.waiting import wait_until

OK, FAILED, USAGE, ALREADY_EXISTS = 0, 1, 2, 5

ORDER = {'type': 'record', 'name': 'Order', 'fields': [
    {'name': 'id', 'type': 'string'},
    {'name': 'amount', 'type': {'type': 'bytes', 'logicalType': 'decimal', 'precision': 12, 'scale': 2}}]}
ORDERS = [{'id': 'a', 'amount': '12.34'}, {'id': 'B', 'amount': '100.01'}, {'id': 'c', 'amount': '2000.00'}]


class RegistryThatDeniesSchemaIds(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        subject = {'subject': 's', 'version': 1, 'id': 1, 'schema': json.dumps(ORDER)}
        status, body = (200, subject) if '-value/' in self.path else (404, {'error_code': 40401, 'message': 'not found'})
        if self.path.startswith('/schemas/'):
            status, body = 403, {'error_code': 40301, 'message': 'denied'}
        data = json.dumps(body).encode()
        self.send_response(status)
        self.send_header('Content-Length', str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def log_message(self, *arguments):
        pass


class Records(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        registry = f'http://localhost:{free_port()}'
        broker = Broker([f'jackdaw.schema.registry.listeners={registry}', 'group.initial.rebalance.delay.ms=0']).start()
        cls.addClassCleanup(broker.__exit__)
        cls.port = broker.port
        cls.command = [BIN / 'jackdaw', '-b', f'127.0.0.1:{broker.port}', '--registry', registry]

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.topic = self.id().rsplit('.', 1)[-1].replace('_', '-')
        self.copy = f'{self.topic}-copy'
        self.jackdaw('topic', 'create', self.topic, self.copy, '-p', '1')

    def jackdaw(self, *arguments, text='', status=OK):
        done = subprocess.run([*self.command, *arguments], input=text, capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, status, f'{arguments}: {done.stdout}{done.stderr}')
        return done

    def rows(self, *arguments):
        return [json.loads(line) for line in self.jackdaw('-o', 'json', *arguments).stdout.split('\n') if line]

    def contents(self, topic, *arguments):
        return [{name: value for name, value in row.items() if name.startswith(('key', 'value', 'headers'))}
                for row in self.rows('consume', topic, '--until', 'end', *arguments)]

    def file(self, name, text):
        (self.folder / name).write_text(text)
        return self.folder / name

    def produce_orders(self, *arguments, status=OK):
        return self.jackdaw('produce', self.topic, '--schema', self.file('order.avsc', json.dumps(ORDER)), *arguments,
                            text=''.join(json.dumps(order) + '\n' for order in ORDERS), status=status)

    def test_search_and_edit_decimals(self):
        def offsets(*arguments):
            return [row['offset'] for row in self.rows('record', 'search', self.topic, *arguments)]
        self.assertIn('--json-style readable', self.produce_orders(status=FAILED).stderr)
        self.produce_orders('--json-style', 'readable')
        self.assertEqual([row['value'] for row in self.contents(self.topic, '--json-style', 'readable')], ORDERS)
        self.assertEqual(offsets('--where', 'value.amount > 100.00'), [1, 2])
        self.assertEqual(offsets('--where', 'value.amount < 100', '--where', 'value.id = b', '--any', '-i'), [0, 1])
        either = ('--where', 'value.id = a', '--where', 'value.id = c', '--any')
        self.assertEqual(offsets(*either, '--until', 'time:2200-01-01T00:00:00Z'), [0, 2])
        self.assertEqual(offsets(*either, '--until', 'time:-1h'), [])
        self.assertEqual(offsets(*either, '--newest', '--from', 'time:-1h'), [2, 0])
        self.assertEqual(offsets('--from', '1', '--until', '2'), [1])
        self.assertEqual(offsets('--newest', '--count', '2'), [2, 1])
        self.assertRegex(self.jackdaw('record', 'search', self.topic, '--columns', 'value.id,value.amount').stdout, r'B +100\.01')
        self.assertIn('ambiguous', self.jackdaw('record', 'search', self.topic, '--where', 'value.amount > 1,000', status=USAGE).stderr)
        self.assertIn("'value.total > 1'", self.jackdaw('record', 'search', self.topic, '--where', 'value.total > 1').stderr)
        corrected = {'id': 'a', 'amount': '43.21'}
        self.jackdaw('record', 'resend', self.topic, '--record', '0:0', '--to', self.topic, '--set-value', json.dumps(corrected), '--yes')
        self.assertEqual(json.loads(self.rows('record', 'show', self.topic, '0', '3')[0]['value']), corrected)

    def test_numbers_and_proto_files(self):
        proto = self.file('shop.proto', 'syntax = "proto3"; message A { string a = 1; } message B { int32 b = 1; }')
        formats = ('--key-format', 'int64', '--proto', proto, '--message', 'B')
        self.jackdaw('produce', self.topic, '-k', '|', *formats, text='-2|{"b": 5}\n')
        stored, = self.contents(self.topic)
        self.assertEqual((base64.b64decode(stored['key_base64']), stored['value']), (struct.pack('>q', -2), '\x08\x05'))
        self.assertEqual(self.contents(self.topic, *formats),
                         [{'key': -2, 'key_format': 'int64', 'value': {'b': 5}, 'value_format': 'protobuf', 'headers': []}])
        self.assertEqual(len(self.rows('record', 'search', self.topic, *formats, '--where', 'value.b = 5')), 1)

    def test_export_and_import(self):
        self.produce_orders('--json-style', 'readable', '--key', '=1+1', '-H', 'h=a,b')
        for name in ('orders.csv', 'orders.jsonl'):
            self.jackdaw('record', 'export', self.topic, self.folder / name)
            self.jackdaw('record', 'export', self.topic, self.folder / name, status=ALREADY_EXISTS)
            parsed = self.rows('record', 'import', self.copy, self.folder / name, '--dry-run')
            self.assertEqual([(row['key'], row['timestamp']) for row in parsed], [('=1+1', None)] * 3)
            for _ in range(2):
                self.jackdaw('record', 'import', self.copy, self.folder / name, '--state', self.folder / f'{name}.state')
        self.jackdaw('record', 'import', self.copy, self.file('bad.jsonl', '{"value": "a"}\n{"value": \n'), status=USAGE)
        with_sum = self.file('sum.csv', 'key,value\na,1\nb,2\nTotal,3\n')
        self.assertIn('"Total"', self.jackdaw('record', 'import', self.copy, with_sum, '--dry-run').stderr)
        self.assertEqual(self.contents(self.copy), self.contents(self.topic) * 2)
        self.assertEqual(list(self.folder.glob('*.tmp-*')), [])

    def test_tombstones_that_cannot_be_placed_are_rejected(self):
        self.jackdaw('topic', 'add-partitions', self.topic, '--total', '8')
        self.jackdaw('produce', self.topic, '--partition', '7', '--key-separator', ':', text=''.join(f'k{i}:v\n' for i in range(20)))
        rows = '{"key": "new", "value": "v", "partition": 7}\n' * 30_000 + '{"key": "k1", "value_format": "null", "partition": 7}\n'
        command = 'record', 'import', self.topic
        self.assertIn('--allow-misplaced-tombstones', self.jackdaw(*command, self.file('all.jsonl', rows), status=USAGE).stderr)
        self.assertIn('--partition', self.jackdaw('produce', self.topic, '--key', 'k1', '--tombstone', status=USAGE).stderr)
        tombstone = self.file('tombstone.jsonl', rows.splitlines()[-1])
        self.jackdaw(*command, tombstone, '--keep-partitions')
        self.jackdaw(*command, tombstone, '--allow-misplaced-tombstones')
        self.assertEqual([row['value'] for row in self.contents(self.topic) if row['key'] in ('k1', 'new')].count(None), 2)
        self.assertEqual(len(self.contents(self.topic)), 22)

    def test_an_import_fails_if_it_cannot_check_a_schema_id(self):
        self.produce_orders('--json-style', 'readable')
        self.jackdaw('record', 'export', self.topic, self.folder / 'orders.jsonl')
        registry = self.enterContext(http.server.ThreadingHTTPServer(('127.0.0.1', 0), RegistryThatDeniesSchemaIds))
        threading.Thread(target=registry.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(registry.shutdown)
        url = f'http://127.0.0.1:{registry.server_port}'
        command = [*self.command[:-1], url, 'record', 'import', self.copy, self.folder / 'orders.jsonl']
        done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
        self.assertRegex(done.stderr, r'Cannot check schema ID \d+ \(--allow-missing-schema-ids')
        self.assertEqual(self.contents(self.copy), [])
        subprocess.run([*command, '--allow-missing-schema-ids'], capture_output=True, timeout=60, check=True)
        self.assertEqual(self.contents(self.copy), self.contents(self.topic))

    def test_a_killed_resend_resumes_without_duplicates(self):
        self.jackdaw('produce', self.topic, '-H', f'__connect.errors.topic={self.copy}', text=''.join(f'{n}\n' for n in range(30)))
        resend = ('record', 'resend', self.topic, '--from', 'time:-1h', '--until', 'time:now', '--state', self.folder / 'state')
        self.assertEqual([(row['destination'], row['records']) for row in self.rows(*resend, '--dry-run')[0]], [(self.copy, 30)])
        self.assertIn('--yes', self.jackdaw(*resend, status=USAGE).stderr)
        self.assertEqual(self.contents(self.copy), [])
        with subprocess.Popen([*self.command, *resend, '--yes', '--rate', '1'], stdout=subprocess.DEVNULL) as process:
            try:
                deadline = time.monotonic() + 60
                while not self.contents(self.copy):
                    self.assertLess(time.monotonic(), deadline)
                self.assertIn('in use', self.jackdaw(*resend, '--yes', status=FAILED).stderr)
            finally:
                process.kill()
        self.assertIn('other arguments', self.jackdaw(*resend, '--text', '1', status=USAGE).stderr)
        for _ in range(2):
            self.assertEqual(self.rows(*resend), [{'written': 30, 'rejected': 0, 'skipped': 0, 'complete': True}])
        self.assertEqual(self.contents(self.copy), self.contents(self.topic))

    def test_an_interrupted_resend_releases_its_lease(self):
        self.jackdaw('produce', self.topic, text=''.join(f'{n}\n' for n in range(30)))
        resend = ('record', 'resend', self.topic, '--to', self.copy, '--yes')
        with subprocess.Popen([*self.command, *resend, '--rate', '1'], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
            try:
                wait_until(lambda: self.contents(self.copy))
            finally:
                process.send_signal(signal.SIGINT)
        self.assertNotIn('Another resend', self.jackdaw(*resend).stderr)
        self.assertEqual(self.contents(self.copy), self.contents(self.topic))

    def test_produce_and_import_follow_the_hash_of_the_existing_keys(self):
        topic, homes = f'{self.topic}-6', {f'c-{n}': zlib.crc32(f'c-{n}'.encode()) % 6 for n in range(8)}
        self.jackdaw('topic', 'create', topic, '-p', '6')
        rows = self.file('rows.csv', 'partition,key,value\n' + ''.join(f'{home},{key},x\n' for key, home in homes.items()))
        self.jackdaw('record', 'import', topic, rows, '--keep-partitions')
        self.jackdaw('record', 'import', topic, rows)
        self.jackdaw('produce', topic, '-k', ':', '--empty-is-null', text=''.join(f'{key}:\n' for key in homes))
        self.assertEqual(sorted((row['key'], row['partition']) for row in self.rows('consume', topic, '--until', 'end')),
                         sorted([*homes.items()] * 3))

    def test_a_resend_skips_what_was_resent_to_the_same_destination(self):
        def resent(destination, *options):
            before = len(self.contents(destination))
            self.jackdaw('record', 'resend', self.topic, '--yes', *options)
            return ''.join(row['value'] for row in self.contents(destination)[before:])
        other = f'{self.topic}-other'
        self.jackdaw('topic', 'create', other, '-p', '1')
        self.jackdaw('produce', self.topic, '-H', f'dead-letter-topic={self.copy}', text='a\nb\nc\nb\nd\ne\n')
        for destination, to in ((self.copy, ()), (other, ('--to', other))):
            for options, expected in ((('--where', 'value = b'), 'bb'), (('--where', 'value = b'), ''), (('--from', '5'), 'e'),
                                      (('--record', '0:1,0:2'), 'c'), (('--skip-resent',), 'ad'), ((), ''),
                                      (('--include-resent',), 'abcbde')):
                self.assertEqual(resent(destination, *to, *options), expected, options)
        self.jackdaw('topic', 'delete', other)
        self.jackdaw('topic', 'create', other, '-p', '1')
        self.assertIn('has no records', self.jackdaw('record', 'resend', self.topic, '--yes', '--to', other, status=USAGE).stderr)

    def test_a_resend_does_not_skip_the_records_of_a_recreated_original_topic(self):
        for first, second in (((), ('--to', self.copy)), (('--to', self.copy), ())):
            queue = f'{self.topic}-{len(first)}'
            self.jackdaw('topic', 'create', queue, '-p', '1')
            self.jackdaw('produce', queue, '-H', f'dead-letter-topic={self.copy}', text='a\nb\n')
            resend = ('record', 'resend', queue, '--yes')
            self.jackdaw(*resend, *first)
            self.jackdaw('topic', 'delete', self.copy, '--yes')
            self.assertIn(self.copy, self.jackdaw(*resend, *second, status=FAILED).stderr)
            self.jackdaw('topic', 'create', self.copy, '-p', '1')
            self.assertIn('has no records', self.jackdaw(*resend, *second, status=FAILED).stderr)
            self.jackdaw(*resend, *second, '--include-resent')
            self.assertEqual([row['value'] for row in self.contents(self.copy)], ['a', 'b'])

    def test_a_resend_fails_if_new_records_cannot_be_resent(self):
        resend = ('record', 'resend', self.topic, '--yes')
        self.jackdaw('produce', self.topic, '-H', f'dead-letter-topic={self.copy}', '-v', 'a')
        self.jackdaw(*resend)
        self.jackdaw('produce', self.topic, '-v', 'no headers')
        self.assertIn('none of the records', self.jackdaw(*resend, status=FAILED).stderr)
        self.assertEqual([row['value'] for row in self.contents(self.copy)], ['a'])

    def test_a_resend_rejects_conditions_that_would_select_everything(self):
        self.jackdaw('produce', self.topic, '-v', '{"status": "PAID"}')
        for condition in ('value.status != PAID, REFUNDED', 'value.staus != PAID'):
            self.jackdaw('record', 'resend', self.topic, '--to', self.copy, '--yes', '--where', condition, status=USAGE)
        self.assertEqual(self.contents(self.copy), [])

    def test_a_write_to_a_topic_with_a_schema_requires_a_format(self):
        self.jackdaw('schema', 'register', f'{self.topic}-value', self.file('any.json', '{"type": "object"}'), '--type', 'json-schema')
        self.jackdaw('produce', self.copy, '-v', '{}')
        produce = ('produce', self.topic, '-v', '{}')
        edit = ('record', 'resend', self.copy, '--record', '0:0', '--to', self.topic, '--set-value', '{}', '--yes')
        for command in (produce, edit, ('record', 'import', self.topic, self.file('rows.csv', 'value\n{}\n'))):
            self.assertIn('has a schema', self.jackdaw(*command, status=USAGE).stderr)
        discovering = subprocess.run([*self.command[:-2], *produce], capture_output=True, timeout=60, check=False)
        self.assertEqual((discovering.returncode, self.contents(self.topic)), (USAGE, []))
        self.jackdaw(*produce, '--value-format', 'registry')
        self.jackdaw(*produce, '--value-format', 'text')
        self.jackdaw('produce', self.topic, '--key', 'k', '--tombstone')
        self.jackdaw('record', 'export', self.topic, self.folder / 'all.csv')
        self.jackdaw('record', 'import', self.topic, self.folder / 'all.csv')
        self.assertEqual(self.contents(self.topic)[3:], self.contents(self.topic)[:3])

    def test_a_group_resumes_at_the_log_start(self):
        self.jackdaw('produce', self.topic, text='a\nb\nc\nd\n')
        self.jackdaw('group', 'reset', self.topic, '-t', self.topic, '--to-earliest', '--execute')
        with Connection(self.port) as client:
            client.ask('delete_records', 2, timeout_ms=30_000,
                       topics=[{'name': self.topic, 'partitions': [{'partition_index': 0, 'offset': 2}]}])
        self.assertEqual(self.jackdaw('consume', self.topic, '--group', self.topic, '--count', '2').stdout, 'c\nd\n')

    def test_a_resend_reports_undecodable_records(self):
        self.jackdaw('produce', self.topic, text='{"id": 1}\n\0\0\0\x7f\x7funknown schema ID\n')
        resend = ('record', 'resend', self.topic, '--to', self.copy, '--where', 'value.id = 1')
        self.assertIn('searched without decoding: 1', self.jackdaw(*resend, '--dry-run').stderr)
        self.assertIn('may not have been resent', self.jackdaw(*resend, '--yes', status=FAILED).stderr)
        self.assertEqual(len(self.contents(self.copy)), 1)

    def test_rejected_records_fail_the_resend(self):
        self.jackdaw('topic', 'create', f'{self.topic}-small', '-p', '1', '-c', 'max.message.bytes=1000')
        self.jackdaw('produce', self.topic, text=f'a\n{"x" * 5000}\nb\n')
        done = self.jackdaw('record', 'resend', self.topic, '--to', f'{self.topic}-small', '--yes', status=FAILED)
        self.assertIn('rejected partition 0 offset 1', done.stderr)
        self.assertEqual([row['value'] for row in self.contents(f'{self.topic}-small')], ['a', 'b'])
        self.jackdaw('config', 'set', 'topic', f'{self.topic}-small', 'max.message.bytes=10000')
        self.jackdaw('record', 'resend', self.topic, '--to', f'{self.topic}-small', '--yes')
        self.assertEqual([row['value'] for row in self.contents(f'{self.topic}-small')], ['a', 'b', 'x' * 5000])


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Any record, printed in any JSON form of the CLI, the console or kcat, imports to the same bytes or is rejected.

JACKDAW_PRINTED_RECORDS_SEED selects the records."""
import base64
import json
import os
import pathlib
import random
import re
import shutil
import struct
import subprocess
import tempfile
import unittest

from support import kafka
from support.broker import BIN
from support.console import Consoles
from support.waiting import wait_until

SEED = int(os.environ.get('JACKDAW_PRINTED_RECORDS_SEED', '1'))
SCHEMAS = ['string', 'null', {'type': 'record', 'name': 'R', 'fields': [{'name': 'n', 'type': 'int'}]}]
TEXTS = ['', 'null', '"a"', '"{}"', '7', '{"id":1}', '{ "a": 1.50,\n"\\u00e9": [] }', '[1', '00ff', 'AP8=', 'é\0\r\n\\', 'x' * 300,
         '123E4567-e89b-12d3-a456-426614174000']
NUMBERS = [b'\x7f\xc0\0\1', b'\xff\xf8' + bytes(6), b'\x80\0\0\0', b'\xff\x80\0\0', b'k' + struct.pack('>q', 1000), b'\x08\x85\x00']
EXACT_FORMATS = ['text', 'json', 'hex', 'base64', 'int32', 'int64']
OTHER_FORMATS = ['auto', 'registry', 'float', 'double', 'uuid']
DECODED_MAX = 9  # a format decodes up to four samples inexactly, as keys and as values, and one header key is not UTF-8


def random_records(rng, ids):
    """Each sample occurs as a key and as a value. Only the last two records have a header key that printing can change."""
    framed = [struct.pack('>bi', 0, schema) + data for schema, data in zip(ids, (b'\2a', b'', b'\x82\x00'), strict=True)]
    parts = [None, *(text.encode() for text in TEXTS), *NUMBERS, *framed, *(rng.randbytes(size) for size in (1, 4, 4, 8, 8, 16, 40))]
    records = [(key, value, [(rng.choice([b'', b'a', 'é"'.encode()]), rng.choice(parts)) for _ in range(rng.randrange(3))])
               for key, value in zip(rng.sample(parts, len(parts)), parts, strict=True)]
    return [*records, (b'k', b'v', [(b'h' * 200, b'v')]), (b'k', b'v', [(b'\xff', b'v')])]


def batch_of(key, value, headers):
    def sized(data):
        return kafka.varint(-1) if data is None else kafka.varint(len(data)) + data
    body = bytes(3) + sized(key) + sized(value) + kafka.varint(len(headers)) + b''.join(sized(k) + sized(v) for k, v in headers)
    rest = struct.pack('>hiqqqhii', 0, 0, 1000, 1000, -1, -1, -1, 1) + sized(body)
    return struct.pack('>qiibI', 0, len(rest) + 9, -1, 2, kafka.crc32c(rest)) + rest


class PrintedRecords(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Consoles(nodes=1))
        cls.api, cls.folder = cls.cluster.api(), pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        ids = [cls.api.post(f'/subjects/s{n}/versions', {'schema': json.dumps(schema)})['id'] for n, schema in enumerate(SCHEMAS)]
        with cls.cluster.client() as client:
            for topic in ('source', 'copy'):
                client.create_topic(topic, 1, [('retention.ms', '-1')])
                wait_until(lambda name=topic: cls.api.request('GET', f'/topics/{name}/records').body.get('unavailable_partitions') == [])
            for record in random_records(random.Random(SEED), ids):
                client.send_produce('source', 0, batch_of(*record))
                assert client.produce_answer()[1] == 0, record
        cls.source = cls.stored('source')

    @classmethod
    def stored(cls, topic, offset=0):
        search = {'key_format': 'base64', 'value_format': 'base64', 'offset': offset}
        rows = map(json.loads, cls.api.post(f'/topics/{topic}/export', {'search': search})['text'].split('\n')[:-1])
        return [[row[name] for name in ('key', 'value', 'headers', 'timestamp')] for row in rows]

    def printed(self, *arguments):
        command = [BIN / 'jackdaw', '-b', f'127.0.0.1:{self.cluster.ports[1]}', '--registry', self.cluster.registry(1), '-o', 'json']
        return subprocess.run([*command, *arguments], capture_output=True, timeout=60, check=True).stdout.split(b'\n')[:-1]

    def listed(self, **query):
        return [json.dumps(item).encode() for item in self.api.get('/topics/source/records', order='oldest', limit=100, **query)['items']]

    def check(self, rows, rejections_max=DECODED_MAX):
        """Imports the rows that are not rejected, and compares what was stored. Every rejection must name the fix."""
        self.assertEqual(len(rows), len(self.source))
        kept = list(range(len(rows)))
        while True:
            self.assertTrue(kept)
            body = {'data': base64.b64encode(b'\n'.join(rows[n] for n in kept)).decode(), 'last': True, 'keep_timestamps': True}
            step = self.api.request('POST', '/topics/copy/import/validate', body).body
            if step.get('complete'):
                break
            self.assertIn('an export', step['message'])
            del kept[int(re.match(r'Invalid import file: line (\d+)', step['message'])[1]) - 1]
        start = len(self.stored('copy'))
        step['complete'] = False
        while not step['complete']:
            step = self.api.post('/topics/copy/import', {**body, 'token': step['next_token']})
        self.assertEqual(self.stored('copy', start), [self.source[n] for n in kept])
        self.assertLessEqual(len(rows) - len(kept), rejections_max, [row for n, row in enumerate(rows) if n not in kept])

    def test_every_format(self):
        for name in EXACT_FORMATS + OTHER_FORMATS:
            options, limit = ('source', '--key-format', name, '--value-format', name), 1 if name in EXACT_FORMATS else DECODED_MAX
            with self.subTest(format=name):
                self.check(self.printed('record', 'export', *options), 0)
                self.check(self.printed('record', 'search', *options), limit)
                self.check(self.printed('consume', '--until', 'end', *options), limit)
                self.check(self.listed(key_format=name, value_format=name), limit)

    def test_other_options(self):
        (self.folder / 'm.proto').write_text('syntax = "proto3"; message M { int32 n = 1; }')
        for options in (('--key-window', 'time'), ('--proto', self.folder / 'm.proto'), ('--json-style', 'raw')):
            with self.subTest(options=options):
                self.check(self.printed('record', 'export', 'source', *options), 0)
                self.check(self.printed('record', 'search', 'source', '--columns', 'value.id', *options))
                self.check(self.printed('consume', 'source', '--until', 'end', *options))
        self.check(self.printed('consume', 'source', '--until', 'end'), 1)
        self.check(self.printed('consume', 'source', '--until', 'end', '--value-format', 'registry'))
        self.check(self.listed(max_bytes=64), len(self.source) - 5)

    def test_single_records_and_the_console_search(self):
        offsets = range(len(self.source))
        self.check([self.printed('record', 'show', 'source', '0', str(at))[0] for at in offsets])
        self.check([json.dumps(self.api.get(f'/topics/source/records/0/{at}')).encode() for at in offsets])
        found = self.api.post('/topics/source/records/search', {'order': 'oldest', 'limit': 100, 'columns': ['value.id']})
        self.check([json.dumps(item).encode() for item in found['items']])

    def test_a_dry_run(self):
        self.printed('record', 'export', 'source', self.folder / 'all.jsonl')
        self.check(self.printed('record', 'import', 'copy', self.folder / 'all.jsonl', '--dry-run', '--keep-timestamps'), 0)

    @unittest.skipUnless(shutil.which('kcat'), 'requires kcat')
    def test_kcat(self):
        command = ['kcat', '-b', f'127.0.0.1:{self.cluster.ports[1]}', '-C', '-t', 'source', '-e', '-J', '-X', 'fetch.wait.max.ms=10']
        self.check(subprocess.run(command, capture_output=True, timeout=60, check=True).stdout.split(b'\n')[:-1], 0)


if __name__ == '__main__':
    unittest.main(warnings='ignore')

#!/usr/bin/env python3
"""Topics that ask records for schemas, as an unmodified client (kcat, librdkafka) meets them."""
import json
import pathlib
import shutil
import subprocess
import tempfile
import unittest
import urllib.request

from support.broker import Broker, free_port

SCHEMA = {'type': 'record', 'name': 'order', 'fields': [{'name': 'id', 'type': 'long'}, {'name': 'item', 'type': 'string'}]}


@unittest.skipUnless(shutil.which('kcat'), 'kcat is not installed (./dev deps test)')
class SchemaValidation(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.registry = free_port()
        cls.broker = Broker([f'jackdaw.schema.registry.listeners=http://127.0.0.1:{cls.registry}']).start()
        cls.addClassCleanup(cls.broker.__exit__)
        cls.folder = pathlib.Path(tempfile.mkdtemp(prefix='jackdaw-records-'))
        cls.addClassCleanup(shutil.rmtree, cls.folder, ignore_errors=True)

    def register(self, subject):
        asked = urllib.request.Request(f'http://127.0.0.1:{self.registry}/subjects/{subject}/versions',
                                       json.dumps({'schema': json.dumps(SCHEMA)}).encode(), {'Content-Type': 'application/json'})
        with urllib.request.urlopen(asked, timeout=10) as answer:
            return json.load(answer)['id']

    def create(self, topic, *settings):
        with self.broker.client() as client:
            client.create_topic(topic, 1, settings)

    def kcat(self, *arguments):
        return subprocess.run(['kcat', '-b', f'127.0.0.1:{self.broker.port}', *arguments], capture_output=True, timeout=60, check=False)

    def produce(self, topic, *values, options=()):
        """Each value is a file: it may have any bytes. Whether all were taken, and what kcat says."""
        files = []
        for number, value in enumerate(values):
            files.append(self.folder / f'{topic}-{number}')
            files[-1].write_bytes(value)
        done = self.kcat('-P', '-t', topic, '-p', '0', *options, *map(str, files))
        return done.returncode == 0 and b'failed' not in done.stderr.lower(), done.stderr.decode()

    def read(self, topic, layout='%o:%S\n'):
        return self.kcat('-C', '-q', '-t', topic, '-o', 'beginning', '-e', '-f', layout).stdout.decode().splitlines()

    def test_a_record_without_a_registered_schema_is_refused(self):
        good = b'\0' + self.register('checked-value').to_bytes(4, 'big') + b'\x02\x06tea'
        self.create('checked', ('confluent.value.schema.validation', 'true'))
        self.assertEqual(self.produce('checked', good), (True, ''))
        taken, said = self.produce('checked', b'plain text')
        self.assertFalse(taken)
        self.assertIn('validate record', said)   # librdkafka's words for INVALID_RECORD
        self.assertEqual(self.read('checked'), ['0:10'])

    def test_refused_records_go_to_the_queue_and_the_others_stay(self):
        good = b'\0' + self.register('divided-value').to_bytes(4, 'big') + b'\x02\x06tea'
        self.create('dlq.divided')
        self.create('divided', ('jackdaw.schema.validation', 'payload'), ('errors.deadletterqueue.topic.name', 'dlq.divided'))
        batched = ['-X', 'linger.ms=500', '-X', 'enable.idempotence=true']
        self.assertEqual(self.produce('divided', good, good[:6], good, b'plain text', good, options=batched), (True, ''))
        self.assertEqual([line.split(':')[1] for line in self.read('divided')], ['10'] * 3)
        letters = self.read('dlq.divided', '%S %h\n')
        self.assertEqual([letter.split()[0] for letter in letters], ['6', '10'])
        self.assertIn('__dlq.errors.topic=divided', letters[0])
        self.assertIn('item', letters[0])
        # A batch of which nothing is left is read over, at the end and before others.
        self.assertEqual(self.produce('divided', b'plain text'), (True, ''))
        self.assertEqual(len(self.read('divided')), 3)
        self.assertEqual(self.produce('divided', good), (True, ''))
        self.assertEqual(self.read('divided')[-1], '6:10')


if __name__ == '__main__':
    unittest.main()

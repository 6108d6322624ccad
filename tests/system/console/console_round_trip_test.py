#!/usr/bin/env python3
"""Random values round-trip between the readable JSON style and independent Avro and Protobuf libraries.

JACKDAW_ROUND_TRIP_SEED is the first seed, and JACKDAW_ROUND_TRIP_SCHEMAS is the number of seeds for each library."""
import json
import os
import pathlib
import random
import struct
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / 'build/tools/python'))   # See requirements.txt.

from support.console import Consoles
from console_examples import create_topic_on
from random_avro import RandomAvro
from random_protobuf import RandomProtobuf
from support.waiting import wait_until

FIRST_SEED = int(os.environ.get('JACKDAW_ROUND_TRIP_SEED', '1'))
SEEDS = range(FIRST_SEED, FIRST_SEED + int(os.environ.get('JACKDAW_ROUND_TRIP_SCHEMAS', '25')))
RECORDS_PER_SCHEMA = 6


class RoundTrip(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.api = cls.enterClassContext(Consoles(nodes=1)).api()

    def shown(self, path, sent):
        record = self.api.get(f'{path}/0/{sent["offset"]}', json_style='readable')
        self.assertIsNone(record['value_info']['fallback_reason'])
        return record['value']

    def check_record(self, path, schema, schema_id, record):
        prefix = struct.pack('>bi', 0, schema_id) + record.prefix
        text = self.shown(path, self.api.post(path, {'value': (prefix + record.data).hex(), 'value_format': 'hex'}))
        self.assertEqual(json.loads(text), record.shown)
        message = {'value_message': record.message} if record.message else {}
        body = {'value': text, 'value_format': 'registry', 'value_schema_id': schema_id, 'json_style': 'readable', **message}
        sent = self.api.post(path, body)
        stored = self.api.get(f'{path}/0/{sent["offset"]}/download', part='value')
        self.assertEqual(stored[:len(prefix)], prefix)
        self.assertEqual(schema.read(stored[len(prefix):], record.message), schema.read(record.data, record.message), text)
        # fastavro does not report whether a union's branch was, for example, int or long.
        self.assertEqual(self.shown(path, sent), text)

    def check(self, generator):
        topic = generator.kind.lower()
        create_topic_on(self.api, topic, 1)
        path = f'/topics/{topic}/records'
        wait_until(lambda: self.api.request('GET', path).body.get('unavailable_partitions') == [])
        for seed in SEEDS:
            schema = generator(random.Random(seed))
            with self.subTest(seed=seed, schema=schema.text):
                schema_id = self.api.post(f'/subjects/{topic}-{seed}/versions', {'schema': schema.text, 'type': schema.kind})['id']
                for _ in range(RECORDS_PER_SCHEMA):
                    self.check_record(path, schema, schema_id, schema.record())

    def test_avro(self):
        self.check(RandomAvro)

    def test_protobuf(self):
        self.check(RandomProtobuf)


if __name__ == '__main__':
    unittest.main(warnings='ignore')

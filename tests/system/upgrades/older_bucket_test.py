#!/usr/bin/env python3
"""Restores the bucket of each release that `record_bucket` has recorded, and reads its records and offsets."""
import json
import pathlib
import tarfile
import tempfile
import unittest

from support import api
from support.broker import Broker
from older_buckets import BUCKETS, read_contents, waiting_topics
from support.restores import launch, restore
from support.tiered import ENVIRONMENT, SETTINGS

# The recorded offsets must not expire, and the compacted topic must keep its overwritten records.
KEEP_EVERYTHING = ('offsets.retention.minutes=2147483647', 'log.cleaner.min.compaction.lag.ms=9000000000000')


class OlderBucket(unittest.TestCase):
    def extract(self, recording):
        store = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-store-')))
        with tarfile.open(recording.with_suffix('.tar.xz')) as archive:
            archive.extractall(store)
        return store

    def check_restore(self, store, contents, *options):
        plan = restore(store, '--brokers', 1, '--execute', *options)
        self.assertIsNotNone(plan['checkpoint_time'])
        self.assertEqual([row['topic'] for row in plan['backed_up_topics']], ['state'])
        self.assertEqual((plan['missing_offsets'], plan['skipping_groups']), ([], []))
        node = Broker(('node.id=1', f'jackdaw.remote.storage.url=file://{store}', *SETTINGS, *KEEP_EVERYTHING),
                      environment=ENVIRONMENT)
        self.addCleanup(node.__exit__)
        launch(node, plan).said('Kafka Server started')
        with api.Connection(node.port) as client:
            self.assertEqual(api.patiently(lambda: read_contents(client)), contents)
        self.assertEqual(node.stop(), 0, node.output())

    def test_each_recorded_bucket_is_restored(self):
        recordings = sorted(BUCKETS.glob('*.json'))
        self.assertTrue(recordings)
        for recording in recordings:
            with self.subTest(recording.stem):
                expected = json.loads(recording.read_text())
                self.check_restore(self.extract(recording), expected['contents'])
                if undo := expected.get('undo'):
                    store = self.extract(recording)
                    self.assertIn(undo['topic'], waiting_topics(store))
                    self.check_restore(store, undo['contents'], '--before', undo['before_ms'])


if __name__ == '__main__':
    unittest.main()

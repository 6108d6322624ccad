#!/usr/bin/env python3
"""Restores the bucket of each release that `record_bucket` has recorded, and reads its records and offsets."""
import json
import pathlib
import tarfile
import tempfile
import unittest

from support import api
from support.broker import Broker
from older_buckets import BUCKETS, KEEP_EVERYTHING, read_contents, waiting_topics
from probes import run_probes
from support.restores import SNAPSHOTS, jackdaw, launch, restore
from support.tiered import ENVIRONMENT, SETTINGS
from support.waiting import wait_for


class OlderBucket(unittest.TestCase):
    maxDiff = None

    def extract(self, recording):
        store = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-store-')))
        with tarfile.open(recording.with_suffix('.tar.xz')) as archive:
            archive.extractall(store)
        return store

    def check_restore(self, store, expected, *options):
        plan = restore(store, '--brokers', 1, '--execute', *options)
        self.assertIsNotNone(plan['checkpoint_time'])
        self.assertEqual(sorted(row['topic'] for row in plan['backed_up_topics']), expected.get('backed_up', ['state']))
        self.assertEqual((plan['missing_offsets'], plan['skipping_groups']), ([], []))
        node = Broker(('node.id=1', f'jackdaw.remote.storage.url=file://{store}', *SETTINGS, *KEEP_EVERYTHING),
                      environment=ENVIRONMENT)
        self.addCleanup(node.__exit__)
        launch(node, plan).said('Kafka Server started')
        with api.Connection(node.port) as client:
            self.assertEqual(api.patiently(lambda: read_contents(client)), expected['contents'])
        probes = expected.get('probes', {})
        self.assertEqual(run_probes(node, list(probes)), probes)
        self.assertEqual(node.stop(), 0, node.output())

    def check_deleted_topics(self, recording, deleted):
        """The recorded node restores one topic from its final log, and first uploads the other one."""
        node = Broker((f'jackdaw.remote.storage.url=file://{self.extract(recording)}', 'log.dirs=data', 'log.retention.ms=-1',
                       'jackdaw.orphans.retention.ms=-1', SNAPSHOTS, *SETTINGS, *KEEP_EVERYTHING), environment=ENVIRONMENT)
        with tarfile.open(recording.with_name(f'{recording.stem}-node.tar.xz')) as archive:
            archive.extractall(node.folder)
        self.enterContext(node).said(r'Final upload complete \(partition=pending-0')
        for topic in deleted:
            command = ('-b', f'127.0.0.1:{node.port}', 'topic', 'restore', topic, '--execute')
            wait_for(lambda command=command: (done := jackdaw(*command)).returncode and done.stderr, 0)
        with api.Connection(node.port) as client:
            topics = api.patiently(lambda: read_contents(client))['topics']
        self.assertEqual({topic: topics[topic] for topic in deleted}, deleted)

    def test_each_recorded_bucket_is_restored(self):
        recordings = sorted(BUCKETS.glob('*.json'))
        self.assertTrue(recordings)
        for recording in recordings:
            with self.subTest(recording.stem):
                expected = json.loads(recording.read_text())
                self.check_restore(self.extract(recording), expected)
                if undo := expected.get('undo'):
                    store = self.extract(recording)
                    self.assertIn(undo['topic'], waiting_topics(store))
                    self.check_restore(store, undo, '--before', undo['before_ms'])
                if deleted := expected.get('deleted'):
                    self.check_deleted_topics(recording, deleted)


if __name__ == '__main__':
    unittest.main()

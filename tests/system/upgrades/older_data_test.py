#!/usr/bin/env python3
"""What earlier releases left on the disk is opened whole: all that clients could read of it is there, also after one more start.
`record_release` keeps a release's data directories, and what was read from them.
"""
import json
import tarfile
import time
import unittest

from probes import PROBE_SETTINGS, run_probes
from support import api, inventory

from support.broker import Broker
from support.older_releases import RELEASES, SETTINGS


def end_of_transactions(client):
    """Transactions that were open run out of time as soon as the broker serves."""
    end = time.monotonic() + 30
    while open_ones := [name for name, (_, state) in inventory.transactions(client).items() if not state.startswith('Complete')]:
        if time.monotonic() > end:
            raise AssertionError(f'still open: {open_ones}')
        time.sleep(0.05)


class OlderData(unittest.TestCase):
    maxDiff = None

    def compare_partition(self, name, told, found):
        if told['stable'] < told['end']:   # a transaction was open, and is aborted now
            markers = found['batches'][len(told['batches']):]
            self.assertEqual([found['stable'], found['end']], [told['end'] + len(markers)] * 2, name)
            self.assertEqual(len(found['aborted']), len(told['aborted']) + 1, name)
            found = found | {key: told[key] for key in ('stable', 'end', 'aborted')} | {'batches': found['batches'][:-len(markers)]}
        if 'records' in told:   # one more cleaning may have taken records with a later one of their key
            newest = {key: (offset, value) for offset, key, value in told['records']}
            self.assertEqual({key: (offset, value) for offset, key, value in found['records']}, newest, name)
            self.assertEqual([row for row in found['records'] if row not in told['records']], [], name)
            found = found | {'records': told['records']}
        self.assertEqual(found, told, name)

    def check_markers(self, client, told):
        """The coordinator's abort marker fences the producer. If it is late, the leader first writes one with the producer's epoch."""
        for name, topic in told['topics'].items():
            for index, before in enumerate(topic['partitions']):
                if before['stable'] == before['end']:
                    continue
                batches = inventory.read_partition(client, name, index).batches
                first = next(batch for batch in batches if batch.base == before['stable'])
                added = [(batch.is_control(), batch.producer_id, batch.producer_epoch, [record.key for record in batch.records()])
                         for batch in batches if batch.base >= before['end']]
                own, fencing = ((True, first.producer_id, first.producer_epoch + step, [inventory.ABORT]) for step in (0, 1))
                self.assertIn(added, ([fencing], [own, fencing]), f'{name}-{index}')

    def compare(self, told, found):
        for name, topic in told['topics'].items():
            self.assertIn(name, found['topics'])
            there = found['topics'][name]
            self.assertEqual(len(there['partitions']), len(topic['partitions']), name)
            for index, (before, now) in enumerate(zip(topic['partitions'], there['partitions'])):
                self.compare_partition(f'{name}-{index}', before, now)
            there['partitions'] = topic['partitions']
        self.assertEqual(found, told)

    def open(self, archive):
        told = json.loads(archive.with_name(archive.name.replace('.tar.xz', '.json')).read_text())
        probes = told.pop('probes', {})
        broker = Broker((*SETTINGS, *PROBE_SETTINGS) if probes else SETTINGS)
        self.addCleanup(broker.__exit__)
        with tarfile.open(archive) as packed:
            packed.extractall(broker.folder)
        for _ in range(2):
            broker.start()
            with api.Connection(broker.port) as client:
                end_of_transactions(client)
                self.check_markers(client, told)
                self.compare(told, inventory.everything(client))
            self.assertEqual(run_probes(broker, list(probes)), probes)
            self.assertEqual(broker.stop(), 0, broker.output())

    def test_what_each_release_left_is_whole(self):
        archives = sorted(RELEASES.glob('*.tar.xz'))
        self.assertTrue(archives)
        for archive in archives:
            with self.subTest(archive.name):
                self.open(archive)


if __name__ == '__main__':
    unittest.main()

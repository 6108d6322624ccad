#!/usr/bin/env python3
"""A corrupt batch in the only replica: it is repaired from the bucket, or given up with `jackdaw log discard-corrupt`."""
import json
import subprocess
import unittest

from support import kafka
from backups import LOCAL, backed_up
from support.broker import BIN
from support.tiered import HOUR, LATEST_TIERED, TieredCluster
from support.waiting import wait_for


class CorruptRecords(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(TieredCluster())

    def jackdaw(self, *words):
        return subprocess.run([BIN / 'jackdaw', '-b', f'127.0.0.1:{self.cluster.ports[1]}', *words], check=False,
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60)

    def discard(self, topic, last):
        return self.jackdaw('log', 'discard-corrupt', f'{topic.name}-0', '--broker', '1', '--first', '0', '--last', last, '--yes')

    def corrupt_first_batch(self, topic):
        path = min(self.cluster.brokers[1].data.glob(f'{topic.name}-0/*.log'))
        with open(path, 'r+b') as segment:
            segment.seek(100)
            segment.write(b'!')
        return path

    def fixes(self):
        rows = json.loads(self.jackdaw('-o', 'json', 'cluster', 'explain').stdout)
        return ' '.join(row['way_out'] for row in rows if row['problem'] == 'corrupt_records')

    def test_the_command_from_explain_gives_up_only_the_corrupt_range(self):
        topic = self.cluster.topic('lost', [1], remote_storage_enable='false').write_segments(1).write_tail()
        path = self.corrupt_first_batch(topic)
        corrupt = path.read_bytes()
        self.assertIn('offsets 0 to 19 are not a corrupt range', self.discard(topic, '19').stderr)
        wait_for(lambda: 'jackdaw log discard-corrupt lost-0 --broker 1 --first 0 --last 9' in self.fixes())
        self.assertEqual(self.cluster.metric(1, 'jackdaw_corrupt_ranges'), 1)
        self.assertEqual([self.discard(topic, '9').returncode for _ in range(2)], [0, 0])
        self.assertEqual(self.fixes(), '')
        self.assertEqual(path.with_name(f'{path.stem}-9.quarantined').read_bytes(), corrupt)
        topic.move(2)
        data = self.cluster.ask(lambda client: client.fetch(topic.name, 0, 10)[1] or None)
        self.assertEqual(list(kafka.read_batches(data)), topic.written[10:])

    def test_a_range_that_the_bucket_has_is_repaired_instead(self):
        topic = self.cluster.topic('tiered', [1], local_retention_ms=10_000 * HOUR).write_segments(1).write_tail()
        wait_for(lambda: topic.offset(LATEST_TIERED), 9)
        path = self.corrupt_first_batch(topic)
        self.assertRegex(self.discard(topic, '9').stderr, 'repaired, not discarded|not a corrupt range')
        wait_for(lambda: path.exists() and path.read_bytes()[100:101] != b'!')
        self.assertEqual(topic.read(), topic.written)

    def test_a_deleted_segment_is_restored_from_the_bucket(self):
        topic = self.cluster.topic('deleted', [1], local_retention_ms=10_000 * HOUR).write_segments(1).write_tail()
        wait_for(lambda: topic.offset(LATEST_TIERED), 9)
        path = min(self.cluster.brokers[1].data.glob('deleted-0/*.log'))
        path.unlink()
        self.cluster.brokers[1].said('deleted-0.*deleted while the broker was running', r'(?i)repaired.*deleted|deleted.*repaired')
        self.assertEqual(topic.read(), topic.written)

    def test_a_range_is_repaired_from_a_backup(self):
        topic = self.cluster.topic('backup', [1], jackdaw_remote_backup='all', **LOCAL).write_tail()
        wait_for(lambda: backed_up(topic), topic.written)
        path = self.corrupt_first_batch(topic)
        self.assertRegex(self.discard(topic, '9').stderr, 'repaired, not discarded|not a corrupt range')
        wait_for(lambda: path.exists() and path.read_bytes()[100:101] != b'!')
        self.assertEqual(topic.read(), topic.written)


if __name__ == '__main__':
    unittest.main()

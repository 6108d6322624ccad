#!/usr/bin/env python3
"""The undo period: deleted objects stay restorable until they are due or purged."""
import json
import time
import unittest

from backups import LOCAL, backed_up
from support.restores import SNAPSHOTS, cli, end_offsets, jackdaw, restore
from support.tiered import HOUR, LATEST, LATEST_TIERED, SEGMENT, TieredCluster, TieredTopic
from support.waiting import wait_for

# The active segments of tiered topics stay local.
SETTINGS = [SNAPSHOTS, f'jackdaw.remote.storage.undo.ms={HOUR}', 'jackdaw.log.remote.backup=compacted']


class Undo(unittest.TestCase):
    def test_deleted_objects_wait_until_they_are_purged_or_due(self):
        cluster = self.enterContext(TieredCluster(SETTINGS))
        cluster.wait_for_claim()
        cluster.wait_for_snapshot()
        bucket = ('--from', f'file://{cluster.store}')
        tiered = [cluster.topic(name).write_segments(2).write_tail() for name in ('deleted', 'expired')]
        backups = [cluster.topic(name, jackdaw_remote_backup='all', **LOCAL).write_tail() for name in ('dropped', 'emptied')]
        topics = tiered + backups
        for topic in tiered:
            topic.wait_for_offset(LATEST_TIERED, 2 * SEGMENT - 1)
        for topic in backups:
            wait_for(lambda topic=topic: backed_up(topic), topic.written)

        def ends(*options):
            plan = restore(cluster.store, *options)
            return [end_offsets(plan, topic.name) for topic in topics]

        def waiting():
            rows = json.loads(cli('-o', 'json', 'storage', 'deletions', *bucket))
            return {row['topic'] for row in rows if row['bytes'] > 0}
        expected = [[2 * SEGMENT]] * 2 + [[len(topic.written)] for topic in backups]
        wait_for(ends, expected)
        objects = [topic.objects('.log') for topic in topics]
        before_ms = int(time.time() * 1000)
        time.sleep(0.05)   # file times are coarse
        for deleted, expired in tiered, backups:
            deleted.delete()
            expired.delete_records(len(expired.written))
        wait_for(waiting, {topic.name for topic in topics})
        snapshots = [path for path in cluster.root().glob('metadata/*.snapshot') if path.stat().st_mtime * 1000 < before_ms]

        def has_rotated():
            cluster.topic(f'other-{time.monotonic_ns()}', **LOCAL)
            return max(snapshots).with_suffix('.snapshot.obsolete').exists()
        wait_for(has_rotated)
        self.assertEqual([path for paths in objects for path in paths if not path.exists()], [])
        self.assertEqual(ends('--before', before_ms), expected)
        self.assertGreater(sum(cluster.metric(node, 'jackdaw_remote_deletions_waiting_bytes') for node in (1, 2, 3)), 0)

        self.assertIn('--yes', jackdaw('storage', 'purge', *bucket, '--all').stderr)
        for topic in tiered[0], backups[0]:
            cli('storage', 'purge', *bucket, '--topic', topic.name, '--yes')
            wait_for(topic.objects, [])
        wait_for(waiting, {'expired', 'emptied'})
        cluster.configure(jackdaw_remote_storage_undo_ms=1)
        wait_for(lambda: [path for topic in topics for path in topic.objects('.log')], [])
        wait_for(lambda: any(path.exists() for path in snapshots), False)

    def test_a_topic_restore_postpones_the_deletion_of_its_source(self):
        cluster = self.enterContext(TieredCluster(SETTINGS))
        cluster.wait_for_claim()
        cluster.wait_for_snapshot()
        command = ('-b', cluster.servers(), 'topic', 'restore')
        tiered = cluster.topic('tiered').write_segments(2).write_tail()
        backup = cluster.topic('backup', jackdaw_remote_backup='all', **LOCAL).write_tail()
        control = cluster.topic('control', jackdaw_remote_backup='all', **LOCAL).write_tail()
        tiered.wait_for_offset(LATEST_TIERED, 2 * SEGMENT - 1)
        wait_for(lambda: backed_up(control), control.written)
        expected = {tiered: tiered.written[:2 * SEGMENT], backup: backup.written}
        contents = {}
        for topic, records in expected.items():
            wait_for(lambda topic=topic: end_offsets(restore(cluster.store), topic.name), [len(records)])
            # The restore retries this object. Its size is unchanged, so the plan does not detect the corruption.
            blocker = topic.objects('.log')[0]
            contents[blocker] = blocker.read_bytes()
            blocker.write_bytes(bytes(len(contents[blocker])))
            time.sleep(0.05)   # file times are coarse
            cli(*command, topic.name, '--at', int(time.time() * 1000), '--as', f'{topic.name}-copy', '--execute', '--no-wait')
        for topic in tiered, backup, control:
            topic.delete()
        cluster.configure(jackdaw_remote_storage_undo_ms=1)
        wait_for(control.objects, [])
        for _ in range(2):   # a whole sweep follows
            later = cluster.topic(f'later-{time.monotonic_ns()}').write_segments(1).write_tail()
            later.wait_for_offset(LATEST_TIERED, SEGMENT - 1)
            later.delete()
            wait_for(later.objects, [])
        self.assertEqual([path for path in contents if not path.exists()], [])

        for path, content in contents.items():
            path.write_bytes(content)
        for topic, records in expected.items():
            copy = TieredTopic(cluster, f'{topic.name}-copy')
            copy.wait_for_offset(LATEST, len(records))
            self.assertEqual(copy.read(), records)
            wait_for(topic.objects, [])


if __name__ == '__main__':
    unittest.main()

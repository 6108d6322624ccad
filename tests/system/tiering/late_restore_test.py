#!/usr/bin/env python3
"""docs/operations/undoing-mistakes.md: a mistake is noticed late, while producers keep writing."""
import json
import time
import unittest

from restored_application import now_ms
from support.restores import SNAPSHOTS, jackdaw
from support.tiered import EARLIEST, LATEST, LATEST_TIERED, TieredCluster, TieredTopic
from support.waiting import wait_for

BACKED_UP = {'remote_storage_enable': 'false', 'jackdaw_remote_backup': 'all'}
TIERED = {'jackdaw_remote_max_local_only_ms': 100, 'local_retention_ms': -2}
USAGE, ALREADY_EXISTS = 2, 5


class LateRestore(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(
            TieredCluster([SNAPSHOTS, 'auto.create.topics.enable=false', 'jackdaw.remote.storage.undo.ms=3600000']))
        cls.cluster.wait_for_claim()

    def attempt(self, *arguments):
        return jackdaw('-b', self.cluster.servers(), '-o', 'json', 'topic', 'restore', *arguments)

    def restore(self, *arguments):
        done = self.attempt(*arguments)
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def wait_for_checkpoint(self, topic):
        def restorable_end():
            done = self.attempt(topic.name, '--at', now_ms(), '--as', 'unused')
            if done.returncode:
                return done.stderr
            plan = json.loads(done.stdout)
            return plan['losses'] or plan['partitions'][0]['end']
        wait_for(restorable_end, topic.offset(LATEST))

    def deletions(self, name):
        return [entry for entry in self.restore('--list') if entry['topic'] == name]

    def test_one_restore_has_all_records_that_a_wrong_retention_deleted(self):
        topics = [self.cluster.topic('backed-up', **BACKED_UP), self.cluster.topic('tiered', **TIERED)]
        for topic in topics:
            self.wait_for_checkpoint(topic.write_tail())
        since = now_ms()
        for leader in 1, 2, 2, 3:
            for topic in topics:
                topic.move(leader, *({1, 2, 3} - {leader}))
                self.wait_for_checkpoint(topic.write_tail())
                topic.configure(retention_ms=1)
                topic.wait_for_offset(EARLIEST, len(topic.written))
                topic.configure(retention_ms=86_400_000)
        for topic in topics:
            self.wait_for_checkpoint(topic.write_tail())
            plan = self.restore(topic.name, '--since', since, '--as', f'{topic.name}-copy', '--execute')
            self.assertIn({'config': 'retention.ms', 'value': '-1'}, plan['configs'])
            self.assertEqual(TieredTopic(self.cluster, f'{topic.name}-copy').read(), topic.written)

            topic.delete()
            self.restore(topic.name, '--since', since, '--execute')
            self.assertEqual(TieredTopic(self.cluster, topic.name).read(), topic.written)

    def test_a_restore_of_one_time_fails_if_later_records_were_deleted(self):
        topic = self.cluster.topic('omitted', **BACKED_UP).write_tail()
        self.wait_for_checkpoint(topic)
        restore = ('omitted', '--at', now_ms(), '--as', 'omitted-copy', '--execute')
        time.sleep(1.1)   # a time within a second of a topic's deletion selects all records
        topic.write_tail().delete_records(20)
        self.assertRegex(self.attempt(*restore).stderr, 'Offsets 10 to 19 .* --since')
        topic.delete()
        self.assertRegex(self.attempt(*restore).stderr, 'Offsets 10 to 19 .* --since')
        self.restore(*restore, '--allow-incomplete')
        self.assertEqual(TieredTopic(self.cluster, 'omitted-copy').read(), topic.written[:10])

    def test_records_that_were_deleted_before_their_upload_are_a_loss(self):
        topic = self.cluster.topic('unsaved', jackdaw_remote_max_local_only_ms=100).write_tail()
        self.wait_for_checkpoint(topic)
        since = now_ms()
        topic.configure(jackdaw_remote_max_local_only_ms=-1, jackdaw_remote_backup='none')
        time.sleep(0.2)
        topic.write_tail().delete_records(20)
        done = self.attempt('unsaved', '--since', since, '--as', 'unsaved-copy', '--execute')
        self.assertIn('Offsets 10 to 19 of unsaved-0', done.stderr)
        self.assertNotEqual(done.returncode, 0)

        topic.configure(jackdaw_remote_max_local_only_ms=100)
        self.wait_for_checkpoint(topic.write_tail())
        self.restore('unsaved', '--since', since, '--as', 'unsaved-copy', '--allow-incomplete', '--execute')
        self.wait_for_checkpoint(TieredTopic(self.cluster, 'unsaved-copy'))
        self.restore('unsaved-copy', '--at', now_ms(), '--as', 'unsaved-again', '--execute')
        for name in 'unsaved-copy', 'unsaved-again':
            self.assertEqual(TieredTopic(self.cluster, name).read(), topic.written[:10] + topic.written[20:])

    def test_a_copy_that_is_interrupted_after_a_gap_resumes(self):
        topic = self.cluster.topic('gapped', **TIERED).write_tail()
        self.wait_for_checkpoint(topic)
        since = now_ms()
        for _ in range(2):
            self.wait_for_checkpoint(topic.write_tail())
        _, lost, blocker = topic.objects('.log')
        lost.unlink()
        content = blocker.read_bytes()
        blocker.write_bytes(bytes(len(content)))   # the same size, so the plan does not detect the corruption

        self.restore('gapped', '--since', since, '--as', 'gapped-copy', '--allow-incomplete', '--execute', '--no-wait')
        copy = TieredTopic(self.cluster, 'gapped-copy')
        self.cluster.brokers[copy.leader()].said('Failed to load restored records .*gapped-copy')
        blocker.write_bytes(content)
        self.assertEqual(copy.read(), topic.written[:10] + topic.written[20:])

    def test_tiering_can_be_enabled_after_the_mistake(self):
        topic = self.cluster.topic('later', **BACKED_UP, cleanup_policy='compact')
        self.wait_for_checkpoint(topic)
        since = now_ms()
        topic.configure(cleanup_policy='delete')
        topic.write_tail().configure(remote_storage_enable='true', **TIERED)
        topic.write_tail().wait_for_offset(LATEST_TIERED, 19)
        self.wait_for_checkpoint(topic)
        topic.delete_records(10)
        self.restore('later', '--since', since, '--as', 'later-copy', '--execute')
        self.assertEqual(TieredTopic(self.cluster, 'later-copy').read(), topic.written)

    def test_a_deleted_topic_needs_no_time_unless_it_was_deleted_twice(self):
        first = self.cluster.topic('twice', **BACKED_UP, confluent_key_schema_validation='false').write_tail().write_tail()
        first.configure(confluent_value_schema_validation='true')
        wait_for(lambda: 'is not restored' in self.attempt('twice', '--at', now_ms(), '--as', 'unused').stdout)
        self.wait_for_checkpoint(first)
        self.assertEqual((self.attempt('twice').returncode, self.deletions('twice')), (USAGE, []))
        first.delete()
        self.assertEqual(self.attempt('twice', '--at', '').returncode, USAGE)
        second = self.cluster.topic('twice', **BACKED_UP)
        wait_for(lambda: 'is empty' in self.attempt('twice', '--at', now_ms(), '--as', 'unused').stdout)
        self.wait_for_checkpoint(second.write_tail())

        self.assertEqual([entry['id'] for entry in self.deletions('twice')], [first.id])
        self.assertEqual(self.attempt('twice', '--execute').returncode, ALREADY_EXISTS)
        self.restore('twice', '--as', 'twice-copy', '--execute')
        copy = TieredTopic(self.cluster, 'twice-copy').write_tail()   # which has no subject
        self.assertEqual(copy.read(), first.written + copy.written)

        second.delete()
        wait_for(lambda: [entry['id'] for entry in self.deletions('twice')], [second.id, first.id])
        self.assertIn('deleted more than once', self.attempt('twice', '--execute').stderr)
        plan = self.restore('twice', '--at', self.deletions('twice')[1]['deleted'], '--execute')
        self.assertIn('reuse their offsets', ' '.join(plan['warnings']))
        self.assertEqual(TieredTopic(self.cluster, 'twice').read(), first.written)


if __name__ == '__main__':
    unittest.main(warnings='ignore')

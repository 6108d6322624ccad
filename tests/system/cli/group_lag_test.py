#!/usr/bin/env python3
"""The CLI reports lag and stuck groups, and resets a group that has static members."""
import json
import subprocess
import unittest

from support import api
from support.console import Consoles
from support.waiting import wait_until

STUCK_AFTER = '--stuck-after', '1s'


class GroupLag(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Consoles())

    def setUp(self):
        self.name = self.id().rsplit('.', 1)[-1]   # of the topic and the group
        self.kafka = self.enterContext(api.Connection(self.cluster.ports[1]))
        self.create(self.name)

    def create(self, topic):
        self.cluster.jackdaw('topic', 'create', topic, '-p', 1)
        self.cluster.jackdaw('produce', topic, stdin='a\nb\npoison\nd\ne\n')
        self.cluster.jackdaw('group', 'reset', self.name, '-t', topic, '--to-offset', 2, '--execute')

    def rows(self, *arguments):
        return json.loads(self.cluster.jackdaw('-o', 'json', *arguments))

    def listed(self, *arguments):
        return next(row for row in self.rows('group', 'list', *arguments) if row['group'] == self.name)

    def heartbeat(self, member, epoch, **values):
        api.patiently(lambda: self.kafka.ask('consumer_group_heartbeat', 1, group_id=self.name, member_id=member, member_epoch=epoch,
                                             **values))

    def join(self, member='m', instance=None):
        self.heartbeat(member, 0, instance_id=instance, rebalance_timeout_ms=60_000, subscribed_topic_names=[self.name],
                       topic_partitions=[])

    def reset(self, *arguments):
        return subprocess.Popen([*self.cluster.cli('admin', None), 'group', 'reset', self.name, '--to-latest', *arguments], text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def assert_exits(self, process, status, text):
        output = process.communicate(timeout=60)[0]
        self.assertEqual((process.returncode, text in output), (status, True), output)

    def members_and_offset(self):
        return len(self.rows('group', 'describe', self.name)[0]['members']), self.rows('group', 'offsets', self.name)[0]['current']

    def test_list_shows_lag_and_filters_by_topic(self):
        self.create('second')
        wait_until(lambda: self.listed()['lag'] == 6, 'the lag in both topics')
        row, = self.rows('group', 'list', '-t', 'second')
        self.assertEqual((row['group'], row['lag'], row['lag_seconds'] > 0, row['stuck']), (self.name, 3, True, False))
        self.assertIn('TIME LAG', self.cluster.jackdaw('group', 'list'))
        self.cluster.jackdaw('group', 'list', '-t', 'missing', status=4)
        self.cluster.jackdaw('group', 'list', '--stuck-after', '0s', status=2)

    def test_explain_names_the_record(self):
        self.join()
        wait_until(lambda: self.listed(*STUCK_AFTER)['stuck'], 'the group to be stuck')
        for node in self.cluster.nodes:
            for command in ('cluster', 'explain'), ('cluster', 'explain', self.name), ('group', 'explain', self.name):
                text = self.cluster.jackdaw(*command, *STUCK_AFTER, node=node)
                self.assertIn(f"Group '{self.name}' is stuck at offset 2 of {self.name}:0", text)
        self.assertIn('poison', self.cluster.jackdaw(*text.split('view the record: jackdaw ')[1].split('. ')[0].split()))
        row, = self.rows('group', 'explain', self.name, '--stuck', *STUCK_AFTER)
        self.assertEqual((row['topic'], row['partition'], row['offset'], row['lag']), (self.name, 0, 2, 3))
        self.assertEqual(self.rows('group', 'explain', self.name, '--stuck'), [])
        self.cluster.jackdaw('group', 'explain', 'missing', '--stuck', status=4)

    def test_a_group_without_members_is_not_stuck(self):
        wait_until(lambda: (self.listed()['lag_seconds'] or 0) > 2, 'the records to wait')
        self.assertNotIn('is stuck', self.cluster.jackdaw('cluster', 'explain', self.name, *STUCK_AFTER))

    def test_reset_removes_stopped_static_members(self):
        self.join(instance='pod-0')
        self.heartbeat('m', -2, instance_id='pod-0')
        self.assert_exits(self.reset('--execute'), 1, 'add --remove-static-members: pod-0')
        self.assert_exits(self.reset('--remove-static-members'), 0, 'static members to remove: pod-0')
        self.assertEqual(self.members_and_offset(), (1, 2))
        self.assert_exits(self.reset('--remove-static-members', '--execute'), 0, 'offsets reset')
        self.assertEqual(self.members_and_offset(), (0, 5))

    def test_reset_removes_a_static_member_of_a_classic_group(self):
        api.patiently(lambda: self.kafka.ask(
            'join_group', 5, group_id=self.name, session_timeout_ms=60_000, rebalance_timeout_ms=60_000, member_id='',
            group_instance_id='pod-0', protocol_type='consumer', protocols=[{'name': 'range', 'metadata': b''}]))
        self.assert_exits(self.reset('--remove-static-members', '--execute'), 0, 'offsets reset')
        self.assertEqual(self.members_and_offset(), (0, 5))

    def test_reset_fails_if_a_static_member_rejoins(self):
        self.join(instance='pod-0')
        reset = self.reset('--remove-static-members', '--execute')
        wait_until(lambda: not self.rows('group', 'describe', self.name)[0]['members'], 'the removal')
        self.join(instance='pod-0')
        self.assert_exits(reset, 1, "still has the member 'pod-0'")
        self.assertEqual(self.members_and_offset(), (1, 2))

    def test_timeout_extends_the_wait_for_a_long_heartbeat_interval(self):
        self.join(instance='pod-0')
        reset = self.reset('--remove-static-members', '--execute', '--timeout', '40s')
        wait_until(lambda: not self.rows('group', 'describe', self.name)[0]['members'], 'the removal')
        self.assertRaises(subprocess.TimeoutExpired, reset.wait, 7)
        self.join(instance='pod-0')
        self.assert_exits(reset, 1, "still has the member 'pod-0'")

    def test_reset_removes_no_member_if_one_is_dynamic(self):
        self.join('static', 'pod-0')
        self.join('dynamic')
        self.assert_exits(self.reset('--remove-static-members', '--execute'), 1, 'stop its members first')
        self.assertEqual(self.members_and_offset(), (2, 2))


if __name__ == '__main__':
    unittest.main(warnings='ignore')

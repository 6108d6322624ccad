#!/usr/bin/env python3
"""docs/operations/undoing-mistakes.md: `topic delete` promises a restore only if the topic's uploads are on time."""
import os
import subprocess
import unittest

from s3_cluster import s3_cluster
from support.broker import BIN
from support.mock_s3 import MockS3
from support.restores import SNAPSHOTS
from support.tiered import HOUR
from support.waiting import wait_until

ORDINARY = {'remote_storage_enable': 'false'}
RESTORABLE = 'The records can be restored'


class DeletionWarning(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.s3 = cls.enterClassContext(MockS3())
        cls.cluster = cls.enterClassContext(s3_cluster(cls.s3.environment, [f'jackdaw.remote.storage.undo.ms={HOUR}', SNAPSHOTS]))

    def warning(self, topic):
        keyboard, terminal = os.openpty()
        with open(keyboard, 'r+b', buffering=0) as user, open(terminal, 'r+b', buffering=0) as program:
            user.write(b'no\n')
            subprocess.run([BIN / 'jackdaw', '-b', self.cluster.servers(), 'topic', 'delete', topic.name], stdin=program, stderr=program,
                           timeout=60, check=False)
            return user.read(65536).decode()

    def wait_for_warning(self, topic, text):
        wait_until(lambda: text in self.warning(topic), text)

    def test_1_uploads_that_hang_have_no_error(self):
        topics = [self.cluster.topic('backed-up', [1], **ORDINARY).write_tail(), self.cluster.topic('tiered', [1]).write_tail()]
        for topic in topics:
            self.wait_for_warning(topic, RESTORABLE)
        self.s3.choose_fault = lambda operation, key: 'stall' if operation == 'put' and any(t.id in key for t in topics) else None
        self.addCleanup(setattr, self.s3, 'choose_fault', lambda _operation, _key: None)
        for topic in topics:
            topic.write_tail()
        for topic in topics:
            self.wait_for_warning(topic, "This can be permanent: the topic's uploads are behind on broker 1")

    def test_2_an_offline_partition_can_have_records_that_were_not_uploaded(self):
        topic = self.cluster.topic('offline', [3], **ORDINARY).write_tail()
        self.cluster.brokers[3].stop()
        self.wait_for_warning(topic, 'This can be permanent: partition 0 has no leader')


if __name__ == '__main__':
    unittest.main()

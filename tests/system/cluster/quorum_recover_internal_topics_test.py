#!/usr/bin/env python3
"""The internal topics continue after a quorum recovery that loses the metadata that they were written from."""
import struct
import unittest

from support import kafka
from internal_topics import OFFSETS, keyed_records
from support.recovery_case import RecoveryCase, eventually, move_metadata_log_aside, wipe
from support.three_nodes import APART, NODES


class InternalTopics(RecoveryCase):
    def last_commit(self):
        with self.leader(OFFSETS) as client:
            records, end = [], client.list_offset(OFFSETS, 0)
            while len(records) < end:
                records += keyed_records(client.fetch(OFFSETS, 0, len(records))[1])
        return [struct.unpack_from('>q', value, 2)[0] for _, key, value in records if kafka.Reader(key).unpack('>h') <= 1][-1:]

    def test_consumer_offsets_has_commits_after_the_recovery(self):
        self.start(APART, ['offsets.topic.num.partitions=1'])
        eventually(lambda: self.assertEqual(self.last_commit(), [1]))
        self.wait_for_replication([101])
        self.controllers[1].kill()
        for offset in range(2, 201):
            self.commit(offset)
        eventually(lambda: self.assertEqual(self.last_commit(), [200]))
        for node in 2, 3:
            wipe(self.controllers[node])
        for node in NODES:
            self.brokers[node].kill()
            move_metadata_log_aside(self.brokers[node])
        for process in *self.brokers.values(), self.controllers[1]:
            process.launch()
        self.plan([102, 103])
        self.cli('quorum', 'recover', '--execute')
        self.expect_offset(1)
        self.commit(1000)
        eventually(lambda: self.assertEqual(self.last_commit(), [1000]))


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Retention reaches an idle partition even if the first retention check runs before the node has its metadata."""
import time
import unittest

from support.broker import Broker


class LateQuorumRetention(unittest.TestCase):
    def test_idle_partition_expires(self):
        with Broker(['log.initial.task.delay.ms=3600000', 'log.retention.check.interval.ms=100']) as broker:
            with broker.client() as client:
                client.create_topic('idle', 1, [('retention.ms', '1')])
                client.produce('idle', 0, [b'expired'])
            self.assertEqual(broker.stop(), 0)
            segment, = broker.data.glob('idle-0/*.log')
            broker.arguments += ['--override', 'log.initial.task.delay.ms=0']
            broker.start()
            # Watch the file, because a request for the partition would open its log.
            deadline = time.monotonic() + 30
            while segment.exists():
                self.assertLess(time.monotonic(), deadline, 'the expired segment was not deleted')
                time.sleep(0.05)
            with broker.client() as client:
                self.assertEqual(client.list_offset('idle', 0, timestamp=-2), 1)


if __name__ == '__main__':
    unittest.main()

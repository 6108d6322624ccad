#!/usr/bin/env python3
"""A throttled reassignment of a compacted partition completes while the leader has tombstones to remove."""
import subprocess
import time
import unittest

import kafka
from broker import BIN
from three_nodes import Jackdaws

SETTINGS = ('replica.lag.time.max.ms=600', 'replica.fetch.max.bytes=10000', 'log.cleaner.backoff.ms=50')
CONFIGS = (('cleanup.policy', 'compact'), ('delete.retention.ms', '100'), ('segment.ms', '100'),
           ('min.cleanable.dirty.ratio', '0.001'), ('min.insync.replicas', '1'))
VALUES = [bytes([letter]) * 9000 for letter in b'abcd']


class CompactedCopy(unittest.TestCase):
    def produce(self, client, key, value):
        client.send_produce('t', 0, kafka.record_batch([value], key=key, timestamp_ms=int(time.time() * 1000)))
        self.assertEqual(client.produce_answer()[1], 0)

    def test_pauses_between_throttled_fetches_do_not_restart_the_copy(self):
        cluster = self.enterContext(Jackdaws(SETTINGS))
        client = self.enterContext(cluster.client(1))
        client.create_topic('t', 1, CONFIGS, nodes=[1])
        cluster.leaders('t', [1])
        for value in VALUES:
            self.produce(client, value[:1], value)
        # Each value takes one fetch, and the throttle allows one every 1.5 seconds.
        subprocess.run([BIN / 'jackdaw', '-b', cluster.servers(), 'reassign', 'run', 't', '--replicas', '2', '--throttle', '6k',
                        '--no-wait'], check=True, capture_output=True, timeout=30)
        deadline = time.monotonic() + 60
        while client.metadata(['t']) and len(client.in_sync['t', 0]) < 2:
            self.assertLess(time.monotonic(), deadline, cluster.output(2) + cluster.output(3))
            self.produce(client, b'deleted %d' % time.monotonic_ns(), None)
            time.sleep(0.15)
        [follower] = set(client.in_sync['t', 0]) - {1}
        cluster.stop(1)
        cluster.leaders('t', [follower])
        with cluster.client(follower) as copy:
            self.assertEqual([value for _, value in copy.read('t', 0, 0, len(VALUES))], VALUES)


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""docs/operations/restore.md, "Test a restore": the original cluster keeps changing the bucket."""
import os
import subprocess
import unittest

from support.broker import BIN
from support.mock_s3 import BUCKET, MockS3
from support.restore_report import checkpoint_time, restore_point
from support.restores import SNAPSHOTS
from support.tiered import TieredCluster
from support.waiting import wait_for

URL = f's3://{BUCKET}/trial'


class RestoreTrial(unittest.TestCase):
    def test_checkpoints_that_are_deleted_during_the_survey_are_still_used(self):
        store = self.enterContext(MockS3())

        def preview():
            return subprocess.run([BIN / 'jackdaw', 'storage', 'restore', '--from', URL], env=os.environ | store.environment,
                                  capture_output=True, text=True, timeout=90, check=False).stdout

        cluster = TieredCluster([SNAPSHOTS, f'jackdaw.remote.storage.url={URL}'])
        for process in cluster.each_process():
            process.environment = store.environment
        with cluster:
            cluster.topic('orders', jackdaw_remote_max_local_only_ms=100).write_tail()
            wait_for(lambda: checkpoint_time(report := preview()) > 0 and restore_point(report), {('orders', 0): (0, 10)})
        before = preview()
        self.assertGreater(checkpoint_time(before), 0)

        store.choose_fault = lambda _, key: 'AccessDenied' if key.endswith('.checkpoint') else None
        self.assertEqual(preview(), '')
        faults = iter(['AccessDenied'])   # only while pinning
        store.choose_fault = lambda _, key: next(faults, None) if key.endswith('.checkpoint') else None
        self.assertEqual(preview(), before)

        def delete_metadata_at_first_index(operation, key):
            if operation == 'get' and '/topics/' in key:
                store.objects = {name: content for name, content in store.objects.items() if '/metadata/' not in name}
        objects = dict(store.objects)
        store.choose_fault = delete_metadata_at_first_index
        self.assertEqual(preview(), before)
        self.assertFalse([name for name in store.objects if '/metadata/' in name])

        store.objects = objects
        store.faults['get'] = ['AccessDenied']   # nothing is pinned
        self.assertIn('changed its checkpoints while the bucket was read', preview())


if __name__ == '__main__':
    unittest.main(warnings='ignore')

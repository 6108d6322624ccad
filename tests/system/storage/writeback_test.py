#!/usr/bin/env python3
"""The broker starts the writeback of its segments, and treats a writeback error as a failed fsync."""
import pathlib
import tempfile
import unittest

from support import preload
from support.broker import Broker
from disk_waits import wait_until

RECORD = b'x' * 300_000   # more than one write of the writeback


class Writeback(unittest.TestCase):
    def test_a_writeback_error_rewrites_the_unsynced_records(self) -> None:
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-'))
        # In a container, /tmp is on overlayfs, which is not paced.
        data = self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-', dir='/dev/shm'))
        trace, flag = pathlib.Path(folder, 'trace'), pathlib.Path(folder, 'fail')
        environment = {**preload.build('failing_writeback.c', folder), 'TRACE': str(trace), 'FAIL_FLAG': str(flag)}
        broker = self.enterContext(Broker(['jackdaw.log.write.caching=true'], environment=environment, data=f'{data}/data'))
        client = self.enterContext(broker.client())
        client.create_topic('t', 1)
        client.produce('t', 0, [RECORD])
        self.assertTrue(wait_until(lambda: trace.read_text() == 'write 0\nstart 0\nwait 0\n'), trace.read_text())

        flag.touch()
        client.produce('t', 0, [RECORD])
        broker.said(r'Log flush failed: .*cannot write back')
        broker.said(r'Log accepts writes again \(partition=t-0\)')
        calls = trace.read_text().splitlines()
        after_failure = calls[calls.index('sync 0') + 1:]
        self.assertIn('sync 0', after_failure[after_failure.index('write 0'):])
        client.produce('t', 0, [b'after'])
        self.assertEqual([value for _, value in client.read('t', 0, 0, 3)], [RECORD, RECORD, b'after'])


if __name__ == '__main__':
    unittest.main()

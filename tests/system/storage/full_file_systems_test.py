#!/usr/bin/env python3
"""The full-disk tests on XFS and ext4. Unlike tmpfs, XFS needs free blocks to create or rename a file."""
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import disk_trouble_test
from support.broker import Broker


class LoopDisk:
    """Like SmallDisks with the one disk 'a', which has 8 MiB free. XFS needs a larger volume, so a file takes the rest."""

    def __init__(self, test, mkfs, free_mib=8):
        if os.geteuid() != 0 or not os.path.exists('/dev/loop-control') or not shutil.which(mkfs[0]):
            test.skipTest(f'needs root, loop devices and {mkfs[0]}')
        folder = pathlib.Path(test.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-')))
        self.paths = {'a': folder / 'disk'}
        self.paths['a'].mkdir()
        with open(folder / 'image', 'wb') as image:
            image.truncate(320 << 20)
        subprocess.run([*mkfs, image.name], check=True, capture_output=True)
        script = 'mount -o loop "$0" "$1" && echo mounted && read _'
        self.holder = test.enterContext(subprocess.Popen(['unshare', '-m', 'sh', '-c', script, image.name, self.paths['a']],
                                                         stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        if self.holder.stdout.readline() != 'mounted\n':
            test.skipTest('cannot mount a loop device')
        self.command = ('nsenter', '--target', str(self.holder.pid), '--mount')
        with open(self.directory('a') / 'filler', 'wb') as filler:
            os.posix_fallocate(filler.fileno(), 0, shutil.disk_usage(self.directory('a')).free - (free_mib << 20))

    def directory(self, name):
        return pathlib.Path(f'/proc/{self.holder.pid}/root{self.paths[name]}')


class FullXfs(disk_trouble_test.FullDisk):
    def mount(self):
        return LoopDisk(self, ['mkfs.xfs', '-q'])


class XfsPreallocation(unittest.TestCase):
    def test_growing_segments_take_little_more_than_their_size(self):
        disks = LoopDisk(self, ['mkfs.xfs', '-q'], free_mib=200)
        broker = Broker(data=disks.paths['a'] / 'data')
        broker.command = disks.command
        with broker, broker.client() as client:
            client.create_topic('t', 1)
            segment = disks.directory('a') / 'data/t-0/00000000000000000000.log'
            for number in range(50):
                client.produce('t', 0, [disk_trouble_test.value(number)])
                self.assertLess(segment.stat().st_blocks * 512 - segment.stat().st_size, 128 << 10)


class FullExt4(disk_trouble_test.FullDisk):
    def mount(self):
        return LoopDisk(self, ['mkfs.ext4', '-q', '-m0', '-b4096'])


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Kernels, containers and file systems that lack a call: everything works as elsewhere, more slowly perhaps."""
import subprocess
import sys
import unittest

import refused_calls
from support.broker import Broker

# Many small segments: readers have to look into indexes. A value is large enough for sendfile.
CONFIGS = (('segment.bytes', '1048576'), ('index.interval.bytes', '1000'))
VALUES = [bytes([97 + number % 26]) * 40_000 for number in range(60)]
TRY = """
import ctypes, errno, os, sys
def read_without_waiting(file):   # some builds of Python lack preadv2 and RWF_NOWAIT (8)
    buffer = ctypes.create_string_buffer(10)
    vector = (ctypes.c_size_t * 2)(ctypes.addressof(buffer), 10)
    if (count := ctypes.CDLL(None, use_errno=True).preadv2(file.fileno(), vector, 1, ctypes.c_long(0), 8)) < 0:
        raise OSError(ctypes.get_errno(), 'preadv2')
    return count
with open(sys.argv[1], 'rb') as file:
    into = bytearray(10)
    for name, call in (('wait', lambda: os.preadv(file.fileno(), [into], 0)),
                       ('preadv2', lambda: read_without_waiting(file)),
                       ('sendfile', lambda: os.sendfile(os.open('/dev/null', os.O_WRONLY), file.fileno(), 0, 10))):
        try:
            print(name, call())
        except OSError as error:
            print(name, errno.errorcode[error.errno])
"""


@unittest.skipIf(refused_calls.why_not(), refused_calls.why_not())
class OlderKernels(unittest.TestCase):
    def test_the_filter_answers_as_it_should(self):
        def said(*command):
            done = subprocess.run([*command, sys.executable, '-c', TRY, __file__], check=True, capture_output=True, text=True)
            return done.stdout.splitlines()

        unrefused = said()[1]
        self.assertIn(unrefused, ('preadv2 10', 'preadv2 ENOTSUP'))   # a container's own file system knows no RWF_NOWAIT
        for refusals, expected in ((('preadv2=0', 'sendfile=EINVAL'), ['wait 10', 'preadv2 0', 'sendfile EINVAL']),
                                   (('sendfile=ENOSYS', 'preadv2=EINVAL'),
                                    ['wait 10', 'preadv2 EINVAL', 'sendfile ENOSYS']),
                                   (('syncfs=ENOSYS',), ['wait 10', unrefused, 'sendfile 10'])):
            self.assertEqual(said(*refused_calls.command(*refusals)), expected)

    def check(self, *refusals):
        """What is written is read back, from memory, after a clean stop and after a kill."""
        broker = Broker(['jackdaw.shards=1'])   # so many partitions of one shard are synced together
        self.addCleanup(broker.__exit__)
        broker.command = refused_calls.command(*refusals)
        with broker.start().client() as client:
            client.create_topic('many', 80)
            client.create_topic('kept', 1, CONFIGS)
            for value in VALUES:
                client.produce('kept', 0, [value])
            self.assert_kept(client)
        self.assertEqual(broker.stop(), 0, broker.output())
        with broker.start().client() as client:
            self.assert_kept(client)
            client.produce('many', 79, [b'one more'])
        broker.kill()
        with broker.start().client() as client:
            self.assert_kept(client)
            self.assertEqual(list(client.read('many', 79, 0, 1)), [(0, b'one more')])
        for word in ('damage', 'corrupt', 'sendfile', 'error'):
            self.assertNotIn(word, broker.output())

    def assert_kept(self, client):
        self.assertEqual(client.list_offset('kept', 0), len(VALUES))
        self.assertEqual([value for _, value in client.read('kept', 0, 0, len(VALUES))], VALUES)

    def test_reads_that_would_wait_look_like_the_end_of_the_file(self):
        self.check('preadv2=0')   # Linux 5.9 and 5.10 do that now and then

    def test_reads_that_do_not_wait_are_not_there(self):
        self.check('preadv2=EOPNOTSUPP')

    def test_files_cannot_be_sent(self):
        self.check('sendfile=EINVAL')

    def test_none_of_it_is_there(self):
        self.check('preadv2=ENOSYS', 'sendfile=ENOSYS', 'syncfs=ENOSYS')


if __name__ == '__main__':
    unittest.main()

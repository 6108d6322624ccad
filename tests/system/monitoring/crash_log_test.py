#!/usr/bin/env python3
"""A crash of jackdawd logs a stack trace that addr2line can symbolize, and keeps the exit status."""
import re
import resource
import shutil
import signal
import subprocess
import unittest

from support.broker import PROGRAM, Broker


def output_of(*command):
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


@unittest.skipUnless(shutil.which('addr2line') and shutil.which('readelf'), 'binutils is not installed')
class CrashLog(unittest.TestCase):
    def test_signal_version_and_stack_trace(self):
        if re.search(r'__[at]san_init', output_of('readelf', '--wide', '--dyn-syms', PROGRAM)):
            self.skipTest('the sanitizer reports crashes')
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        build_id = re.search(r'Build ID: (\w+)', output_of('readelf', '--notes', PROGRAM))
        identity = f'{output_of(PROGRAM, "--version").strip()}, build ID {build_id[1] if build_id else "unknown"}\n'
        for number in signal.SIGSEGV, signal.SIGABRT:
            with self.subTest(number.name), Broker() as broker:
                broker.process.send_signal(number)
                self.assertEqual(broker.process.wait(60), -number)
                log = broker.said(f'Fatal signal {number.name} .* in {re.escape(identity)}')
                offsets = re.findall(r'#\d+ jackdawd\+(0x\w+)', log)
                self.assertTrue(offsets, log)
                self.assertIn('jackdaw::', output_of('addr2line', '-Cfe', PROGRAM, *offsets))


if __name__ == '__main__':
    unittest.main()

"""The base class of the `jackdaw dev` tests."""
import json
import os
import pathlib
import subprocess
import tempfile
import time
import unittest
import urllib.request

from support.broker import BIN

JACKDAW = BIN.resolve() / 'jackdaw'


def process_state(pid):
    try:
        return pathlib.Path(f'/proc/{pid}/stat').read_text().rpartition(') ')[2][0].replace('Z', '')
    except (FileNotFoundError, ProcessLookupError):
        return ''


def http_get(url):
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=60) as response:
        return response.read().decode()


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.tmp = self.folder / ('longer than a socket path ' * 5).strip()
        self.tmp.mkdir()
        self.env = {'PATH': f'{JACKDAW.parent}:{os.environ["PATH"]}', 'TMPDIR': str(self.tmp)}

    def call(self, *command, status=0, text=''):
        done = subprocess.run([str(word) for word in command], env=self.env, cwd=self.folder, input=text, capture_output=True,
                              text=True, timeout=120, check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        return done

    def dev(self, *arguments, **options):
        return self.call(JACKDAW, 'dev', *arguments, **options)

    def launch(self, *arguments, program=(JACKDAW,)):
        process = subprocess.Popen([str(word) for word in (*program, '-o', 'json', 'dev', *arguments)], env=self.env, text=True,
                                   cwd=self.folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                   start_new_session=True)
        self.enterContext(process)
        self.addCleanup(process.terminate)
        return process

    def start(self, *arguments, **options):
        process = self.launch('--port', 0, '--control-stdin', *arguments, **options)
        return process, json.loads(process.stdout.readline() or self.fail(process.stderr.read()))

    def status(self, *arguments):
        return json.loads(self.call(JACKDAW, '-o', 'json', 'dev', 'status', *arguments).stdout)

    def produce(self, servers, records):
        self.call(JACKDAW, '-b', servers, 'produce', 'orders', '--value-format', 'text', text=''.join(f'{record}\n' for record in records))

    def assert_records(self, servers, records):
        read = self.call(JACKDAW, '-b', servers, 'consume', 'orders', '--from-beginning', '-c', len(records)).stdout
        self.assertCountEqual(read.split(), records)

    def wait_for(self, what, holds):
        deadline = time.monotonic() + 60
        while not holds():
            self.assertLess(time.monotonic(), deadline, what)
            time.sleep(0.02)

    def is_cleaned_up(self, cluster):
        return not any(process_state(node['pid']) for node in cluster['nodes']) and not list(self.tmp.iterdir())

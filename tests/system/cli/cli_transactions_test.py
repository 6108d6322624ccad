#!/usr/bin/env python3
"""What the CLI reads from a topic with aborted and open transactions."""
import json
import pathlib
import subprocess
import tempfile
import unittest

from support import kafka
from support.api import Connection, patiently
from support.broker import BIN, Broker

FAILED = 1


def values(rows):
    return [json.loads(row)['value'] for row in rows.splitlines()]


class Transactions(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.data = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.broker = Broker(['group.initial.rebalance.delay.ms=0'], data=cls.data).start()
        cls.addClassCleanup(cls.broker.__exit__)

    def setUp(self):
        self.topic = self.id().rsplit('.', 1)[-1].replace('_', '-')
        self.jackdaw('topic', 'create', self.topic, '-p', '1')
        self.client = self.enterContext(Connection(self.broker.port))

    def jackdaw(self, *arguments, status=0):
        done = subprocess.run([BIN / 'jackdaw', '-b', f'127.0.0.1:{self.broker.port}', *arguments], capture_output=True, text=True,
                              timeout=90, check=False)
        self.assertEqual(done.returncode, status, f'{arguments}: {done.stdout}{done.stderr}')
        return done

    def produce(self, value):
        self.jackdaw('produce', self.topic, '-v', value)

    def begin(self, value):
        """Returns a function that completes the transaction."""
        producer = patiently(lambda: self.client.ask('init_producer_id', 4, transactional_id=self.topic, transaction_timeout_ms=600_000))
        identity = {name: producer[name] for name in ('producer_id', 'producer_epoch')}
        batch = kafka.record_batch([value.encode()], *identity.values(), sequence=0, attributes=0x10)
        self.client.ask('produce', 12, transactional_id=self.topic, acks=-1, timeout_ms=30_000,
                        topic_data=[{'name': self.topic, 'partition_data': [{'index': 0, 'records': batch}]}])
        return lambda commits: self.client.ask('end_txn', 5, transactional_id=self.topic, committed=commits, **identity)

    def test_aborted_records_are_omitted_by_default(self):
        self.begin('aborted')(commits=False)
        self.begin('committed')(commits=True)
        self.produce('plain')
        for command in (('consume', self.topic, '--until', 'end'), ('record', 'export', self.topic),
                        ('log', 'dump', '--export', self.data / f'{self.topic}-0')):
            self.assertEqual(values(self.jackdaw('-o', 'json', *command).stdout), ['committed', 'plain'])
            self.assertEqual(values(self.jackdaw('-o', 'json', *command, '--uncommitted').stdout), ['aborted', 'committed', 'plain'])
        self.assertEqual(self.jackdaw('consume', self.topic, '-g', self.topic, '--from-beginning', '-c', '1').stdout, 'committed\n')

    def test_a_result_that_stops_at_an_open_transaction_fails(self):
        self.produce('before')
        complete = self.begin('pending')
        self.produce('after')
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / 'all.jsonl'
        for command in (('consume', '--until', 'end'), ('consume', '--from-beginning', '--idle', '0s'),
                        ('consume', '--from-beginning', '--idle', '0s', '-g', self.topic), ('record', 'search')):
            self.assertIn('open transaction', self.jackdaw('--timeout', '2s', *command, self.topic, status=FAILED).stderr)
        self.jackdaw('--timeout', '2s', 'record', 'export', self.topic, file, status=FAILED)
        self.assertEqual([path.name for path in file.parent.iterdir()], ['all.jsonl.partial'])
        dump = self.jackdaw('log', 'dump', '--export', self.data / f'{self.topic}-0', status=FAILED)
        self.assertEqual(values(dump.stdout), ['before', 'after'])
        for command in (('consume',), ('record', 'export')):
            for until in ('stable', '1'):
                self.assertEqual(values(self.jackdaw('-o', 'json', *command, self.topic, '--until', until).stdout), ['before'])
        complete(commits=True)
        self.jackdaw('record', 'export', self.topic, file)
        self.assertEqual(values(file.read_text()), ['before', 'pending', 'after'])
        self.assertEqual(file.stat().st_mode & 0o077, 0)

    def test_a_resend_continues_after_an_open_transaction(self):
        copy = f'{self.topic}-copy'
        self.jackdaw('topic', 'create', copy, '-p', '1')
        self.produce('before')
        complete = self.begin('pending')
        resend = ('record', 'resend', self.topic, '--to', copy, '--yes')
        self.assertIn('open transactions', self.jackdaw('--timeout', '2s', *resend, status=FAILED).stderr)
        complete(commits=True)
        self.jackdaw(*resend)
        self.assertEqual(self.jackdaw('consume', copy, '--until', 'end').stdout.split(), ['before', 'pending'])


if __name__ == '__main__':
    unittest.main()

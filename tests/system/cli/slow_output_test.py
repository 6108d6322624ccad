#!/usr/bin/env python3
"""Consumers whose standard output is blocked for longer than the session timeout."""
import os
import pty
import select
import signal
import subprocess
import time
import tty
import unittest

from support.broker import BIN, Broker

SESSION_MS = 3000
KINDS = ('classic', 'consumer', 'share', 'jackdaw')


class SlowOutput(unittest.TestCase):
    def setUp(self):
        settings = ['group.initial.rebalance.delay.ms=0', 'group.min.session.timeout.ms=100']
        for bound in ('', 'min.'):
            settings.append(f'group.share.{bound}record.lock.duration.ms={SESSION_MS}')
            for kind in ('consumer', 'share'):
                settings += [f'group.{kind}.{bound}heartbeat.interval.ms=200', f'group.{kind}.{bound}session.timeout.ms={SESSION_MS}']
        self.broker = self.enterContext(Broker(settings))
        self.address = f'127.0.0.1:{self.broker.port}'
        for tool in ('kafka-console-consumer', 'kafka-console-share-consumer'):
            (self.broker.folder / tool).symlink_to((BIN / 'jackdaw').resolve())
        self.jackdaw('topic create t -p 2')
        self.jackdaw('config set group share share.auto.offset.reset=earliest')

    def jackdaw(self, words, text=''):
        return subprocess.check_output([BIN / 'jackdaw', '-b', self.address, *words.split()], input=text, text=True, timeout=60)

    def produce(self, count, size):
        lines = [f'{n:0{size}}' for n in range(count)]
        for partition in (0, 1):
            self.jackdaw(f'produce t -p {partition}', '\n'.join(lines[partition::2]))
        return lines

    def start(self, kind, more='', stdout=subprocess.PIPE):
        if kind == 'jackdaw':
            program, words = BIN / 'jackdaw', f'-b {self.address} consume t --from-beginning --session-timeout {SESSION_MS}ms'
        else:
            program = self.broker.folder / ('kafka-console-share-consumer' if kind == 'share' else 'kafka-console-consumer')
            words = f'--bootstrap-server {self.address} --topic t'
            if kind != 'share':
                words += f' --from-beginning --command-property group.protocol={kind} --command-property session.timeout.ms={SESSION_MS}'
        process = self.enterContext(subprocess.Popen([program, *f'{words} --group {kind} {more}'.split()],
                                                     stdout=stdout, stderr=subprocess.PIPE))
        self.addCleanup(process.kill)
        return process

    def start_blocked(self, kinds=KINDS, more=''):
        processes = {kind: self.start(kind, more) for kind in kinds}
        for process in processes.values():
            self.assertTrue(select.select([process.stdout], [], [], 30)[0])
        return processes

    def read(self, count, *outputs):
        received = dict.fromkeys(outputs, b'')
        while sum(data.count(b'\n') for data in received.values()) < count:
            ready = select.select(outputs, [], [], 30)[0]
            self.assertTrue(ready, 'records are missing')
            for output in ready:
                data = os.read(output.fileno(), 1 << 20)
                self.assertTrue(data, 'the consumer exited')
                received[output] += data
        return sorted(b''.join(received.values()).decode().split())

    def assert_once(self, lines, *outputs):
        self.assertTrue(self.read(len(lines), *outputs) == lines, 'records are duplicated or truncated')

    def test_prints_each_record_once_across_a_rebalance(self):
        lines = self.produce(60, 10_000)
        first = self.start_blocked()
        second = {kind: self.start(kind) for kind in KINDS}
        time.sleep(SESSION_MS / 1000 + 2)
        for kind in KINDS:
            with self.subTest(kind):
                self.assert_once(lines, first[kind].stdout, second[kind].stdout)

    def test_keeps_its_session_behind_a_blocked_terminal(self):
        lines = self.produce(1000, 300)
        master, slave = pty.openpty()
        self.addCleanup(os.close, slave)
        tty.setraw(slave)
        with open(master, 'rb', buffering=0) as terminal:
            self.start('classic', stdout=slave)
            self.assertTrue(select.select([terminal], [], [], 30)[0])
            time.sleep(SESSION_MS / 1000 + 1)
            self.assertIn('Stable', self.jackdaw('group list'))
            self.assert_once(lines, terminal)

    def test_sigterm_commits_exactly_the_written_records(self):
        lines = self.produce(1000, 300)
        for kind, process in self.start_blocked().items():
            with self.subTest(kind):
                process.terminate()
                written = process.stdout.read().decode().split()
                self.assertEqual(process.wait(30), 0 if kind == 'jackdaw' else 143)
                self.assertLess(set(written), set(lines))
                if kind != 'jackdaw':
                    self.assertIn(f'total of {len(written)} messages', process.stderr.read().decode())
                self.assert_once(sorted(set(lines) - set(written)), self.start(kind).stdout)

    def test_interrupt_redelivers_the_records_in_a_closed_pipe(self):
        lines = self.produce(2000, 50)
        processes = self.start_blocked()
        for process in processes.values():
            os.read(process.stdout.fileno(), 1000)
            process.send_signal(signal.SIGINT)
        time.sleep(0.5)  # the reader exits after the consumer has handled the signal
        for kind, process in processes.items():
            with self.subTest(kind):
                process.stdout.close()
                process.wait(30)
                self.assert_once(lines, self.start(kind).stdout)

    def test_interrupt_rewinds_periodic_commits_to_the_first_unread_record(self):
        lines = self.produce(100, 9)
        options = {'jackdaw': '--commit-interval 100ms', 'share': ''}
        processes = {kind: self.start(kind, options.get(kind, '--command-property auto.commit.interval.ms=100')) for kind in KINDS}
        # Three records and part of the fourth.
        received = {kind: os.read(process.stdout.fileno(), 35).decode().split()[:3] for kind, process in processes.items()}
        time.sleep(1)
        for process in processes.values():
            process.send_signal(signal.SIGINT)
        for kind, process in processes.items():
            with self.subTest(kind):
                process.wait(30)
                self.assert_once(sorted(set(lines) - set(received[kind])), self.start(kind).stdout)

    def test_record_limit_commits_without_waiting_for_the_reader(self):
        lines = self.produce(100, 9)
        for kind, process in self.start_blocked(('classic', 'share'), '--max-messages 10').items():
            self.assertEqual(process.wait(30), 0)
            self.assert_once(sorted(set(lines) - set(self.read(10, process.stdout))), self.start(kind).stdout)

    def test_loses_its_partitions_after_max_poll_interval(self):
        lines = self.produce(1000, 300)
        blocked = self.start_blocked(('classic', 'consumer'),
                                     '--command-property max.poll.interval.ms=500 --command-property enable.auto.commit=false')
        for kind, process in blocked.items():
            self.assertIn(b'poll timeout expired', process.stderr.readline())
            self.assert_once(lines, self.start(kind).stdout)


if __name__ == '__main__':
    unittest.main()

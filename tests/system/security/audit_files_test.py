#!/usr/bin/env python3
"""The audit log's files across restarts and disk errors, and `jackdaw audit`."""
import json
import subprocess
import unittest
import urllib.request

from support import api, kafka
from support.broker import BIN, Broker, free_port
from support.console import Consoles
from support.waiting import wait_until

ENABLED = 'jackdaw.audit.enable=true'


def audit(*arguments):
    return subprocess.run([BIN / 'jackdaw', 'audit', *arguments], capture_output=True, text=True, check=True, timeout=60)


def records(*arguments):
    return [json.loads(line) for line in audit('-o', 'json', *arguments).stdout.splitlines()]


def lifecycle(directory):
    return [one['metadata']['event_code'] for one in records(directory) if one['class_uid'] == 6002]


def has_started(directory):
    return any('"Start"' in path.read_text() for path in directory.glob('activity-*.jsonl'))


class AuditFiles(unittest.TestCase):
    def test_is_disabled_by_default(self):
        with Broker() as broker:
            self.assertEqual(broker.stop(), 0)
            self.assertFalse((broker.data / 'audit').exists())

    def test_reports_who_read_a_topic_across_restarts(self):
        with Broker([ENABLED]) as broker:
            directory = broker.data / 'audit'
            wait_until(lambda: has_started(directory))
            broker.kill()
            first, = directory.glob('activity-*')
            self.assertEqual(first.stat().st_mode & 0o137, 0)
            with first.open('a') as file:
                file.write('{"time":17')
            broker.start()
            with broker.client() as client:
                client.create_topic('orders', 1)
                client.produce('orders', 0, [b'secret'] * 5)
                client.fetch('orders', 0, 0)
            self.assertEqual(broker.stop(), 0)
            self.assertEqual(broker.start().stop(), 0)

            self.assertEqual(lifecycle(directory), ['Start', 'UncleanStop', 'Start', 'Stop', 'Start', 'Stop'])
            sequences = [one['metadata']['sequence'] for one in records(directory) if one['metadata']['log_name'] == 'activity']
            self.assertEqual(sequences, list(range(1, len(sequences) + 1)))
            self.assertNotIn('secret', audit('-o', 'json', directory).stdout)
            found = audit('--topic', 'orders', '--since', 'yesterday', '--operation', 'fetch', broker.data)
            self.assertRegex(found.stdout, r'User:ANONYMOUS +127\.0\.0\.1 .* Fetch +topic:orders +success .* 0:0-4\n')
            for notice in 'The files cover the period', 'Unclean shutdown', 'Incomplete last line':
                self.assertIn(notice, found.stderr)
            self.assertNotIn('Sequence gap', found.stderr)
            self.assertEqual(records('--until', 'yesterday', directory), [])
            newest = max(directory.glob('activity-*'))
            newest.rename(f'{newest}.gz')
            self.assertRegex(audit(directory).stderr, rf'Compressed or renamed file ignored: .*{newest.name}\.gz\n')

    def test_reads_do_not_displace_changes(self):
        limit = 1 << 20
        with Consoles(nodes=1, settings=[ENABLED, f'jackdaw.audit.max.bytes={limit}']) as cluster:
            with api.Connection(cluster.ports[1]) as client:
                client.create_topic('payroll', 1, kafka.KEEP)
                body = api.codec.request_body('metadata', 9, {'topics': [{'name': 'payroll'}]})
                for number in range(2000):   # each client ID has its own record
                    client.send_frame(api.codec.request_header('metadata', 9, number, f'{number:x<100}') + body)
                    client.receive()

            def series():
                return {row['series']: row for row in cluster.api().get('/audit-series')['items']}
            wait_until(lambda: series()['activity']['older_records_deleted'], 'the activity files to rotate')
            reach = series()
            self.assertFalse(reach['changes']['older_records_deleted'])
            self.assertLess(reach['changes']['oldest_ms'], reach['activity']['oldest_ms'])
            self.assertEqual(cluster.brokers[1].stop(), 0)
            directory = cluster.brokers[1].folder / 'data/audit'
            self.assertLessEqual(sum(path.stat().st_size for path in directory.iterdir()), limit)
            found = audit('--topic', 'payroll', '--operation', 'CreateTopics', directory)
            self.assertIn('topic:payroll', found.stdout)
            self.assertRegex(found.stderr, r'activity: The files cover .*; older records are not in these files')
            self.assertRegex(found.stderr, r'changes: The files cover [^;\n]*\n')

    def test_serves_clients_and_keeps_records_while_writes_fail(self):
        port = free_port()
        broker = Broker([ENABLED, 'jackdaw.audit.dir=blocked', f'jackdaw.http.listeners=http://127.0.0.1:{port}'])
        directory = broker.folder / 'blocked'
        directory.touch()
        with broker:
            broker.said('Audit log write failed', 'Kafka Server started')
            with broker.client() as client:
                client.create_topic('orders', 1)
            with urllib.request.urlopen(f'http://127.0.0.1:{port}/metrics', timeout=30) as response:
                self.assertRegex(response.read().decode(), r'\njackdaw_audit_write_errors_total [1-9]')
            directory.unlink()
            broker.said('Audit log write succeeded again')
            self.assertEqual(broker.stop(), 0)
            self.assertEqual(lifecycle(directory), ['Start', 'Stop'])
            self.assertTrue(records('--topic', 'orders', '--operation', 'CreateTopics', directory))


if __name__ == '__main__':
    unittest.main()

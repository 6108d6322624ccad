#!/usr/bin/env python3
"""Commands that cover many topics, partitions or groups do not send a request for each of them."""
import json
import re
import subprocess
import unittest
import urllib.request

from support import api, kafka
from support.broker import BIN, Broker, free_port

COUNT = 40
NAMES = [f'name-{n:02}' for n in range(COUNT)]   # of the topics and the groups
OFFSETS = [f'{name}:0:{n + 1}' for n, name in enumerate(NAMES)]


class RequestCount(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.http_port = free_port()
        cls.broker = cls.enterClassContext(Broker([f'jackdaw.http.listeners=http://127.0.0.1:{cls.http_port}',
                                                   'group.initial.rebalance.delay.ms=0']))
        client = cls.enterClassContext(api.Connection(cls.broker.port))
        api.patiently(lambda: client.ask('find_coordinator', 3, key='any', key_type=0))
        client.create_topic('wide', COUNT)
        for n, name in enumerate(NAMES):
            client.create_topic(name, 1, [*kafka.KEEP, ('segment.ms', str(100_000 + n))])
            client.produce(name, 0, [name.encode()] * (n + 1))
            client.commit_offset(name, name, 0, 1)
            if n % 2:
                client.ask('consumer_group_heartbeat', 1, group_id=name, member_id='m', member_epoch=0, rebalance_timeout_ms=60_000,
                           subscribed_topic_names=[name], topic_partitions=[])
                client.ask('consumer_group_heartbeat', 1, group_id=name, member_id='m', member_epoch=-1)

    def requests(self):
        with urllib.request.urlopen(f'http://127.0.0.1:{self.http_port}/metrics', timeout=30) as response:
            counts = re.findall(r'^kafka_network_requestmetrics_requests_total\{(.*)\} (\S+)', response.read().decode(), re.M)
        return sum(float(count) for labels, count in counts if not re.search('Heartbeat|"Fetch', labels))

    def run_command(self, line, *more, status=0, limit=COUNT):
        program, *words = line.split()
        before = self.requests()
        server = ['-b' if program == 'jackdaw' else '--bootstrap-server', f'127.0.0.1:{self.broker.port}']
        done = subprocess.run([program, *server, *words, *more], executable=BIN / 'jackdaw', stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, timeout=60, check=False, cwd=self.broker.folder)
        self.assertEqual(done.returncode, status, done.stderr)
        self.assertLess(self.requests() - before, limit, line)
        return done.stdout

    def test_topic_describe(self):
        topics = json.loads(self.run_command('jackdaw -o json topic describe --offsets', *NAMES))
        self.assertEqual([f'{t["topic"]}:0:{t["partitions"][0]["end"]}' for t in topics], OFFSETS)
        self.assertEqual([int(t['configs']['segment.ms']) - 100_000 for t in topics], list(range(COUNT)))

    def test_kafka_get_offsets(self):
        self.assertEqual(self.run_command('kafka-get-offsets --topic name-.*').split(), OFFSETS)

    def test_kafka_configs(self):
        text = self.run_command('kafka-configs --describe --entity-type topics')
        self.assertEqual(re.findall(r'topic (name-\d+) are:\n.*\n  segment.ms=(\d+)', text),
                         [(name, str(100_000 + n)) for n, name in enumerate(NAMES)])

    def test_kafka_consumer_groups(self):
        rows = [line.split() for line in self.run_command('kafka-consumer-groups --describe --all-groups').splitlines()]
        self.assertEqual([(row[0], row[1], int(row[5])) for row in rows if row and row[0] in NAMES],
                         [(name, name, n) for n, name in enumerate(NAMES)])

    def test_reset_of_all_groups(self):
        # Each group still needs one Metadata and two ListOffsets requests.
        text = self.run_command('kafka-consumer-groups --reset-offsets --all-groups --all-topics --shift-by 1 --dry-run --export',
                                limit=4 * COUNT)
        self.assertEqual(text.split(), [f'{name},{name},0,{min(2, n + 1)}' for n, name in enumerate(NAMES)])

    def test_group_describe_continues_after_a_missing_group(self):
        groups = json.loads(self.run_command('jackdaw -o json group describe missing', *NAMES, status=4))
        self.assertEqual([(g['group'], g['type']) for g in groups],
                         [(name, 'consumer' if n % 2 else 'classic') for n, name in enumerate(NAMES)])

    def test_consumers(self):
        self.assertEqual(self.run_command('jackdaw consume --from -1 --until end', *NAMES).split(), NAMES)
        total = COUNT * (COUNT + 1) // 2
        values = self.run_command(f'kafka-console-consumer --include name-.* --from-beginning --max-messages {total}').split()
        self.assertEqual([values.count(name) for name in NAMES], list(range(1, COUNT + 1)))

    def test_selected_topics(self):
        self.run_command('jackdaw topic elect', *NAMES)
        self.run_command('jackdaw reassign plan --balance', *NAMES)

    def test_kafka_delete_records(self):
        partitions = [{'topic': 'wide', 'partition': p, 'offset': 0} for p in range(COUNT)]
        (self.broker.folder / 'offsets.json').write_text(json.dumps({'partitions': partitions}))
        self.assertEqual(self.run_command('kafka-delete-records --offset-json-file offsets.json').count('low_watermark: 0'), COUNT)


if __name__ == '__main__':
    unittest.main()

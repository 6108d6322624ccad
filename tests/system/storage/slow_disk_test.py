#!/usr/bin/env python3
"""While every fsync hangs, the server log, `cluster explain`, the console and the metrics report the directory."""
import json
import pathlib
import re
import struct
import subprocess
import tempfile
import unittest

from support import kafka, preload
from support.broker import BIN, free_port
from support.http_endpoints import get
from support.three_nodes import APART, CONTROLLERS_FROM, NODES, Jackdaws

# A checkpoint blocks the only worker that DescribeLogDirs can use. One shard has one connection for forwarded requests.
SETTINGS = ('jackdaw.disk.threads=1', 'replica.high.watermark.checkpoint.interval.ms=100', 'jackdaw.shards=1',
            'jackdaw.log.write.caching=true')


class SlowDisk(unittest.TestCase):
    """Two clusters hang at the same time, to wait for the threshold only once."""

    @classmethod
    def setUpClass(cls) -> None:
        folder = cls.enterClassContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-'))
        flag = pathlib.Path(folder, 'hang')
        environment = {**preload.build('hung_sync.c', folder), 'HANG_FLAG': str(flag)}
        cls.combined, cls.dedicated = Jackdaws(SETTINGS, shape='combined'), Jackdaws(SETTINGS, shape=APART)
        for process in (*cls.combined.brokers.values(), *cls.dedicated.controllers.values()):
            process.environment = environment
        cls.http_port, cls.console_port, cls.dedicated_console_port = free_port(), free_port(), free_port()
        cls.combined.brokers[1].arguments += ['--override', f'jackdaw.http.listeners=http://localhost:{cls.http_port}']
        for cluster, port in ((cls.combined, cls.console_port), (cls.dedicated, cls.dedicated_console_port)):
            cluster.brokers[1].arguments += ['--override', f'jackdaw.console.listeners=http://localhost:{port}']
            cls.enterClassContext(cluster).create_topic('orders', 1)
        producer = cls.enterClassContext(cls.combined.client(cls.combined.leaders('orders')[0]))
        producer.produce('orders', 0, [b'before'])
        flag.touch()
        producer.produce('orders', 0, [b'during'])
        for node in NODES:
            cls.block_metadata_log(cls.combined, node)
        cls.block_metadata_log(cls.dedicated, 2)

    @classmethod
    def block_metadata_log(cls, cluster: Jackdaws, node: int) -> None:
        topics = kafka.array([kafka.string(f'blocked-{node}') + struct.pack('>ihii', 1, 1, 0, 0)])
        cls.enterClassContext(cluster.client(node)).send(kafka.CREATE_TOPICS, 2, topics + struct.pack('>i?', 60_000, False))

    def explain(self, port: int) -> list[str]:
        command = [BIN / 'jackdaw', '-b', f'127.0.0.1:{port}', '-o', 'json', 'cluster', 'explain']
        rows = json.loads(subprocess.run(command, capture_output=True, timeout=20, check=True).stdout)
        return [row['reason'] for row in rows if row['problem'] == 'disk_slow' and 'iostat' in row['way_out']]

    def test_reports_every_broker(self) -> None:
        brokers = self.combined.brokers
        for broker in brokers.values():
            broker.said(rf'Disk is slow \(path={re.escape(str(broker.data))}\): an fsync or write has been blocked for')
        summaries = [f'Disk is slow: {brokers[node].data} on broker {node}' for node in NODES]
        for node in NODES:
            self.assertEqual(self.explain(self.combined.ports[node]), summaries)
        self.assertIn(summaries[0], get(self.console_port, '/api/v1/overview')[2])
        self.assertIn(f'\njackdaw_log_directory_slow{{directory="{brokers[1].data}"}} 1\n', get(self.http_port, '/metrics')[2])

    def test_reports_the_active_dedicated_controller(self) -> None:
        active = self.dedicated.controller()
        controller = self.dedicated.controllers[active]
        controller.said('Disk is slow')
        summary = f'Disk is slow: {controller.data} on controller {CONTROLLERS_FROM + active}'
        self.assertEqual(self.explain(self.dedicated.ports[1]), [summary])
        self.assertIn(summary, get(self.dedicated_console_port, '/api/v1/overview')[2])


if __name__ == '__main__':
    unittest.main()

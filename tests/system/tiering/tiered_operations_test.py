"""What operators see of tiered storage: sizes, metrics, diagnosis and previews, on three secured nodes."""
import concurrent.futures
import json
import pathlib
import re
import subprocess
import tempfile
import unittest
import urllib.request

from support.broker import BIN, ROOT
from support.console import USERS, Consoles, basic
from support.tiered import ENVIRONMENT, SETTINGS
from support.waiting import wait_for

TOPIC_METRICS = 'kafka_server_brokertopicmetrics_'
SECRET = 'not-for-display'


def scrape(cluster):
    def of_node(port):
        request = urllib.request.Request(f'http://127.0.0.1:{port}/metrics', headers={'Authorization': basic('admin', USERS['admin'])})
        with urllib.request.urlopen(request, timeout=30) as response:
            return response.read().decode()
    return ''.join(map(of_node, cluster.http_ports.values()))


def tiering_metric_names():
    section = (ROOT / 'docs/reference/metrics.md').read_text().split('\n## Tiered storage')[1].split('\n## ')[0]
    return set(re.findall(r'(?m)^\| `(\w+)`', section))


class Tiered(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.store = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix='jackdaw-store-')))
        cls.cluster = Consoles(secured=True, settings=[
            *SETTINGS, f'jackdaw.remote.storage.url=file://{cls.store}', f'jackdaw.remote.storage.access.key.id={SECRET}',
            f'rsm.config.storage.aws.secret.access.key={SECRET}', f'rsm.config.storage.azure.account.key={SECRET}'])
        for broker in cls.cluster.brokers.values():
            broker.environment = dict(ENVIRONMENT)
        cls.api = cls.enterClassContext(cls.cluster).api()
        cls.create('orders')
        cls.cluster.jackdaw('topic', 'create', 'plain')
        for partition in 0, 1:
            cls.cluster.jackdaw('produce', 'orders', '--partition', partition, stdin='value\n' * 5)
        wait_for(lambda: [(p['local_size'], bool(p['remote_size'])) for p in cls.describe('orders')], [(0, True)] * 2)
        cls.size = sum(path.stat().st_size for path in cls.store.rglob('*.log'))

    @classmethod
    def create(cls, topic):
        configs = {'remote.storage.enable': 'true', 'local.retention.ms': '100', 'retention.bytes': '10000'}
        return cls.api.post('/topics', {'topic': topic, 'partitions': 2, 'configs': configs}, status=201)['id']

    @classmethod
    def describe(cls, topic, user='admin'):
        return json.loads(cls.cluster.jackdaw('-o', 'json', 'topic', 'describe', topic, user=user))[0]['partitions']

    def metric(self, name, topic=None):
        labels = f'{{topic="{topic}".*}}' if topic else ''
        return sum(map(float, re.findall(rf'(?m)^{name}{labels} (\S+)', scrape(self.cluster))))

    def problems(self):
        return {row['problem'] for row in json.loads(self.cluster.jackdaw('-o', 'json', 'cluster', 'explain'))}

    def test_sizes_match_the_store(self):
        self.assertEqual(sum(p['remote_size'] for p in self.describe('orders')), self.size)
        self.assertEqual(self.api.get('/topics/orders')['remote_bytes'], self.size)
        self.assertEqual(sum(p['remote_bytes'] for p in self.api.get('/topics/orders/partitions')['items']), self.size)
        self.assertNotIn('remote_size', self.describe('plain')[0])
        self.assertIsNone(self.api.get('/topics/plain')['remote_bytes'])

    def test_sizes_require_permissions(self):
        self.cluster.api(user='alice').get('/topics/orders', status=403)
        self.assertFalse(self.cluster.api(user='alice').get('/overview')['totals']['remote_bytes'])
        self.cluster.jackdaw('acl', 'add', 'alice', 'all', '--topic', 'orders')
        self.assertEqual([p['remote_size'] for p in self.describe('orders', 'alice')], [None, None])

    def test_metrics(self):
        wait_for(lambda: tiering_metric_names() - set(re.findall(r'(?m)^\w+', scrape(self.cluster))), set())
        self.assertEqual(self.cluster.jackdaw('consume', 'orders', '--from', 'beginning', '--count', 10).count('value'), 10)
        for name in 'remotelogsizebytes', 'remotecopybytes_total':
            self.assertEqual(self.metric(TOPIC_METRICS + name, 'orders'), self.size, name)
        self.assertGreaterEqual(self.metric(TOPIC_METRICS + 'remotefetchbytes_total', 'orders'), self.size)
        self.assertEqual(self.metric('jackdaw_remote_cache_bytes'), self.size)
        self.assertAlmostEqual(self.metric('kafka_log_remote_remotelogmanager_retentionsizeinpercent', 'orders'), self.size / 100)
        self.assertNotRegex(scrape(self.cluster), r'remote\w+\{topic="plain"')

    def test_get_offsets(self):
        for time, offset in {'earliest': 0, 'earliest-local': 5, 'latest-tiered': 4}.items():
            output = subprocess.check_output(
                ['kafka-get-offsets', '--bootstrap-server', self.cluster.servers(), '--command-config', self.cluster.client_config(),
                 '--topic', 'orders', '--time', time], executable=BIN / 'jackdaw', text=True, timeout=60)
            self.assertEqual(output, f'orders:0:{offset}\norders:1:{offset}\n')

    def test_deleting_remote_records_needs_confirmation(self):
        for configs in ({'retention.ms': '1h'}, {'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true'},
                        {'remote.storage.enable': None, 'remote.log.delete.on.disable': 'true'}):
            error = self.api.patch('/topics/orders/configs', {'configs': configs}, status=409)
            self.assertIn('records in tiered storage', error['message'])

    def test_secrets_are_hidden(self):
        self.cluster.jackdaw('config', 'set', 'broker', 1, f'rsm.config.storage.gcs.credentials.json={SECRET}')
        shown = self.cluster.jackdaw('config', 'describe', 'broker', 1)
        self.assertRegex(shown, r'jackdaw.remote.storage.secret.access.key +\(hidden\)')
        shown += self.cluster.jackdaw('cluster', 'events') + ''.join(broker.output() for broker in self.cluster.brokers.values())
        self.assertNotIn(SECRET, shown)

    def test_failing_uploads_are_reported(self):
        obstacle = next(self.store.glob('*/topics')) / self.create('blocked')
        obstacle.touch()
        self.cluster.jackdaw('produce', 'blocked', stdin='value\n')
        wait_for(lambda: 'uploads_failing' in self.problems())
        wait_for(lambda: 'uploads_failing' in json.dumps(self.api.get('/overview')))
        for name in 'remotecopyerrors_total', 'remotecopylagbytes':
            wait_for(lambda name=name: self.metric(TOPIC_METRICS + name, 'blocked') > 0)
        wait_for(lambda: self.metric('jackdaw_remote_oldest_pending_segment_age_seconds', 'blocked') > 0.5)
        obstacle.unlink()
        wait_for(lambda: self.metric('jackdaw_remote_oldest_pending_segment_age_seconds'), 0)
        wait_for(lambda: 'uploads_failing' in self.problems(), False)

    def test_unreadable_object_is_reported_until_it_is_read(self):
        topic_id = self.create('lost')
        self.cluster.jackdaw('produce', 'lost', '--partition', 0, stdin='value\n')
        wait_for(lambda: [(p['local_size'], bool(p['remote_size'])) for p in self.describe('lost')][0], (0, True))
        segment = next(path for path in self.store.rglob('*.log') if topic_id in str(path))
        moved = segment.rename(self.store / 'moved-segment')
        consume = 'consume', 'lost', '--from', 'beginning', '--count', 1
        with concurrent.futures.ThreadPoolExecutor() as pool:
            pool.submit(self.cluster.jackdaw, *consume, status=None)
            try:
                wait_for(lambda: 'remote_objects_corrupt' in self.problems())
            finally:
                moved.rename(segment)
        self.assertIn('value', self.cluster.jackdaw(*consume))
        self.assertNotIn('remote_objects_corrupt', self.problems())

    def test_a_missing_marker_is_reported(self):
        marker = next(self.store.glob('*/cluster'))
        moved = marker.rename(self.store / 'moved')
        wait_for(lambda: self.metric('jackdaw_remote_marker_verified'), 0)
        self.assertIn('remote_store_unverified', self.problems())
        moved.rename(marker)
        wait_for(lambda: self.metric('jackdaw_remote_marker_verified'), 3)
        self.assertNotIn('remote_store_unverified', self.problems())


class WithoutStore(unittest.TestCase):
    def test_has_no_tiering_metrics(self):
        with Consoles(1) as cluster:
            self.assertEqual(tiering_metric_names() & set(re.findall(r'(?m)^\w+', scrape(cluster))), set())


if __name__ == '__main__':
    unittest.main()

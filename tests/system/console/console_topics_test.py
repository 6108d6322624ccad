"""The topic and cluster routes of the admin API, on three secured nodes."""
import json
import pathlib
import re
import unittest

from support import api
from support.console import Consoles
from support.waiting import wait_until


class RackedConsoles(Consoles):
    def properties(self, node):
        yield from super().properties(node)
        yield f'broker.rack={"west" if node == 3 else "east"}'


class Topics(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        settings = ['log.retention.hours=2', 'auto.leader.rebalance.enable=false', 'ssl.key.password=not-for-display']
        cls.cluster = cls.enterClassContext(RackedConsoles(secured=True, settings=settings))
        cls.api = cls.cluster.api()

    def create(self, topic, **layout):
        created = self.api.post('/topics', {'topic': topic, **layout}, status=201)
        wait_until(lambda: None not in self.column(f'/topics/{topic}/partitions', 'end'))
        return created['id']

    def produce(self, topic, count, partition=0, value='value'):
        self.cluster.jackdaw('produce', topic, '--partition', partition, stdin=f'{value}\n' * count)

    def column(self, path, name, **query):
        return [row[name] for row in self.api.get(path, **query)['items']]

    def setting(self, path, name, api=None):
        return next(row for row in (api or self.api).get(f'{path}/configs', q=name)['items'] if row['name'] == name)

    def reassign(self, topic, factor):
        plan = self.api.post(f'/topics/{topic}/reassignments/preview', {'replication_factor': factor})
        self.api.post(f'/topics/{topic}/reassignments', {'partitions': plan['partitions'], 'confirm': True})
        return plan

    def test_create_list_and_add_partitions(self):
        self.create('list.small', configs={'retention.ms': '3d'})
        self.create('list.large', partitions=3)
        self.produce('list.large', 5, partition=2)
        wait_until(lambda: self.column('/topics', 'records', q='list.', sort='size_bytes') == [0, 5])
        self.assertEqual(self.setting('/topics/list.small', 'retention.ms')['value'], '259200000')
        self.assertNotIn(True, self.column('/topics', 'internal'))
        self.api.post('/topics', {'topic': 'list.small'}, status=409)
        for invalid in ({'topic': 'a b'}, {'replication_factor': 4}, {'configs': {'retention.ms': 'soon'}}):
            self.api.post('/topics', {'topic': 'invalid', **invalid}, status=400)
        for view in ('/partitions', '/configs', '/partitions/0/retention', ''):
            self.api.get(f'/topics/invalid{view}', status=404)
        self.api.post('/topics/list.large/partitions', {'partitions': 2}, status=400)
        self.api.post('/topics/list.large/partitions', {'partitions': 5})
        wait_until(lambda: self.column('/topics/list.large/partitions', 'end', offset=2) == [5, 0, 0])
        self.assertIn('retention.ms is 2 h', self.api.get('/topics/list.large/partitions/2/retention')['explanation'][-1])

    def test_a_recreated_topic_is_not_changed(self):
        old = self.create('again')
        self.api.delete('/topics/again', topic_id=old)
        new = self.create('again')
        self.api.delete('/topics/again', topic_id=old, status=409)
        self.api.post('/topics/again/partitions', {'topic_id': old, 'partitions': 2}, status=409)
        self.api.post('/topics/again/delete-records', {'topic_id': old, 'partitions': [{'partition': 0, 'before': 0}]}, status=409)
        self.assertEqual(self.api.get('/topics/again')['id'], new)

    def test_a_reset_that_shortens_retention_needs_confirmation(self):
        self.create('kept')
        self.api.patch('/topics/kept/configs', {'configs': {'retention.ms': '1d'}})
        reset = {'configs': {'retention.ms': None}}
        self.assertEqual(self.api.patch('/topics/kept/configs', reset, status=409)['error'], 'CONFIRMATION_REQUIRED')
        row = self.setting('/topics/kept', 'retention.ms')
        self.assertEqual((row['value'], row['source'], row['default_value']), ('86400000', 'topic', '7200000'))
        self.api.patch('/topics/kept/configs', {**reset, 'confirm': True})
        self.assertEqual(self.setting('/topics/kept', 'retention.ms')['value'], '7200000')

    def test_units_and_warnings(self):
        self.create('units')
        path = '/topics/units/configs/preview'
        for key, value, warning in (('retention.ms', '30', 'older than 30 ms'), ('retention.ms', ' 5 min', 'older than 5 min'),
                                    ('retention.bytes', '10 GiB', 'larger than 10.0 GiB'), ('min.insync.replicas', '1', 'fewer')):
            self.assertIn(warning, self.api.post(path, {'configs': {key: value}})['warnings'][0])
        for value in ('1w', '1.5h', '1 2'):
            self.assertIn('ms, s, min, h or d', self.api.post(path, {'configs': {'retention.ms': value}}, status=400)['message'])

    def test_broker_settings(self):
        self.assertNotIn('not-for-display', json.dumps(self.api.get('/brokers/2/configs', limit=1000)))
        self.assertTrue(self.setting('/brokers/2', 'ssl.key.password')['sensitive'])
        self.api.patch('/brokers/2/configs', {'configs': {'ssl.key.password': 'other'}}, status=400)
        self.api.patch('/brokers/default/configs', {'configs': {'log.retention.ms': '1h'}}, status=409)
        self.api.patch('/brokers/default/configs', {'configs': {'message.max.bytes': '2M'}})
        self.api.patch('/brokers/02/configs', {'configs': {'message.max.bytes': '3M'}})
        row = self.setting('/brokers/2', 'message.max.bytes')
        self.assertEqual((row['value'], row['default_value']), ('3145728', '2097152'))
        self.assertEqual(self.setting('/brokers/1', 'message.max.bytes')['source'], 'all_brokers')
        self.api.get('/brokers/9/configs', status=404)

    def test_only_previewed_records_are_deleted(self):
        path = '/topics/trimmed/delete-records'
        self.create('trimmed', partitions=2)
        self.produce('trimmed', 4)
        self.produce('trimmed', 2, partition=1)
        for goal, expected in (({'before_offset': 3}, [3, 2]), ({'before_timestamp': 1}, [0, 0]), ({'partitions': [1]}, [2]),
                               ({'before_timestamp': 2**60}, [4, 2]), ({}, [4, 2])):
            planned = self.api.post(f'{path}/preview', goal)['partitions']
            self.assertEqual([row['before'] for row in planned], expected)
        for partition, before in ((1, 3), (1, -1), (2, 0), (0, 1)):
            self.api.post(path, {'partitions': [planned[0], {'partition': partition, 'before': before}]}, status=400)
        self.assertEqual(self.column('/topics/trimmed/partitions', 'first'), [0, 0])
        self.produce('trimmed', 3)
        self.assertEqual(self.api.post(path, {'partitions': planned})['changed'], 2)
        self.assertEqual(self.column('/topics/trimmed/partitions', 'records'), [3, 0])
        self.api.patch('/topics/trimmed/configs', {'configs': {'cleanup.policy': 'compact'}, 'confirm': True})
        self.assertIn('cleanup.policy', self.api.post(f'{path}/preview', {}, status=409)['message'])

    def test_replication_factor(self):
        path = '/topics/resized/reassignments'
        self.create('resized', partitions=4)
        self.produce('resized', 3)
        self.api.post(f'{path}/preview', {'replication_factor': 4}, status=409)
        single = self.api.post(f'{path}/preview', {'replication_factor': 1})['partitions']
        self.assertIn('below min.insync.replicas', self.api.post(path, {'partitions': single}, status=409)['message'])
        for factor in (2, 3):
            plan = self.reassign('resized', factor)
            self.assertEqual(plan['copy_bytes'] > 0, factor == 3)
            planned = [row['new_replicas'] for row in plan['partitions']]
            self.assertTrue(all(3 in replicas and len(replicas) == factor for replicas in planned), 'both racks')
            wait_until(lambda: not self.api.get('/reassignments')['total'])
            wait_until(lambda expected=planned: self.column('/topics/resized/partitions', 'replicas') == expected)
            stale = self.api.post(path, {'partitions': plan['partitions'], 'confirm': True}, status=409)
            self.assertIn('since the preview', stale['message'])

    def test_a_replication_factor_change_keeps_the_throttle_of_an_operator(self):
        def wait_for_rates(brokers):
            wait_until(lambda: self.api.get('/reassignments/throttle')['brokers'] == brokers, f'rates on {brokers}')

        self.create('throttled', replication_factor=1)
        self.produce('throttled', 3)
        self.cluster.jackdaw('config', 'set', 'broker', 1, 'leader.replication.throttled.rate=7000000')
        self.addCleanup(wait_for_rates, [])
        self.addCleanup(self.api.delete, '/reassignments/throttle')
        wait_for_rates([1])
        plan = self.api.post('/topics/throttled/reassignments/preview', {'replication_factor': 2})
        self.api.post('/topics/throttled/reassignments',
                      {'partitions': plan['partitions'], 'confirm': True, 'throttle_bytes_per_second': 9_000_000})
        wait_for_rates([1, 2, 3])
        self.assertTrue(self.setting('/topics/throttled', 'follower.replication.throttled.replicas')['overridden'])
        wait_until(lambda: not self.api.get('/reassignments')['total'])
        self.api.delete('/reassignments/throttle', topic='throttled', bytes_per_second=9_000_000, keep_broker=1)
        wait_for_rates([1])
        self.cluster.jackdaw('reassign', 'run', 'throttled', '--replicas', 3, '--throttle', '9M', node=1)
        wait_for_rates([1])
        self.assertEqual(self.api.get('/reassignments/throttle')['bytes_per_second'], 7_000_000)
        wait_until(lambda: True not in self.column('/topics/throttled/configs', 'overridden'))

    def test_cancelling_a_reassignment_removes_its_throttle(self):
        self.create('moving', replication_factor=1)
        self.produce('moving', 60, value='x' * 100_000)
        before = self.column('/topics/moving/partitions', 'replicas')
        self.cluster.jackdaw('reassign', 'run', 'moving', '--replicas', 2, '--throttle', '1k', '--no-wait', node=1)
        move, = self.api.get('/reassignments')['items']
        self.assertLess(move['copied_bytes'], move['total_bytes'])
        self.assertEqual(self.api.get('/reassignments/throttle')['bytes_per_second'], 1024)
        self.api.delete('/reassignments/throttle', status=409)
        self.api.post('/topics/moving/reassignments/preview', {'replication_factor': 3}, status=409)
        self.assertEqual(self.api.delete('/reassignments', topic='other')['changed'], 0)
        self.assertEqual(self.api.delete('/reassignments', topic='moving')['changed'], 1)
        self.assertEqual(self.column('/topics/moving/partitions', 'replicas'), before)
        self.assertIsNone(self.api.get('/reassignments/throttle')['bytes_per_second'])
        self.assertNotIn(True, self.column('/topics/moving/configs', 'overridden'))

    def test_a_user_with_one_topic(self):
        self.create('hers', configs={'retention.ms': '1d'})
        self.create('private')
        self.cluster.jackdaw('acl', 'add', 'alice', 'read', 'describe_configs', '--topic', 'hers', node=1)
        alice = self.cluster.api(user='alice')
        self.assertEqual([row['topic'] for row in alice.get('/topics')['items']], ['hers'])
        wait_until(lambda: alice.get('/topics/hers/partitions')['items'][0]['end'] == 0)
        self.assertIsNone(self.setting('/topics/hers', 'retention.ms', alice)['default_value'])
        self.assertEqual([row['replicas'] for row in alice.get('/brokers')['items']], [1, 1, 1])
        for path in ('/topics/private', '/topics/absent', '/topics/private/partitions', '/disks', '/quorum', '/brokers/2/configs'):
            alice.get(path, status=403)
        alice.delete('/topics/hers', status=403)
        alice.post('/topics/hers/delete-records', {'partitions': [{'partition': 0, 'before': 0}]}, status=403)

    def test_with_a_broker_down(self):
        self.create('spread', partitions=6)
        self.assertTrue(all(self.column('/brokers', 'version')))
        self.create('single', partitions=6, replication_factor=1)
        self.cluster.kill(3)
        wait_until(lambda: self.column('/brokers', 'state') == ['up', 'up', 'fenced'])
        for move in self.api.post('/topics/single/reassignments/preview', {'replication_factor': 2})['partitions']:
            self.assertNotIn(3, set(move['new_replicas']) - set(move['replicas']))
        wait_until(lambda: self.api.get('/topics/spread')['under_replicated'] == 6)
        disks = self.api.get('/disks')
        self.assertEqual(([row['broker'] for row in disks['items']], disks['omitted'][0]['node']), ([1, 2], 3))
        self.assertIn('broker 3 is down', self.api.get('/topics/spread')['findings'][0]['why'])
        self.assertIn('spread', self.column('/topics', 'topic', unhealthy=True))
        self.assertIn(self.api.get('/quorum')['leader'], (1, 2))
        self.assertTrue(self.api.post('/leader-elections', {'topic': 'spread'})['failed'])
        self.cluster.start(3)
        wait_until(lambda: not self.api.get('/topics/spread')['under_replicated'])
        self.assertGreater(self.api.post('/leader-elections', {'topic': 'spread'})['changed'], 0)
        self.assertEqual(set(self.column('/topics/spread/partitions', 'state')), {'healthy'})


class Manual(unittest.TestCase):
    def test_curl_examples_work(self):
        page = (pathlib.Path(__file__).parents[3] / 'docs/reference/admin-api.md').read_text()
        with Consoles(1) as cluster:
            for path, body in re.findall(r"curl '?http://localhost:9680/api/v1([^' ]+)(?: --json '(.*)')?", page):
                if body:
                    cluster.api().post(path, json.loads(body))
                else:
                    cluster.api().get(path)
            self.assertIn('hello', str(cluster.api().get('/topics/orders/records')))


class LargeCluster(unittest.TestCase):
    def test_a_page_of_reassignments_fits_the_budget(self):
        settings = ['jackdaw.lazy.partitions.threshold=0', f'jackdaw.memory.console.bytes={8 << 20}']
        names = [f'topic-{number}' for number in range(50)]
        with Consoles(3, settings=settings) as cluster:
            for name in names:
                cluster.api().post('/topics', {'topic': name, 'partitions': 1000, 'replication_factor': 2})
            cluster.stop(3)   # so that moves to it stay in progress
            moves = [{'partition_index': partition, 'replicas': [1, 2, 3]} for partition in range(12)]
            with api.Connection(cluster.ports[1]) as connection:
                wait_until(lambda: connection.ask('alter_partition_reassignments', 0, timeout_ms=20000,
                                                  topics=[{'name': name, 'partitions': moves} for name in names])['error_code'] == 0)
            page = cluster.api().get('/reassignments', limit=5)
            self.assertGreaterEqual(page['total'], len(names))
            self.assertEqual([row['offline'] for row in page['items']], [[3]] * 5)


if __name__ == '__main__':
    unittest.main()

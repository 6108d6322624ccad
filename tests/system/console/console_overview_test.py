#!/usr/bin/env python3
"""/overview, /history and /events on three nodes. Each class's tests run in order on one cluster."""
import signal
import unittest
from concurrent.futures import ThreadPoolExecutor

from support import api as kafka_api
from support.console import Consoles
from support.waiting import wait_until


def findings(overview):
    """The test machine's own disk may be nearly full."""
    return {row['problem']: row for row in overview['findings'] if row['problem'] != 'disk_nearly_full'}


class Overview(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster = cls.enterClassContext(Consoles(secured=True))
        cls.api, cls.alice = cluster.api(), cluster.api(user='alice')
        cluster.jackdaw('topic', 'create', 'orders', 'secret', '-p', 3)
        for topic, count in (('orders', 10), ('secret', 100)):
            for partition in range(3):
                cluster.jackdaw('produce', topic, '-p', partition, stdin='record\n' * count)
        cluster.jackdaw('consume', 'orders', '--from', 'beginning', '--count', 30)
        cluster.jackdaw('group', 'reset', 'billing', '-t', 'orders', '-t', 'secret', '--to-offset', 4, '--execute')
        cluster.jackdaw('group', 'reset', 'payroll', '-t', 'orders', '--to-offset', 9, '--execute')
        cluster.jackdaw('acl', 'add', 'alice', 'read', '--topic', 'orders', '--group', 'billing')

    def overview_when(self, condition, api=None, **query):
        return wait_until(lambda: condition(overview := (api or self.api).get('/overview', **query)) and overview)

    def test_1_every_node_reports_the_whole_cluster(self):
        for node in self.cluster.nodes:
            overview = self.overview_when(lambda o: o['totals']['lag'] == 309 and not o['partial'] and not findings(o),
                                          self.cluster.api(node))
            self.assertEqual(overview['status'], 'warning' if overview['findings'] else 'healthy')
            self.assertEqual(','.join(overview['bootstrap_servers']), self.cluster.servers())
            self.assertEqual([overview['totals'][name] for name in ('topics', 'partitions', 'groups', 'records')], [2, 6, 2, 330])
            self.assertEqual({row['name']: (row['lag'], row['state']) for row in overview['lagging_groups']},
                             {'billing': (306, 'Empty'), 'payroll': (3, 'Empty')})

    def test_2_totals_obey_acls(self):
        overview = self.overview_when(lambda o: o['totals']['topics'] and not o['partial'], self.alice)
        self.assertEqual([overview['totals'][name] for name in ('topics', 'groups', 'records', 'lag')], [1, 1, 30, 18])
        self.assertEqual([row['lag'] for row in overview['lagging_groups']], [18])
        self.assertEqual((overview['status'], overview['can_describe_cluster']), ('unknown', False))
        self.assertNotRegex(str([overview, self.alice.get('/events')]), 'secret|payroll|User:admin')
        self.assertEqual(self.alice.get('/history', status=403)['error'], 'CLUSTER_AUTHORIZATION_FAILED')

    def test_3_events_are_filtered_and_paged(self):
        created = self.api.get('/events', event='topic_created', q='user:admin', topic='secret')['items']
        self.assertEqual([(row['title'], row['fields']['partition_count']) for row in created], [('Topic created', '3')])
        self.assertRegex(created[0]['sentence'], r'^Topic secret was created with 3 partitions and replication factor \d\.$')
        resets = [self.api.get('/events', event='offsets_reset', topic='orders', limit=1, offset=offset) for offset in (0, 1)]
        self.assertEqual([(page['total'], page['items'][0]['fields']['group']) for page in resets], [(2, 'payroll'), (2, 'billing')])
        self.assertEqual(self.api.get('/events', level='warning', group='billing')['total'], 0)
        self.assertEqual(self.api.get('/events', max_events=2)['total'], 2)

    def test_4_a_group_without_progress_is_reported(self):
        found = findings(self.overview_when(lambda o: 'group_inactive' in findings(o), self.alice, stuck_after_seconds=1))
        self.assertEqual(found['group_inactive']['resources'], ['billing'])

    def test_5_history_adds_up_to_the_traffic(self):
        wait_until(lambda: self.api.get('/history')['points'][-1]['lag'] == 309)
        points = self.api.get('/history')['points']
        self.assertEqual({point['time_ms'] % 5000 for point in points}, {0})
        self.assertEqual(points[-1]['brokers'], 3)
        # A late timer lengthens an interval.
        self.assertAlmostEqual(sum(point['records_in_per_second'] for point in points) * 5 / 330, 0.9, delta=0.11)
        self.assertAlmostEqual(sum(point['records_out_per_second'] for point in points) * 5 / 30, 0.9, delta=0.11)
        self.assertTrue(any(point['produce_p99_ms'] for point in points))

    def test_6_rates_need_no_earlier_request(self):
        self.cluster.jackdaw('topic', 'create', 'single', '-p', 3, '-r', 1)
        for partition in range(3):
            self.cluster.jackdaw('produce', 'single', '-p', partition, '-v', 'x' * 20_000)
        busiest = self.api.get('/overview')['busiest_topics'][0]
        self.assertEqual(busiest['name'], 'single')
        self.assertTrue(10 <= busiest['size_bytes'] / busiest['bytes_in_per_second'] <= 20, busiest)

    def test_7_a_broker_is_down(self):
        self.cluster.kill(3)
        self.assertNotEqual(self.api.get('/overview')['status'], 'healthy')
        expected = {'broker_down', 'offline', 'at_min_in_sync'}
        overview = self.overview_when(lambda o: expected <= findings(o).keys() and o['totals']['lag'] == 309)
        self.assertEqual((overview['status'], overview['brokers_up'], overview['totals']['complete']), ('critical', 2, False))
        self.assertEqual(findings(overview)['offline']['resources'], ['single'])
        self.assertEqual(findings(overview)['at_min_in_sync']['resources'][:2], ['orders', 'secret'])
        self.assertEqual([row['name'] for row in overview['busiest_topics'] if row['size_bytes'] is None], ['single'])
        self.assertNotIn('offline', findings(self.alice.get('/overview')))
        for path in ('/overview', '/history', '/events'):
            self.assertIn(3, [row['node'] for row in self.api.get(path)['omitted']], path)
        self.assertEqual({3 in point['missing_brokers'] for point in self.api.get('/history')['points']}, {True})

    def test_8_the_quorum_is_lost(self):
        self.cluster.kill(2)
        overview = self.overview_when(lambda o: 'no_active_controller' in findings(o) and o['controller'] is None)
        self.assertEqual((overview['findings'][0]['problem'], overview['brokers_up']), ('no_active_controller', 1))
        self.assertEqual([row['state'] for row in overview['lagging_groups']], [None, None])
        self.assertTrue(self.api.get('/history')['points'])
        self.assertTrue(self.api.get('/events')['items'])

    def test_9_logs_are_measured_after_a_restart(self):
        self.cluster.start(2, 3)
        self.overview_when(lambda o: o['totals']['records'] == 333 and not o['partial'])


class Statistics(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Consoles(settings=[f'jackdaw.memory.console.bytes={8 << 20}']))
        cls.api, cls.kafka = cls.cluster.api(), cls.enterClassContext(kafka_api.Connection(cls.cluster.ports[1]))
        cls.cluster.jackdaw('topic', 'create', 'jobs', 'empty', '-p', 3, '-r', 1)
        for partition in range(3):
            cls.cluster.jackdaw('produce', 'jobs', '-p', partition, stdin='record\n')

    def send(self, name, version, **values):
        return kafka_api.patiently(lambda: self.kafka.ask(name, version, **values))

    def test_1_a_group_without_commits_has_unknown_lag(self):
        for name in ('empty', 'jobs'):
            self.send('consumer_group_heartbeat', 1, group_id=name, member_id='m', member_epoch=0, subscribed_topic_names=[name],
                      rebalance_timeout_ms=60_000, topic_partitions=[])
        found = wait_until(lambda: findings(self.api.get('/overview', stuck_after_seconds=1)).get('group_without_offsets'))
        self.assertEqual(found['resources'], ['jobs'])
        self.assertNotIn('group_without_offsets', findings(self.api.get('/overview')))
        for group in (self.api.get('/groups/jobs'), *self.api.get('/groups')['items']):
            self.assertEqual((group['members'], group['lag'], group['lag_seconds']), (1, None, None))

    def test_2_memory_does_not_grow_with_the_broker_count(self):
        """Each response is 400 kB. The budget holds the catalog and one broker's response."""
        offsets = [{'partition_index': partition, 'committed_offset': 0} for partition in range(3)]
        for number in range(20):
            self.send('offset_commit', 8, group_id=str(number).ljust(20_000, 'x'), topics=[{'name': 'jobs', 'partitions': offsets}])
        wait_until(lambda: self.api.get('/overview')['totals']['lag'] == 60)
        self.assertEqual(self.api.get('/groups', limit=1)['total'], 22)

    def test_3_values_are_null_while_the_controller_hangs(self):
        controller = self.api.get('/overview')['controller']
        self.cluster.brokers[controller].process.send_signal(signal.SIGSTOP)
        self.addCleanup(self.cluster.kill, controller)
        node, other = set(self.cluster.nodes) - {controller}
        self.cluster.kill(other)   # prevents an election
        with ThreadPoolExecutor() as pool:
            overview, group = pool.map(self.cluster.api(node).get, ('/overview', '/groups/jobs'))
        self.assertEqual([overview['totals'][name] for name in ('size_bytes', 'records', 'lag', 'bytes_in_per_second')], [None] * 4)
        self.assertEqual((group['state'], group['members']), (None, None))
        self.assertNotIn(f'broker {node}', str(overview['omitted']))


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Brokers with a partial copy of the metadata log get offsets and transactions from the active controller."""
import itertools
import json
import os
import re
import signal
import struct
import subprocess
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor

from support import api, kafka
from support.broker import BIN, Broker, free_port
from support.console import Api, Consoles
from internal_topics import OFFSETS, TRANSACTIONS, keyed_records
from support.three_nodes import CLUSTER_ID
from support.tiered import ENVIRONMENT
from support.waiting import wait_until

CONTROLLER = 9
PARTITIONS = 8   # of each internal topic
SETTINGS = (f'offsets.topic.num.partitions={PARTITIONS}', f'transaction.state.log.num.partitions={PARTITIONS}',
            'offsets.topic.replication.factor=1', 'transaction.state.log.replication.factor=1', 'transactional.id.expiration.ms=3000',
            'transaction.remove.expired.transaction.cleanup.interval.ms=200', 'jackdaw.remote.storage.snapshot.interval.ms=200',
            'default.replication.factor=1')


class Cluster(Consoles):
    """Four brokers and a dedicated controller."""

    def __init__(self, store):
        port = free_port()
        self.common = (f'jackdaw.cluster.id={CLUSTER_ID}', f'controller.quorum.voters={CONTROLLER}@127.0.0.1:{port}', 'log.dirs=data',
                       'controller.listener.names=CONTROLLER', f'jackdaw.remote.storage.url=file://{store}', *SETTINGS)
        super().__init__(nodes=4)
        own = (f'node.id={CONTROLLER}', 'process.roles=controller', f'listeners=CONTROLLER://127.0.0.1:{port}',
               'jackdaw.http.listeners=', 'jackdaw.schema.registry.listeners=')
        self.brokers[CONTROLLER] = Broker(properties='\n'.join(self.common + own), port=port)
        for process in self.brokers.values():
            process.environment = dict(ENVIRONMENT)

    def properties(self, node):
        return (*self.common, f'node.id={node}', 'process.roles=broker', f'listeners=PLAINTEXT://127.0.0.1:{self.ports[node]}',
                f'jackdaw.console.listeners={self.url(node)}', f'jackdaw.http.listeners=http://127.0.0.1:{self.http_ports[node]}',
                'jackdaw.schema.registry.listeners=')

    def series(self, node, name):
        """{labels: value}"""
        page = Api(self.http_ports[node]).fetch('GET', '/metrics').body.decode()
        return {labels: float(value) for labels, value in re.findall(rf'^{name}(\{{.*\}})? (\S+)', page, re.M)}

    def partial(self, nodes):
        return [node for node in nodes if self.series(node, 'jackdaw_quorum_partial_copy') == {'': 1}]


def partition_of(name):
    code = 0
    for character in name:
        code = (31 * code + ord(character)) % 2**32
    return abs(code - 2**32 if code >= 2**31 else code) % PARTITIONS


class PartialCopy(unittest.TestCase):
    """The tests share a cluster, and run in the order of their names."""

    @classmethod
    def setUpClass(cls):
        cls.store = cls.enterClassContext(tempfile.TemporaryDirectory(prefix='jackdaw-store-'))
        cls.cluster = cluster = cls.enterClassContext(Cluster(cls.store))
        cluster.jackdaw('topic', 'create', 'first')
        wait_until(lambda: len(cluster.partial(cluster.nodes)) == 2, 'two partial copies')
        cls.node, cls.other = cluster.partial(cluster.nodes)

    def send(self, name, version, **values):
        with api.Connection(self.cluster.ports[self.node]) as client:
            return api.patiently(lambda: client.ask(name, version, **values))

    def create_topic(self, name, leader):
        with self.cluster.client(leader) as client:
            client.create_topic(name, 1, nodes=[leader])

        def is_known(node):
            with self.cluster.client(node) as client:
                return client.metadata([name])[1][name][0] == kafka.NONE
        wait_until(lambda: all(map(is_known, self.cluster.nodes)), 'the topic on all brokers')
        self.cluster.jackdaw('produce', name, stdin='x\n' * 10)

    def commit(self, group, topic, offset, metadata=''):
        rows = [{'partition_index': 0, 'committed_offset': offset, 'committed_metadata': metadata}]
        self.send('offset_commit', 8, group_id=group, topics=[{'name': topic, 'partitions': rows}])

    def lags(self, node, topic):
        series = self.cluster.series(node, 'kafka_consumergroup_lag')
        return {re.search(r'consumergroup="(.*?)"', labels)[1]: lag for labels, lag in series.items() if f'topic="{topic}"' in labels}

    def console_lags(self, topic):
        rows = self.cluster.api(self.other).request('GET', '/groups', topic=topic).body.get('items', [])
        return {row['group']: row['lag'] for row in rows}

    def led_partition(self, topic):
        """A partition of the internal topic that self.node leads, and names that belong to it."""
        def find():
            self.send('find_coordinator', 1, key='any', key_type=int(topic == TRANSACTIONS))
            rows = self.send('metadata', 12, topics=[{'name': topic}])['topics'][0]['partitions']
            return [row['partition_index'] for row in rows if row['leader_id'] == self.node]
        partition = wait_until(find, f'a partition of {topic}')[0]
        return partition, (name for i in itertools.count() if partition_of(name := f'{self._testMethodName}-{i}') == partition)

    def values(self, topic, partition, name):
        """The values of the name's records, up to the end offset that ListOffsets returns."""
        rows = [{'name': topic, 'partitions': [{'partition_index': partition, 'timestamp': -1}]}]
        end = self.send('list_offsets', 5, replica_id=-1, topics=rows)['topics'][0]['partitions'][0]['offset']
        records = []
        with self.cluster.client(self.node) as client:
            while len(records) < end:
                records += keyed_records(client.fetch(topic, partition, len(records))[1])
        return [value for _, key, value in records[:end] if key[2:].startswith(kafka.string(name))]

    def committed(self, partition, group):
        return [value and struct.unpack_from('>q', value, 2)[0] for value in self.values(OFFSETS, partition, group)]

    def init_producer(self, name):
        return self.send('init_producer_id', 1, transactional_id=name, transaction_timeout_ms=600_000)

    def test_1_leader_reports_lag(self):
        self.create_topic('orders', self.node)
        for offset in 3, 8:
            self.commit('billing', 'orders', offset)
            wait_until(lambda at=offset: self.lags(self.node, 'orders') == {'billing': 10 - at}, 'the lag metric')
            wait_until(lambda at=offset: self.console_lags('orders') == {'billing': 10 - at}, "the console's lag")
        self.assertEqual(self.lags(self.other, 'orders'), {})
        self.send('delete_groups', 2, groups_names=['billing'])
        wait_until(lambda: not self.lags(self.node, 'orders') and not self.console_lags('orders'), 'the deletion')

    def test_2_concurrent_console_requests_get_current_offsets(self):
        self.commit('watched', 'first', 0)

        def topic_count(_):
            return self.cluster.api(self.node).request('GET', '/groups/watched').body['topics']
        with ThreadPoolExecutor(16) as pool:
            self.assertEqual(set(pool.map(topic_count, range(48))), {1})

    def test_2_offsets_span_several_pages(self):
        self.create_topic('wide', self.node)
        expected = {f'wide-{i}': i % 10 for i in range(150)}
        for group, lag in expected.items():
            self.commit(group, 'wide', 10 - lag, 'm' * 4000)
        wait_until(lambda: self.lags(self.node, 'wide') == expected, 'all groups')

    def test_3_consumer_offsets_has_commits_and_deletions_across_a_restart(self):
        partition, names = self.led_partition(OFFSETS)
        kept, deleted, later = itertools.islice(names, 3)
        self.commit(kept, 'first', 1)
        self.assertEqual(self.committed(partition, kept), [1])
        self.commit(kept, 'first', 2)
        self.commit(deleted, 'first', 3)
        self.assertEqual((self.committed(partition, kept), self.committed(partition, deleted)), ([1, 2], [3]))
        self.send('delete_groups', 2, groups_names=[deleted])
        self.assertEqual(self.committed(partition, deleted), [3, None])
        self.cluster.stop(self.node)
        self.cluster.start(self.node)
        self.assertEqual(self.cluster.partial([self.node]), [self.node])
        self.assertEqual(self.committed(partition, kept), [1, 2])
        with self.cluster.client(self.node) as client:   # a consumer at the end gets the commit without ListOffsets
            end = client.list_offset(OFFSETS, partition)
            self.commit(later, 'first', 4)
            self.assertIn(later.encode(), client.fetch(OFFSETS, partition, end, max_wait_ms=20_000)[1])

    def test_4_transaction_state_has_producers_until_they_expire(self):
        partition, names = self.led_partition(TRANSACTIONS)
        name = next(names)
        self.assertEqual(self.values(TRANSACTIONS, partition, name), [])
        producer = self.init_producer(name)
        self.assertEqual(struct.unpack_from('>q', self.values(TRANSACTIONS, partition, name)[0], 2), (producer['producer_id'],))
        wait_until(lambda: self.values(TRANSACTIONS, partition, name)[-1] is None, 'the tombstone')

    def test_5_listing_topics_recreates_an_internal_topic_with_state(self):
        def topic_id():
            rows = self.send('metadata', 12, allowed=api.PASSING, topics=None, allow_auto_topic_creation=False)['topics']
            return next((row['topic_id'] for row in rows if row['name'] == OFFSETS), None)
        before = wait_until(topic_id)
        self.send('delete_topics', 5, timeout_ms=4000, topic_names=[OFFSETS])
        wait_until(lambda: topic_id() not in (None, before), 'a new topic')

    def test_6_clients_cannot_fetch_the_state(self):
        for node in self.node, CONTROLLER:
            with api.Connection(self.cluster.brokers[node].port) as client, self.assertRaises(OSError):
                client.ask('fetch_group_state', 0, include_groups=True)

    def test_7_outage_keeps_the_last_offsets(self):
        partition, names = self.led_partition(OFFSETS)
        group = next(names)
        rows = self.send('metadata', 12, topics=[{'name': OFFSETS}])['topics'][0]['partitions']
        unread = [row['partition_index'] for row in rows if row['leader_id'] == self.node and row['partition_index'] != partition]
        self.create_topic('outage', self.node)
        self.commit(group, 'outage', 6)
        self.assertEqual(self.committed(partition, group), [6])
        wait_until(lambda: self.lags(self.node, 'outage') == {group: 4}, 'the lag metric')
        wait_until(lambda: self.cluster.api(self.other).request('GET', '/groups').status == 200, 'the list of all groups')
        self.cluster.brokers[CONTROLLER].process.send_signal(signal.SIGSTOP)
        try:
            self.assertEqual(self.lags(self.node, 'outage'), {group: 4})
            self.cluster.kill(CONTROLLER)
            wait_until(lambda: self.console_lags('outage') == {group: 4}, "the console's lag")
            self.assertEqual(self.committed(partition, group), [6])
            for other in unread[:1]:
                rows = [{'name': OFFSETS, 'partitions': [{'partition_index': other, 'timestamp': -1}]}]
                with api.Connection(self.cluster.ports[self.node]) as client, self.assertRaises(api.Refused) as raised:
                    client.ask('list_offsets', 5, replica_id=-1, topics=rows)
                self.assertEqual(raised.exception.errors, {'OFFSET_NOT_AVAILABLE'})
        finally:
            self.cluster.kill(CONTROLLER)
            self.cluster.start(CONTROLLER)
        self.commit(group, 'outage', 7)
        wait_until(lambda: self.committed(partition, group) == [6, 7], 'the next commit')

    def test_7_outage_without_earlier_offsets_makes_lag_null(self):
        full = min(set(self.cluster.nodes) - {self.node, self.other})
        for topic, leader in ('known', full), ('unknown', self.node):
            self.create_topic(topic, leader)
            self.commit('reports', topic, 3)
        console = self.cluster.api(full)
        # Without a console listener or a scrape, the broker requests no offsets.
        self.cluster.stop(self.node)
        self.cluster.brokers[self.node].arguments += ['--override', 'jackdaw.console.listeners=']
        self.cluster.start(self.node)
        with self.cluster.client(self.node) as client:
            wait_until(lambda: client.fetch('unknown', 0, 0)[1], 'the leader')
        self.cluster.kill(CONTROLLER)
        try:
            topics = {row['topic']: (row['records'], row['lag'], row['lag_seconds'])
                      for row in console.request('GET', '/topics').body['items']}
            totals = console.request('GET', '/overview').body['totals']
            self.assertEqual(self.lags(self.node, 'unknown'), {})
            self.assertEqual(topics['known'][:2], (10, 7))
            self.assertEqual(topics['unknown'], (10, None, None))
            self.assertEqual((totals['lag'], totals['lag_seconds'], totals['complete']), (None, None, False))
        finally:
            self.cluster.start(CONTROLLER)
        wait_until(lambda: console.request('GET', '/topics/unknown').body.get('lag') == 7, "the topic's lag")
        wait_until(lambda: console.request('GET', '/overview').body['totals']['lag'], 'the total lag')

    def test_8_bucket_snapshot_has_offsets_and_transactions(self):
        self.create_topic('ledger', self.node)
        groups = len(json.loads(self.cluster.jackdaw('-o', 'json', 'group', 'list')))
        for node in set(self.cluster.nodes) - {self.node, self.other}:   # the lowest remaining ID uploads the snapshots
            self.cluster.kill(node)
        self.commit('auditors', 'ledger', 1)
        producer = self.init_producer('teller')
        self.send('add_partitions_to_txn', 1, v3_and_below_transactional_id='teller', v3_and_below_producer_id=producer['producer_id'],
                  v3_and_below_producer_epoch=producer['producer_epoch'], v3_and_below_topics=[{'name': 'ledger', 'partitions': [0]}])

        def restored():
            done = subprocess.run([BIN / 'jackdaw', '-o', 'json', 'storage', 'restore', '--latest', '--from', f'file://{self.store}'],
                                  capture_output=True, text=True, timeout=60, check=False, env=os.environ | ENVIRONMENT)
            plan = json.loads(done.stdout) if done.returncode == 0 else {}
            return plan.get('groups'), plan.get('open_transactions')
        # After 30 seconds, the controller would replace the missing full copies.
        wait_until(lambda: restored() == (groups + 1, [{'transactional_id': 'teller'}]), 'the snapshot', timeout_s=25)
        self.assertEqual(self.cluster.partial([self.node]), [self.node])


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""The admin API's routes for groups and transactions."""
import json
import unittest

from support import api
import hanging
from support import rdkafka
from support.console import PLAIN_BROKER, PLAIN_CLIENT, Consoles
from support.waiting import wait_until


def columns(rows, *names):
    return [tuple(row[name] for name in names) for row in rows]


def address_of(transaction):
    return {name: transaction[name] for name in ('topic', 'partition', 'producer_id', 'start_offset')}


class Case(unittest.TestCase):
    cluster: Consoles

    def setUp(self):
        self.api = self.cluster.api()

    def create_topic(self, name, partitions=1, records=10):
        self.cluster.jackdaw('topic', 'create', name, '-p', partitions)
        for partition in range(partitions):
            self.cluster.jackdaw('produce', name, '-p', partition, stdin='x\n' * records)

    def offsets(self, group):
        """Read with the CLI."""
        rows = json.loads(self.cluster.jackdaw('-o', 'json', 'group', 'offsets', group))
        return columns(rows, 'topic', 'partition', 'current')

    def preview(self, group, status=None, **body):
        return self.api.post('/groups/-/offsets/preview', body, group=group, status=status)

    def reset(self, group, changes, status=None):
        return self.api.post('/groups/-/offsets/reset', {'changes': changes}, group=group, status=status)

    def wait_for_rows(self, path, names, expected, **query):
        wait_until(lambda: columns(self.api.request('GET', path, **query).body.get('items', []), *names.split()) == expected,
                   f'{expected} in {path}')

    def begin_transaction(self, name, topic, settings=()):
        settings = {'transactional.id': name, 'log_level': '0', **dict(settings)}
        producer = rdkafka.TransactionalProducer(self.cluster.servers(), topic, settings, lambda *_: None)
        self.addCleanup(producer.close)
        producer.init()
        producer.begin()
        producer.produce(0, 1, b'pending')
        producer.flush(30_000)
        return producer


class ThreeNodes(Case):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Consoles(settings=['group.streams.initial.rebalance.delay.ms=0']))

    def setUp(self):
        super().setUp()
        self.kafka = self.enterContext(api.Connection(self.cluster.ports[1]))

    def send(self, name, version, **values):
        return api.patiently(lambda: self.kafka.ask(name, version, **values))

    def commit(self, group, topic, *offsets):
        rows = [{'partition_index': partition, 'committed_offset': offset} for partition, offset in enumerate(offsets)]
        self.send('offset_commit', 8, group_id=group, topics=[{'name': topic, 'partitions': rows}])

    def leader(self, name, partition):
        topic, = self.send('metadata', 12, topics=[{'name': name}])['topics']
        return topic['topic_id'], self.enterContext(api.Connection(self.cluster.ports[topic['partitions'][partition]['leader_id']]))

    def heartbeat(self, kind, group, epoch, **values):
        return self.send(f'{kind}_group_heartbeat', int(kind != 'streams'), group_id=group, member_id='m', member_epoch=epoch, **values)

    def test_preview_of_each_target_changes_nothing(self):
        self.create_topic('targets', 2)
        self.commit('planner', 'targets', 4, 9)
        for target, expected in (({'to': 'earliest'}, [(0, 0), (1, 0)]), ({'to': 'latest'}, [(0, 10), (1, 10)]),
                                 ({'to': 'offset', 'value': 9}, [(0, 9)]), ({'to': 'shift', 'value': -5}, [(0, 0), (1, 4)]),
                                 ({'to': 'time', 'value': 0}, [(0, 0), (1, 0)]), ({'to': 'time', 'value': 2**62}, [(0, 10), (1, 10)]),
                                 ({'to': 'shift', 'value': 2**63 - 1, 'topics': [{'topic': 'targets', 'partitions': [1]}]}, [(1, 10)])):
            self.assertEqual(columns(self.preview('planner', **target)['changes'], 'partition', 'new'), expected, target)
        for invalid in ({'to': 'offset'}, {'to': 'time', 'value': -2}, {'to': 'latest', 'topics': []},
                        *({'to': 'latest', 'topics': [{'topic': 'targets', 'partitions': ids}]} for ids in ([], [2], [-1]))):
            self.preview('planner', 400, **invalid)
        self.preview('planner', 404, to='latest', topics=[{'topic': 'missing'}])
        self.preview('missing', 404, to='latest')
        self.assertEqual(self.offsets('planner'), [('targets', 0, 4), ('targets', 1, 9)])

    def test_reset_executes_the_preview_and_undo_restores_missing_offsets(self):
        self.create_topic('orders', 2)
        self.commit('billing', 'orders', 4)
        changes = self.preview('billing', to='latest', topics=[{'topic': 'orders'}])['changes']
        self.cluster.jackdaw('produce', 'orders', '-p', 0, stdin='after the preview\n')
        self.commit('billing', 'orders', 5)
        self.assertEqual(self.reset('billing', changes, 409)['error'], 'OFFSETS_MOVED')
        self.assertEqual(self.offsets('billing'), [('orders', 0, 5)])
        self.commit('billing', 'orders', 4)
        undo = self.reset('billing', changes)['undo']
        self.assertEqual(self.offsets('billing'), [('orders', 0, 10), ('orders', 1, 10)])
        self.api = self.cluster.api(2)
        self.reset('billing', undo)
        stored = self.send('offset_fetch', 7, group_id='billing', topics=None)['topics'][0]['partitions']
        self.assertEqual(columns(stored, 'partition_index', 'committed_offset'), [(0, 4)])
        self.reset('billing', undo, 409)

    def test_groups_of_the_newer_types(self):
        self.create_topic('jobs')
        joins = {'consumer': {'subscribed_topic_names': ['jobs'], 'rebalance_timeout_ms': 60_000, 'topic_partitions': []},
                 'share': {'subscribed_topic_names': ['jobs']},
                 'streams': {'topology': {'subtopologies': [{'subtopology_id': '0', 'source_topics': ['jobs']}]}, 'process_id': 'p',
                             'rebalance_timeout_ms': 60_000, 'active_tasks': [], 'standby_tasks': [], 'warmup_tasks': [],
                             'client_tags': []}}
        for kind, join in joins.items():
            with self.subTest(kind):
                self.heartbeat(kind, kind, 0, **join)
                self.wait_for_rows('/groups', 'group members', [(kind, 1)], type=kind)
                member, = self.api.get(f'/groups/{kind}/members')['items']
                self.assertEqual(member['assigned'], {'jobs': [0]})
                self.assertEqual(member['tasks'], {'active': {'0': [0]}, 'standby': {}, 'warmup': {}} if kind == 'streams' else None)
                self.wait_for_rows(f'/groups/{kind}/offsets', 'current log_end lag', [(None, 10, None)])
                self.assertEqual(self.api.get(f'/groups/{kind}/rebalances')['items'][-1]['causes'][0]['kind'], 'joined')
                changes = self.preview(kind, to='offset', value=3, topics=[{'topic': 'jobs'}])['changes']
                self.assertEqual(self.reset(kind, changes, 409)['error'], 'NON_EMPTY_GROUP')
                self.api.delete(f'/groups/{kind}', status=409)
                self.heartbeat(kind, kind, -1)
                undo = self.reset(kind, changes)['undo']
                self.wait_for_rows('/groups', 'group lag', [(kind, 7)], topic='jobs', state='empty')
                redo = self.reset(kind, undo)['undo']
                self.assertEqual(self.offsets(kind), [])
                self.wait_for_rows(f'/groups/{kind}/offsets', 'current', [])
                self.reset(kind, redo)
                self.api.delete(f'/groups/{kind}/offsets', topic='jobs')
                self.assertEqual(self.offsets(kind), [])

    def test_any_group_name_is_reachable(self):
        self.create_topic('names')
        for name in ('..', '-', 'a/offsets', '<b>&?#%2F +', 'Größe\n🐦', ''):
            with self.subTest(name):
                self.commit(name, 'names', 2)
                self.wait_for_rows('/groups', 'group lag', [(name, 8)], topic='names')
                self.assertEqual(self.api.get('/groups/-', group=name)['group'], name)
                self.reset(name, self.preview(name, to='latest')['changes'])
                self.wait_for_rows('/groups/-/offsets', 'current', [(10,)], group=name)
                self.api.delete('/groups/-', group=name)
                self.wait_for_rows('/groups', 'group', [], topic='names')

    def test_stuck_partitions_come_first(self):
        self.create_topic('queue', 2)
        self.commit('worker', 'queue', 10, 3)
        self.wait_for_rows('/groups/worker/offsets', 'partition lag stuck', [(1, 7, True), (0, 0, False)], stuck_after_seconds=1)
        self.wait_for_rows('/groups', 'group stuck_partitions', [('worker', 1)], topic='queue', stuck=True, stuck_after_seconds=1)
        self.api.delete('/groups/worker/offsets', topic='queue', partition=1)
        self.assertEqual(self.offsets('worker'), [('queue', 0, 10)])

    def test_offsets_outside_the_log_are_flagged(self):
        self.create_topic('trimmed', 3)
        self.commit('late', 'trimmed', 10, 1, 99)
        _, leader = self.leader('trimmed', 1)
        leader.ask('delete_records', 1, timeout_ms=30_000,
                   topics=[{'name': 'trimmed', 'partitions': [{'partition_index': 1, 'offset': 6}]}])
        self.wait_for_rows('/groups/late/offsets', 'partition log_start out_of_range', [(1, 6, True), (2, 0, True), (0, 0, False)])

    def test_undo_restores_a_share_start_offset_before_the_first_acknowledgement(self):
        self.create_topic('tasks', records=5)
        self.heartbeat('share', 'fresh', 0, subscribed_topic_names=['tasks'])
        topic_id, leader = self.leader('tasks', 0)
        api.patiently(lambda: leader.ask('share_fetch', 1, group_id='fresh', member_id='A' * 21 + 'Q', max_records=1, batch_size=1,
                                         topics=[{'topic_id': topic_id, 'partitions': [{'partition_index': 0}]}]))
        self.wait_for_rows('/groups/fresh/offsets', 'current', [(5,)])
        self.heartbeat('share', 'fresh', -1)
        self.cluster.jackdaw('produce', 'tasks', stdin='x\n' * 3)
        self.wait_for_rows('/groups', 'lag', [(3,)], topic='tasks')
        self.reset('fresh', self.reset('fresh', self.preview('fresh', to='earliest')['changes'])['undo'])
        self.assertEqual(self.offsets('fresh'), [('tasks', 0, 5)])
        self.api.delete('/groups/fresh')

    def test_only_the_confirmed_transaction_is_aborted(self):
        self.create_topic('ledger', records=1)
        producer = self.begin_transaction('pay/..', 'ledger')
        self.wait_for_rows('/transactions/partitions', 'start_offset transactional_id status', [(1, 'pay/..', 'open')])
        self.api.post('/transactions/partitions/abort', address_of(self.api.get('/transactions/partitions')['items'][0]), status=409)
        listed, = self.api.get('/transactions')['items']
        self.assertEqual(listed['partitions'], {'ledger': [0]})
        self.api.post('/transactions/abort', {'transactional_id': 'pay/..', 'started_at_ms': listed['started_at_ms'] - 1}, status=409)
        self.api.post('/transactions/abort', {'transactional_id': 'pay/..', 'started_at_ms': listed['started_at_ms']})
        self.assertRaises(rdkafka.TransactionFailed, producer.commit)
        self.wait_for_rows('/transactions/partitions', 'topic', [])
        self.api.post('/transactions/abort', {'transactional_id': 'missing'}, status=404)

    def test_unavailable_leader_and_hanging_transaction(self):
        self.kafka.create_topic('lone', 1, nodes=[3])
        self.cluster.jackdaw('produce', 'lone', stdin='first\n')
        self.commit('waiting', 'lone', 0)
        self.cluster.kill(3)
        self.wait_for_rows('/groups/waiting/offsets', 'current lag', [(0, None)])
        for path in ('/groups', '/groups/waiting', '/groups/waiting/offsets', '/transactions/partitions'):
            self.assertTrue(self.api.get(path)['partial'], path)
        self.cluster.start(3)
        with api.Connection(self.cluster.ports[3]) as connection:
            producer_id = hanging.create(connection, 'lone')
        self.cluster.jackdaw('produce', 'lone', stdin='last\n')
        self.wait_for_rows('/transactions/partitions', 'topic status', [('lone', 'hanging')])
        self.assertEqual(json.loads(self.cluster.jackdaw('-o', 'json', 'txn', 'explain', 'lone'))[0]['state'], 'hanging')
        address = {'topic': 'lone', 'partition': 0, 'producer_id': producer_id, 'start_offset': 2}
        self.api.post('/transactions/partitions/abort', {**address, 'start_offset': 0}, status=404)
        self.api.post('/transactions/partitions/abort', address)
        self.wait_for_rows('/topics/lone/records', 'value', [('first',), ('last',)], order='oldest')


class Permissions(Case):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Consoles(nodes=1, secured=True, settings=PLAIN_BROKER))

    def setUp(self):
        self.api = self.cluster.api(user='alice')

    def allow(self, words):
        self.cluster.jackdaw('acl', 'add', 'alice', *words.split())

    def test_partial_reset_and_undo_without_delete_permission(self):
        for topic in ('readable', 'visible', 'hidden'):
            self.create_topic(topic)
        for group in ('mine', 'other'):
            self.cluster.jackdaw('group', 'reset', group, '-t', 'visible', '-t', 'hidden', '--to-offset', 2, '--execute')
        self.allow('read --topic readable --group mine')
        self.allow('describe --topic visible')
        before = self.offsets('mine')
        self.api.get('/groups/other', status=403)
        self.preview('mine', 403, to='latest', topics=[{'topic': 'hidden'}])
        changes = self.preview('mine', to='latest', topics=[{'topic': 'readable'}, {'topic': 'visible'}])['changes']
        self.reset('mine', changes[1:], 403)
        result = self.reset('mine', changes)
        self.assertEqual(result['changed'], changes[:1])
        self.assertEqual(columns(result['failed'], 'topic', 'error'), [('visible', 'TOPIC_AUTHORIZATION_FAILED')])
        self.assertCountEqual(self.offsets('mine'), [*before, ('readable', 0, 10)])
        self.reset('mine', result['undo'])
        self.assertEqual(self.offsets('mine'), before)
        self.wait_for_rows('/groups', 'group lag', [('mine', 8)])
        self.wait_for_rows('/groups/mine/offsets', 'topic', [('visible',)])

    def test_hidden_transaction_is_not_treated_as_hanging(self):
        self.create_topic('ledger')
        self.allow('read --topic ledger')
        self.allow('alter --cluster')
        self.addCleanup(self.cluster.jackdaw, 'acl', 'remove', 'alice', 'alter', '--cluster')
        producer = self.begin_transaction('secret', 'ledger', PLAIN_CLIENT)
        row, = self.api.get('/transactions/partitions', topic='ledger')['items']
        self.assertEqual((row['status'], row['transactional_id']), ('unknown', None))
        self.api.post('/transactions/partitions/abort', address_of(row), status=403)
        # A wildcard permission does not show an ID that another ACL denies.
        for words in ('describe --transactional-id *', 'describe --transactional-id secret --deny'):
            self.allow(words)
            self.addCleanup(self.cluster.jackdaw, 'acl', 'remove', 'alice', *words.split())
        self.wait_for_rows('/transactions/partitions', 'status transactional_id', [('unknown', None)], topic='ledger')
        producer.commit()
        self.wait_for_rows('/topics/ledger/records', 'value', [('pending',)], offset=10)


if __name__ == '__main__':
    unittest.main(warnings='ignore')

#!/usr/bin/env python3
"""Kafka's tools for groups, offsets and transactions, against three nodes: what they leave on the server."""
import json
import pathlib
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable
from typing import Any

from support import api, kafka
from support.broker import BIN
from support.three_nodes import NODES, Jackdaws

TOOLS = ('consumer-groups', 'share-groups', 'streams-groups', 'groups', 'transactions', 'get-offsets', 'delete-records')
TRANSACTIONAL = 0x10   # among a batch's attributes
RECORD_TIME = '2023-11-14T22:13:20.000'   # of kafka.record_batch


class GroupTools(unittest.TestCase):
    nodes: Jackdaws
    folder: pathlib.Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.nodes = cls.enterClassContext(Jackdaws(['group.streams.initial.rebalance.delay.ms=0']))
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        for tool in TOOLS:
            (cls.folder / f'kafka-{tool}').symlink_to((BIN / 'jackdaw').resolve())

    def run_program(self, *words: Any, status: int = 0) -> str:
        done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=60, check=False, cwd=self.folder)
        self.assertEqual(done.returncode, status, f'{words}: {done.stdout}{done.stderr}')
        return done.stdout

    def tool(self, line: str, status: int = 0) -> str:
        name, *words = line.split()
        return self.run_program(self.folder / f'kafka-{name}', '--bootstrap-server', self.nodes.servers(), *words, status=status)

    def rows(self, line: str) -> list[list[str]]:
        """Of a table, without the titles."""
        return [row.split() for row in self.tool(line).splitlines() if row][1:]

    def verb(self, line: str) -> Any:
        return json.loads(self.run_program(BIN / 'jackdaw', '--bootstrap', self.nodes.servers(), '-o', 'json', *line.split()))

    def wait_for(self, holds: Callable[[], object]) -> None:
        deadline = time.monotonic() + 30
        while not holds():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.02)

    def connect(self, node: int) -> api.Connection:
        return self.enterContext(api.Connection(self.nodes.ports[node]))

    def coordinator(self, key: str, key_type: int = 0) -> api.Connection:
        entry = self.connect(1)
        return self.connect(api.patiently(lambda: entry.ask('find_coordinator', 3, key=key, key_type=key_type))['node_id'])

    def make_topic(self, name: str, partitions: int = 3, records: int = 10) -> None:
        self.nodes.create_topic(name, partitions)
        for partition in range(partitions if records else 0):
            self.produce(name, partition, kafka.record_batch([b'x'] * records))

    def produce(self, topic: str, partition: int, batch: bytes, transactional_id: str | None = None) -> None:
        leader = self.connect(self.nodes.leaders(topic)[partition])
        data = [{'name': topic, 'partition_data': [{'index': partition, 'records': batch}]}]
        api.patiently(lambda: leader.ask('produce', 7, transactional_id=transactional_id, acks=-1, timeout_ms=30_000, topic_data=data))

    def commit(self, group: str, topic: str, *offsets: int) -> None:
        coordinator = self.coordinator(group)
        rows = [{'partition_index': p, 'committed_offset': at} for p, at in enumerate(offsets)]
        api.patiently(lambda: coordinator.ask('offset_commit', 8, group_id=group, topics=[{'name': topic, 'partitions': rows}]))

    def positions(self, group: str) -> list[int]:
        return [row['current'] for row in self.verb(f'group offsets {group}')]

    def groups(self) -> set[str]:
        return {row['group'] for row in self.verb('group list')}

    def topics(self) -> set[str]:
        return {line.split(':')[0] for line in self.tool('get-offsets').splitlines()}

    def join(self, kind: str, group: str, **first: Any) -> Callable[[], None]:
        """Returns how the member leaves."""
        coordinator = self.coordinator(group)
        def beat(**values: Any) -> None:
            api.patiently(lambda: coordinator.ask(f'{kind}_group_heartbeat', 0 if kind == 'streams' else 1, group_id=group,
                                                  member_id='member-1', **values))
        beat(member_epoch=0, **first)
        return lambda: beat(member_epoch=-1)

    def test_offsets_move_only_with_execute_and_a_whole_command_line(self) -> None:
        self.make_topic('orders')
        self.commit('billing', 'orders', 7, 8, 9)
        reset = 'consumer-groups --reset-offsets --group billing'
        for words in ('--to-earliest', '--to-earliest --dry-run'):
            self.assertEqual([row[3] for row in self.rows(f'{reset} --all-topics {words}')], ['0', '0', '0'])
        for words in ('--all-topics --to-earliest --dry-run', '--all-topics --to-earliest --to-latest', '--to-earliest', '--all-topics',
                      '--topic orders:0-1 --to-earliest', '--topic orders:0,7 --to-earliest', '--all-topics --to-datetime 20231114',
                      '--all-topics --by-duration 5', '--group stranger --topic orders --shift-by 1'):
            self.tool(f'{reset} --execute {words}', status=1)
        self.assertIn('Error:', self.tool(f'{reset} --execute --topic orders --topic missing --to-earliest'))
        self.assertEqual(self.positions('billing'), [7, 8, 9])
        self.tool(f'{reset} --topic orders:0,2 --shift-by 2 --execute')
        self.assertEqual(self.positions('billing'), [9, 8, 10])
        self.tool(f'{reset} --topic orders:0 --to-datetime {RECORD_TIME}-01 --execute')
        self.tool(f'{reset} --topic orders:1 --to-datetime {RECORD_TIME} --execute')
        self.assertEqual([row[3:6] for row in self.rows('consumer-groups --describe --group billing')],
                         [['10', '10', '0'], ['0', '10', '10'], ['10', '10', '0']])

    def test_exported_offsets_of_two_groups_come_back(self) -> None:
        self.make_topic('saved', 2)
        self.commit('first', 'saved', 1, 2)
        self.commit('second,group', 'saved', 3, 4)
        reset = 'consumer-groups --reset-offsets --group first --group second,group'
        (self.folder / 'saved.csv').write_text(self.tool(f'{reset} --all-topics --to-current --export --dry-run'))
        self.tool(f'{reset} --all-topics --to-latest --execute')
        self.assertEqual(self.positions('second,group'), [10, 10])
        self.tool(f'{reset} --from-file saved.csv --execute')
        self.assertEqual(self.positions('first') + self.positions('second,group'), [1, 2, 3, 4])

    def test_a_group_with_a_member_keeps_its_offsets_and_its_neighbour_goes(self) -> None:
        self.make_topic('busy', 1)
        self.commit('live', 'busy', 5)
        self.commit('idle', 'busy', 5)
        leave = self.join('consumer', 'live', subscribed_topic_names=['busy'], rebalance_timeout_ms=60_000, topic_partitions=[])
        self.assertIn('is inactive', self.tool('consumer-groups --reset-offsets --group live --all-topics --to-earliest --execute'))
        self.assertIn('forbidden', self.tool('consumer-groups --delete-offsets --group live --topic busy'))
        self.tool('consumer-groups --delete --group idle --dry-run', status=1)
        self.assertIn('not a share group', self.tool('share-groups --delete --group idle'))
        self.assertIn("successfully: 'idle'", self.tool('consumer-groups --delete --group live --group idle'))
        self.assertEqual((self.groups() & {'live', 'idle'}, self.positions('live')), ({'live'}, [5]))
        self.assertIn(['live', 'Consumer', 'consumer'], self.rows('groups --list --consumer'))
        self.assertNotIn('live', self.tool('groups --list --protocol connect') + self.tool('share-groups --list'))
        leave()
        self.assertIn('does not host', self.tool('consumer-groups --delete-offsets --group live --topic busy --topic missing'))
        self.assertEqual(self.tool('consumer-groups --reset-offsets --group live --all-topics --to-current --export'), '\n')

    def test_offsets_without_a_group_column_apply_to_only_one_group(self) -> None:
        self.make_topic('shared', 1)
        self.commit('one', 'shared', 5)
        self.commit('two', 'shared', 6)
        (self.folder / 'one.csv').write_text('shared,0,1\n')
        (self.folder / 'mixed.csv').write_text('one,shared,0,1\nshared,0,2\n')
        reset = 'consumer-groups --reset-offsets --execute --from-file'
        for groups in '--all-groups', '--group one --group two':
            self.assertIn('line 1 has no group column', self.tool(f'{reset} one.csv {groups}'))
        self.assertIn('line 2 has different columns', self.tool(f'{reset} mixed.csv --group two'))
        self.tool(f'{reset} one.csv --group one')
        self.assertEqual(self.positions('one') + self.positions('two'), [1, 6])

    def test_changes_reject_filters_that_they_would_ignore(self) -> None:
        self.make_topic('filtered', 1)
        self.commit('kept', 'filtered', 5)
        for kind, topic in ('consumer', '--topic'), ('share', '--topic'), ('streams', '--input-topic'):
            for action in '--delete', f'--reset-offsets {topic} filtered --to-earliest --execute':
                self.tool(f'{kind}-groups {action} --all-groups --state Dead', status=1)
        for option in '--type consumer', '--members', '--offsets':
            self.tool(f'consumer-groups --delete --all-groups {option}', status=1)
        self.tool('share-groups --reset-offsets --group new --topic filtered --all-topics --to-earliest --execute', status=1)
        self.assertEqual(self.positions('kept'), [5])

    def test_share_reset_includes_partitions_without_a_start_offset(self) -> None:
        self.make_topic('unread', 2)
        leave = self.join('share', 'readers', subscribed_topic_names=['unread'])
        self.wait_for(lambda: self.rows('share-groups --describe --group readers'))
        leave()
        self.tool('share-groups --reset-offsets --group readers --all-topics --to-offset 3 --execute')
        self.assertEqual(self.positions('readers'), [3, 3])

    def test_empty_streams_group_is_described_and_reset_as_in_kafka(self) -> None:
        self.make_topic('clicks', 2)
        self.join('streams', 'counts', topology={'subtopologies': [{'subtopology_id': '0', 'source_topics': ['clicks']}]},
                  rebalance_timeout_ms=60_000, process_id='p', active_tasks=[], standby_tasks=[], warmup_tasks=[], client_tags=[])()
        self.commit('counts', 'clicks', 5)
        self.assertEqual(self.tool('streams-groups --describe --group counts --members'), '')
        self.assertIn('has no active members', self.tool('streams-groups --describe --group counts --state'))
        self.tool('streams-groups --describe --group missing', status=1)
        reset = '--reset-offsets --group counts --to-offset 2 --execute'
        self.assertIn('not part of the group', self.tool(f'streams-groups {reset} --input-topic clicks'))
        self.assertEqual(self.positions('counts'), [5])
        self.tool(f'consumer-groups {reset} --topic clicks')
        self.assertEqual(self.positions('counts'), [2, 2])
        self.make_topic('former-input', 1)
        self.commit('counts', 'former-input', 7)
        self.tool('streams-groups --delete-offsets --group counts --all-input-topics')
        self.assertEqual(self.positions('counts'), [7])

    def test_a_share_group_is_reset(self) -> None:
        self.make_topic('jobs', 2)
        self.join('share', 'workers', subscribed_topic_names=['jobs'])()
        reset = 'share-groups --reset-offsets --group workers --topic jobs --to-offset 4'
        self.tool(reset, status=1)
        self.tool(f'{reset} --execute')
        self.assertEqual([row[2:] for row in self.rows('share-groups --describe --group workers')], [['0', '4', '6'], ['1', '4', '6']])
        self.assertIn('not a consumer group', self.tool(f'{reset} --execute'.replace('share-', 'consumer-')))
        self.tool('share-groups --delete-offsets --group workers --topic jobs')
        self.assertEqual(self.positions('workers'), [])

    def test_only_internal_topics_that_streams_has_named_are_deleted(self) -> None:
        changelogs = {'app-a-changelog', 'app-b-changelog', 'precious'}
        for name in ('input', *changelogs):
            self.make_topic(name, 1)
        stores = [{'name': name} for name in changelogs]
        topology = {'subtopologies': [{'subtopology_id': '0', 'source_topics': ['input'], 'state_changelog_topics': stores}]}
        leave = self.join('streams', 'app', topology=topology, rebalance_timeout_ms=60_000, process_id='p', active_tasks=[],
                          standby_tasks=[], warmup_tasks=[], client_tags=[])
        self.assertIn('could not be deleted', self.tool('streams-groups --delete --group app --delete-all-internal-topics'))
        leave()
        self.commit('app', 'input', 5)
        reset = 'streams-groups --reset-offsets --group app --all-input-topics --to-earliest'
        self.tool(f'{reset} --dry-run --delete-all-internal-topics', status=1)
        self.tool(f'{reset} --execute --delete-internal-topic precious', status=1)
        self.assertEqual((self.topics() & changelogs, self.positions('app')), (changelogs, [5]))
        self.tool(f'{reset} --execute --delete-internal-topic app-a-changelog')
        self.wait_for(lambda: self.topics() & changelogs == {'app-b-changelog', 'precious'})
        self.assertEqual(self.positions('app'), [0])
        self.assertRegex(self.tool('streams-groups --delete --group app --delete-all-internal-topics'),
                         "(?s)'precious' is not inferred as internal.*Deletion of associated internal topics")
        self.wait_for(lambda: self.topics() & changelogs == {'precious'})

    def test_records_are_deleted_at_each_leader_and_never_by_half_a_file(self) -> None:
        self.make_topic('old')
        self.make_topic('older', 1)
        def delete(*rows: tuple[int, object], status: int = 0) -> str:
            partitions = [{'topic': 'old', 'partition': p, 'offset': at} for p, at in rows]
            (self.folder / 'delete.json').write_text(json.dumps({'partitions': partitions}))
            return self.tool('delete-records --offset-json-file delete.json', status=status)
        delete((0, 9), (0, 8), status=1)
        delete((0, 9), (1, '8'), status=1)
        self.assertEqual(delete((0, 3), (1, 11), (2, -1), (3, 1)).count('\terror: '), 2)
        self.assertEqual(self.tool('get-offsets --topic old --time -2').split(), ['old:0:3', 'old:1:0', 'old:2:10'])
        self.assertEqual(self.tool('get-offsets --topic-partitions old.*:-1,old:2-').split(), ['old:0:10', 'old:2:10', 'older:0:10'])
        self.assertEqual(self.tool('get-offsets --topic old --partitions 1').split(), ['old:1:10'])
        self.tool('get-offsets --topic-partitions old:x', status=1)

    def begin_transaction(self, name: str, topic: str) -> None:
        coordinator = self.coordinator(name, 1)
        me = api.patiently(lambda: coordinator.ask('init_producer_id', 1, transactional_id=name, transaction_timeout_ms=60_000))
        api.patiently(lambda: coordinator.ask(
            'add_partitions_to_txn', 1, v3_and_below_transactional_id=name, v3_and_below_producer_id=me['producer_id'],
            v3_and_below_producer_epoch=me['producer_epoch'], v3_and_below_topics=[{'name': topic, 'partitions': [0]}]))
        self.produce(topic, 0, kafka.record_batch([b'x'], me['producer_id'], me['producer_epoch'], 0, attributes=TRANSACTIONAL), name)

    def test_the_named_transaction_is_ended_and_no_other(self) -> None:
        self.make_topic('ledger', 1, records=0)
        for name in ('shop-0', 'shop-1', 'shop-2'):
            self.begin_transaction(name, 'ledger')
        def starts() -> list[str]:
            return [row[-1] for row in self.rows('transactions describe-producers --topic ledger --partition 0') if row[-1] != 'None']
        self.assertEqual(sorted(starts()), ['0', '1', '2'])
        for node in NODES:
            self.assertEqual(self.rows(f'transactions find-hanging --broker-id {node} --max-transaction-timeout 0'), [])
        self.assertEqual([row[0] for row in self.rows('transactions list --transactional-id-pattern shop-[01]')], ['shop-0', 'shop-1'])
        self.tool('transactions abort --topic ledger --partition 0 --start-offset 7', status=1)
        self.tool('transactions abort --topic ledger --partition 0 --start-offset 1')
        self.assertEqual(sorted(starts()), ['0', '2'])
        self.wait_for(lambda: self.rows('transactions list --transactional-id-pattern shop-1')[0][-1] == 'CompleteAbort')
        self.tool('transactions forceTerminateTransaction --transactionalId shop-0')
        self.wait_for(lambda: starts() == ['2'])


if __name__ == '__main__':
    unittest.main(warnings='ignore')

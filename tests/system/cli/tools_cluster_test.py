#!/usr/bin/env python3
"""Kafka's tools for clusters, replicas and log files, by their names."""
import json
import pathlib
import re
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable
from typing import Any

from support.broker import BIN, Broker, free_port
from support.three_nodes import CONTROLLERS_FROM, Jackdaws

FIRST_SEGMENT = '0' * 20


class Tools(unittest.TestCase):
    servers = ''

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def offline(self, name: str, *words: object, status: int = 0) -> str:
        """What the tool prints, on both outputs."""
        link = self.folder / f'kafka-{name}'
        if not link.exists():
            link.symlink_to((BIN / 'jackdaw').resolve())
        done = subprocess.run([link, *map(str, words)], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              timeout=60, check=False)
        self.assertEqual(done.returncode, status, f'{name} {words}: {done.stdout}')
        return done.stdout

    def tool(self, name: str, *words: object, status: int = 0) -> str:
        return self.offline(name, '--bootstrap-server', self.servers, *words, status=status)

    def jackdaw(self, *words: str, lines: str = '') -> Any:
        done = subprocess.run([BIN / 'jackdaw', '-b', self.servers, '-o', 'json', *words], input=lines, capture_output=True,
                              text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, 0, f'{words}: {done.stderr}')
        return json.loads(done.stdout.splitlines()[0]) if done.stdout else None

    def file(self, content: object) -> pathlib.Path:
        path = self.folder / 'given.json'
        path.write_text(json.dumps(content))
        return path

    def plan(self, replicas: list[int], topic: str = 'orders', **more: object) -> tuple[str, pathlib.Path]:
        return '--reassignment-json-file', self.file({'partitions': [{'topic': topic, 'partition': 0, 'replicas': replicas, **more}]})

    def wait_for(self, holds: Callable[[], object]) -> None:
        until = time.monotonic() + 60
        while not holds():
            self.assertLess(time.monotonic(), until)
            time.sleep(0.05)


class OneNode(Tools):
    def start(self, *settings: str) -> Broker:
        broker = self.enterContext(Broker(overrides=settings))
        self.servers = f'127.0.0.1:{broker.port}'
        return broker

    def test_a_formatted_node_starts_with_that_id_and_release(self) -> None:
        port, quorum = free_port(), free_port()
        settings = self.folder / 'server.properties'
        settings.write_text(
            f'process.roles=broker,controller\nnode.id=1\ncontroller.listener.names=CONTROLLER\nlog.dirs={self.folder}/data\n'
            f'listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{quorum}\n'
            f'advertised.listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://localhost:{quorum}\n'
            f'controller.quorum.bootstrap.servers=localhost:{quorum}\njackdaw.http.listeners=\njackdaw.schema.registry.listeners=\n')
        form = ('storage', 'format', '--standalone', '-c', settings, '-t')
        for refused in [('',), ('a\nnode.id=2',), ('mine', '-r', '3.9'), ('mine', '-f', 'group.version=0')]:
            self.offline(*form, *refused, status=1)
        self.assertIn('does not exist', self.offline('storage', 'info', '-c', settings, status=1))
        release = self.offline(*form, 'mine').split()[-1].rstrip('.')
        self.assertIn('{cluster.id=mine, ', self.offline('storage', 'info', '-c', settings))
        self.enterContext(Broker(properties=settings.read_text(), port=port))
        self.servers = f'127.0.0.1:{port}'
        self.assertEqual(self.offline('cluster', 'cluster-id', '-b', self.servers), 'Cluster ID: mine\n')
        self.assertIn(f'FinalizedVersionLevel: {release} ', self.tool('features', 'describe', '--node-id', 1))
        self.assertIn(f'endpoints: CONTROLLER://localhost:{quorum}\n',
                      self.tool('metadata-quorum', '--command-config', settings, 'add-controller', '--dry-run'))

    def test_features_change_unless_it_is_a_dry_run_or_one_is_refused(self) -> None:
        def level() -> int:
            return next(f['level'] or 0 for f in self.jackdaw('cluster', 'features') if f['feature'] == 'group.version')
        self.start()
        disable = ('features', 'disable', '--feature', 'group.version')
        self.assertEqual(self.tool(*disable, '--dry-run'), 'group.version can be disabled.\n')
        self.assertIn('2 out of 2 operation(s) failed', self.tool(*disable, '--feature', 'none', status=1))
        self.tool('features', 'upgrade', '--feature', 'group.version=0', status=1)
        self.assertEqual(level(), 1)
        self.assertEqual(self.tool(*disable), 'group.version was disabled.\n')
        self.assertEqual(level(), 0)
        self.assertIn('group.version was upgraded to 1.', self.tool('features', 'upgrade', '--release-version', '4.4'))
        self.assertEqual(level(), 1)

    def test_a_replica_moves_to_another_directory_and_back_by_the_saved_plan(self) -> None:
        def places() -> list[str]:
            told = json.loads(self.tool('log-dirs', '--describe', '--topic-list', 'orders').splitlines()[-1])
            return [d['logDir'] for d in told['brokers'][0]['logDirs'] if d['partitions']]
        both = {f'{self.folder}/a', f'{self.folder}/b'}
        self.start(f'log.dirs={",".join(both)}', 'node.id=1')
        for topic in ('orders', 'orders-old'):
            self.jackdaw('topic', 'create', topic)
            self.jackdaw('produce', topic, lines='one\n')
        [here] = places()
        [there] = both - {here}
        self.tool('reassign-partitions', '--execute', *self.plan([1], log_dirs=['/nowhere']), status=1)
        plan = self.plan([1], log_dirs=[there])
        self.assertIn('is not being moved', self.tool('reassign-partitions', '--verify', *plan))
        back = json.loads(self.tool('reassign-partitions', '--execute', *plan).splitlines()[2])
        self.wait_for(lambda: 'replica orders-0-1 completed successfully' in self.tool('reassign-partitions', '--verify', *plan))
        self.assertEqual(places(), [there])
        self.tool('reassign-partitions', '--execute', plan[0], self.file(back))
        self.wait_for(lambda: places() == [here])
        self.tool('log-dirs', '--describe', '--broker-list', '1,7', status=1)

    def test_a_dump_shows_records_offsets_and_damage(self) -> None:
        broker = self.start('offsets.topic.num.partitions=1')
        self.jackdaw('topic', 'create', 'orders')
        self.jackdaw('produce', 'orders', lines='one\ntwo\n')
        self.jackdaw('consume', 'orders', '-g', 'billing', '--from-beginning', '-c', '2')
        self.jackdaw('consume', '__consumer_offsets', '--from-beginning', '-c', '1')
        offsets = ('dump-log', '--offsets-decoder', '--files', broker.data / f'__consumer_offsets-0/{FIRST_SEGMENT}.log')
        self.assertIn('{"group":"billing","topic":"orders","partition":0}} payload: {"version":"4","data":{"offset":2,',
                      self.offline(*offsets))
        segment = broker.data / f'orders-0/{FIRST_SEGMENT}.log'
        self.assertEqual(re.findall(r'^\|.*', self.offline('dump-log', '--files', segment, '--print-data-log', '--skip-record-metadata'),
                                    re.MULTILINE), ['| payload: one', '| payload: two'])
        copy = self.folder / segment.name
        copy.write_bytes(segment.read_bytes().replace(b'two', b'TWO') + b'torn')
        self.assertRegex(self.offline('dump-log', '--files', copy), r'isvalid: false\nFound 4 invalid bytes')
        index = copy.with_suffix('.index')
        index.write_bytes((9).to_bytes(4) + bytes(4))
        self.assertIn('Index offset: 9, log offset: ', self.offline('dump-log', '--files', index, '--verify-index-only'))
        index.write_bytes(index.read_bytes() * 2)
        self.offline('dump-log', '--files', index, '--index-sanity-check', status=1)
        self.offline('dump-log', '--files', copy, '--value-decoder-class', 'my.Decoder', status=1)


class ThreeNodes(Tools):
    def setUp(self) -> None:
        super().setUp()
        self.nodes = self.enterContext(Jackdaws(['auto.leader.rebalance.enable=false']))
        self.nodes.wait_for_all()
        self.servers = self.nodes.servers()

    def partition(self) -> Any:
        return self.jackdaw('topic', 'describe', 'orders')[0]['partitions'][0]

    def throttles(self) -> dict[str, str]:
        of_broker = {c['name']: c['value'] for c in self.jackdaw('config', 'describe', 'broker', '1') if c['source'] == 'broker'}
        return {k: v for k, v in (of_broker | self.jackdaw('topic', 'describe', 'orders')[0]['configs']).items() if 'throttled' in k}

    def move(self, *words: object, status: int = 0) -> str:
        return self.tool('reassign-partitions', *words, status=status)

    def test_moves_keep_their_throttle_until_they_are_done_or_cancelled(self) -> None:
        self.jackdaw('topic', 'create', 'orders', '-r', '1')
        empty = self.move('--generate', '--topics-to-move-json-file', self.file({'version': 1, 'topics': []}), '--broker-list', 1)
        self.assertEqual(json.loads(empty.splitlines()[-1])['partitions'], [])
        topics = self.file({'version': 1, 'topics': [{'topic': 'orders'}]})
        proposed = json.loads(self.move('--generate', '--topics-to-move-json-file', topics, '--broker-list', 1).splitlines()[-1])
        self.move('--execute', '--reassignment-json-file', self.file(proposed))
        self.wait_for(lambda: self.partition()['replicas'] == [1])
        self.move('--execute', '--disallow-replication-factor-change', *self.plan([1, 2]), status=1)
        self.jackdaw('produce', 'orders', '--acks', '1', lines=('x' * 999 + '\n') * 4000)
        plan = self.plan([2])
        self.move('--execute', '--throttle', 1, *plan)
        self.assertIn('orders-0: replicas: 2,1. adding: 2. removing: 1.', self.move('--list'))
        self.assertIn('--additional', self.move('--execute', *plan, status=1))
        self.move('--execute', '--additional', '--throttle', 2, *plan)
        self.assertIn('still in progress', self.move('--verify', *plan))
        throttles = {'leader.replication.throttled.rate': '2', 'follower.replication.throttled.rate': '2',
                     'leader.replication.throttled.replicas': '0:1', 'follower.replication.throttled.replicas': '0:2'}
        self.wait_for(lambda: self.throttles() == throttles)
        self.move('--cancel', '--preserve-throttles', *plan)
        self.wait_for(lambda: self.partition()['replicas'] == [1])
        self.assertEqual(self.throttles(), throttles)
        self.assertIn('replica set is 1 rather than 2', self.move('--verify', *plan))
        self.wait_for(lambda: not self.throttles())

    def test_leaders_and_voters_change_only_as_asked(self) -> None:
        self.assertEqual(re.findall(r'\(id: (\d)', self.tool('broker-api-versions')), ['1', '2', '3'])
        self.jackdaw('topic', 'create', 'orders', '-r', '3')
        before = self.partition()['replicas']
        self.move('--execute', *self.plan(before[::-1]))
        elect = ('leader-election', '--election-type', 'preferred')
        self.assertEqual(self.tool(*elect, '--path-to-json-file', self.file({'partitions': []})), '')
        self.tool(*elect, '--topic', 'orders', status=1)
        self.assertEqual(self.partition()['leader'], before[0])
        listed = self.file({'partitions': [{'topic': topic, 'partition': 0} for topic in ('orders', 'none')]})
        self.assertIn('for partitions orders-0\nError completing', self.tool(*elect, '--path-to-json-file', listed, status=1))
        self.wait_for(lambda: self.partition()['leader'] == before[-1])

        def voters() -> list[list[str]]:
            rows = [line.split() for line in self.tool('metadata-quorum', 'describe', '--replication').splitlines()]
            return [row for row in rows if row[-1] in ('Leader', 'Follower')]
        node, directory, *_ = voters()[-1]
        standby = (self.nodes.controllers or self.nodes.brokers)[int(node) % CONTROLLERS_FROM]
        at_standby = ('--bootstrap-controller', re.findall(r'CONTROLLER://([^, ]+)', ' '.join(standby.arguments))[0])
        self.assertIn('LeaderId:', self.offline('metadata-quorum', *at_standby, 'describe', '--status'))
        self.offline('features', *at_standby, 'disable', '--feature', 'group.version', '--dry-run')
        self.offline('reassign-partitions', *at_standby, '--list')
        self.offline('configs', *at_standby, '--alter', '--broker-defaults', '--add-config', 'log.retention.ms=5000')
        other = voters()[0][0]
        self.assertIn(f' node.id={other} ', self.offline('configs', *at_standby, '--describe', '--broker', other, '--all'))
        remove = ('metadata-quorum', 'remove-controller', '-i', node, '-d', directory)
        self.assertIn('DRY RUN', self.tool(*remove, '--dry-run'))
        self.assertEqual(len(voters()), 3)
        self.tool(*remove)
        self.assertEqual(len(voters()), 2)
        settings = self.folder / 'controller.properties'
        settings.write_text('\n'.join(standby.arguments[1::2]))
        add = ('metadata-quorum', '--command-config', settings, 'add-controller')
        self.assertIn(f'DRY RUN of adding controller {node} with directory id {directory}', self.tool(*add, '--dry-run'))
        self.assertEqual(len(voters()), 2)
        self.tool(*add)
        self.assertEqual(len(voters()), 3)


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Reassignment plans that use replica sizes and free space."""
import json
import os
import signal
import subprocess
import tempfile
import unittest

from support.broker import BIN, Broker
from healing_waits import wait_for
from support.small_disks import SmallDisks
from support.three_nodes import NODES, Jackdaws

OK, FAILED, USAGE = 0, 1, 2
LIMIT = '--disk-limit 100'   # the test does not depend on how full the host is


def moves(*replicas):
    return {'partitions': [{'topic': 't', 'partition': partition, 'replicas': [node]} for partition, node in enumerate(replicas)]}


class BalanceBySize(unittest.TestCase):
    def start_cluster(self, **options):
        self.cluster = self.enterContext(Jackdaws(['auto.leader.rebalance.enable=false', 'min.insync.replicas=1',
                                                   'default.replication.factor=1'], **options))

    def jackdaw(self, command, status=OK, plan=None):
        done = subprocess.run([BIN / 'jackdaw', '-b', self.cluster.servers(), *command.split()], input=json.dumps(plan),
                              capture_output=True, text=True, timeout=90, check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        return done

    def rows(self, command):
        return json.loads(self.jackdaw(f'-o json {command}').stdout)

    def fill(self, partition, node, count, size):
        values = [os.urandom(size // 2).hex() for _ in range(count)]
        with self.cluster.client(node) as client:
            for value in values:
                client.produce('t', partition, [value.encode()])
        return values

    def test_required_moves_that_exceed_the_disk_limit_are_rejected(self):
        disks = SmallDisks(self, NODES, 28)
        self.start_cluster(data=disks.paths, command=dict.fromkeys(NODES, disks.command), shape='combined')
        self.jackdaw('topic create t -p 1 -r 1')
        leader = self.cluster.leaders('t')[0]
        self.fill(0, leader, 4, 500_000)
        for command in (f'reassign run --remove {leader}', 'reassign run t --replicas 2', f'cluster decommission {leader} --dry-run'):
            self.assertIn("cannot meet the goal 'replicas'", self.jackdaw(f'{command} --disk-limit 1', FAILED).stderr)
        self.assertEqual(self.rows('topic describe t')[0]['partitions'][0]['replicas'], [leader])

    def test_equal_counts_with_most_bytes_on_one_broker(self):
        self.start_cluster()
        self.jackdaw('topic create t -p 9 -r 1')
        leaders = self.cluster.leaders('t')
        values = {p: self.fill(p, node, *((8, 500_000) if node == 1 else (1, 40_000))) for p, node in leaders.items()}
        # Other files take the host's volume above this limit, but the replicas are negligible.
        for command in ('reassign plan --remove 1', 'reassign plan t --replicas 2', 'reassign plan --balance'):
            self.assertTrue(self.rows(f'{command} --disk-limit 1')['partitions'], command)
        self.assertTrue(self.rows('cluster decommission 1 --dry-run --disk-limit 1')['plan'])
        self.assertEqual(self.cluster.leaders('t'), leaders)

        plan = self.rows(f'reassign plan --balance {LIMIT}')
        total = sum(row['bytes'] for row in plan['usage'])
        self.assertGreater(plan['usage'][0]['bytes'], 0.97 * total)
        self.assertIn('bytes', {move['reason'] for move in plan['partitions']})
        self.assertLess(plan['copy_bytes'], 0.7 * total)
        self.jackdaw(f'reassign run --file - --throttle 100M {LIMIT}', plan=plan)

        after = self.rows(f'reassign plan --balance {LIMIT}')
        self.assertEqual(after['partitions'], [])
        self.assertEqual([row['bytes'] for row in after['usage']], [row['bytes_after'] for row in plan['usage']])
        self.assertLess(max(row['bytes'] for row in after['usage']), 0.4 * total)
        read = self.jackdaw(f'consume t --from beginning --count {sum(map(len, values.values()))}').stdout.split()
        self.assertTrue(sorted(read) == sorted(value for written in values.values() for value in written))

    def test_stages_run_in_order_and_a_permanent_throttle_stays(self):
        def throttles():
            rates = {node: c['value'] for node in NODES for c in self.rows(f'config describe broker {node}') if c['source'] == 'broker'}
            return rates, self.rows('topic describe t')[0]['configs']

        self.start_cluster()
        self.jackdaw('topic create t -p 1 -r 1')
        first = self.cluster.leaders('t')[0]
        second, third = (node for node in NODES if node != first)
        value, = self.fill(0, first, 1, 100)
        self.jackdaw('config set topic t leader.replication.throttled.replicas=*')
        self.jackdaw('config set broker 1 leader.replication.throttled.rate=70000000')
        permanent = {1: '70000000'}, {'leader.replication.throttled.replicas': '*'}
        self.cluster.ask(lambda _: throttles() == permanent or None)

        self.jackdaw('reassign run --file -', USAGE, {**moves(first), 'stages': [moves(second), moves(third)]})
        done = self.jackdaw(f'reassign run --file - --throttle 90M {LIMIT}', plan={**moves(third), 'stages': [moves(second), moves(third)]})
        self.assertIn('stage 2 of 2', done.stderr)
        self.assertEqual(self.rows('topic describe t')[0]['partitions'][0]['replicas'], [third])
        self.assertEqual(self.jackdaw('consume t --from beginning --count 1').stdout.strip(), value)
        self.cluster.ask(lambda _: throttles() == permanent or None)
        self.jackdaw('reassign status --wait')
        self.cluster.ask(lambda _: throttles() == ({}, {}) or None)

    def replicas(self):
        return [row['replicas'] for row in self.rows('topic describe t')[0]['partitions']]

    def test_a_saved_plan_does_not_undo_a_higher_replication_factor(self):
        self.start_cluster()
        self.jackdaw('topic create t -p 1 -r 1')
        plan = self.rows(f"reassign plan --remove {self.cluster.leaders('t')[0]} {LIMIT}")
        self.jackdaw(f'reassign run t --replicas 3 {LIMIT}')
        self.cluster.wait_for('t')
        self.assertIn('the plan is outdated', self.jackdaw(f'reassign run --file - {LIMIT}', FAILED, plan).stderr)
        self.assertCountEqual(self.replicas()[0], NODES)

    def test_lowering_the_replication_factor_needs_topic_names(self):
        self.start_cluster()
        self.jackdaw('topic create t -p 1 -r 3')
        self.assertIn('would delete replicas', self.jackdaw(f'reassign run -r 1 {LIMIT}', USAGE).stderr)
        self.assertCountEqual(self.replicas()[0], NODES)

    def test_a_repeated_run_takes_over_its_reassignments(self):
        self.start_cluster()
        self.jackdaw('topic create t -p 1 -r 1')
        self.fill(0, self.cluster.leaders('t')[0], 12, 500_000)
        for uses_file in True, False:
            source, = self.replicas()[0]
            plan = self.rows(f'reassign plan t --remove {source} {LIMIT}')
            command = f'reassign run {"--file -" if uses_file else f"t --remove {source}"} {LIMIT}'
            self.jackdaw(f'{command} --throttle 1K --no-wait', plan=plan)
            self.jackdaw(f'{command} --throttle 100M', plan=plan)
            self.assertNotIn(source, self.replicas()[0])
        self.jackdaw(f'reassign run t --replicas 2 --throttle 1M --no-wait {LIMIT}')
        self.jackdaw(f'reassign run t --replicas 2 {LIMIT}')
        self.assertEqual(self.rows('reassign status'), [])

    def start_two_stages(self):
        """Returns the command while its throttled first stage moves partition 0. The second stage moves partition 1."""
        self.start_cluster()
        with self.cluster.client(1) as client:
            client.create_topic('t', 2, [], nodes=[1])
        self.cluster.leaders('t', [1])
        for partition in (0, 1):
            self.fill(partition, 1, 8, 500_000)
        plan = moves(2, 3)
        plan['stages'] = [{'partitions': [move]} for move in plan['partitions']]
        run = self.enterContext(subprocess.Popen(
            [BIN / 'jackdaw', '-b', self.cluster.servers(), *f'reassign run --file - --throttle 1 {LIMIT}'.split()],
            stdin=subprocess.PIPE, stderr=subprocess.PIPE, text=True))
        self.addCleanup(run.kill)
        with run.stdin:
            json.dump(plan, run.stdin)
        wait_for('the first stage', lambda: self.rows('reassign status'))
        return run

    def raise_throttle(self):
        for node in NODES:
            self.jackdaw(f'config set broker {node} leader.replication.throttled.rate={10**9} follower.replication.throttled.rate={10**9}')

    def test_a_later_stage_does_not_undo_another_reassignment(self):
        run = self.start_two_stages()
        self.jackdaw(f'reassign run t:1 --replicas 3 --no-wait {LIMIT}')
        self.raise_throttle()
        self.assertEqual(run.wait(60), FAILED)
        self.assertIn('partition t:1 does not match the plan', run.stderr.read())
        self.assertCountEqual(self.replicas()[1], NODES)

    def test_a_throttle_that_is_removed_between_stages_is_set_again(self):
        run = self.start_two_stages()
        run.send_signal(signal.SIGSTOP)
        self.raise_throttle()
        self.jackdaw('reassign status --wait')
        wait_for('the removal of the throttle', lambda: 'throttle' not in self.jackdaw('reassign status').stderr)
        run.send_signal(signal.SIGCONT)
        wait_for('a throttled second stage', lambda: 'throttled to 1 B' in self.jackdaw('reassign status').stdout)


class LogDirectoryMoves(unittest.TestCase):
    def test_cancel_stops_a_move_between_log_directories(self):
        def jackdaw(command, text=None):
            return subprocess.run([BIN / 'jackdaw', '-b', f'127.0.0.1:{broker.port}', *command.split()], input=text,
                                  capture_output=True, text=True, timeout=90, check=True)

        folder = self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-'))
        broker = self.enterContext(Broker([f'log.dirs={folder}/a,{folder}/b']))
        jackdaw('topic create t -p 1')
        values = [os.urandom(250_000).hex() for _ in range(8)]
        jackdaw('produce t', '\n'.join(values))
        jackdaw('config set broker 1 replica.alter.log.dirs.io.max.bytes.per.second=1')
        source, target = ('a', 'b') if os.path.exists(f'{folder}/a/t-0') else ('b', 'a')
        plan = moves(1)
        plan['partitions'][0]['log_dirs'] = [f'{folder}/{target}']
        jackdaw(f'reassign run --file - --no-wait {LIMIT}', json.dumps(plan))
        wait_for('the move', lambda: 'moving between' in jackdaw('reassign status').stderr)
        self.assertIn('1 move between log directories cancelled', jackdaw('reassign cancel').stderr)
        wait_for('the cancellation', lambda: 'moving between' not in jackdaw('reassign status').stderr)
        self.assertTrue(os.path.exists(f'{folder}/{source}/t-0'))
        self.assertTrue(jackdaw('consume t --from beginning --count 8').stdout.split() == values)


if __name__ == '__main__':
    unittest.main(warnings='ignore')

#!/usr/bin/env python3
"""The command line against three nodes: moving replicas and leaders, maintenance, and why partitions aren't well."""
import json
import os
import pathlib
import signal
import subprocess
import tempfile
import time
import unittest

from support.broker import BIN
from support.three_nodes import NODES, Jackdaws

OK, FAILED, NOT_FOUND = 0, 1, 4


class ClusterCommandLine(unittest.TestCase):
    def setUp(self):
        self.nodes = Jackdaws(['auto.leader.rebalance.enable=false']).__enter__()
        self.addCleanup(self.nodes.__exit__)
        self.environment = {**os.environ, 'JACKDAW_BOOTSTRAP': self.nodes.servers()}

    def run_jackdaw(self, *arguments):
        return subprocess.run([BIN / 'jackdaw', *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              timeout=60, check=False, env=self.environment)

    def jackdaw(self, *arguments, status=OK):
        done = self.run_jackdaw(*arguments)
        self.assertEqual(done.returncode, status, f'{arguments}: {done.stdout}{done.stderr}')
        return done.stdout

    def rows(self, *arguments, status=OK):
        return json.loads(self.jackdaw('-o', 'json', *arguments, status=status))

    def wait_for(self, what, holds, seconds=60):
        until = time.monotonic() + seconds
        while not (found := holds()):
            self.assertLess(time.monotonic(), until, what)
            time.sleep(0.05)
        return found

    def await_brokers(self, *nodes):
        def serve():
            told = self.run_jackdaw('-o', 'json', 'cluster', 'brokers')
            return told.returncode == OK and [b['id'] for b in json.loads(told.stdout) if b['state'] == 'up'] == [*nodes]
        self.wait_for(f'brokers {nodes} serve', serve)

    def partitions(self, topic):
        return self.rows('topic', 'describe', topic)[0]['partitions']

    def is_in_sync(self, topic):
        return all(sorted(p['in_sync']) == sorted(p['replicas']) for p in self.partitions(topic))

    def test_replicas_are_added_behind_a_throttle_that_is_gone_afterwards(self):
        self.jackdaw('topic', 'create', 'orders', '-p', '6', '-r', '1')
        leaders = [p['leader'] for p in self.partitions('orders')]
        plan = self.rows('reassign', 'plan', 'orders', '--replicas', '3')
        self.assertEqual([p['replicas'][0] for p in plan['partitions']], leaders)
        self.jackdaw('reassign', 'run', 'orders', '--replicas', '3', '--throttle', '100M')
        for p in self.partitions('orders'):
            self.assertEqual(sorted(p['in_sync']), [1, 2, 3])
        self.assertEqual([p['leader'] for p in self.partitions('orders')], leaders)
        self.assertEqual(self.rows('topic', 'describe', 'orders')[0]['configs'], {})
        for node in NODES:
            own = [c['name'] for c in self.rows('config', 'describe', 'broker', str(node)) if c['source'] == 'broker']
            self.assertEqual(own, [])
        self.assertEqual(self.rows('reassign', 'status'), [])

    def test_a_drained_broker_may_be_stopped_and_gets_leaders_again(self):
        self.jackdaw('topic', 'create', 'orders', '-p', '6', '-r', '3', '-c', 'min.insync.replicas=2')
        self.wait_for('all in sync', lambda: self.is_in_sync('orders'))
        told = self.rows('cluster', 'drain', '3', '--wait')
        self.assertEqual(told, {'broker': 3, 'may_be_stopped': True, 'leads': 0, 'holds': 6})
        self.assertEqual({p['leader'] for p in self.partitions('orders')}, {1, 2})
        self.nodes.stop(3)
        self.wait_for('it is missed', lambda: [(r['problem'], 'broker 3 is down' in r['reason'])
                                               for r in self.rows('cluster', 'explain', 'orders')]
                      == [('at_min_in_sync', True)] * 6)
        self.rows('cluster', 'drain', '2', status=FAILED)   # another one would be too much
        self.nodes.launch(3)
        self.await_brokers(1, 2, 3)
        self.wait_for('all in sync', lambda: self.is_in_sync('orders'))
        self.jackdaw('reassign', 'run', '--balance')
        self.assertEqual(sorted(p['leader'] for p in self.partitions('orders')), [1, 1, 2, 2, 3, 3])
        self.jackdaw('cluster', 'drain', '9', status=NOT_FOUND)

    def test_readers_find_the_next_leader(self):
        self.jackdaw('topic', 'create', 'orders', '-p', '1', '-r', '3')
        self.wait_for('all in sync', lambda: self.is_in_sync('orders'))
        self.jackdaw('produce', 'orders', '--value', 'one')
        leader = self.partitions('orders')[0]['leader']
        only = f'{self.nodes.hosts[leader]}:{self.nodes.ports[leader]}'
        command = [BIN / 'jackdaw', '-b', only, 'consume', 'orders', '--from', 'beginning']
        readers = [subprocess.Popen([*command, *group], stdout=subprocess.PIPE, text=True) for group in ((), ('--group', 'billing'))]
        for reader in readers:
            self.addCleanup(reader.communicate)
            self.addCleanup(reader.kill)
            self.assertEqual(reader.stdout.readline(), 'one\n')
        self.nodes.kill(leader)
        self.assertEqual(self.jackdaw('consume', 'orders', '--from', 'beginning', '--count', '1'), 'one\n')
        self.jackdaw('produce', 'orders', '--value', 'two')
        for reader in readers:
            self.assertIn('two\n', iter(reader.stdout.readline, ''))
            reader.terminate()
            self.assertEqual(reader.wait(20), OK)

    def test_a_move_that_cannot_end_is_seen_and_taken_back(self):
        self.jackdaw('topic', 'create', 'orders', '-p', '1', '-r', '1')
        before = self.partitions('orders')[0]['replicas']
        other = next(node for node in NODES if node not in before)
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        plan = pathlib.Path(folder.name) / 'plan.json'
        plan.write_text(json.dumps({'version': 1, 'partitions': [{'topic': 'orders', 'partition': 0, 'replicas': [other]}]}))
        self.nodes.kill(other)
        self.await_brokers(*(node for node in NODES if node != other))
        self.jackdaw('reassign', 'run', '--file', str(plan), '--no-wait', '--throttle', '1M')
        moving = self.rows('reassign', 'status')
        self.assertEqual([(m['topic'], m['copy_to'], m['delete_from']) for m in moving], [('orders', [other], before)])
        self.jackdaw('reassign', 'cancel')
        self.assertEqual(self.rows('reassign', 'status'), [])
        self.assertEqual(self.partitions('orders')[0]['replicas'], before)
        self.assertEqual(self.rows('topic', 'describe', 'orders')[0]['configs'], {})

    def test_removing_the_broker_of_an_offline_partition_warns(self):
        self.jackdaw('topic', 'create', 'orders', '-p', '1', '-r', '1')
        dead, = self.partitions('orders')[0]['replicas']
        self.nodes.kill(dead)
        self.await_brokers(*(node for node in NODES if node != dead))
        plan = self.rows('reassign', 'plan', 'orders', '--remove', str(dead))
        self.assertEqual(len(plan['partitions']), 1)
        self.assertIn('offline partitions cannot be copied', ' '.join(plan['warnings']))

    def test_an_unclean_election_wants_to_be_meant(self):
        self.jackdaw('topic', 'create', 'orders', '-p', '1', '-r', '3')
        self.wait_for('all in sync', lambda: self.is_in_sync('orders'))
        said = self.run_jackdaw('topic', 'elect', 'orders:0', '--unclean')
        self.assertEqual(said.returncode, 2)
        self.assertIn('--yes', said.stderr)
        self.assertEqual(self.rows('topic', 'elect', 'orders:0', '--unclean', '--yes'),
                         [{'topic': 'orders', 'partition': 0, 'result': 'not needed'}])

    def test_top_shows_the_partitions_that_a_paused_broker_led(self):
        self.nodes.create_topic('orders', 6)
        controller = self.nodes.controller()
        self.nodes.signal(next(node for node in NODES if node != controller), signal.SIGSTOP)
        view = self.rows('-b', f'127.0.0.1:{self.nodes.ports[controller]}', 'top', '--once', '-i', '100ms')
        self.assertEqual(len(view['partitions']), 6)


if __name__ == '__main__':
    unittest.main()

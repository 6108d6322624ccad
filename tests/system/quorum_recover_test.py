#!/usr/bin/env python3
"""`jackdaw quorum recover` after the permanent loss of most or all voters."""
import json
import pathlib
import shutil
import subprocess
import tempfile
import time
import unittest

import group
import kafka
from broker import BIN, Broker, free_port
from raw_transactor import Transactor
from three_nodes import APART, NODES, Jackdaws, are_all_up, wait_until_each

PAID = [b'paid-%d' % number for number in range(100)]
PRODUCER_FENCED = 90
REJECTED = 'Rejected a quorum leader that lacks committed metadata'


def jackdaw(*arguments, text=''):
    return subprocess.run([BIN / 'jackdaw', *map(str, arguments)], input=text, capture_output=True, text=True, timeout=90, check=False)


def eventually(action):
    """Retries an action until it raises no error."""
    deadline = time.monotonic() + 45
    while True:
        try:
            return action()
        except (AssertionError, OSError, KeyError, ValueError):
            if time.monotonic() > deadline:
                raise
        time.sleep(0.1)


def wipe(process):
    process.kill()
    shutil.rmtree(process.data)


def move_metadata_log_aside(process):
    (process.data / '__cluster_metadata-0').rename(process.folder / 'saved')
    (process.data / '__cluster_metadata-0').mkdir()


class Recovery(unittest.TestCase):
    def start(self, shape, settings=()):
        self.cluster = Jackdaws(settings, shape=shape).__enter__()
        self.addCleanup(self.cluster.__exit__)
        self.options = ('-b', self.cluster.servers())
        self.brokers, self.controllers = self.cluster.brokers, self.cluster.controllers
        self.create('orders', NODES)
        self.write('orders', [b'first'])
        self.commit(1)

    def cli(self, *arguments, text=''):
        done = jackdaw(*self.options, *arguments, text=text)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def tool(self, *command):
        done = subprocess.run(command, executable=BIN / 'jackdaw', capture_output=True, text=True, timeout=90, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def create(self, topic, replicas):
        with self.cluster.client(2) as client:
            client.create_topic(topic, 1, nodes=replicas)

    def leader(self, topic):
        running = [node for node in NODES if self.brokers[node].process.poll() is None]
        return self.cluster.client(self.cluster.leaders(topic, running)[0])

    def write(self, topic, values, acks=-1):
        def attempt():
            with self.leader(topic) as client:
                client.produce(topic, 0, values, acks)
        eventually(attempt)

    def expect_records(self, topic, values):
        def attempt():
            with self.leader(topic) as client:
                self.assertEqual([value for _, value in client.read(topic, 0, 0, client.list_offset(topic, 0))], values)
        eventually(attempt)

    def at_coordinator(self, action):
        def attempt():
            with self.cluster.client(2) as client, self.cluster.client(client.coordinator('billing')) as coordinator:
                action(coordinator)
        eventually(attempt)

    def commit(self, offset):
        self.at_coordinator(lambda client: client.commit_offset('billing', 'orders', 0, offset))

    def expect_offset(self, offset):
        self.at_coordinator(lambda client: self.assertEqual(group.committed_offsets(client, 'billing', 'orders', [0]), {0: offset}))

    def wait_for_replication(self, nodes):
        def attempt():
            rows = json.loads(self.cli('-o', 'json', 'quorum', 'describe'))
            self.assertLessEqual({*nodes}, {row['id'] for row in rows if row['lag'] == 0})
        eventually(attempt)

    def expect_voters(self, voters):
        eventually(lambda: self.assertEqual(
            [row['id'] for row in json.loads(self.cli('-o', 'json', 'quorum', 'describe')) if row['role'] != 'observer'], voters))

    def plan(self, unreachable, *options):
        """Waits until the nodes have started and noticed that there is no leader."""
        def attempt():
            plan = json.loads(self.cli('-o', 'json', 'quorum', 'recover', *options))
            self.assertEqual(plan['unreachable'], unreachable)
            return plan
        return eventually(attempt)

    def leave_first_rack_behind(self):
        """Broker 1 and controller 101 miss a leader change, a topic and an offset commit."""
        self.wait_for_replication([1, 101])
        self.controllers[1].kill()
        self.brokers[1].kill()
        self.write('orders', PAID)
        self.create('late', (2, 3))
        self.write('late', [b'late'])
        self.commit(101)
        self.wait_for_replication([2, 3])

    def quarantined(self, node, pattern):
        return [value for path in sorted(self.brokers[node].data.glob(f'{pattern}.*-orphan/*.log'))
                for _, value in kafka.read_batches(path.read_bytes())]

    def test_surviving_voter_is_behind_the_brokers(self):
        self.start(APART)
        alive = jackdaw(*self.options, 'quorum', 'recover', '--execute')
        self.assertEqual(alive.returncode, 1)
        self.assertIn('the quorum has a leader', alive.stderr)
        self.leave_first_rack_behind()
        for node in 2, 3:
            wipe(self.controllers[node])
        self.brokers[2].kill()
        for node in 1, 2:
            self.cluster.launch(node)
        plan = self.plan([103])
        self.assertIn(plan['source'], (2, 3))
        self.assertEqual([row['log'] for row in plan['nodes'] if row['id'] not in (2, 3)], ['behind', 'behind', 'empty'])
        self.assertEqual(self.plan([103]), plan, 'nothing changes without --execute')
        self.cli('quorum', 'recover', '--execute')
        self.controllers[3].launch()
        self.expect_voters([101, 102, 103])
        for node in 2, 3:
            self.cluster.wait_for_all()
            self.cluster.stop(node)
            self.cluster.launch(node)
        self.write('orders', [b'last'])
        self.expect_records('orders', [b'first', *PAID, b'last'])
        self.expect_records('late', [b'late'])
        self.expect_offset(101)

    def test_brokers_with_newer_metadata_return_after_the_recovery(self):
        self.start(APART)
        self.create('moved', (1,))
        self.cluster.create_topic('trimmed', 1, [('min.insync.replicas', '1')])
        self.write('moved', [b'moved'])
        self.leave_first_rack_behind()
        self.write('trimmed', PAID)
        old_producer, _ = self.cluster.ask(lambda client: client.init_producer_id(), [2])
        for node in 2, 3:
            self.cluster.kill(node)
        # As if the lost metadata had reassigned the partition.
        shutil.copytree(self.brokers[1].data / 'moved-0', self.brokers[2].data / 'moved-0')
        self.cluster.launch(1)
        self.assertTrue(self.plan([2, 3, 102, 103])['may_lose_metadata'])
        self.cli('quorum', 'recover', '--execute')
        self.write('orders', [b'new'] * 150, acks=1)
        self.write('trimmed', [b'new'] * 150)
        offsets = self.brokers[1].folder / 'offsets.json'
        offsets.write_text(json.dumps({'version': 1, 'partitions': [{'topic': 'trimmed', 'partition': 0, 'offset': 150}]}))
        self.tool('kafka-delete-records', '--bootstrap-server', self.cluster.servers(), '--offset-json-file', offsets)
        self.assertGreater(self.cluster.ask(lambda client: client.init_producer_id(), [1])[0], old_producer)
        for node in 2, 3:
            broker = self.brokers[node]
            self.assertIn("the quorum was recovered without this node's latest metadata", broker.refusal()[1])
            move_metadata_log_aside(broker)
            broker.launch()
        self.cluster.wait_for_all()
        self.expect_records('orders', [b'first'] + [b'new'] * 150)
        for node in 2, 3:
            self.assertEqual(self.quarantined(node, 'orders-0.quorum-recovery'), PAID)
            self.assertEqual(self.quarantined(node, 'trimmed-0.quorum-recovery'), PAID)
            self.assertEqual(self.quarantined(node, 'late-0.unknown-topic'), [b'late'])
        self.assertEqual(self.quarantined(2, 'moved-0.quorum-recovery'), [b'moved'])

    def test_only_transactions_with_a_recovered_commit_are_committed(self):
        self.start(APART)
        for topic, node in ('audit', 1), ('debits', 2), ('credits', 3):
            self.create(topic, (node,))
        completed, waiting, idle = (Transactor(self.cluster, name) for name in ('completed', 'waiting', 'idle'))
        completed.write('debits', 2, b'debit')
        completed.write('credits', 3, b'credit')
        waiting.write('audit', 1, b'audit')
        for node in 1, 3:
            self.brokers[node].stop()
        self.assertEqual((completed.commit(), waiting.commit()), (0, 0))
        # The recovered log shows both commits as prepared.
        self.wait_for_replication([101])
        self.controllers[1].kill()
        self.brokers[3].launch()
        old = [completed, idle, Transactor(self.cluster, 'unknown')]
        for producer in old:
            producer.write('debits', 2, b'uncommitted')
        for node in 2, 3:
            wipe(self.controllers[node])
        for node in 2, 3:
            self.brokers[node].kill()
            move_metadata_log_aside(self.brokers[node])
            self.brokers[node].launch()
        self.controllers[1].launch()
        self.plan([1, 102, 103])
        self.cli('quorum', 'recover', '--execute')
        self.brokers[1].launch()
        for name in 'completed', 'waiting', 'idle', 'unknown':
            producer = Transactor(self.cluster, name)
            producer.write('debits', 2, b'next')
            self.assertEqual(producer.commit(), 0)
        for topic, values in ('debits', ['debit'] + ['next'] * 4), ('credits', ['credit']), ('audit', ['audit']):
            read = self.cli('consume', topic, '--committed', '--from', 'beginning', '--count', len(values), '--format', '%v ')
            self.assertEqual(read.split(), values)
        self.assertEqual([producer.commit() for producer in old], [PRODUCER_FENCED] * 3)

    def test_restarted_broker_rejects_controllers_from_an_older_backup(self):
        self.start(APART)
        for controller in self.controllers.values():
            controller.kill()
            shutil.copytree(controller.data, controller.folder / 'backup')
            controller.launch()
        for offset in range(20):
            self.commit(offset)
        self.wait_for_replication(NODES)
        for process in self.cluster.each_process():
            process.kill()
        for controller in self.controllers.values():
            wipe(controller)
            (controller.folder / 'backup').rename(controller.data)
            controller.launch()
        self.brokers[1].launch().said(REJECTED)
        for controller in self.controllers.values():
            controller.kill()
        for controller in self.controllers.values():
            move_metadata_log_aside(controller)
            (controller.data / 'initial-controllers').write_text('version=0\ncontrollers=\n')
            controller.launch()
        for node in 2, 3:
            self.brokers[node].launch()
        self.plan([])
        self.cli('quorum', 'recover', '--execute')
        self.expect_offset(19)

    def test_broker_rejects_the_snapshot_of_a_restored_cluster(self):
        self.start(APART, ['metadata.log.max.record.bytes.between.snapshots=1000'])
        broker = self.brokers[1]
        restored = [process for process in self.cluster.each_process() if process is not broker]

        def restart(processes, while_stopped):
            for process in self.cluster.each_process():
                process.process.kill()
            for process in self.cluster.each_process():
                process.kill()
            for process in processes:
                while_stopped(process)
            for process in processes:
                process.launch()

        def restore(process):
            wipe(process)
            (process.folder / 'backup').rename(process.data)

        def snapshot_offset(process):
            return max((int(path.name[:20]) for path in process.data.glob('__cluster_metadata-0/*.checkpoint')), default=0)

        restart([broker, *restored], lambda process: shutil.copytree(process.data, process.folder / 'backup'))
        self.cluster.wait_for_all()
        for offset in range(60):
            self.commit(offset)
        self.wait_for_replication(NODES)
        restart(restored, restore)
        original = snapshot_offset(broker)
        self.assertGreater(original, 0)
        for offset in range(400):
            self.commit(offset)
        self.assertGreater(min(map(snapshot_offset, self.controllers.values())), original + 200)
        # The controllers must now load the term history from their snapshots.
        restart(restored, lambda process: None)
        self.expect_offset(399)
        broker.launch().said(REJECTED)
        self.assertLess(snapshot_offset(broker), original + 200)

    def test_absence_of_acls_grants_no_permission(self):
        with Broker(('authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
                     'allow.everyone.if.no.acl.found=true')) as broker:
            self.assertIn('CLUSTER_AUTHORIZATION_FAILED', jackdaw('-b', f'127.0.0.1:{broker.port}', 'quorum', 'recover').stderr)

    def test_rejects_bootstrap_addresses_of_two_clusters(self):
        with Broker() as one, Broker() as other:
            done = jackdaw('-b', f'127.0.0.1:{one.port},127.0.0.1:{other.port}', 'quorum', 'recover')
        self.assertIn('not in the same cluster', done.stderr)

    def test_all_controllers_are_lost_twice(self):
        self.start(APART)
        for attempt in 1, 2:
            self.wait_for_replication(NODES)
            for controller in self.controllers.values():
                wipe(controller)
            for controller in self.controllers.values():
                controller.launch()
            eventually(lambda: self.assertIn('(101,102,103) bootstrapped', self.cli('quorum', 'recover')))
            self.cli('quorum', 'recover', '--execute')
            self.expect_voters([101, 102, 103])
            self.expect_offset(attempt)
            self.commit(attempt + 1)
            self.write('orders', [b'next'])
        self.expect_records('orders', [b'first', b'next', b'next'])

    def test_wiped_broker_does_not_become_leader(self):
        self.start('combined')
        self.cluster.create_topic('single', 6, [('min.insync.replicas', '1')])
        self.cli('produce', 'single', text='kept\n' * 60)
        self.wait_for_replication(NODES)
        for node in 1, 2, 3:
            self.cluster.kill(node)
        for node in 1, 2:
            wipe(self.brokers[node])
        for node in NODES:
            self.cluster.launch(node)
        self.assertEqual(self.plan([])['source'], 3)
        self.cli('quorum', 'recover', '--execute')
        self.cluster.wait_for_all()
        self.expect_records('orders', [b'first'])
        self.assertEqual(self.cli('consume', 'single', '--from', 'beginning', '--count', 60, '--format', '%v\\n'), 'kept\n' * 60)

    def test_tls_scram_and_acls(self):
        folder = pathlib.Path(tempfile.mkdtemp(prefix='jackdaw-test-'))
        self.addCleanup(shutil.rmtree, folder, ignore_errors=True)
        port = free_port(beside=[10 * node + listener for node in range(3) for listener in range(3) if node + listener])
        self.options = ()
        self.cli('security', 'init', '--directory', folder, '--nodes', 3, '--port', port)
        nodes = [Broker(properties=(folder / f'node-{node}.properties').read_text(), data=folder / f'data/node-{node}') for node in NODES]
        for node in nodes:
            self.addCleanup(node.launch().__exit__)
        self.options = ('--config', folder / 'admin.properties')
        wait_until_each([f'localhost:{port + 10 * node}' for node in range(3)],
                        lambda server: jackdaw(*self.options, '-b', server, '-o', 'json', 'cluster', 'brokers'), are_all_up)
        for user in 'alice', 'operator':
            (folder / user).write_text(self.cli('user', 'add', user, '--print-client', 'java'))
        self.tool('kafka-acls', '--bootstrap-server', f'localhost:{port}', '--command-config', folder / 'admin.properties',
                  '--add', '--allow-principal', 'User:operator', '--operation', 'Alter', '--cluster')
        self.cli('topic', 'create', 'orders', '-r', 3)
        self.cli('produce', 'orders', text='kept\n')
        self.wait_for_replication(NODES)
        for node in nodes[1:]:
            wipe(node)
        nodes[0].kill()
        for node in nodes:
            node.launch()
        (folder / 'controller').write_text(f'security.protocol=SSL\nssl.keystore.type=PEM\nssl.keystore.location={folder}/node-1.pem\n'
                                           f'ssl.truststore.type=PEM\nssl.truststore.location={folder}/ca.pem\n')
        self.plan([])
        denied = jackdaw('--config', folder / 'alice', '-b', f'localhost:{port}', 'quorum', 'recover', '--execute')
        self.assertIn('CLUSTER_AUTHORIZATION_FAILED', denied.stderr)
        # Only the surviving node knows this SCRAM user and its ACL.
        recover = ('--config', folder / 'operator', '-b', f'localhost:{port}', 'quorum', 'recover', '--execute')
        self.assertIn('a running node rejected the query', jackdaw(*recover).stderr)
        self.assertIn('Quorum recovered', jackdaw(*recover, '--controller-config', folder / 'controller').stderr)
        self.assertEqual(eventually(lambda: self.cli('consume', 'orders', '--from', 'beginning', '--count', 1, '--format', '%v')), 'kept')


if __name__ == '__main__':
    unittest.main()

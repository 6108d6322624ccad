#!/usr/bin/env python3
"""`jackdaw quorum recover` after the permanent loss of most or all voters."""
import json
import pathlib
import shutil
import tempfile
import unittest

from support import kafka
from support.broker import Broker, free_port
from support.recovery_case import RecoveryCase, eventually, jackdaw, move_metadata_log_aside, wipe
from support.three_nodes import APART, NODES, are_all_up, wait_until_each

PAID = [b'paid-%d' % number for number in range(100)]
REJECTED = 'Rejected a quorum leader that lacks committed metadata'


class Recovery(RecoveryCase):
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
        self.elect_unclean('orders', 'trimmed')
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
        self.cluster.wait_for()
        self.elect_unclean('orders', 'single')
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
        self.plan([], '-b', f'localhost:{port}', '--controller-config', folder / 'controller')
        denied = jackdaw('--config', folder / 'alice', '-b', f'localhost:{port}', 'quorum', 'recover', '--execute')
        self.assertIn('CLUSTER_AUTHORIZATION_FAILED', denied.stderr)
        # Only the surviving node knows this SCRAM user and its ACL.
        recover = ('--config', folder / 'operator', '-b', f'localhost:{port}', 'quorum', 'recover', '--execute')
        self.assertIn('a running node rejected the query', jackdaw(*recover).stderr)
        self.assertIn('Quorum recovered', jackdaw(*recover, '--controller-config', folder / 'controller').stderr)
        self.assertEqual(eventually(lambda: self.cli('consume', 'orders', '--from', 'beginning', '--count', 1, '--format', '%v')), 'kept')


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Quorum recovery and the export to Kafka when some brokers have a partial copy of the metadata log."""
import json
import shutil
import unittest

from support import group, kafka
from support.broker import Broker, free_port
from support.recovery_case import eventually, jackdaw, move_metadata_log_aside
from support.three_nodes import CLUSTER_ID

CONTROLLER = 101
GROUPS = [f'group{number}' for number in range(12)]


class PartialCopyCase(unittest.TestCase):
    """A dedicated controller and four brokers. Each group has committed offset 7."""

    def setUp(self):
        port = free_port()
        common = (f'jackdaw.cluster.id={CLUSTER_ID}', f'controller.quorum.voters={CONTROLLER}@127.0.0.1:{port}',
                  'controller.listener.names=CONTROLLER', 'offsets.topic.num.partitions=4', 'offsets.topic.replication.factor=2',
                  'min.insync.replicas=1')
        self.controller = Broker(port=port, overrides=(
            *common, f'node.id={CONTROLLER}', 'process.roles=controller', f'listeners=CONTROLLER://127.0.0.1:{port}'))
        self.brokers = {node: Broker((*common, f'node.id={node}', 'process.roles=broker')) for node in (1, 2, 3, 4)}
        self.nodes = [self.controller, *self.brokers.values()]
        for node in self.nodes:
            self.addCleanup(node.launch().__exit__)
        self.wait_for_brokers()
        self.create('orders', self.brokers)
        self.commit(6)
        eventually(lambda: self.assertEqual(len(self.with_copy(partial=True)), 2))
        self.full, self.partial = self.with_copy(partial=False), self.with_copy(partial=True)
        self.commit(7)
        self.wait_for_replication(self.brokers)

    def with_copy(self, partial):
        return [node for node, broker in self.brokers.items()
                if ('partial=1' in (broker.data / '__cluster_metadata-0/quorum-state').read_text()) == partial]

    def running(self):
        return [broker for broker in self.brokers.values() if broker.process.poll() is None]

    def run_cli(self, *arguments):
        return jackdaw('-b', ','.join(f'127.0.0.1:{broker.port}' for broker in self.running()), '-o', 'json', *arguments)

    def cli(self, *arguments):
        done = self.run_cli(*arguments)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return json.loads(done.stdout)

    def wait_for_brokers(self):
        def attempt():
            for broker in self.running():
                with broker.client() as client:
                    self.assertEqual(len(client.metadata()[0]), len(self.running()))
        eventually(attempt)

    def wait_for_replication(self, nodes):
        eventually(lambda: self.assertLessEqual({*nodes}, {row['id'] for row in self.cli('quorum', 'describe') if row['lag'] == 0}))

    def create(self, topic, nodes):
        with self.running()[0].client() as client:
            client.create_topic(topic, 1, nodes=list(nodes))

    def at_coordinators(self, action):
        def attempt():
            with self.running()[0].client() as client:
                for name in GROUPS:
                    with self.brokers[client.coordinator(name)].client() as coordinator:
                        action(coordinator, name)
        eventually(attempt)

    def commit(self, offset):
        self.at_coordinators(lambda client, name: client.commit_offset(name, 'orders', 0, offset))

    def expect_offsets(self, offset):
        self.at_coordinators(lambda client, name: self.assertEqual(group.committed_offsets(client, name, 'orders', [0]), {0: offset}))

    def expect_topic(self, topic):
        def attempt():
            for broker in self.running():
                with broker.client() as client:
                    self.assertEqual(client.metadata([topic])[1][topic][0], kafka.NONE)
        eventually(attempt)


class Recovery(PartialCopyCase):
    def replace_controller(self):
        """Returns the plan."""
        self.controller.kill()
        move_metadata_log_aside(self.controller)
        (self.controller.data / 'initial-controllers').write_text('version=0\ncontrollers=\n')
        self.controller.launch()

        def attempt():
            plan = self.cli('quorum', 'recover')
            self.assertEqual((plan['voters'], len(plan['nodes'])), ([CONTROLLER], len(self.running()) + 1))
            return plan
        return eventually(attempt)

    def leave_full_copies_behind(self):
        for node in self.full:
            self.brokers[node].kill()
        self.create('late', self.partial)
        self.wait_for_replication(self.partial)
        self.controller.kill()

    def test_source_with_a_full_copy(self):
        plan = self.replace_controller()
        self.assertEqual([row['id'] for row in plan['nodes'] if row['copy'] == 'partial'], self.partial)
        self.assertIn(plan['source'], self.full)
        self.cli('quorum', 'recover', '--execute')
        self.expect_offsets(7)

    def test_partial_copy_is_recognized_without_its_quorum_state_file(self):
        self.controller.kill()
        broker = self.brokers[self.partial[0]]
        broker.kill()
        (broker.data / '__cluster_metadata-0/quorum-state').unlink()
        broker.launch()
        plan = self.replace_controller()
        self.assertEqual([row['id'] for row in plan['nodes'] if row['copy'] == 'partial'], self.partial)

    def test_newer_partial_copy_gets_the_offsets_of_a_full_copy(self):
        self.leave_full_copies_behind()
        for node in self.full:
            self.brokers[node].launch()
        plan = self.replace_controller()
        self.assertIn(plan['source'], self.partial)
        self.assertIn(plan['offsets_source'], self.full)
        self.assertIn('is behind', ' '.join(plan['warnings']))
        self.cli('quorum', 'recover', '--execute')
        self.expect_topic('late')
        self.expect_offsets(7)
        # The offsets must also be in the snapshots on disk.
        for node in self.nodes:
            node.kill()
        for node in self.nodes:
            node.launch()
        self.expect_offsets(7)
        self.commit(8)
        self.expect_offsets(8)

    def test_loss_of_all_offsets_needs_a_flag(self):
        self.leave_full_copies_behind()
        plan = self.replace_controller()
        self.assertIsNone(plan['offsets_source'])
        self.assertIn('All committed offsets and transactions will be lost', ' '.join(plan['warnings']))
        rejected = self.run_cli('quorum', 'recover', '--execute')
        self.assertEqual(rejected.returncode, 1)
        self.assertIn('--allow-offset-loss', rejected.stderr)
        self.assertEqual(self.cli('quorum', 'recover')['nodes'], plan['nodes'])
        self.cli('quorum', 'recover', '--execute', '--allow-offset-loss')
        self.expect_topic('late')
        self.expect_offsets(0)


class Export(PartialCopyCase):
    """The import reads the result back, so no test needs Java."""

    def storage(self, node, command, *flags, succeeds=True):
        """Returns the codes of the findings."""
        done = jackdaw('-o', 'json', 'storage', command, *flags, *node.arguments)
        self.assertEqual(done.returncode == 0, succeeds, done.stdout + done.stderr)
        return [finding['code'] for finding in json.loads(done.stdout)['findings']]

    def stop(self, nodes):
        for node in nodes:
            self.assertEqual((self.controller if node == CONTROLLER else self.brokers[node]).stop(), 0)

    def import_and_expect_offsets(self, offset):
        for broker in self.brokers.values():
            shutil.copytree(self.controller.data / '__cluster_metadata-0', broker.data / '__cluster_metadata-0', dirs_exist_ok=True)
        for node in self.nodes:
            self.storage(node, 'import-kafka', '--execute')
        for node in self.nodes:
            node.launch()
        self.expect_offsets(offset)

    def test_broker_with_a_full_copy_leads_the_internal_partitions(self):
        # The last broker is never selected, so one broker must lead all partitions, although it is no replica of some.
        self.stop([*self.partial, *self.full, CONTROLLER])
        self.storage(self.controller, 'export-kafka', '--execute')
        for node, broker in self.brokers.items():
            self.assertEqual('partial_copy' in self.storage(broker, 'export-kafka', '--execute'), node in self.partial)
        self.import_and_expect_offsets(7)

    def test_controller_requires_shared_metadata_without_a_current_full_copy(self):
        self.stop(self.full)
        self.commit(8)
        self.stop([*self.partial, CONTROLLER])
        self.assertIn('needs_shared_metadata', self.storage(self.controller, 'export-kafka', '--execute', succeeds=False))
        saved = self.controller.folder / 'saved'
        self.storage(self.controller, 'export-kafka', '--save-metadata', saved)
        for node in self.nodes:
            self.storage(node, 'export-kafka', '--metadata', saved, '--execute')
        self.import_and_expect_offsets(8)


if __name__ == '__main__':
    unittest.main()

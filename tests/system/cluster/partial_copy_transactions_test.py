#!/usr/bin/env python3
"""Open transactions on leaders with a partial copy of the metadata log, across a quorum recovery."""
import unittest

import partial_copy_recovery_test as base
from raw_transactor import Transactor
from support.recovery_case import eventually, jackdaw
from support.three_nodes import Cluster

PRODUCER_FENCED = 90


class Transactions(base.PartialCopyCase):
    replace_controller = base.Recovery.replace_controller

    def setUp(self):
        super().setUp()
        self.cluster = Cluster()
        self.cluster.ports = {node: broker.port for node, broker in self.brokers.items()}
        self.cluster.hosts = dict.fromkeys(self.brokers, '127.0.0.1')
        self.leaders = dict(zip(('debits', 'credits'), self.partial))
        for topic, node in self.leaders.items():
            self.create(topic, [node])

    def begin(self, name):
        producer = Transactor(self.cluster, name)
        for topic, node in self.leaders.items():
            producer.write(topic, node, name.encode())
        return producer

    def expect_committed(self, values):
        self.assertEqual(eventually(lambda: self.begin('next')).commit(), 0)
        for topic, node in self.leaders.items():
            done = jackdaw('-b', f'127.0.0.1:{self.brokers[node].port}', 'consume', topic, '--committed', '--from', 'beginning',
                           '--count', len(values) + 1, '--format', '%v ')
            self.assertEqual(done.stdout.split(), [*values, 'next'], done.stderr)

    def test_prepared_commit_is_completed_and_open_transaction_is_aborted(self):
        undecided, prepared = self.begin('undecided'), self.begin('prepared')
        for node in self.partial:
            self.brokers[node].stop()
        self.assertEqual(prepared.commit(), 0)
        self.wait_for_replication(self.full)
        self.controller.kill()
        for node in self.partial:
            self.brokers[node].launch()
        self.replace_controller()
        self.cli('quorum', 'recover', '--execute')
        eventually(lambda: Transactor(self.cluster, 'undecided'))
        self.expect_committed(['prepared'])
        self.assertEqual(undecided.commit(), PRODUCER_FENCED)
        self.assertEqual(self.with_copy(partial=True), self.partial)

    def test_transactions_that_no_full_copy_has(self):
        for node in self.full:
            self.brokers[node].kill()
        self.cluster.ports[2] = self.brokers[self.partial[0]].port   # Transactor sends its requests to broker 2
        self.begin('undecided')
        torn = self.begin('torn')
        self.brokers[self.partial[1]].stop()
        self.assertEqual(torn.commit(), 0)
        eventually(lambda: self.assertEqual(self.end_offset('debits'), 3))   # only this partition gets the marker
        self.controller.kill()
        for node in *self.full, self.partial[1]:
            self.brokers[node].launch()
        self.replace_controller()
        self.cli('quorum', 'recover', '--execute')
        self.expect_committed(['torn'])

    def end_offset(self, topic):
        with self.brokers[self.leaders[topic]].client() as client:
            return client.list_offset(topic, 0)


if __name__ == '__main__':
    unittest.main()

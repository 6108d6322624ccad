#!/usr/bin/env python3
"""Transactions stay atomic when `jackdaw quorum recover` loses metadata."""
import json
import struct
import time
import unittest

from support import api, kafka
from support.broker import Broker
from raw_transactor import Transactor
from support.recovery_case import RecoveryCase, eventually, jackdaw, move_metadata_log_aside, wipe
from support.three_nodes import APART, NODES

PRODUCER_FENCED = 90


class RecoveredTransactions(RecoveryCase):
    def committed(self, topic, count):
        return self.cli('consume', topic, '--committed', '--from', 'beginning', '--count', count, '--format', '%v ').split()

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

    def test_lost_commit_is_completed_from_its_surviving_marker(self):
        committed = self.committed
        self.start(APART)
        for topic, node in ('debits', 1), ('credits', 2), ('fees', 3):
            self.create(topic, (node,))
            self.write(topic, [b'first'])
        # More than the usual range of a marker's list.
        ledgers = [f'ledger{number}' for number in range(40)]
        for topic in ledgers:
            self.create(topic, (2,))
        self.wait_for_replication([101])
        self.controllers[1].kill()
        # The first link moves the next producer ID far ahead.
        with Broker() as source:
            self.cli('link', 'create', 'lost', '--from', f'127.0.0.1:{source.port}', '--topics', 'none')
        partial, undecided, overridden = (Transactor(self.cluster, name) for name in ('partial', 'undecided', 'overridden'))
        for producer, value in (undecided, b'earlier'), (partial, b'partial'):
            producer.write('debits', 1, value)
            producer.write('credits', 2, value)
            if producer is undecided:
                self.assertEqual(producer.commit(), 0)
        for topic in ledgers:
            partial.write(topic, 2, b'partial')
        undecided.write('credits', 2, b'undecided')
        overridden.write('fees', 3, b'overridden')
        # Only broker 1 receives the marker.
        self.brokers[2].stop()
        with self.cluster.client(1) as client:
            self.assertEqual(client.call(26, 2, partial.claim + b'\1').unpack('>ih')[1], 0)
        self.assertEqual(committed('debits', 3), ['first', 'earlier', 'partial'])
        for node in 2, 3:
            wipe(self.controllers[node])
        for node in NODES:
            self.brokers[node].kill()
            move_metadata_log_aside(self.brokers[node])
        for process in self.brokers[2], self.brokers[3], self.controllers[1]:
            process.launch()
        self.plan([1, 102, 103])
        self.cli('quorum', 'recover', '--execute')

        self.brokers[2].said('Cannot complete a transaction .*credits-0.* may be in ')
        self.write('fees', [b'next'])
        self.cli('txn', 'abort', '--partition', 'fees:0')
        self.assertEqual(committed('fees', 2), ['first', 'next'])
        self.brokers[1].launch()
        self.write('credits', [b'next'])
        self.assertEqual(committed('credits', 4), ['first', 'earlier', 'partial', 'next'])
        self.assertEqual([committed(topic, 1) for topic in ledgers], [['partial']] * len(ledgers))

    def test_unclear_markers_neither_abort_a_commit_nor_commit_a_hanging_transaction(self):
        self.start(APART)
        for topic, node in ('debits', 1), ('credits', 2), ('fees', 3):
            self.create(topic, (node,))
        old, hanging = Transactor(self.cluster, 'old'), Transactor(self.cluster, 'hanging')
        old.write('debits', 1, b'old')
        old.write('credits', 2, b'old')
        self.assertIn('is not hanging', jackdaw(*self.options, 'txn', 'commit', '-p', 'credits', '--producer-id', old.id).stderr)
        old.write_commit_marker('debits', 1)
        # The marker of its previous transaction could also be of this one.
        undecided = Transactor(self.cluster, 'undecided')
        undecided.write('debits', 1, b'earlier')
        undecided.write_commit_marker('debits', 1)
        undecided.write('credits', 2, b'undecided')
        # A replica without the abort marker takes over, as in an unclean leader election.
        hanging.write('fees', 3, b'hanging')
        segment = self.brokers[3].data / 'fees-0' / f'{0:020}.log'
        without_marker = segment.read_bytes()
        hanging.abort()
        successor = Transactor(self.cluster, 'hanging')
        self.assertEqual((successor.id, successor.epoch), (hanging.id, hanging.epoch + 1))
        self.brokers[3].kill()
        segment.write_bytes(without_marker)
        for name in 'log-end-offsets', 'recovery-point-offset-checkpoint':   # such a replica has lost nothing itself
            (self.brokers[3].data / name).unlink(missing_ok=True)
        self.brokers[3].launch()
        successor.write('debits', 1, b'successor')
        self.assertEqual(successor.commit(), 0)
        self.assertEqual(self.committed('debits', 3), ['old', 'earlier', 'successor'])
        self.wait_for_replication(NODES)
        for controller in self.controllers.values():
            wipe(controller)
        for controller in self.controllers.values():
            controller.launch()
        eventually(lambda: self.assertIn('(101,102,103) bootstrapped', self.cli('quorum', 'recover')))
        self.cli('quorum', 'recover', '--execute')

        for topic in 'credits', 'fees':
            self.write(topic, [b'next'])
        self.assertEqual(self.committed('fees', 1), ['next'])
        for outcome, producer in ('abort', undecided), ('commit', old):
            command = f'txn {outcome} --partition credits:0 --producer-id {producer.id}'
            self.brokers[2].said(f'Cannot complete a transaction .* do not show its outcome.* jackdaw {command}')
            self.assertIn(command, jackdaw(*self.options, 'txn', 'explain', 'credits').stderr)
            self.cli(*command.split())
        self.assertEqual(jackdaw(*self.options, *command.split()).returncode, 4)
        self.assertEqual(self.committed('credits', 2), ['old', 'next'])
        self.brokers[2].said('Transaction committed by an administrator')

        # A live transaction whose first record is deleted starts below all leader epochs.
        live = Transactor(self.cluster, 'live')
        for value in b'deleted', b'live':
            live.write('fees', 3, value)
        with self.leader('fees') as client:
            last = client.list_offset('fees', 0) - 1
            client.call(21, 1, kafka.array([kafka.string('fees') + kafka.array([struct.pack('>iq', 0, last)])]) + struct.pack('>i', 30_000))
            self.assertEqual(client.list_offset('fees', 0, -2), last)
        self.assertIn('is not hanging', jackdaw(*self.options, 'txn', 'abort', '-p', 'fees', '--producer-id', live.id).stderr)
        self.assertEqual(live.commit(), 0)
        self.assertEqual(self.committed('fees', 1), ['live'])

    def test_hidden_live_transaction_is_not_treated_as_hanging(self):
        self.start(APART, ['authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
                           'allow.everyone.if.no.acl.found=true'])
        self.create('debits', (2,))
        live = Transactor(self.cluster, 'live')
        live.write('debits', 2, b'live')
        acl = 'bob', 'write', '--transactional-id', 'live'
        self.cli('acl', 'add', *acl)
        eventually(lambda: self.assertNotIn('live', self.cli('txn', 'list')))
        self.assertEqual(json.loads(self.cli('-o', 'json', 'txn', 'explain', 'debits'))[0]['state'], 'unknown')
        self.assertEqual(json.loads(self.cli('-o', 'json', 'txn', 'find-hanging', '--longer-than', '0s')), [])
        for options in ('--producer-id', live.id), ():
            self.assertIn('requires DESCRIBE', jackdaw(*self.options, 'txn', 'abort', '-p', 'debits', *options).stderr)
        self.cli('acl', 'remove', *acl)
        eventually(lambda: self.assertEqual(live.commit(), 0))
        self.assertEqual(self.committed('debits', 1), ['live'])

    def test_operators_marker_keeps_a_live_transaction_atomic(self):
        self.start(APART)
        for topic, node in ('debits', 1), ('credits', 2):
            self.create(topic, (node,))

        def write_marker(producer, epoch, commits=False):
            marker = {'producer_id': producer.id, 'producer_epoch': epoch, 'transaction_result': commits,
                      'coordinator_epoch': 1000, 'topics': [{'name': 'debits', 'partition_indexes': [0]}]}
            with api.Connection(self.cluster.ports[1]) as client:
                client.ask('write_txn_markers', 1, markers=[marker])

        Transactor(self.cluster, 'live')
        live = Transactor(self.cluster, 'live')
        live.write('debits', 1, b'aborted')
        live.write('credits', 2, b'aborted')
        self.assertRaisesRegex(api.Refused, 'INVALID_PRODUCER_EPOCH', write_marker, live, live.epoch - 1)
        self.assertRaisesRegex(api.Refused, 'INVALID_TXN_STATE', write_marker, live, live.epoch, commits=True)
        self.assertIn('Ongoing', self.cli('txn', 'describe', 'live'))
        write_marker(live, live.epoch)
        self.assertNotEqual(live.commit(), 0)
        for topic in 'debits', 'credits':
            self.write(topic, [b'next'])
            self.assertEqual(self.committed(topic, 1), ['next'])

    def test_every_broker_reports_a_producers_transaction_to_the_cli(self):
        self.start(APART)
        self.create('debits', (2,))
        live = Transactor(self.cluster, 'live')
        live.write('debits', 2, b'live')

        def listed(node, software):
            with api.Connection(self.cluster.ports[node]) as client:
                client.ask('api_versions', 3, client_software_name=software, client_software_version='1')
                return len(client.ask('list_transactions', 0, state_filters=[], producer_id_filters=[live.id])['transaction_states'])
        self.assertEqual([listed(node, 'jackdaw') for node in NODES], [1, 1, 1])
        eventually(lambda: self.assertEqual(sum(listed(node, 'other') for node in NODES), 1))
        self.cli('txn', 'abort', '-p', 'debits')
        self.assertEqual(live.commit(), 0)
        self.assertEqual(self.committed('debits', 1), ['live'])

    def test_later_transaction_survives_a_leader_change_after_the_first_link(self):
        self.start(APART)
        self.wait_for_replication(NODES)
        for controller in self.controllers.values():
            wipe(controller)
        for controller in self.controllers.values():
            controller.launch()
        eventually(lambda: self.assertIn('(101,102,103) bootstrapped', self.cli('quorum', 'recover')))
        self.cli('quorum', 'recover', '--execute')
        # The producer ID is far ahead and the leader epoch is low, as in a transaction of lost metadata.
        with Broker() as source:
            self.cli('link', 'create', 'later', '--from', f'127.0.0.1:{source.port}', '--topics', 'none')
        self.create('debits', (1,))
        producer = Transactor(self.cluster, 'later')
        producer.write('debits', 1, b'debit')
        self.brokers[1].stop()
        self.brokers[1].launch()
        self.write('debits', [b'next'])
        time.sleep(1)  # The leader would abort it after 200 ms.
        self.assertIn('is not hanging', jackdaw(*self.options, 'txn', 'abort', '-p', 'debits', '--producer-id', producer.id).stderr)
        self.assertEqual(producer.commit(), 0)
        self.assertEqual(self.cli('consume', 'debits', '--committed', '--from', 'beginning', '--count', 1, '--format', '%v'), 'debit')


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""docs/operations/restore.md: a trial, the loss of all disks under load, a second restore, and a secured cluster."""
import json
import pathlib
import random
import struct
import tempfile
import time
import unittest

from support import group, kafka, rdkafka
from support.broker import Broker, free_port
from support.restores import SNAPSHOTS, cli, contents, destroy, end_offsets, jackdaw, launch, restore
from support.three_nodes import NODES
from support.tiered import ENVIRONMENT, LATEST, LATEST_TIERED, SEGMENT, SETTINGS, TieredCluster
from support.waiting import wait_for

PARTITIONS = range(4)


class Restore(unittest.TestCase):
    def cli(self, *arguments):
        return cli('-b', self.cluster.servers(), *arguments)

    def batches(self, partition, end):
        """The raw batches of the topic "load" by base offset."""
        found, offset = {}, 0
        while offset < end:
            data = self.cluster.ask(lambda client, at=offset: client.fetch('load', partition, at)[1] or None)
            while data and offset < end:
                base, size, last_delta = struct.unpack_from('>qi11xi', data)
                found[base], data, offset = data[:12 + size], data[12 + size:], base + last_delta + 1
        return found

    def write_load(self, rounds):
        for partition in list(PARTITIONS) * rounds:
            batch = kafka.record_batch([self.random.randbytes(200) for _ in range(5)], timestamp_ms=int(time.time() * 1000))

            def attempt(client, partition=partition, batch=batch):
                client.send_produce('load', partition, batch)
                _, error, base = client.produce_answer()
                return None if error else base
            self.sent[partition][self.cluster.ask(attempt)] = batch

    def transact(self, *outcomes):
        producer = rdkafka.TransactionalProducer(self.cluster.servers(), 'ledger', {
            'transactional.id': 'teller', 'log_level': 0, 'transaction.timeout.ms': 600_000}, lambda *_: None)
        producer.init()
        for outcome in outcomes:
            producer.begin()
            producer.produce(0, 0, outcome.encode())
            self.assertTrue(producer.flush(60_000))
            if outcome != 'open':
                getattr(producer, outcome)()
        producer.close()

    def schema_id(self, subject, kind):
        path = self.cluster.folder / 'schema.avsc'
        path.write_text(json.dumps(kind))
        return json.loads(self.cli('--registry', self.registry, '-o', 'json', 'schema', 'register', subject, path))[0]['id']

    def populate(self):
        cluster = self.cluster
        self.orders = cluster.topic('orders').write_segments(20).write_tail()
        self.local = cluster.topic('local', remote_storage_enable='false').write_tail()
        ledger = cluster.topic('ledger', jackdaw_remote_max_local_only_ms=200)
        cluster.create_topic('load', len(PARTITIONS), [('remote.storage.enable', 'true'),
                                                       ('jackdaw.remote.max.local.only.ms', '200')])
        self.write_load(5)
        self.transact('commit', 'abort')
        ledger.wait_for_offset(LATEST_TIERED, 3)
        self.transact('open')
        self.assertEqual(self.schema_id('orders-value', 'string'), 1)
        self.orders.wait_for_offset(LATEST_TIERED, 20 * SEGMENT - 1)
        for name, offset in ('behind', 15), ('ahead', 21 * SEGMENT):
            cluster.ask(lambda client, name=name, offset=offset: client.commit_offset(name, 'orders', 0, offset) or True)
        wait_for(lambda: any(cluster.root().glob('metadata/*.snapshot')) and restore(cluster.store)['groups'], 2)
        del self.orders.written[20 * SEGMENT:]

    def trial(self, *options):
        """Starts one broker with another ID next to the running cluster, and reads the orders."""
        plan = restore(self.cluster.store, '--brokers', 7, '--execute', *options)
        node = Broker(('node.id=7', f'jackdaw.remote.storage.url={plan["url"]}', SNAPSHOTS, *SETTINGS), environment=ENVIRONMENT)
        self.addCleanup(node.__exit__)
        launch(node, plan).said('Kafka Server started')
        values = cli('-b', f'127.0.0.1:{node.port}', 'consume', 'orders', '--until', 'end')
        self.assertEqual(values.encode().split(), [value for _, value in self.orders.written])
        wait_for(lambda: any(self.cluster.store.glob(f'{plan["cluster_id"]}*/metadata/*.snapshot')))
        return node

    def check_trial(self):
        node = self.trial()
        cli('-b', f'127.0.0.1:{node.port}', 'topic', 'delete', 'orders')
        listing = jackdaw('-o', 'json', 'storage', 'restore', '--from', f'file://{self.cluster.store}', '--execute')
        self.assertEqual(listing.returncode, 2)
        self.assertEqual({row['restored_from'] for row in json.loads(listing.stdout)}, {None, self.cluster.root().name})
        mistyped = jackdaw('storage', 'restore', '--from', f'file://{self.cluster.store}', '--root', 'x')
        self.assertEqual((mistyped.returncode, self.cluster.root().name in mistyped.stdout), (4, True))
        return node

    def check_restored(self, plan):
        cluster = self.cluster
        self.assertEqual(self.orders.read(), self.orders.written)
        self.assertEqual((plan['empty_topics'], self.local.offset(LATEST)), ([{'topic': 'local'}], 0))
        self.assertEqual((plan['missing_offsets'], plan['open_transactions']), ([], [{'transactional_id': 'teller'}]))
        for partition, end in enumerate(end_offsets(plan, 'load')):
            self.assertEqual(cluster.ask(lambda client, p=partition: client.list_offset('load', p)), end)
            # The broker sets the offset and the leader epoch, which are in the first 16 bytes.
            self.assertEqual({base: batch[16:] for base, batch in self.batches(partition, end).items()},
                             {base: batch[16:] for base, batch in self.sent[partition].items() if base < end})
        for name, offset in ('behind', 15), ('ahead', 20 * SEGMENT):
            self.assertEqual(cluster.ask(lambda client, name=name: group.committed_offsets(client, name, 'orders', [0])), {0: offset})
        self.assertEqual((self.schema_id('orders-value', 'string'), self.schema_id('new', 'int')), (1, 10_002))
        self.transact('commit')
        self.assertEqual(self.cli('consume', 'ledger', '--from', 'beginning', '--committed', '--count', 2, '-F', '%o %v,'),
                         '0 commit,4 commit,')

    def test_loss_of_all_disks(self):
        self.random, self.sent = random.Random(1), [{} for _ in PARTITIONS]
        self.cluster = cluster = TieredCluster([SNAPSHOTS])
        self.registry = f'http://127.0.0.1:{free_port()}'
        cluster.brokers[1].arguments += ['--override', f'jackdaw.schema.registry.listeners={self.registry}']
        root = self.enterContext(cluster).root()
        self.populate()
        populated = max(root.glob('metadata/*.snapshot'))
        trial = self.check_trial()
        fetched = [self.batches(partition, 25) for partition in PARTITIONS]
        wait_for(lambda: self.write_load(5) or min(end_offsets(restore(cluster.store, '--root', root.name), 'load')) >= 100)
        # The newest snapshot is corrupted below, so it must not be the only one with the groups and the transaction.
        wait_for(lambda: self.write_load(1) or max(root.glob('metadata/*.snapshot')) > populated)
        self.write_load(5)
        destroy(cluster.each_process())
        max((root / 'metadata').glob('*.snapshot')).write_bytes(b'corrupt')
        original = contents(root)

        plan = restore(cluster.store, '--root', root.name, '--latest', '--execute')
        self.assertEqual(len(plan['skipped_snapshots']), 1)
        for process in cluster.each_process():
            launch(process, plan)
        cluster.wait_for_all()
        self.check_restored(plan)
        self.assertEqual([self.batches(partition, 25) for partition in PARTITIONS], fetched)
        self.cli('topic', 'delete', 'load')

        # Neither a used data directory nor a used cluster ID is accepted.
        destroy([trial])
        trial.launch().said('a cluster has already run with this ID')
        trial.kill()
        self.assertNotEqual(launch(trial, plan).process.wait(60), 0)

        self.orders.write_segments(2).wait_for_offset(LATEST_TIERED, 22 * SEGMENT - 1)
        wait_for(lambda: any(cluster.root().glob('metadata/*.snapshot')))
        # The last transaction in the ledger is not uploaded, so this cluster may have no complete checkpoint.
        self.trial('--root', cluster.root().name, '--allow-incomplete-transactions')
        self.assertEqual(contents(root), original)

    def test_hole_after_the_snapshot_is_not_skipped(self):
        cluster = self.enterContext(TieredCluster([SNAPSHOTS]))
        topic, snapshots = cluster.topic('orders'), cluster.root() / 'metadata'
        wait_for(lambda: any(snapshots.glob('*.snapshot')) and end_offsets(restore(cluster.store), 'orders'), [0])
        early = max(snapshots.glob('*.snapshot')).read_bytes()
        topic.write_segments(3).wait_for_offset(LATEST_TIERED, 29)
        destroy(cluster.each_process())
        max(snapshots.glob('*.snapshot')).write_bytes(early)
        topic.objects('.log')[1].unlink()
        plan = restore(cluster.store, '--execute')
        self.assertEqual(plan['missing_offsets'], [{'topic': 'orders', 'partition': 0, 'start': 10, 'end': 20, 'position': 'hole'}])
        for process in cluster.each_process():
            launch(process, plan)
        for offset in 0, 20:
            data = cluster.ask(lambda client, at=offset: client.fetch('orders', 0, at)[1] or None)
            self.assertEqual(list(kafka.read_batches(data)), topic.written[offset:offset + SEGMENT])
        with cluster.client(topic.leader()) as client, self.assertRaises(kafka.Refused):
            wait_for(lambda: bool(client.fetch('orders', 0, 10)[1]))

    def test_inherited_objects_are_deleted_only_after_a_takeover(self):
        cluster = self.enterContext(TieredCluster([SNAPSHOTS]))
        topic, root = cluster.topic('orders').write_segments(3), cluster.root()
        wait_for(lambda: any(root.glob('metadata/*.snapshot')) and end_offsets(restore(cluster.store), 'orders'), [30])
        destroy(cluster.each_process())
        inherited = topic.objects('.log')
        plan = restore(cluster.store, '--execute')
        for process in cluster.each_process():
            launch(process, plan)
        cluster.wait_for('orders')
        topic.delete_records(15)
        topic.write_segments(1).wait_for_offset(LATEST_TIERED, 39)
        self.assertEqual([path.exists() for path in inherited], [True, True, True])
        cluster.configure(jackdaw_remote_storage_delete_inherited='true')
        wait_for(lambda: [path.exists() for path in inherited], [False, True, True])
        self.assertEqual(topic.read(), topic.written[15:])
        topic.delete()
        wait_for(topic.objects, [])

    def test_similar_cluster_id_needs_no_store(self):
        with Broker(['jackdaw.cluster.id=restored_test']) as node, node.client() as client:
            client.create_topic('orders', 1)
            self.assertEqual(client.list_offset('orders', 0), 0)

    def test_secured_cluster(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-')))
        port = free_port(beside=[10 * node + listener for node in range(3) for listener in range(3) if node + listener])
        cli('security', 'init', '--directory', folder, '--nodes', 3, '--port', port)
        store = folder / 'store'
        store.mkdir()
        settings = (f'jackdaw.remote.storage.url=file://{store}', SNAPSHOTS, *SETTINGS)
        nodes = [Broker((*settings, 'jackdaw.http.listeners=', 'jackdaw.schema.registry.listeners=', 'jackdaw.console.listeners='),
                        (folder / f'node-{n}.properties').read_text(), ENVIRONMENT, folder / f'data/node-{n}') for n in NODES]
        for node in nodes:
            self.addCleanup(node.launch().__exit__)
        for node in nodes:
            node.said('Kafka Server started', 'Remote store verified')
        admin, alice = ('--config', folder / 'admin.properties'), ('--config', folder / 'alice')
        alice[1].write_text(cli(*admin, 'user', 'add', 'alice', '--print-client', 'java'))
        cli(*admin, 'acl', 'add', 'alice', 'read', '--topic', 'orders')
        cli(*admin, 'quota', 'set', '--user', 'alice', 'consumer_byte_rate=1M')
        cli(*admin, 'topic', 'create', 'orders', '-p', 1, '-c', 'remote.storage.enable=true', '-c', 'jackdaw.remote.max.local.only.ms=200')
        cli(*admin, 'produce', 'orders', text='kept\n')
        wait_for(lambda: any(store.glob('*/metadata/*.snapshot')) and end_offsets(restore(store), 'orders'), [1])
        quotas = cli(*admin, 'quota', 'describe')
        destroy(nodes)

        plan = restore(store, '--execute')
        self.assertIn('SASL_SSL', [row['security_protocol'] for row in plan['secured_listeners']])
        unsecured = Broker(settings, environment=ENVIRONMENT)
        self.addCleanup(unsecured.__exit__)
        launch(unsecured, plan).said('the original cluster has ACLs')
        for node in nodes:
            node.output_path.unlink()
            launch(node, plan)
        for node in nodes:
            node.said('Kafka Server started')
        self.assertEqual(cli(*alice, 'consume', 'orders', '--until', 'end'), 'kept\n')
        self.assertIn('AUTHORIZATION_FAILED', jackdaw(*alice, 'produce', 'orders', text='denied\n').stderr)
        self.assertEqual(cli(*admin, 'quota', 'describe'), quotas)


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""docs/operations/restore.md: an exactly-once application loses all disks, and a bucket of release 0.2.0 is restored."""
import contextlib
import pathlib
import shutil
import tarfile
import tempfile
import unittest

from support import group
from support.broker import Broker
from restored_application import Application, advance, committed_records
from support.restores import SNAPSHOTS, cli, destroy, end_offsets, jackdaw, launch, restore
from support.tiered import ENVIRONMENT, LATEST_TIERED, SETTINGS, TieredCluster
from support.waiting import wait_for

ORDERS = 5000
GROUPS = ('east', 'west')
# Written by one broker of 0.2.0. It has 20 segments and a manifest of "orders", a committed, an aborted and a committed
# transaction in "ledger", the compacted topic "state", and the group "billing" at offset 7 of "orders".
OLD_BUCKET = pathlib.Path(__file__).resolve().parents[1] / 'buckets/0.2.0.tar.xz'


def checkpoint_ends(store, topic, *options):
    """Empty until a checkpoint is complete, because a restore without one keeps everything that was uploaded."""
    plan = restore(store, *options)
    return end_offsets(plan, topic) if plan['checkpoint_time'] else []


class ConsistentRestore(unittest.TestCase):
    def check_exact(self, cluster, applications):
        """Requires that no transaction is open."""
        invoices = [(f'{a.name}-{order}', 'invoice') for a in applications for order in range(a.position)]
        wait_for(lambda: sorted(committed_records(cluster.servers(), 'invoices')), sorted(invoices))
        store = {f'{a.name}-{a.position - 1}': 'latest' for a in applications}
        wait_for(lambda: {key: value for key, value in dict(committed_records(cluster.servers(), 'state')).items() if value != '-'},
                 store)

    def restore_all(self, cluster, *options):
        destroy(cluster.each_process())
        plan = restore(cluster.store, '--execute', *options)
        for process in cluster.each_process():
            process.output_path.unlink()
            launch(process, plan)
        cluster.wait_for_all()
        return plan

    def test_results_match_the_restored_offsets(self):
        cluster = self.enterContext(TieredCluster([SNAPSHOTS]))
        for name in 'orders', 'invoices':
            cluster.topic(name, jackdaw_remote_max_local_only_ms=200)
        cluster.topic('state', remote_storage_enable='false', cleanup_policy='compact')
        cli('-b', cluster.servers(), 'produce', 'orders', text='order\n' * ORDERS)
        applications = [Application(cluster, name) for name in GROUPS]
        wait_for(lambda: any(cluster.root().glob('metadata/*.checkpoint')))
        wait_for(lambda: advance(applications, 3) or max(checkpoint_ends(cluster.store, 'state'), default=0) >= 60)
        advance(applications, 3)

        plan = self.restore_all(cluster)
        self.assertIsNotNone(plan['checkpoint_time'])
        self.assertEqual(([row['topic'] for row in plan['backed_up_topics']], plan['empty_topics']), (['state'], []))
        self.assertEqual((plan['skipping_groups'], plan['transactions_can_be_incomplete']), ([], False))
        self.assertEqual(end_offsets(plan, 'orders'), [ORDERS])
        applications = [Application(cluster, name) for name in GROUPS]
        self.assertGreater(min(application.position for application in applications), 0)
        self.check_exact(cluster, applications)

        # New transactions reuse the omitted offsets, and survive a second restore.
        advance(applications, 3)
        applications = [Application(cluster, name) for name in GROUPS]   # aborts the open transactions
        self.check_exact(cluster, applications)
        root = cluster.root()
        wait_for(lambda: any(root.glob('metadata/*.checkpoint')))
        ends = [cluster.ask(lambda client, topic=topic: [client.list_offset(topic, 0)]) for topic in ('invoices', 'state')]
        wait_for(lambda: [checkpoint_ends(cluster.store, topic, '--root', root.name) for topic in ('invoices', 'state')], ends)
        self.assertIsNotNone(self.restore_all(cluster, '--root', root.name)['checkpoint_time'])
        self.check_exact(cluster, [Application(cluster, name) for name in GROUPS])

    def test_lost_objects_at_the_start_differ_from_deleted_records(self):
        cluster = self.enterContext(TieredCluster([SNAPSHOTS]))
        topic, metadata = cluster.topic('orders', jackdaw_remote_max_local_only_ms=200), cluster.root() / 'metadata'
        topic.write_segments(3).wait_for_offset(LATEST_TIERED, 29)
        # A checkpoint with this open transaction follows the uploads.
        producer = cluster.request('init_producer_id', 1, transactional_id='teller', transaction_timeout_ms=600_000)
        cluster.request('add_offsets_to_txn', 1, group_id='billing', transactional_id='teller',
                        producer_id=producer['producer_id'], producer_epoch=producer['producer_epoch'])

        def has_checkpoint():
            plan = restore(cluster.store)
            return bool(plan['checkpoint_time'] and plan['open_transactions'])
        wait_for(lambda: any(metadata.glob('*.checkpoint')) and has_checkpoint())
        earlier = cluster.folder / 'earlier'
        earlier.mkdir()
        for path in [*metadata.glob('*.checkpoint'), *metadata.glob('*.snapshot')]:
            with contextlib.suppress(FileNotFoundError):   # a broker deletes old snapshots
                shutil.copy(path, earlier)
        topic.delete_records(10)
        wait_for(lambda: (len(topic.objects('.log')), len(topic.objects('.start'))), (2, 1))
        destroy(cluster.each_process())
        shutil.rmtree(metadata)
        earlier.rename(metadata)

        plan = restore(cluster.store, '--execute')
        self.assertEqual((plan['partitions'][0]['start'], plan['missing_offsets']), (10, []))
        topic.objects('.log')[0].unlink()
        rejected = jackdaw('storage', 'restore', '--from', f'file://{cluster.store}', '--execute')
        self.assertEqual((rejected.returncode, 'incomplete in orders-0' in rejected.stderr), (1, True))
        plan = restore(cluster.store, '--execute', '--allow-incomplete-transactions')
        self.assertEqual(plan['missing_offsets'], [{'topic': 'orders', 'partition': 0, 'start': 10, 'end': 20, 'position': 'start'}])

    def test_bucket_of_release_0_2_0(self):
        store = self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-store-'))
        with tarfile.open(OLD_BUCKET) as archive:
            archive.extractall(store)
        plan = restore(store, '--brokers', 1, '--execute')
        node = Broker(('node.id=1', f'jackdaw.remote.storage.url=file://{store}', *SETTINGS), environment=ENVIRONMENT)
        self.addCleanup(node.__exit__)
        launch(node, plan).said('Kafka Server started')
        servers = f'127.0.0.1:{node.port}'
        self.assertEqual(committed_records(servers, 'orders'), [('-', f'order-{n}') for n in range(20)])
        self.assertEqual(committed_records(servers, 'ledger'), [('-', 'first'), ('-', 'second')])
        with node.client() as client:
            wait_for(lambda: group.committed_offsets(client, 'billing', 'orders', [0]), {0: 7})
        self.assertEqual((plan['empty_topics'], plan['missing_offsets']), ([{'topic': 'state'}], []))
        self.assertEqual((plan['checkpoint_time'], plan['transactions_can_be_incomplete']), (None, True))
        self.assertEqual(plan['skipping_groups'], [
            {'group': 'billing', 'reason': 'no checkpoint', 'command': 'jackdaw group reset billing --to-earliest --execute'}])


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Upgrades each cluster that `record_cluster` has recorded, with all nodes stopped, and reads its contents."""
import json
import tarfile
import unittest

from older_clusters import CLUSTERS, SECRET, OlderCluster, link_source
from support import links
from support.restores import end_offsets, jackdaw
from support.tiered import HOUR, TOPIC
from support.waiting import wait_for, wait_until

UNDO = 'jackdaw.remote.storage.undo.ms'


class OlderClusters(links.LinkTest):
    maxDiff = None

    def upgrade(self, name, *settings):
        """Returns the cluster and the source of its link, which has not been started."""
        recording = json.loads((CLUSTERS / f'{name}.json').read_text())
        cluster, source = OlderCluster(recording['shape'], *settings), link_source()
        self.addCleanup(source.__exit__)
        with tarfile.open(CLUSTERS / f'{name}.tar.xz') as archive:
            archive.extractall(cluster.folder / 'recording')
        directories = cluster.directories() | {'source': source.broker.data}
        for path in (cluster.folder / 'recording').iterdir():
            path.rename(directories[path.name])
        self.assertFalse(cluster.is_in_bucket(SECRET))
        self.enterContext(cluster).wait_for_all()
        self.assertEqual(cluster.contents(), recording['contents'])
        return cluster, source

    def check_transactions(self, cluster):
        before = cluster.values('ledger')
        links.Producer(cluster, 'open').transact('ledger', [b'after the upgrade'])   # aborts the recorded transaction
        wait_for(lambda: cluster.values('ledger'), [*before, b'after the upgrade'])

    def check_link(self, cluster, source):
        source.broker.start()
        cluster.link('alter', '--from', source.servers())
        end = source.write('payments', [b'after the upgrade']) + 1
        source.commit('auditing', 'payments', end)
        self.assert_mirrored(source, cluster, 'payments')
        self.wait_for(cluster, lambda: cluster.committed('auditing', 'payments'), end)

    def backed_up_topics(self, cluster):
        """In the first checkpoint after a new upload of the tiered topic."""
        wait_for(cluster.feature_level, 4)
        cluster.configure(TOPIC, 'orders', jackdaw_remote_max_local_only_ms=200)
        end = cluster.write('orders', [b'after the upgrade']) + 1

        def plan():
            done = jackdaw('-o', 'json', 'storage', 'restore', '--from', f'file://{cluster.store}')
            found = json.loads(done.stdout) if done.returncode == 0 else None
            return found and found['checkpoint_time'] and end_offsets(found, 'orders') == [end] and found
        return sorted({row['topic'] for row in wait_until(plan, 'a checkpoint')['backed_up_topics']})

    def check_backups_start_only_with_an_undo_period(self, cluster):
        self.assertEqual(self.backed_up_topics(cluster), [])
        for value in SECRET, b'ledger-', b'payment-':
            self.assertFalse(cluster.is_in_bucket(value), value)
        cluster.run('config', 'set', 'broker', 'default', f'{UNDO}={HOUR}')
        wait_for(lambda: cluster.is_in_bucket(SECRET))

    def test_level_2(self):
        cluster, _ = self.upgrade('level-2')
        self.check_transactions(cluster)
        self.check_backups_start_only_with_an_undo_period(cluster)

    def test_level_3_continues_to_mirror(self):
        cluster, source = self.upgrade('level-3')
        self.check_transactions(cluster)
        self.check_link(cluster, source)
        self.check_backups_start_only_with_an_undo_period(cluster)

    def test_undo_period_in_the_configuration_file_starts_backups(self):
        cluster, _ = self.upgrade('level-2', f'{UNDO}={HOUR}')
        wait_for(lambda: cluster.is_in_bucket(SECRET) and cluster.is_in_bucket(b'ledger-'))


if __name__ == '__main__':
    unittest.main()

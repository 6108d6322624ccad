"""The offline commands of an import on a real file system: locks, owners, permissions and repeated commands."""
import fcntl
import os
import unittest

from support.migration import MIGRATION_DIRECTORY, KafkaCluster


class OfflineImport(unittest.TestCase):
    def test_locks_conflict_with_kafkas_in_both_directions(self):
        with KafkaCluster('split') as cluster:
            controller, broker, _ = cluster.nodes
            for node, directory in ((controller, 'a'), (broker, 'b'), (broker, 'meta')):
                with open(node.data / directory / '.lock', 'wb') as lock:
                    before = node.files()
                    fcntl.lockf(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)   # the kind of lock that Java takes
                    for flags in ((), ('--execute',)):
                        self.assertIn('Stop Kafka', node.storage('import-kafka', *flags, succeeds=False))
                    self.assertEqual(node.files(), before)
            controller.storage('import-kafka', '--execute')
            controller.launch().said('Kafka import: selecting')
            with open(controller.data / 'a/.lock', 'ab') as lock, self.assertRaises(BlockingIOError):
                fcntl.lockf(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)

    def test_each_command_can_be_repeated_at_each_stage(self):
        with KafkaCluster('older-killed') as cluster:
            node, = cluster.nodes
            before = node.files()
            self.assertIn('import-kafka', node.refusal()[1])
            self.assertIn('import-kafka', node.storage('format', '--cluster-id', cluster.seen['cluster']['id'], succeeds=False))
            node.storage('import-kafka')
            self.assertEqual(node.files(), before)
            cluster.convert().convert()
            node.storage('import-kafka', '--discard', '--execute')
            self.assertEqual(node.files(), before)
            cluster.convert().start().convert()
            self.assertIn('export-kafka', node.storage('import-kafka', '--discard', '--execute', succeeds=False))
            node.storage('remove-migration-backup')
            self.assertTrue((node.data / 'a' / MIGRATION_DIRECTORY / 'backup-1/old/__cluster_metadata-0/quorum-state').exists())
            for _ in range(2):
                node.storage('remove-migration-backup', '--execute')
            self.assertEqual(list(node.data.glob('*/' + MIGRATION_DIRECTORY)), [])
            cluster.stop().convert().start()
            self.assertIn('\nversion: migrated to Jackdaw', (node.data / 'a/meta.properties').read_text())
            with node.client() as client:
                self.assertLessEqual(set(cluster.seen['topics']), set(client.metadata(None)[1]))

    def test_new_files_belong_to_the_service_user_and_are_as_private_as_kafkas(self):
        with KafkaCluster('one') as cluster:
            node, = cluster.nodes
            owner = 4321
            try:
                for path in (cluster.folder, *cluster.folder.rglob('*')):
                    os.chown(path, owner, owner)
            except OSError:
                owner = os.geteuid()
            (node.data / 'a/__cluster_metadata-0').chmod(0o700)
            before = node.files()
            cluster.convert()
            added = [(node.data / name).stat() for name in node.files().keys() - before.keys()]
            self.assertEqual({(one.st_uid, one.st_mode & 0o077) for one in added}, {(owner, 0)})

    def test_root_does_not_write_through_links_of_the_service_user(self):
        with KafkaCluster('one') as cluster:
            node, = cluster.nodes
            outside = node.folder / 'outside'
            (outside / 'staging').mkdir(parents=True)
            state = node.data / 'a/__cluster_metadata-0/quorum-state'
            state.symlink_to(state.rename(outside / 'file'))
            (node.data / 'a' / MIGRATION_DIRECTORY).symlink_to(outside)
            try:
                os.chown(node.data / 'a', 4321, 4321)
            except OSError:
                self.skipTest('requires root')
            self.assertIn('mixed owners', node.storage('import-kafka', '--execute', succeeds=False))
            for path in (cluster.folder, *cluster.folder.rglob('*')):
                os.lchown(path, 4321, 4321)
            self.assertIn('permission denied for user 4321', node.storage('import-kafka', '--execute', succeeds=False))
            self.assertEqual(sorted(os.listdir(outside)), ['file', 'staging'])


if __name__ == '__main__':
    unittest.main()

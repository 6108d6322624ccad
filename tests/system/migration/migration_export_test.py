"""`jackdaw storage export-kafka`. The import reads the result back, so no test needs Java."""
import json
import re
import shutil
import subprocess
import unittest

from support import api, migration
from support.broker import BIN, Broker, free_port

TOPIC = 'orders.v1.eu-west_1'


def jackdaw(*arguments):
    return subprocess.run([BIN / 'jackdaw', *arguments], capture_output=True, text=True, timeout=60, check=False)


def request(node, name, version, **values):
    def attempt():
        with api.Connection(node.port) as client:
            port = client.ask('find_coordinator', 3, key='exported')['port']
        with api.Connection(port) as client:
            return client.ask(name, version, group_id='exported', **values)
    return api.patiently(attempt)


def commit(node, offset):
    request(node, 'offset_commit', 8, topics=[{'name': TOPIC, 'partitions': [{'partition_index': 0, 'committed_offset': offset}]}])


def committed(node):
    return request(node, 'offset_fetch', 7, topics=None)['topics'][0]['partitions'][0]['committed_offset']


def live_files(node):
    return {name: digest for name, digest in node.files().items() if migration.MIGRATION_DIRECTORY not in name}


def replicate_metadata(cluster):
    """Brokers are exported with an empty metadata log, which Kafka would fill."""
    source, *copies = sorted(cluster.folder.glob('*/*/__cluster_metadata-0'))
    for copy in copies:
        shutil.copytree(source, copy, dirs_exist_ok=True)
    return cluster


class Export(unittest.TestCase):
    def test_killed_voters_at_different_positions(self):
        with migration.KafkaCluster('three') as cluster:
            *others, stale = cluster.convert().start().nodes
            commit(others[0], 1)
            self.assertIn('in use', stale.storage('export-kafka', '--execute', succeeds=False))
            stale.stop()
            commit(others[0], 2)
            for node in others:
                node.kill()
            saved = cluster.folder / 'saved'
            stale.storage('export-kafka', '--save-metadata', saved)
            self.assertIn('is older', others[0].storage('export-kafka', '--metadata', saved, '--execute', succeeds=False))
            cluster.export('--allow-unclean-shutdown')   # some file systems cannot tell a kill from a reboot
            cluster.convert().start()
            self.assertEqual(committed(stale), 2)

    def test_dedicated_controller(self):
        with migration.KafkaCluster('split') as cluster:
            controller, first, last = cluster.convert().start().nodes
            first.stop()
            commit(last, 3)
            last.stop()
            controller.stop()
            before = live_files(first)
            first.storage('export-kafka', '--execute')
            self.assertNotEqual(first.launch().process.wait(30), 0)
            first.storage('export-kafka', '--undo', '--execute')
            self.assertEqual(live_files(first), before)
            first.storage('export-kafka', '--execute')

            before = controller.files()
            self.assertIn('--save-metadata', controller.storage('export-kafka', '--execute', succeeds=False))
            self.assertEqual(controller.files(), before)
            report = controller.storage('export-kafka', '--save-metadata', cluster.folder / 'saved')
            selected = '--metadata-checksum', report.split('metadata checksum')[1].split()[0]
            controller.storage('export-kafka', '--save-metadata', cluster.folder / 'other')   # its save time differs
            self.assertIn('different_metadata', first.storage('export-kafka', '--metadata', cluster.folder / 'other', *selected,
                                                              '--execute', succeeds=False))
            self.assertIn('WARNING unverified_metadata', first.storage('export-kafka', '--metadata', cluster.folder / 'other'))
            self.assertNotIn('unverified_metadata', ''.join(cluster.export('--metadata', cluster.folder / 'saved', *selected)))
            replicate_metadata(cluster).convert().start()
            self.assertEqual(committed(first), 3)

            commit(first, 4)
            cluster.stop().export()
            replicate_metadata(cluster).convert().start()
            self.assertEqual(committed(first), 4)

    def test_node_that_began_as_jackdaw(self):
        with Broker() as node:
            self.assertEqual(jackdaw('--bootstrap-server', f'127.0.0.1:{node.port}', 'topic', 'create', TOPIC).returncode, 0)
            commit(node, 5)
            node.stop()
            report = json.loads(jackdaw('-o', 'json', 'storage', 'export-kafka', *node.arguments).stdout)
            fix = next(found['fix'] for found in report['findings'] if found['code'] == 'controller_listener')
            for setting in re.findall(r'\S+=\S+', fix.replace('localhost:9093', f'127.0.0.1:{free_port()}')):
                node.arguments += ['--override', setting]

            segment = node.data / '__cluster_metadata-0/00000000000000000000.log'
            content = segment.read_bytes()
            segment.write_bytes(content[:-1])
            done = jackdaw('storage', 'export-kafka', '--execute', *node.arguments)
            self.assertIn('has lost entries', done.stdout + done.stderr)
            segment.write_bytes(content)
            (segment.parent / 'quorum-state').write_text('')   # a sole voter does not need it

            for command in ('export-kafka', 'import-kafka'):
                done = jackdaw('storage', command, '--execute', *node.arguments)
                self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
            self.assertIn('--discard', jackdaw('storage', 'export-kafka', *node.arguments).stdout)
            self.assertEqual(committed(node.start()), 5)


if __name__ == '__main__':
    unittest.main()

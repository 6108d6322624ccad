#!/usr/bin/env python3
"""The import of directories with a history: a migration from ZooKeeper, a restore, corruption."""
import contextlib
import shutil
import struct
import time
import unittest

from support import api, kafka
from support.imported_site import Imported
from support.links import LinkTest, numbers
from support.migration import KafkaCluster

TOPIC = 'empty'
SEGMENT = f'{0:020}.log'


def partition_of(node):
    return next(node.data.glob(f'*/{TOPIC}-0'))


def write_log(node, epochs, checkpoint):
    """One record for each epoch. A batch's CRC covers neither its offset nor its epoch."""
    batches = (kafka.record_batch([b'%d' % at], timestamp_ms=4_000_000_000_000) for at in range(len(epochs)))
    data = b''.join(struct.pack('>qii', at, len(batch) - 12, epochs[at]) + batch[16:] for at, batch in enumerate(batches))
    (partition_of(node) / SEGMENT).write_bytes(data)
    (partition_of(node) / 'leader-epoch-checkpoint').write_text('\n'.join(('0', str(len(checkpoint)), *checkpoint, '')))
    return data


def stored_batches(node):
    return b''.join(path.read_bytes() for path in sorted(node.data.glob(f'*/{TOPIC}-0/*.log')))


def eventually(condition):
    deadline = time.monotonic() + 60
    while True:
        try:
            if outcome := condition():
                return outcome
        except (OSError, ValueError):   # a node is starting, or the leader is changing
            if time.monotonic() > deadline:
                raise
        if time.monotonic() > deadline:
            raise AssertionError('Timed out')
        time.sleep(0.02)


def on_leader(cluster, action):
    def attempt():
        with api.Connection(cluster.nodes[0].port) as client:
            leader = client.ask('metadata', 12, topics=[{'name': TOPIC}])['topics'][0]['partitions'][0]['leader_id']
        for node in cluster.nodes:
            if node.id == leader:
                with api.Connection(node.port) as client:
                    return action(client)
        return None
    return eventually(attempt)


def epoch_end(client, epoch):
    topics = [{'topic': TOPIC, 'partitions': [{'partition': 0, 'current_leader_epoch': -1, 'leader_epoch': epoch}]}]
    return client.ask('offset_for_leader_epoch', 3, replica_id=-1, topics=topics)['topics'][0]['partitions'][0]['end_offset']


class ImportedAndLinked(LinkTest):
    def test_an_imported_cluster_is_upgraded_and_can_have_links(self):
        cluster = self.enterContext(KafkaCluster('one'))
        imported = Imported(cluster.convert().start())
        self.assertEqual(imported.jackdaw_level(), 4)
        imported.link_to(self.start())

    def test_failback_keeps_and_replicates_decreasing_epochs(self):
        epochs = [-1, 0, 900, 900, 1, 1]
        cluster = self.enterContext(KafkaCluster('three', ['replica.fetch.max.bytes=1', 'replica.fetch.backoff.ms=20']))
        data, *_ = [write_log(node, epochs, ['0 1', '1 4']) for node in cluster.nodes]
        primary, standby = Imported(cluster.convert().start()), self.start()
        standby.link_to(primary, '--topics', TOPIC)
        self.wait_for(standby, lambda: standby.state(TOPIC), 'mirroring')
        self.wait_for(standby, lambda: standby.bounds(TOPIC), (0, 6))
        standby.link('failover', '--execute')
        standby.write(TOPIC, numbers(6, 8))
        primary.link_to(standby, '--topics', TOPIC)
        primary.link('failback', '--execute')
        self.wait_for(primary, lambda: primary.values(TOPIC), numbers(8))

        follower = cluster.nodes[-1]
        follower.stop()
        shutil.rmtree(partition_of(follower))
        cluster.start()
        eventually(lambda: stored_batches(follower).startswith(data))
        self.assertEqual(primary.state(TOPIC), 'mirroring')


class AgedImport(unittest.TestCase):
    def check_records(self, cluster, epochs):
        values = on_leader(cluster, lambda client: [value for _, value in client.read(TOPIC, 0, 0, len(epochs))])
        self.assertEqual(values, [b'%d' % at for at in range(len(epochs))])
        for at, epoch in enumerate(epochs):
            if epoch >= 0:   # a consumer that has read this record must not detect a truncation
                self.assertGreater(on_leader(cluster, lambda client, epoch=epoch: epoch_end(client, epoch)), at)

    def test_decreasing_and_missing_leader_epochs_are_served_replicated_and_recovered(self):
        epochs = [-1, 0, 40, 900, 900, -1, 1, 1]
        with KafkaCluster('three', ['replica.fetch.max.bytes=1', 'replica.fetch.backoff.ms=20']) as cluster:
            data, *_ = [write_log(node, epochs, ['0 1', '1 6']) for node in cluster.nodes]
            self.check_records(cluster.convert().start(), epochs)
            follower = cluster.nodes[-1]
            follower.stop()
            shutil.rmtree(partition_of(follower))
            cluster.start()
            eventually(lambda: stored_batches(follower) == data)
            for node in cluster.nodes:
                node.kill()
            for node in cluster.nodes:
                for path in (partition_of(node) / 'leader-epoch-checkpoint', *node.data.glob('*/recovery-point-offset-checkpoint')):
                    path.unlink(missing_ok=True)
            self.check_records(cluster.start(), epochs)
            self.assertEqual(list(cluster.folder.glob(f'*/*/{TOPIC}-0/*.quarantined')), [])

    def test_a_partial_copy_that_ends_in_a_higher_epoch_is_not_elected(self):
        epochs = [0, 900, 900, 1, 1]
        with KafkaCluster('three') as cluster:
            complete, *partial = cluster.nodes
            write_log(complete, epochs, ['0 0', '1 3'])
            for node in partial:
                write_log(node, epochs[:3], ['0 0', '900 1'])
            for path in cluster.folder.glob('*/*/.kafka_cleanshutdown'):   # so that the controller compares the logs
                path.unlink()
            self.check_records(cluster.convert().start(), epochs)

    def test_a_copy_that_ends_before_a_deleted_epoch_decrease_is_not_elected(self):
        self.check_election_without_first_records(log_start=2, first=2)

    def test_a_copy_that_ends_before_a_compacted_epoch_decrease_is_not_elected(self):
        self.check_election_without_first_records(log_start=0, first=4)

    def check_election_without_first_records(self, log_start, first):
        epochs = [900, 900, 50, 50, 1, 1]
        with KafkaCluster('three') as cluster:
            complete, *partial = cluster.nodes
            data = write_log(complete, epochs, ['1 4'])
            for path in partition_of(complete).glob(f'{0:020}.*'):
                path.unlink()
            (partition_of(complete) / f'{log_start:020}.log').write_bytes(data[len(data) // 6 * first:])
            for node in partial:
                write_log(node, epochs[:2], ['900 0'])
            for path in cluster.folder.glob('*/*/.kafka_cleanshutdown'):
                path.unlink()
            cluster.convert().start()

            def end_offset(client):
                topics = [{'name': TOPIC, 'partitions': [{'partition_index': 0, 'timestamp': -1}]}]
                response = client.ask('list_offsets', 1, replica_id=-1, topics=topics)
                return max(response['topics'][0]['partitions'][0]['offset'], 0)
            self.assertEqual(on_leader(cluster, end_offset), 6)
            values = on_leader(cluster, lambda client: [value for _, value in client.read(TOPIC, 0, first, 6)])
            self.assertEqual(values, [b'%d' % at for at in range(first, 6)])

    def test_a_log_that_would_end_before_kafkas_is_not_truncated(self):
        with KafkaCluster('one') as cluster:
            node, = cluster.nodes
            data = write_log(node, [0, 0, 0], ['0 0'])
            segment = partition_of(node) / SEGMENT
            segment.write_bytes(data[:-1])
            self.assertIn('BLOCKER corrupt_partition', node.storage('import-kafka', '--settings-only', succeeds=False))
            # Only the first open reads the start of a segment that has no index.
            data = data.replace(b'\x020\x00', b'\x02x\x00', 1)
            segment.write_bytes(data)
            (partition_of(node) / f'{3:020}.log').write_bytes(struct.pack('>q', 3) + data[-len(data) // 3 + 8:])
            segment.with_suffix('.index').unlink(missing_ok=True)
            cluster.convert()
            node.start()

            def request_opens_the_log():
                with node.client() as client, contextlib.suppress(kafka.Refused):
                    client.list_offset(TOPIC, 0)
                return f'partition={TOPIC}-0' in node.output()
            eventually(request_opens_the_log)
            node.said("Imported log is incomplete.*would end at offset 0, but Kafka's log end offset is 4")
            self.assertEqual(segment.read_bytes(), data)
            self.assertEqual(list(partition_of(node).glob('*.quarantined')), [])

    def test_a_broker_that_began_with_zookeeper(self):
        with KafkaCluster('one') as cluster:
            node, = cluster.nodes
            write_log(node, [-1, 0], ['0 1'])
            for path in node.data.glob('*/meta.properties'):
                path.write_text(path.read_text().replace('version=1', 'version=0').replace('node.id', 'broker.id'))
            log = next(node.data.glob('*/__cluster_metadata-0'))
            log.rename(node.folder / 'aside')
            self.assertIn('ZooKeeper mode', node.storage('import-kafka', '--settings-only', succeeds=False))
            (node.folder / 'aside').rename(log)
            node.config.write_text(node.config.read_text() + 'ssl.key.password=gr\u00fcn\n', encoding='utf-8')
            report = node.storage('import-kafka', '--settings-only')
            self.assertRegex(report, 'WARNING non_ascii_value: .*ssl.key.password')
            self.assertNotIn('gr\u00fcn', report)
            self.check_records(cluster.convert().start(), [-1, 0])
            self.assertFalse((partition_of(node) / 'imported-end').exists())
            cluster.stop().export()
            self.check_records(cluster.convert().start(), [-1, 0])


if __name__ == '__main__':
    unittest.main()

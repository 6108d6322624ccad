#!/usr/bin/env python3
"""Checkpoints in the bucket (docs/development/formats/tiered-storage.md), while transactions run on all brokers."""
import collections
import contextlib
import struct
import time
import unittest

from support import kafka, rdkafka
from support.restores import cli, end_offsets, jackdaw, restore
from support.tiered import HOUR, TOPIC, TieredCluster
from support.waiting import wait_for

PARTITIONS = range(3)
PREPARE_COMMIT = 2
LEADER_EPOCH, IS_MISSING = 4, 15   # fields of LogSample; the epoch is ZigZag-encoded
AGE = 'jackdaw_remote_checkpoint_age_seconds'


def fields(data):
    """The values of a Protobuf message by field number."""
    found, at = collections.defaultdict(list), 0

    def varint():
        nonlocal at
        value = shift = 0
        while True:
            value, shift, at = value | (data[at] & 0x7f) << shift, shift + 7, at + 1
            if data[at - 1] < 0x80:
                return value
    while at < len(data):
        number, kind = divmod(varint(), 8)
        if kind == 0:
            found[number].append(varint())
        else:
            size = varint() if kind == 2 else {1: 8, 5: 4}[kind]
            found[number].append(data[at:at + size])
            at += size
    return found


def payloads(path):
    data = path.read_bytes()
    while data:
        size, = struct.unpack_from('>i', data, 4)
        yield fields(data[10:10 + size])
        data = data[14 + size:]


def read_checkpoint(path):
    """Its ID, the end offsets, the group's committed offset, and whether the transaction is in PrepareCommit."""
    cut, = payloads(path)
    records = [fields(record) for payload in payloads(path.with_suffix('.snapshot')) for record in payload[1]]
    committed = sum(sum(fields(row)[4]) for record in records for commit in record[16] for row in fields(commit)[2])
    states = [sum(fields(transaction)[8]) for record in records for transaction in record[18]]
    return cut[1][0], [sum(fields(sample)[7]) for sample in cut[2]], committed, states == [PREPARE_COMMIT]


class Checkpoints(unittest.TestCase):
    def stored(self):
        """The checkpoints that are in the bucket now, oldest first."""
        found = []
        for path in sorted(self.folder.glob('*.checkpoint')):
            with contextlib.suppress(FileNotFoundError):
                found.append(read_checkpoint(path))
        return found

    def run_transactions(self, cluster):
        """Returns their number and the checkpoints that were seen. Transaction n commits the group offset n."""
        producer = rdkafka.TransactionalProducer(cluster.servers(), 'ledger', {
            'transactional.id': 'teller', 'log_level': 0, 'linger.ms': 0, 'retry.backoff.ms': 5}, lambda *_: None)
        self.addCleanup(producer.close)
        producer.init()
        seen, count, deadline = {}, 0, time.monotonic() + 60
        while sum(cut[2] > 0 for cut in seen.values()) < 25:
            self.assertLess(time.monotonic(), deadline)
            for _ in range(20):
                count += 1
                producer.begin()
                for partition in PARTITIONS:
                    producer.produce(partition, 0, b'entry')
                producer.send_offsets('auditors', 'ledger', {0: count})
                producer.commit()
            seen |= {cut[0]: cut for cut in self.stored()}
        return count, seen.values()

    def test_transactions_are_cut_consistently_and_a_complete_checkpoint_stays(self):
        cluster = self.enterContext(TieredCluster(['jackdaw.remote.storage.snapshot.interval.ms=100']))
        self.folder = cluster.root() / 'metadata'
        configs = [('remote.storage.enable', 'true'), ('jackdaw.remote.max.local.only.ms', str(HOUR))]
        cluster.ask(lambda client: client.create_topic('ledger', 3, configs, replicas=3) or True)
        wait_for(lambda: [cut[1] for cut in self.stored()[-1:]], [[0, 0, 0]])

        count, seen = self.run_transactions(cluster)
        for _, ends, committed, is_prepared in seen:
            # Each transaction has one record and one marker in each partition.
            allowed = {2 * committed, 2 * committed + (-1 if is_prepared else 1)}
            self.assertLessEqual(set(ends), allowed, (committed, is_prepared))

        # No segment has rolled, so only a checkpoint from before the first record is complete.
        wait_for(lambda: self.stored()[-1][1:], ([2 * count] * 3, count, False))
        wait_for(lambda: len(self.stored()), 7)
        stored = self.stored()
        self.assertEqual([any(cut[1]) for cut in stored[:2]], [False, True])
        self.assertEqual([cut[0] for cut in stored], sorted({cut[0] for cut in stored}))
        self.assertGreater(max(cluster.metric(node, AGE) for node in cluster.http_ports), 2)

        cluster.configure(TOPIC, 'ledger', jackdaw_remote_max_local_only_ms=100)
        wait_for(lambda: len(list(self.folder.glob('*.snapshot'))), 5)
        wait_for(lambda: max(cluster.metric(node, AGE) for node in cluster.http_ports) < 1)

        def is_idle():
            before = sorted(self.folder.iterdir())
            time.sleep(1.5)   # includes a renewal of the claim
            return sorted(self.folder.iterdir()) == before
        wait_for(is_idle)

    def commit(self, cluster, topic, stays_open=False):
        ids = cluster.request('init_producer_id', 1, transactional_id=topic, transaction_timeout_ms=60_000)
        ids = {'transactional_id': topic, 'producer_id': ids['producer_id'], 'producer_epoch': ids['producer_epoch']}
        cluster.request('add_partitions_to_txn', 1, **{f'v3_and_below_{key}': value for key, value in ids.items()},
                        v3_and_below_topics=[{'name': topic, 'partitions': [0]}])
        batch = kafka.record_batch([b'v'], ids['producer_id'], ids['producer_epoch'], 0, int(time.time() * 1000), 0x10, b'k')
        cluster.request('produce', 7, transactional_id=topic, acks=-1, timeout_ms=4000,
                        topic_data=[{'name': topic, 'partition_data': [{'index': 0, 'records': batch}]}])
        if not stays_open:
            cluster.request('end_txn', 1, committed=True, **ids)

    def test_quiet_and_offline_partitions_do_not_stop_checkpoints(self):
        cluster = self.enterContext(TieredCluster(['jackdaw.remote.storage.snapshot.interval.ms=100']))
        cluster.topic('frozen', remote_log_copy_disable='true', local_retention_ms=-2)
        cluster.topic('offline', replicas=[3])
        cluster.topic('quiet', replicas=[1, 2])
        cluster.topic('unreplicated', replicas=[1, 3], min_insync_replicas=2)
        for topic in 'frozen', 'offline', 'quiet':
            self.commit(cluster, topic)

        def restored():
            if not list(cluster.root().glob('metadata/*.checkpoint')):
                return None
            plan = restore(cluster.store)
            return plan['checkpoint_time'] and (end_offsets(plan, 'quiet'), [row['topic'] for row in plan['incomplete_topics']])
        wait_for(restored, ([2], ['frozen']))
        killed_at_ms = time.time() * 1000
        cluster.brokers[3].kill()
        cluster.request('produce', 7, transactional_id=None, acks=1, timeout_ms=4000, topic_data=[
            {'name': 'unreplicated', 'partition_data': [{'index': 0, 'records': kafka.record_batch([b'v'])}]}])

        def commit_and_restore():   # a degraded checkpoint is used once it is much newer than the exact one
            self.commit(cluster, 'quiet')
            (end,), incomplete = restored()
            return end > 2, incomplete
        wait_for(commit_and_restore, (True, ['frozen', 'offline', 'unreplicated']))
        for path in cluster.root().glob('metadata/*.checkpoint'):   # a shorter outage degrades no checkpoint
            with contextlib.suppress(FileNotFoundError):
                if any(fields(sample)[IS_MISSING] for cut in payloads(path) for sample in cut[2]):
                    self.assertGreater(int(path.stem.rsplit('-', 1)[1]), killed_at_ms + 900)

    def test_an_unreadable_log_or_a_failed_directory_does_not_stop_checkpoints(self):
        cluster = TieredCluster(['jackdaw.remote.storage.snapshot.interval.ms=100'])
        broker, directories = cluster.brokers[3], [cluster.folder / name for name in 'ab']
        broker.arguments += ['--override', f'log.dirs={directories[0]},{directories[1]}',
                             '--override', f'metadata.log.dir={cluster.folder}/metadata']
        self.enterContext(cluster)
        cluster.topic('single', replicas=[3])
        cluster.topic('quiet', replicas=[1, 2])
        self.commit(cluster, 'single')
        wait_for(lambda: list(cluster.root().glob('metadata/*.checkpoint')) and
                 end_offsets(restore(cluster.store), 'single'), [2])
        broker.stop()
        unreadable, = cluster.folder.glob('?/single-0/partition.metadata')
        unreadable.unlink()
        unreadable.mkdir()
        broker.start()
        broker.said('Failed to open log')

        def commit_and_count(suffix, since):
            self.commit(cluster, 'quiet')
            return sum(int(path.stem.rsplit('-', 1)[1]) > since * 1000 for path in cluster.root().glob(f'metadata/*.{suffix}'))
        unreadable_at = time.time()
        wait_for(lambda: commit_and_count('checkpoint', unreadable_at) > 0 and
                 restore(cluster.store)['incomplete_topics'], [{'topic': 'single'}])
        plan = restore(cluster.store)
        self.assertEqual((end_offsets(plan, 'single'), plan['transactions_can_be_incomplete']), ([2], True))

        # The log can open again in this leader epoch, so the sample must not count the epoch as earlier.
        def sampled_epochs():
            with contextlib.suppress(FileNotFoundError):
                cut, = payloads(max(cluster.root().glob('metadata/*.checkpoint')))
                return [sum(fields(sample)[LEADER_EPOCH]) // 2 for sample in cut[2] if fields(sample)[IS_MISSING]]
        topic, = cluster.request('metadata', 12, allowed=['LEADER_NOT_AVAILABLE'], allow_auto_topic_creation=False,
                                 topics=[{'name': 'single'}])['topics']
        wait_for(sampled_epochs, [topic['partitions'][0]['leader_epoch']])

        rejected = jackdaw('storage', 'restore', '--from', f'file://{cluster.store}', '--execute')
        self.assertEqual((rejected.returncode, list(cluster.store.glob('restores/*'))), (1, []))
        self.assertRegex(rejected.stderr, '(?s)single-0.*--allow-incomplete-transactions')
        plan = restore(cluster.store, '--execute', '--allow-incomplete-transactions')
        self.assertEqual(plan['incomplete_transaction_partitions'], [{'partition': 'single-0'}])
        self.assertTrue(any(cluster.store.glob(f'restores/{plan["cluster_id"]}*')))
        directory = unreadable.parents[1]
        directory.rename(directory.with_suffix('.failed'))
        directory.touch()
        broker.said('(?s)Data directory failed.*Partition offline')
        failed_at = time.time()
        wait_for(lambda: commit_and_count('checkpoint', failed_at) > 0)

    def test_a_partition_ends_before_a_lost_segment_that_later_transactions_follow(self):
        cluster = self.enterContext(TieredCluster(['jackdaw.remote.storage.snapshot.interval.ms=100']))
        self.folder = cluster.root() / 'metadata'
        cluster.topic('slow', jackdaw_remote_max_local_only_ms=HOUR)
        quiet = cluster.topic('quiet', jackdaw_remote_max_local_only_ms=100).write_tail()
        wait_for(lambda: len(quiet.objects('.log')), 1)
        quiet.configure(jackdaw_remote_max_local_only_ms=-1)
        resources = [{'resource_type': TOPIC, 'resource_name': 'quiet', 'configuration_keys': ['jackdaw.remote.max.local.only.ms']}]
        with cluster.client(quiet.leader()) as leader:
            wait_for(lambda: leader.ask('describe_configs', 3, resources=resources)['results'][0]['configs'][0]['value'], '-1')
        time.sleep(.3)
        quiet.write_tail()
        wait_for(lambda: [sorted(cut[1]) for cut in self.stored()[-1:]], [[0, 20]])
        self.commit(cluster, 'slow', stays_open=True)   # no later checkpoint completes
        quiet.configure(jackdaw_remote_max_local_only_ms=100)
        wait_for(lambda: len(quiet.objects('.log')), 2)
        self.commit(cluster, 'quiet')
        wait_for(lambda: end_offsets(restore(cluster.store, '--latest'), 'quiet'), [22])
        logs, indexes = (sorted(quiet.objects(suffix), key=lambda path: path.name) for suffix in ('.log', '.index'))
        saved = {path: path.read_bytes() for path in (logs[0], indexes[0], indexes[1])}
        logs[0].unlink()
        indexes[0].unlink()
        indexes[1].write_bytes(bytes(len(saved[indexes[1]])))
        self.assertEqual(end_offsets(restore(cluster.store), 'quiet'), [10], 'the log ends before the corrupt index')
        for path, content in saved.items():
            path.write_bytes(content)
        logs[1].unlink()
        plan = restore(cluster.store)
        self.assertEqual((end_offsets(plan, 'quiet'), plan['incomplete_topics'], plan['transactions_can_be_incomplete']),
                         ([10], [{'topic': 'quiet'}], True))

    def test_a_topic_that_is_first_backed_up_later_ends_at_the_checkpoint(self):
        cluster = self.enterContext(TieredCluster(['jackdaw.remote.storage.snapshot.interval.ms=100']))
        self.folder = cluster.root() / 'metadata'
        cluster.topic('slow', jackdaw_remote_max_local_only_ms=HOUR)
        late = cluster.topic('late', remote_storage_enable='false', local_retention_ms=-2)
        self.commit(cluster, 'late')
        wait_for(lambda: [sorted(cut[1]) for cut in self.stored()[-1:]], [[0, 2]])
        self.commit(cluster, 'slow', stays_open=True)   # no later checkpoint completes
        self.commit(cluster, 'late')
        late.configure(jackdaw_remote_backup='all')
        wait_for(lambda: end_offsets(restore(cluster.store, '--latest'), 'late'), [4])
        plan = restore(cluster.store)
        self.assertEqual((end_offsets(plan, 'late'), plan['incomplete_topics']), ([2], []))

    def test_a_stale_checkpoint_is_reported_after_a_restart(self):
        cluster = self.enterContext(TieredCluster(['jackdaw.remote.storage.snapshot.interval.ms=100']))
        cluster.topic('slow', jackdaw_remote_max_local_only_ms=HOUR)
        cluster.topic('payments')
        wait_for(lambda: any(cluster.root().glob('metadata/*.checkpoint')))
        self.commit(cluster, 'slow', stays_open=True)
        self.commit(cluster, 'payments')
        wait_for(lambda: end_offsets(restore(cluster.store, '--latest'), 'payments'), [2])
        for process in cluster.each_process():
            process.kill()
        for path in list(cluster.root().glob('metadata/0*')):
            name, taken_at = path.stem.rsplit('-', 1)
            path.rename(path.with_stem(f'{name}-{int(taken_at) - 2 * HOUR}'))
        for process in cluster.each_process():
            # A partition that is offline for ten intervals is omitted, which would complete a checkpoint.
            process.arguments += ['--override', 'jackdaw.remote.storage.snapshot.interval.ms=1000']
            process.launch()
        cluster.wait_for_all()
        wait_for(lambda: 'slow-0 is not uploaded up to offset' in jackdaw('-b', cluster.servers(), 'cluster', 'explain').stdout)
        self.assertGreater(max(cluster.metric(node, AGE) for node in cluster.http_ports), 7200)
        self.assertTrue(restore(cluster.store)['checkpoint_is_stale'])
        self.assertRegex(cli('storage', 'restore', '--from', f'file://{cluster.store}'), 'Warning: the checkpoint is .*\n.*--latest')


if __name__ == '__main__':
    unittest.main()

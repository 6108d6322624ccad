#!/usr/bin/env python3
"""Transactional producers continue after an import, and after an export and another import."""
import shutil
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from support import api, kafka, migration


class Producer:
    """A transactional producer of partition 0. Its transactional ID is also its topic and its group."""

    def __init__(self, cluster, name, version):
        self.cluster, self.name, self.version = cluster, name, version
        self.id, self.epoch, self.sequence = -1, -1, 0
        self.topic = self.group = name

    def ask(self, role, request, version, **fields):
        def attempt():
            with api.Connection(self.cluster.brokers[0].port) as client:
                if role == 'leader':
                    topic = client.ask('metadata', 9, topics=[{'name': self.topic}])['topics'][0]
                    node = next(p['leader_id'] for p in topic['partitions'] if p['partition_index'] == 0)
                else:
                    key, key_type = (self.group, 0) if role == 'group' else (self.name, 1)
                    node = client.ask('find_coordinator', 3, key=key, key_type=key_type)['node_id']
            with api.Connection(next(b.port for b in self.cluster.brokers if b.id == node)) as client:
                return client.ask(request, version, **fields)
        return api.patiently(attempt)

    def identity(self, prefix=''):
        return {f'{prefix}transactional_id': self.name, f'{prefix}producer_id': self.id, f'{prefix}producer_epoch': self.epoch}

    def create(self):
        with self.cluster.brokers[0].client() as client:
            client.create_topic(self.topic, 1, [('min.insync.replicas', '2')], replicas=2)
        response = self.ask('transaction', 'init_producer_id', 4, transactional_id=self.name, transaction_timeout_ms=900_000)
        self.id, self.epoch = response['producer_id'], response['producer_epoch']
        return self

    def send(self):
        if self.version < 2:
            self.ask('transaction', 'add_partitions_to_txn', 3, v3_and_below_topics=[{'name': self.topic, 'partitions': [0]}],
                     **self.identity('v3_and_below_'))
        batch = kafka.record_batch([b'value'], self.id, self.epoch, self.sequence, int(time.time() * 1000), attributes=0x10)
        self.ask('leader', 'produce', 12 if self.version == 2 else 9, transactional_id=self.name, acks=-1, timeout_ms=30_000,
                 topic_data=[{'name': self.topic, 'partition_data': [{'index': 0, 'records': batch}]}])
        self.sequence += 1

    def add_group(self):
        if self.version < 2:
            self.ask('transaction', 'add_offsets_to_txn', 3, group_id=self.group, **self.identity())

    def send_offset(self, offset):
        topics = [{'name': self.topic, 'partitions': [{'partition_index': 0, 'committed_offset': offset}]}]
        self.ask('group', 'txn_offset_commit', 5 if self.version == 2 else 3, group_id=self.group, topics=topics, **self.identity())

    def end(self, commits=True, loses_response=False):
        response = self.ask('transaction', 'end_txn', 5 if self.version == 2 else 3, committed=commits, **self.identity())
        if self.version == 2 and not loses_response:
            self.id, self.epoch, self.sequence = response['producer_id'], response['producer_epoch'], 0

    def committed_offset(self, topic=None):
        response = self.ask('group', 'offset_fetch', 7, allowed=['UNSTABLE_OFFSET_COMMIT'], group_id=self.group, require_stable=True,
                            topics=[{'name': topic or self.topic, 'partition_indexes': [0]}])
        return 'pending' if api.errors(response) else response['topics'][0]['partitions'][0]['committed_offset']

    def state(self):
        """Whether a transaction is open in the partition, the number of aborted ones, and the group's offset."""
        topics = [{'topic': self.topic, 'partitions': [{'partition': 0, 'fetch_offset': 0, 'partition_max_bytes': 1 << 20}]}]
        read = self.ask('leader', 'fetch', 11, isolation_level=1, topics=topics)['responses'][0]['partitions'][0]
        is_open = read['last_stable_offset'] < read['high_watermark']
        return 'open' if is_open else 'stable', len(read['aborted_transactions'] or ()), self.committed_offset()


class Transactions(unittest.TestCase):
    def expect(self, producer, *state):
        deadline = time.monotonic() + 30
        while producer.state() != state and time.monotonic() < deadline:
            time.sleep(0.02)
        self.assertEqual(producer.state(), state, producer.name)

    def interrupt(self, cluster, prefix):
        """Leaves a producer of each transaction version at each step, and stops the cluster."""
        steps = ('added', 'pending', 'complete', 'prepare-commit', 'prepare-abort')
        producers = [(step, Producer(cluster, f'{prefix}-{step}-{version}', version).create()) for step in steps for version in (1, 2)]
        for step, producer in producers:
            producer.send()
            producer.end()  # the partition now has a coordinator epoch
            producer.send()
            producer.add_group()
            if step != 'added':
                producer.send_offset(5)
            if step == 'complete':
                producer.end(loses_response=True)
                self.expect(producer, 'stable', 0, 5)
        cluster.brokers[1].stop()  # markers now fail with NOT_ENOUGH_REPLICAS
        with ThreadPoolExecutor() as pool:
            for ended in [pool.submit(p.end, step == 'prepare-commit', True) for step, p in producers if step.startswith('prepare')]:
                ended.result()
        cluster.stop()
        return producers

    def resume(self, producers):
        for step, producer in producers:
            aborts = step == 'prepare-abort'
            if step == 'added':
                producer.send_offset(5)
            if step in ('added', 'pending'):
                self.expect(producer, 'open', 0, 'pending')
                producer.send()
            producer.end(not aborts)
            self.expect(producer, 'stable', aborts, -1 if aborts else 5)
            producer.send()
            producer.add_group()
            producer.send_offset(6)
            producer.end()
            self.expect(producer, 'stable', aborts, 6)

    def commit_kafkas_transaction(self, cluster):
        fixture = cluster.alive['transactional']
        producer = Producer(cluster, fixture['open'], 2)
        producer.topic, producer.group = fixture['topic'], 'reporting'
        producer.id, producer.epoch = fixture['open_producer']
        is_open, aborted, offset = producer.state()
        self.assertEqual((is_open, producer.committed_offset('codecs')), ('open', 'pending'))
        producer.end()
        self.expect(producer, 'stable', aborted, offset)
        self.assertEqual(producer.committed_offset('codecs'), 7)

    def export(self, cluster):
        controller = cluster.nodes[0]
        self.assertIn('--save-metadata', controller.storage('export-kafka', '--execute', succeeds=False))
        controller.storage('export-kafka', '--save-metadata', cluster.folder / 'saved')
        cluster.export('--metadata', cluster.folder / 'saved')

    def test_round_trip(self):
        with migration.KafkaCluster('split') as cluster:
            cluster.convert().start()
            self.commit_kafkas_transaction(cluster)
            producers = self.interrupt(cluster, 'first')
            self.export(cluster)
            log = '__cluster_metadata-0'
            for node in cluster.brokers:  # as Kafka would replicate it
                shutil.copytree(cluster.nodes[0].data / 'a' / log, node.data / 'meta' / log, dirs_exist_ok=True)
            cluster.convert().start()
            self.resume(producers)


if __name__ == '__main__':
    unittest.main()

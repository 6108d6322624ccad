"""A topic with one partition. Each operation is applied to the cluster and to the topic's model."""
import dataclasses
import pathlib
import random
import time
from collections.abc import Sequence
from typing import Any

import aged_batches
from support import inventory, kafka
from aged_batches import ProducerState, Record
from aged_model import Model, Transaction
from support.links import TIMEOUT_S, Site, now_ms
from support.waiting import wait_for

DAY_MS = 86_400_000
Entry = tuple[bytes | None, bytes | None]   # key and value


@dataclasses.dataclass
class Producer:
    state: ProducerState
    transactional_id: str | None
    transaction: Transaction | None = None


def config_entries(configs: dict[str, object]) -> dict[str, str]:
    return {name.replace('_', '.'): str(value) for name, value in configs.items()}


def describe_producers(site: Site, topic: str) -> set[ProducerState]:
    """With each producer's last sequence number."""
    response = site.request('describe_producers', 0, topics=[{'name': topic, 'partition_indexes': [0]}])
    return {ProducerState(entry['producer_id'], entry['producer_epoch'], entry['last_sequence'])
            for entry in response['topics'][0]['partitions'][0]['active_producers']}


class Topic:
    """One thread uses a topic at a time. Config keyword arguments have underscores in place of dots."""

    def __init__(self, site: Site, name: str, seed: int, model: Model | None = None) -> None:
        self.site, self.name, self.model = site, name, model or Model()
        self.random = random.Random(f'{seed} {name}')
        self.timestamp = 0   # of the last record or marker
        self.tiered_batches: list[inventory.Batch] = []

    def create(self, replicas: Sequence[int], **configs: object) -> None:
        self.site.request('create_topics', 5, timeout_ms=30_000, topics=[{
            'name': self.name, 'num_partitions': -1, 'replication_factor': -1,
            'assignments': [{'partition_index': 0, 'broker_ids': list(replicas)}],
            'configs': [{'name': name, 'value': value} for name, value in config_entries(configs).items()]}])

    def configure(self, **configs: object) -> None:
        """Returns when every broker has the new values."""
        entries = config_entries(configs)
        self.site.request('incremental_alter_configs', 1, resources=[{
            'resource_type': inventory.TOPIC, 'resource_name': self.name,
            'configs': [{'name': name, 'config_operation': 0, 'value': value} for name, value in entries.items()]}])

        def applied(node: int) -> bool:
            with self.site.connect(node) as connection:
                return entries.items() <= inventory.settings(connection, inventory.TOPIC, self.name).items()
        wait_for(lambda: all(map(applied, self.site.ports)))

    def partition(self) -> dict[str, Any]:
        return self.site.partitions(self.name)[0]

    def reassign(self, replicas: list[int]) -> None:
        """Returns when all replicas are in sync, and the first is the leader."""
        self.site.request('alter_partition_reassignments', 0, timeout_ms=30_000, topics=[
            {'name': self.name, 'partitions': [{'partition_index': 0, 'replicas': replicas}]}])
        wait_for(lambda: [(found := self.partition())['replica_nodes'], set(found['isr_nodes'])], [replicas, set(replicas)])
        self.site.request('elect_leaders', 2, allowed=['ELECTION_NOT_NEEDED'], election_type=0, timeout_ms=30_000,
                          topic_partitions=[{'topic': self.name, 'partitions': [0]}])
        wait_for(lambda: self.partition()['leader_id'], replicas[0])

    def change_leader(self) -> None:
        partition = self.partition()
        followers = [node for node in partition['replica_nodes'] if node != partition['leader_id']]
        self.reassign([*self.random.sample(followers, len(followers)), partition['leader_id']])

    def producer(self, transactional_id: str | None = None) -> Producer:
        response = self.site.request('init_producer_id', 1, transactional_id=transactional_id, transaction_timeout_ms=DAY_MS)
        return Producer(ProducerState(response['producer_id'], response['producer_epoch'], 0), transactional_id)

    def write(self, entries: Sequence[Entry], producer: Producer | None = None, codec: int = aged_batches.NONE) -> None:
        """Produces one batch. Timestamps increase with each record, so that each identifies one offset."""
        if producer and producer.transactional_id and not producer.transaction:
            self.site.request('add_partitions_to_txn', 3, v3_and_below_transactional_id=producer.transactional_id,
                              v3_and_below_producer_id=producer.state.id, v3_and_below_producer_epoch=producer.state.epoch,
                              v3_and_below_topics=[{'name': self.name, 'partitions': [0]}])
            producer.transaction = Transaction(self.model.end)
        transaction = producer.transaction if producer else None
        base, first_timestamp = self.model.end, max(now_ms(), self.timestamp + 1)
        records = [Record(base + delta, first_timestamp + delta, *entry) for delta, entry in enumerate(entries)]
        batch = aged_batches.encode(0, len(records) - 1, [record._replace(offset=record.offset - base) for record in records],
                                    codec | (kafka.TRANSACTIONAL if transaction else 0),
                                    producer.state if producer else aged_batches.NO_PRODUCER)
        appended_at = self.site.produce(self.name, batch, 0, producer and producer.transactional_id)['base_offset']
        assert appended_at == base, f'{self.name}: a batch was appended at offset {appended_at} instead of {base}'
        if producer:
            producer.state = producer.state._replace(sequence=producer.state.sequence + len(records))
        self.model.append(records, transaction)
        self.timestamp = records[-1].timestamp

    def end_transaction(self, producer: Producer, is_committed: bool) -> None:
        """Returns when the marker is below the high watermark."""
        self.site.request('end_txn', 3, transactional_id=producer.transactional_id, producer_id=producer.state.id,
                          producer_epoch=producer.state.epoch, committed=is_committed)
        self.model.complete(producer.transaction, is_committed)
        producer.transaction = None
        wait_for(lambda: self.site.offset(self.name), self.model.end)
        self.timestamp = max(self.timestamp, now_ms())

    def delete_records(self, before: int) -> None:
        self.site.delete_records(self.name, before)
        self.model.start = before

    def directory(self, node: int) -> pathlib.Path:
        data = dict(zip(self.site.ports, self.site.each_process(), strict=True))[node].data
        return next(path for pattern in ('', '*/') for path in data.glob(f'{pattern}{self.name}-0'))

    def stored_batches(self, node: int | None = None) -> list[inventory.Batch]:
        """From the segment files of a replica, by default the leader, so that no Fetch response is trusted."""
        segments = aged_batches.segments(self.directory(node or self.partition()['leader_id']))
        return self.tiered_batches + [batch for batches in segments.values() for batch in batches]

    def differences(self) -> dict[int, list[tuple[int, int]]]:
        """By replica: the base offset and record count of each data batch that only the model or only the replica has."""
        def difference(node: int) -> list[tuple[int, int]]:
            stored = {batch.base: batch.records_in_it for batch in self.stored_batches(node)
                      if batch.records_in_it and not batch.is_control()}
            unmatched = stored.items() ^ self.model.record_counts().items()
            return sorted(entry for entry in unmatched if entry[0] >= self.model.start)
        return {node: found for node in self.partition()['replica_nodes'] if (found := difference(node))}

    def wait_for_cleaner(self) -> None:
        """The broker rolls an idle segment after segment.ms, so the cleaner reaches the log end offset and then has no work."""
        directories = [self.directory(node) for node in self.partition()['replica_nodes']]
        wait_for(lambda: [aged_batches.cleaner_offset(path) for path in directories], [self.model.end] * len(directories))

    def compact(self) -> None:
        """For a topic whose tombstones do not expire during the test."""
        self.wait_for_cleaner()
        self.model.compact(removes_tombstones=False)
        wait_for(self.differences, {})

    def compact_and_remove_tombstones(self, key: bytes) -> None:
        """One pass sets a tombstone's delete horizon, and a later one removes it. Each update of `key` causes another pass."""
        deadline = time.monotonic() + TIMEOUT_S
        while True:
            self.wait_for_cleaner()
            self.model.compact(removes_tombstones=True)
            if not (differences := self.differences()):
                return
            assert time.monotonic() < deadline, f'{self.name} differs from its model after compaction: {differences}'
            self.write([(key, b'another pass')])

    def move_to_remote_storage(self) -> None:
        """Later records stay local. A compacted topic cannot be tiered, but it keeps its empty batches with another cleanup.policy."""
        batches, directories = self.stored_batches(), [self.directory(node) for node in self.partition()['replica_nodes']]
        self.configure(cleanup_policy='delete')
        self.configure(remote_storage_enable='true', local_retention_ms=1)
        wait_for(lambda: [path for path in directories if any(aged_batches.segments(path).values())], [])
        self.configure(local_retention_ms=DAY_MS)
        self.tiered_batches = batches

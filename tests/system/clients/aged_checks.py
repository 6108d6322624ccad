"""Checks that the history has had its intended effects, and that followers and the mirror have copied the empty batches."""
import itertools
from collections.abc import Iterable, Sequence

import aged_batches
import aged_import
from support import inventory
from aged_cluster import EMPTY_TAILS, AgedCluster
from aged_topic import Topic, describe_producers
from support.inventory import Batch
from support.tiered import EARLIEST_LOCAL


def longest_empty_run(batches: Iterable[Batch]) -> int:
    return max((len(list(run)) for is_empty, run in itertools.groupby(batches, lambda batch: not batch.records_in_it) if is_empty),
               default=0)


def has_empty_run_across_segments(topic: Topic, node: int) -> bool:
    segments = [batches for batches in aged_batches.segments(topic.directory(node)).values() if batches]
    return any(not before[-1].records_in_it and not after[0].records_in_it for before, after in itertools.pairwise(segments))


def epoch_starts(batches: Sequence[Batch]) -> list[Batch]:
    return [next(run) for _, run in itertools.groupby(batches, lambda batch: batch.epoch)]


def check_compaction(cluster: AgedCluster) -> None:
    topic, rounds = cluster.topics['compacted'], cluster.size.rounds
    stored, kept = topic.stored_batches(), set(topic.model.records())
    tombstones = {record for record in topic.model.written if record.value is None and record.key.startswith(b'unique')}
    assert tombstones & kept and tombstones - kept, 'compacted must have both retained and removed tombstones'
    aborted = {bool(batch.records) for batch in topic.model.batches if batch.is_aborted()}
    assert aborted == {True, False}, 'compacted must have aborted transactions with and without records'
    rewritten = {batch.attributes & inventory.COMPRESSION for batch in stored if 0 < batch.records_in_it <= batch.last - batch.base}
    assert rewritten == set(aged_batches.CODECS), f'the cleaner rewrote only batches of the codecs {rewritten}'
    assert sum(not batch.records_in_it for batch in epoch_starts(stored)[1:]) >= rounds - 1, 'too few epochs start with an empty batch'
    assert describe_producers(cluster.nodes, topic.name) and cluster.expired_producer_ids, 'compacted lacks active or expired producers'
    for node in cluster.fixture.nodes:
        node.said(rf'(?s)(Log compacted \(partition=compacted-0 .*?){{{rounds}}}')
        assert has_empty_run_across_segments(topic, node.id), f'no run of empty batches spans segments on node {node.id}'


def check_aging(cluster: AgedCluster) -> None:
    check_compaction(cluster)
    topics = cluster.topics
    for name, topic in topics.items():
        assert cluster.nodes.bounds(name) == (topic.model.start, topic.model.end), f'{name} has other offsets than its model'
    for name, node in itertools.product(('compacted', 'tiered', 'mirrored', 'restored', aged_import.TOPIC), cluster.nodes.ports):
        assert longest_empty_run(topics[name].stored_batches(node)) >= 3, f'{name} has no run of empty batches on node {node}'
    for name, node in itertools.product(EMPTY_TAILS, cluster.nodes.ports):
        stable = [batch for batch in topics[name].stored_batches(node) if batch.base < topics[name].model.end_offset(True)]
        assert longest_empty_run(stable[-10:]) == 10, f'{name} does not end in empty batches on node {node}'
    for name in 'uncompacted', 'tiered':
        start = topics[name].model.start
        assert any(batch.base < start <= batch.last for batch in topics[name].stored_batches()), f'{name} starts between batches'
    local_start = cluster.nodes.request('list_offsets', 8, replica_id=-1, topics=[
        {'name': 'tiered', 'partitions': [{'partition_index': 0, 'timestamp': EARLIEST_LOCAL}]}])['topics'][0]['partitions'][0]['offset']
    assert local_start == topics['tiered'].tiered_batches[-1].last + 1, f'the local log of tiered starts at {local_start}'


def check_follower(cluster: AgedCluster) -> None:
    of_leader, of_follower = cluster.copied_batches
    assert longest_empty_run(of_leader) >= 3, 'the leader had no run of empty batches'
    missing = [batch.base for batch in of_leader if batch not in of_follower]
    assert of_follower == of_leader, f'a new follower has other batches than its leader; it lacks those at {missing}'


def check_mirror(cluster: AgedCluster) -> None:
    """A link that skipped empty batches would lose the producers and leader epochs that have no other batch."""
    name, stored = cluster.source_topic.name, cluster.source_topic.stored_batches()
    producers = describe_producers(cluster.source, name)
    with_records = {batch.producer_id for batch in stored if batch.records_in_it}
    assert any(producer.id not in with_records for producer in producers), 'no producer has only empty batches'
    mirrored = describe_producers(cluster.nodes, name)
    assert mirrored == producers, f'the mirror lacks the producers {producers - mirrored}, and adds {mirrored - producers}'
    starts = epoch_starts(stored)
    assert len(starts) >= cluster.size.rounds and not any(batch.records_in_it for batch in starts[1:]), 'an epoch starts with records'
    for epoch in (batch.epoch for batch in starts):
        ends = [site.end_of_epoch(name, epoch) for site in (cluster.source, cluster.nodes)]
        assert ends[0] == ends[1], f'leader epoch {epoch} ends at {ends[0]} in the source, but at {ends[1]} in the mirror'
    for node in cluster.nodes.ports:
        assert cluster.topics[name].stored_batches(node) == stored, f'the mirror on node {node} has other batches than its source'

"""Gives a compacted topic of the Kafka fixture the empty batches that Kafka's cleaner leaves, before the cluster is imported."""
import struct

import aged_batches
from aged_batches import ProducerState, Record
from aged_model import DataBatch, Model
from support.inventory import CONTROL, TRANSACTIONAL
from support.migration import KafkaCluster

TOPIC = 'latest.state'   # its min.cleanable.dirty.ratio of 1 prevents further compaction


def fixture_model(cluster: KafkaCluster) -> Model:
    """From what a client read from Kafka. The JSON has one character per byte."""
    seen = cluster.seen['records'][f'{TOPIC}-0']
    records = [Record(int(offset), timestamp, key.encode('latin-1'), None if value is None else value.encode('latin-1'))
               for offset, (timestamp, _, key, value, _) in seen['records'].items()]
    batches = [DataBatch(int(base), [record for record in records if int(base) <= record.offset <= last])
               for base, (last, *_) in seen['batches'].items()]
    return Model(end=cluster.seen['offsets'][f'{TOPIC}-0']['end'], batches=batches, written=records)


def append_cleaned_segments(cluster: KafkaCluster) -> Model:
    """Kafka keeps each producer's last batch and the last batch of a pass, even a marker without its record. Unlike Jackdaw, it
    also leaves gaps at the ends of segments."""
    model = fixture_model(cluster)
    base, base_timestamp = model.end, model.written[-1].timestamp + 1000

    def data(first: int, last: int, *deltas: int) -> bytes:
        records = [Record(base + delta, base_timestamp + delta, b'imported-%d' % delta, b'%d' % delta) for delta in deltas]
        model.append(records)
        model.batches[-1].base = base + first
        return aged_batches.encode(base + first, base + last, records)

    def empty(first: int, last: int, attributes: int = 0, producer: ProducerState = aged_batches.NO_PRODUCER) -> bytes:
        return aged_batches.encode(base + first, base + last, [], attributes, producer, base_timestamp + last)

    def commit_marker(delta: int, producer_id: int) -> bytes:
        record = Record(base + delta, base_timestamp + delta, struct.pack('>hh', 0, 1), struct.pack('>hi', 0, 0))
        return aged_batches.encode(record.offset, record.offset, [record], TRANSACTIONAL | CONTROL, ProducerState(producer_id, 0))

    segments = {
        base: data(0, 3, 1, 2) + empty(4, 6, 0, ProducerState(900, 0, 0)),
        base + 10: empty(10, 11, 0, ProducerState(901, 0, 0)) + empty(12, 13, TRANSACTIONAL, ProducerState(902, 0, 0))
        + commit_marker(14, 902) + empty(16, 16, TRANSACTIONAL | CONTROL, ProducerState(903, 0)) + data(18, 19, 18) + empty(20, 22),
        base + 23: data(23, 25, 23, 24, 25)}
    for node in cluster.nodes:
        directory = next(node.data.glob(f'*/{TOPIC}-0'))
        (directory / 'leader-epoch-checkpoint').write_text('0\n1\n0 0\n')
        for offset, content in segments.items():
            (directory / f'{offset:020}.log').write_bytes(content)
    return model

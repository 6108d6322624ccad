"""Writes keyed records to a links.Site, compacts them, and reassigns their partition."""
import struct
import time

from support import kafka
from support.links import keyed_batch
from support.waiting import wait_for

EAGER = ('log.cleaner.backoff.ms=50', 'log.retention.check.interval.ms=50', 'log.initial.task.delay.ms=0')
COMPACTED = {'cleanup_policy': 'compact', 'min_cleanable_dirty_ratio': 0.001, 'segment_ms': 3_600_000}


def put(site, key, value, producer=None):
    batch = bytearray(keyed_batch([(key, value)]))
    if producer:
        site.request('add_partitions_to_txn', 3, v3_and_below_transactional_id=producer.transactional_id,
                     v3_and_below_producer_id=producer.id, v3_and_below_producer_epoch=producer.epoch,
                     v3_and_below_topics=[{'name': 'table', 'partitions': [0]}])
        struct.pack_into('>h', batch, 21, kafka.TRANSACTIONAL)
        sequence = producer.sequences.get(('table', 0), 0)
        producer.sequences['table', 0] = sequence + 1
        struct.pack_into('>qhi', batch, 43, producer.id, producer.epoch, sequence)
    struct.pack_into('>I', batch, 17, kafka.crc32c(bytes(batch[21:])))
    site.produce('table', bytes(batch), 0, producer and producer.transactional_id)


def set_config(site, name, value):
    site.request('incremental_alter_configs', 1, resources=[{'resource_type': 2, 'resource_name': 'table', 'configs': [
        {'name': name, 'config_operation': 0, 'value': str(value)}]}])
    time.sleep(0.1)


def put_into_new_segment(site, key, value):
    set_config(site, 'segment.ms', 1)
    put(site, key, value)
    set_config(site, 'segment.ms', COMPACTED['segment_ms'])


def compact_away(site, offset):
    def has_record():
        put_into_new_segment(site, b'roll', b'')
        return any(batch.base <= offset <= batch.last and list(batch.records()) for batch in site.log('table').batches)
    wait_for(has_record, False)


def table(site):
    return {record.key: record.value for record in site.log('table').committed()}


def reassign(site, replicas):
    site.request('alter_partition_reassignments', 0, timeout_ms=20_000,
                 topics=[{'name': 'table', 'partitions': [{'partition_index': 0, 'replicas': replicas}]}])
    wait_for(lambda: site.partitions('table')[0]['replica_nodes'], replicas)


def is_compacted_away(value, segment):
    try:
        return value not in segment.read_bytes()
    except FileNotFoundError:   # while the cleaner replaces it
        return False

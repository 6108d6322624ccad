"""Writes and reads transactions in a topic that is backed up but not tiered."""
import time

from support import kafka

LOCAL = {'remote_storage_enable': 'false', 'local_retention_ms': -2}


def backed_up(topic):
    """The records of the newest chain; None if an object was deleted meanwhile."""
    indexes = topic.objects('.index')
    try:
        return [record for path in indexes if path.parent == indexes[-1].parent
                for record in kafka.read_batches(path.with_suffix('.log').read_bytes())]
    except FileNotFoundError:
        return None


def write_transaction(topic, name, committed):
    """One record. None leaves the transaction open."""
    cluster = topic.cluster
    ids = cluster.request('init_producer_id', 1, transactional_id=name, transaction_timeout_ms=600_000)
    ids = {'transactional_id': name, 'producer_id': ids['producer_id'], 'producer_epoch': ids['producer_epoch']}
    cluster.request('add_partitions_to_txn', 1, **{f'v3_and_below_{key}': value for key, value in ids.items()},
                    v3_and_below_topics=[{'name': topic.name, 'partitions': [0]}])
    batch = kafka.record_batch([name.encode()], ids['producer_id'], ids['producer_epoch'], 0, int(time.time() * 1000), 0x10)
    cluster.request('produce', 7, transactional_id=name, acks=-1, timeout_ms=4000,
                    topic_data=[{'name': topic.name, 'partition_data': [{'index': 0, 'records': batch}]}])
    if committed is not None:
        cluster.request('end_txn', 1, committed=committed, **ids)
    return ids


def fetch_committed(topic):
    response = topic.cluster.request('fetch', 4, replica_id=-1, max_bytes=1 << 20, isolation_level=1, topics=[
        {'topic': topic.name, 'partitions': [{'partition': 0, 'fetch_offset': 0, 'partition_max_bytes': 1 << 20}]}])
    return response['responses'][0]['partitions'][0]

"""Transactional producers that have used up nearly all of their 32767 epochs, on either broker.

Jackdaw takes the ends of empty transactions, each of which gives the next epoch, thousands at a time. Kafka, which takes them one by one,
finds the producers in its topic __transaction_state when that moves to another broker and back.
"""
import struct
import time

import codec
from support import kafka

LAST_EPOCH = 32_766   # that a producer may have: one more is for markers
STATES = '__transaction_state'
WINDOW = 1000


def epoch_of(transactional_id):
    """By the seed, with which the id ends: some producers are at their last epoch."""
    return LAST_EPOCH - int(transactional_id.rpartition('-')[2]) % 4


def by_ends(server, transactional_id, epoch):
    """Returns the producer's id and epoch."""
    init = {'transactional_id': transactional_id, 'transaction_timeout_ms': 600_000, 'producer_id': -1, 'producer_epoch': -1}
    producer_id = server.ask('init_producer_id', 5, init)['producer_id']
    header = codec.request_header('end_txn', 5, 1, 'compatibility')
    before, after = codec.request_body('end_txn', 5, {'transactional_id': transactional_id, 'producer_id': producer_id,
                                                      'producer_epoch': 0x1234, 'committed': False}).split(b'\x12\x34')
    size = struct.pack('>i', len(header) + len(before) + 2 + len(after))
    for first in range(0, epoch - 1, WINDOW):
        ends = range(first, min(first + WINDOW, epoch - 1))
        server.socket.sendall(b''.join([size + header + before + struct.pack('>h', end) + after for end in ends]))
        for _ in ends:
            server.receive()
    found = server.ask('init_producer_id', 5, init)   # so that it is as if nothing had been before
    assert (found['producer_id'], found['producer_epoch']) == (producer_id, epoch), found
    return producer_id, epoch


def state_record(transactional_id, producer_id, epoch):
    """TransactionLogKey and TransactionLogValue, version 0, of an id in the state Empty."""
    name = transactional_id.encode()
    now = int(time.time() * 1000)
    return (struct.pack('>hh', 0, len(name)) + name,
            struct.pack('>hqhibiqq', 0, producer_id, epoch, 600_000, 0, -1, now, -1))


def by_records(scenario, transactional_ids):
    """Returns {transactional id: (producer id, epoch)}."""
    found = {name: (3_000_000_000 + int(time.time()) * 1000 + i, epoch_of(name)) for i, name in enumerate(transactional_ids)}
    server = scenario.server
    for name, (producer_id, epoch) in found.items():
        key, value = state_record(name, producer_id, epoch)
        body = codec.request_body('produce', 9, {'transactional_id': None, 'acks': -1, 'timeout_ms': 5000, 'topic_data': [
            {'name': STATES, 'partition_data': [{'index': 0, 'records': kafka.record_batch([value], key=key)}]}]})
        server.correlation_id += 1
        frame = codec.request_header('produce', 9, server.correlation_id, '__admin_client') + body   # who may write to internal topics
        server.socket.sendall(struct.pack('>i', len(frame)) + frame)
        _, data = server.receive()
        row = codec.answer('produce', 9, data)['responses'][0]['partition_responses'][0]
        assert row['error_code'] == 0, row
    for node in 2, 1:
        move(scenario, node)
    for name in transactional_ids:
        scenario.do('describe_transactions', transactional_ids=[name])   # once they are loaded
    return found


def move(scenario, node):
    """Kafka's one partition of STATES to this broker."""
    scenario.do('alter_partition_reassignments', timeout_ms=5000, topics=[
        {'name': STATES, 'partitions': [{'partition_index': 0, 'replicas': [node]}]}])
    end = time.monotonic() + 60
    while True:
        rows = scenario.ask('metadata', 12, {'topics': [{'name': STATES}], 'allow_auto_topic_creation': False})['topics'][0]['partitions']
        if len(rows) == 1 and rows[0]['leader_id'] == node and rows[0]['replica_nodes'] == [node]:
            return
        assert time.monotonic() < end, f'{STATES} has one partition: {rows}'
        time.sleep(0.1)

"""Produce, Fetch, ListOffsets, OffsetForLeaderEpoch, DeleteRecords and DescribeProducers."""
import functools

import steps
from batches import (CONTROL, DELETE_HORIZON, GZIP, LZ4, SNAPPY, TIMESTAMP_TYPE, TRANSACTIONAL, ZSTD, batch, old_message, record)
from question import about

THERE = {'name': '$there', 'topic_id': '$there_id'}
FRESH = {'name': '$topic', 'topic_id': '$topic_id'}
UNKNOWN = {'name': '$topic', 'topic_id': '$unknown_id'}
EARLIEST, LATEST = -2, -1


# ---- Produce
produce = about('produce')


def written(records, topic=None, partition=0, acks=-1, **more):
    rows = [{'index': partition, 'records': records}]
    return {'acks': acks, 'timeout_ms': 5000, 'topic_data': [{**(topic or THERE), 'partition_data': rows}], **more}


def numbered(**numbers):
    """Records of a producer that the scenario knows."""
    return lambda s: batch(**{name: s[value[1:]] if isinstance(value, str) else value for name, value in numbers.items()})


produce('records as they should be', **written(batch()))
produce('an unknown topic', **written(batch(), UNKNOWN))
produce('an empty topic name', until=12, **written(batch(), {'name': ''}))
produce('an illegal topic name', until=12, **written(batch(), {'name': 'no/topic'}))
produce('a topic name of 250 characters', until=12, **written(batch(), {'name': 'x' * 250}))
produce('a topic that brokers keep for themselves', until=12, **written(batch(), {'name': '__consumer_offsets'}))
produce('a topic id of zeros', since=13, **written(batch(), {}))
produce('an unknown partition', **written(batch(), partition=2))
produce('partition -1', **written(batch(), partition=-1))
produce('no topics', acks=-1, timeout_ms=5000)
produce('a topic without partitions', acks=-1, timeout_ms=5000, topic_data=[THERE])
produce('a topic twice', acks=-1, timeout_ms=5000, topic_data=[{**THERE, 'partition_data': [{'index': 0, 'records': batch()}]}] * 2)
produce('a partition twice', acks=-1, timeout_ms=5000, topic_data=[{**THERE, 'partition_data': [{'index': 0, 'records': batch()}] * 2}])
produce('a partition that is there and one that isn\'t', acks=-1, timeout_ms=5000, topic_data=[
    {**THERE, 'partition_data': [{'index': 0, 'records': batch()}, {'index': 7, 'records': batch()}]}])
produce('acks of 2', **written(batch(), acks=2))
produce('acks of -2', **written(batch(), acks=-2))
produce('acks of 0', answered=False, **written(batch(), acks=0))
produce('acks of 0 to an unknown partition', answered=False, **written(batch(), partition=9, acks=0))
produce('a negative timeout', **{**written(batch()), 'timeout_ms': -1})
produce('null records', **written(None))
produce('no bytes of records', **written(b''))
produce('a batch without records', **written(batch([], last=0)))
produce('a batch that is cut off', **written(batch()[:-3]))
produce('half a batch header', **written(batch()[:30]))
produce('trailing bytes after the batch', **written(batch() + b'xxx'))
produce('two batches for one partition', **written(batch() * 2))
produce('a wrong checksum', **written(batch(crc=1)))
produce('a batch length of -1', **written(batch(length=-1)))
produce('a batch length of 2 GiB', **written(batch(length=0x7fff_ffff)))
produce('a batch length that is too short', **written(batch(length=50)))
produce('magic 0', **written(old_message(0)))
produce('magic 1', **written(old_message(1)))
produce('magic 3', **written(batch(magic=3)))
produce('magic -1', **written(batch(magic=-1)))
produce('a base offset of 5', **written(batch(base=5)))
produce('a last offset that says more records than there are', **written(batch(last=3)))
produce('a count that says more records than there are', **written(batch(count=3)))
produce('a negative count of records', **written(batch(count=-1, last=0)))
produce('offsets of records that aren\'t in order', **written(batch([record(1), record(0)])))
produce('a record that is longer than its batch', **written(batch([record(size=100)])))
produce('a record with a negative count of headers', **written(batch([record(headers=-1)])))
produce('a control batch', **written(batch(attributes=CONTROL)))
produce('a batch with a delete horizon', **written(batch(attributes=DELETE_HORIZON)))
produce('a batch that claims the time of the append', **written(batch(attributes=TIMESTAMP_TYPE)))
produce('a batch that claims the time of the append, where the topic sets it', steps.append_time_topic,
        **written(batch(attributes=TIMESTAMP_TYPE), FRESH))
produce('no timestamp', **written(batch(at_ms=-1)))
produce('timestamp -2', **written(batch(at_ms=-2)))
produce('the greatest timestamp there is', **written(batch(at_ms=(1 << 63) - 1)))
produce('an unknown attribute of a batch', **written(batch(attributes=0x100)))
produce('an unknown attribute of a record', **written(batch([record(attributes=7)])))
produce('bytes behind the last record', **written(batch(record() + b'more', 1)))
produce('an unknown compression', **written(batch(attributes=5)))
produce('gzip as it should be', **written(batch(attributes=GZIP)))
for codec, name in (GZIP, 'gzip'), (SNAPPY, 'snappy'), (LZ4, 'lz4'), (ZSTD, 'zstd'):
    produce(f'{name} data that is corrupt', **written(batch(b'no compressed data', 1, attributes=codec)))
produce('a batch above max.message.bytes', steps.small_batches_topic, **written(batch([record(value=b'x' * 200)]), FRESH))
produce('a record without a key for a compacted topic', steps.compacted_topic, **written(batch(), FRESH))
produce('a record from two hours ahead', **written(batch(age_ms=-7_200_000)))
produce('a record older than message.timestamp.before.max.ms', steps.late_records_topic, **written(batch(age_ms=60_000), FRESH))
idempotent = functools.partial(numbered, producer_id='$producer_id', epoch=1)
produce('a sequence number that leaves some out', steps.idempotent, **written(idempotent(sequence=7), FRESH))
produce('a sequence number from before', steps.idempotent, **written(idempotent(sequence=1), FRESH))
produce('the last batch again', steps.idempotent, **written(
    numbered(records=[record(0), record(1), record(2)], producer_id='$producer_id', epoch=1, sequence=0), FRESH))
produce('an epoch from before', steps.idempotent, **written(numbered(producer_id='$producer_id', epoch=0, sequence=3), FRESH))
produce('a new epoch that doesn\'t begin at sequence 0', steps.idempotent,
        **written(numbered(producer_id='$producer_id', epoch=2, sequence=3), FRESH))
produce('an unknown producer id that doesn\'t begin at sequence 0', steps.topic,
        **written(batch(producer_id=987654, epoch=0, sequence=5), FRESH))
produce('a producer id without a sequence number', **written(batch(producer_id=987654, epoch=0)))
produce('a producer id without an epoch', **written(batch(producer_id=987654, sequence=0)))
produce('batches of two producers for one partition', **written(
    batch(producer_id=987651, epoch=0, sequence=0) + batch(producer_id=987652, epoch=0, sequence=0)))
LEDGER = {'name': '$ledger', 'topic_id': '$ledger_id'}
transactional = functools.partial(numbered, attributes=TRANSACTIONAL, sequence=0, producer_id='$producer_id', epoch='$producer_epoch')
produce('a transactional batch without a transactional id', steps.transaction, **written(transactional(), LEDGER))
produce('a transactional batch of an unknown transactional id', **written(
    batch(attributes=TRANSACTIONAL, producer_id=987653, epoch=0, sequence=0), LEDGER, transactional_id='$transaction'))
produce('a transactional batch for a partition outside of the transaction', steps.transaction, until=11,
        **written(transactional(), LEDGER, 1, transactional_id='$transaction'))
produce('a transactional batch outside of any transaction', steps.committed, until=11,
        **written(transactional(), LEDGER, transactional_id='$transaction'))
produce('a transactional batch of the epoch before the end of a transaction', steps.committed_anew,
        **written(transactional(), LEDGER, transactional_id='$transaction'))
produce('a transactional batch of a fenced producer', steps.fenced, **written(transactional(), LEDGER, transactional_id='$transaction'))
produce('a transactional batch for a partition that a new transaction may have', steps.producer, since=12,
        **written(transactional(), LEDGER, transactional_id='$transaction'))
produce('a transactional batch for an unknown partition', steps.producer, since=12,
        **written(transactional(), LEDGER, 9, transactional_id='$transaction'))
produce('a transactional batch of another transactional id\'s producer', steps.other_transaction, steps.producer,
        **written(transactional(), LEDGER, transactional_id='$transaction_2'))
produce('a transactional batch of an epoch that is to come', steps.transaction,
        **written(transactional(epoch=99), LEDGER, transactional_id='$transaction'))
produce('a transactional batch with acks of 1', steps.transaction,
        **written(transactional(), LEDGER, acks=1, transactional_id='$transaction'))
produce('a batch that isn\'t transactional with a transactional id', steps.transaction, **written(batch(), transactional_id='$transaction'))
produce('an empty transactional id', **written(batch(), transactional_id=''))


# ---- Fetch
fetch = about('fetch')


def read(topic=None, partition=0, offset=3, **more):
    row = {'partition': partition, 'fetch_offset': offset, 'partition_max_bytes': 1 << 20}
    row |= {name: more.pop(name) for name in ('current_leader_epoch', 'last_fetched_epoch', 'partition_max_bytes') if name in more}
    names = {'topic': (topic or THERE).get('name', ''), 'topic_id': (topic or THERE).get('topic_id', bytes(16))}
    return {'max_wait_ms': 0, 'min_bytes': 0, 'topics': [{**names, 'partitions': [row]}], **more}


NO_SESSION = {'session_id': 0, 'session_epoch': -1}
fetch('a valid request', **read())
fetch('an unknown topic', **read(UNKNOWN))
fetch('an empty topic name', until=12, **read({}))
fetch('a topic id of zeros', since=13, **read({}))
fetch('an unknown partition', **read(partition=2))
fetch('partition -1', **read(partition=-1))
fetch('no topics', max_wait_ms=0, min_bytes=0)
fetch('a topic without partitions', max_wait_ms=0, topics=[{'topic': '$there', 'topic_id': '$there_id', 'partitions': []}])
fetch('no topics, in a new session', since=7, max_wait_ms=0, min_bytes=0, session_epoch=0)
fetch('a topic twice', **{**read(), 'topics': read()['topics'] * 2})
fetch('an offset behind the end', **read(offset=1 << 40))
fetch('an offset before the beginning', **read(offset=0))
fetch('offset -1', **read(offset=-1))
fetch('a leader epoch that nobody has reached', since=9, **read(current_leader_epoch=99))
fetch('leader epoch -2', since=9, **read(current_leader_epoch=-2))
fetch('a last fetched epoch that nobody has reached', since=12, **read(last_fetched_epoch=99))
fetch('0 bytes of a partition', **read(partition_max_bytes=0))
fetch('a partition limit of -1 bytes', **read(partition_max_bytes=-1))
fetch('a response limit of -1 bytes', **read(max_bytes=-1))
fetch('a minimum of -1 bytes', **{**read(), 'min_bytes': -1})
fetch('a negative wait', **{**read(), 'max_wait_ms': -1})
fetch('an unknown isolation level', **read(isolation_level=7))
fetch('an unknown session', since=7, **read(session_id=12345, session_epoch=1))
fetch('an unknown session with epoch 0', since=7, **read(session_id=12345, session_epoch=0))
fetch('a session epoch without a session', since=7, **read(session_id=0, session_epoch=5))
fetch('a session epoch of -2', since=7, **read(session_id=0, session_epoch=-2))
fetch('to forget what isn\'t in the session', since=7, **read(session_epoch=0, forgotten_topics_data=[
    {'topic': '$topic', 'topic_id': '$unknown_id', 'partitions': [5]}]))


def session(s, version=12):
    s['session'] = s.do('fetch', version, **{**read(), 'session_epoch': 0})['session_id']


def session_by_id(s):
    session(s, 13)


fetch('a session with the wrong epoch', session, since=7, until=12, **read(session_id='$session', session_epoch=9))
fetch('a session with the wrong epoch, by topic ids', session_by_id, since=13, **read(session_id='$session', session_epoch=9))
fetch('an unknown partition, in a session', session, since=7, until=12, **read(partition=8, session_id='$session', session_epoch=1))
fetch('an unknown topic, in a session', session_by_id, since=13, **read(UNKNOWN, session_id='$session', session_epoch=1))
fetch('topic ids in a session that began with names', session, since=13, **read(session_id='$session', session_epoch=1))
fetch('names in a session that began with topic ids', session_by_id, since=7, until=12, **read(session_id='$session', session_epoch=1))
fetch('as a replica that isn\'t there', until=14, **read(replica_id=77))
fetch('as a replica that isn\'t there, with its epoch', since=15, **read(replica_state={'replica_id': 77, 'replica_epoch': 1}))
fetch('as a debugging consumer (replica -2)', until=14, **read(replica_id=-2))
fetch('a cluster id that isn\'t this one\'s', since=12, **read(cluster_id='another'))


# ---- ListOffsets
offsets = about('list_offsets')


def wanted(timestamp=LATEST, topic='$there', partition=0, epoch=-1, **more):
    row = {'partition_index': partition, 'timestamp': timestamp, 'current_leader_epoch': epoch}
    return {'replica_id': -1, 'topics': [{'name': topic, 'partitions': [row]}], 'timeout_ms': 5000, **more}


offsets('a valid request', **wanted())
offsets('an unknown topic', **wanted(topic='$topic'))
offsets('an empty topic name', **wanted(topic=''))
offsets('an unknown partition', **wanted(partition=2))
offsets('partition -1', **wanted(partition=-1))
offsets('no topics', replica_id=-1)
offsets('a partition twice', **{**wanted(), 'topics': [{'name': '$there', 'partitions': wanted()['topics'][0]['partitions'] * 2}]})
offsets('a topic twice', **{**wanted(), 'topics': wanted()['topics'] * 2})
offsets('time 0', **wanted(0))
offsets('a topic without partitions', replica_id=-1, topics=[{'name': '$there', 'partitions': []}])
offsets('a time that is to come', **wanted(1 << 50))
SPECIAL = ((-3, 'greatest timestamp'), (-4, 'earliest local'), (-5, 'latest tiered'), (-6, 'earliest to be uploaded'), (-7, 'none'))
for special, meaning in SPECIAL:
    offsets(f'timestamp {special} ({meaning})', **wanted(special))
offsets('a leader epoch that nobody has reached', since=4, **wanted(epoch=99))
offsets('leader epoch -2', since=4, **wanted(epoch=-2))
offsets('an unknown isolation level', since=2, **wanted(isolation_level=7))
offsets('as a replica that isn\'t there', **{**wanted(), 'replica_id': 77})
offsets('as a debugging consumer (replica -2)', **{**wanted(), 'replica_id': -2})
offsets('a negative timeout', since=10, **{**wanted(), 'timeout_ms': -1})


# ---- OffsetForLeaderEpoch
epochs = about('offset_for_leader_epoch')


def ended(epoch=0, topic='$there', partition=0, current=-1, **more):
    row = {'partition': partition, 'current_leader_epoch': current, 'leader_epoch': epoch}
    return {'replica_id': -1, 'topics': [{'topic': topic, 'partitions': [row]}], **more}


epochs('a valid request', **ended())
epochs('an unknown topic', **ended(topic='$topic'))
epochs('an unknown partition', **ended(partition=2))
epochs('partition -1', **ended(partition=-1))
epochs('no topics', replica_id=-1)
epochs('an epoch that nobody has reached', **ended(99))
epochs('epoch -1', **ended(-1))
epochs('epoch -2', **ended(-2))
epochs('a current epoch that nobody has reached', **ended(current=99))
epochs('as a replica that isn\'t there', since=3, **{**ended(), 'replica_id': 77})


# ---- DeleteRecords
delete = about('delete_records')


def deleted(offset=2, topic='$there', partition=0, **more):
    return {'timeout_ms': 5000, 'topics': [{'name': topic, 'partitions': [{'partition_index': partition, 'offset': offset}]}], **more}


delete('what is gone already', **deleted())
delete('an unknown topic', **deleted(topic='$topic'))
delete('an illegal topic name', **deleted(topic='no/topic'))
delete('an unknown partition', **deleted(partition=2))
delete('partition -1', **deleted(partition=-1))
delete('an offset behind the end', **deleted(1 << 40))
delete('offset -2', **deleted(-2))
delete('offset -1 (the end)', steps.topic, **deleted(-1, '$topic'))
delete('of a topic that is only compacted', steps.compacted_topic, **deleted(0, '$topic'))
delete('a topic that brokers keep for themselves', **deleted(0, '__consumer_offsets'))
delete('no topics', timeout_ms=5000)
delete('a negative timeout', **{**deleted(), 'timeout_ms': -1})
delete('a partition twice', **{**deleted(), 'topics': [{'name': '$there', 'partitions': [{'partition_index': 0, 'offset': 2}] * 2}]})


# ---- DescribeProducers
producers = about('describe_producers')
producers('an unknown topic', topics=[{'name': '$topic', 'partition_indexes': [0]}])
producers('an illegal topic name', topics=[{'name': 'no/topic', 'partition_indexes': [0]}])
producers('an empty topic name', topics=[{'name': '', 'partition_indexes': [0]}])
producers('an unknown partition', topics=[{'name': '$there', 'partition_indexes': [0, 2]}])
producers('partition -1', topics=[{'name': '$there', 'partition_indexes': [-1]}])
producers('a partition twice', topics=[{'name': '$there', 'partition_indexes': [0, 0]}])
producers('no partitions', topics=[{'name': '$there', 'partition_indexes': []}])

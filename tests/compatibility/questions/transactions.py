"""Producers' ids and transactions."""
import steps
from question import about

PRODUCER = {'producer_id': '$producer_id', 'producer_epoch': '$producer_epoch'}
WRONG = (('an unknown transactional id', (), {'producer_id': 12345, 'producer_epoch': 0}),
         ('another producer id', (steps.producer,), {**PRODUCER, 'producer_id': 12345}),
         ('producer id -1', (steps.producer,), {**PRODUCER, 'producer_id': -1}),
         ('an epoch that is to come', (steps.producer,), {**PRODUCER, 'producer_epoch': 99}),
         ('epoch -1', (steps.producer,), {**PRODUCER, 'producer_epoch': -1}),
         ('a fenced producer', (steps.fenced,), PRODUCER),
         ('null as the transactional id', (), {'transactional_id': None, 'producer_id': 12345, 'producer_epoch': 0}),
         ('an empty transactional id', (), {'transactional_id': '', 'producer_id': 12345, 'producer_epoch': 0}))

# ---- InitProducerId
init = about('init_producer_id')


def initial(transaction='$transaction', timeout_ms=60_000, **more):
    return {'transactional_id': transaction, 'transaction_timeout_ms': timeout_ms, **more}


init('an empty transactional id', **initial(''))
init('no transactional id', **initial(None, 0))
init('no transactional id, but a negative timeout', **initial(None, -1))
init('a timeout of 0', **initial(timeout_ms=0))
init('a timeout of -1', **initial(timeout_ms=-1))
init('a timeout above transaction.max.timeout.ms', **initial(timeout_ms=900_001))
init('a producer id without an epoch', since=3, **initial(producer_id=12345))
init('an epoch without a producer id', since=3, **initial(producer_epoch=3))
init('an unknown transactional id with a producer id', since=3, **initial(producer_id=12345, producer_epoch=0))
init('another producer id', steps.producer, since=3, **initial(producer_id=12345, producer_epoch=0))
init('an epoch that is to come', steps.producer, since=3, **initial(producer_id='$producer_id', producer_epoch=99))
init('a fenced producer', steps.fenced, since=3, **initial(**PRODUCER))
init('the epoch that the producer has', steps.producer, since=3, **initial(**PRODUCER))
init('the epoch that the producer has, in a transaction', steps.transaction, since=3, **initial(**PRODUCER))
init('the epoch before its last one, which it may not have heard of', steps.asked_again, since=3, **initial(**PRODUCER))
init('the epoch before the end of a transaction', steps.committed_anew, since=3, **initial(**PRODUCER))
init('a transactional id of 300 characters', **initial('x' * 300))
init('in a transaction', steps.transaction, **initial())
init('no transactional id, but a producer id', since=3, **initial(None, 0, producer_id=12345, producer_epoch=0))

# ---- AddPartitionsToTxn
add = about('add_partitions_to_txn')


def added(topic='$ledger', partition=0, transactional_id='$transaction', producer_id='$producer_id', producer_epoch='$producer_epoch',
          **more):
    """In the form of clients until version 3, and in that of brokers from 4 on."""
    topics = [{'name': topic, 'partitions': [partition]}]
    old = {'transactional_id': transactional_id, 'producer_id': producer_id, 'producer_epoch': producer_epoch, 'topics': topics}
    return {'transactions': [{**old, **more}], **{f'v3_and_below_{name}': value for name, value in old.items()}}


for name, before, values in WRONG:
    add(name, *before, **added(**values))
    add(f'{name}, to verify', *before, since=4, **added(**values, verify_only=True))
add('an unknown topic', steps.producer, **added('$topic'))
add('an unknown partition', steps.producer, **added(partition=2))
add('a partition that is there already', steps.transaction, **added())
both = [{'name': '$ledger', 'partitions': [0, 7]}]
add('a partition that is there and one that isn\'t', steps.producer, v3_and_below_transactional_id='$transaction',
    v3_and_below_producer_id='$producer_id', v3_and_below_producer_epoch='$producer_epoch', v3_and_below_topics=both,
    transactions=[{'transactional_id': '$transaction', **PRODUCER, 'topics': both}])
add('a transactional id twice', steps.producer, since=4, transactions=added()['transactions'] * 2)
add('the epoch before the end of a transaction', steps.committed_anew, **added())
add('a topic that brokers keep for themselves', steps.producer, **added('__consumer_offsets'))
add('no topics', steps.producer, v3_and_below_transactional_id='$transaction', v3_and_below_producer_id='$producer_id',
    v3_and_below_producer_epoch='$producer_epoch', transactions=[{'transactional_id': '$transaction', **PRODUCER}])
add('no transactions', since=4)
add('to verify a partition outside of the transaction', steps.transaction, since=4, **added(partition=1, verify_only=True))
add('to verify outside of any transaction', steps.committed, since=4, **added(verify_only=True))
add('to verify a partition of the transaction', steps.transaction, since=4, **added(verify_only=True))

# ---- AddOffsetsToTxn
add_group = about('add_offsets_to_txn')
for name, before, values in WRONG:
    add_group(name, *before, **{'transactional_id': '$transaction', 'group_id': '$group', **values})
add_group('an empty group id', steps.producer, transactional_id='$transaction', group_id='', **PRODUCER)
add_group('an unknown group', steps.producer, transactional_id='$transaction', group_id='$group', **PRODUCER)

# ---- EndTxn
end = about('end_txn')


def ended(committed=True, **more):
    return {'transactional_id': '$transaction', 'committed': committed, **PRODUCER, **more}


for name, before, values in WRONG:
    end(name, *before, **ended(**values))
end('to commit what never began', steps.producer, **ended())
end('to abort what never began', steps.producer, **ended(False))
end('to commit what was committed', steps.committed, **ended())
end('to abort what was committed', steps.committed, **ended(False))
end('to commit what was aborted', steps.aborted, **ended())
end('to abort what was aborted', steps.aborted, **ended(False))
end('to commit again with the epoch before', steps.committed_anew, **ended())
end('to abort with the epoch before what was committed', steps.committed_anew, **ended(False))
end('the epoch before its last one', steps.asked_again, **ended())
end('a fenced producer in a transaction', steps.transaction, lambda s: s.do('init_producer_id', 4, **initial()), **ended())

# ---- TxnOffsetCommit
commit = about('txn_offset_commit')


def committed(topic='$there', partition=0, offset=3, metadata='', **more):
    row = {'partition_index': partition, 'committed_offset': offset, 'committed_metadata': metadata}
    return {'transactional_id': '$transaction', 'group_id': '$group',
            'topics': [{'name': topic, 'topic_id': '$there_id', 'partitions': [row]}],
            **PRODUCER, **more}


def group_in_transaction(s):
    steps.producer(s)
    s.do('add_offsets_to_txn', 3, transactional_id='$transaction', group_id='$group', **PRODUCER)


def member_in_transaction(s):
    steps.member(s)
    group_in_transaction(s)


def consumer_in_transaction(s):
    steps.consumer(s)
    group_in_transaction(s)


for name, before, values in WRONG:
    commit(name, *before, **committed(**values))
commit('as it should be', group_in_transaction, **committed())
commit('an empty group id', group_in_transaction, **committed(group_id=''))
commit('an unknown topic', group_in_transaction, **committed('$topic'))
commit('an unknown partition', group_in_transaction, **committed(partition=2))
commit('metadata of 4097 characters', group_in_transaction, **committed(metadata='x' * 4097))
commit('offset -1', group_in_transaction, **committed(offset=-1))
commit('the epoch before the end of a transaction', steps.committed_anew, **committed())
commit('null as metadata', group_in_transaction, **committed(metadata=None))
commit('no topics', group_in_transaction, **{**committed(), 'topics': []})
commit('a group that isn\'t in the transaction', steps.transaction, **committed())
commit('an unknown group with a generation', group_in_transaction, since=3, **committed(
    member_id='nobody', generation_id_or_member_epoch=3))
commit('an unknown member', member_in_transaction, since=3, **committed(member_id='nobody', generation_id_or_member_epoch='$generation'))
commit('a generation that is to come', member_in_transaction, since=3, **committed(member_id='$member', generation_id_or_member_epoch=9))
commit('an unknown instance id', member_in_transaction, since=3, **committed(
    member_id='$member', generation_id_or_member_epoch='$generation', group_instance_id='unknown'))
commit('without a member id, in a group that has members', member_in_transaction, **committed())
commit('an unknown member of the consumer protocol', consumer_in_transaction, since=3, **committed(
    member_id='nobody', generation_id_or_member_epoch=1))
commit('an epoch that is to come', consumer_in_transaction, since=3, **committed(member_id='$member', generation_id_or_member_epoch=99))
commit('without a member id, in a group of the consumer protocol', consumer_in_transaction, **committed())

# ---- WriteTxnMarkers
mark = about('write_txn_markers')


def marked(topic='$ledger', partition=0, producer_id=765432, epoch=0, **more):
    return {'markers': [{'producer_id': producer_id, 'producer_epoch': epoch, 'topics': [{'name': topic, 'partition_indexes': [partition]}],
                         'transaction_result': False, **more}]}


mark('an unknown topic', **marked('$topic'))
mark('an unknown partition', **marked(partition=2))
mark('an unknown producer id', **marked())
mark('a producer id of -1', **marked(producer_id=-1))
mark('an epoch of -1', **marked(epoch=-1))
mark('an open transaction with a stale epoch', steps.transaction, **marked(producer_id='$producer_id', epoch=-1))
mark('two topics, one of them unknown', markers=[{'producer_id': 765431, 'producer_epoch': 0, 'topics': [
    {'name': '$ledger', 'partition_indexes': [0]}, {'name': '$topic', 'partition_indexes': [0]}]}])
mark('no markers', markers=[])
mark('a marker of no partitions', markers=[{'producer_id': 765432, 'topics': []}])
mark('a coordinator epoch of -1', steps.topic, **marked('$topic', coordinator_epoch=-1))

# ---- DescribeTransactions, ListTransactions
describe = about('describe_transactions')
describe('an unknown transactional id', transactional_ids=['$transaction'])
describe('an empty transactional id', transactional_ids=[''])
describe('null as a transactional id', transactional_ids=[None])
describe('no transactional ids', transactional_ids=[])
describe('a transactional id twice', steps.producer, transactional_ids=['$transaction', '$transaction'])
describe('a transactional id that is there and one that isn\'t', steps.producer, transactional_ids=['$transaction', '$group'])

listing = about('list_transactions')
listing('an unknown state', state_filters=['Tired'])
listing('an empty state', state_filters=[''])
listing('producer id -1', producer_id_filters=[-1])
listing('a duration of -5 ms', since=1, duration_filter=-5)
listing('a pattern that can\'t be read', since=2, transactional_id_pattern='(')
listing('an empty pattern', since=2, transactional_id_pattern='')

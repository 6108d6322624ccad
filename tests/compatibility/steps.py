"""What there is before a question is asked: functions of its scenario, the same for every broker."""
import base64
import pathlib
import struct
import sys
import time
import uuid

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / 'system'))

from support import kafka  # noqa: E402

THERE, LEDGER = 'there', 'ledger'   # two topics that all questions share; transactions are in the second only
SESSION_MS = 60_000


def subscription(*topics):
    return struct.pack('>h', 0) + kafka.array([kafka.string(topic) for topic in topics]) + struct.pack('>i', -1)


def drawn_id():
    """As Kafka writes a uuid."""
    return base64.urlsafe_b64encode(uuid.uuid4().bytes).decode().rstrip('=')


PROTOCOLS = [{'name': 'range', 'metadata': subscription(THERE)}]
OTHER_PROTOCOLS = [{'name': 'another', 'metadata': subscription(THERE)}]
JOIN = {'session_timeout_ms': SESSION_MS, 'rebalance_timeout_ms': SESSION_MS, 'protocol_type': 'consumer', 'protocols': PROTOCOLS}


def create_topic(s, name, partitions=2, **configs):
    """Returns its id, once every partition has a leader."""
    rows = [{'name': key.replace('_', '.'), 'value': value} for key, value in configs.items()]
    s.do('create_topics', topics=[{'name': name, 'num_partitions': partitions, 'replication_factor': 1, 'configs': rows}])
    rows = [{'partition_index': partition, 'timestamp': -1} for partition in range(partitions)]
    s.do('list_offsets', replica_id=-1, topics=[{'name': name, 'partitions': rows}])
    return s.do('metadata', 12, topics=[{'name': name}], allow_auto_topic_creation=False)['topics'][0]['topic_id']


def shared(s):
    """Made once for each broker, before the first question. Returns what scenarios know of it."""
    found = {}
    for topic in THERE, LEDGER:
        name = f'{topic}-{s["name"]}'
        found |= {topic: name, f'{topic}_id': create_topic(s, name, retention_ms='-1')}
    s.do('produce', 9, acks=-1, timeout_ms=5000, topic_data=[{'name': found[THERE], 'partition_data': [
        {'index': 0, 'records': kafka.record_batch([b'value'] * 5)}]}])
    s.do('delete_records', timeout_ms=5000, topics=[{'name': found[THERE], 'partitions': [{'partition_index': 0, 'offset': 2}]}])
    for kind in 0, 1:   # Kafka makes the topics of its coordinators now
        s.do('find_coordinator', 3, key='any', key_type=kind)
    s.do('metadata', 12, topics=[{'name': '__consumer_offsets'}], allow_auto_topic_creation=True)   # Jackdaw does when it is named
    s['group'], s['there'] = '', found[THERE]   # a group without a name is one, too
    commit(s)
    metadata = s.do('metadata', 12, topics=[])
    return found | {'node': metadata['controller_id'], 'cluster': metadata['cluster_id']}


def topic(s):
    s['topic_id'] = create_topic(s, s['topic'])


def small_batches_topic(s):
    s['topic_id'] = create_topic(s, s['topic'], max_message_bytes='100')


def compacted_topic(s):
    s['topic_id'] = create_topic(s, s['topic'], cleanup_policy='compact')


def append_time_topic(s):
    s['topic_id'] = create_topic(s, s['topic'], message_timestamp_type='LogAppendTime')


def late_records_topic(s):
    s['topic_id'] = create_topic(s, s['topic'], message_timestamp_before_max_ms='1000')


# ---- groups of the classic protocol

def joining(s):
    """The only member has joined; the group waits for its assignment."""
    member = s.do('join_group', 5, group_id='$group', member_id='', expect=['MEMBER_ID_REQUIRED'], **JOIN)['member_id']
    s['member'] = member
    s['generation'] = s.do('join_group', 5, group_id='$group', member_id=member, **JOIN)['generation_id']


def sync(s, **more):
    s.do('sync_group', 3, group_id='$group', generation_id='$generation', member_id='$member',
         assignments=[{'member_id': '$member', 'assignment': b''}], **more)


def member(s):
    """A stable group of one."""
    joining(s)
    sync(s)


def static_member(s):
    """The same, of a member with an instance id."""
    found = s.do('join_group', 5, group_id='$group', member_id='', group_instance_id='instance', **JOIN)
    s['member'], s['generation'] = found['member_id'], found['generation_id']
    sync(s, group_instance_id='instance')


def rebalance(s):
    """A second member joins a group; the first doesn't know it yet."""
    member(s)
    second = s.do('join_group', 5, group_id='$group', member_id='', expect=['MEMBER_ID_REQUIRED'], **JOIN)['member_id']
    s.send_aside('join_group', 5, group_id='$group', member_id=second, **JOIN)
    s.until('REBALANCE_IN_PROGRESS', 'heartbeat', 3, group_id='$group', generation_id='$generation', member_id='$member')


def commit(s):
    """Offsets of a group that never had members."""
    s.do('offset_commit', 9, group_id='$group', topics=[{'name': '$there', 'partitions': [{'partition_index': 0, 'committed_offset': 3}]}])


def empty_group(s):
    """Its last member has left."""
    member(s)
    s.do('leave_group', 3, group_id='$group', members=[{'member_id': '$member'}])


# ---- groups of the consumer protocol (KIP-848)

def consumer(s, **more):
    """A group of one member that reads what is there."""
    s['member'] = drawn_id()
    heartbeat = {'group_id': '$group', 'member_id': '$member', 'member_epoch': 0, 'rebalance_timeout_ms': SESSION_MS,
                 'subscribed_topic_names': ['$there'], 'topic_partitions': []}
    s['epoch'] = s.do('consumer_group_heartbeat', **heartbeat, **more)['member_epoch']


def consumer_of_more(s):
    """Its member reads another topic, too, and has the next epoch; `epoch` is the one before."""
    consumer(s)
    alive = {'group_id': '$group', 'member_id': '$member', 'member_epoch': '$epoch'}
    news = {'rebalance_timeout_ms': SESSION_MS, 'subscribed_topic_names': ['$there', '$ledger'], 'topic_partitions': []}
    while s.do('consumer_group_heartbeat', **alive, **news)['member_epoch'] == s['epoch']:
        news = {}
        time.sleep(0.05)   # Kafka makes no new assignment within a second of the last one


def away_consumer(s):
    """A member with an instance id that means to come back."""
    static_consumer(s)
    s.do('consumer_group_heartbeat', group_id='$group', member_id='$member', member_epoch=-2, instance_id='instance')


def static_consumer(s):
    consumer(s, instance_id='instance')


def empty_consumer_group(s):
    consumer(s)
    s.do('consumer_group_heartbeat', group_id='$group', member_id='$member', member_epoch=-1)


# ---- transactions

def producer(s):
    """A transactional producer that has begun nothing."""
    found = s.do('init_producer_id', 4, transactional_id='$transaction', transaction_timeout_ms=60_000)
    s['producer_id'], s['producer_epoch'] = found['producer_id'], found['producer_epoch']


def transaction(s):
    """One that is open, with a partition of the ledger."""
    producer(s)
    s.do('add_partitions_to_txn', 3, v3_and_below_transactional_id='$transaction', v3_and_below_producer_id='$producer_id',
         v3_and_below_producer_epoch='$producer_epoch', v3_and_below_topics=[{'name': '$ledger', 'partitions': [0]}])


def end(s, committed):
    s.do('end_txn', 3, transactional_id='$transaction', producer_id='$producer_id', producer_epoch='$producer_epoch', committed=committed)


def committed(s):
    """One that was committed."""
    transaction(s)
    end(s, True)


def other_transaction(s):
    """A second transactional id, with a transaction of its own."""
    mine = s['transaction']
    s['transaction'] = s['transaction_2'] = f'{mine}-2'
    transaction(s)
    s['transaction'], s['producer_id_2'], s['producer_epoch_2'] = mine, s['producer_id'], s['producer_epoch']


def committed_anew(s):
    """The same by version 5, which gives the producer another epoch; `producer_epoch` is the one before."""
    transaction(s)
    s.do('end_txn', 5, transactional_id='$transaction', producer_id='$producer_id', producer_epoch='$producer_epoch', committed=True)


def asked_again(s):
    """A producer that got its next epoch, and hasn't heard of it: `producer_epoch` is the one before."""
    producer(s)
    s.do('init_producer_id', 4, transactional_id='$transaction', transaction_timeout_ms=60_000, producer_id='$producer_id',
         producer_epoch='$producer_epoch')


def offsets_in_transaction(s):
    """A group with an offset that a transaction holds, and one of before."""
    commit(s)
    producer(s)
    claim = {'transactional_id': '$transaction', 'producer_id': '$producer_id', 'producer_epoch': '$producer_epoch', 'group_id': '$group'}
    s.do('add_offsets_to_txn', 3, **claim)
    s.do('txn_offset_commit', 3, **claim, topics=[{'name': '$there', 'partitions': [{'partition_index': 0, 'committed_offset': 4}]}])


def aborted(s):
    transaction(s)
    end(s, False)


def fenced(s):
    """A second producer has taken the transactional id over; `producer_epoch` is the first one's."""
    producer(s)
    s.do('init_producer_id', 4, transactional_id='$transaction', transaction_timeout_ms=60_000)


def idempotent(s):
    """A producer without transactions that has written records 0 to 2."""
    s['producer_id'] = s.do('init_producer_id', 4, transactional_id=None, transaction_timeout_ms=0)['producer_id']
    topic(s)
    s.do('produce', 9, acks=-1, timeout_ms=5000, topic_data=[{'name': '$topic', 'partition_data': [
        {'index': 0, 'records': kafka.record_batch([b'value'] * 3, s['producer_id'], 1, 0)}]}])

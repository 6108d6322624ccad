"""Topics, their partitions and where these are."""
import steps
from question import about

# ---- Metadata
show = about('metadata')
NOT_MADE = {'allow_auto_topic_creation': False}
show('an unknown topic', since=4, topics=[{'name': '$topic'}], **NOT_MADE)
show('an unknown topic with auto-creation', topics=[{'name': '$topic'}])
show('an illegal topic name', topics=[{'name': 'no/topic'}])
show('an illegal topic name that isn\'t made', since=4, topics=[{'name': 'no/topic'}], **NOT_MADE)
show('an empty topic name', topics=[{'name': ''}])
show('the name "."', topics=[{'name': '.'}])
show('a topic name of 250 characters', topics=[{'name': 'x' * 250}])
show('a topic twice', topics=[{'name': '$there'}] * 2)
show('null as a topic name', topics=[{'name': None}])
show('an unknown topic id', since=10, topics=[{'name': None, 'topic_id': '$unknown_id'}])
show('an unknown topic id with a name', since=10, topics=[{'name': '$there', 'topic_id': '$unknown_id'}])
show('a topic id', since=10, topics=[{'name': None, 'topic_id': '$there_id'}])
show('no topics', since=1, topics=[])
show('null as topics', until=0, topics=None)

# ---- DescribeTopicPartitions
partitions = about('describe_topic_partitions')
partitions('an unknown topic', topics=[{'name': '$topic'}])
partitions('an illegal topic name', topics=[{'name': 'no/topic'}])
partitions('an empty topic name', topics=[{'name': ''}])
partitions('a topic twice', topics=[{'name': '$there'}] * 2)
partitions('a limit of 0', topics=[{'name': '$there'}], response_partition_limit=0)
partitions('a limit of -1', topics=[{'name': '$there'}], response_partition_limit=-1)
partitions('a cursor at an unknown topic', topics=[{'name': '$there'}], cursor={'topic_name': 'a', 'partition_index': 0})
partitions('a cursor behind the last partition', topics=[{'name': '$there'}], cursor={'topic_name': '$there', 'partition_index': 9})
partitions('a cursor at partition -1', topics=[{'name': '$there'}], cursor={'topic_name': '$there', 'partition_index': -1})
partitions('a cursor behind all topics', topics=[{'name': '$there'}], cursor={'topic_name': 'zzz', 'partition_index': 0})

# ---- CreateTopics
create = about('create_topics')


def made(name='$topic', count=1, replicas=1, assigned=(), configs=(), **more):
    """`assigned` are (partition, brokers), `configs` are (name, value)."""
    return {'topics': [{'name': name, 'num_partitions': count, 'replication_factor': replicas,
                        'assignments': [{'partition_index': index, 'broker_ids': brokers} for index, brokers in assigned],
                        'configs': [{'name': key, 'value': value} for key, value in configs]}], 'timeout_ms': 10_000, **more}


def by_hand(*assigned, **more):
    return made(count=-1, replicas=-1, assigned=assigned, **more)


create('a topic that is there', **made('$there'))
create('a topic that is there, to validate', **made('$there'), validate_only=True)
create('an empty name', **made(''))
create('null as the name', **made(None))
create('the name "."', **made('.'))
create('the name ".."', **made('..'))
create('a name with a slash', **made('no/topic'))
create('a name with a space', **made('no topic'))
create('a name of 250 characters', **made('x' * 250))
create('a name that differs from another in "." and "_" only', lambda s: steps.create_topic(s, s['name'] + '.a'),
       **made(lambda s: s['name'] + '_a'))
create('0 partitions', **made(count=0))
create('-2 partitions', **made(count=-2))
create('the default count of partitions', **made(count=-1))
create('0 replicas', **made(replicas=0))
create('-2 replicas', **made(replicas=-2))
create('more replicas than brokers', **made(replicas=3))
create('the default count of replicas', **made(replicas=-1))
create('10,001 partitions', **made(count=10_001), validate_only=True)
create('more partitions than an int16 holds', **made(count=100_000), validate_only=True)
create('a legal name of 249 characters', **made(lambda s: s['topic'].ljust(249, 'x')), validate_only=True)
create('a topic twice', topics=made()['topics'] * 2, timeout_ms=10_000)
create('no topics', timeout_ms=10_000)
create('a topic that can be made and one that can\'t', topics=made()['topics'] + made('')['topics'], timeout_ms=10_000)
create('an assignment to an unknown broker', **by_hand((0, [77])))
create('an assignment to broker -1', **by_hand((0, [-1])))
create('an assignment to nobody', **by_hand((0, [])))
create('an assignment to a broker twice', **by_hand((0, ['$node', '$node'])))
create('an assignment that leaves a partition out', **by_hand((0, ['$node']), (2, ['$node'])))
create('an assignment that doesn\'t begin at partition 0', **by_hand((1, ['$node'])))
create('an assignment of partition -1', **by_hand((-1, ['$node'])))
create('an assignment of a partition twice', **by_hand((0, ['$node']), (0, ['$node'])))
create('an assignment with different counts of replicas', **by_hand((0, ['$node']), (1, ['$node', 77])))
create('an assignment and a count of partitions', **made(count=1, replicas=-1, assigned=[(0, ['$node'])]))
create('an assignment and a count of replicas', **made(count=-1, replicas=1, assigned=[(0, ['$node'])]))
WRONG_CONFIGS = (
    ('an unknown config', 'no.such.config', '1'), ('a config that is no number', 'retention.ms', 'long'),
    ('a config of null', 'retention.ms', None),
    ('an empty config name', '', '1'), ('an empty value', 'retention.ms', ''), ('a config that is too small', 'segment.bytes', '1'),
    ('a config with an unknown choice', 'cleanup.policy', 'burn'), ('an empty cleanup policy', 'cleanup.policy', ''),
    ('an unknown compression', 'compression.type', 'paper'), ('a flag that is neither true nor false', 'preallocate', 'maybe'),
    ('replicas in sync of 0', 'min.insync.replicas', '0'), ('a ratio above 1', 'min.cleanable.dirty.ratio', '1.5'),
    ('a compression level that is too high', 'compression.gzip.level', '99'), ('throttled replicas that can\'t be read',
                                                                           'leader.replication.throttled.replicas', 'a:b:c'),
    ('remote storage, which the cluster doesn\'t have', 'remote.storage.enable', 'true'),
    ('a local retention above the retention', 'local.retention.ms', '99999999999'))
for name, key, value in WRONG_CONFIGS:
    create(name, **made(configs=[(key, value)]))
create('a config twice', **made(configs=[('retention.ms', '1000'), ('retention.ms', '2000')]))
create('a compaction lag whose end is before its begin', **made(configs=[('min.compaction.lag.ms', '9'), ('max.compaction.lag.ms', '5')]))
create('a topic that brokers keep for themselves', **made('__consumer_offsets'))
create('a negative timeout', **{**made(), 'timeout_ms': -1})
create('a timeout of 0', **{**made(), 'timeout_ms': 0})

# ---- DeleteTopics
delete = about('delete_topics')


def deleted(*names, timeout_ms=10_000):
    return {'topics': [{'name': name, 'topic_id': bytes(16)} for name in names], 'topic_names': names, 'timeout_ms': timeout_ms}


delete('an unknown topic', **deleted('$topic'))
delete('an empty name', **deleted(''))
delete('an illegal name', **deleted('no/topic'))
delete('no topics', **deleted())
delete('a topic twice', steps.topic, **deleted('$topic', '$topic'))
delete('an unknown topic twice', **deleted('$topic', '$topic'))
delete('a topic that is there and one that isn\'t', steps.topic, **deleted('$topic', '$topic_2'))
delete('a negative timeout', steps.topic, **deleted('$topic', timeout_ms=-1))
delete('an unknown topic id', since=6, topics=[{'name': None, 'topic_id': '$unknown_id'}], timeout_ms=10_000)
delete('a name and an id', since=6, topics=[{'name': '$there', 'topic_id': '$there_id'}], timeout_ms=10_000)
delete('neither name nor id', since=6, topics=[{'name': None}], timeout_ms=10_000)
delete('a topic by name and by id', steps.topic, since=6, timeout_ms=10_000,
       topics=[{'name': '$topic'}, {'name': None, 'topic_id': '$topic_id'}])

# ---- CreatePartitions
grow = about('create_partitions')


def grown(count=3, name='$topic', assigned=None, **more):
    rows = None if assigned is None else [{'broker_ids': brokers} for brokers in assigned]
    return {'topics': [{'name': name, 'count': count, 'assignments': rows}], 'timeout_ms': 10_000, **more}


grow('an unknown topic', **grown())
grow('an empty name', **grown(name=''))
grow('as many as there are', steps.topic, **grown(2))
grow('fewer than there are', steps.topic, **grown(1))
grow('0', steps.topic, **grown(0))
grow('-1', steps.topic, **grown(-1))
grow('no topics', timeout_ms=10_000)
grow('a topic twice', steps.topic, topics=grown()['topics'] * 2, timeout_ms=10_000)
grow('an assignment for fewer partitions', steps.topic, **grown(4, assigned=[['$node']]))
grow('an assignment for more partitions', steps.topic, **grown(3, assigned=[['$node'], ['$node']]))
grow('an empty assignment', steps.topic, **grown(3, assigned=[]))
grow('an assignment to an unknown broker', steps.topic, **grown(3, assigned=[[77]]))
grow('an assignment to nobody', steps.topic, **grown(3, assigned=[[]]))
grow('an assignment to a broker twice', steps.topic, **grown(3, assigned=[['$node', '$node']]))
grow('20,000 partitions', steps.topic, **grown(20_000), validate_only=True)
grow('a negative timeout', steps.topic, **{**grown(), 'timeout_ms': -1})
grow('an unknown topic, to validate', **grown(), validate_only=True)

# ---- ElectLeaders
elect = about('elect_leaders')


def elected(topic='$there', partition=0, kind=0, **more):
    return {'election_type': kind, 'topic_partitions': [{'topic': topic, 'partitions': [partition]}], 'timeout_ms': 10_000, **more}


elect('where the preferred one leads', **elected())
elect('an unknown topic', **elected('$topic'))
elect('an illegal topic name', **elected('no/topic'))
elect('an unknown partition', **elected(partition=2))
elect('partition -1', **elected(partition=-1))
elect('no partitions', topic_partitions=[], timeout_ms=10_000)
elect('all partitions', topic_partitions=None, timeout_ms=10_000)
elect('an unclean one where a leader is', since=1, **elected(kind=1))
elect('an unknown kind', since=1, **elected(kind=2))
elect('kind -1', since=1, **elected(kind=-1))
elect('a negative timeout', **{**elected(), 'timeout_ms': -1})
elect('a partition twice', topic_partitions=[{'topic': '$there', 'partitions': [0, 0]}], timeout_ms=10_000)

# ---- AlterPartitionReassignments, ListPartitionReassignments
move = about('alter_partition_reassignments')


def moved(replicas, topic='$there', partition=0, **more):
    return {'topics': [{'name': topic, 'partitions': [{'partition_index': partition, 'replicas': replicas}]}], 'timeout_ms': 10_000, **more}


move('to where it is', **moved(['$node']))
move('to an unknown broker', **moved([77]))
move('to broker -1', **moved([-1]))
move('to nobody', **moved([]))
move('to a broker twice', **moved(['$node', '$node']))
move('to more brokers, though the count may not change', since=1, **moved(['$node', 77]), allow_replication_factor_change=False)
move('to cancel what isn\'t moving', **moved(None))
move('an unknown topic', **moved(['$node'], '$topic'))
move('an illegal topic name', **moved(['$node'], 'no/topic'))
move('an unknown partition', **moved(['$node'], partition=2))
move('partition -1', **moved(['$node'], partition=-1))
move('no topics', timeout_ms=10_000)
move('to cancel an unknown partition', **moved(None, partition=2))
move('a negative timeout', **{**moved(['$node']), 'timeout_ms': -1})
move('a partition twice', timeout_ms=10_000, topics=[{'name': '$there', 'partitions': [{'partition_index': 0, 'replicas': ['$node']}] * 2}])
move('a topic twice', timeout_ms=10_000, topics=moved(['$node'])['topics'] * 2)

moves = about('list_partition_reassignments')
moves('an unknown topic', timeout_ms=10_000, topics=[{'name': '$topic', 'partition_indexes': [0]}])
moves('an unknown partition', timeout_ms=10_000, topics=[{'name': '$there', 'partition_indexes': [2]}])
moves('partition -1', timeout_ms=10_000, topics=[{'name': '$there', 'partition_indexes': [-1]}])
moves('no topics', timeout_ms=10_000, topics=[])

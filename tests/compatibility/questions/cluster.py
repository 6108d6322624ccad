"""What is about the cluster as a whole, its nodes and its clients."""
import uuid

from question import about

NOT_MINE = b'another director'

# ---- ApiVersions
versions = about('api_versions')
versions('an empty software name', since=3, client_software_name='', client_software_version='1')
versions('a software name with a space', since=3, client_software_name='my client', client_software_version='1')
versions('an empty software version', since=3, client_software_name='client', client_software_version='')
versions('a software version that ends with a dot', since=3, client_software_name='client', client_software_version='1.')

# ---- DescribeCluster
cluster = about('describe_cluster')
cluster('the controllers, of a broker', since=1, endpoint_type=2)
cluster('an unknown kind of endpoint', since=1, endpoint_type=3)
cluster('kind of endpoint 0', since=1, endpoint_type=0)
cluster('kind of endpoint -1', since=1, endpoint_type=-1)

# ---- DescribeQuorum
quorum = about('describe_quorum')


def replicated(topic, partition=0):
    return {'topics': [{'topic_name': topic, 'partitions': [{'partition_index': partition}]}]}


quorum('an unknown topic', **replicated('$topic'))
quorum('a topic that isn\'t the metadata', **replicated('$there'))
quorum('an unknown partition', **replicated('__cluster_metadata', 1))
quorum('partition -1', **replicated('__cluster_metadata', -1))
quorum('a partition that is there and one that isn\'t', topics=[
    {'topic_name': '__cluster_metadata', 'partitions': [{'partition_index': 0}, {'partition_index': 1}]}])
quorum('no topics', topics=[])
quorum('a topic without partitions', topics=[{'topic_name': '__cluster_metadata', 'partitions': []}])
quorum('a topic twice', topics=replicated('__cluster_metadata')['topics'] * 2)

# ---- AddRaftVoter, RemoveRaftVoter
add = about('add_raft_voter')


def voter(number=77, directory=NOT_MINE, listeners=(('CONTROLLER', 'localhost', 9),), **more):
    return {'cluster_id': '$cluster', 'timeout_ms': 100, 'voter_id': number, 'voter_directory_id': directory,
            'listeners': [{'name': name, 'host': host, 'port': port} for name, host, port in listeners], **more}


add('a voter of another cluster', **voter(cluster_id='another'))
add('a voter that is there', **voter('$node'))
add('voter -1', **voter(-1))
add('a directory of zeros', **voter(directory=bytes(16)))
add('no listeners', **voter(listeners=()))
add('no controller listener', **voter(listeners=[('ANOTHER', 'localhost', 9)]))

remove = about('remove_raft_voter')
remove('a voter of another cluster', cluster_id='another', voter_id=77, voter_directory_id=NOT_MINE)
remove('an unknown voter', cluster_id='$cluster', voter_id=77, voter_directory_id=NOT_MINE)
remove('a voter with another directory', cluster_id='$cluster', voter_id='$node', voter_directory_id=NOT_MINE)
remove('voter -1', cluster_id='$cluster', voter_id=-1, voter_directory_id=NOT_MINE)
remove('a directory of zeros', cluster_id='$cluster', voter_id='$node', voter_directory_id=bytes(16))

# ---- UnregisterBroker
leave = about('unregister_broker')
leave('an unknown broker', broker_id=77)
leave('broker -1', broker_id=-1)

# ---- UpdateFeatures
update = about('update_features')
UPGRADE, SAFE_DOWNGRADE, UNSAFE_DOWNGRADE = 1, 2, 3


def level(feature, number, how=UPGRADE, **more):
    row = {'feature': feature, 'max_version_level': number, 'upgrade_type': how, 'allow_downgrade': how != UPGRADE}
    return {'feature_updates': [row], 'timeout_ms': 10_000, **more}


update('an unknown feature', **level('no.such.feature', 1))
update('an empty name', **level('', 1))
update('a level above the highest', **level('group.version', 99))
update('a negative level', **level('group.version', -1))
update('a negative level, as a downgrade', **level('group.version', -1, SAFE_DOWNGRADE))
update('a lower level, as an upgrade', **level('transaction.version', 1))
update('the same level', **level('group.version', 1))
update('the same level, as a downgrade', **level('group.version', 1, SAFE_DOWNGRADE))
update('metadata.version 1', **level('metadata.version', 1))
update('metadata.version 1, as a downgrade', **level('metadata.version', 1, SAFE_DOWNGRADE))
update('metadata.version 99', **level('metadata.version', 99))
update('kraft.version 99', **level('kraft.version', 99))
update('kraft.version 0', **level('kraft.version', 0, UNSAFE_DOWNGRADE))
update('an unknown kind of change', since=1, **level('group.version', 1, 9))
update('a change of kind 0', since=1, **level('group.version', 1, 0))
update('a feature twice', feature_updates=level('group.version', 1)['feature_updates'] * 2, timeout_ms=10_000)
update('no features', timeout_ms=10_000)
update('an unknown feature, to validate', since=1, **level('no.such.feature', 1), validate_only=True)
update('a feature that is there and one that isn\'t', timeout_ms=10_000,
       feature_updates=level('group.version', 1)['feature_updates'] + level('no.such.feature', 1)['feature_updates'])

# ---- AlterReplicaLogDirs, DescribeLogDirs
place = about('alter_replica_log_dirs')


def placed(path, topic='$there', partition=0):
    return {'dirs': [{'path': path, 'topics': [{'name': topic, 'partitions': [partition]}]}]}


place('an unknown directory', **placed('/no/such/directory'))
place('a relative path', **placed('directory'))
place('an empty path', **placed(''))
place('an unknown topic and directory', **placed('/no/such/directory', '$topic'))
place('nothing', dirs=[])


def directory(s):
    s['directory'] = s.do('describe_log_dirs', topics=[])['results'][0]['log_dir']


place('to where it is', directory, **placed('$directory'))
place('an unknown topic', directory, **placed('$directory', '$topic'))
place('an unknown partition', directory, **placed('$directory', partition=7))
place('a partition twice', directory, dirs=placed('$directory')['dirs'] * 2)
place('to two places', directory, dirs=placed('$directory')['dirs'] + placed('/no/such/directory')['dirs'])

directories = about('describe_log_dirs')
directories('an unknown topic', topics=[{'topic': '$topic', 'partitions': [0]}])
directories('partition -1', topics=[{'topic': '$there', 'partitions': [-1]}])
directories('no topics', topics=[])

# ---- GetTelemetrySubscriptions, PushTelemetry
subscribe, push = about('get_telemetry_subscriptions'), about('push_telemetry')


def client(s):
    s['client'] = uuid.uuid4().bytes
    s['subscription'] = s.do('get_telemetry_subscriptions', client_instance_id='$client')['subscription_id']


def pushed(**more):
    return {'client_instance_id': '$client', 'subscription_id': '$subscription', 'metrics': b'', **more}


subscribe('a new client', client_instance_id=bytes(16))
subscribe('a client that asks again at once', client, client_instance_id='$client')
push('a client id of zeros', **pushed(client_instance_id=bytes(16), subscription_id=0))
push('a client that nobody knows', **pushed(client_instance_id=lambda s: uuid.uuid4().bytes, subscription_id=1))
push('another subscription than the client\'s', client, **pushed(subscription_id=12345))
push('an unknown compression', client, **pushed(compression_type=9))
push('compression -1', client, **pushed(compression_type=-1))
push('metrics that are too large', client, **pushed(metrics=bytes(1_048_577)))
push('a second time at once', client, lambda s: s.ask('push_telemetry', 0, pushed()), **pushed())
push('after the end', client, lambda s: s.ask('push_telemetry', 0, pushed(terminating=True)), **pushed())
push('a second end', client, lambda s: s.ask('push_telemetry', 0, pushed(terminating=True)), **pushed(terminating=True))

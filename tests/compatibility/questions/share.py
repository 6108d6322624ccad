"""Share groups (KIP-932)."""
import kinds
import steps
from question import about

THERE = {'topic_id': '$there_id'}


def member(s):
    """A share group of one member that reads what is there."""
    s['member'] = steps.drawn_id()
    s['epoch'] = s.do('share_group_heartbeat', **joining(member_id='$member'))['member_epoch']


def joining(**more):
    return {'group_id': '$group', 'member_id': 'A-new-member', 'member_epoch': 0, 'subscribed_topic_names': ['$there'], **more}


# ---- ShareGroupHeartbeat
beat = about('share_group_heartbeat')


def alive(**more):
    return {'group_id': '$group', 'member_id': '$member', 'member_epoch': '$epoch', **more}


beat('a new member', **joining())
beat('an empty group id', **joining(group_id=''))
beat('a blank group id', **joining(group_id=' '))
beat('a new member without an id', **joining(member_id=''))
beat('a new member without a subscription', **joining(subscribed_topic_names=None))
beat('a new member of no topics', **joining(subscribed_topic_names=[]))
beat('an empty rack', **joining(rack_id=''))
beat('an unknown topic', **joining(subscribed_topic_names=['$topic']))
beat('epoch -2', **joining(member_epoch=-2))
beat('an unknown group with an epoch', **joining(member_epoch=5))
beat('an unknown group that is left', **joining(member_epoch=-1))
beat('an unknown member', member, **alive(member_id='nobody'))
beat('an unknown member that leaves', member, **alive(member_id='nobody', member_epoch=-1))
beat('an epoch that is to come', member, **alive(member_epoch=99))
beat('epoch 0 of a member that is there', member, **joining(member_id='$member'))
beat('a group of the classic protocol', steps.member, **joining())
beat('a group of the consumer protocol', steps.consumer, **joining())

# ---- ShareGroupDescribe
kinds.described('share', member)

# ---- ShareFetch, ShareAcknowledge
fetch, acknowledge = about('share_fetch'), about('share_acknowledge')


def wanted(topic=None, partition=0, epoch=0, batches=(), **more):
    rows = [{'partition_index': partition, 'acknowledgement_batches': batches}]
    return {'group_id': '$group', 'member_id': '$member', 'share_session_epoch': epoch,
            'topics': [{**(topic or THERE), 'partitions': rows}], **more}


def read(*about_partition, **more):
    return wanted(*about_partition, **{'max_wait_ms': 0, 'min_bytes': 0, 'max_records': 10, 'batch_size': 10, **more})


def batch(first=3, last=3, *kinds):
    return {'first_offset': first, 'last_offset': last, 'acknowledge_types': kinds or (1,)}


def session(s):
    member(s)
    s.do('share_fetch', **read())


fetch('a valid request', member, **read())
fetch('an unknown group', **read(member_id='AAAAAAAAAAAAAAAAAAAAAQ'))
fetch('null as the group id', **read(group_id=None, member_id='AAAAAAAAAAAAAAAAAAAAAQ'))
fetch('null as the member id', **read(member_id=None))
fetch('an unknown member', member, **read(member_id='AAAAAAAAAAAAAAAAAAAAAQ'))
fetch('a malformed member id', member, **read(member_id='nobody'))
fetch('an unknown topic id', member, **read({'topic_id': '$unknown_id'}))
fetch('an unknown partition', member, **read(None, 7))
fetch('partition -1', member, **read(None, -1))
fetch('a session that isn\'t there', member, **read(epoch=3))
fetch('a session with the wrong epoch', session, **read(epoch=9))
fetch('a session epoch of -2', session, **read(epoch=-2))
fetch('no topics, in a new session', member, **{**read(), 'topics': []})
fetch('to acknowledge in the first request', member, **read(batches=[batch()]))
fetch('to acknowledge what wasn\'t given', session, **read(epoch=1, batches=[batch(1_000_000, 1_000_100)]))
fetch('0 records', member, **read(max_records=0))
fetch('-1 records', member, **read(max_records=-1))
fetch('an unknown mode', member, since=2, **read(share_acquire_mode=9))
fetch('a group of the consumer protocol', steps.consumer, **read())

acknowledge('an unknown group', **wanted(member_id='AAAAAAAAAAAAAAAAAAAAAQ', epoch=1, batches=[batch()]))
acknowledge('null as the group id', **wanted(group_id=None, member_id='AAAAAAAAAAAAAAAAAAAAAQ', epoch=1))
acknowledge('null as the member id', **wanted(member_id=None, epoch=1))
acknowledge('without a session', member, **wanted(epoch=1, batches=[batch()]))
acknowledge('with epoch 0', session, **wanted(epoch=0, batches=[batch()]))
acknowledge('a session with the wrong epoch', session, **wanted(epoch=9, batches=[batch()]))
acknowledge('an unknown kind', session, **wanted(epoch=1, batches=[batch(3, 3, 9)]))
acknowledge('no kinds', session, **wanted(epoch=1, batches=[{'first_offset': 3, 'last_offset': 3, 'acknowledge_types': []}]))
acknowledge('more kinds than offsets', session, **wanted(epoch=1, batches=[batch(3, 3, 1, 1, 1)]))
acknowledge('a last offset before the first', session, **wanted(epoch=1, batches=[batch(5, 3)]))
acknowledge('batches that overlap', session, **wanted(epoch=1, batches=[batch(3, 5), batch(4, 6)]))
acknowledge('an unknown topic id', session, **wanted({'topic_id': '$unknown_id'}, epoch=1, batches=[batch()]))
acknowledge('an unknown partition', session, **wanted(None, 7, epoch=1, batches=[batch()]))

# ---- DescribeShareGroupOffsets, AlterShareGroupOffsets, DeleteShareGroupOffsets
offsets, alter, remove = about('describe_share_group_offsets'), about('alter_share_group_offsets'), about('delete_share_group_offsets')


def empty_group(s):
    member(s)
    s.do('share_group_heartbeat', **alive(member_epoch=-1))


def shown(topic='$there', partition=0):
    return {'groups': [{'group_id': '$group', 'topics': [{'topic_name': topic, 'partitions': [partition]}]}]}


def altered(topic='$there', partition=0, offset=3, group='$group'):
    rows = [{'partition_index': partition, 'start_offset': offset}]
    return {'group_id': group, 'topics': [{'topic_name': topic, 'partitions': rows}]}


offsets('an unknown group', **shown())
offsets('an unknown topic', member, **shown('$topic'))
offsets('an unknown partition', member, **shown(partition=7))
offsets('all topics of an unknown group', groups=[{'group_id': '$group', 'topics': None}])
offsets('a group of the consumer protocol', steps.consumer, **shown())
offsets('no groups', groups=[])
alter('an unknown group', **altered())
alter('an empty group id', **altered(group=''))
alter('a group that has members', member, **altered())
alter('an unknown topic', empty_group, **altered('$topic'))
alter('an unknown partition', empty_group, **altered(partition=7))
alter('offset -5', empty_group, **altered(offset=-5))
alter('a group of the consumer protocol', steps.consumer, **altered())
remove('an unknown group', group_id='$group', topics=[{'topic_name': '$there'}])
remove('an empty group id', group_id='', topics=[{'topic_name': '$there'}])
remove('a group that has members', member, group_id='$group', topics=[{'topic_name': '$there'}])
remove('an unknown topic', empty_group, group_id='$group', topics=[{'topic_name': '$topic'}])
remove('a topic that the group never read', empty_group, group_id='$group', topics=[{'topic_name': '$ledger'}])
remove('a group of the consumer protocol', steps.consumer, group_id='$group', topics=[{'topic_name': '$there'}])

kinds.elsewhere('share', member)

"""Streams groups (KIP-1071)."""
import kinds
import steps
from question import about

SUBTOPOLOGY = {'subtopology_id': 'first', 'source_topics': ['$there'], 'source_topic_regex': [], 'state_changelog_topics': [],
               'repartition_sink_topics': [], 'repartition_source_topics': [], 'copartition_groups': []}
NO_TASKS = {'active_tasks': [], 'standby_tasks': [], 'warmup_tasks': []}
beat = about('streams_group_heartbeat')


def topology(epoch=0, **more):
    return {'epoch': epoch, 'subtopologies': [{**SUBTOPOLOGY, **more}]}


def joining(**more):
    return {'group_id': '$group', 'member_id': 'A-new-member', 'member_epoch': 0, 'rebalance_timeout_ms': 60_000, 'process_id': 'process',
            'topology': topology(), **NO_TASKS, **more}


def alive(**more):
    return {'group_id': '$group', 'member_id': '$member', 'member_epoch': '$epoch', **more}


def member(s):
    """A streams group of one member."""
    s['member'] = steps.drawn_id()
    s['epoch'] = s.do('streams_group_heartbeat', **joining(member_id='$member'))['member_epoch']


beat('a new member', **joining())
beat('an empty group id', **joining(group_id=''))
beat('a blank group id', **joining(group_id=' '))
beat('a new member without an id', **joining(member_id=''))
beat('a new member without a topology', **joining(topology=None))
beat('a new member without a rebalance timeout', **joining(rebalance_timeout_ms=-1))
beat('a new member without a process id', **joining(process_id=None))
beat('a new member that has tasks', **joining(active_tasks=[{'subtopology_id': 'first', 'partitions': [0]}]))
beat('a new member that says nothing of tasks', **joining(active_tasks=None))
beat('a topology of nothing', **joining(topology={'epoch': 0, 'subtopologies': []}))
beat('a topology of epoch 5', **joining(topology=topology(5)))
beat('a topology of epoch -1', **joining(topology=topology(-1)))
beat('a subtopology twice', **joining(topology={'epoch': 0, 'subtopologies': [SUBTOPOLOGY] * 2}))
beat('an unknown source topic', **joining(topology=topology(source_topics=['$topic'])))
beat('an illegal source topic', **joining(topology=topology(source_topics=['no/topic'])))
beat('a source pattern', **joining(topology=topology(source_topic_regex=['there.*'])))
beat('a source pattern that can\'t be read', **joining(topology=topology(source_topic_regex=['('])))
beat('an illegal changelog topic', **joining(topology=topology(state_changelog_topics=[{'name': 'no/topic'}])))
beat('copartitioning of unknown topics', **joining(topology=topology(copartition_groups=[{'source_topics': [5]}])))
beat('an empty instance id', **joining(instance_id=''))
beat('an instance id', **joining(instance_id='instance'))
beat('an empty rack', **joining(rack_id=''))
beat('an unknown group with an epoch', **joining(member_epoch=5))
beat('an unknown group that is left', **joining(member_epoch=-1))
beat('epoch -3', **joining(member_epoch=-3))
beat('an unknown member', member, **alive(member_id='nobody'))
beat('an unknown member that leaves', member, **alive(member_id='nobody', member_epoch=-1))
beat('an epoch that is to come', member, **alive(member_epoch=99))
beat('to leave for a moment without an instance id', member, **alive(member_epoch=-2))
beat('a topology after having joined', member, **alive(topology=topology(1)))
beat('another topology of the same epoch', member, **joining(topology=topology(source_topics=['$ledger'])))
beat('some kinds of tasks alone', member, **alive(active_tasks=[]))
beat('tasks that the member wasn\'t given', member, **alive(**{**NO_TASKS, 'active_tasks': [{'subtopology_id': 'no', 'partitions': [0]}]}))
beat('a group of the classic protocol', steps.member, **joining())
beat('a group of the consumer protocol', steps.consumer, **joining())

kinds.described('streams', member)

kinds.elsewhere('streams', member)

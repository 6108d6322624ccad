"""The requests that the steps of a sequence stand for."""
import struct
import uuid

from support import kafka
import sequences

PROTOCOLS = {'range': ('range',), 'both': ('sticky', 'range'), 'sticky': ('sticky',)}
TOPICS = {'t': ('there',), 'u': ('other',), 'tu': ('there', 'other')}
INSTANCE, PARTITIONS = 'instance', 4
TIMEOUTS = {'session_timeout_ms': 60_000, 'rebalance_timeout_ms': 60_000}


class Member:
    """What a client knows of its group."""

    def __init__(self, who):
        self.is_static = who in sequences.STATIC
        self.id = str(uuid.uuid4()) if who in sequences.NEWER else ''
        self.epochs, self.protocol, self.others = [0], 'range', []
        self.owned = []   # [(topic's name, its partitions)], by the classic protocol
        self.has = []     # the same as the newer one has it
        self.asked = {}   # its last request of each api

    def epoch(self, which):
        now = self.epochs[-1]
        before = self.epochs[-2] if len(self.epochs) > 1 else now - 1
        return {'now': now, 'before': before, 'next': now + 1, 'zero': 0, 'none': -1, 'leaves': -1, 'away': -2}[which]

    def learn(self, epoch):
        if epoch != self.epochs[-1]:
            self.epochs.append(epoch)

    def named(self, how):
        """The member id that it claims to have."""
        return {'own': self.id, 'empty': '', 'unknown': 'unknown'}[how.get('id', 'own')]


def numbers(partitions):
    return kafka.array([struct.pack('>i', number) for number in partitions])


class Requests:
    """`topics` is {'there': (name, id), 'other': ...}. Each step is a method that returns (api, version, fields)."""

    def __init__(self, group, topics):
        self.group, self.topics = group, topics

    def names(self, topics):
        return [self.topics[name][0] for name in TOPICS[topics]]

    def join(self, me, how):
        owned = kafka.array([kafka.string(topic) + numbers(partitions) for topic, partitions in me.owned])
        topics = kafka.array([kafka.string(name) for name in self.names(how['topics'])])
        subscription = struct.pack('>h', 1) + topics + struct.pack('>i', -1) + owned
        fields = {'member_id': me.named(how), **TIMEOUTS, 'protocol_type': 'consumer',
                  'protocols': [{'name': name, 'metadata': subscription} for name in PROTOCOLS[how['protocols']]]}
        return 'join_group', how['version'], self.of_instance(me, fields)

    def sync(self, me, how):
        """The leader gives itself all partitions of `there`."""
        everything = [kafka.string(self.topics['there'][0]) + numbers(range(PARTITIONS))]
        shares = [(one, kafka.array(everything if one == me.id else [])) for one in me.others]
        assignments = [{'member_id': one, 'assignment': struct.pack('>h', 1) + topics + struct.pack('>i', -1)} for one, topics in shares]
        return 'sync_group', 5, self.of_instance(me, {
            'member_id': me.named(how), 'generation_id': me.epoch(how['epoch']), 'protocol_type': 'consumer',
            'protocol_name': how.get('protocol', me.protocol), 'assignments': assignments})

    def beat(self, me, how):
        return 'heartbeat', 4, self.of_instance(me, {'member_id': me.named(how), 'generation_id': me.epoch(how['epoch'])})

    def leave(self, me, how):
        return 'leave_group', 5, {'group_id': self.group, 'members': [
            {'member_id': me.named(how), 'group_instance_id': INSTANCE if me.is_static else None}]}

    def heartbeat(self, me, how):
        fields = {'group_id': self.group, 'member_id': me.id, 'member_epoch': me.epoch(how['epoch'])}
        if me.is_static:
            fields['instance_id'] = INSTANCE
        if how['epoch'] == 'zero':
            fields |= {'rebalance_timeout_ms': TIMEOUTS['rebalance_timeout_ms'], 'topic_partitions': []}
        elif how.get('has', 'silent') != 'silent':
            fields['topic_partitions'] = me.has if how['has'] == 'all' else []
        if 'topics' in how:
            fields['subscribed_topic_names'] = self.names(how['topics'])
        return 'consumer_group_heartbeat', 1, fields

    def commit(self, me, how):
        """Without `how`: as an administrator does."""
        names = {topic_id: name for name, topic_id in self.topics.values()}
        own = {(name, number) for name, partitions in me.owned for number in partitions}
        own |= {(names[row['topic_id']], number) for row in me.has for number in row['partitions']}
        everything = {(name, number) for name in names.values() for number in range(PARTITIONS)}
        rows = {'all': everything, 'own': own, 'others': everything - own}[how.get('rows', 'all')] or everything
        fields = {'topics': [{'name': name, 'partitions': [{'partition_index': number, 'committed_offset': 3}]}
                             for name, number in sorted(rows)]}
        if how:
            fields |= {'member_id': me.named(how), 'generation_id_or_member_epoch': me.epoch(how['epoch'])}
        return 'offset_commit', how.get('version', 9), self.of_instance(me, fields)

    def fetch(self, me, how):
        claim = {'member_id': me.id, 'member_epoch': me.epoch(how['epoch'])} if how else {}
        return 'offset_fetch', 9, {'groups': [{'group_id': self.group, 'topics': None, **claim}]}

    def describe(self, *_):
        return 'describe_groups', 6, {'groups': [self.group]}

    def delete_offsets(self, *_):
        return 'offset_delete', 0, {'group_id': self.group, 'topics': [
            {'name': self.topics['there'][0], 'partitions': [{'partition_index': 0}]}]}

    def delete_group(self, *_):
        return 'delete_groups', 2, {'groups_names': [self.group]}

    def of_instance(self, me, fields):
        return {'group_id': self.group, **fields, **({'group_instance_id': INSTANCE} if me.is_static else {})}

"""Configs, quotas and credentials."""
import functools

import steps
from question import about
from questions.topics import WRONG_CONFIGS

UNKNOWN, TOPIC, BROKER, LOGGER, CLIENT_METRICS, GROUP = 0, 2, 4, 8, 16, 32
NODE = functools.partial(lambda s: str(s['node']))   # a broker's name among resources

# ---- DescribeConfigs
describe = about('describe_configs')


def shown(kind, name, keys=None):
    return {'resources': [{'resource_type': kind, 'resource_name': name, 'configuration_keys': keys}]}


RESOURCES = (
    ('an unknown topic', TOPIC, '$topic'), ('an empty topic name', TOPIC, ''), ('an illegal topic name', TOPIC, 'no/topic'),
    ('an unknown broker', BROKER, '77'), ('a broker whose name is no number', BROKER, 'first'), ('broker -1', BROKER, '-1'),
    ('all brokers', BROKER, ''), ('an unknown broker\'s loggers', LOGGER, '77'), ('the loggers of no broker', LOGGER, ''),
    ('the loggers of a broker whose name is no number', LOGGER, 'first'), ('client metrics without a name', CLIENT_METRICS, ''),
    ('unknown client metrics', CLIENT_METRICS, '$name'), ('a group without a name', GROUP, ''), ('an unknown group', GROUP, '$group'),
    ('an unknown kind of resource', 64, 'name'), ('kind of resource 0', UNKNOWN, 'name'), ('kind of resource -1', -1, 'name'),
    ('kind of resource 1, "any"', 1, 'name'), ('kind of resource 3', 3, 'name'))
for name, kind, resource in RESOURCES:
    describe(name, **shown(kind, resource))
describe('an unknown config', **shown(TOPIC, '$there', ['no.such.config']))
describe('no configs', **shown(TOPIC, '$there', []))
describe('a resource twice', resources=shown(TOPIC, '$there')['resources'] * 2)
describe('no resources', resources=[])

# ---- IncrementalAlterConfigs, AlterConfigs
change, replace = about('incremental_alter_configs'), about('alter_configs')
SET, DELETE, APPEND, SUBTRACT = 0, 1, 2, 3


def changed(kind, name, *configs, **more):
    """Of (key, value) or (key, value, operation)."""
    rows = [{'name': key, 'value': value, 'config_operation': how[0] if how else SET} for key, value, *how in configs]
    return {'resources': [{'resource_type': kind, 'resource_name': name, 'configs': rows}], **more}


def replaced(kind, name, *configs, **more):
    rows = [{'name': key, 'value': value} for key, value, *_ in configs]
    return {'resources': [{'resource_type': kind, 'resource_name': name, 'configs': rows}], **more}


LEGAL = {TOPIC: ('retention.ms', '-1'), BROKER: ('log.cleaner.threads', '1'), LOGGER: ('kafka', 'INFO'),
         CLIENT_METRICS: ('interval.ms', '1000'),
         GROUP: ('consumer.session.timeout.ms', '45000')}
WRONG_RESOURCES = [
    ('no number as a broker\'s setting', BROKER, '', ('log.cleaner.threads', 'many')),
    ('a broker\'s setting that only a restart changes', BROKER, NODE, ('log.dirs', 'elsewhere')),
    ('the number of a node', BROKER, NODE, ('node.id', '9')),
    ('client metrics with an unknown config', CLIENT_METRICS, '$name', ('no.such.config', '1')),
    ('client metrics with an interval of 1 ms', CLIENT_METRICS, '$name', ('interval.ms', '1')),
    ('client metrics with an interval that is no number', CLIENT_METRICS, '$name', ('interval.ms', 'often')),
    ('client metrics with a match that can\'t be read', CLIENT_METRICS, '$name', ('match', 'nothing')),
    ('client metrics with a match of an unknown kind', CLIENT_METRICS, '$name', ('match', 'shoe_size=44')),
    ('a group with an unknown config', GROUP, '$group', ('no.such.config', '1')),
    ('a group with a session timeout of 1 ms', GROUP, '$group', ('consumer.session.timeout.ms', '1')),
    ('a group with a session timeout that is no number', GROUP, '$group', ('consumer.session.timeout.ms', 'long')),
    ('a broker with an unknown config', BROKER, NODE, ('no.such.config', '1')),
    ('all brokers with an unknown config', BROKER, '', ('no.such.config', '1')),
    ('a broker\'s setting out of its range', BROKER, NODE, ('log.cleaner.threads', '-1')),
    ('a broker\'s setting of null', BROKER, NODE, ('log.cleaner.threads', None)),
    ('a group with a session shorter than its heartbeat', GROUP, '$group', ('consumer.heartbeat.interval.ms', '60000'))]
for name, kind, resource in RESOURCES:
    if name != 'all brokers':
        row = kind, resource, LEGAL.get(kind, ('key', 'value'))
        change(name, **changed(*row, validate_only=True))
        replace(name, **replaced(*row, validate_only=True))
for name, kind, resource, config in WRONG_RESOURCES:
    change(name, **changed(kind, resource, config))
    replace(name, **replaced(kind, resource, config))
for name, key, value in WRONG_CONFIGS:
    change(name, steps.topic, **changed(TOPIC, '$topic', (key, value)))
    replace(name, steps.topic, **replaced(TOPIC, '$topic', (key, value)))
twice = [('retention.ms', '1000'), ('retention.ms', '2000')]
for ask, built in (change, changed), (replace, replaced):
    ask('a config twice', **built(TOPIC, '$there', *twice, validate_only=True))
    ask('a resource twice', resources=built(TOPIC, '$there', LEGAL[TOPIC])['resources'] * 2, validate_only=True)
    ask('no resources', resources=[])
    ask('no configs', **built(TOPIC, '$there', validate_only=True))
    ask('a topic and an unknown one', validate_only=True,
        resources=[*built(TOPIC, '$there', LEGAL[TOPIC])['resources'], *built(TOPIC, '$topic', LEGAL[TOPIC])['resources']])
for name, config in (
        ('an unknown operation', ('retention.ms', '1', 4)), ('operation -1', ('retention.ms', '1', -1)),
        ('to append to what is no list', ('retention.ms', '1', APPEND)),
        ('to subtract from what is no list', ('retention.ms', '1', SUBTRACT)),
        ('to append null', ('cleanup.policy', None, APPEND)), ('to append an unknown choice', ('cleanup.policy', 'burn', APPEND)),
        ('to append what is there', ('cleanup.policy', 'delete', APPEND)),
        ('to subtract what isn\'t there', ('cleanup.policy', 'compact', SUBTRACT)),
        ('to subtract all there is', ('cleanup.policy', 'delete', SUBTRACT)),
        ('to delete an unknown config', ('no.such.config', None, DELETE)), ('to delete what isn\'t set', ('flush.ms', None, DELETE)),
        ('to delete with a value', ('flush.ms', '5', DELETE))):
    change(name, steps.topic, **changed(TOPIC, '$topic', config))
change('a logger that isn\'t there', **changed(LOGGER, NODE, ('no.such.logger', 'INFO'), validate_only=True))
change('an unknown level of a logger', **changed(LOGGER, NODE, ('root', 'LOUD'), validate_only=True))

# ---- ListConfigResources
listing = about('list_config_resources')
listing('an unknown kind', since=1, resource_types=[64])
listing('kind 0', since=1, resource_types=[0])
listing('kind -1', since=1, resource_types=[-1])
listing('a kind twice', since=1, resource_types=[2, 2])

# ---- DescribeClientQuotas, AlterClientQuotas
quotas = about('describe_client_quotas')
EXACT, DEFAULT, ANY = 0, 1, 2


def matching(*parts, **more):
    return {'components': [{'entity_type': kind, 'match_type': how, 'match': match} for kind, how, match in parts], **more}


quotas('an unknown kind of entity', **matching(('shoe', EXACT, 'a')))
quotas('an empty kind of entity', **matching(('', EXACT, 'a')))
quotas('an unknown kind of match', **matching(('user', 3, 'a')))
quotas('a kind of match of -1', **matching(('user', -1, 'a')))
quotas('an exact match without a name', **matching(('user', EXACT, None)))
quotas('a match for the default with a name', **matching(('user', DEFAULT, 'a')))
quotas('a match for any with a name', **matching(('user', ANY, 'a')))
quotas('a kind of entity twice', **matching(('user', EXACT, 'a'), ('user', EXACT, 'b')))
quotas('an ip and a user', **matching(('ip', EXACT, '10.0.0.1'), ('user', EXACT, 'b')))
quotas('an invalid IP address', **matching(('ip', EXACT, '10.0.0.999')))
quotas('nothing', components=[], strict=True)

limit = about('alter_client_quotas')


def limited(entity, *ops, **more):
    return {'entries': [{'entity': [{'entity_type': kind, 'entity_name': name} for kind, name in entity],
                          'ops': [{'key': key, 'value': value, 'remove': bool(remove)} for key, value, *remove in ops]}],
            'validate_only': True, **more}


RATE = ('producer_byte_rate', 1000.0)
USER = ('user', '$name')
limit('an unknown kind of entity', **limited([('shoe', 'a')], RATE))
limit('an empty kind of entity', **limited([('', 'a')], RATE))
limit('an empty name', **limited([('user', '')], RATE))
limit('nobody', **limited([], RATE))
limit('a kind of entity twice', **limited([('user', 'a'), ('user', 'b')], RATE))
limit('an ip and a user', **limited([('ip', '10.0.0.1'), USER], ('connection_creation_rate', 5.0)))
limit('an invalid IP address', **limited([('ip', '10.0.0.999')], ('connection_creation_rate', 5.0)))
limit('an unknown key', **limited([USER], ('no_such_rate', 1.0)))
limit('an empty key', **limited([USER], ('', 1.0)))
limit('a user\'s key for an ip', **limited([('ip', '10.0.0.1')], RATE))
limit('an ip\'s key for a user', **limited([USER], ('connection_creation_rate', 5.0)))
limit('0 bytes a second', **limited([USER], ('producer_byte_rate', 0.0)))
limit('-1 bytes a second', **limited([USER], ('producer_byte_rate', -1.0)))
limit('half a byte a second', **limited([USER], ('producer_byte_rate', 0.5)))
limit('1000.5 bytes a second', **limited([USER], ('producer_byte_rate', 1000.5)))
limit('half an ip\'s connection a second', **limited([('ip', '10.0.0.1')], ('connection_creation_rate', 0.5)))
limit('a rate of NaN', **limited([USER], ('producer_byte_rate', float('nan'))))
limit('an endless rate', **limited([USER], ('producer_byte_rate', float('inf'))))
limit('a request percentage above 100', **limited([USER], ('request_percentage', 200.0)))
limit('to remove what isn\'t there', **limited([USER], (*RATE, True)))
limit('a key twice', **limited([USER], RATE, RATE))
limit('no changes', **limited([USER]))
limit('an entity twice', entries=limited([USER], RATE)['entries'] * 2, validate_only=True)
limit('nothing', entries=[])

# ---- DescribeUserScramCredentials
scram = about('describe_user_scram_credentials')
scram('an unknown user', users=[{'name': '$name'}])
scram('an empty name', users=[{'name': ''}])
scram('a user twice', users=[{'name': '$name'}, {'name': '$name'}])
scram('no users', users=[])
scram('all users', users=None)

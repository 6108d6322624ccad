"""The objects that the examples in the console's OpenAPI document refer to."""
from support.waiting import wait_until

RECORD_VALUE = 'confidential'


def create_topic_on(api, topic, broker):
    api.post('/topics', {'topic': topic, 'partitions': 1, 'replication_factor': 1, 'configs': {'min.insync.replicas': '1'}})
    set_replicas(api, topic, [broker])


def set_replicas(api, topic, replicas):
    def current():
        return api.get(f'/topics/{topic}/partitions')['items'][0]['replicas']
    if current() != replicas:
        move = {'partition': 0, 'replicas': current(), 'new_replicas': replicas}
        api.post(f'/topics/{topic}/reassignments', {'partitions': [move], 'confirm': True})
        wait_until(lambda: current() == replicas and not api.get('/reassignments')['items'], f'the reassignment of {topic}')


def commit_example_offset(cluster):
    cluster.jackdaw('group', 'reset', 'billing', '-t', 'orders', '--to-offset', 1, '--execute')


def create_examples(cluster):
    api = cluster.api()
    create_topic_on(api, 'orders', 1)
    api.post('/topics/orders/records', {'value': RECORD_VALUE})
    commit_example_offset(cluster)
    api.post('/subjects/orders-value/versions', {'schema': '"bytes"'})
    api.post('/users', {'user': 'billing-service', 'password': 'first-password'})
    api.post('/acls', {'principal': 'User:billing-service', 'operations': ['READ'],
                       'resources': [{'resource_type': 'TOPIC', 'resource_name': 'orders'}]})
    api.put('/quotas', {'user': 'billing-service', 'quota': 'producer_byte_rate', 'value': 1000})

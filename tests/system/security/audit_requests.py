"""Sample requests and credentials for the audit log tests."""
import contextlib

from support import api, audit_records, kafka
from support.api import codec
from support.console import PLAIN_BROKER

PASSWORDS = {'app': 'app-secret', 'guest': 'guest-secret'}   # app is a super user; guest has no ACLs
SETTINGS = [*PLAIN_BROKER[:2], PLAIN_BROKER[2].replace(';', ' user_guest="guest-secret";'), audit_records.ENABLE,
            'delegation.token.secret.key=token-key-secret', 'offsets.topic.num.partitions=1', 'transaction.state.log.num.partitions=1']
FIELDS = {'resource_type': 2, 'acks': -1, 'replica_id': -1, 'replica_state': {}, 'topic_id': bytes(16), 'cursor': None,
          'session_epoch': -1, 'owner_principal_type': 'User', 'principal_type': 'User', 'method': 'GET', 'segments': ['subjects']}
CONTENT = b'confidential-content'


def sample(description):
    """One element in each array, and the same name in each string."""
    def value(field):
        if field.name in FIELDS:
            return FIELDS[field.name]
        one = sample(field.struct) if field.is_struct() else 'sample' if field.type == 'string' else codec.EMPTY.get(field.type, 0)
        return [one] if field.is_array else one if field.is_struct() or field.type == 'string' else codec.default(field)
    return {field.name: value(field) for field in description.fields}


def operation_of(name):
    """A registry call is recorded by its route."""
    return 'GET /subjects' if name == 'call_schema_registry' else name.title().replace('_', '')


@contextlib.contextmanager
def connect(cluster, user, node=1, password=None):
    with api.Connection(cluster.ports[node]) as client:
        client.ask('sasl_handshake', 1, mechanism='PLAIN')
        client.ask('sasl_authenticate', 1, auth_bytes=f'\0{user}\0{password or PASSWORDS[user]}'.encode())
        yield client


def advertised(port):
    """Includes the APIs for Jackdaw's own tools."""
    with api.Connection(port) as client:
        rows = client.ask('api_versions', 3, client_software_name='jackdaw', client_software_version='1')['api_keys']
    names = {description.key: name for name, description in codec.apis().items()}
    return {names[row['api_key']]: row['max_version'] for row in rows}


def produce(client, topic, count, acks=-1):
    values = {'acks': acks, 'timeout_ms': 30_000, 'transactional_id': None,
              'topic_data': [{'name': topic, 'partition_data': [{'records': kafka.record_batch([CONTENT] * count)}]}]}
    return api.patiently(lambda: client.ask('produce', 9, **values)) if acks else client.send_request('produce', 9, **values)

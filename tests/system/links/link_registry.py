"""A schema registry client for the cluster link tests."""
import contextlib
import http.client
import json

from support.broker import free_port


def avro(name, field_type='int', doc=''):
    return json.dumps({'type': 'record', 'name': name, 'fields': [{'name': 'f', 'type': field_type, 'doc': doc}]})


class Registry:
    """The built-in registry of a cluster that starts with `setting`."""

    def __init__(self):
        self.port = free_port()
        self.url = f'http://127.0.0.1:{self.port}'
        self.setting = f'jackdaw.schema.registry.listeners={self.url}'

    def request(self, path, method='GET', body=None):
        with contextlib.closing(http.client.HTTPConnection('127.0.0.1', self.port, timeout=30)) as connection:
            connection.request(method, path, body and json.dumps(body), {'Content-Type': 'application/json'})
            return json.load(connection.getresponse())

    def register(self, subject, schema, **more):
        return self.request(f'/subjects/{subject}/versions', 'POST', {'schema': schema, **more})['id']

    def versions(self, query=''):
        return {(s['subject'], s['version']): (s['id'], s['schema'], s.get('references'))
                for s in self.request('/schemas?subjectPrefix=:*:' + query)}

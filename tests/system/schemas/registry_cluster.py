"""Three nodes with schema registry listeners."""
import json
import urllib.error
import urllib.request

from support.broker import free_port
from support.three_nodes import NODES, Jackdaws


class Cluster(Jackdaws):
    def __init__(self):
        super().__init__()
        self.registries = {node: free_port() for node in NODES}
        for node, broker in self.brokers.items():
            # The last of a key counts.
            broker.arguments += ['--override', f'jackdaw.schema.registry.listeners=http://localhost:{self.registries[node]}']

    def call(self, node, method, path, body=None):
        """(status, JSON)"""
        asked = urllib.request.Request(f'http://localhost:{self.registries[node]}{path}', method=method,
                                       data=None if body is None else json.dumps(body).encode(),
                                       headers={'Content-Type': 'application/vnd.schemaregistry.v1+json'})
        try:
            with urllib.request.urlopen(asked, timeout=30) as answer:
                return answer.status, json.loads(answer.read())
        except urllib.error.HTTPError as refused:
            return refused.code, json.loads(refused.read())

    def ask_again(self, node, path):
        """The status for a client that has the answer already."""
        url = f'http://localhost:{self.registries[node]}{path}'
        with urllib.request.urlopen(url, timeout=30) as answer:
            known = urllib.request.Request(url, headers={'If-None-Match': answer.headers['ETag']})
        try:
            with urllib.request.urlopen(known, timeout=30) as answer:
                return answer.status
        except urllib.error.HTTPError as refused:
            return refused.code

    def add(self, node, subject, symbols):
        text = json.dumps({'type': 'enum', 'name': 'Size', 'symbols': [f'S{i}' for i in range(symbols)]}, separators=(',', ':'))
        status, answer = self.call(node, 'POST', f'/subjects/{subject}/versions', {'schema': text})
        assert status == 200, answer
        return answer['id'], text

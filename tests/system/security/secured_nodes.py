"""Dedicated controllers and brokers with a given security protocol on each listener."""
import contextlib
import subprocess
import time

from support import api, kafka
from support.broker import BIN, Broker, free_port

CLUSTER_ID = 'Q3p6nS8hT1eKLdP4xW7zgA'
MECHANISMS = {'PLAIN': 'plain.PlainLoginModule', 'SCRAM-SHA-512': 'scram.ScramLoginModule'}
RECORDS = [b'record %d' % number for number in range(500)]


def login(listener, mechanism):
    module = f'org.apache.kafka.common.security.{MECHANISMS[mechanism]} required username="node" password="node-secret"'
    users = ' user_node="node-secret"' if mechanism == 'PLAIN' else ''
    return (f'listener.name.{listener}.sasl.enabled.mechanisms={mechanism}',
            f'listener.name.{listener}.{mechanism.lower()}.sasl.jaas.config={module}{users};')


class Nodes:
    """Three controllers, and two or three brokers. The file of a controller that is no broker says nothing of the brokers' listener."""

    def __init__(self, keys, shape, controllers, brokers, mechanism):
        self.protocols, self.mechanism, self.keys = (controllers, brokers), mechanism, keys
        quorum = {node: free_port() for node in ((101, 102, 103) if shape == 'apart' else (1, 2, 3))}
        self.voters = ','.join(f'{node}@127.0.0.1:{port}' for node, port in quorum.items())
        self.clients = {node: free_port() for node in ((1, 2) if shape == 'apart' else (1, 2, 3))}
        self.nodes = {node: self.node(node, quorum.get(node)) for node in {**quorum, **self.clients}}

    def node(self, node, quorum):
        controllers, brokers = self.protocols
        listeners, protocols, roles = [], [f'CONTROLLER:{controllers}'], []
        settings = [f'node.id={node}', f'jackdaw.cluster.id={CLUSTER_ID}', f'controller.quorum.voters={self.voters}',
                    'controller.listener.names=CONTROLLER', 'jackdaw.http.listeners=', 'jackdaw.schema.registry.listeners=',
                    'min.insync.replicas=2', 'log.dirs=data', f'ssl.keystore.location={self.keys}/node.pem',
                    f'ssl.truststore.location={self.keys}/certificate.pem']
        if quorum:
            listeners.append(f'CONTROLLER://127.0.0.1:{quorum}')
            roles.append('controller')
        if 'SASL' in controllers:
            settings += [f'sasl.mechanism.controller.protocol={self.mechanism}', *login('controller', self.mechanism)]
        if node in self.clients:
            listeners += [f'CLIENTS://127.0.0.1:{self.clients[node]}', f'NODES://127.0.0.1:{free_port()}']
            protocols += ['CLIENTS:PLAINTEXT', f'NODES:{brokers}']
            roles.append('broker')
            settings.append('inter.broker.listener.name=NODES')
            if 'SASL' in brokers:
                settings += [f'sasl.mechanism.inter.broker.protocol={self.mechanism}', *login('nodes', self.mechanism)]
        settings += [f'process.roles={",".join(roles)}', f'listeners={",".join(listeners)}',
                     f'listener.security.protocol.map={",".join(protocols)}']
        made = Broker(properties='\n'.join(settings), port=self.clients.get(node))
        if quorum and self.mechanism.startswith('SCRAM'):
            user = f'{self.mechanism}=[name=node,password=node-secret]'
            subprocess.run([BIN / 'jackdaw', 'storage', 'format', '--config', made.folder / 'server.properties', '--cluster-id', CLUSTER_ID,
                            '--add-scram', user], cwd=made.folder, check=True, capture_output=True)
        return made

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for node in self.nodes.values():
            node.__exit__()

    def start(self):
        for node in self.nodes.values():
            node.launch()
        for port in self.clients.values():
            self.until(port, lambda client: len(client.metadata()[0]) == len(self.clients))

    def until(self, port, holds, timeout_s=30):
        deadline = time.monotonic() + timeout_s
        while True:
            with contextlib.suppress(OSError, kafka.Refused):
                with api.Connection(port, timeout_s=5) as client:
                    if holds(client):
                        return
            if time.monotonic() > deadline:
                raise AssertionError('\n'.join(f'--- node {node}\n{made.output()[-2500:]}' for node, made in self.nodes.items()))
            time.sleep(0.02)

    def write(self):
        first, last = (self.clients[node] for node in (1, max(self.clients)))
        with api.Connection(first) as client:
            client.create_topic('orders', 1, replicas=len(self.clients))
        self.until(last, lambda client: client.metadata(['orders']) and len(client.in_sync.get(('orders', 0), ())) == len(self.clients))
        port = self.clients[self.leader()]
        with api.Connection(port) as client:
            client.produce('orders', 0, RECORDS)
            write_transaction(client)

    def leader(self):
        found = []

        def question(client):
            found[:] = [leader for _, leader in client.metadata(['orders'])[1]['orders'][1].values()]
            return found and found[0] in self.clients
        self.until(self.clients[1], question)
        return found[0]

    def check(self):
        with api.Connection(self.clients[self.leader()]) as client:
            read = [value for _, value in client.read('orders', 0, 0, len(RECORDS) + 1)]
        if read != [*RECORDS, b'in a transaction']:
            raise AssertionError(f'{len(read)} records were read, the last is {read[-1:]}')


def write_transaction(client):
    """Returns when readers of committed records see it, which takes a marker from the active controller."""
    begun = api.patiently(lambda: client.ask('init_producer_id', 4, transactional_id='t', transaction_timeout_ms=10_000, producer_id=-1,
                                             producer_epoch=-1))
    own = {'producer_id': begun['producer_id'], 'producer_epoch': begun['producer_epoch']}
    api.patiently(lambda: client.ask('add_partitions_to_txn', 3, v3_and_below_transactional_id='t',
                                     v3_and_below_topics=[{'name': 'orders', 'partitions': [0]}],
                                     **{f'v3_and_below_{name}': value for name, value in own.items()}))
    batch = kafka.record_batch([b'in a transaction'], begun['producer_id'], begun['producer_epoch'], 0, attributes=kafka.TRANSACTIONAL)
    api.patiently(lambda: client.ask('produce', 9, transactional_id='t', acks=-1, timeout_ms=10_000, topic_data=[
        {'name': 'orders', 'partition_data': [{'index': 0, 'records': batch}]}]))
    api.patiently(lambda: client.ask('end_txn', 3, transactional_id='t', committed=True, **own))
    deadline = time.monotonic() + 20
    while True:
        answer = client.ask('list_offsets', 5, replica_id=-1, isolation_level=1, topics=[
            {'name': 'orders', 'partitions': [{'partition_index': 0, 'timestamp': -1}]}])
        if answer['topics'][0]['partitions'][0]['offset'] == len(RECORDS) + 2:   # the marker has an offset, too
            return
        if time.monotonic() > deadline:
            raise AssertionError(f'no marker ends the transaction: {answer}')
        time.sleep(0.02)


def make_keys(folder):
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '2', '-subj', '/CN=node', '-addext',
                    'subjectAltName=IP:127.0.0.1', '-keyout', folder / 'key.pem', '-out', folder / 'certificate.pem'],
                   check=True, capture_output=True)
    (folder / 'node.pem').write_text((folder / 'key.pem').read_text() + (folder / 'certificate.pem').read_text())

#!/usr/bin/env python3
"""The audit records of the APIs that ApiVersions does not advertise to clients, and of pipelined requests."""
import contextlib
import struct
import unittest

from support import api, audit_records, kafka
from support.api import codec
from audit_requests import CONTENT, PASSWORDS, SETTINGS, advertised, connect, operation_of, produce, sample
from support.console import Consoles
from support.waiting import wait_until

# An operator's principal, which no node uses, on the controller listener.
OPERATOR = ['listener.name.controller.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required '
            'username="node" password="node-secret" user_node="node-secret" user_app="app-secret" user_guest="guest-secret";']
# docs/security/audit-records.md: these only read, and an Envelope's record is that of the request inside it.
NOT_RECORDED = {'envelope', 'get_replica_log_info', 'read_share_group_state'}
ONLY_IN_ENVELOPE = {'create_restored_topic', 'fetch_group_state', 'mirror_offsets', 'revoke_sessions', 'update_cluster_link'}


def sample_request(name):
    """The broker IDs, epochs and names in it match nothing in the cluster."""
    return sample(codec.apis()[name].messages[0])


def send_in_envelope(client, name, version, principal, **fields):
    request = codec.request_header(name, version, 1, 'forwarded') + codec.request_body(name, version, sample_request(name) | fields)
    # Version 0 of Kafka's DefaultPrincipalData: the type and the name as compact strings, no token and no tagged fields.
    encoded = struct.pack('>h', 0) + b''.join(bytes([len(part) + 1]) + part.encode() for part in principal.split(':')) + b'\0\0'
    client.ask('envelope', 0, request_data=request, request_principal=encoded, client_host_address=b'127.0.0.1')


class OneNode(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.cluster = self.enterContext(Consoles(nodes=1, secured=True, settings=[*SETTINGS, *OPERATOR]))
        self.for_controllers = advertised(self.cluster.quorum_ports[1])
        self.hidden = self.for_controllers.keys() - advertised(self.cluster.ports[1]).keys()

    @contextlib.contextmanager
    def connect_as_node(self, user):
        with api.Connection(self.cluster.quorum_ports[1]) as client:
            client.ask('sasl_handshake', 1, mechanism='PLAIN')
            client.ask('sasl_authenticate', 1, auth_bytes=f'\0{user}\0{PASSWORDS[user]}'.encode())
            yield client

    def final_records(self):
        """Shutdown writes all pending records, so a record that is missing afterwards was never created."""
        self.assertEqual(self.cluster.brokers[1].stop(), 0)
        return audit_records.read(self.cluster)

    def test_inter_node_apis_allowed_and_denied(self):
        self.assertLessEqual(NOT_RECORDED | {'alter_partition', 'recover_quorum'}, self.hidden)
        for name in sorted(self.hidden):
            for user in PASSWORDS:
                with self.connect_as_node(user) as client:
                    client.send_request(name, self.for_controllers[name], **sample_request(name))
                    client.take_answer(name, self.for_controllers[name])
        records = self.final_records()

        def recorded(principal, is_denied):
            operations = {r.operation for r in records if r.principal == principal and (r.result == 'denied') == is_denied}
            return {name for name in self.hidden if operation_of(name) in operations}
        self.assertEqual(recorded('User:guest', True), self.hidden)
        self.assertEqual(recorded('User:guest', False) | recorded('User:app', True), set())
        self.assertEqual({r.principal for r in records if r.operation == 'InterNodeConnection'} & {'User:app', 'User:guest'}, {'User:app'})
        self.assertEqual(recorded('User:app', False), self.hidden - NOT_RECORDED)

    def test_apis_that_are_never_advertised(self):
        # Jackdaw's own APIs have the keys from 20000.
        own = {name for name, description in codec.apis().items() if description.key > 20_000}
        self.assertEqual(own - self.hidden - advertised(self.cluster.ports[1]).keys(), ONLY_IN_ENVELOPE)
        for name in sorted(ONLY_IN_ENVELOPE):
            with connect(self.cluster, 'guest') as client:
                client.send_request(name, 0, **sample_request(name))
                audit_records.wait_for(self.cluster, [(operation_of(name), 'User:guest', 'denied')])
            with self.connect_as_node('app') as client:
                send_in_envelope(client, name, 0, 'User:admin')
        with self.connect_as_node('app') as client:
            send_in_envelope(client, 'call_schema_registry', 0, 'User:admin')
        forwarded = [r for r in self.final_records() if r.client_id == 'forwarded']
        self.assertEqual([r.line for r in forwarded if r.principal != 'User:admin' or r.result == 'denied'
                          or 'forwarded by User:app' not in r.line], [])
        # A registry call is recorded by its route.
        self.assertEqual({r.operation for r in forwarded},
                         {'GET /subjects', *map(operation_of, ONLY_IN_ENVELOPE)})

    def test_a_change_that_is_forwarded_in_the_name_of_a_node(self):
        versions = {'add_partitions_to_txn': 3, 'allocate_producer_ids': 0, 'alter_remote_logs': 0, 'assign_replicas_to_dirs': 0,
                    'mirror_offsets': 0, 'revoke_sessions': 0, 'update_cluster_link': 0, 'write_share_group_state': 0}
        with self.connect_as_node('app') as client:
            for name, version in versions.items():
                send_in_envelope(client, name, version, 'Node:7')
        self.assertEqual({r.operation for r in self.final_records() if r.principal == 'Node:7' and 'forwarded by User:app' in r.line},
                         set(map(operation_of, versions)))

    def test_pipelined_requests(self):
        topics = [f'{prefix}{index}' for index in range(3) for prefix in ('open', 'closed')]
        with connect(self.cluster, 'app') as client:
            for count, topic in enumerate(topics, 1):
                client.create_topic(topic, 1, kafka.KEEP)
                produce(client, topic, 10 * count)
        for topic in topics[::2]:
            for operation in ('READ', 'WRITE'):
                self.cluster.jackdaw('acl', 'add', 'User:guest', operation, '--topic', topic)
        requests, expected = [], []
        for count, topic in enumerate(topics, 1):
            end = 10 * count
            data = [{'name': topic, 'partition_data': [{'records': kafka.record_batch([CONTENT] * count)}]}]
            partitions = [{'fetch_offset': end, 'partition_max_bytes': 1 << 20}]
            requests += [('produce', 9, {'acks': -1, 'timeout_ms': 30_000, 'transactional_id': None, 'topic_data': data}),
                         ('fetch', 12, {'topics': [{'topic': topic, 'partitions': partitions}], 'min_bytes': 1, 'max_wait_ms': 30_000})]
            result, ranges = ('success', [(0, end, end + count - 1)]) if topic.startswith('open') else ('denied', [])
            expected += [(operation, [('topic', topic)], result, ranges, 1) for operation in ('Produce', 'Fetch')]
        with connect(self.cluster, 'guest') as client:
            wait_until(lambda: len(client.ask('metadata', 12, topics=None)['topics']) == 3, 'the ACLs')
            for name, version, values in requests:
                client.send_request(name, version, **values)
            errors = [api.errors(client.take_answer(name, version)) for name, version, _ in requests]
        self.assertEqual(errors, [{'TOPIC_AUTHORIZATION_FAILED'} if result == 'denied' else set() for _, _, result, _, _ in expected])
        self.assertCountEqual([(r.operation, r.resources, r.result, r.ranges, r.count) for r in self.final_records()
                               if r.principal == 'User:guest' and r.operation in ('Produce', 'Fetch')], expected)


class WithController(Consoles):
    """Node 1 is a dedicated controller, and node 2 is a broker."""

    def properties(self, node):
        own = dict(line.split('=', 1) for line in super().properties(node))
        *of_broker, of_controller = own['listeners'].split(',')
        own |= {'controller.quorum.voters': f'1@127.0.0.1:{self.quorum_ports[1]}', 'default.replication.factor': 1,
                'min.insync.replicas': 1, 'process.roles': 'broker', 'listeners': ','.join(of_broker)}
        if node == 1:
            own |= {'process.roles': 'controller', 'listeners': of_controller, 'jackdaw.console.listeners': '',
                    'jackdaw.schema.registry.listeners': ''}
        return [f'{key}={value}' for key, value in own.items()]

    def wait_until_ready(self):
        wait_until(lambda: all(map(self.is_ready, self.nodes)), 'the nodes to start')


class DedicatedController(unittest.TestCase):
    def test_its_series_require_describe_on_the_cluster(self):
        cluster = self.enterContext(WithController(nodes=2, secured=True, settings=[*SETTINGS, *OPERATOR]))
        cluster.api(2, 'alice').get('/audit-series', status=403)
        # The broker denies that request, so this one tests the controller's own check.
        with api.Connection(cluster.quorum_ports[1]) as client:
            client.ask('sasl_handshake', 1, mechanism='PLAIN')
            client.ask('sasl_authenticate', 1, auth_bytes=b'\0node\0node-secret')
            send_in_envelope(client, 'describe_statistics', 0, 'User:nobody', part=5)
        records = audit_records.wait_for(cluster, [('DescribeStatistics', 'User:nobody', 'denied')])
        self.assertEqual({r.node for r in records if r.principal == 'User:nobody'}, {1})

        cluster.jackdaw('acl', 'add', 'User:alice', 'DESCRIBE', '--cluster', node=2)

        def sizes():
            rows = cluster.api(2, 'alice').request('GET', '/audit-series').body.get('items', ())
            return {(row['node'], row['series']): row['size_bytes'] for row in rows}
        # Only the controller has the ACL change.
        wait_until(lambda: (found := sizes()) and found[1, 'changes'] > found[2, 'changes'] + 500, "the controller's series")
        self.assertEqual(sizes().keys(), {(node, name) for node in (1, 2) for name in ('changes', 'activity', 'attempts')})


if __name__ == '__main__':
    unittest.main(warnings='ignore')

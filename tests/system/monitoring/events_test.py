#!/usr/bin/env python3
"""Cluster events in the server logs and in `jackdaw cluster events`."""
import json
import subprocess
import unittest

from support.broker import BIN, Broker, free_port
from support.three_nodes import NODES, Jackdaws

JSON_LOG = 'jackdaw.log.format=json'
PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'


def jackdaw(*arguments, text=''):
    done = subprocess.run([BIN / 'jackdaw', *arguments], input=text, capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode == 0, f'{arguments}: {done.stdout}{done.stderr}'
    return done.stdout


def logged(process, *patterns):
    """The complete lines of the server log, once it contains the patterns."""
    output = process.said(*patterns)
    return [json.loads(line) for line in output[:output.rfind('\n')].split('\n')]


def select(lines, event, **fields):
    return [line for line in lines if line.get('event') == event and fields.items() <= line.items()]


class EventTest(unittest.TestCase):
    def assert_once(self, lines, event, **fields):
        self.assertEqual(len(select(lines, event, **fields)), 1, '\n'.join([event, *(line['message'] for line in lines)]))


class SecuredNode(EventTest):
    def setUp(self):
        port, self.sasl_port, self.registry_port = free_port(), free_port(), free_port()
        self.broker = self.enterContext(Broker(port=port, overrides=[
            JSON_LOG, f'listeners=PLAINTEXT://127.0.0.1:{port},SASL_PLAINTEXT://127.0.0.1:{self.sasl_port}',
            'sasl.enabled.mechanisms=PLAIN', 'super.users=User:admin;User:ANONYMOUS', 'group.initial.rebalance.delay.ms=0',
            f'listener.name.sasl_plaintext.plain.sasl.jaas.config={PLAIN} user_admin="secret" user_bob="secret";',
            'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
            f'jackdaw.schema.registry.listeners=http://127.0.0.1:{self.registry_port}']))

    def run_as(self, user, command, *more, text=''):
        config = self.broker.folder / f'{user}.properties'
        config.write_text(f'bootstrap.servers=127.0.0.1:{self.sasl_port}\nsecurity.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n'
                          f'sasl.jaas.config={PLAIN} username="{user}" password="secret";\n')
        registry = ['--registry', f'http://{user}:secret@127.0.0.1:{self.registry_port}'] if command.startswith('schema') else []
        return jackdaw('--config', config, *command.split(), *more, *registry, text=text)

    def events(self, user, options=''):
        return json.loads(self.run_as(user, f'cluster events -o json {options}'))

    def test_admin_changes_carry_the_principal_and_no_secret(self):
        schema = self.broker.folder / 'order.avsc'
        schema.write_text('"string"')
        for command in ('topic create orders -p 1 -c retention.ms=1h', 'topic alter orders --set retention.ms=2h', 'produce orders',
                        'group reset billing -t orders --to-latest --execute', 'group delete billing',
                        'topic add-partitions orders --total 2', 'user add carol --password hunter2 --mechanism SCRAM-SHA-256',
                        'acl add carol read --topic orders', 'quota set --user carol producer_byte_rate=1000',
                        f'schema register orders-value {schema}', 'config set broker-logger 1 quorum=WARN', 'topic delete orders'):
            self.run_as('admin', command, text='a\nb\n')
        by = {'principal': 'User:admin', 'client': '127.0.0.1'}
        for lines in (logged(self.broker, 'Topic deleted.*\n'), self.events('admin')):
            self.assert_once(lines, 'topic_created', topic='orders', partition_count=1, **by)
            self.assert_once(lines, 'config_changed', topic='orders', key='retention.ms', old='3600000', new='7200000', **by)
            self.assert_once(lines, 'offsets_reset', group='billing', new_offsets='0:2', **by)
            self.assert_once(lines, 'group_deleted', group='billing', **by)
            self.assert_once(lines, 'partitions_added', old_count=1, new_count=2, **by)
            self.assert_once(lines, 'credential_set', user='carol', **by)
            self.assert_once(lines, 'acl_created', acl_principal='User:carol', operation='READ', resource='orders', **by)
            self.assert_once(lines, 'quota_changed', quota_user='carol', new='1000', **by)
            self.assert_once(lines, 'schema_registered', subject='orders-value', version=1, **by)
            self.assert_once(lines, 'config_changed', key='quorum', old='INFO', new='WARN', **by)
            self.assert_once(lines, 'topic_deleted', topic='orders', **by)
            self.assertNotIn('hunter2', str(lines))

    def test_events_are_filtered_by_acls_and_options(self):
        self.run_as('admin', 'topic create visible hidden -c retention.ms=1h')
        self.assertEqual(self.events('bob'), [])
        self.run_as('admin', 'acl add bob describe --topic visible')
        self.assertEqual([(e['event'], e['topic'], 'principal' in e) for e in self.events('bob')], [('topic_created', 'visible', False)])
        self.assertEqual([e['event'] for e in self.events('admin', '--topic hidden --since 1h')], ['topic_created', 'config_changed'])
        self.assertEqual([e['event'] for e in self.events('admin', '--limit 1')], ['acl_created'])
        self.assertEqual(self.events('admin', '--since 2999-01-01'), [])

    def test_rebalances_have_reasons_and_group_names_stay_values(self):
        group = 'g"}\n{"event":"forged'
        self.run_as('admin', 'topic create orders')
        self.run_as('admin', 'produce orders', text='a\n')
        subprocess.run(['kcat', '-b', f'127.0.0.1:{self.broker.port}', '-X', 'auto.offset.reset=earliest', '-e', '-G', group, 'orders'],
                       capture_output=True, timeout=60, check=True)
        lines = logged(self.broker, 'member_count=0.*\n')
        self.assert_once(lines, 'rebalance_started', group=group, reason='member joined', client='127.0.0.1')
        self.assert_once(lines, 'rebalance_completed', group=group, generation=1, member_count=1)
        self.assert_once(lines, 'rebalance_started', group=group, reason='member left')
        self.assertEqual(select(lines, 'offsets_reset') + select(lines, 'forged'), [])

    def test_silencing_the_events_is_logged(self):
        self.run_as('admin', 'config set broker-logger 1 events=ERROR')
        self.assert_once(logged(self.broker, 'key=events.*\n'), 'config_changed', new='ERROR', principal='User:admin')

    def test_restart_restores_events_without_logging_them_again(self):
        self.run_as('admin', 'topic create before')
        self.broker.said('topic=before.*\n')
        self.broker.kill()
        self.broker.start()
        self.run_as('admin', 'topic create after')
        self.assert_once(logged(self.broker, 'topic=after.*\n'), 'topic_created', topic='before')
        self.assert_once(self.events('admin'), 'topic_created', topic='before', principal='User:admin')


class ThreeNodes(EventTest):
    def setUp(self):
        self.nodes = self.enterContext(Jackdaws([JSON_LOG]))
        self.nodes.create_topic('orders', 3)
        self.victim = self.nodes.controller()
        self.survivors = [node for node in NODES if node != self.victim]

    def events(self):
        return json.loads(jackdaw('-b', self.nodes.servers(), 'cluster', 'events', '-o', 'json'))

    def test_events_outlive_a_killed_controller(self):
        self.nodes.kill(self.victim)
        logs = [logged(self.nodes.brokers[node], 'ISR shrunk.*\n') for node in self.survivors]
        for lines in (*logs, self.events()):
            self.assert_once(lines, 'topic_created', topic='orders', principal='User:ANONYMOUS', client='127.0.0.1')
            self.assert_once(lines, 'broker_fenced', broker=self.victim, level='warning')
            self.assert_once(lines, 'leader_changed', topic='orders', old_leader=str(self.victim), reason='broker fenced')
            self.assertIn(select(lines, 'controller_elected')[-1]['controller'] % 100, self.survivors)

    def test_controlled_shutdown_is_not_reported_as_a_failure(self):
        self.nodes.stop(self.victim)
        for node in self.survivors:
            lines = logged(self.nodes.brokers[node], 'Broker controlled shutdown completed.*\n')
            self.assert_once(lines, 'leader_changed', old_leader=str(self.victim), reason='controlled shutdown')
            self.assertEqual([line for line in lines if line['message'].startswith(('Broker fenced', 'Node unreachable'))], [])

    def test_deleted_records_are_collected_from_each_leader(self):
        folder = self.nodes.brokers[1].folder
        for partition in range(3):
            jackdaw('-b', self.nodes.servers(), 'produce', 'orders', '-p', str(partition), text='a\nb\n')
        offsets = [{'topic': 'orders', 'partition': partition, 'offset': 1} for partition in range(3)]
        (folder / 'offsets.json').write_text(json.dumps({'version': 1, 'partitions': offsets}))
        subprocess.run(['kafka-delete-records', '--bootstrap-server', self.nodes.servers(), '--offset-json-file', folder / 'offsets.json'],
                       executable=BIN / 'jackdaw', capture_output=True, timeout=60, check=True)
        deleted = select(self.events(), 'records_deleted', old_start_offset=0, new_start_offset=1, principal='User:ANONYMOUS')
        self.assertEqual({e['partition']: e['broker'] for e in deleted}, self.nodes.leaders('orders'))


if __name__ == '__main__':
    unittest.main()

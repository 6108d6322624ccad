#!/usr/bin/env python3
"""kafka-topics, kafka-configs, kafka-client-metrics, kafka-acls and kafka-delegation-tokens, and what they leave on the server."""
import json
import os
import pathlib
import subprocess
import tempfile
import time
import unittest
from typing import Any

from support.broker import BIN, Broker, free_port
from support.three_nodes import Jackdaws

SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required'


class Tools(unittest.TestCase):
    port = 0

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def tool(self, line: str, status: int = 0, port: int = 0, stdin: int = subprocess.DEVNULL) -> str:
        """Standard output, and after a failure standard error, too."""
        name, *words = line.split(' ')
        link = self.folder / f'kafka-{name}.sh'
        if not link.exists():
            link.symlink_to((BIN / 'jackdaw').resolve())
        done = subprocess.run([str(link), '--bootstrap-server', f'127.0.0.1:{port or self.port}', *words], cwd=self.folder, stdin=stdin,
                              capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, status, f'{line}: {done.stdout}{done.stderr}')
        self.stderr = done.stderr
        return done.stdout + (done.stderr if status else '')

    def rows(self, line: str, *keys: str) -> list[tuple[Any, ...]]:
        """What jackdaw's own verb sees."""
        said = subprocess.run([str(BIN / 'jackdaw'), '-b', f'127.0.0.1:{self.port}', '-o', 'json', *line.split()], capture_output=True,
                              timeout=60, check=True)
        return sorted(tuple(row[key] for key in keys) for row in json.loads(said.stdout))


class OneNode(Tools):
    def setUp(self) -> None:
        super().setUp()
        self.port = free_port()
        self.secure = free_port([self.port])
        self.enterContext(Broker(port=self.port, overrides=[
            f'listeners=PLAINTEXT://127.0.0.1:{self.port},SASL_PLAINTEXT://127.0.0.1:{self.secure}',
            'sasl.enabled.mechanisms=SCRAM-SHA-256', 'delegation.token.secret.key=key', 'super.users=User:ANONYMOUS',
            'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer']))

    def login(self, user: str, password: str, more: str = '') -> str:
        (self.folder / 'login').write_text('security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\n'
                                           f'sasl.jaas.config={SCRAM} username="{user}" password="{password}"{more};\n')
        return '--command-config login'

    def test_topics_are_chosen_by_their_whole_names(self) -> None:
        for name in 'orders', 'orders-dlq', 'pay':
            self.assertEqual(self.tool(f'topics --create --topic {name} --config retention.ms=9'), f'Created topic {name}.\n')
        self.assertEqual(self.tool('topics --create --topic pay --partitions 5 --if-not-exists'), '')
        self.assertIn("command : Topic 'pay' already exists.", self.tool('topics --create --topic pay', 1))
        self.tool('topics --alter --topic orders.* --partitions 3')
        described = self.tool('topics --describe --topic orders-dlq,pay --partition-size-limit-per-response 2')
        self.assertEqual(described.count('\tElr: \tLastKnownElr: \n'), 4)
        self.assertIn('\tPartitionCount: 3\tReplicationFactor: 1\tConfigs: min.insync.replicas=1,retention.ms=9\n', described)
        for refused in '*', 'rder', 'orders --exclude-internal', 'orders --topic pay', 'orders --unavailable-partitions':
            self.tool(f'topics --delete --topic {refused}', 1)
        self.tool('topics --delete --topic orders')
        self.assertEqual(self.rows('topic list', 'topic', 'partitions'), [('orders-dlq', 3), ('pay', 1)])

    def test_settings_quotas_and_subscriptions_change(self) -> None:
        self.tool('topics --create --topic t --config flush.ms=1')
        self.tool('configs --alter --topic t --add-config cleanup.policy=[compact,delete] --delete-config flush.ms')
        self.assertEqual(self.rows('topic describe t', 'configs'), [({'cleanup.policy': 'compact,delete'},)])
        self.assertEqual(self.tool('configs --describe --topic t').count('sensitive='), 1)
        self.tool('configs --alter --broker= --add-config message.max.bytes=5', 1)
        self.tool('configs --alter --entity-type clients --entity-type users --entity-name app --entity-default '
                  '--add-config producer_byte_rate=20000000')
        self.assertEqual(self.rows('quota describe', 'user', 'client_id', 'value'), [('(default)', 'app', 20_000_000)])
        self.assertEqual(self.tool('configs --describe --client app'), '')
        self.assertEqual(self.tool('configs --describe --user-defaults --client app'),
                         "Quota configs for the default user-principal, client-id 'app' are producer_byte_rate=2.0E7\n")
        self.tool('client-metrics --alter --name m --interval 5000 --metrics a --metrics b')
        self.tool('client-metrics --alter --name m --interval=')
        self.assertEqual(self.rows('config describe client-metrics m', 'name', 'value'), [('metrics', 'a,b')])
        self.assertIn('client metrics command : Invalid value', self.tool('client-metrics --alter --name m --interval 1', 1))
        self.tool('client-metrics --delete --name m')
        self.assertEqual(self.tool('client-metrics --list'), '\n')

    def test_acls_go_only_when_that_is_meant(self) -> None:
        self.tool('acls --add --allow-principal User:a --consumer --topic t --group g')
        self.assertIn('already exists', self.tool('acls --add --allow-principal User:a --operation Read --topic t'))
        self.assertIn('--force', self.tool('acls --remove --topic t', 1))
        self.tool('acls --remove --topic t --operation Read --force', 1)
        self.tool('acls --remove --topic t --allow-principal User:a --force')   # only an entry for ALL
        for answer, left in (b'n\n', 3), (b'y\n', 2):
            keyboard, terminal = os.openpty()
            self.addCleanup(os.close, keyboard)
            self.addCleanup(os.close, terminal)
            os.write(keyboard, answer)
            self.tool('acls --remove --topic t --allow-principal User:a --operation Read', stdin=terminal)
            self.assertEqual(len(self.rows('acl list', 'name')), left)
        self.tool('acls --remove --group g --force')
        self.assertEqual(self.rows('acl list', 'name', 'operation'), [('t', 'DESCRIBE')])

    def test_idempotent_write_applies_with_any_pattern_type(self) -> None:
        role = '--allow-principal User:a --producer --idempotent --topic t --resource-pattern-type'
        self.tool(f'acls --add {role} prefixed')
        self.assertIn(('kafka-cluster', 'IDEMPOTENT_WRITE'), self.rows('acl list', 'name', 'operation'))
        self.tool(f'acls --remove --force {role} any')
        self.assertEqual(self.rows('acl list', 'name'), [])

    def test_topic_patterns_have_their_java_meaning(self) -> None:
        for name in 'abc':
            self.tool(f'topics --create --topic {name}')
        self.assertIn('POSIX bracket class', self.tool('topics --delete --topic [[:alpha:]]', 1))
        self.tool('topics --delete --topic [a-c&&b]')
        self.assertEqual(self.rows('topic list', 'topic'), [('a',), ('c',)])

    def test_json_files_can_have_trailing_text_and_errors_give_a_position(self) -> None:
        self.tool('topics --create --topic t')
        entry = {'topic': 't', 'partition': 0, 'offset': 0, 'replicas': [1]}
        (self.folder / 'saved').write_text(json.dumps({'partitions': [entry], 'topics': [entry]}) + '\n\nSave this\n')
        (self.folder / 'two').write_text((self.folder / 'saved').read_text() + json.dumps(entry))
        (self.folder / 'broken').write_text('{"partitions":\n[,]}')
        for command in ('reassign-partitions --execute --reassignment-json-file', 'delete-records --offset-json-file',
                        'reassign-partitions --generate --broker-list 1 --topics-to-move-json-file',
                        'leader-election --election-type preferred --path-to-json-file'):
            self.assertRegex(self.tool(f'{command} saved'), 't-0|"t"')
            self.assertNotIn('ignoring', self.stderr)
            self.tool(f'{command} two')
            self.assertRegex(self.stderr, 'Warning: ignoring .* line 4, column 1')
            self.assertIn('line 2, column 2', self.tool(f'{command} broken', 1))

    def test_a_password_and_a_token_log_in(self) -> None:
        for wrong in '[iterations=1,password=hush]', 'password=hush', '[password=hush],hush', '[hush]':
            self.assertNotIn('hush', self.tool(f'configs --alter --user a --add-config SCRAM-SHA-256={wrong}', 1))
        self.tool('configs --alter --user a --add-config SCRAM-SHA-256=[iterations=4100,password=p,=q]')
        self.assertEqual(self.rows('user list', 'user', 'iterations'), [('a', 4100)])
        created = self.tool(f'delegation-tokens --create --max-life-time-period -1 {self.login("a", "p,=q")}', port=self.secure)
        token, hmac = created.splitlines()[-1].split()[:2]
        self.tool(f'topics --list {self.login(token, hmac, " tokenauth=true")}', port=self.secure)
        tokens = f'delegation-tokens {self.login("a", "p,=q")}'
        self.assertIn(token, self.tool(f'{tokens} --describe', port=self.secure))
        self.assertNotIn(hmac, self.tool(f'{tokens} --renew --renew-time-period 600000 --hmac {hmac}', port=self.secure))
        self.tool(f'{tokens} --expire --expiry-time-period -1 --hmac {hmac}', port=self.secure)
        self.assertIn('tokens : 0', self.tool(f'{tokens} --describe', port=self.secure))


class ThreeNodes(Tools):
    def test_describe_shows_the_partitions_of_a_stopped_node(self) -> None:
        cluster = self.enterContext(Jackdaws())
        self.port = cluster.ports[2]
        self.tool('topics --create --topic t --replica-assignment 1:2,2:3')
        self.tool('topics --create --topic u --replica-assignment 3')
        self.assertEqual(self.tool('configs --describe --entity-type brokers').count('Dynamic configs for broker'), 3)
        self.assertEqual(self.tool('topics --describe --under-replicated-partitions'), '')
        cluster.stop(3)
        deadline = time.monotonic() + 30
        while 'Topic: t\tPartition: 1\tLeader: 2\t' not in (lagging := self.tool('topics --describe --under-replicated-partitions')):
            self.assertLess(time.monotonic(), deadline, lagging)
            time.sleep(0.05)
        self.assertNotIn('Topic: t\tPartition: 0', lagging)
        self.assertRegex(self.tool('topics --describe --unavailable-partitions'), r'^\tTopic: u\tPartition: 0\tLeader: none\t.*\n$')


if __name__ == '__main__':
    unittest.main()

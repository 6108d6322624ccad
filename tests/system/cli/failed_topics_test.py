#!/usr/bin/env python3
"""Commands that cover several topics print those that work, and report those that fail."""
import json
import re
import socket
import subprocess
import unittest

from support import api
from support.broker import BIN, Broker
from support.three_nodes import Jackdaws

SETTINGS = ('authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'allow.everyone.if.no.acl.found=true')
LEADERS = {'first': 1, 'hidden': 1, 'offline': 2, 'unreachable': 3, 'working': 1}
TOPIC, LITERAL, DESCRIBE, ALLOW = 2, 3, 8, 3


class FailedTopics(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        # Node 3 advertises a port that refuses connections, so it remains a leader that clients cannot reach.
        refusing = cls.enterClassContext(socket.socket())
        refusing.bind(('127.0.0.1', 0))
        cls.nodes = Jackdaws(SETTINGS)
        cls.nodes.brokers[3].arguments += ['--override', f'advertised.listeners=PLAINTEXT://127.0.0.1:{refusing.getsockname()[1]}']
        cls.enterClassContext(cls.nodes)
        client = cls.enterClassContext(api.Connection(cls.nodes.ports[1]))
        for name, leader in LEADERS.items():
            client.create_topic(name, 1, nodes=[leader])
            cls.nodes.leaders(name, [1] if leader == 1 else [1, leader])
        client.create_topic('wide', 1, nodes=[1])
        client.ask('create_partitions', 3, topics=[{'name': 'wide', 'count': 2, 'assignments': [{'broker_ids': [3]}]}], timeout_ms=30_000)
        cls.nodes.ask(lambda client: len(client.metadata(['wide'])[1]['wide'][1]) == 2 or None, [1])
        client.produce('working', 0, [b'x'] * 3)
        # With an ACL, the topic no longer allows every operation: its configs become unreadable.
        client.ask('create_acls', 3, creations=[{'resource_type': TOPIC, 'resource_name': 'hidden', 'resource_pattern_type': LITERAL,
                                                 'principal': 'User:*', 'host': '*', 'operation': DESCRIBE, 'permission_type': ALLOW}])
        cls.nodes.stop(2)
        cls.nodes.ask(lambda client: client.metadata(['offline'])[1]['offline'][1][0][1] == -1 or None, [1])

    def run_command(self, line, status):
        program, *words = line.split()
        server = ['-b' if program == 'jackdaw' else '--bootstrap-server', f'127.0.0.1:{self.nodes.ports[1]}']
        done = subprocess.run([program, *server, *words], executable=BIN / 'jackdaw', stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, timeout=90, check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        return done

    def test_topic_describe_continues_after_failed_topics(self):
        done = self.run_command('jackdaw topic describe --offsets first hidden offline working', status=1)
        self.assertEqual(re.findall(r'^topic (\S+)', done.stdout, re.M), ['first', 'working'])
        self.assertIn("topic 'hidden': TOPIC_AUTHORIZATION_FAILED", done.stderr)
        self.assertIn("topic 'offline' partition 0 has no leader", done.stderr)

    def test_topic_describe_continues_after_a_missing_topic(self):
        done = self.run_command('jackdaw -o json topic describe --offsets missing working', status=4)
        self.assertEqual([(t['topic'], t['partitions'][0]['end']) for t in json.loads(done.stdout)], [('working', 3)])
        self.assertIn('missing', done.stderr)
        self.assertEqual(self.run_command('jackdaw -o json topic describe missing', status=4).stdout, '')

    def test_json_output_reports_every_failure(self):
        done = self.run_command('jackdaw -o json topic describe hidden missing working', status=1)
        self.assertEqual(re.findall(r"topic '(\w+)'", done.stderr), ['missing', 'hidden'])

    def test_topic_create_reports_every_failure(self):
        done = self.run_command('jackdaw -o json topic create bad/name first --replicas 1', status=1)
        self.assertEqual(re.findall(r"^jackdaw: topic '(\S+)':", done.stderr, re.M), ['first', 'bad/name'])

    def test_json_output_warns_of_an_incomplete_result(self):
        done = self.run_command('jackdaw -o json topic clients unreachable', status=0)
        self.assertIn('no usage report from broker 3', done.stderr)

    def test_get_offsets_prints_the_working_partitions_of_a_topic(self):
        done = self.run_command('kafka-get-offsets --topic wide', status=1)
        self.assertEqual(done.stdout.split(), ['wide:0:0'])
        self.assertEqual(re.findall(r'topic-partition (\S+)', done.stderr), ['wide:1'])

    def test_get_offsets_skips_an_offline_partition(self):
        done = self.run_command('kafka-get-offsets --topic offline|working', status=0)
        self.assertEqual(done.stdout.split(), ['working:0:3'])
        self.assertIn('offline:0', done.stderr)

    def test_get_offsets_continues_after_an_unreachable_leader(self):
        done = self.run_command('kafka-get-offsets --topic first|unreachable|working', status=1)
        self.assertEqual(done.stdout.split(), ['first:0:0', 'working:0:3'])
        self.assertIn('unreachable:0', done.stderr)

    def test_kafka_configs_reports_a_denied_topic(self):
        done = self.run_command('kafka-configs --describe --entity-type topics', status=1)
        self.assertEqual(re.findall(r'configs for topic (\S+)', done.stdout), sorted({*LEADERS, 'wide'} - {'hidden'}))


class MissingNames(unittest.TestCase):
    def test_json_output_reports_each_name(self):
        with Broker() as broker:
            for noun, verb in ('topic', 'delete'), ('group', 'delete'), ('group', 'describe'):
                done = subprocess.run([BIN / 'jackdaw', '-b', f'127.0.0.1:{broker.port}', '-o', 'json', noun, verb, 'one', 'two'],
                                      stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=90, check=False)
                self.assertEqual((done.returncode, re.findall(rf"{noun} '(\w+)'", done.stderr)), (4, ['one', 'two']), done.stderr)


if __name__ == '__main__':
    unittest.main()

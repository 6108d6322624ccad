#!/usr/bin/env python3
"""`jackdaw cluster explain --production` and the console read the facts of real clusters."""
import json
import pathlib
import subprocess
import tempfile
import time
import unittest

from support.broker import BIN, Broker, free_port
from support.console import Consoles
from support.three_nodes import are_all_up, wait_until_each
from support.waiting import wait_until


def jackdaw(*arguments):
    return subprocess.run([BIN / 'jackdaw', *map(str, arguments)], capture_output=True, text=True, timeout=90, check=False)


def checks(*connection):
    return {row['check']: row for row in json.loads(jackdaw(*connection, '-o', 'json', 'cluster', 'explain', '--production').stdout)}


class DedicatedController(Consoles):
    """Node 1 is the controller. Only the broker's file has the minimum replication factor."""

    def properties(self, node):
        own = dict(line.split('=', 1) for line in super().properties(node))
        *of_broker, of_controller = own['listeners'].split(',')
        own |= {'controller.quorum.voters': f'1@127.0.0.1:{self.quorum_ports[1]}', 'default.replication.factor': 3}
        if node == 1:
            own |= {'process.roles': 'controller', 'listeners': of_controller, 'jackdaw.console.listeners': '',
                    'jackdaw.schema.registry.listeners': ''}
        else:
            own |= {'process.roles': 'broker', 'listeners': ','.join(of_broker), 'jackdaw.min.replication.factor': 3}
        return [f'{key}={value}' for key, value in own.items()]

    def wait_until_ready(self):
        wait_until(lambda: all(map(self.is_ready, self.nodes)), 'the nodes to start')


class ProductionChecks(unittest.TestCase):
    def wait_for(self, connection, check, status):
        deadline = time.monotonic() + 30
        while (found := checks(*connection))[check]['status'] != status and time.monotonic() < deadline:
            time.sleep(0.2)
        self.assertEqual(found[check]['status'], status, found[check])
        return found

    def test_default_node_fails_and_the_fixes_work(self):
        cluster = self.enterContext(Consoles(nodes=1))
        server = ('-b', cluster.servers())
        cluster.jackdaw('topic', 'create', 'orders')
        text = jackdaw(*server, 'cluster', 'explain', '--production')
        self.assertEqual(text.returncode, 1)
        self.assertIn('the replication factor is 1 (topic orders)', text.stdout)
        found = checks(*server)
        self.assertEqual({name for name, row in found.items() if row['status'] == 'not_checked'}, {'voter_racks'})
        self.assertEqual({row['check']: row['status'] for row in cluster.api(1).get('/production-checks')['checks']},
                         {name: row['status'] for name, row in found.items()})
        skips = [word for name, row in found.items() if row['status'] != 'passed' for word in ('--skip', name)]
        self.assertEqual(jackdaw(*server, 'cluster', 'explain', '--production', *skips).returncode, 0)
        self.assertEqual(jackdaw(*server, 'cluster', 'explain', '--production', '--skip', 'tsl').returncode, 2)
        for name in 'deletion_protection', 'connection_limits':
            cluster.jackdaw(*found[name]['fix'].split('`')[1].split()[1:])
            self.wait_for(server, name, 'passed')

    def test_reports_unsigned_tokens_and_acls_for_everyone(self):
        oauth = ['listener.name.clients.sasl.enabled.mechanisms=SCRAM-SHA-256,OAUTHBEARER',
                 ('listener.name.clients.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.'
                  'OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="test";')]
        cluster = self.enterContext(Consoles(nodes=1, secured=True, settings=oauth))
        admin = cluster.cli()[1:]
        found = self.wait_for(admin, 'authorization', 'passed')
        self.assertEqual(found['authentication']['details'], 'listener CLIENTS accepts unsigned OAUTHBEARER tokens for any user (broker 1)')
        cluster.jackdaw('acl', 'add', 'User:*', 'all', '--cluster')
        self.assertIn('allows User:* ALL', self.wait_for(admin, 'authorization', 'failed')['authorization']['details'])

    def test_reports_what_a_dedicated_controller_lacks(self):
        cluster = self.enterContext(DedicatedController(nodes=2))
        server = cluster.cli(node=2)[1:]
        found = self.wait_for(server, 'min_replication_factor', 'failed')
        self.assertIn('listener CONTROLLER uses PLAINTEXT (broker 2)', found['tls']['details'])
        cluster.jackdaw('topic', 'create', 'before', '-r', 1, node=2)
        cluster.jackdaw('config', 'set', 'broker', 'default', 'jackdaw.min.replication.factor=3', node=2)
        self.wait_for(server, 'min_replication_factor', 'passed')
        self.assertIn('below jackdaw.min.replication.factor=3', jackdaw(*server, 'topic', 'create', 'after', '-r', 1).stderr)

    def test_security_init_passes_the_security_checks(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-')))
        port = free_port(beside=[10 * node + listener for node in range(3) for listener in range(3) if node + listener])
        self.assertEqual(jackdaw('security', 'init', '--directory', folder, '--nodes', 3, '--port', port).returncode, 0)
        nodes = [Broker((), properties=(folder / f'node-{node}.properties').read_text()) for node in (1, 2, 3)]
        for node in nodes:
            self.addCleanup(node.__exit__)
            node.launch()
        admin = ('--config', folder / 'admin.properties')
        wait_until_each([f'localhost:{port + 10 * node}' for node in range(3)],
                        lambda server: jackdaw(*admin, '-b', server, '-o', 'json', 'cluster', 'brokers'), are_all_up)
        found = self.wait_for(admin, 'authentication', 'passed')
        self.assertEqual({row['status'] for row in found.values() if row['category'] == 'security'}, {'passed', 'not_applicable'})

        jackdaw(*admin, 'config', 'set', 'broker', 'default', 'jackdaw.min.replication.factor=3')
        self.wait_for(admin, 'min_replication_factor', 'passed')
        self.assertIn('below jackdaw.min.replication.factor=3', jackdaw(*admin, 'topic', 'create', 'orders', '-r', 2).stderr)
        self.assertEqual(jackdaw(*admin, 'topic', 'create', 'orders').returncode, 0)
        self.wait_for(admin, 'min_insync_replicas', 'passed')

        nodes[2].kill()
        self.assertIn('(broker 3)', self.wait_for(admin, 'audit_log', 'not_checked')['audit_log']['details'])


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Two commands rotate a service's password through a second user."""
import json
import subprocess
import unittest

from support.broker import BIN
from support.console import Consoles


class PasswordRotation(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Consoles(nodes=1, secured=True))
        self.jackdaw = self.cluster.jackdaw
        self.jackdaw('topic', 'create', 'orders', '-p', 1)
        self.old = self.add('billing', '-m', 'SCRAM-SHA-256')
        self.jackdaw('acl', 'add', 'billing', 'produce', '--topic', 'orders')
        self.jackdaw('acl', 'add', 'billing', 'read', '--topic', 'payroll', '--deny')
        self.jackdaw('quota', 'set', '--user', 'billing', 'producer_byte_rate=10M')
        self.jackdaw('quota', 'set', '--user', 'billing', '--client-id', 'batch', 'consumer_byte_rate=1M')

    def add(self, user, *arguments):
        path = self.cluster.brokers[1].folder / f'{user}.properties'
        path.write_text(self.jackdaw('user', 'add', user, '--print-client', 'java', *arguments))
        return path

    def run_as(self, config, *arguments):
        return subprocess.run([BIN / 'jackdaw', '-b', f'127.0.0.1:{self.cluster.ports[1]}', '--config', config, *arguments], input='x\n',
                              capture_output=True, text=True, timeout=60, check=False)

    def entries(self, user):
        """The user's credentials, ACLs and quotas, without its name."""
        rows = [json.dumps(row) for command in (('user', 'list'), ('acl', 'list'), ('quota', 'describe'))
                for row in json.loads(self.jackdaw('-o', 'json', *command))]
        return sorted(row.replace(f'{user}"', '"') for row in rows if f'{user}"' in row)

    def test_both_users_work_until_the_first_is_removed(self):
        before = self.entries('billing')
        self.assertEqual(len(before), 7)
        new = self.add('billing-2', '--copy-from', 'billing')
        self.assertEqual([self.run_as(config, 'produce', 'orders').returncode for config in (self.old, new)], [0, 0])
        self.jackdaw('user', 'remove', 'billing', '--purge')
        self.assertEqual([self.run_as(config, 'produce', 'orders').returncode for config in (self.old, new)], [2, 0])
        self.assertEqual((self.entries('billing'), self.entries('billing-2')), ([], before))

    def test_rejects_a_user_that_exists_or_has_other_acls(self):
        self.jackdaw('acl', 'add', 'former', 'read', '--topic', 'orders')
        for user, source, status in (('admin', 'billing', 5), ('former', 'billing', 5), ('new', 'missing', 4), ('new', '*', 2),
                                     ('User:b2', 'billing', 2)):
            before = self.entries(user)
            self.jackdaw('user', 'add', user, '--copy-from', source, status=status)
            self.assertEqual(self.entries(user), before)

    def test_purge_completes_an_earlier_removal(self):
        self.jackdaw('user', 'remove', 'billing')
        self.jackdaw('user', 'remove', 'billing', '--purge', status=2)   # the ACLs could belong to a certificate
        self.assertEqual(len(self.entries('billing')), 6)
        self.jackdaw('user', 'remove', 'billing', '--purge', '--yes')
        self.assertEqual(self.entries('billing'), [])
        self.jackdaw('user', 'remove', 'billing', '--purge', status=4)
        self.jackdaw('user', 'remove', '*', '--purge', status=2)

    def test_purge_requires_confirmation_to_open_a_topic(self):
        with Consoles(nodes=1, secured=True, settings=['allow.everyone.if.no.acl.found=true']) as cluster:
            cluster.jackdaw('user', 'add', 'billing')
            cluster.jackdaw('acl', 'add', 'billing', 'read', '--topic', 'orders')
            cluster.jackdaw('user', 'remove', 'billing', '--purge', status=2)
            self.assertEqual(['billing' in cluster.jackdaw(command, 'list') for command in ('user', 'acl')], [True, True])

    def test_a_service_sees_only_the_lag_of_its_groups(self):
        self.run_as(self.old, 'produce', 'orders')
        for group in 'own', 'other':
            self.jackdaw('group', 'reset', group, '-t', 'orders', '--to-earliest', '--execute')
        self.jackdaw('acl', 'add', 'billing', 'read', '--group', 'own')
        rows = json.loads(self.run_as(self.old, '-o', 'json', 'group', 'list').stdout)
        self.assertEqual([(row['group'], row['lag']) for row in rows], [('own', 1)])
        self.jackdaw('acl', 'add', 'billing', 'describe', 'describe_configs', '--cluster')
        for output in 'json', 'table':
            done = self.run_as(self.old, '-o', output, 'cluster', 'explain')
            self.assertIn('The check for stuck groups is incomplete', done.stderr)
            self.assertEqual(done.stdout.strip(), '[]' if output == 'json' else '')


if __name__ == '__main__':
    unittest.main(warnings='ignore')

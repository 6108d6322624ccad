#!/usr/bin/env python3
"""An ALLOW ACL that the current primary lacks does not grant access on the old primary, unless the operator accepts it."""
import re
import shlex
import unittest

from support.links import AUTHORIZER, LinkTest, ThreeNodes, numbers

SECURED = (AUTHORIZER, 'super.users=User:ANONYMOUS')
ORDERS, PREFIX = ('--topic', 'orders'), ('--topic', 'o', '--prefix')
PAY = ('--topic', 'pay', '--prefix')
MARKER = 'User:jackdaw-link-failback'


def grants(site):
    return {(acl['principal'], acl['name']) for acl in site.json('acl', 'list') if acl['principal'] != MARKER}


class Failback(LinkTest):
    def linked_pair(self, *topics):
        primary, standby = self.start(*SECURED), self.start(*SECURED)
        for topic in topics:
            primary.create(topic)
        standby.link_to(primary, '--acls')
        self.wait_for(standby, lambda: {standby.state(topic) for topic in topics}, {'mirroring'})
        return primary, standby

    def rejection(self, site, *command):
        """Returns the arguments of the `jackdaw` command that the error suggests."""
        self.wait_for(site, lambda: 'Rejected' in site.link(*command, '--execute', check=False).stderr)
        error = ' '.join(site.link(*command, '--execute', check=False).stderr.split())
        return shlex.split(re.search(r'`jackdaw (acl remove [^`]*)`', error)[1])

    def test_prefix_whose_literal_copy_was_deleted_rejects_the_failback(self):
        primary, standby = self.linked_pair('offers', 'orders')
        standby.promote(topics='offers')
        primary.run('acl', 'add', 'alice', 'read', *PREFIX)
        self.wait_for(standby, lambda: grants(standby), {('User:alice', 'orders')})
        standby.link('failover', '--execute')
        primary.link_to(standby, '--acls', '--topics', 'orders')
        # The link could not apply a later deletion of the literal ACL to the prefixed ACL.
        self.rejection(primary, 'failback')
        standby.run('acl', 'remove', 'alice', 'read', *ORDERS)
        fix = self.rejection(primary, 'failback')
        self.assertIn(('User:alice', 'o'), grants(primary))
        self.assertFalse(primary.is_read_only('orders'))
        primary.run(*fix)
        self.wait_for(primary, lambda: primary.link('failback', '--execute', check=False).returncode, 0)
        self.wait_for(primary, lambda: (primary.state('orders'), grants(primary)), ('mirroring', set()))

    def test_accepted_acl_must_be_accepted_again_for_the_promotion(self):
        primary, standby = self.linked_pair('orders')
        standby.link('failover', '--execute')
        for user in 'alice', 'ANONYMOUS':
            primary.run('acl', 'add', user, 'read', *ORDERS)
        primary.link_to(standby, '--acls')
        primary.link('failback', '--execute', '--allow-local-acls')
        fix = self.rejection(primary, 'promote', '--no-fence', '--topics', 'orders', '--quiet-period', '100ms')
        self.assertEqual(fix, ['acl', 'remove', 'User:alice', 'read', *ORDERS])
        self.assertEqual(primary.state('orders'), 'mirroring')
        primary.promote('--allow-local-acls')
        self.wait_for(primary, lambda: primary.state('orders'), 'promoted')

    def test_acls_that_the_standby_copied_need_no_override(self):
        primary, standby = self.linked_pair('orders')
        for user, *rest in (('CN=link', 'read', '--topic', '*'), ('broker', 'all', '--topic', '*'), ('*', 'describe', *PREFIX),
                            ('monitor', 'describe', '--group', '*'), ('alice', 'read', *ORDERS)):
            primary.run('acl', 'add', user, *rest)
        copied = grants(primary)
        self.wait_for(standby, lambda: grants(standby), copied)
        standby.link('failover', '--execute')
        primary.link_to(standby, '--acls')
        primary.link('failback', '--execute')
        primary.promote()
        primary.link('delete')
        standby.link('resume')
        standby.link('failback', '--execute')
        self.assertEqual((grants(primary), grants(standby)), (copied, copied))

    def test_failover_reports_a_local_acl_and_completes(self):
        primary, standby = self.linked_pair('orders')
        standby.link('failover', '--execute')
        primary.run('acl', 'add', 'alice', 'read', *ORDERS)
        primary.link_to(standby, '--acls')
        primary.link('failback', '--execute', '--allow-local-acls')
        standby.stop()
        self.wait_for(primary, lambda: 'User:alice' in primary.link('failover').stdout)
        primary.link('failover', '--execute')
        self.assertFalse(primary.is_read_only('orders'))

    def test_local_prefix_on_a_topic_created_after_the_failover_rejects_the_failback_and_the_promotion(self):
        primary, standby = self.linked_pair('orders')
        standby.link('failover', '--execute')
        primary.create('local')
        standby.create('payroll')
        primary.link_to(standby, '--acls')
        self.wait_for(primary, lambda: primary.state('payroll'), 'mirroring')
        primary.run('acl', 'add', 'eve', 'read', *PAY)
        fix = ['acl', 'remove', 'User:eve', 'read', *PAY]
        self.assertEqual(self.rejection(primary, 'failback'), fix)
        primary.link('failback', '--execute', '--allow-local-acls')
        primary.promote(topics='orders')
        self.assertEqual(self.rejection(primary, 'promote', '--no-fence', '--topics', 'payroll', '--quiet-period', '100ms'), fix)

    def withhold_payroll(self, deletes_link=False):
        primary, standby = self.linked_pair('orders')
        primary.run('acl', 'add', 'eve', 'read', *PAY)
        self.wait_for(standby, lambda: grants(standby), {('User:eve', 'pay')})
        standby.link('failover', '--execute')
        if deletes_link:
            standby.link('delete')
            primary.run('acl', 'add', 'monitor', 'describe', '--topic', '*')   # exposes no records, so it withholds no mirror
        standby.run('acl', 'remove', 'eve', 'read', *PAY)
        for topic in 'payroll', 'invoices':
            standby.create(topic)
            standby.write(topic, numbers(3))
        primary.link_to(standby, '--acls')
        self.assert_mirrored(standby, primary, 'invoices')
        self.assertNotIn('payroll', primary.topics())
        self.wait_for(primary, lambda: any(entry['name'] == 'payroll' and 'jackdaw acl remove' in entry['reason']
                                           for entry in primary.link_status()['links'][0]['omissions']))
        return primary, standby

    def test_new_mirror_waits_until_the_failback_removes_a_revoked_acl(self):
        primary, standby = self.withhold_payroll()
        primary.link('failback', '--execute')
        self.assert_mirrored(standby, primary, 'payroll')
        self.assertEqual(grants(primary), set())

    def test_new_mirror_waits_until_the_operator_removes_a_revoked_acl(self):
        primary, standby = self.withhold_payroll()
        primary.run('acl', 'remove', 'eve', 'read', *PAY)
        self.assert_mirrored(standby, primary, 'payroll')

    def test_new_mirror_waits_although_the_standby_has_deleted_its_link(self):
        self.withhold_payroll(deletes_link=True)

    def check_revocation_for_a_later_topic(self, promotes, deletes=False, recreates_link=False):
        primary, standby = self.linked_pair('orders')
        primary.run('acl', 'add', 'eve', 'read', *PAY)
        self.wait_for(standby, lambda: grants(standby), {('User:eve', 'pay')})
        standby.link('failover', '--execute')
        primary.create('local')
        primary.link_to(standby, '--acls')
        primary.link('failback', '--execute')
        if promotes:
            primary.promote(topics='orders')
        if deletes:
            primary.run('topic', 'delete', 'orders')
        if recreates_link:
            primary.link('delete')
            standby.run('topic', 'delete', 'orders')
            primary.link_to(standby, '--acls')
        standby.create('payroll')
        self.wait_for(primary, lambda: primary.state('payroll'), 'mirroring')
        standby.run('acl', 'remove', 'eve', 'read', *PAY)
        self.wait_for(primary, lambda: grants(primary), set())

    def test_revocation_applies_to_a_topic_created_after_the_failback(self):
        self.check_revocation_for_a_later_topic(promotes=False)

    def test_revocation_applies_to_a_topic_created_after_the_failed_back_topics_were_promoted(self):
        self.check_revocation_for_a_later_topic(promotes=True)

    def test_revocation_applies_to_a_topic_created_after_the_failed_back_topics_were_deleted(self):
        self.check_revocation_for_a_later_topic(promotes=True, deletes=True)

    def test_revocation_applies_after_the_failed_back_topics_and_the_link_were_deleted(self):
        self.check_revocation_for_a_later_topic(promotes=True, deletes=True, recreates_link=True)

    def test_new_mirror_waits_for_an_acl_whose_revocation_no_link_recorded(self):
        primary, standby = self.linked_pair('orders')
        primary.run('acl', 'add', 'eve', 'read', *PAY)
        self.wait_for(standby, lambda: grants(standby), {('User:eve', 'pay')})
        standby.link('failover', '--execute')
        standby.link('delete')
        standby.run('acl', 'remove', 'eve', 'read', *PAY)
        primary.create('local')
        primary.link_to(standby, '--acls')
        primary.link('failback', '--execute')
        primary.run('acl', 'add', 'auditor', 'read', '--topic', '*')   # matches a mirror, so it withholds none
        for topic in 'payroll', 'invoices':
            standby.create(topic)
            standby.write(topic, numbers(3))
        self.assert_mirrored(standby, primary, 'invoices')
        self.assertNotIn('payroll', primary.topics())
        primary.run('acl', 'remove', 'eve', 'read', *PAY)
        self.assert_mirrored(standby, primary, 'payroll')

    def test_revocation_applies_after_a_full_copy_instead_of_a_failback(self):
        primary, standby = self.linked_pair('orders')
        primary.run('acl', 'add', 'eve', 'read', *PAY)
        self.wait_for(standby, lambda: grants(standby), {('User:eve', 'pay')})
        standby.link('failover', '--execute')
        primary.run('topic', 'delete', 'orders')
        standby.create('payroll')
        primary.link_to(standby, '--acls')
        self.wait_for(primary, lambda: primary.state('payroll'), 'mirroring')
        standby.run('acl', 'remove', 'eve', 'read', *PAY)
        self.wait_for(primary, lambda: grants(primary), set())

    def test_local_acl_does_not_affect_an_ordinary_link(self):
        source, target = self.linked_pair('orders')
        target.run('acl', 'add', 'eve', 'read', *PAY)
        source.create('payroll')
        source.write('payroll', numbers(3))
        self.assert_mirrored(source, target, 'payroll')
        target.promote()
        self.wait_for(target, lambda: target.state('payroll'), 'promoted')


class RollingRestart(LinkTest):
    def test_coordinator_without_an_authorizer_withholds_mirrors_if_other_brokers_have_one(self):
        source, target = self.start(*SECURED), self.enterContext(ThreeNodes(SECURED))
        target.run('acl', 'add', 'bob', 'read', '--topic', 'pay', '--prefix')
        target.link_to(source, '--acls', '--memory', '4M')
        target.stop(1)  # The broker with the lowest ID is the link coordinator.
        for process in target.processes(1):
            at = process.arguments.index(AUTHORIZER)
            del process.arguments[at - 1:at + 1]
        target.launch(1)

        def is_reported(name, reason):
            omissions = target.link_status()['links'][0]['omissions']
            return any(name in entry['name'] and reason in entry['reason'] for entry in omissions)

        self.wait_for(target, lambda: is_reported('', 'this cluster has no authorizer'))
        # These ACLs exceed the link's memory, so it cannot copy any ACL.
        for first in range(0, 150, 10):
            source.request('create_acls', 2, creations=[
                {'resource_type': 2, 'resource_name': 'absent', 'resource_pattern_type': 3, 'principal': f'User:{i}' + 'u' * 30_000,
                 'host': '*', 'operation': 3, 'permission_type': 3} for i in range(first, first + 10)])
        for topic in 'payroll', 'invoices':
            source.create(topic)
        source.write('invoices', numbers(3))
        self.wait_for(target, lambda: target.state('invoices'), 'mirroring')
        self.assert_mirrored(source, target, 'invoices')
        self.wait_for(target, lambda: is_reported('payroll', 'cannot copy its ACLs'))
        self.assertNotIn('payroll', target.topics())


if __name__ == '__main__':
    unittest.main(warnings='ignore')

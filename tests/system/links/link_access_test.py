#!/usr/bin/env python3
"""ACLs and quotas follow a topic's primary cluster, and survive the loss of the source."""
import shutil
import unittest

from support.links import AUTHORIZER, LinkTest, numbers

ORDERS, OFFERS, PREFIX, GROUP = ('--topic', 'orders'), ('--topic', 'offers'), ('--topic', 'o', '--prefix'), ('--group', 'billing')


def acls(site):
    """As "alice orders", with * after a prefix and ! before a DENY."""
    return {'!' * (acl['permission'] == 'DENY') + f'{acl["principal"][5:]} {acl["name"]}' + '*' * (acl['pattern'] == 'PREFIXED')
            for acl in site.json('acl', 'list')}


def has_quota(site):
    return 'alice' in site.run('quota', 'describe').stdout


class Access(LinkTest):
    def secured(self):
        return self.start(AUTHORIZER, 'super.users=User:ANONYMOUS')

    def linked_with(self, *grants):
        source, target = self.secured(), self.secured()
        for topic in 'orders', 'offers':
            source.create(topic)
        for user, *rest in grants:
            source.run('acl', 'add', user, 'read', *rest)
        source.run('quota', 'set', '--user', 'alice', 'producer_byte_rate=1000')
        target.link_to(source, '--acls', '--quotas')
        self.wait_for(target, lambda: (target.state('orders'), target.state('offers'), has_quota(target)), ('mirroring', 'mirroring', True))
        self.assert_acls(target, acls(source))
        return source, target

    def assert_acls(self, target, expected):
        """After a whole round, so that a change that must not be copied had its chance."""
        self.wait_for(target, lambda: target.link('sync', check=False).returncode, 0)
        self.wait_for(target, lambda: acls(target), expected)

    def assert_reported(self, target, name, reason):
        def is_listed():
            return any(name in entry['name'] and reason in entry['reason'] for entry in target.link_status()['links'][0]['omissions'])
        self.wait_for(target, is_listed)

    def promote(self, target, topic):
        target.promote(topics=topic)

    def test_promoted_topic_keeps_its_acls_while_mirrors_follow(self):
        source, target = self.linked_with(('alice', *ORDERS), ('bob', *ORDERS), ('bob', *OFFERS), ('carol', *PREFIX), ('dan', *PREFIX))
        self.promote(target, 'orders')
        target.run('acl', 'remove', 'alice', 'read', *ORDERS)
        target.run('acl', 'remove', 'dan', 'read', *PREFIX)
        for user, *resource in ('bob', *ORDERS), ('bob', *OFFERS), ('carol', *PREFIX):
            source.run('acl', 'remove', user, 'read', *resource)
        source.run('acl', 'add', 'erin', 'read', *ORDERS)
        source.run('acl', 'add', 'frank', 'read', *PREFIX)
        source.run('acl', 'add', 'grace', 'read', '--deny', '--topic', '*')
        self.assert_acls(target, {'bob orders', 'carol orders', 'frank offers', '!grace offers'})
        self.assert_reported(target, 'User:alice', 'deleted in this cluster')
        self.assert_reported(target, 'User:erin', 'no longer follow')
        source.run('acl', 'remove', 'frank', 'read', *PREFIX)
        self.assert_acls(target, {'bob orders', 'carol orders', '!grace offers'})

    def test_revoked_wildcard_leaves_no_access_to_internal_topics(self):
        source, target = self.linked_with(('carol', '--topic', '*'))
        target.commit('billing', 'orders', 0)
        self.assertTrue(target.partitions('__consumer_offsets'))
        self.promote(target, 'orders')
        source.run('acl', 'remove', 'carol', 'read', '--topic', '*')
        self.assert_acls(target, {'carol orders'})

    def add_long_acls(self, site, count, topic):
        """Long principals reach the limits with few ACLs."""
        for first in range(0, count, 10):
            site.request('create_acls', 2, creations=[
                {'resource_type': 2, 'resource_name': topic, 'resource_pattern_type': 3, 'principal': f'User:{i}' + 'u' * 30_000,
                 'host': '*', 'operation': 3, 'permission_type': 3} for i in range(first, first + 10)])

    def test_acls_above_the_memory_limit_close_the_mirrors_but_not_the_promoted_topics(self):
        source, target = self.linked_with(('alice', *ORDERS), ('alice', *OFFERS), ('alice', *GROUP))
        self.promote(target, 'orders')
        target.link('alter', '--memory', '4M')
        self.add_long_acls(source, 150, 'absent')
        self.wait_for(target, lambda: {acl for acl in acls(target) if 'alice' in acl}, {'alice orders', 'alice billing'})
        target.run('acl', 'add', 'bob', 'read', '--topic', 'pay', '--prefix')
        for topic in 'payroll', 'invoices':
            source.create(topic)
        source.write('invoices', numbers(3))
        self.wait_for(target, lambda: target.state('invoices'), 'mirroring')  # no ALLOW matches it
        self.assert_mirrored(source, target, 'invoices')
        self.assert_reported(target, 'payroll', 'cannot copy its ACLs')
        plan = target.link('failover')
        self.assertRegex(plan.stdout + plan.stderr, r'(?s)payroll.*--reset\s+acls')
        self.assertNotIn('payroll', target.topics())
        target.link('alter', '--memory', '64M')
        self.wait_for(target, lambda: ('alice offers' in acls(target), target.state('payroll')), (True, 'mirroring'))

    def test_source_without_an_authorizer_gets_new_mirrors(self):
        source, target = self.linked_with(('alice', *PREFIX))
        source.stop()
        at = source.broker.arguments.index(AUTHORIZER)
        del source.broker.arguments[at - 1:at + 1]
        source.broker.start()
        self.assert_reported(target, '', 'the source has no authorizer')
        source.create('options')
        source.write('options', numbers(3))
        self.wait_for(target, lambda: target.state('options'), 'mirroring')
        self.assert_mirrored(source, target, 'options')

    def test_one_round_revokes_wildcards_that_need_several_requests(self):
        source, target = self.secured(), self.secured()
        for i in range(21):
            source.create(f'topic-{i}')
        self.add_long_acls(source, 20, '*')
        target.link_to(source, '--acls', '--sync-interval', '60s')
        target.link('sync')
        self.promote(target, 'topic-1?[0-9]')
        source.request('delete_acls', 2, filters=[
            {'resource_type_filter': 2, 'resource_name_filter': '*', 'pattern_type_filter': 3, 'principal_filter': None,
             'host_filter': None, 'operation': 1, 'permission_type': 1}])
        target.link('sync')
        self.assertEqual({acl['name'] for acl in target.json('acl', 'list')}, {f'topic-{i}' for i in range(20)})

    def test_revoking_the_last_acl_does_not_open_a_mirror_to_everyone(self):
        source, target = self.secured(), self.start(AUTHORIZER, 'allow.everyone.if.no.acl.found=true')
        source.create('orders')
        source.run('acl', 'add', 'ANONYMOUS', 'read', *ORDERS)
        target.link_to(source, '--acls')
        self.wait_for(target, target.topics, ['orders'])
        source.run('acl', 'remove', 'ANONYMOUS', 'read', *ORDERS)
        self.assert_acls(target, {'!jackdaw-link-placeholder orders'})
        self.assertEqual(target.topics(), [])
        plan = target.link('failover')
        self.assertRegex(plan.stdout + plan.stderr, r'(?s)jackdaw-link-placeholder.*TOPIC\s+orders')

    def test_deletion_here_stays_or_is_rejected(self):
        source, target = self.linked_with(('alice', *GROUP), ('bob', *GROUP), ('mallory', '--deny', *ORDERS))
        target.run('acl', 'remove', 'alice', 'read', *GROUP)
        target.run('quota', 'unset', '--user', 'alice', 'producer_byte_rate')
        self.assertIn('mirror topic orders', target.run('acl', 'remove', 'mallory', 'read', '--deny', *ORDERS, check=False).stderr)
        target.restart()
        self.assert_acls(target, {'bob billing', '!mallory orders'})
        self.assertFalse(has_quota(target))
        target.promote()
        target.run('acl', 'remove', 'mallory', 'read', '--deny', *ORDERS)
        source.run('acl', 'remove', 'bob', 'read', *GROUP)
        self.assert_acls(target, {'bob billing'})

    def test_source_that_restarts_empty_removes_nothing(self):
        source, target = self.linked_with(('alice', *ORDERS), ('alice', *GROUP), ('bob', *PREFIX))
        before = acls(target)
        source.stop()
        shutil.rmtree(source.broker.data)
        source.broker.start()
        for topic in 'orders', 'unrelated':
            source.create(topic)
        self.wait_for(target, lambda: target.state('unrelated'), 'mirroring')
        self.assert_acls(target, before)
        self.assert_reported(target, 'GROUP billing', 'may have lost its metadata')
        target.link('failover', '--execute')
        self.assertEqual((acls(target), has_quota(target)), (before, True))

    def test_revocation_before_and_after_a_failback_reaches_the_old_primary(self):
        primary, standby = self.linked_with(('alice', *ORDERS), ('alice', *GROUP), ('bob', *ORDERS), ('bob', *GROUP),
                                            ('carol', '--deny', *ORDERS), ('dan', '--deny', *ORDERS))
        standby.link('failover', '--execute')
        for user, *rest in ('bob', *ORDERS), ('bob', *GROUP), ('carol', '--deny', *ORDERS):
            standby.run('acl', 'remove', user, 'read', *rest)
        primary.run('acl', 'add', 'erin', 'read', *ORDERS)
        primary.link_to(standby, '--acls')
        self.wait_for(primary, lambda: 'User:bob' in primary.link('failback', '--allow-local-acls', check=False).stderr)
        self.assertIn('User:erin', primary.link('failback', '--execute', check=False).stderr)
        self.assertIn('bob orders', acls(primary))
        primary.link('failback', '--execute', '--allow-local-acls')
        self.assert_reported(primary, 'User:erin', 'only in this cluster')
        self.assert_acls(primary, {'alice orders', 'alice billing', '!carol orders', '!dan orders', 'erin orders'})
        standby.run('acl', 'remove', 'dan', 'read', '--deny', *ORDERS)
        for resource in ORDERS, GROUP:
            standby.run('acl', 'remove', 'alice', 'read', *resource)
        self.assert_acls(primary, {'!carol orders', 'erin orders'})

    def test_failback_waits_until_it_can_apply_the_acls(self):
        primary, standby = self.linked_with(('alice', *ORDERS), ('bob', *ORDERS))
        standby.link('failover', '--execute')
        standby.run('acl', 'remove', 'alice', 'read', *ORDERS)
        standby.run('acl', 'add', 'bob', 'read', '--deny', *ORDERS)
        primary.link_to(standby, '--acls', '--memory', '4M')
        self.add_long_acls(standby, 150, 'orders')
        attempt = ('failback', '--execute', '--wait', '1s')
        self.wait_for(primary, lambda: "cannot apply the source's ACLs" in primary.link(*attempt, check=False).stderr)
        self.assertFalse(primary.is_read_only('orders'))
        primary.link('alter', '--memory', '64M')
        primary.link('failback', '--execute')
        self.assertEqual({acl for acl in acls(primary) if len(acl) < 100}, {'bob orders', '!bob orders'})

    def test_partial_failback_keeps_access_to_the_writable_topics(self):
        primary, standby = self.linked_with(('alice', *PREFIX), ('bob', *GROUP), ('bob', *ORDERS))
        standby.link('failover', '--execute')
        for resource in ORDERS, GROUP:
            standby.run('acl', 'remove', 'bob', 'read', *resource)
        primary.link_to(standby, '--acls', '--topics', 'orders')
        primary.link('failback', '--execute')
        self.assert_acls(primary, {'alice o*', 'bob billing'})
        standby.run('acl', 'remove', 'alice', 'read', *PREFIX)
        self.assert_acls(primary, {'alice offers', 'bob billing'})

    def test_partial_failback_revokes_a_deleted_prefix_on_the_mirrors(self):
        primary, standby = self.linked_with(('alice', *PREFIX))
        standby.link('failover', '--execute')
        standby.run('acl', 'remove', 'alice', 'read', *PREFIX)
        primary.link_to(standby, '--acls', '--topics', 'orders')
        primary.link('failback', '--execute')
        self.assert_acls(primary, {'alice offers'})
        primary.link('alter', '--topics', '.*')
        self.wait_for(primary, lambda: (primary.link('failback', '--execute', check=False).returncode, primary.state('offers')),
                      (0, 'mirroring'))
        self.assertEqual(acls(primary), set())

    def test_failback_carries_back_removed_and_changed_quotas(self):
        primary, standby = self.linked_with()

        def quotas(site):
            listed = site.run('quota', 'describe').stdout
            return {user for user in ('alice', 'bob', 'carol', 'dan') if user in listed}

        for user in 'bob', 'carol':
            primary.run('quota', 'set', '--user', user, 'producer_byte_rate=1000')
        self.wait_for(standby, lambda: quotas(standby), {'alice', 'bob', 'carol'})
        standby.link('failover', '--execute')
        standby.run('quota', 'unset', '--user', 'alice', 'producer_byte_rate')
        standby.run('quota', 'set', '--user', 'bob', 'producer_byte_rate=777')
        primary.run('quota', 'set', '--user', 'dan', 'producer_byte_rate=1000')
        primary.link_to(standby, '--quotas')
        self.wait_for(primary, lambda: 'alice' in primary.link('failback', check=False).stderr)
        self.assertTrue(has_quota(primary))
        primary.link('failback', '--execute')
        self.wait_for(primary, lambda: quotas(primary), {'bob', 'carol', 'dan'})
        self.wait_for(primary, lambda: '777' in primary.run('quota', 'describe').stdout)
        self.assert_reported(primary, 'dan', 'only in this cluster')
        standby.run('quota', 'unset', '--user', 'carol', 'producer_byte_rate')
        self.wait_for(primary, lambda: quotas(primary), {'bob', 'dan'})

    def test_acls_require_an_authorizer_and_what_is_not_copied_is_reported(self):
        source, target, enforcing = self.secured(), self.start(), self.secured()
        source.create('orders')
        source.run('acl', 'add', 'alice', 'read', *ORDERS)
        source.run('acl', 'add', 'monitor', 'describe', '--cluster')
        source.run('acl', 'add', 'Group:interns', 'read', *ORDERS, '--deny')
        self.assertIn('authorizer.class.name', target.link_to(source, '--acls', check=False).stderr)
        target.link_to(source)
        self.assertIn('authorizer.class.name', target.link('alter', '--acls', check=False).stderr)
        self.assert_reported(target, '', 'use --acls')
        plan = enforcing.link_to(source, '--acls', '--dry-run')
        self.assertIn('User:monitor', plan.stdout + plan.stderr)
        self.assertRegex(' '.join((plan.stdout + plan.stderr).split()), r'Group:interns .*Set jackdaw.oauth.groups.claim')
        self.assertEqual(acls(enforcing), set())


if __name__ == '__main__':
    unittest.main(warnings='ignore')

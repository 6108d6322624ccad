#!/usr/bin/env python3
"""The completeness report of a cluster link, in dry runs, status output and switchovers."""
import unittest

from support.broker import free_port
from support.links import AUTHORIZER, LINK, LinkTest, numbers


def report_of(site, command, *options):
    return site.json('link', command, LINK, *options)['completeness']


def names(report, kind):
    return [entry['name'] for entry in report['omissions'] if entry['kind'] == kind]


class Report(LinkTest):
    def test_dry_run_lists_an_unreachable_advertised_listener(self):
        port, closed = free_port(), f'127.0.0.1:{free_port()}'
        source, target = self.start(f'advertised.listeners=PLAINTEXT://{closed}', port=port), self.start()
        source.create('orders')
        report = report_of(target, 'create', '--from', source.servers(), '--dry-run')
        self.assertIn(closed, ' '.join(entry['reason'] for entry in report['omissions'] if entry['name'] == 'broker 1'))
        self.assertEqual((report['status'], target.topics(), target.json('link', 'list')), ('incomplete', [], []))

    def test_dry_run_of_alter_changes_nothing(self):
        source, target = self.start(), self.start()
        source.create('orders')
        source.create('refunds')
        target.link_to(source, '--topics', 'orders')
        self.wait_for(target, target.topics, ['orders'])
        self.assertEqual(report_of(target, 'alter', '--topics', '.*', '--dry-run')['status'], 'complete')
        target.link('sync')
        self.assertEqual(target.topics(), ['orders'])

    def test_failing_fetches_and_a_lost_source_are_omissions(self):
        source, target = self.start(AUTHORIZER, 'allow.everyone.if.no.acl.found=true'), self.start()
        source.create('orders')
        target.link_to(source)
        self.wait_for(target, lambda: report_of(target, 'describe')['status'], 'complete')
        source.run('acl', 'add', 'ANONYMOUS', 'describe', '--topic', 'orders')
        source.run('acl', 'add', 'ANONYMOUS', 'describe-configs', '--topic', 'orders')
        for command in 'describe', 'failover':
            self.wait_for(target, lambda command=command: names(report_of(target, command), 'records'), ['orders'])
        source.stop()
        self.wait_for(target, lambda: '' in names(report_of(target, 'describe'), 'source'))

    def test_denied_check_for_acls_is_unknown_and_does_not_block_a_promotion(self):
        source, target = self.start(AUTHORIZER, 'allow.everyone.if.no.acl.found=true'), self.start()
        source.create('orders')
        source.run('acl', 'add', 'admin', 'alter', '--cluster')  # the first ACL on the cluster denies other principals
        self.wait_for(target, lambda: report_of(target, 'create', '--from', source.servers(), '--dry-run')['status'], 'unknown')
        target.link_to(source)
        self.wait_for(target, lambda: "Not checked: the source's ACLs" in target.link('describe').stdout)
        self.assert_mirrored(source, target, 'orders')
        target.promote()
        self.assertFalse(target.is_read_only('orders'))

    def test_reason_for_a_name_collision_does_not_name_the_other_topic(self):
        source, target = self.start(), self.start()
        source.create('pay.roll')
        target.create('pay_roll')
        target.link_to(source)
        self.wait_for(target, lambda: 'collides' in str(target.link_status()['links'][0]['skipped_topics']))
        self.assertNotIn('pay_roll', str(target.link_status()))

    def test_failover_shows_the_last_report_and_then_unknown(self):
        source, target = self.linked()
        self.wait_for(target, lambda: report_of(target, 'describe')['status'], 'complete')
        for topic in 'audit', 'payments':
            target.create(topic)
            source.create(topic)
        target.commit('billing', 'orders', 10)
        source.write('orders', numbers(10, 20))
        source.commit('billing', 'orders', 20)
        self.assert_mirrored(source, target, 'orders')
        self.wait_for(target, lambda: names(report_of(target, 'describe'), 'group'), ['billing'])
        self.assertIn('Topics audit, payments: ', target.link('sync').stdout)
        self.assertIn(f'Link {LINK} does not copy everything (3 omissions)', target.run('cluster', 'explain').stderr)
        self.assertIn('Topics audit, payments: ', target.link('promote', '--no-fence', '--topics', '.*', check=False).stdout)

        source.stop()
        self.wait_for(target, lambda: bool(target.link_status()['links'][0]['sync_error']))
        target.link('pause')
        report = report_of(target, 'failover')
        self.assertEqual(names(report, 'topic'), ['audit', 'payments'])
        self.assertIn('billing', names(report, 'group'))
        self.assertIsNotNone(report['age_ms'])
        self.assertEqual(names(report_of(target, 'failover', '--topics', 'orders'), 'topic'), [])

        target.restart()
        self.assertIn('Completeness: unknown', target.link('failover', '--execute').stdout)
        self.assertEqual(target.values('orders'), numbers(20))


if __name__ == '__main__':
    unittest.main(warnings='ignore')

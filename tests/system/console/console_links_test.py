#!/usr/bin/env python3
"""Cluster links in the admin API, the overview, `jackdaw cluster explain` and the metrics that the alerts use."""
import json
import re
import subprocess
import unittest

from support.console import OTHER_CLUSTER_ID, USERS, Api, Consoles
from support.documented_metrics import promised_values
from support.waiting import wait_until


class Links(unittest.TestCase):
    """The steps depend on each other. Requests go to node 2, which is not the link coordinator."""

    def setUp(self):
        self.source = self.enterContext(Consoles(nodes=1, secured=True))
        self.standby = self.enterContext(Consoles(nodes=2, settings=[OTHER_CLUSTER_ID]))
        self.api = self.standby.api(2)

    def mirrors(self, **query):
        return {row['topic']: row for row in self.api.get('/links/dr/mirrors', **query)['items']}

    def problems(self):
        return {found['problem']: found for found in self.api.get('/overview')['findings'] if found['resource_type'] == 'link'}

    def explained(self):
        return {row['problem'] for row in json.loads(self.standby.jackdaw('-o', 'json', 'cluster', 'explain'))}

    def metric(self, name):
        """By labels, summed over the nodes."""
        values = {}
        for port in self.standby.http_ports.values():
            page = Api(port).fetch('GET', f'/metrics?name[]={name}').body.decode()
            for labels, value in re.findall(rf'^{name}\{{(.*)\}} (\S+)', page, re.M):
                values[labels] = values.get(labels, 0) + float(value)
        return values

    def check_mirroring(self):
        self.assertEqual(self.api.get('/links')['items'], [])
        self.api.get('/links/dr', status=404)
        self.api.post('/links/dr/pause', status=404)
        for topic in ('orders', 'payments', 'taken'):
            self.source.jackdaw('topic', 'create', topic, '--partitions', 2)
        self.source.jackdaw('produce', 'orders', stdin='a\nb\nc\n')
        self.standby.jackdaw('topic', 'create', 'taken')
        self.standby.jackdaw('link', 'create', 'dr', '--from', self.source.servers(), '--source-config', self.source.client_config(),
                             '--sync-interval', '1s')
        wait_until(lambda: [(m['lag'], m['unknown_partitions']) for m in self.mirrors().values()] == [(0, 0)] * 2, 'zero lag')
        wait_until(lambda: self.api.get('/topics/orders')['records'] == 3, 'the records')
        wait_until(lambda: self.api.get('/links/dr')['sync_age_seconds'] is not None, 'a sync')
        link, = self.api.get('/links')['items']
        self.assertEqual([link[name] for name in ('link', 'source', 'paused', 'mirroring', 'skipped', 'lag', 'sync_error')],
                         ['dr', self.source.servers(), False, 2, 1, 0, ''])
        self.assertEqual(list(self.mirrors(limit=1, offset=1)), ['payments'])
        self.assertEqual([row['topic'] for row in self.api.get('/links/dr/skipped')['items']], ['taken'])
        self.assertEqual(self.api.get('/topics/orders')['mirror'], {'link': 'dr', 'state': 'mirroring'})
        self.assertIsNone(self.api.get('/topics/taken')['mirror'])
        program, *options = self.standby.cli()
        self.assertRegex(subprocess.check_output([program, '__complete', *options, 'link', 'pause', ''], text=True), '^dr\t')
        self.assertIn(('topic', 'taken'), [(row['kind'], row['name']) for row in self.api.get('/links/dr/omissions')['items']])
        self.assertEqual(link['completeness'], 'incomplete')
        self.assertEqual({name: found['severity'] for name, found in self.problems().items()}, {'link_incomplete': 'info'})
        self.assertIsNone(self.api.get('/links/dr')['settings']['sasl.password'])
        for path in ('/links', '/links/dr', '/events'):
            self.assertNotIn(USERS['admin'], json.dumps(self.api.get(path)))

    def check_pause(self):
        self.api.post('/links/dr/pause')
        wait_until(lambda: self.api.get('/links/dr')['paused'], 'the pause')
        self.assertEqual(self.problems()['link_paused']['severity'], 'info')
        wait_until(lambda: self.metric('jackdaw_link_paused') == {'link="dr"': 1} and not self.metric('jackdaw_link_lag_seconds'),
                   'the metrics of a paused link')
        self.source.jackdaw('produce', 'orders', stdin='d\n')
        self.api.post('/links/dr/resume')
        wait_until(lambda: self.api.get('/topics/orders')['records'] == 4, 'the new record')

    def check_stopped_mirror(self):
        self.source.jackdaw('topic', 'delete', 'payments')
        wait_until(lambda: self.mirrors()['payments']['state'] == 'source_deleted', 'the mirror to stop')
        first = next(iter(self.mirrors().values()))
        self.assertEqual(first['topic'], 'payments')
        self.assertIn('jackdaw link failover dr --topics payments', ' '.join(first['fixes']))
        self.assertEqual(self.problems()['mirror_stopped']['resources'], ['dr'])
        self.assertIn('mirror_stopped', self.explained())
        states = {re.search('state="(.*)"', labels)[1]: count for labels, count in self.metric('jackdaw_link_mirrors').items()}
        self.assertEqual({state: count for state, count in states.items() if count}, {'mirroring': 1, 'source_deleted': 1})
        self.assertLessEqual(set(states), promised_values()['jackdaw_link_mirrors'][1])

    def check_lost_source(self):
        self.source.kill(1)
        wait_until(lambda: {'mirror_failing', 'link_sync_failing'} <= set(self.problems()), 'the findings')
        wait_until(lambda: self.mirrors()['orders']['lag_seconds'] > 1, 'the lag to grow')
        wait_until(lambda: self.metric('jackdaw_link_failing_partitions') == {'link="dr"': 2}, 'the failing partitions')
        self.assertIn('mirror_failing', self.explained())
        self.standby.jackdaw('link', 'failover', 'dr', '--execute')
        wait_until(lambda: self.api.get('/links/dr')['promoted'] == 2, 'the failover')
        self.assertIsNone(self.api.get('/topics/orders')['mirror'])
        self.assertLessEqual(set(self.problems()), {'link_sync_failing', 'link_source_unchecked'})
        wait_until(lambda: 'link_source_unchecked' in self.problems(), 'the finding for the lost source')

    def test_reports_each_state_of_a_link(self):
        self.check_mirroring()
        self.check_pause()
        self.check_stopped_mirror()
        self.check_lost_source()


if __name__ == '__main__':
    unittest.main(warnings='ignore')

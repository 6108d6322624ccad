#!/usr/bin/env python3
"""Who uses the cluster: the clients in `top`, `topic clients` and `topic list --usage`."""
import json
import shlex
import threading
import time
import unittest

from support import flood
from support.console import Consoles
from support.waiting import wait_until


def rows(cluster, *arguments, **options):
    return json.loads(cluster.jackdaw('-o', 'json', *arguments, **options))


def last_use(cluster, **options):
    return {row['topic']: row for row in rows(cluster, 'topic', 'list', '--usage', **options)}


class Flood(unittest.TestCase):
    def test_a_flooding_client_among_50_is_found_and_throttled_in_two_commands(self):
        cluster = self.enterContext(Consoles(nodes=1))
        cluster.jackdaw('topic', 'create', 'orders', '-p', 1)
        stop = threading.Event()
        load = threading.Thread(target=flood.produce, args=(cluster.ports[1], 'orders', stop.is_set))
        load.start()
        self.addCleanup(load.join)
        self.addCleanup(stop.set)
        wait_until(lambda: len(rows(cluster, 'topic', 'clients', 'orders')) == 50, 'all producers')

        command = shlex.split(cluster.jackdaw('top', '--once').split('To throttle the first client: ')[1])
        cluster.jackdaw(*command[1:])

        def throttled():
            return [c['client_id'] for c in rows(cluster, 'top', '--once', '-i', '100ms')['clients'] if c['average_throttle_ms']]
        wait_until(throttled, 'throttling')
        self.assertEqual(throttled(), [flood.FLOODER])


class Secured(unittest.TestCase):
    def setUp(self):
        self.began_ms = time.time() * 1000
        self.cluster = self.enterContext(Consoles(secured=True))
        self.cluster.jackdaw('topic', 'create', 'orders', 'secret', 'unused', '-p', 1, '-r', 3)
        for topic in ('orders', 'secret'):
            self.cluster.jackdaw('produce', topic, '-v', 'x' * 1000)
        self.cluster.jackdaw('consume', 'orders', '--until', 'end')

    def allow_describe(self, resource_type, name):
        self.cluster.api().post('/acls', {'principal': 'alice', 'operations': ['DESCRIBE'],
                                          'resources': [{'resource_type': resource_type, 'resource_name': name}]})

    def test_callers_see_only_what_their_acls_allow(self):
        clients = rows(self.cluster, 'topic', 'clients', 'orders')
        self.assertEqual({(c['principal'], c['address']) for c in clients}, {('User:admin', '127.0.0.1')})
        self.assertTrue(any(c['has_written'] for c in clients) and any(c['has_read'] for c in clients))
        self.allow_describe('TOPIC', 'orders')
        wait_until(lambda: last_use(self.cluster, user='alice').get('orders', {}).get('last_read_ms'), 'the topic ACL')
        self.cluster.jackdaw('topic', 'clients', 'orders', user='alice', status=1)
        self.cluster.jackdaw('produce', 'secret', '-v', 'x' * 50_000)
        self.allow_describe('CLUSTER', 'kafka-cluster')

        def topics(user):
            return {c['topic'] for c in self.cluster.api(user=user).request('GET', '/clients').body.get('items', [])} - {None}
        wait_until(lambda: topics('alice'), 'the cluster ACL')
        self.assertEqual(topics('alice'), {'orders'})
        self.assertIn('secret', topics('admin'))

    def test_last_use_is_unknown_rather_than_never_after_a_restart(self):
        found = last_use(self.cluster)
        self.assertEqual({name: (bool(row['last_write_ms']), bool(row['last_read_ms'])) for name, row in found.items()},
                         {'orders': (True, True), 'secret': (True, False), 'unused': (False, False)})
        self.assertTrue(self.began_ms < found['orders']['observed_since_ms'] < found['orders']['last_write_ms'])
        self.cluster.stop(3)
        self.assertRegex(self.cluster.jackdaw('topic', 'list', '--usage', node=1), r'unused +1 +unknown +unknown')
        self.cluster.start(3)
        self.cluster.wait_until_ready()
        self.assertGreater(last_use(self.cluster)['orders']['observed_since_ms'], found['orders']['last_read_ms'])
        self.assertRegex(self.cluster.jackdaw('topic', 'list', '--usage'), r'unused +1 +none since ')


if __name__ == '__main__':
    unittest.main()

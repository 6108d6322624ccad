#!/usr/bin/env python3
"""Who uses the cluster: the clients in `top`, `topic clients` and `topic list --usage`."""
import json
import shlex
import struct
import threading
import time
import unittest

from support import flood, kafka
from support.console import PLAIN_BROKER, Consoles
from support.waiting import wait_until


def rows(cluster, *arguments, **options):
    return json.loads(cluster.jackdaw('-o', 'json', *arguments, **options))


def last_use(cluster, **options):
    return {row['topic']: row for row in rows(cluster, 'topic', 'list', '--usage', **options)}


def authenticate_with_plain(client, user, password):
    token = f'\0{user}\0{password}'.encode()
    client.call(17, 1, kafka.string('PLAIN'))
    client.call(36, 0, struct.pack('>i', len(token)) + token)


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

    def test_a_flood_with_changing_client_ids_is_attributed_to_its_principal(self):
        settings = ['super.users=User:admin;User:node;User:app;User:batch', PLAIN_BROKER[1],
                    PLAIN_BROKER[2].replace(';', ' user_batch="batch-secret";')]
        cluster = self.enterContext(Consoles(nodes=1, secured=True, settings=settings))
        cluster.jackdaw('topic', 'create', 'orders', '-p', 1)
        steady, changing = self.enterContext(cluster.client()), self.enterContext(cluster.client())
        authenticate_with_plain(steady, 'app', 'app-secret')
        authenticate_with_plain(changing, 'batch', 'batch-secret')
        steady.produce('orders', 0, [b'x' * 500_000])
        flood.produce_with_changing_ids(changing, 'orders')

        for selection in ((), ('-t', 'orders')):
            screen = cluster.jackdaw('top', '--once', '-i', '100ms', *selection)
            self.assertRegex(screen, r'Too many clients to list: \d+% of the load')
            self.assertRegex(screen, r'To throttle the first principal: jackdaw quota set --user=batch producer_byte_rate=\d+K')
            self.assertNotIn('--user=app', screen)
        principals = {p['principal']: p for p in rows(cluster, 'top', '--once', '-i', '100ms')['principals']}
        self.assertLess(principals['User:admin']['bytes_out_per_s'], 5000, 'the usage reports are not counted')


class OneBroker(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Consoles(nodes=1))
        self.cluster.jackdaw('topic', 'create', 'orders', 'logs', '-p', 1)
        self.client = self.enterContext(self.cluster.client())

    def test_the_suggested_quota_of_a_topics_writer_covers_its_other_topics(self):
        self.client.produce('logs', 0, [b'x' * 900_000])
        self.client.produce('orders', 0, [b'x'])
        [writer] = self.cluster.api().get('/clients', topic='orders')['items']
        self.assertEqual(writer['suggested_quota']['quota'], 'producer_byte_rate')
        self.assertGreater(writer['suggested_quota']['value'], 20_000)

    def test_a_consumer_that_floods_metadata_gets_a_request_quota(self):
        self.client.produce('orders', 0, [b'x'])
        self.client.fetch('orders', 0, 0)
        for _ in range(1000):
            self.client.metadata(['orders'])
        self.assertIn('--client-id=system-test request_percentage=5', self.cluster.jackdaw('top', '--once', '-i', '100ms'))

    def test_an_idle_consumer_is_a_reader_but_not_a_read(self):
        self.client.fetch('orders', 0, 0, max_wait_ms=0)
        readers = rows(self.cluster, 'topic', 'clients', 'orders')
        self.assertEqual([(c['client_id'], c['has_read'], c['has_written'], c['quota_command']) for c in readers],
                         [('system-test', True, False, None)])
        self.assertIsNone(self.cluster.api().get('/topic-usage', topic='orders')['items'][0]['last_read_at_ms'])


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
        self.assertEqual(list(last_use(self.cluster, user='alice')), ['orders'])
        self.assertEqual([t['topic'] for t in self.cluster.api(user='alice').get('/topic-usage')['items']], ['orders'])
        self.cluster.api(user='alice').get('/clients', by_principal='true', status=403)
        screen = self.cluster.jackdaw('top', '--once', '-i', '100ms', user='alice')
        self.assertIn('Listing clients requires DESCRIBE on the cluster', screen)
        self.assertNotIn('User:admin', screen)
        self.cluster.jackdaw('produce', 'secret', '-v', 'x' * 100_000)
        self.allow_describe('CLUSTER', 'kafka-cluster')

        def topics(user):
            return {c['topic'] for c in self.cluster.api(user=user).request('GET', '/clients').body.get('items', [])} - {None}
        wait_until(lambda: topics('alice'), 'the cluster ACL')
        self.assertEqual(topics('alice'), {'orders'})
        self.assertIn('secret', topics('admin'))
        self.cluster.api(user='alice').get('/clients', topic='secret', status=403)
        self.assertNotIn('secret', self.cluster.jackdaw('-o', 'json', 'top', '--once', '-i', '100ms', user='alice'))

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

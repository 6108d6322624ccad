#!/usr/bin/env python3
"""DescribeStatistics on a client connection is limited by ACLs and by request quotas."""
import time
import unittest

from support import api
from support.console import USERS, Consoles
from support.scram import authenticate_with_scram
from support.waiting import wait_until

CATALOG, USAGE, GROUP_STATES, HISTORY, AUDIT, CONTROLLER_AUDIT = range(6)


class StatisticsAccess(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Consoles(nodes=1, secured=True))
        self.cluster.jackdaw('user', 'add', 'alice', '-p', USERS['alice'])
        self.alice = self.enterContext(api.Connection(self.cluster.ports[1]))
        authenticate_with_scram(self.alice, 'alice', USERS['alice'])

    def describe(self, part, **values):
        return self.alice.ask('describe_statistics', 0, part=part, **{'include_groups': True, 'topic': None, 'group': None, **values})

    def test_omits_what_acls_hide(self):
        for name in 'visible', 'secret':
            self.cluster.jackdaw('topic', 'create', name, '-p', 1)
            self.cluster.jackdaw('produce', name, stdin='x\n')
        for group in 'visible', 'secret':
            self.cluster.jackdaw('group', 'reset', group, '-t', 'visible', '-t', 'secret', '--to-earliest', '--execute')
        self.cluster.jackdaw('acl', 'add', 'alice', 'describe', '--topic', 'visible', '--group', 'visible')
        catalog = self.describe(CATALOG, include_topics=True, include_loads=True)
        self.assertEqual(([(row['name'], row['groups']) for row in catalog['topics']], catalog['release']), ([('visible', 1)], ''))
        self.assertEqual([(row['name'], row['topics']) for row in catalog['groups']], [('visible', 1)])
        self.assertEqual([(row['name'], row['lag']) for row in self.describe(USAGE)['group_lags']], [('visible', 1)])
        self.assertEqual([row['topic'] for row in self.describe(USAGE, group='visible')['offsets']], ['visible'])
        for part in CATALOG, USAGE, GROUP_STATES:
            for kind in 'topic', 'group':
                self.assertEqual(self.describe(part, **{kind: 'secret'}), self.describe(part, **{kind: 'missing'}))

    def test_rejects_the_queries_of_the_console(self):
        for part, values in ((CATALOG, {'include_health': True}), (USAGE, {'include_topics': True}), (USAGE, {'stuck_after_ms': -1}),
                             (HISTORY, {}), (AUDIT, {}), (CONTROLLER_AUDIT, {})):
            with self.assertRaises(api.Refused) as raised:
                self.describe(part, **values)
            self.assertEqual(raised.exception.errors, {'INVALID_REQUEST'})

    def test_is_throttled_by_the_request_quota(self):
        self.cluster.jackdaw('quota', 'set', '--user', 'alice', 'request_percentage=0.00001')
        self.describe(USAGE)
        start = time.monotonic()
        self.describe(USAGE)
        self.assertGreater(time.monotonic() - start, 0.5)

    def test_broker_survives_a_request_during_authentication_with_a_request_quota(self):
        self.cluster.jackdaw('quota', 'set', '--client-id', 'system-test', 'request_percentage=50')
        for _ in range(8):   # connections are spread over the shards
            with api.Connection(self.cluster.ports[1]) as client:
                client.ask('sasl_handshake', 1, mechanism='SCRAM-SHA-512')
                client.ask('list_groups', 0, allowed={'ILLEGAL_SASL_STATE'})
        wait_until(lambda: self.describe(CATALOG)['live_brokers'] == [1], 'a response')


if __name__ == '__main__':
    unittest.main(warnings='ignore')

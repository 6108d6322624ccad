#!/usr/bin/env python3
"""Which nodes of a cluster with tiered topics need the store's URL, and the permission to change remote logs."""
import unittest

from support import api
from support.broker import Broker
from support.three_nodes import APART
from support.tiered import EARLIEST_LOCAL, ENVIRONMENT, SEGMENT, TieredCluster

WITHOUT_STORE = ['--override', 'jackdaw.remote.storage.url=']


class StoreSettings(unittest.TestCase):
    def test_every_broker_needs_the_store_but_no_dedicated_controller_does(self):
        cluster = TieredCluster(shape=APART)
        for controller in cluster.controllers.values():
            controller.arguments += WITHOUT_STORE
        with cluster:
            cluster.root()
            topic = cluster.topic('orders').write_segments(2).write_tail()
            topic.wait_for_offset(EARLIEST_LOCAL, 2 * SEGMENT)

            broker = cluster.brokers[3]
            broker.stop()
            broker.arguments += WITHOUT_STORE
            status, output = broker.refusal()
            self.assertGreater(status, 0)
            self.assertIn('the cluster has tiered topics. Set jackdaw.remote.storage.url', output)
            self.assertEqual(topic.read(), topic.written)

            topic.configure(remote_storage_enable='false', remote_log_delete_on_disable='true')
            broker.start()
            cluster.controllers[cluster.controller()].said('Remote data deleted')
            self.assertEqual(topic.objects(), [])
            cluster.wait_for('orders')
            topic.move(3, 1, 2)
            self.assertEqual(topic.read(), topic.written[2 * SEGMENT:])
            with self.assertRaisesRegex(api.Refused, 'INVALID_CONFIG'):
                topic.configure(remote_storage_enable='true')


class Permissions(unittest.TestCase):
    def test_alter_remote_logs_requires_cluster_action(self):
        authorizer = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'
        for user, error in (('admin', 'CLUSTER_AUTHORIZATION_FAILED'), ('ANONYMOUS', 'STALE_BROKER_EPOCH')):
            with (Broker([authorizer, f'super.users=User:{user}'], environment=ENVIRONMENT) as broker,
                  api.Connection(broker.port) as client, self.assertRaisesRegex(api.Refused, error)):
                client.ask('alter_remote_logs', 0, broker_id=1, broker_epoch=-1, proposed_root='root')

    def test_sample_logs_requires_cluster_action(self):
        authorizer = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'
        with (Broker([authorizer, 'super.users=User:admin'], environment=ENVIRONMENT) as broker,
              api.Connection(broker.port) as client, self.assertRaisesRegex(api.Refused, 'CLUSTER_AUTHORIZATION_FAILED')):
            client.ask('sample_logs', 0, checkpoint_id=1)


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""While an authorizer is turned on node by node, clients of the other nodes go on."""
import unittest

from three_nodes import NODES, Jackdaws

AUTHORIZER = ('authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'allow.everyone.if.no.acl.found=true')


class FirstAuthorizer(unittest.TestCase):
    def test_clients_of_brokers_without_one_are_not_refused(self):
        with Jackdaws() as cluster:
            for changed in NODES[:2]:
                cluster.stop(changed)
                cluster.brokers[changed].arguments += [word for setting in AUTHORIZER for word in ('--override', setting)]
                cluster.launch(changed)
                cluster.wait_for()
                for node in NODES:
                    with cluster.client(node) as client:
                        topic = f't-{changed}-{node}'
                        client.create_topic(topic, 1)
                        client.commit_offset('g', topic, 0, 1)
                        self.assertIn(topic, client.metadata([topic])[1])


if __name__ == '__main__':
    unittest.main()

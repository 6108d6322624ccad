#!/usr/bin/env python3
"""The replication factor and min.insync.replicas of a cluster that sets neither."""
import shlex
import unittest

from support.links import ThreeNodes
from support.waiting import wait_for

NOT_ENOUGH_REPLICAS = 19


class Defaults(ThreeNodes):
    replication = ()

    def __init__(self):
        super().__init__(['auto.create.topics.enable=true'], shape='apart')

    def isr(self, topic):
        return sorted(self.partitions(topic)[0]['isr_nodes'])

    def min_isr(self, topic):
        return next(row['value'] for row in self.json('config', 'describe', 'topic', topic, '--all')
                    if row['name'] == 'min.insync.replicas')

    def write(self, topic, value):
        with self.client(1) as client:
            client.produce(topic, 0, [value])


class ReplicationDefaults(unittest.TestCase):
    def test_a_topic_created_on_the_first_broker_survives_its_loss(self):
        cluster = Defaults()
        self.addCleanup(cluster.__exit__)
        for process in (*cluster.controllers.values(), cluster.brokers[1]):
            process.launch()
        cluster.ask(lambda client: client.metadata(['orders'], create=True)[1]['orders'][1] or None, [1])
        cluster.write('orders', b'first')
        for node in 2, 3:
            cluster.brokers[node].launch()
        wait_for(lambda: cluster.isr('orders'), [1, 2, 3])
        cluster.brokers[1].kill()
        self.assertEqual(cluster.values('orders'), [b'first'])
        cluster.run('topic', 'create', 'later')
        wait_for(lambda: len(cluster.partitions('later')[0]['replica_nodes']), 3)

    def test_one_of_three_replicas_acknowledges_only_on_request(self):
        cluster = self.enterContext(Defaults())
        with cluster.client(1) as client:
            client.create_topic('three', 1, nodes=[1, 2, 3])
            client.create_topic('two', 1, nodes=[1, 2])
        wait_for(lambda: cluster.isr('two'), [1, 2])
        self.assertEqual((cluster.min_isr('three'), cluster.min_isr('two')), ('2', '1'))
        for node in 2, 3:
            cluster.brokers[node].stop()
        wait_for(lambda: (cluster.isr('three'), cluster.isr('two')), ([1], [1]))
        cluster.write('two', b'accepted')
        self.assertRaisesRegex(ValueError, f'error {NOT_ENOUGH_REPLICAS}', cluster.write, 'three', b'rejected')
        cluster.run('config', 'set', 'broker', 'default', 'min.insync.replicas=1')
        wait_for(lambda: cluster.min_isr('three'), '1')
        cluster.write('three', b'accepted')
        self.assertEqual(cluster.values('three'), [b'accepted'])

    def test_the_command_from_explain_adds_the_missing_replicas(self):
        cluster = self.enterContext(Defaults())
        with cluster.client(1) as client:
            client.create_topic('orders', 1, nodes=[1])
        cluster.write('orders', b'first')

        def fixes():
            return [row['way_out'] for row in cluster.json('cluster', 'explain') if row['problem'] == 'low_replication_factor']
        wait_for(lambda: len(fixes()), 1)
        cluster.run(*shlex.split(fixes()[0].split('jackdaw ')[1]))
        wait_for(lambda: cluster.isr('orders'), [1, 2, 3])
        wait_for(fixes, [])


if __name__ == '__main__':
    unittest.main()

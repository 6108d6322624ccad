#!/usr/bin/env python3
"""After a kill, the other replicas decide how long a log is, and the coordinator decides which transactions are open."""
import shutil
import signal
import unittest

from support import api
from support.links import OneNode, Producer, ThreeNodes
from support.waiting import wait_for

SEGMENT = f'orders-0/{0:020}.log'


class SingleNode(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(OneNode(['jackdaw.log.write.caching=true']))   # or the journal would restore the marker
        self.site.create('orders')
        self.producer = Producer(self.site, 'app')
        self.producer.send('orders', [b'first'])
        self.without_marker = (self.site.broker.data / SEGMENT).read_bytes()

    def restart_without_marker(self, stop):
        stop()
        (self.site.broker.data / SEGMENT).write_bytes(self.without_marker)
        self.site.broker.start()

    def test_a_kill_fences_no_producer_and_raises_no_alert(self):
        self.site.commit('readers', 'orders', 1)
        self.site.broker.kill()
        self.site.broker.start()
        self.producer.send('orders', [b'second'])
        self.producer.end(True)
        wait_for(lambda: self.site.values('orders'), [b'first', b'second'])
        self.assertEqual(self.site.committed('readers', 'orders'), 1)
        self.assertEqual(self.site.metric('kafka_controller_controllerstats_uncleanleaderelections_total'), 0)
        self.assertNotRegex(self.site.server_log(), 'Unclean leader election|Hanging transaction')

    def test_aborts_a_transaction_whose_marker_is_lost(self):
        self.producer.end(True)
        self.restart_without_marker(self.site.broker.kill)
        self.site.write('orders', [b'plain'])
        wait_for(lambda: self.site.values('orders'), [b'plain'])
        self.site.broker.said(f'Hanging transaction aborted.* producer_id={self.producer.id} first_offset=0')

    def test_the_next_commit_does_not_expose_a_transaction_whose_abort_marker_is_lost(self):
        self.producer.end(False)
        self.producer.send('orders', [b'second'])
        self.restart_without_marker(self.site.stop)
        self.site.write('orders', [b'plain'])
        wait_for(lambda: self.site.values('orders'), [b'plain'])
        with self.assertRaises(api.Refused):
            self.producer.end(True)
        self.assertEqual(self.site.values('orders'), [b'plain'])


class Cluster(unittest.TestCase):
    def start(self, *replicas, min_isr=1):
        cluster = self.enterContext(ThreeNodes([f'min.insync.replicas={min_isr}'], shape='apart'))
        assignments = [{'partition_index': partition, 'broker_ids': ids} for partition, ids in enumerate(replicas)]
        cluster.request('create_topics', 5, timeout_ms=30_000, topics=[
            {'name': 'orders', 'num_partitions': -1, 'replication_factor': -1, 'assignments': assignments}])
        return cluster

    def test_a_prepared_commit_that_raised_the_epoch_survives_a_kill(self):
        cluster = self.start([1], [2])
        producer = Producer(cluster, 'app')
        for partition in 0, 1:
            producer.send('orders', [b'paid'], partition)
        cluster.brokers[1].kill()
        cluster.request('end_txn', 5, transactional_id='app', producer_id=producer.id, producer_epoch=producer.epoch, committed=True)
        cluster.brokers[1].start()
        wait_for(lambda: [cluster.values('orders', partition) for partition in (0, 1)], [[b'paid'], [b'paid']])

    def test_an_unclean_election_exposes_no_aborted_records(self):
        cluster = self.start([1, 2])
        producer = Producer(cluster, 'app')
        producer.send('orders', [b'aborted'])
        cluster.brokers[2].stop()
        producer.end(False)
        producer.send('orders', [b'next'])
        cluster.brokers[1].kill()
        cluster.brokers[2].start()
        cluster.request('elect_leaders', 2, election_type=1, timeout_ms=30_000, topic_partitions=[{'topic': 'orders', 'partitions': [0]}])
        cluster.write('orders', [b'plain'])
        wait_for(lambda: cluster.values('orders'), [b'plain'])

    def test_nor_does_the_election_of_a_killed_replica_after_a_disk_failure(self):
        cluster = ThreeNodes(['min.insync.replicas=1'], shape='apart')
        leader = cluster.brokers[1]
        second = leader.folder / 'second'
        leader.arguments += ['--override', f'log.dirs={leader.data},{second}']
        self.enterContext(cluster)
        for name in 'a', 'b', 'c':
            cluster.request('create_topics', 5, timeout_ms=30_000, topics=[
                {'name': name, 'num_partitions': -1, 'replication_factor': -1,
                 'assignments': [{'partition_index': 0, 'broker_ids': [1, 2]}]}])
            cluster.write(name, [b'first'])
        topic = next(name for name in 'abc' if (second / f'{name}-0').exists())
        producer = Producer(cluster, 'app')
        producer.send(topic, [b'aborted'])
        cluster.brokers[2].kill()
        producer.end(False)
        producer.send(topic, [b'next'])
        second.rename(leader.folder / 'unmounted')
        wait_for(lambda: 'offline (no leader)' in cluster.run('cluster', 'explain', check=False).stdout)
        cluster.brokers[2].start()
        cluster.run('topic', 'elect', topic, '--unclean', '--yes')
        cluster.write(topic, [b'plain'])
        wait_for(lambda: cluster.values(topic), [b'first', b'plain'])

    def test_a_restored_copy_of_a_stopped_broker_leaves_no_transaction_hanging(self):
        cluster = self.start([1])
        producer, broker = Producer(cluster, 'app'), cluster.brokers[1]
        producer.send('orders', [b'aborted'])
        broker.stop()
        shutil.copytree(broker.data, broker.folder / 'copy', ignore=shutil.ignore_patterns('.lock'))
        broker.start()
        producer.end(False)
        Producer(cluster, 'app')   # waits for the marker
        broker.stop()
        shutil.rmtree(broker.data)
        (broker.folder / 'copy').rename(broker.data)
        broker.start()
        cluster.write('orders', [b'plain'])
        wait_for(lambda: cluster.values('orders'), [b'plain'])

    def test_a_copy_of_a_running_broker_truncates_no_other_replica(self):
        cluster = self.start([1, 2], min_isr=2)
        restored, other = cluster.brokers[1], cluster.brokers[2]
        cluster.write('orders', [b'old'])
        restored.process.send_signal(signal.SIGSTOP)
        shutil.copytree(restored.data, restored.folder / 'copy')
        restored.process.send_signal(signal.SIGCONT)
        cluster.write('orders', [b'new'])
        other.stop()
        restored.stop()
        shutil.rmtree(restored.data)
        (restored.folder / 'copy').rename(restored.data)
        restored.start()
        explained = cluster.run('cluster', 'explain', check=False)
        self.assertRegex(explained.stdout + explained.stderr, '(?s)may lack acknowledged records.*start broker 2.*--unclean')
        other.start()
        wait_for(lambda: sorted(cluster.partitions('orders')[0]['isr_nodes']), [1, 2])
        self.assertEqual(cluster.values('orders'), [b'old', b'new'])


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""`jackdaw cluster decommission` against real nodes. Records are read back after the nodes are gone."""
import json
import signal
import subprocess
import time
import unittest

from support.broker import BIN, Broker, free_port
from support.checked_clients import TOPIC, Clients
from support.three_nodes import CLUSTER_ID, NODES, Jackdaws

OK, FAILED, USAGE, NOT_FOUND = 0, 1, 2, 4
SETTINGS = ('broker.session.timeout.ms=3000', 'offsets.topic.num.partitions=3', 'replica.fetch.max.bytes=20000')


class Decommission(unittest.TestCase):
    def start_cluster(self, *settings, shape='combined'):
        self.nodes = Jackdaws((*SETTINGS, *settings), shape=shape).__enter__()
        self.addCleanup(self.nodes.__exit__)
        self.records = {}

    def add_broker(self, node, votes=False):
        voters = next(a for a in self.nodes.brokers[1].arguments if a.startswith('controller.quorum.voters='))
        port = self.nodes.ports[node] = free_port()
        self.nodes.hosts = {**self.nodes.hosts, node: '127.0.0.1'}
        listeners = f'listeners=PLAINTEXT://127.0.0.1:{port}'
        roles = ('process.roles=broker,controller', f'{listeners},CONTROLLER://127.0.0.1:{free_port()}',
                 'controller.quorum.auto.join.enable=true') if votes else ('process.roles=broker', listeners)
        self.nodes.brokers[node] = Broker(port=port, overrides=(
            f'node.id={node}', f'jackdaw.cluster.id={CLUSTER_ID}', 'controller.listener.names=CONTROLLER', *roles, *SETTINGS,
            'controller.quorum.bootstrap.servers=' + ','.join(v.split('@')[1] for v in voters.split(','))))
        self.nodes.launch(node)
        self.wait_for(lambda: self.brokers().get(node) == 'up' and (node in self.voters()) == votes)

    def command(self, words):
        return [BIN / 'jackdaw', '-b', self.nodes.servers(), *words.split()]

    def jackdaw(self, words, status=OK, text=''):
        done = subprocess.run(self.command(words), input=text, capture_output=True, text=True, timeout=90, check=False)
        self.assertEqual(done.returncode, status, f'{words}: {done.stdout}{done.stderr}')
        return done.stdout if status == OK else done.stderr

    def rows(self, words):
        return json.loads(self.jackdaw(f'-o json {words}'))

    def begin(self, words, until):
        """Starts a decommission and returns its process after it has printed `until`."""
        process = subprocess.Popen(self.command(f'cluster decommission {words}'), stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                   text=True)
        self.addCleanup(process.__exit__, None, None, None)
        self.addCleanup(process.kill)
        output = ''
        for line in process.stdout:
            output += line
            if until in line:
                return process
        raise AssertionError(output)

    def finish(self, process, status=OK):
        self.assertEqual(process.wait(60), status, process.stdout.read())

    def wait_for(self, condition):
        deadline = time.monotonic() + 60
        while not condition():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.1)

    def brokers(self):
        return {row['id']: row['state'] for row in self.rows('cluster brokers')}

    def voters(self):
        return {row['id']: row['role'] for row in self.rows('quorum describe') if row['role'] != 'observer'}

    def replicas(self, topic):
        return [p['replicas'] for p in self.rows(f'topic describe {topic}')[0]['partitions']]

    def problems(self):
        return {row['problem']: row['way_out'] for row in self.rows('cluster explain')}

    def fill(self, topic, partitions, factor, count=200):
        self.jackdaw(f'topic create {topic} -p {partitions} -r {factor}')
        records = []
        for partition in range(partitions):
            lines = [f'{partition}-{i}'.ljust(1000, 'x') for i in range(count)]
            self.jackdaw(f'produce {topic} --partition {partition}', text='\n'.join(lines))
            records += lines
        self.records[topic] = factor, sorted(records)

    def check_cluster(self, brokers):
        self.assertEqual(self.brokers(), dict.fromkeys(brokers, 'up'))
        for topic, (factor, records) in self.records.items():
            for replicas in self.replicas(topic):
                self.assertEqual((len(replicas), set(replicas) - set(brokers)), (factor, set()))
            read = self.jackdaw(f'consume {topic} --from beginning --count {len(records)}').split()
            self.assertTrue(sorted(read) == records, topic)
            self.assertEqual(self.rows(f'topic describe {topic}')[0]['configs'], {})
        for node in brokers:
            self.assertEqual([c['name'] for c in self.rows(f'config describe broker {node}') if c['source'] == 'broker'], [])

    def test_scale_in_under_load(self):
        self.start_cluster('default.replication.factor=3')
        self.assertIn('default.replication.factor is 3', self.jackdaw('cluster decommission 3', FAILED))
        self.jackdaw('cluster decommission', USAGE)
        self.jackdaw('cluster decommission 9', NOT_FOUND)
        self.assertEqual(self.rows('cluster decommission --from-id 4'), {'nodes': [], 'plan': []})
        self.nodes.create_topic(TOPIC, len(NODES))
        self.add_broker(4)
        self.add_broker(5, votes=True)
        explained = subprocess.run(self.command('cluster explain'), capture_output=True, text=True, timeout=90, check=True)
        self.assertIn('Broker 4 holds no replicas', explained.stderr)
        self.assertNotIn('broker_empty', self.problems())
        self.jackdaw('reassign run --balance')
        self.fill('single', 5, 1)
        self.assertTrue(self.rows('cluster decommission 4 5 --dry-run')['plan'])
        self.check_cluster([1, 2, 3, 4, 5])
        clients = Clients(self.nodes)
        drained = self.rows('cluster decommission --from-id 4 --drain-only --throttle 10M')['nodes']
        self.assertEqual([(n['id'], n['state'], n['replicas']) for n in drained], [(4, 'cordoned', 0), (5, 'cordoned', 0)])
        self.assertIn('broker_cordoned', self.problems())
        self.fill('later', 5, 3)
        self.jackdaw('reassign run --balance')
        self.assertEqual(self.rows('cluster decommission 4,5 --dry-run')['plan'], [])
        process = self.begin('--from-id 4', 'stop nodes 4, 5')
        self.nodes.stop(4)
        self.nodes.stop(5)
        self.finish(process)
        self.assertEqual(set(self.voters()), {1, 2, 3})
        clients.go_on()
        clients.check()
        self.nodes.launch(4)   # the ID is reusable, without its cordon or throttle
        self.wait_for(lambda: self.brokers().get(4) == 'up')
        self.check_cluster([1, 2, 3, 4])

    def test_cancel_and_resume(self):
        self.start_cluster()
        self.fill('orders', 3, 2, count=3000)
        self.add_broker(4)
        held = sum(3 in replicas for replicas in self.replicas('orders'))
        process = self.begin('3 --throttle 1K', 'reassignment started')
        self.jackdaw('cluster decommission 1 2 --cancel')
        self.assertEqual(len(self.rows('reassign status')), held)
        self.jackdaw('cluster decommission 3 --cancel')
        self.finish(process, FAILED)
        self.check_cluster([1, 2, 3, 4])
        process = self.begin('3 --throttle 1K', 'reassignment started')
        process.send_signal(signal.SIGTERM)
        self.finish(process, FAILED)
        self.jackdaw('config set broker default min.insync.replicas=1')
        self.jackdaw('cluster drain 3 --wait')
        # Plans for a partition that is being reassigned keep its replication factor.
        self.assertEqual({len(p['replicas']) for p in self.rows('reassign plan --remove 4')['partitions']}, {2})
        self.jackdaw('cluster decommission 3 4 --drain-only --throttle 100M')   # redirects the moves to broker 4
        self.nodes.stop(3)
        self.nodes.stop(4)
        self.jackdaw('cluster decommission 3 4')
        self.check_cluster([1, 2])

    def test_during_automatic_balancing(self):
        self.start_cluster()
        self.jackdaw('config set broker default jackdaw.auto.balance.enable=true')
        self.jackdaw('config set broker default jackdaw.auto.balance.throttle.bytes.per.second=1024')
        self.fill('orders', 6, 2, count=3000)
        self.jackdaw('config set topic orders follower.replication.throttled.replicas=*')
        self.add_broker(4)
        self.wait_for(lambda: self.rows('reassign status'))
        self.assertIn('jackdaw.auto.balance.throttle.bytes.per.second=1024', self.jackdaw('reassign status'))
        self.jackdaw('config set broker 1 follower.replication.throttled.rate=777000000')
        self.jackdaw('cluster drain 1', FAILED)   # moves leadership, but min.insync.replicas needs the broker
        process = self.begin('3 4 --throttle 100M', 'stop nodes')
        self.nodes.stop(3)
        self.nodes.stop(4)
        self.finish(process)
        self.assertEqual(self.rows('topic describe orders')[0]['configs'], {'follower.replication.throttled.replicas': '*'})
        rates = [(node, c['value']) for node in (1, 2) for c in self.rows(f'config describe broker {node}') if c['source'] == 'broker']
        self.assertEqual(rates, [(1, '777000000')])
        self.jackdaw('reassign status --wait')
        self.check_cluster([1, 2])

    def test_stopped_broker_requires_topic_permissions_and_is_cordoned(self):
        self.start_cluster('authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
                           'allow.everyone.if.no.acl.found=true')
        self.fill('orders', 3, 2)
        self.nodes.stop(3)
        self.jackdaw('acl add admin all --topic unused')   # hides no replica, because the topic does not exist
        for name in 'orders', '*':
            self.jackdaw(f'acl add admin all --topic {name}')   # hides the topic from everyone else
            self.wait_for(lambda: 'orders' not in self.jackdaw('topic list'))
            self.assertIn('DESCRIBE permission', self.jackdaw('cluster decommission 3', FAILED))
            self.assertIn('DESCRIBE permission', self.jackdaw('cluster drain 1', FAILED))
            self.assertIn(3, self.brokers())
            self.jackdaw(f'acl remove admin all --topic {name}')
            self.wait_for(lambda: 'orders' in self.jackdaw('topic list'))
        self.jackdaw('cluster decommission 3 --drain-only')
        self.nodes.launch(3)
        self.wait_for(lambda: 'broker_cordoned' in self.problems())
        self.jackdaw('cluster decommission 3 --cancel')
        self.check_cluster([1, 2, 3])
        self.nodes.stop(3)
        self.jackdaw('acl add admin all --topic *')
        self.jackdaw('acl add ANONYMOUS describe --topic orders')
        self.jackdaw('acl add ANONYMOUS cluster-action --cluster')   # and nothing else on the cluster
        self.assertEqual(len(self.rows('reassign plan orders --replicas 1')['partitions']), 3)

    def test_dead_broker_and_active_dedicated_controller(self):
        self.start_cluster(shape='apart')
        self.fill('orders', 3, 2)
        self.jackdaw('topic create single -p 3 -r 1')
        self.nodes.brokers[3].kill()
        self.wait_for(lambda: self.brokers()[3] == 'fenced' and 'offline' in self.problems())
        self.assertIn('jackdaw cluster decommission 3', self.problems()['broker_down'])
        self.assertIn('single:', self.jackdaw('cluster decommission 3', FAILED))
        self.jackdaw('topic delete single')
        self.jackdaw('cluster decommission --from-id 3 --throttle 10M')
        self.assertIn('majority', self.jackdaw('cluster decommission 101 102', FAILED))
        active = 100 + self.nodes.controller()
        process = self.begin(str(active), f'stop node {active}')
        self.nodes.controllers[active - 100].stop()
        self.finish(process)
        self.assertEqual(set(self.voters()), {101, 102, 103} - {active})
        self.check_cluster([1, 2])

    def test_three_voters_shrink_to_one(self):
        self.start_cluster('min.insync.replicas=1')
        self.fill('orders', 3, 1)
        kept = max(set(NODES) - {self.nodes.controller()})
        leaving = set(NODES) - {kept}
        process = self.begin(' '.join(map(str, leaving)), 'stop nodes')
        for node in leaving:
            self.nodes.kill(node)
        self.finish(process)
        self.assertEqual(self.voters(), {kept: 'leader'})
        self.check_cluster([kept])


if __name__ == '__main__':
    unittest.main()

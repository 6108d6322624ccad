#!/usr/bin/env python3
"""Self-healing and balancing by size, on small file systems and under an acks=all load.

If KAFKA_HOME is set, Apache Kafka's kafka-log-dirs also confirms the replica sizes. That needs Java and KAFKA_HOME/libs."""
import collections
import contextlib
import itertools
import json
import os
import signal
import struct
import subprocess
import threading
import unittest

from support import kafka
from support.broker import BIN, Broker, free_port
from healing_waits import wait_for
from support.small_disks import SmallDisks
from support.three_nodes import CLUSTER_ID

VOTERS, NODES = (1, 2, 3), (1, 2, 3, 4, 5, 6)
ENABLE, OFFLINE_TIMEOUT = 'jackdaw.self.healing.enable', 'jackdaw.self.healing.offline.timeout.ms'
THROTTLE = 'jackdaw.auto.balance.throttle.bytes.per.second'
SHORT_MS, LONG_MS = 1500, 600_000
START_PERCENT, STOP_PERCENT = 85, 75   # the defaults
LOAD_POINTS = 1   # The load keeps writing after a plan is made.
RECORD_BYTES = 32_000
# A fetch returns one large record per partition, so no move completes while the throttle is 1.
SETTINGS = (f'{OFFLINE_TIMEOUT}={SHORT_MS}', 'jackdaw.self.healing.interval.ms=300', 'log.segment.delete.delay.ms=0',
            f'replica.fetch.max.bytes={RECORD_BYTES + 1000}', 'replica.fetch.backoff.ms=100', 'replica.fetch.wait.max.ms=100')


@contextlib.contextmanager
def repeating(action, interval_s):
    """Calls the action in a thread until the block exits, and then raises the action's exception, if any."""
    stop, errors = threading.Event(), []

    def run():
        try:
            while not stop.wait(interval_s):
                action()
        except Exception as error:
            errors.append(error)
    thread = threading.Thread(target=run)
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()
        if errors:
            raise errors[0]


class HealingTest(unittest.TestCase):
    def setUp(self):
        self.nodes, self.connections, self.events = {}, {}, []
        self.acknowledged = {}   # {(topic, partition): [(offset, batch)]}

    def add_node(self, node, **arguments):
        self.nodes[node] = Broker(**arguments)
        self.nodes[node].command = self.disks.command
        self.addCleanup(self.nodes[node].__exit__)
        self.nodes[node].launch()

    def running(self):
        for node, broker in self.nodes.items():
            if broker.process.poll() not in (None, 0, -signal.SIGKILL):
                self.fail(f'node {node} exited with {broker.process.returncode}:\n{broker.output()[-3000:]}')
        return [node for node, broker in self.nodes.items() if broker.process.poll() is None]

    def servers(self):
        return ','.join(f'127.0.0.1:{self.nodes[node].port}' for node in self.running())

    def jackdaw(self, command):
        done = subprocess.run([BIN / 'jackdaw', '-b', self.servers(), *command.split()], capture_output=True, text=True,
                              timeout=120, check=False)
        self.assertEqual(done.returncode, 0, f'{command}: {done.stdout}{done.stderr}')
        return done.stdout

    def configure(self, key, value):
        self.jackdaw(f'config set broker default {key}={value}')

    def metadata(self, node=None):
        """(brokers, leaders, replicas, ISRs); the last three are keyed by (topic, partition)."""
        with kafka.Client(self.nodes[node or self.running()[0]].port, timeout_s=5) as client:
            brokers, topics = client.metadata(None)
        leaders = {(topic, p): leader for topic, (_, rows) in topics.items() for p, (_, leader) in rows.items()}
        return brokers, leaders, client.replicas, client.in_sync

    def assignment(self):
        return self.metadata()[2]

    def wait_until_in_sync(self):
        def is_in_sync(node):
            brokers, _, replicas, in_sync = self.metadata(node)
            return set(brokers) >= set(self.running()) and self.acknowledged.keys() <= replicas.keys() and all(
                set(in_sync[partition]) == set(nodes) for partition, nodes in replicas.items())
        wait_for('all replicas to be in sync', lambda: all(map(is_in_sync, self.running())))

    def create_topic(self, topic, partitions, nodes):
        with self.nodes[1].client() as client:
            client.create_topic(topic, partitions, kafka.KEEP, nodes=nodes)
        self.acknowledged.update({(topic, p): [] for p in range(partitions)})
        self.wait_until_in_sync()

    def produce(self, partition, batch):
        """Sends a batch of one record with acks=all, and returns whether it was acknowledged."""
        with contextlib.suppress(OSError):
            if partition not in self.connections:
                if (leader := self.metadata()[1].get(partition)) not in self.nodes:
                    return False
                self.connections[partition] = kafka.Client(self.nodes[leader].port, timeout_s=5)
            self.connections[partition].send_produce(*partition, batch, acks=-1)
            _, error, offset = self.connections[partition].produce_answer()
            if not error:
                self.acknowledged[partition].append((offset, batch))
                return True
        if partition in self.connections:
            self.connections.pop(partition).socket.close()
        return False

    def fill(self, disk, weights):
        """Writes large records to the partitions, in proportion to their weights, until the disk is nearly full."""
        batches = itertools.cycle([kafka.record_batch([os.urandom(RECORD_BYTES)]) for _ in range(17)])   # CRC-32C is slow in Python
        for partition in itertools.cycle(collections.Counter(weights).elements()):
            wait_for('an acknowledgement', lambda p=partition: self.produce(p, next(batches)))
            if self.disks.usage()[disk] > START_PERCENT + 2:
                return

    def load(self):
        partitions = itertools.cycle(self.acknowledged)
        return repeating(lambda: self.produce(next(partitions), kafka.record_batch([os.urandom(8)])), 0.015)

    def wait_for_writes(self):
        before = {partition: len(records) for partition, records in self.acknowledged.items()}
        wait_for('a write to every partition', lambda: all(len(self.acknowledged[p]) > count for p, count in before.items()))

    def assert_no_record_lost(self):
        """Compares the batches from their magic byte on, because the broker sets the offset and the leader epoch before it."""
        def read(partition):
            batches = {}
            with self.nodes[self.metadata()[1][partition]].client() as client:
                while data := client.fetch(*partition, max(batches, default=-1) + 1, max_wait_ms=0)[1]:
                    while len(data) >= 12 and len(data) >= (end := 12 + struct.unpack_from('>i', data, 8)[0]):
                        batches[struct.unpack_from('>q', data)[0]], data = data[16:end], data[end:]
            return batches
        for partition, records in self.acknowledged.items():
            stored = wait_for(f'the records of {partition}', lambda p=partition: read(p))
            self.assertEqual([offset for offset, batch in records if stored.get(offset) != batch[16:]], [], partition)

    def healing_events(self, kind='', reason='', since=0):
        """The events from position `since` on. They accumulate here, because a restarted node may have lost older ones."""
        for event in json.loads(self.jackdaw('-o json cluster events --limit 100000')):
            if event['event'].startswith('self_healing_') and event not in self.events:
                self.events.append(event)
        return [event for event in self.events[since:]
                if event['event'].startswith(f'self_healing_{kind}') and reason in event.get('reason', '')]

    def mark(self):
        return len(self.healing_events())

    def wait_for_event(self, kind, reason='', since=0):
        """Returns the position after the first matching event."""
        try:
            return self.events.index(wait_for(f'{kind} {reason}', lambda: self.healing_events(kind, reason, since))[0]) + 1
        except AssertionError as error:
            error.add_note('\n'.join([*(event['message'] for event in self.events), f'disk usage: {self.disks.usage()}']))
            raise

    @contextlib.contextmanager
    def disks_stay_below(self, percent, names):
        def check():
            usage = self.disks.usage()
            self.assertLessEqual(max(usage[name] for name in names), percent + LOAD_POINTS, usage)
        with repeating(check, 0.005):
            yield

    def relieve(self, disk):
        """Enables self-healing, and returns the moves that relieve the disk."""
        self.assertGreater(self.disks.usage()[disk], START_PERCENT)
        with self.disks_stay_below(STOP_PERCENT, self.disks.paths.keys() - {disk}):
            self.configure(ENABLE, 'true')
            self.wait_for_event('completed', since=self.wait_for_event('move_started', 'is nearly full'))
        usage = self.disks.usage()
        self.assertLessEqual(usage[disk], STOP_PERCENT + LOAD_POINTS, usage)
        self.assertGreater(usage[disk], STOP_PERCENT - 20, 'relief moved more than necessary')
        return self.healing_events('move_started')


class SixNodes(HealingTest):
    def setUp(self):
        super().setUp()
        self.disks = SmallDisks(self, NODES, 28)
        quorum = {node: f'127.0.0.1:{free_port()}' for node in VOTERS}
        voters = ','.join(f'{node}@{address}' for node, address in quorum.items())
        for node in NODES:
            port = free_port()
            listener = f'PLAINTEXT://127.0.0.1:{port}'
            roles = ('process.roles=broker', f'listeners={listener}') if node not in VOTERS else (
                'process.roles=broker,controller', f'listeners={listener},CONTROLLER://{quorum[node]}')
            self.add_node(node, port=port, data=self.disks.paths[node], overrides=(
                f'node.id={node}', f'jackdaw.cluster.id={CLUSTER_ID}', f'controller.quorum.voters={voters}', *roles, *SETTINGS,
                'controller.listener.names=CONTROLLER', f'advertised.listeners={listener}', 'min.insync.replicas=2'))
        self.wait_until_in_sync()
        self.create_topic('orders', 12, [1, 2, 3])
        self.create_topic('clicks', 12, [4, 1, 5])
        self.create_topic('audit', 6, [6, 5, 4])
        sizes = {'orders': (2, 4, 6, 8), 'clicks': (1, 2, 5), 'audit': (1,)}
        self.fill(1, {(topic, p): sizes[topic][p % len(sizes[topic])] for topic, p in self.acknowledged})

    def test_a_skewed_cluster_heals_and_balances_without_losing_records(self):
        # Each phase starts from the state that the previous one leaves.
        with self.load():
            for phase in (self.full_disk, self.balance, self.rolling_restart, self.outages, self.permanent_failure):
                phase()
                self.wait_until_in_sync()
                self.wait_for_writes()
        self.assert_no_record_lost()

    def full_disk(self):
        self.assertEqual({move['source'] for move in self.relieve(1)}, {'broker 1'})

    def balance(self):
        def spread():
            usage = self.disks.usage().values()
            return max(usage) - min(usage)
        self.assertGreater(spread(), 30)
        with self.disks_stay_below(80, NODES):
            self.jackdaw('reassign run --balance --disk-limit 80')
            # The brokers delete the moved replicas in the background.
            wait_for('the disks to be within 10 points of each other', lambda: spread() <= 10)
        self.wait_until_in_sync()
        if 'KAFKA_HOME' in os.environ:
            self.assert_sizes_match(['java', '-cp', f'{os.environ["KAFKA_HOME"]}/libs/*', 'org.apache.kafka.tools.LogDirsCommand'])

    def assert_sizes_match(self, tool):
        """The logs keep growing, so each reported size must lie between two measurements of the segment files."""
        def measure():
            return {(node, f'{topic}-{p}'): self.disks.log_bytes(node, topic, p)
                    for (topic, p), nodes in self.assignment().items() for node in nodes}
        before = measure()
        done = subprocess.run([*tool, '--bootstrap-server', self.servers(), '--describe'], capture_output=True, text=True,
                              timeout=120, check=False)
        after = measure()
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        report = json.loads(next(line for line in done.stdout.splitlines() if line.startswith('{')))
        sizes = {(broker['broker'], replica['partition']): replica['size']
                 for broker in report['brokers'] for directory in broker['logDirs'] for replica in directory['partitions']}
        self.assertEqual(sizes.keys(), before.keys())
        for replica, size in sizes.items():
            self.assertTrue(0 < before[replica] <= size <= after[replica], (replica, before[replica], size, after[replica]))

    def rolling_restart(self):
        self.configure(OFFLINE_TIMEOUT, LONG_MS)
        before, start = self.assignment(), self.mark()
        with self.nodes[1].client() as client:
            controller = wait_for('a controller', lambda: max(client.controller(), 0))
        # The controller is last, because its successor does not report the end of a pause that it has not seen.
        for node in sorted(NODES, key=lambda node: node == controller):
            since = self.mark()
            self.assertEqual(self.nodes[node].stop(), 0)
            since = self.wait_for_event('paused', f'broker {node} has been offline for less than the timeout', since)
            self.nodes[node].launch()
            self.wait_until_in_sync()
            if node != controller:
                self.wait_for_event('completed', since=since)
        self.assert_nothing_moved(before, start)

    def assert_nothing_moved(self, before, since):
        self.assertEqual(self.healing_events('move_started', since=since), [])
        self.assertEqual(self.assignment(), before)

    def outages(self):
        before, since = self.assignment(), self.mark()
        self.configure(THROTTLE, 1)
        self.nodes[5].kill()
        self.nodes[6].kill()
        wait_for('both brokers to leave the ISRs', lambda: all({5, 6}.isdisjoint(isr) for isr in self.metadata()[3].values()))
        self.configure(OFFLINE_TIMEOUT, SHORT_MS)
        # The controller reports this event only after the offline timeout, when a rebuild would otherwise start.
        self.wait_for_event('stalled', 'several brokers are offline: 5,6', since)
        wait_for('the finding', lambda: 'Self-healing stalled: several brokers' in self.jackdaw('cluster explain'))
        self.assert_nothing_moved(before, since)

        self.nodes[5].launch()
        self.assert_rebuild_is_cancelled(before, since, lambda: self.configure(ENABLE, 'false'), f'{ENABLE} is false')
        since = self.wait_for_event('stopped', since=since)
        self.assert_nothing_moved(before, since)

        since = self.mark()
        self.configure(ENABLE, 'true')
        self.assert_rebuild_is_cancelled(before, since, self.nodes[6].launch, 'broker 6 is back in the ISR')
        self.wait_for_event('completed', since=since)
        self.assertEqual(self.assignment(), before)

    def assert_rebuild_is_cancelled(self, before, since, action, reason):
        self.wait_for_event('move_started', 'broker 6 is offline', since)
        wait_for('a reassignment', lambda: any(len(nodes) == 4 for nodes in self.assignment().values()))
        action()
        self.wait_for_event('move_cancelled', reason, since)
        wait_for('the original assignment', lambda: self.assignment() == before)

    def permanent_failure(self):
        self.configure(THROTTLE, 100_000_000)
        before, since = self.assignment(), self.mark()
        with self.disks_stay_below(START_PERCENT, NODES):
            self.nodes[6].kill()
            self.wait_for_event('completed', since=self.wait_for_event('move_started', 'broker 6 is offline', since))
            self.wait_until_in_sync()
        for partition, nodes in self.assignment().items():
            self.assertTrue(len(nodes) == 3 and set(before[partition]) - set(nodes) <= {6} and 6 not in nodes, (partition, nodes))


class TwoLogDirectories(HealingTest):
    def test_replicas_move_from_the_full_directory_to_the_other(self):
        self.disks = SmallDisks(self, 'ab', 8)
        full, other = self.disks.paths.values()
        self.add_node(1, data=f'{full},{other}', overrides=('node.id=1', *SETTINGS))
        self.wait_until_in_sync()
        self.create_topic('t', 16, [1])
        with self.load():
            self.wait_for_writes()
        self.fill('a', {partition: 1 for partition in self.acknowledged if self.disks.log_bytes('a', *partition)})
        with self.load():
            moves = self.relieve('a')
            self.wait_for_writes()
        self.assertEqual({(move['source'], move['destination']) for move in moves}, {(f'{full} on broker 1', f'{other} on broker 1')})
        for move in moves:
            self.assertGreater(self.disks.log_bytes('b', 't', move['partition']), RECORD_BYTES)
        self.assert_no_record_lost()


if __name__ == '__main__':
    unittest.main(warnings='ignore')

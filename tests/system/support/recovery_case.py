"""What the tests of `jackdaw quorum recover` share."""
import json
import shutil
import subprocess
import time
import unittest

from support import group
from support.broker import BIN
from support.three_nodes import NODES, Jackdaws


def jackdaw(*arguments, text=''):
    return subprocess.run([BIN / 'jackdaw', *map(str, arguments)], input=text, capture_output=True, text=True, timeout=90, check=False)


def eventually(action):
    """Retries an action until it raises no error."""
    deadline = time.monotonic() + 45
    while True:
        try:
            return action()
        except (AssertionError, OSError, KeyError, ValueError):
            if time.monotonic() > deadline:
                raise
        time.sleep(0.1)


def wipe(process):
    process.kill()
    shutil.rmtree(process.data)


def move_metadata_log_aside(process):
    (process.data / '__cluster_metadata-0').rename(process.folder / 'saved')
    (process.data / '__cluster_metadata-0').mkdir()


class RecoveryCase(unittest.TestCase):
    def start(self, shape, settings=()):
        self.cluster = Jackdaws(settings, shape=shape).__enter__()
        self.addCleanup(self.cluster.__exit__)
        self.options = ('-b', self.cluster.servers())
        self.brokers, self.controllers = self.cluster.brokers, self.cluster.controllers
        self.create('orders', NODES)
        self.write('orders', [b'first'])
        self.commit(1)

    def cli(self, *arguments, text=''):
        done = jackdaw(*self.options, *arguments, text=text)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def elect_unclean(self, *topics):
        """The survivor was killed, so it cannot prove that its logs are complete."""
        for topic in topics:
            eventually(lambda topic=topic: self.cli('topic', 'elect', topic, '--unclean', '--yes'))

    def tool(self, *command):
        done = subprocess.run(command, executable=BIN / 'jackdaw', capture_output=True, text=True, timeout=90, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def create(self, topic, replicas):
        with self.cluster.client(2) as client:
            client.create_topic(topic, 1, nodes=replicas)

    def leader(self, topic):
        running = [node for node in NODES if self.brokers[node].process.poll() is None]
        return self.cluster.client(self.cluster.leaders(topic, running)[0])

    def write(self, topic, values, acks=-1):
        def attempt():
            with self.leader(topic) as client:
                client.produce(topic, 0, values, acks)
        eventually(attempt)

    def expect_records(self, topic, values):
        def attempt():
            with self.leader(topic) as client:
                self.assertEqual([value for _, value in client.read(topic, 0, 0, client.list_offset(topic, 0))], values)
        eventually(attempt)

    def at_coordinator(self, action):
        def attempt():
            with self.cluster.client(2) as client, self.cluster.client(client.coordinator('billing')) as coordinator:
                action(coordinator)
        eventually(attempt)

    def commit(self, offset):
        self.at_coordinator(lambda client: client.commit_offset('billing', 'orders', 0, offset))

    def expect_offset(self, offset):
        self.at_coordinator(lambda client: self.assertEqual(group.committed_offsets(client, 'billing', 'orders', [0]), {0: offset}))

    def wait_for_replication(self, nodes):
        def attempt():
            rows = json.loads(self.cli('-o', 'json', 'quorum', 'describe'))
            self.assertLessEqual({*nodes}, {row['id'] for row in rows if row['lag'] == 0})
        eventually(attempt)

    def expect_voters(self, voters):
        eventually(lambda: self.assertEqual(
            [row['id'] for row in json.loads(self.cli('-o', 'json', 'quorum', 'describe')) if row['role'] != 'observer'], voters))

    def plan(self, unreachable, *options):
        """Waits until the nodes have started and noticed that there is no leader."""
        def attempt():
            plan = json.loads(self.cli('-o', 'json', 'quorum', 'recover', *options))
            self.assertEqual(plan['unreachable'], unreachable)
            return plan
        return eventually(attempt)

#!/usr/bin/env python3
"""docs/operations/undoing-mistakes.md: one command undoes each mistake in a running cluster."""
import json
import threading
import time
import unittest

from support import group, kafka
from support.console import Consoles
from restored_application import Application, advance, committed_records, now_ms
from support.restores import SNAPSHOTS, cli, jackdaw
from support.tiered import EARLIEST, LATEST, LATEST_TIERED, SEGMENT, TieredCluster, TieredTopic
from support.waiting import wait_for, wait_until


class TopicRestore(unittest.TestCase):
    def start(self, *settings):
        self.cluster = self.enterContext(TieredCluster([SNAPSHOTS, 'auto.create.topics.enable=false', *settings]))
        self.cluster.wait_for_claim()
        return self.cluster

    def attempt(self, name, at, *options):
        return jackdaw('-b', self.cluster.servers(), '-o', 'json', 'topic', 'restore', name, '--at', at, *options)

    def restore(self, name, at, *options):
        done = self.attempt(name, at, *options)
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def wait_until_restorable(self, topic, end):
        def restorable_end():
            done = self.attempt(topic.name, now_ms(), '--as', 'unused')
            if done.returncode:
                return done.stderr
            plan = json.loads(done.stdout)
            return plan['losses'] + plan['warnings'] or plan['partitions'][0]['end']
        wait_for(restorable_end, end)

    def wait_for_snapshots(self, count):
        def newest():
            snapshots = (self.cluster.root() / 'metadata').glob('*.checkpoint')
            return max((int(path.name.split('-')[0]) for path in snapshots), default=0)
        target = newest() + count
        wait_for(lambda: newest() >= target)

    def committed(self, name, topic):
        return self.cluster.ask(lambda client: group.committed_offsets(client, name, topic, [0]))[0]

    def start_load(self):
        topic, stop = self.cluster.topic('load', remote_storage_enable='false', jackdaw_remote_backup='all'), threading.Event()

        def write():
            while not stop.wait(0.02):
                topic.write_tail()
        writer = threading.Thread(target=write)
        writer.start()
        self.addCleanup(writer.join)
        self.addCleanup(stop.set)

    def test_one_command_undoes_each_mistake(self):
        cluster = self.start('jackdaw.remote.storage.undo.ms=3600000')
        self.start_load()
        servers = cluster.servers()
        orders = cluster.topic('orders', jackdaw_remote_max_local_only_ms=200, jackdaw_retention_from_arrival='false').write_segments(3)
        invoices = cluster.topic('invoices', jackdaw_remote_max_local_only_ms=200)
        state = cluster.topic('state', remote_storage_enable='false', cleanup_policy='compact')
        advance([Application(cluster, 'east')], 9)   # every third transaction is aborted
        position = Application(cluster, 'east').position   # aborts the open transaction
        expected = [(f'east-{order}', 'invoice') for order in range(position)]
        wait_for(lambda: committed_records(servers, 'invoices'), expected)
        cli('-b', servers, 'group', 'reset', 'mail', '-t', 'invoices', '-t', 'orders', '--to-offset', 4, '--execute')
        self.wait_for_snapshots(3)
        states = committed_records(servers, 'state')
        for topic in orders, invoices, state:
            self.wait_until_restorable(topic, topic.offset(LATEST))
        at = now_ms()

        cli('-b', servers, 'topic', 'delete', 'invoices', 'state')
        cli('-b', servers, 'group', 'reset', 'east', '--to-latest', '--execute')
        self.wait_for_snapshots(12)
        cli('-b', servers, 'group', 'reset', 'east', '--to-checkpoint', at, '--execute')
        self.assertEqual(self.committed('east', 'orders'), position)

        self.restore('invoices', at, '--all-groups', '--execute')
        self.restore('state', at, '--execute')
        self.assertEqual((committed_records(servers, 'invoices'), committed_records(servers, 'state')), (expected, states))
        self.assertEqual(self.committed('mail', 'invoices'), 4)

        cli('-b', servers, 'group', 'reset', 'mail', '--to-offset', 1, '--execute')
        reset = ('-b', servers, 'group', 'reset', 'mail', '--to-checkpoint', at, '--execute')
        self.assertEqual(jackdaw(*reset, '-t', 'invoices').returncode, 1)
        self.assertIn("Skipped: topic 'invoices' was restored", jackdaw(*reset).stderr)
        self.assertEqual((self.committed('mail', 'invoices'), self.committed('mail', 'orders')), (1, 4))

        orders.configure(local_retention_ms=604800, retention_ms=604800)
        orders.wait_for_offset(EARLIEST, 3 * SEGMENT)
        self.wait_for_snapshots(12)
        self.assertEqual(self.attempt('orders', at, '--execute').returncode, 5)
        plan = self.restore('orders', at, '--as', 'recovered', '--execute')
        self.assertIn({'config': 'retention.ms', 'value': '-1'}, plan['configs'])
        self.assertEqual(TieredTopic(cluster, 'recovered').read(), orders.written)

    def test_an_archive_is_copied_across_a_leader_change(self):
        cluster = self.start()
        source = cluster.topic('source', jackdaw_retention_from_arrival='false').write_segments(20).write_tail()
        source.wait_for_offset(LATEST_TIERED, 20 * SEGMENT - 1)
        source.delete_records(SEGMENT + 3)
        source.configure(jackdaw_remote_max_local_only_ms=200)
        self.wait_until_restorable(source, 21 * SEGMENT)

        # The leader's copy stops at this object. Its size is unchanged, so the plan does not detect the corruption.
        blocker = source.objects('.log')[-2]
        content = blocker.read_bytes()
        at = now_ms()
        self.assertEqual(len(self.restore('source', at, '--as', 'copy', '-c', 'retention.ms=7200000')['warnings']), 1)
        expiring = self.attempt('source', at, '--as', 'copy', '-c', 'retention.ms=1', '-c', 'local.retention.ms=1', '--execute')
        self.assertIn('would delete all restored records', expiring.stderr)
        blocker.write_bytes(bytes(len(content)))
        self.restore('source', now_ms(), '--as', 'copy', '--execute', '--no-wait')
        copy = TieredTopic(cluster, 'copy')
        leader = copy.leader()
        cluster.brokers[leader].said('Failed to load restored records')
        cluster.kill(leader)
        blocker.write_bytes(content)
        cluster.launch(leader)
        copy.wait_for_offset(LATEST, 21 * SEGMENT)

        source.delete()
        wait_for(source.objects, [])
        self.assertEqual(copy.read(), source.written[SEGMENT + 3:])

        copy.objects('.log')[3].unlink()
        wait_for(lambda: 'deleted or corrupt' in self.attempt('copy', now_ms(), '--as', 'second').stdout)
        self.assertIn('would be incomplete', self.attempt('copy', now_ms(), '--as', 'second', '--execute').stderr)

    def test_a_running_producer_is_not_deduplicated_against_restored_records(self):
        cluster = self.start()
        source = cluster.topic('source', remote_storage_enable='false', jackdaw_remote_backup='all')
        producer = cluster.request('init_producer_id', 1, transactional_id=None, transaction_timeout_ms=1000)

        def produce(topic, value):
            batch = kafka.record_batch([value], producer['producer_id'], producer['producer_epoch'], 0, int(time.time() * 1000))
            cluster.request('produce', 7, transactional_id=None, acks=-1, timeout_ms=4000,
                            topic_data=[{'name': topic, 'partition_data': [{'index': 0, 'records': batch}]}])
        produce('source', b'old')
        self.wait_until_restorable(source, 1)
        self.restore('source', now_ms(), '--as', 'copy', '--execute')
        produce('copy', b'new')
        self.assertEqual(TieredTopic(cluster, 'copy').read(), [(0, b'old'), (1, b'new')])


class Permissions(unittest.TestCase):
    def test_each_permission_is_required(self):
        cluster = self.enterContext(Consoles(nodes=1, secured=True))
        alice = cluster.api(1, 'alice')
        needed = [('READ', '--topic', 'orders'), ('DESCRIBE_CONFIGS', '--topic', 'orders'), ('CREATE', '--topic', 'copy'),
                  ('WRITE', '--topic', 'copy'), ('READ', '--topic', 'copy'), ('READ', '--group', 'mail')]
        for case, lacking in enumerate([*needed, None]):
            for operation, kind, name in needed:
                if (operation, kind, name) != lacking:
                    cluster.jackdaw('acl', 'add', 'User:alice', operation, kind, f'{name}{case}')
        body = [{'at_ms': 0, 'new_name': f'copy{case}', 'groups': [f'mail{case}']} for case in range(len(needed) + 1)]

        def status(case):
            return alice.request('POST', f'/topics/orders{case}/restore/preview', body[case]).status
        wait_until(lambda: status(len(needed)) == 404, 'the ACLs')   # the cluster has no bucket
        self.assertEqual([status(case) for case in range(len(needed))], [403] * len(needed))


if __name__ == '__main__':
    unittest.main(warnings='ignore')

#!/usr/bin/env python3
"""What an elected leader takes from the bucket before it serves: lost uploads, and restored records."""
import re
import shutil
import unittest

from support import kafka
from support.recovery_case import eventually
from support.restores import SNAPSHOTS, cli, destroy, jackdaw, launch, restore
from support.three_nodes import APART
from support.tiered import EARLIEST, LATEST, LATEST_TIERED, TieredCluster, set_copy_times
from support.waiting import wait_for


class Loading(unittest.TestCase):
    def test_quorum_recovery_does_not_reuse_uploaded_offsets(self):
        cluster = self.enterContext(TieredCluster(shape=APART))
        orders, skipped = topics = [cluster.topic(name).write_segments(2) for name in ('orders', 'skipped')]
        for topic in topics:
            topic.wait_for_offset(LATEST_TIERED, 19)
        cluster.wait_for_claim()
        cluster.wait_for_voter(1)
        cluster.controllers[1].kill()   # first, so that its metadata keeps broker 1 in the ISR
        cluster.kill(1)
        for topic in topics:
            topic.write_segments(3).wait_for_offset(LATEST_TIERED, 49)
        for node in 2, 3:
            cluster.kill(node)

        with cluster.store_outage():
            cluster.launch(1)
            eventually(lambda: cli('-b', cluster.servers(), 'quorum', 'recover', '--execute'))
            for topic in topics:   # broker 1 was killed, so it is not eligible
                eventually(lambda topic=topic: cli('-b', cluster.servers(), 'topic', 'elect', topic.name, '--unclean', '--yes'))
            cluster.brokers[1].said('Failed to recover uploads from before the quorum recovery')
            skipped.configure(jackdaw_remote_allow_missing_state='true')
            self.assertEqual(skipped.write_tail().written[-1][0], 29)
            with cluster.client(1) as client, self.assertRaises(kafka.Refused):
                client.fetch('orders', 0, 20)
        self.assertEqual([offset for offset, _ in orders.write_tail().written], list(range(60)))
        self.assertEqual(orders.read(), orders.written)

        with cluster.store_outage():   # only the first leader after the recovery needs the store
            cluster.stop(1)
            cluster.launch(1)
            self.assertEqual(orders.write_tail().written[-1][0], 69)

    def test_lost_uploads_are_found_after_a_move_to_a_new_root_and_a_copy_of_the_bucket(self):
        cluster = self.enterContext(TieredCluster(shape=APART))
        late = cluster.topic('late', replicas=[2]).write_segments(2)
        full = cluster.topic('full', unclean_leader_election_enable='true', jackdaw_remote_allow_missing_state='true')
        for topic in late, full.write_segments(2):
            topic.wait_for_offset(LATEST_TIERED, 19)
        root = cluster.root()
        cluster.wait_for_claim()
        cluster.wait_for_voter(1)
        cluster.controllers[1].kill()   # first, so that its metadata keeps broker 1 in the ISR
        cluster.kill(1)
        claims = set(root.glob('cluster-owner-*'))
        late.write_segments(3).wait_for_offset(LATEST_TIERED, 49)
        full.write_segments(130).wait_for_offset(LATEST_TIERED, 1319)   # more ranges than fit without a manifest
        wait_for(lambda: len(set(root.glob('cluster-owner-*')) - claims) > 1)
        for node in 2, 3:
            cluster.kill(node)

        cluster.launch(1)
        eventually(lambda: cli('-b', cluster.servers(), 'quorum', 'recover', '--execute'))
        cluster.brokers[1].said('Failed to recover uploads without a writable root')
        # Removing a replica ends the leader epoch, which has committed all ranges that fit.
        cluster.request('alter_partition_reassignments', 0, timeout_ms=4000, topics=[
            {'name': 'full', 'partitions': [{'partition_index': 0, 'replicas': [1, 2]}]}])
        cluster.brokers[1].said(r'committed again \(partition=full-0 from=20 ')
        cluster.configure(jackdaw_remote_storage_read_only_root=root.name)
        cluster.brokers[1].said('Moved to a new remote root')
        markers = sorted(cluster.store.glob('*/cluster'), key=lambda marker: marker.parent != root)
        set_copy_times(markers + late.objects()[::-1])   # the lost uploads appear to follow the move
        shutil.rmtree(cluster.brokers[2].data)
        cluster.brokers[2].launch()

        def elect():
            jackdaw('-b', cluster.servers(), 'topic', 'elect', 'late', '--unclean', '--yes')
            return 'committed again (partition=late-0' in cluster.brokers[2].output()
        wait_for(elect)
        for topic, end in (late, 60), (full, 1330):
            self.assertEqual([offset for offset, _ in topic.write_tail().written], list(range(end)))
            self.assertEqual(topic.read(), topic.written)

    def test_restored_records_are_loaded_after_a_crash_and_an_election(self):
        cluster = self.enterContext(TieredCluster([SNAPSHOTS]))
        snapshots = cluster.root() / 'metadata'
        kept, corrupt = topics = [cluster.topic(name, remote_storage_enable='false', jackdaw_remote_backup='all')
                                  for name in ('kept', 'corrupt')]
        wait_for(lambda: any(snapshots.glob('*.snapshot')))

        def restored_ranges():
            plan = restore(cluster.store)
            return plan['checkpoint_time'] and {row['topic']: (row['start'], row['end']) for row in plan['partitions']}
        for end in 10, 20:
            for topic in topics:
                topic.write_tail()
            kept.delete_records(5)   # inside the first batch
            wait_for(restored_ranges, {'kept': (5, end), 'corrupt': (0, end)})
        destroy(cluster.each_process())
        plan = restore(cluster.store, '--execute')
        missing, overwritten = (topic.objects('.log')[-1] for topic in topics)
        saved = missing.rename(cluster.folder / 'saved')
        overwritten.write_bytes(bytes(overwritten.stat().st_size))

        for process in cluster.each_process():
            launch(process, plan)
        failure = rf'Failed to load restored records \(partition=kept-0\).*{missing.name}'
        first = kept.leader()
        cluster.brokers[first].said(failure)
        cluster.kill(first)

        def elect():   # followers cannot join the ISR while the leader loads
            jackdaw('-b', cluster.servers(), 'topic', 'elect', 'kept', '--unclean', '--yes')
            return any(re.search(failure, broker.output()) for node, broker in cluster.brokers.items() if node != first)
        wait_for(elect)
        wait_for(lambda: kept.leader() != first)
        cluster.brokers[kept.leader()].said(failure)
        cluster.launch(first)
        saved.rename(missing)
        kept.write_tail()
        kept.move(first)
        self.assertEqual((kept.offset(EARLIEST), kept.offset(LATEST), kept.read()), (5, 30, kept.written[5:]))

        corrupt.configure(jackdaw_remote_allow_missing_state='true')
        self.assertEqual(corrupt.write_tail().read(), corrupt.written[:10] + corrupt.written[20:])
        self.assertEqual(corrupt.written[-1][0], 29)


if __name__ == '__main__':
    unittest.main()

"""Replicas that start from tiered storage: new followers, unclean leaders and lost logs."""
import shutil
import struct
import unittest

from support import kafka
from support.tiered import EARLIEST, EARLIEST_LOCAL, HOUR, LATEST, SEGMENT, TieredCluster
from tiered_producer import CONTROL, Producer
from support.waiting import wait_for

STATE_ERRORS = 'kafka_server_brokertopicmetrics_buildremotelogauxstateerrors_total'
NOT_LEADER_OR_FOLLOWER = 6


def begin_transactions(topic):
    return {True: Producer(topic, 'committed'), False: Producer(topic, 'aborted')}


def end_transactions(topic, producers):
    """The markers start a segment that stays local."""
    end = topic.offset(LATEST)
    for committed, producer in producers.items():
        topic.cluster.request('end_txn', 3, committed=committed, **producer.identity)
    topic.wait_for_offset(EARLIEST_LOCAL, end)


def fetch_committed(topic, offset):
    partitions = [{'partition': 0, 'fetch_offset': offset, 'partition_max_bytes': 1 << 20}]
    response = topic.cluster.request('fetch', 10, max_wait_ms=100, min_bytes=1, isolation_level=1,
                                     topics=[{'topic': topic.name, 'partitions': partitions}])
    return response['responses'][0]['partitions'][0]


def markers(topic, offset):
    """Whether each producer's marker commits."""
    data, found = fetch_committed(topic, offset)['records'] or b'', {}
    while data:
        length, attributes, producer_id = struct.unpack_from('>8xi9xh20xq', data)
        if attributes & CONTROL:
            found[producer_id] = data[69] == 1   # the low byte of the control record's type
        data = data[12 + length:]
    return found


def epoch_end(topic, epoch):
    response = topic.cluster.request('offset_for_leader_epoch', 4, topics=[
        {'topic': topic.name, 'partitions': [{'partition': 0, 'leader_epoch': epoch}]}])
    return response['topics'][0]['partitions'][0]['end_offset']


def fill(topic, segments=2):
    topic.write_segments(segments).write_tail().wait_for_offset(EARLIEST_LOCAL, segments * SEGMENT)
    return topic


class TieredReplicas(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(TieredCluster(['replica.fetch.backoff.ms=100']))

    def assert_completed(self, topic, producers, markers_at):
        ids = {committed: producer.identity['producer_id'] for committed, producer in producers.items()}
        wait_for(lambda: markers(topic, markers_at), {ids[True]: True, ids[False]: False})
        aborted = fetch_committed(topic, markers_at)['aborted_transactions']
        self.assertEqual([(entry['producer_id'], entry['first_offset']) for entry in aborted],
                         [(ids[False], producers[False].offset)])

    def wait_for_state_error(self, node, topic):
        wait_for(lambda: self.cluster.metric(node, STATE_ERRORS, topic.name) > 0)

    def replace_node(self, stopped, started, *topics):
        self.cluster.stop(stopped)
        self.cluster.launch(started)
        for topic in topics:
            self.cluster.leaders(topic.name, [started])

    def test_new_replica_has_producer_state_and_leader_epochs(self):
        topic = self.cluster.topic('state', [1])
        idempotent, producers = Producer(topic), begin_transactions(topic)
        end_transactions(topic, producers)
        topic.move(2)
        self.assertEqual(topic.offset(EARLIEST_LOCAL), 3 * SEGMENT)
        self.assertEqual(idempotent.send(), 0)
        self.assert_completed(topic, producers, 3 * SEGMENT)
        self.assertEqual(epoch_end(topic, 0), 3 * SEGMENT + 2)

    def test_partition_without_local_records_gets_a_replica_at_the_tiered_end(self):
        topic = self.cluster.topic('idle', [1]).write_segments(2)
        topic.wait_for_offset(EARLIEST_LOCAL, 2 * SEGMENT)
        topic.delete_records(5)
        self.cluster.configure(follower_fetch_last_tiered_offset_enable='true')
        self.addCleanup(self.cluster.configure, follower_fetch_last_tiered_offset_enable=None)
        topic.move(2)
        self.assertEqual(topic.write_tail().read(), topic.written[5:])

    def test_outage_delays_only_the_new_replica(self):
        moving = fill(self.cluster.topic('moving', [1]))
        steady = fill(self.cluster.topic('steady', [1, 2], min_insync_replicas=2))
        with self.cluster.store_outage():
            self.cluster.request('alter_partition_reassignments', 0, timeout_ms=4000, topics=[
                {'name': moving.name, 'partitions': [{'partition_index': 0, 'replicas': [2]}]}])
            self.wait_for_state_error(2, moving)
            steady.write_tail().move(2, 1)
            steady.write_tail()
        wait_for(moving.leader, 2)
        for topic in moving, steady:
            self.assertEqual(topic.read(), topic.written)

    def test_remote_log_wins_after_unclean_elections(self):
        behind, diverged, follower, unmarked = (
            self.cluster.topic(name, [2, 1], unclean_leader_election_enable='true')
            for name in ('behind', 'diverged', 'follower', 'unmarked'))
        producers = begin_transactions(unmarked)
        unmarked.configure(min_insync_replicas=2)   # node 1 stays eligible, because an unclean election would abort them
        self.cluster.stop(1)
        for topic in diverged, follower:
            topic.write(topic.timestamp_ms + 1000 * HOUR, value_bytes=50)
            topic.write_tail().write_tail().written.clear()
        self.replace_node(2, 1, behind, diverged, follower, unmarked)
        for topic in behind, diverged, follower:
            fill(topic)
        unmarked.configure(min_insync_replicas=1)
        end_transactions(unmarked, producers)
        follower.move(3, 2)
        self.replace_node(1, 2, behind, diverged, unmarked)
        for topic in behind, diverged:
            del topic.written[2 * SEGMENT:]
            self.assertEqual(topic.write_tail().read(), topic.written)
        self.assert_completed(unmarked, producers, 2 * SEGMENT)
        self.cluster.launch(1)
        self.cluster.wait_for_all()
        for topic, leader in (behind, 1), (diverged, 1), (follower, 2):
            topic.move(leader)
            self.assertEqual(topic.read(), topic.written)
            self.assertEqual(epoch_end(topic, 0), 0)

    def test_follower_discards_a_history_that_diverges_below_its_local_start(self):
        topic = self.cluster.topic('regenerated', [2, 1], unclean_leader_election_enable='true')
        self.cluster.wait_for_all()
        self.cluster.stop(1)
        fill(topic).written.clear()
        topic.configure(remote_storage_enable='false', remote_log_delete_on_disable='true')
        topic.wait_for_offset(EARLIEST, 2 * SEGMENT)
        self.replace_node(2, 1, topic)
        topic.configure(remote_storage_enable='true')   # not earlier, or the old leader could start the new remote log
        fill(topic, 1)
        self.cluster.launch(2)
        self.cluster.wait_for_all()
        topic.move(2)
        self.assertEqual(topic.read(), topic.written)

    def test_single_replica_recovers_from_a_lost_log(self):
        intact, damaged = self.cluster.topic('intact', [3]), fill(self.cluster.topic('damaged', [3]))
        producers = begin_transactions(intact)
        end_transactions(intact, producers)
        self.cluster.stop(3)
        for topic in intact, damaged:
            shutil.rmtree(self.cluster.brokers[3].data / f'{topic.name}-0')
        damaged.objects('.index')[-1].unlink()
        self.cluster.launch(3)
        self.assert_completed(intact, producers, 2 * SEGMENT)
        self.wait_for_state_error(3, damaged)
        with self.cluster.client(3) as client, self.assertRaisesRegex(kafka.Refused, f'error {NOT_LEADER_OR_FOLLOWER}$'):
            client.fetch(damaged.name, 0, SEGMENT)
        damaged.configure(jackdaw_remote_allow_missing_state='true')
        self.assertEqual(damaged.write_tail().written[-SEGMENT][0], 2 * SEGMENT)
        damaged.move(1)
        data = self.cluster.ask(lambda client: client.fetch(damaged.name, 0, 0)[1] or None)
        self.assertEqual(list(kafka.read_batches(data)), damaged.written[:SEGMENT])


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""A link between two three-node clusters while leaders and the link coordinator change on both sides."""
import unittest

from support.links import LinkTest, Producer, ThreeNodes, numbers
from support.three_nodes import NODES
from support.waiting import wait_for


class Replication(LinkTest):
    @classmethod
    def setUpClass(cls):
        cls.source, cls.target = cls.enterClassContext(ThreeNodes()), cls.enterClassContext(ThreeNodes())
        cls.target.link_to(cls.source)

    def mirrored(self, topic):
        """Waits until all of the target's replicas are in sync with an exact copy."""
        self.assert_mirrored(self.source, self.target, topic)
        self.target.wait_for_all()

    def change_leader(self, site, topic):
        leader = site.leaders(topic)[0]
        site.stop(leader)
        site.leaders(topic, [node for node in NODES if node != leader])
        site.launch(leader)
        site.wait_for_all()

    def test_log_start_offset_does_not_overshoot_after_a_leader_change_on_either_side(self):
        for topic, start in ('partly-deleted', 13), ('empty', 20):
            self.source.create(topic)
            for first in 0, 10:
                self.source.write(topic, numbers(first, first + 10))
            self.mirrored(topic)
            self.source.delete_records(topic, start)
            self.wait_for(self.target, lambda name=topic: self.target.bounds(name), (start, 20))
        for site in self.target, self.source:
            self.change_leader(site, 'partly-deleted')
            self.wait_for(self.target, lambda: [self.target.bounds(topic) for topic in ('partly-deleted', 'empty')], [(13, 20), (20, 20)])
        self.source.write('partly-deleted', numbers(20, 30))
        self.wait_for(self.target, lambda: self.target.values('partly-deleted'), numbers(13, 30))

    def test_followers_adopt_the_offset_of_a_source_that_is_empty_at_a_nonzero_offset(self):
        self.target.link('alter', '--topics', 'none')
        self.source.create('expired')
        self.source.write('expired', numbers(10))
        self.source.delete_records('expired', 10)
        self.target.link('alter', '--reset', 'topics')
        self.mirrored('expired')
        self.change_leader(self.target, 'expired')
        self.assertEqual(self.target.bounds('expired'), (10, 10))
        self.source.write('expired', numbers(10, 20))
        self.wait_for(self.target, lambda: self.target.values('expired'), numbers(10, 20))

    def test_source_epochs_are_valid_in_offset_for_leader_epoch_before_and_after_the_promotion(self):
        self.source.create('epochs')
        for first in 0, 10, 20:
            self.source.write('epochs', numbers(first, first + 10))
            if first < 20:
                self.change_leader(self.source, 'epochs')
        self.mirrored('epochs')
        self.assertEqual(len({batch.epoch for batch in self.target.log('epochs').batches}), 3)
        self.assert_epochs_are_valid(self.source, self.target, 'epochs')
        self.change_leader(self.target, 'epochs')
        self.assert_epochs_are_valid(self.source, self.target, 'epochs')
        self.target.promote(topics='epochs')
        self.target.write('epochs', [b'local'])
        self.assert_epochs_are_valid(self.source, self.target, 'epochs')

    def test_unclean_election_is_detected_after_the_source_has_grown_past_the_mirror(self):
        self.source.ask(lambda client: client.create_topic('unclean', 1, [('min.insync.replicas', '1')], nodes=(1, 2)) or True)
        self.source.write('unclean', numbers(5))
        self.source.stop(2)
        self.source.write('unclean', numbers(5, 10))
        self.mirrored('unclean')
        self.target.link('pause')
        self.source.stop(1)
        self.source.launch(2)
        self.source.run('topic', 'alter', 'unclean', '--set', 'unclean.leader.election.enable=true')
        for _ in range(2):
            self.source.write('unclean', numbers(5, prefix=b'diverged'))
        self.source.launch(1)
        self.source.wait_for_all()
        self.target.link('resume')
        self.wait_for(self.target, lambda: self.target.state('unclean'), 'source_truncated')
        self.assertEqual(self.target.values('unclean'), numbers(10))

    def test_link_continues_and_promotes_after_its_coordinator_is_killed(self):
        self.source.create('orders', 3)
        producer = Producer(self.source, 'ledger')
        producer.transact('orders', [b'aborted'], is_committed=False)
        for partition in range(3):
            producer.send('orders', numbers(5), partition)
        self.mirrored('orders')
        coordinator = self.target.link_status()['coordinator_id']
        self.target.kill(coordinator)
        self.addCleanup(self.target.wait_for_all)
        self.addCleanup(self.target.launch, coordinator)
        producer.end(is_committed=True)
        self.source.commit('billing', 'orders', 4)
        self.wait_for(self.target, lambda: self.target.committed('billing', 'orders'), 4)
        self.target.promote(topics='orders')
        for partition in range(3):
            self.target.write('orders', [b'5'], partition)
            wait_for(lambda index=partition: self.target.values('orders', index), numbers(6))


if __name__ == '__main__':
    unittest.main(warnings='ignore')

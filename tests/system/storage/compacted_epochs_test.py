#!/usr/bin/env python3
"""A replica that copied a compacted log knows where each leader epoch starts."""
import unittest

from support.compaction import COMPACTED, EAGER, is_compacted_away, put, put_into_new_segment, reassign, table
from support.links import ThreeNodes
from support.waiting import wait_for


class CompactedEpochs(unittest.TestCase):
    def test_former_leader_truncates_where_compaction_removed_the_first_records_of_the_next_epoch(self):
        site = self.enterContext(ThreeNodes(EAGER))
        site.create('table', min_insync_replicas=1, unclean_leader_election_enable='true', **COMPACTED)
        reassign(site, [1])
        reassign(site, [1, 2])
        wait_for(lambda: sorted(site.partitions('table')[0]['isr_nodes']), [1, 2])
        put(site, b'common', b'')
        site.stop(2)
        put(site, b'diverged', b'')
        site.kill(1)
        site.launch(2)
        site.leaders('table', [2])
        for value in (b'superseded', b'superseded', b'latest'):
            put(site, b'key', value)
        put_into_new_segment(site, b'roll', b'')
        wait_for(lambda: is_compacted_away(b'superseded', site.brokers[2].data / 'table-0' / f'{0:020}.log'))
        reassign(site, [3, 1, 2])
        wait_for(lambda: sorted(site.partitions('table')[0]['isr_nodes']), [2, 3])
        site.request('elect_leaders', 2, allowed=['ELECTION_NOT_NEEDED'], election_type=0, timeout_ms=20_000,
                     topic_partitions=[{'topic': 'table', 'partitions': [0]}])
        site.leaders('table', [3])
        site.launch(1)
        reassign(site, [1])
        self.assertEqual(table(site), {b'common': b'', b'key': b'latest', b'roll': b''})


if __name__ == '__main__':
    unittest.main(warnings='ignore')

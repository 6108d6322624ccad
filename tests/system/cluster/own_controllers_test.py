#!/usr/bin/env python3
"""A running cluster changes to controllers of its own; what an operator forgets on the way is said, or does no harm."""
import unittest

from support.broker import PROGRAM
from own_controllers import CONTROLLERS, NAMING, Change, Nodes
from support.three_nodes import NODES


class OwnControllers(unittest.TestCase):
    def nodes(self):
        nodes = Nodes(NAMING[0], PROGRAM)
        self.addCleanup(nodes.__exit__)
        return nodes.__enter__()

    def test_three_combined_nodes_get_controllers_while_clients_go_on(self):
        work = Change(self.nodes())
        work.to_controllers(are_removed_running=True)
        work.check()

    def test_what_was_forgotten(self):
        nodes = self.nodes()
        forgetful = nodes.brokers[4]
        nodes.set(4, controller_quorum_bootstrap_servers=None)
        nodes.launch(4)
        forgetful.said('Kafka Server started')
        nodes.stop(4)
        nodes.set(4, controller_quorum_bootstrap_servers=nodes.addresses(NODES))
        status, said = forgetful.refusal()
        self.assertNotEqual(status, 0)
        self.assertIn('bootstrapped a new cluster', said)
        self.assertEqual(nodes.voters(), {*NODES})

        # Node 3 keeps its vote, and is no controller any more.
        nodes.stop(3)
        nodes.set(3, process_roles='broker', listeners=f'PLAINTEXT://127.0.0.1:{nodes.ports[3]}')
        status, said = nodes.brokers[3].refusal()
        self.assertNotEqual(status, 0)
        self.assertIn('jackdaw quorum remove-voter 3', said)
        nodes.set(3, controller_quorum_voters=None, controller_quorum_bootstrap_servers=nodes.addresses(NODES))
        nodes.launch(3)
        nodes.wait_for()
        nodes.brokers[3].said('jackdaw quorum remove-voter 3')
        nodes.wait_for_members('node 3 caught up', lambda rows: rows[3]['role'] != 'observer' and rows[3]['lag'] == 0)
        nodes.kill(1)   # it takes both others for a majority
        nodes.wait_for_members('another leader', lambda rows: any(rows[node]['role'] == 'leader' for node in (2, 3)))

    def test_new_controllers_that_name_an_old_one_follow_its_log(self):
        nodes = self.nodes()
        voters = ','.join(f'{node}@127.0.0.1:{nodes.quorum[node]}' for node in (1, *CONTROLLERS))
        for node in CONTROLLERS:
            nodes.set(node, controller_quorum_bootstrap_servers=None, controller_quorum_voters=voters)
            nodes.launch(node)
        nodes.add_voters(CONTROLLERS)
        self.assertEqual(nodes.voters(), {*NODES, *CONTROLLERS})


if __name__ == '__main__':
    unittest.main()

"""The schema registry of three nodes: each answers, knows at once what another was told, and goes on while one is killed."""
import sys

from registry_cluster import Cluster
from support.three_nodes import NODES


def main():
    with Cluster() as cluster:
        for version in range(1, 31):
            number, text = cluster.add(version % 3 + 1, 'sizes-value', version)
            assert number == version
            status, found = cluster.call((version + 1) % 3 + 1, 'GET', f'/schemas/ids/{number}')
            assert (status, found.get('schema')) == (200, text), found
        assert cluster.ask_again(1, '/schemas/ids/1') == 304
        leader = cluster.controller()
        cluster.kill(leader)
        others = [node for node in NODES if node != leader]
        assert cluster.add(others[0], 'more-value', 1) == (1, cluster.call(others[1], 'GET', '/schemas/ids/1')[1]['schema'])
        assert cluster.add(others[1], 'more-value', 40)[0] == 31
        cluster.launch(leader)
        cluster.wait_for()
        for node in NODES:
            assert cluster.call(node, 'GET', '/subjects/sizes-value/versions')[1] == list(range(1, 31))
            assert cluster.call(node, 'GET', '/subjects/more-value/versions/latest')[1]['id'] == 31
            assert cluster.call(node, 'GET', '/subjects/nothing/versions')[1]['error_code'] == 40401


if __name__ == '__main__':
    sys.exit(main())

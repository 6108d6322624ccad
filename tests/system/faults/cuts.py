"""Random network partitions around one node of a sites.SiteNetwork."""
import random
import time
from typing import NamedTuple

from support import network
from support.sites import SiteNetwork

SCOPES = {'nodes': 5, 'all': 3, 'peer': 2}   # weights
DIRECTIONS = {'both': 6, 'inbound': 2, 'outbound': 2}


class Cut(NamedTuple):
    node: int
    peers: list[int]
    direction: str
    reset: bool
    duration_s: float

    def __str__(self) -> str:
        peers = ', '.join('clients' if peer == network.CLIENTS else str(peer) for peer in self.peers)
        return f'node {self.node} from {peers} for {self.duration_s:.1f} s ({"reset" if self.reset else "drop"}, {self.direction})'

    def apply(self, net: SiteNetwork) -> None:
        if self.direction != 'outbound':
            net.cut_path(self.peers, [self.node], self.reset)
        if self.direction != 'inbound':
            net.cut_path([self.node], self.peers, self.reset)
        time.sleep(self.duration_s)
        net.mend()


def choose_cut(pick: random.Random, nodes: list[int], active: int, scopes: list[str]) -> Cut:
    """The seed determines whether the cut hits the active controller, but not which node that is."""
    inactive = pick.choice([node for node in nodes if node != active])
    node = active if pick.random() < 0.35 else inactive
    others = [other for other in nodes if other != node]
    peer = pick.choice(others)
    scope, = pick.choices(scopes, [SCOPES[scope] for scope in scopes])
    peers = {'nodes': others, 'all': [*others, network.CLIENTS], 'peer': [peer if node == active else active]}[scope]
    direction, = pick.choices(list(DIRECTIONS), list(DIRECTIONS.values()))
    return Cut(node, peers, direction, pick.random() < 0.25, pick.uniform(1, 10))

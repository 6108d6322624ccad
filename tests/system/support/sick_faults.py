"""Faults that leave one of three nodes running but unusable, for Jackdaw and Apache Kafka. Requires root, nft and a C compiler.

    with Faults() as faults, Jackdaws(hosts=faults.hosts, command=faults.commands) as cluster:
        with faults.inject('frozen', cluster, choose_roles(cluster)):
            ...
"""
import contextlib
import pathlib
import signal
import tempfile
from collections.abc import Iterator
from typing import NamedTuple, Self

from support import network, preload
from support.sites import SiteNetwork
from support.three_nodes import NODES, Cluster

LOSS_PERCENT = 30
DISK_FAULTS = {'disk-hang': 'disk-hang', 'sync-hang': 'sync-hang', 'slow-disk': 'slow-sync', 'all-slow': 'slow-sync'}


class Roles(NamedTuple):
    sick: int
    peer: int   # the other end of `cut-link`; never the active controller
    witness: int   # reaches both others in `cut-link`
    controller: int


def choose_roles(cluster: Cluster, sick_controller: bool = False) -> Roles:
    controller = cluster.controller()
    first, second = (node for node in NODES if node != controller)
    return Roles(controller, first, second, controller) if sick_controller else Roles(first, second, controller, controller)


class Faults(contextlib.ExitStack):
    """Inside the `with` block, the caller is in the clients' network namespace, and cannot download anything."""

    def __enter__(self) -> Self:
        with contextlib.ExitStack() as stack:
            self.folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix='jackdaw-test-')))
            environment = [f'{key}={value}' for key, value in preload.build('faulty_disk.c', str(self.folder)).items()]
            self.net = stack.enter_context(SiteNetwork(round_trip_ms=0))
            self.push(stack.pop_all())
        self.hosts = {node: network.host(node) for node in NODES}
        self.commands = {node: (*self.net.inside(node), 'env', *environment, f'DISK_FAULT={self.disk_link(node)}') for node in NODES}
        return self

    def disk_link(self, node: int) -> pathlib.Path:
        return self.folder / f'disk-{node}'

    def drop(self, node: int, others: list[int], condition: str = '') -> None:
        """Silently drops the packets in both directions."""
        for ends in ([node], others), (others, [node]):
            senders, receivers = map(self.net.address_set, ends)
            self.net.nft(f'add rule ip cuts forward ip saddr {senders} ip daddr {receivers} {condition} drop')

    @contextlib.contextmanager
    def inject(self, fault: str, cluster: Cluster, roles: Roles) -> Iterator[None]:
        others = [host for host in (*self.net.nodes, network.CLIENTS) if host != roles.sick]
        with contextlib.ExitStack() as repair:
            repair.callback(self.net.mend)
            match fault:
                case 'calm':
                    pass
                case 'frozen':
                    cluster.signal(roles.sick, signal.SIGSTOP)
                    repair.callback(cluster.signal, roles.sick, signal.SIGCONT)
                case 'unplugged':
                    self.drop(roles.sick, others)
                case 'cut-link':
                    self.drop(roles.sick, [roles.peer])
                case 'lossy':
                    self.drop(roles.sick, others, f'numgen random mod 100 < {LOSS_PERCENT}')
                case _:
                    for node in NODES if fault == 'all-slow' else [roles.sick]:
                        self.disk_link(node).symlink_to(DISK_FAULTS[fault])
                        repair.callback(self.disk_link(node).unlink)
            yield

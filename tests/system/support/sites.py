"""A cluster stretched over three sites, with a network namespace for each node. Requires root, nft, openssl and /dev/net/tun.

    with SiteNetwork(round_trip_ms=80) as net, StretchedCluster(net, dedicated=True) as cluster:
        net.cut_site(cluster.controller())
        net.mend()

Site N holds broker N and, with dedicated controllers, controller 100 + N. Clients reach every site without delay."""
import contextlib
import ctypes
import itertools
import os
import pathlib
import subprocess
import sys
import tempfile
from collections.abc import Iterable

from support import api, network
from support.broker import BIN, Broker
from support.three_nodes import CLUSTER_ID, CONTROLLERS_FROM, NODES, Jackdaws

CONTROLLERS = tuple(CONTROLLERS_FROM + site for site in NODES)
CLIENT_PORT, CONTROLLER_PORT, BROKER_PORT = 9092, 9093, 9094
MECHANISM = 'SCRAM-SHA-512'
JAAS = 'org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="node-secret";'
DELAY_DEVICE, DELAY_TABLE = 'delay0', '100'
CLONE_NEWNET = 0x40000000


def site_of(node: int) -> int:
    return node % CONTROLLERS_FROM


def join_namespace(descriptor: int) -> None:
    if ctypes.CDLL(None, use_errno=True).setns(descriptor, CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


class SiteNetwork(network.Network):
    """Inside the `with` block, the calling thread and the threads and processes that it starts are in the clients' namespace."""

    def __init__(self, round_trip_ms: float) -> None:
        super().__init__((*NODES, *CONTROLLERS))
        self.round_trip_ms = round_trip_ms
        self.cleanup = contextlib.ExitStack()

    def __enter__(self) -> 'SiteNetwork':
        super().__enter__()
        try:
            if self.round_trip_ms:
                self.add_delay()
            original = self.cleanup.enter_context(open('/proc/thread-self/ns/net', 'rb'))
            with open(f'/run/netns/{self.space(network.CLIENTS)}', 'rb') as clients:
                join_namespace(clients.fileno())
            self.cleanup.callback(join_namespace, original.fileno())
            return self
        except BaseException:
            self.__exit__()
            raise

    def __exit__(self, *_: object) -> None:
        self.cleanup.close()
        super().__exit__()

    def add_delay(self) -> None:
        program = pathlib.Path(__file__).with_name('delay_line.py')
        line = self.cleanup.enter_context(subprocess.Popen(
            [*self.inside('router'), sys.executable, program, DELAY_DEVICE, str(self.round_trip_ms / 2)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        if not line.stdout.readline():
            raise OSError('cannot create a TUN device')
        # Delayed packets arrive on a device that does not lead back to their sender.
        subprocess.run([*self.inside('router'), 'sh', '-c', 'for f in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 > $f; done'],
                       check=True)
        network.ip('-n', self.router, 'link', 'set', DELAY_DEVICE, 'txqueuelen', '10000', 'up')
        network.ip('-n', self.router, 'route', 'add', 'default', 'dev', DELAY_DEVICE, 'table', DELAY_TABLE)
        for sender, receiver in itertools.permutations(self.nodes, 2):
            if site_of(sender) != site_of(receiver):
                network.ip('-n', self.router, 'rule', 'add', 'iif', f'host{sender}', 'to', network.host(receiver), 'table', DELAY_TABLE)

    def cut_site(self, site: int) -> None:
        """Drops all traffic that enters or leaves the site, until mend(). Its nodes still reach each other."""
        inside = self.address_set(node for node in self.nodes if site_of(node) == site)
        self.nft(f'add rule ip cuts forward ip saddr {inside} ip daddr != {inside} drop; '
                 f'add rule ip cuts forward ip saddr != {inside} ip daddr {inside} drop')

    def cut_path(self, senders: Iterable[int], receivers: Iterable[int], reset: bool = False) -> None:
        """Drops the packets in one direction, until mend(). With `reset`, a firewall responds to each with a TCP reset."""
        self.nft(f'add rule ip cuts forward ip saddr {self.address_set(senders)} ip daddr {self.address_set(receivers)} '
                 + ('meta l4proto tcp reject with tcp reset' if reset else 'drop'))

    def block_connections(self, senders: Iterable[int], receivers: Iterable[int]) -> None:
        """A permanent firewall: the senders cannot open connections to the receivers, but can use those that the receivers open."""
        self.nft('add chain ip cuts firewall { type filter hook forward priority 1; }; '
                 f'add rule ip cuts firewall ip saddr {self.address_set(senders)} ip daddr {self.address_set(receivers)} '
                 'tcp flags & (syn | ack) == syn drop')

    @staticmethod
    def address_set(nodes: Iterable[int]) -> str:
        return '{ ' + ', '.join(map(network.host, nodes)) + ' }'


class StretchedCluster(Jackdaws):
    """Nodes use TLS and SCRAM with each other, and default timeouts. Clients use a plaintext listener."""
    cluster_id = CLUSTER_ID
    first_host = 0   # node N runs on host first_host + N

    def __init__(self, net: SiteNetwork, dedicated: bool = False, settings: Iterable[str] = (), programs: pathlib.Path = BIN) -> None:
        self.net, self.is_apart, self.settings, self.programs = net, dedicated, tuple(settings), programs
        self.hosts = {node: self.host(node) for node in NODES}
        self.ports = dict.fromkeys(NODES, CLIENT_PORT)
        self.voters = CONTROLLERS if dedicated else NODES
        self.keys = tempfile.TemporaryDirectory(prefix='jackdaw-test-')
        self.create_certificate()
        self.brokers = {node: self.create_node(node) for node in NODES}
        self.controllers = {site_of(node): self.create_node(node) for node in CONTROLLERS if dedicated}

    def __exit__(self, *_: object) -> None:
        super().__exit__()
        self.keys.cleanup()

    def host(self, node: int) -> str:
        return network.host(self.first_host + node)

    def command(self, node: int) -> tuple[str, ...]:
        """The prefix that runs a program on the node's host."""
        return self.net.inside(self.first_host + node)

    def connect(self, node: int, timeout_s: float = 30) -> api.Connection:
        return api.Connection(self.ports[node], self.hosts[node], timeout_s)

    def write_logs_to(self, directory: pathlib.Path) -> None:
        directory.mkdir(parents=True, exist_ok=True)
        for role, processes in ('broker', self.brokers), ('controller', self.controllers):
            for site, process in processes.items():
                process.output_path = directory / f'{role}-{site}.log'

    def create_certificate(self) -> None:
        key, certificate, both = (pathlib.Path(self.keys.name, f'{name}.pem') for name in ('key', 'certificate', 'node'))
        addresses = ','.join(f'IP:{network.host(node)}' for node in self.net.nodes)
        subprocess.run(['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '2', '-subj', '/CN=node', '-addext',
                        f'subjectAltName={addresses}', '-keyout', key, '-out', certificate], check=True, capture_output=True)
        both.write_text(key.read_text() + certificate.read_text())

    def properties(self, node: int) -> list[str]:
        host, listeners = self.host(node), {}
        voters = ','.join(f'{voter}@{self.host(voter)}:{CONTROLLER_PORT}' for voter in self.voters)
        lines = [f'node.id={node}', f'jackdaw.cluster.id={self.cluster_id}', f'controller.quorum.voters={voters}', 'log.dirs=data',
                 'controller.listener.names=CONTROLLER', 'min.insync.replicas=2', 'jackdaw.http.listeners=',
                 'jackdaw.schema.registry.listeners=',
                 'listener.security.protocol.map=CLIENTS:PLAINTEXT,BROKERS:SASL_SSL,CONTROLLER:SASL_SSL',
                 f'ssl.keystore.location={self.keys.name}/node.pem', f'ssl.truststore.location={self.keys.name}/certificate.pem',
                 f'sasl.enabled.mechanisms={MECHANISM}', f'sasl.mechanism.controller.protocol={MECHANISM}',
                 f'listener.name.controller.{MECHANISM.lower()}.sasl.jaas.config={JAAS}']
        if node in NODES:
            listeners['broker'] = f'CLIENTS://{host}:{CLIENT_PORT},BROKERS://{host}:{BROKER_PORT}'
            lines += [f'broker.rack=site-{node}', 'inter.broker.listener.name=BROKERS', f'sasl.mechanism.inter.broker.protocol={MECHANISM}',
                      f'listener.name.brokers.{MECHANISM.lower()}.sasl.jaas.config={JAAS}']
        if node in self.voters:
            listeners['controller'] = f'CONTROLLER://{host}:{CONTROLLER_PORT}'
        return [*lines, f'process.roles={",".join(listeners)}', f'listeners={",".join(listeners.values())}', *self.settings]

    def create_node(self, node: int) -> Broker:
        process = Broker(properties='\n'.join(self.properties(node)), port=CLIENT_PORT, program=self.programs / 'jackdawd')
        process.command = self.command(node)
        if node in self.voters:
            subprocess.run([*process.command, self.programs / 'jackdaw', 'storage', 'format', '--config',
                            process.folder / 'server.properties', '--cluster-id', self.cluster_id,
                            '--add-scram', f'{MECHANISM}=[name=node,password=node-secret]'],
                           cwd=process.folder, check=True, stdout=subprocess.DEVNULL)
        return process

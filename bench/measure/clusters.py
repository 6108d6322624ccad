"""Clusters with three controllers, dedicated or combined, and any number of brokers, and the counters of their nodes."""
import collections
import contextlib
import http.client
import os
import pathlib
import re
import struct
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Mapping, Sequence

import servers   # puts tests/system on the path
import apache_kafka
import dependencies
import encryption
from support import kafka, three_nodes
from support.broker import Broker, free_port

HOST = '127.0.0.1'
DEDICATED_CONTROLLERS = (1001, 1002, 1003)
METADATA_LOG = '__cluster_metadata-0'
Connection = tuple[int, str, str]   # the sending node, its address, and the address of the receiving node


def io_counter(pid: int, name: str) -> int:
    return int(re.findall(rf'(?m)^{name}: (\d+)', pathlib.Path(f'/proc/{pid}/io').read_text())[0])


def thread_cpu_s(pid: int) -> dict[str, float]:
    """By thread ID."""
    times = {}
    for thread in pathlib.Path(f'/proc/{pid}/task').iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            times[thread.name] = int((thread / 'schedstat').read_text().split()[0]) / 1e9
    return times


def batch_bytes(segment: pathlib.Path) -> int:
    """The size of a log segment without its preallocated zeros."""
    position = 0
    with segment.open('rb') as file:
        while length := int.from_bytes(os.pread(file.fileno(), 4, position + 8), 'big'):
            position += 12 + length
    return position


class Cluster(three_nodes.Cluster, contextlib.ExitStack):
    """With `brokers`, there are that many brokers and three dedicated controllers. Otherwise there are three combined nodes."""
    name = ''
    offsets_log = ''   # a pattern for the directories that store committed offsets

    def __init__(self, brokers: int = 0) -> None:
        contextlib.ExitStack.__init__(self)
        self.brokers = [*range(1, brokers + 1)] or [*three_nodes.NODES]
        self.controllers = [*DEDICATED_CONTROLLERS] if brokers else self.brokers
        self.nodes = [*dict.fromkeys(self.controllers + self.brokers)]
        self.hosts = dict.fromkeys(self.nodes, HOST)
        self.ports = {node: free_port() for node in self.nodes}
        self.controller_ports = {node: free_port() for node in self.nodes}
        self.secure_ports: dict[int, dict[str, int]] = {}   # by node and listener name
        self.pids: dict[int, int] = {}
        self.data: dict[int, pathlib.Path] = {}

    def launch_all(self, settings: Sequence[str]) -> None:
        raise NotImplementedError

    def start(self, settings: Sequence[str] = (), secure: bool = False) -> None:
        """Call inside the `with` block, which kills the nodes and deletes their data. `secure` gives combined nodes a client
        listener and an inter-broker listener with TLS and SCRAM. The scripts still administer the cluster in plain text."""
        if secure:
            self.secure_ports = {node: {'CLIENTS': free_port(), 'BROKERS': free_port()} for node in self.brokers}
        self.launch_all(settings)
        for node in self.brokers:
            self.ask(lambda client: len(client.metadata()[0]) == len(self.brokers) or None, [node])
        if secure:
            dependencies.run([str(servers.BIN.resolve() / 'jackdaw'), '-b', self.servers(), 'user', 'add', encryption.USER,
                              '--mechanism', encryption.MECHANISM, '--password', encryption.PASSWORD], dependencies.ROOT,
                             'The cluster needs this SCRAM user.')

    def security_settings(self, node: int) -> list[str]:
        if node not in self.secure_ports:
            return []
        return encryption.scram_broker_settings(
            {'PLAINTEXT': self.ports[node], **self.secure_ports[node], 'CONTROLLER': self.controller_ports[node]})

    def roles(self, node: int) -> list[str]:
        return ['broker'] * (node in self.brokers) + ['controller'] * (node in self.controllers)

    def client_settings(self) -> list[str]:
        """For Java clients, as KEY=VALUE."""
        if not self.secure_ports:
            return [f'bootstrap.servers={self.servers()}']
        addresses = ','.join(f'{HOST}:{ports["CLIENTS"]}' for ports in self.secure_ports.values())
        return [f'bootstrap.servers={addresses}', *encryption.scram_client_settings()]

    def add_topic(self, name: str, partitions: int, replicas: int) -> None:
        with self.client(self.brokers[0]) as client:
            client.create_topic(name, partitions, replicas=replicas)
        for node in self.brokers:
            self.ask(lambda client: len(client.metadata([name])[1][name][1]) == partitions or None, [node])

    def add_round_robin_topic(self, name: str, partitions: int) -> None:
        """Every broker has a replica, and the brokers lead the partitions in turn."""
        replicas = [struct.pack('>i', node) for node in self.brokers]
        assignments = [struct.pack('>i', partition) + kafka.array(replicas[first:] + replicas[:first])
                       for partition in range(partitions) for first in [partition % len(replicas)]]
        topic = kafka.string(name) + struct.pack('>ih', -1, -1) + kafka.array(assignments) + kafka.array([])
        with self.client(self.brokers[0]) as client:
            response = client.call(kafka.CREATE_TOPICS, 2, kafka.array([topic]) + struct.pack('>ib', 30_000, 0))
        response.unpack('>ii')
        if error := (response.string(), response.unpack('>h'))[1]:
            sys.exit(f'CreateTopics failed: error code {error} (topic={name})')

    def coordinators(self, groups: Sequence[str]) -> list[int]:
        return self.ask(lambda client: [client.coordinator(group) for group in groups], self.brokers)

    def active_controller(self) -> int:
        return self.ask(lambda client: leader if (leader := client.controller()) in self.controllers else None, self.brokers)

    def quorum_state(self, node: int) -> str:
        with contextlib.suppress(FileNotFoundError):
            return (self.data[node] / METADATA_LOG / 'quorum-state').read_text()
        return ''

    def quorum_epoch(self) -> int:
        """Every election increases it, even one that the same controller wins."""
        states = '\n'.join(self.quorum_state(node) for node in self.controllers)
        return max(map(int, re.findall(r'(?m)(?:^term=|"leaderEpoch": ?)(\d+)', states)))

    def cpu_s(self) -> dict[int, float]:
        return {node: servers.cpu_of(pid) for node, pid in self.pids.items()}

    def disk_write_bytes(self) -> dict[int, int]:
        """An upper bound: the kernel counts a whole folio whenever a clean one is modified, as after each fsync."""
        return {node: io_counter(pid, 'write_bytes') for node, pid in self.pids.items()}

    def file_write_bytes(self) -> dict[int, int]:
        """The bytes passed to write calls. Empty if the server also uses those calls for sockets."""
        return {}

    def memory_mib(self) -> dict[int, float]:
        return {node: servers.memory_mib(pid) for node, pid in self.pids.items()}

    def segment_bytes(self, nodes: Iterable[int]) -> dict[str, int]:
        """The size of each segment that stores committed offsets on these nodes. Replicas count once."""
        sizes: dict[str, int] = collections.defaultdict(int)
        for node in nodes:
            for segment in self.data[node].glob(f'{self.offsets_log}/*.log'):
                name = f'{segment.parent.name}/{segment.name}'
                with contextlib.suppress(FileNotFoundError):
                    sizes[name] = max(sizes[name], batch_bytes(segment))
        return dict(sizes)

    def inter_node_bytes(self) -> dict[Connection, int]:
        """The kernel's count of the bytes sent on each open connection between two nodes."""
        try:
            listing = subprocess.check_output(['ss', '-tinpHO', 'state', 'established', 'dst', HOST], text=True)
        except FileNotFoundError:
            sys.exit('Command not found: ss. Run: ./dev deps bench')
        nodes, sent = {pid: node for node, pid in self.pids.items()}, {}
        for line in listing.replace('[::ffff:127.0.0.1]', HOST).splitlines():   # the JVM uses IPv6 sockets
            owner, count = re.search(r'pid=(\d+)', line), re.search(r'bytes_acked:(\d+)', line)
            if owner and int(owner[1]) in nodes:
                local, peer = line.split()[2:4]
                sent[nodes[int(owner[1])], local, peer] = int(count[1]) if count else 0
        ends = {(local, peer) for _, local, peer in sent}
        return {(node, local, peer): count for (node, local, peer), count in sent.items() if (peer, local) in ends}

    def metric(self, nodes: Iterable[int], *families: str) -> dict[int, float]:
        """For each node, the sum of these counters and of the counts of these summaries. Empty if the server has no endpoint."""
        return {}


class Jackdaw(Cluster):
    name = 'jackdaw'
    offsets_log = METADATA_LOG
    program = servers.Jackdaw.program
    environment: Mapping[str, str] = {}

    def launch_all(self, settings: Sequence[str]) -> None:
        self.http_ports = {node: free_port() for node in self.nodes}
        voters = ','.join(f'{node}@{HOST}:{self.controller_ports[node]}' for node in self.controllers)
        for node in self.nodes:
            listeners = {'broker': f'PLAINTEXT://{HOST}:{self.ports[node]}',
                         'controller': f'CONTROLLER://{HOST}:{self.controller_ports[node]}'}
            process = Broker(port=self.ports[node], program=self.program, environment=self.environment, overrides=(
                f'node.id={node}', f'process.roles={",".join(self.roles(node))}', f'jackdaw.cluster.id={three_nodes.CLUSTER_ID}',
                f'controller.quorum.voters={voters}', 'controller.listener.names=CONTROLLER',
                f'listeners={",".join(listeners[role] for role in self.roles(node))}',
                *([f'advertised.listeners={listeners["broker"]}'] if node in self.brokers else []),
                f'jackdaw.http.listeners=http://{HOST}:{self.http_ports[node]}', 'jackdaw.schema.registry.listeners=', *settings,
                *self.security_settings(node)))
            self.push(process)
            if 'LLVM_PROFILE_FILE' in os.environ:   # a killed process writes no profile
                self.callback(servers.stop_gracefully, process)
            self.pids[node], self.data[node] = process.launch().process.pid, process.data

    def file_write_bytes(self) -> dict[int, int]:
        return {node: io_counter(pid, 'wchar') for node, pid in self.pids.items()}

    def metric(self, nodes: Iterable[int], *families: str) -> dict[int, float]:
        sums = {}
        for node in nodes:
            with contextlib.closing(http.client.HTTPConnection(HOST, self.http_ports[node], timeout=30)) as connection:
                connection.request('GET', '/metrics?' + '&'.join(f'name[]={family}' for family in families))
                text = connection.getresponse().read().decode()
            values = re.findall(r'(?m)^\w+_(?:total|count) (\S+)', text)
            if not values:
                sys.exit(f'Metric not found: {", ".join(families)} (node={node})')
            sums[node] = sum(map(float, values))
        return sums


class Before(Jackdaw):
    """An earlier jackdawd: set `program`."""
    name = 'before'


class Floor(Cluster):
    """The baseline: bench_floor, where each node replicates to the others. It has no settings, topics or controller."""
    name = 'floor'

    def start(self, settings: Sequence[str] = (), secure: bool = False) -> None:
        for node in self.nodes:
            directory = self.enter_context(tempfile.TemporaryDirectory(prefix='jackdaw-floor-'))
            followers = [str(port) for other, port in self.ports.items() if other != node]
            process = self.enter_context(subprocess.Popen([servers.BIN / 'bench_floor', str(self.ports[node]), directory, *followers]))
            self.callback(process.kill)
            self.pids[node] = process.pid
        for node in self.nodes:
            self.ask(lambda client: True, [node])

    def add_round_robin_topic(self, name: str, partitions: int) -> None:
        pass

    def quorum_epoch(self) -> int:
        return 0


class Kafka(Cluster):
    name = 'kafka'
    offsets_log = '__consumer_offsets-*'

    def launch_all(self, settings: Sequence[str]) -> None:
        processes = [apache_kafka.Node(node, self.ports[node], self.controller_ports[node]) for node in self.nodes]
        for process in processes:
            self.callback(process.remove)
            process.roles, process.overrides = self.roles(process.id), self.security_settings(process.id)
            if self.controllers != self.brokers:
                process.heap = '-Xms128M -Xmx512M'
        apache_kafka.start(processes, settings)
        for process in processes:
            self.pids[process.id], self.data[process.id] = process.pid, process.data

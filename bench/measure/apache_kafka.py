"""Runs Apache Kafka nodes, by default in combined mode (broker and controller), with data in temporary directories."""
import os
import pathlib
import secrets
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable, Sequence

import dependencies
from support import kafka   # tests/system

STARTUP_TIMEOUT_S = 180
SHUTDOWN_TIMEOUT_S = 60
# The Maven artifacts have no start scripts, so the JVM tuning of a Kafka release is repeated here.
JVM_OPTIONS = ('-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20', '-XX:InitiatingHeapOccupancyPercent=35',
               '-XX:+ExplicitGCInvokesConcurrent', '-XX:MaxInlineLevel=15')


def random_id() -> str:
    """The first character is fixed because a leading dash would be parsed as an option."""
    return 'J' + secrets.token_urlsafe(16)[1:]


class Node:
    """`prefix` is a command that wraps the JVM, for example to enter a network namespace."""
    roles: Sequence[str] = ('broker', 'controller')
    heap = '-Xms1G -Xmx1G'
    overrides: Sequence[str] = ()   # KEY=VALUE settings of this node alone

    def __init__(self, node_id: int, port: int, controller_port: int, host: str = '127.0.0.1', prefix: Sequence[str] = ()) -> None:
        self.id, self.host, self.port = node_id, host, port
        self.controller_address = f'{host}:{controller_port}'
        self.java = [*prefix, dependencies.java(), '-cp', f'{dependencies.kafka_jars()}/*',
                     f'-Dlog4j2.configurationFile={dependencies.SETUP}/log4j2.properties']
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix='jackdaw-bench-kafka-'))
        self.data = self.directory / 'data'
        self.process: subprocess.Popen[bytes] | None = None
        self.launched_at = 0.0

    @property
    def pid(self) -> int:
        assert self.process
        return self.process.pid

    def format(self, cluster_id: str, voters: str, settings: Iterable[str]) -> None:
        by_role = {'broker': f'PLAINTEXT://{self.host}:{self.port}', 'controller': f'CONTROLLER://{self.controller_address}'}
        listeners = ','.join(by_role[role] for role in self.roles)
        quorum = ['--initial-controllers', voters] if 'controller' in self.roles else ['--no-initial-controllers']
        lines = [f'node.id={self.id}', f'process.roles={",".join(self.roles)}', f'log.dirs={self.data}', f'listeners={listeners}',
                 f'advertised.listeners={listeners}', 'controller.listener.names=CONTROLLER', *settings, *self.overrides]
        (self.directory / 'server.properties').write_text('\n'.join(lines) + '\n')
        dependencies.run([*self.java, '-XX:TieredStopAtLevel=1', 'kafka.tools.StorageTool', 'format', '--config', 'server.properties',
                          '--cluster-id', cluster_id, *quorum], self.directory,
                         'Check the broker settings. The benchmarks need Kafka 4 and Java 25.')

    def launch(self) -> None:
        heap = shlex.split(os.environ.get('KAFKA_HEAP_OPTS', self.heap))
        self.launch_program([*self.java, *heap, *JVM_OPTIONS, 'kafka.Kafka'])

    def launch_program(self, command: Sequence[str]) -> None:
        self.launched_at = time.monotonic()
        with (self.directory / 'server.log').open('ab') as log:
            self.process = subprocess.Popen([*command, 'server.properties'], cwd=self.directory,
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=subprocess.STDOUT)

    def wait_until_ready(self) -> float:
        """Returns the seconds from exec to the first Metadata response that lists this broker."""
        assert self.process
        while self.process.poll() is None and time.monotonic() < self.launched_at + STARTUP_TIMEOUT_S:
            try:
                with kafka.Client(self.port, self.host) as client:
                    if self.id in client.metadata()[0]:
                        return time.monotonic() - self.launched_at
            except OSError:
                pass
            time.sleep(0.01)
        sys.exit(f'Kafka failed to start (node={self.id}):\n{(self.directory / "server.log").read_text()[-3000:]}')

    def restart(self) -> None:
        """Shuts the node down gracefully if it is running, then starts it on its existing data."""
        assert self.process
        self.process.terminate()
        self.process.wait(SHUTDOWN_TIMEOUT_S)
        self.launch()
        self.wait_until_ready()

    def remove(self) -> None:
        """Uses SIGKILL: the data is discarded, and the last voter of a quorum can't shut down gracefully."""
        if self.process:
            self.process.kill()
            self.process.wait()
        shutil.rmtree(self.directory, ignore_errors=True)


def start(nodes: Sequence[Node], settings: Iterable[str] = ()) -> float:
    """Bootstraps a cluster with KEY=VALUE `settings`. Returns the startup time in seconds, excluding storage formatting."""
    cluster_id = random_id()
    brokers, controllers = ([node for node in nodes if role in node.roles] for role in ('broker', 'controller'))
    replicas = min(len(brokers), 3)
    voters = ','.join(f'{node.id}@{node.controller_address}:{random_id()}' for node in controllers)
    replicated = ('default', 'offsets.topic', 'transaction.state.log', 'share.coordinator.state.topic')
    min_isr = ('min.insync.replicas', 'transaction.state.log.min.isr', 'share.coordinator.state.topic.min.isr')
    common = ['controller.quorum.bootstrap.servers=' + ','.join(node.controller_address for node in controllers),
              *(f'{prefix}.replication.factor={replicas}' for prefix in replicated),
              *(f'{key}={replicas // 2 + 1}' for key in min_isr), *settings]
    try:
        for node in nodes:
            node.format(cluster_id, voters, common)
        for node in nodes:
            node.launch()
        return max(node.wait_until_ready() for node in brokers)
    except BaseException:
        for node in nodes:
            node.remove()
        raise

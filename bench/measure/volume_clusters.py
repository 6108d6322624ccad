"""Clusters of combined nodes that store their data on limited volumes, and the replacement of a node."""
import subprocess
import sys
from collections.abc import Sequence

import clusters
import servers   # puts tests/system on the path
import apache_kafka
import dependencies
from support import three_nodes
from support.broker import Broker
from clusters import HOST
from limited_volume import Volume

SHUTDOWN_TIMEOUT_S = 180   # a graceful shutdown flushes all logs to the limited volume


class Cluster(clusters.Cluster):
    def __init__(self, volumes: Sequence[Volume]) -> None:
        """One volume for each node. Nodes can have the same one."""
        super().__init__()
        self.volumes = dict(enumerate(volumes, 1))
        self.brokers = self.controllers = self.nodes = [*self.volumes]
        self.data = {node: volume.path / f'data-{node}' for node, volume in self.volumes.items()}
        self.stopped_cpu_s = 0.0

    def process(self, node: int) -> subprocess.Popen[bytes]:
        raise NotImplementedError

    def output(self, node: int) -> str:
        raise NotImplementedError

    def launch_empty(self, node: int) -> None:
        """Starts a stopped node with its old ID on an empty volume."""
        raise NotImplementedError

    def stop(self, node: int) -> None:
        self.stopped_cpu_s += servers.cpu_of(self.process(node).pid)
        self.process(node).terminate()
        self.process(node).wait(SHUTDOWN_TIMEOUT_S)

    def total_cpu_s(self) -> float:
        return self.stopped_cpu_s + sum(servers.cpu_of(self.process(node).pid) for node in self.nodes)

    def check_running(self) -> None:
        for node in self.nodes:
            if (status := self.process(node).poll()) is not None:
                sys.exit(f'Broker exited with status {status} (server={self.name} node={node}):\n{self.output(node)[-3000:]}')


class Jackdaw(Cluster):
    name = 'jackdaw'
    program = servers.Jackdaw.program

    def launch_all(self, settings: Sequence[str]) -> None:
        voters = ','.join(f'{node}@{HOST}:{self.controller_ports[node]}' for node in self.nodes)
        self.processes = {}
        for node in self.nodes:
            listener = f'PLAINTEXT://{HOST}:{self.ports[node]}'
            self.processes[node] = Broker(port=self.ports[node], data=self.data[node], program=self.program, overrides=(
                f'node.id={node}', 'process.roles=broker,controller', f'jackdaw.cluster.id={three_nodes.CLUSTER_ID}',
                f'controller.quorum.voters={voters}', 'controller.listener.names=CONTROLLER', f'advertised.listeners={listener}',
                f'listeners={listener},CONTROLLER://{HOST}:{self.controller_ports[node]}', 'jackdaw.http.listeners=',
                'jackdaw.schema.registry.listeners=', f'min.insync.replicas={len(self.nodes) // 2 + 1}', *settings))
            self.push(self.processes[node]).launch()

    def process(self, node: int) -> subprocess.Popen[bytes]:
        return self.processes[node].process

    def output(self, node: int) -> str:
        return self.processes[node].output()

    def launch_empty(self, node: int) -> None:
        self.processes[node].launch()


class Before(Jackdaw):
    """An earlier jackdawd: set `program`."""
    name = 'before'


class Kafka(Cluster):
    name = 'kafka'

    def launch_all(self, settings: Sequence[str]) -> None:
        self.processes = {}
        for node in self.nodes:
            process = self.processes[node] = apache_kafka.Node(node, self.ports[node], self.controller_ports[node])
            self.callback(process.remove)
            process.data = self.data[node]
        apache_kafka.start([*self.processes.values()], settings)

    def process(self, node: int) -> subprocess.Popen[bytes]:
        process = self.processes[node].process
        assert process
        return process

    def output(self, node: int) -> str:
        return (self.processes[node].directory / 'server.log').read_text(errors='replace')

    def launch_empty(self, node: int) -> None:
        """The new directory ID makes the node an observer. With auto-join, it replaces its old voter, as in Jackdaw."""
        process = self.processes[node]
        cluster_id = self.ask(lambda client: client.metadata() and client.cluster_id, [other for other in self.nodes if other != node])
        with (process.directory / 'server.properties').open('a') as properties:
            properties.write('controller.quorum.auto.join.enable=true\n')
        dependencies.run([*process.java, '-XX:TieredStopAtLevel=1', 'kafka.tools.StorageTool', 'format', '--config', 'server.properties',
                          '--cluster-id', cluster_id, '--no-initial-controllers'], process.directory, 'Check the broker settings.')
        process.launch()

"""Three nodes of jackdawd as processes of this machine, each broker and controller, and what befalls them.

With JACKDAW_SHAPE=apart each node is two processes, a broker and a controller of its own, which live and die together."""
import json
import os
import signal
import time

from support import kafka
from support.broker import PROGRAM, Broker, free_port

NODES = (1, 2, 3)
CLUSTER_ID = 'Q3p6nS8hT1eKLdP4xW7zgA'
APART = 'apart'
CONTROLLERS_FROM = 100   # the controller beside broker 2 is node 102


def wait_until_each(servers, ask, holds, timeout_s=60):
    """Until holds(ask(server)) of every node: what was changed at one of them reaches the others a moment after the answer.
    ask(server) runs the command line there."""
    deadline = time.monotonic() + timeout_s
    for server in servers:
        while not holds(said := ask(server)):
            if time.monotonic() > deadline:
                raise AssertionError(f'{server}, for {timeout_s} s: {said.stdout}{said.stderr}')
            time.sleep(0.05)


def are_all_up(said):
    """Of `jackdaw -o json cluster brokers`: whoever asks this node may make topics on all."""
    return said.returncode == 0 and [row['id'] for row in json.loads(said.stdout) if row['state'] == 'up'] == [*NODES]


class Cluster:
    """What tests and measurements need of any three nodes; `ports` says where clients find each."""
    hosts = {node: '127.0.0.1' for node in NODES}
    ports = {}

    def pid(self, node):
        raise NotImplementedError

    def launch(self, node):
        """Starts it on the data that it has; wait_for() says when it serves."""
        raise NotImplementedError

    def servers(self):
        return ','.join(f'{self.hosts[node]}:{self.ports[node]}' for node in NODES)

    def client(self, node, timeout_s=30):
        return kafka.Client(self.ports[node], self.hosts[node], timeout_s)

    def signal(self, node, what):
        os.kill(self.pid(node), what)

    def kill(self, node):
        self.signal(node, signal.SIGKILL)

    def ask(self, question, nodes=NODES, timeout_s=60):
        """The first answer that isn't None to question(client) by any of these nodes."""
        deadline = time.monotonic() + timeout_s
        while True:
            for node in nodes:
                try:
                    with self.client(node, timeout_s=5) as client:
                        answer = question(client)
                    if answer is not None:
                        return answer
                except (OSError, kafka.Refused):
                    pass
            if time.monotonic() > deadline:
                raise AssertionError(f'no answer within {timeout_s} s')
            time.sleep(0.01)

    def controller(self, nodes=NODES):
        return self.ask(lambda client: leader if (leader := client.controller()) in nodes else None, nodes)

    def leaders(self, topic, nodes=NODES):
        """{partition: node} once each has one."""
        def question(client):
            error, rows = client.metadata([topic])[1][topic]
            found = {partition: leader for partition, (_, leader) in rows.items()}
            return found if not error and found and all(leader in nodes for leader in found.values()) else None
        return self.ask(question, nodes)

    def wait_for(self, topic=None):
        """Until each node knows all, and all replicas of the topic are in sync."""
        for node in NODES:
            def question(client):
                brokers, topics = client.metadata([topic] if topic else [])
                whole = all(len(client.in_sync[topic, partition]) == len(NODES) for partition in topics[topic][1]) if topic else True
                return True if len(brokers) == len(NODES) and whole else None
            self.ask(question, [node])

    def wait_for_all(self):
        """Until each node knows all, and every replica of every topic is in sync."""
        def question(client):
            brokers, _ = client.metadata(None)
            return True if len(brokers) == len(NODES) and all(
                set(client.in_sync[partition]) == set(nodes) for partition, nodes in client.replicas.items()) else None
        for node in NODES:
            self.ask(question, [node])

    def create_topic(self, name, partitions, configs=()):
        self.ask(lambda client: client.create_topic(name, partitions, configs, len(NODES)) or True)
        self.leaders(name)
        self.wait_for(name)


class Jackdaws(Cluster):
    """`settings` are key=value for each; `data` names a folder for the data of a node, `command` what stands before it. `shape` is
    'combined' for those who write listeners or roles into the settings."""
    replication: tuple[str, ...] = ('min.insync.replicas=2', 'default.replication.factor=1')

    def __init__(self, settings=(), hosts=None, ports=None, data=None, command=None, program=PROGRAM, shape=None):
        self.is_apart = (shape or os.environ.get('JACKDAW_SHAPE') or os.environ.get('JACKDAW_DEFAULT_SHAPE')) == APART
        self.hosts = hosts or self.hosts
        self.ports, quorum = ports or {node: free_port() for node in NODES}, {}
        for node in NODES:
            quorum[node] = free_port()
        first = CONTROLLERS_FROM if self.is_apart else 0
        voters = ','.join(f'{first + node}@{self.hosts[node]}:{quorum[node]}' for node in NODES)
        common = (f'jackdaw.cluster.id={CLUSTER_ID}', f'controller.quorum.voters={voters}', 'controller.listener.names=CONTROLLER',
                  *self.replication)
        self.brokers, self.controllers = {}, {}
        for node in NODES:
            host, port = self.hosts[node], self.ports[node]
            for_clients, for_controllers = f'PLAINTEXT://{host}:{port}', f'CONTROLLER://{host}:{quorum[node]}'
            roles = ('process.roles=broker', f'listeners={for_clients}') if self.is_apart else (
                'process.roles=broker,controller', f'listeners={for_clients},{for_controllers}')
            broker = Broker(port=port, data=data and data[node], program=program, overrides=(
                f'node.id={node}', *common, *roles, f'advertised.listeners={for_clients}', *settings))
            self.brokers[node] = broker
            if self.is_apart:
                folder = data and data[node].parent / 'controller'
                self.controllers[node] = Broker(port=quorum[node], data=folder, program=program, overrides=(
                    f'node.id={first + node}', *common, *settings, 'process.roles=controller', f'listeners={for_controllers}'))
            for process in self.processes(node):
                process.command = (command or {}).get(node, ())

    def __enter__(self):
        try:
            for node in NODES:
                self.launch(node)
            self.wait_for()
            return self
        except BaseException:
            self.__exit__()
            raise

    def __exit__(self, *_):
        for process in [*self.brokers.values(), *self.controllers.values()]:
            process.__exit__()

    def processes(self, node):
        """The broker first, which needs a controller while it stops."""
        return [of[node] for of in (self.brokers, self.controllers) if node in of]

    def each_process(self):
        """The brokers, and controllers of their own between them."""
        return [process for node in NODES for process in self.processes(node)]

    def controller(self, nodes=NODES):
        if not self.is_apart:
            return super().controller(nodes)
        beside = {CONTROLLERS_FROM + node for node in nodes}
        return self.ask(lambda client: leader if (leader := client.controller()) in beside else None, nodes) - CONTROLLERS_FROM

    def pid(self, node):
        return self.brokers[node].process.pid

    def signal(self, node, what):
        for process in self.processes(node):
            process.process.send_signal(what)

    def launch(self, node):
        for process in self.processes(node):
            process.launch()

    def kill(self, node):
        for process in self.processes(node):
            process.kill()

    def stop(self, node):
        """SIGTERM, and wait."""
        for process in self.processes(node):
            if (status := process.stop()) != 0:
                raise AssertionError(f'node {node} ended with {status}:\n{process.output()[-3000:]}')

    def output(self, node):
        return '\n'.join(process.output()[-3000:] for process in self.processes(node))

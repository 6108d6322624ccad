"""Three nodes of Jackdaw and of Apache Kafka, to be killed, paused and restarted alike."""
import servers   # puts tests/system on the path
import apache_kafka
from support import three_nodes
from support.broker import free_port
from support.three_nodes import NODES


def cpu_s(cluster):
    """Of all three processes so far."""
    return sum(servers.cpu_of(cluster.pid(node)) for node in NODES)


class Jackdaw(three_nodes.Jackdaws):
    name = 'jackdaw'

    def restart(self, node):
        """Ends it in order if it runs, and starts it on its data."""
        if self.brokers[node].process.poll() is None:
            self.stop(node)
        self.launch(node)


class Kafka(three_nodes.Cluster):
    """Takes `settings`, `hosts` and `command` as three_nodes.Jackdaws does."""
    name = 'kafka'

    def __init__(self, settings=(), hosts=None, command=None):
        self.settings, self.hosts, self.command = settings, hosts or self.hosts, command or {}
        self.ports, self.nodes = {node: free_port() for node in NODES}, {}

    def __enter__(self):
        for node in NODES:
            self.nodes[node] = apache_kafka.Node(node, self.ports[node], free_port(), self.hosts[node], self.command.get(node, ()))
        apache_kafka.start([*self.nodes.values()], self.settings)
        return self

    def __exit__(self, *_):
        for node in self.nodes.values():
            node.remove()

    def pid(self, node):
        return self.nodes[node].pid

    def restart(self, node):
        self.nodes[node].restart()

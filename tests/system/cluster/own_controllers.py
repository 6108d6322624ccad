"""Three nodes, each broker and controller, get controllers of their own, and become combined nodes again, while clients write, read and
commit. The steps are those of docs/operations/quorum.md."""
import json
import subprocess
import time

from support import api, clients, inventory
from support.broker import BIN, PROGRAM, Broker, free_port
from support.checked_clients import SETTINGS, TOPIC, Clients
from support.three_nodes import CLUSTER_ID, NODES, Jackdaws

LEDGER = 'ledger'
CONTROLLERS = (4, 5, 6)
NAMING = ('controller.quorum.voters', 'controller.quorum.bootstrap.servers')


def with_settings(broker, **changed):
    """Its arguments with other settings; None takes one away. Dots are written as underscores."""
    rows = dict(row.split('=', 1) for row in broker.arguments[1::2])
    rows.update({key.replace('_', '.'): value for key, value in changed.items()})
    return [word for key, value in rows.items() if value is not None for word in ('--override', f'{key}={value}')]


class Nodes(Jackdaws):
    """Three brokers, and the controllers that they get."""

    def __init__(self, naming, program):
        super().__init__((*SETTINGS, 'log.retention.ms=-1'), program=program, shape='combined')
        self.quorum = {node: self.setting(node, 'controller.quorum.voters').split(',')[node - 1].split(':')[1] for node in NODES}
        self.first = {node: broker.arguments for node, broker in self.brokers.items()}
        if naming == NAMING[1]:
            self.form_by_bootstrap_servers(program)
        for node in CONTROLLERS:
            self.quorum[node] = free_port()
            self.brokers[node] = Broker(port=self.quorum[node], overrides=(
                f'node.id={node}', 'process.roles=controller', f'jackdaw.cluster.id={CLUSTER_ID}', 'controller.listener.names=CONTROLLER',
                f'listeners=CONTROLLER://127.0.0.1:{self.quorum[node]}', f'controller.quorum.bootstrap.servers={self.addresses(NODES)}',
                *SETTINGS))

    def form_by_bootstrap_servers(self, program):
        """The first node begins the quorum, the others join it."""
        for node in NODES:
            self.set(node, controller_quorum_voters=None, controller_quorum_bootstrap_servers=self.addresses(NODES),
                     controller_quorum_auto_join_enable='true')
        settings = self.brokers[1].folder / 'server.properties'
        settings.write_text('\n'.join(self.brokers[1].arguments[1::2]))
        subprocess.run([program.parent / 'jackdaw', 'storage', 'format', '--config', settings, '--cluster-id', CLUSTER_ID, '--standalone'],
                       check=True, stdout=subprocess.DEVNULL)

    def setting(self, node, key):
        return next(row.split('=', 1)[1] for row in reversed(self.brokers[node].arguments) if row.startswith(f'{key}='))

    def set(self, node, **changed):
        self.brokers[node].arguments = with_settings(self.brokers[node], **changed)

    def addresses(self, nodes):
        return ','.join(f'127.0.0.1:{self.quorum[node]}' for node in nodes)

    def jackdaw(self, *arguments):
        """Asked again where there was no leader for as long as the command waits: a busy machine takes some seconds to elect one."""
        deadline = time.monotonic() + 30
        while True:
            done = subprocess.run([BIN / 'jackdaw', '-b', self.servers(), *map(str, arguments)], capture_output=True, text=True, timeout=60,
                                  check=False)
            if done.returncode == 0:
                return done.stdout
            if 'NOT_LEADER_OR_FOLLOWER' not in done.stderr or time.monotonic() > deadline:
                raise AssertionError(f'jackdaw {" ".join(map(str, arguments))}: {done.stdout}{done.stderr}')

    def members(self):
        """{node: row} of the quorum."""
        return {row['id']: row for row in json.loads(self.jackdaw('-o', 'json', 'quorum', 'describe'))}

    def wait_for_members(self, what, holds):
        deadline = time.monotonic() + 30
        while not holds(rows := self.members()):
            if time.monotonic() > deadline:
                raise AssertionError(f'not {what} within 30 s: {rows}')
            time.sleep(0.1)
        return rows

    def add_voters(self, nodes):
        self.wait_for_members(f'{nodes} caught up', lambda rows: all(
            node in rows and rows[node]['lag'] < 100 and rows[node]['directory_id'] for node in nodes))
        for node in nodes:
            self.jackdaw('quorum', 'add-voter', node, '--endpoint', self.addresses([node]))

    def voters(self):
        return {node for node, row in self.members().items() if row['role'] != 'observer'}

    def leader(self):
        return next(node for node, row in self.members().items() if row['role'] == 'leader')


class Change:
    def __init__(self, cluster):
        self.cluster = cluster
        for topic in TOPIC, LEDGER:
            cluster.create_topic(topic, len(NODES))
        self.clients = Clients(cluster)
        self.transactions = clients.TransactionalWriter(cluster, LEDGER, len(NODES), seed=1)
        self.transactions.start()
        self.group = clients.Group(cluster, 'readers', TOPIC, len(NODES))
        self.clients.go_on()
        self.wait_for_readers()
        self.began = time.monotonic()

    def wait_for_readers(self):
        """A group that begins waits for members for some seconds."""
        deadline = time.monotonic() + 60
        while not all(self.group.ledger.read):
            if time.monotonic() > deadline:
                raise AssertionError(f'the group has read {self.group.ledger.read} within a minute')
            time.sleep(0.05)

    def told(self, what):
        """The step is over when everybody goes on; then the next one begins."""
        self.cluster.wait_for(LEDGER)
        self.clients.go_on()
        gap = max(writer.longest_gap_s(self.began)[0] for writer in self.clients.writers)
        print(f'{what}: no acknowledgement for {1000 * gap:.0f} ms at most; {self.transactions.done} transactions, '
              f'{sum(self.group.ledger.read)} records read', flush=True)
        self.began = time.monotonic()

    def restart(self, node, **settings):
        self.cluster.stop(node)
        self.cluster.set(node, **settings)
        self.cluster.launch(node)
        self.cluster.wait_for(TOPIC)

    def upgrade(self):
        for node in NODES:
            self.cluster.stop(node)
            self.cluster.brokers[node].program = PROGRAM
            self.cluster.launch(node)
            self.cluster.wait_for(TOPIC)
        self.told('all nodes have the new program')

    def to_controllers(self, are_removed_running):
        cluster = self.cluster
        for node in CONTROLLERS:
            cluster.launch(node)
        cluster.add_voters(CONTROLLERS)
        self.told('the controllers vote')
        if are_removed_running:   # the active one first, so that it is removed as often as can be
            for _ in NODES:
                voters = cluster.voters() & {*NODES}
                node = leader if (leader := cluster.leader()) in voters else min(voters)
                cluster.jackdaw('quorum', 'remove-voter', node)
                # A controller that led goes on until the next one leads.
                cluster.wait_for_members(f'{node} removed', lambda rows, gone=node: gone not in rows or rows[gone]['role'] == 'observer')
            self.told('the old nodes were removed from the voters while they ran')
        for node in NODES:
            cluster.stop(node)
            if not are_removed_running:
                cluster.jackdaw('quorum', 'remove-voter', node)
            cluster.set(node, process_roles='broker', listeners=f'PLAINTEXT://127.0.0.1:{cluster.ports[node]}',
                        controller_quorum_voters=None, controller_quorum_auto_join_enable=None,
                        controller_quorum_bootstrap_servers=cluster.addresses(CONTROLLERS))
            cluster.launch(node)
            cluster.wait_for(TOPIC)
        self.told('the old nodes are brokers')
        if cluster.voters() != {*CONTROLLERS}:
            raise AssertionError(f'the voters are {cluster.voters()}')

    def lose_controllers(self):
        for _ in CONTROLLERS:
            leader = self.cluster.leader()
            self.cluster.kill(leader)
            self.cluster.wait_for_members('another leader', lambda rows, old=leader: any(
                row['role'] == 'leader' and node != old for node, row in rows.items()))
            self.cluster.launch(leader)
            self.cluster.wait_for_members('all controllers back', lambda rows: all(rows[node]['lag'] < 100 for node in CONTROLLERS))
        self.told('three active controllers were killed')

    def to_combined_nodes(self):
        cluster = self.cluster
        for node in NODES:
            self.restart(node, process_roles='broker,controller',
                         listeners=f'PLAINTEXT://127.0.0.1:{cluster.ports[node]},CONTROLLER://127.0.0.1:{cluster.quorum[node]}')
        cluster.add_voters(NODES)
        self.told('the brokers are controllers again, and vote')
        for node in CONTROLLERS:
            cluster.stop(node)
            cluster.jackdaw('quorum', 'remove-voter', node)
        self.told('the controllers are gone')
        for node in NODES:
            self.restart(node, controller_quorum_bootstrap_servers=cluster.addresses(NODES))
        self.told('the nodes name each other again')
        if cluster.voters() != {*NODES}:
            raise AssertionError(f'the voters are {cluster.voters()}')

    def check(self):
        self.clients.check()
        self.transactions.check()
        ends = []
        for partition, leader in sorted(self.cluster.leaders(TOPIC).items()):
            with api.Connection(self.cluster.ports[leader]) as client:
                ends += inventory.offsets(client, TOPIC, partition, [(inventory.LATEST, False)])
        self.group.check(ends)

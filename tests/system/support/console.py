"""Nodes with consoles, and a client for the admin API.

    with Consoles(nodes=3, secured=True) as cluster:
        cluster.jackdaw('topic', 'create', 'orders')
        topics = cluster.api().get('/topics', q='ord')['items']
        cluster.api(node=2, user='alice').delete('/topics/orders', status=403)

`console.py serve` runs a cluster for the browser tests. It prints one line of JSON, executes `kill N`, `stop N`, `start N`,
`pause N` and `advertise N PORT` from standard input, and exits at EOF."""
import argparse
import base64
import collections
import contextlib
import http.client
import json
import pathlib
import re
import signal
import subprocess
import sys
import urllib.parse

if not __package__:   # run as a program
    sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])

from support import kafka, preload
from support.broker import BIN, Broker, free_port
from support.three_nodes import CLUSTER_ID
from support.waiting import wait_until

USERS = {'admin': 'admin-secret', 'alice': 'alice-secret'}   # admin is a super user; alice has no ACLs
MECHANISM = 'SCRAM-SHA-256'
# librdkafka before 2.6.1 sends an invalid SCRAM nonce. These broker and client settings give it a PLAIN super user.
PLAIN_BROKER = ['super.users=User:admin;User:node;User:app', 'sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512,PLAIN',
                ('listener.name.clients.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule '
                 'required user_app="app-secret";')]
PLAIN_CLIENT = {'security.protocol': 'SASL_PLAINTEXT', 'sasl.mechanism': 'PLAIN', 'sasl.username': 'app', 'sasl.password': 'app-secret'}
# A setting for one side of a cluster link. It works only without `secured`, which formats the nodes.
OTHER_CLUSTER_ID = 'jackdaw.cluster.id=c3RhbmRieS1jbHVzdGVyIQ'

Response = collections.namedtuple('Response', 'status headers body')   # a JSON body is parsed


def basic(user, password):
    return 'Basic ' + base64.b64encode(f'{user}:{password}'.encode()).decode()


class Api:
    def __init__(self, port, headers=None):
        self.port, self.headers = port, headers or {}

    def fetch(self, method, target, body=None, headers=None):
        """`target` is the complete path. A body is sent as JSON unless it is bytes."""
        content = {} if body is None else {'Content-Type': 'application/json'}
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        with contextlib.closing(http.client.HTTPConnection('127.0.0.1', self.port, timeout=60)) as connection:
            connection.request(method, target, data, {**content, **self.headers, **(headers or {})})
            response = connection.getresponse()
            data = response.read()
        is_json = data and response.headers['Content-Type'] == 'application/json' and 'Content-Encoding' not in response.headers
        return Response(response.status, response.headers, json.loads(data) if is_json else data)

    def request(self, method, path, body=None, headers=None, **query):
        """`path` is below /api/v1."""
        query = {name: json.dumps(value) if isinstance(value, bool) else value for name, value in query.items()}
        encoded = urllib.parse.urlencode(query, doseq=True, quote_via=urllib.parse.quote)
        return self.fetch(method, f'/api/v1{path}{"?" if encoded else ""}{encoded}', body, headers)

    def call(self, method, path, body=None, status=None, **query):
        """Asserts the status (default: any success) and returns the body."""
        response = self.request(method, path, body, **query)
        assert response.status == status if status else response.status < 300, (method, path, response.status, response.body)
        return response.body

    def get(self, path, **options):
        return self.call('GET', path, **options)

    def post(self, path, body=None, **options):
        return self.call('POST', path, body, **options)

    def put(self, path, body=None, **options):
        return self.call('PUT', path, body, **options)

    def patch(self, path, body=None, **options):
        return self.call('PATCH', path, body, **options)

    def delete(self, path, body=None, **options):
        return self.call('DELETE', path, body, **options)


class Consoles:
    """Combined brokers and controllers. If `secured`, clients use SCRAM and ACLs apply. `settings` are key=value."""

    def __init__(self, nodes=3, secured=False, read_only=False, settings=()):
        self.nodes, self.secured = range(1, nodes + 1), secured
        self.ports, self.console_ports, self.registry_ports, self.http_ports, self.quorum_ports = (
            {node: free_port() for node in self.nodes} for _ in range(5))
        settings = [f'jackdaw.console.read.only={json.dumps(read_only)}', *settings]
        self.brokers = {node: Broker(settings, '\n'.join(self.properties(node)), port=self.ports[node]) for node in self.nodes}

    def properties(self, node):
        voters = ','.join(f'{voter}@127.0.0.1:{port}' for voter, port in self.quorum_ports.items())
        protocol = 'SASL_PLAINTEXT' if self.secured else 'PLAINTEXT'
        yield from (f'node.id={node}', f'jackdaw.cluster.id={CLUSTER_ID}', 'process.roles=broker,controller', 'log.dirs=data',
                    f'controller.quorum.voters={voters}', 'controller.listener.names=CONTROLLER', 'inter.broker.listener.name=NODES',
                    f'listeners=CLIENTS://127.0.0.1:{self.ports[node]},NODES://127.0.0.1:{free_port()},'
                    f'CONTROLLER://127.0.0.1:{self.quorum_ports[node]}',
                    f'listener.security.protocol.map=CLIENTS:{protocol},NODES:{protocol},CONTROLLER:{protocol}',
                    f'default.replication.factor={min(len(self.nodes), 3)}', f'min.insync.replicas={min(len(self.nodes), 2)}',
                    'group.initial.rebalance.delay.ms=0', f'jackdaw.console.listeners={self.url(node)}',
                    f'jackdaw.http.listeners=http://127.0.0.1:{self.http_ports[node]}',
                    f'jackdaw.schema.registry.listeners={self.registry(node)}')
        if not self.secured:
            return
        yield from ('authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users=User:admin;User:node',
                    'sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512',
                    'sasl.mechanism.inter.broker.protocol=PLAIN', 'sasl.mechanism.controller.protocol=PLAIN')
        for listener in ('nodes', 'controller'):
            yield f'listener.name.{listener}.sasl.enabled.mechanisms=PLAIN'
            yield (f'listener.name.{listener}.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule '
                   'required username="node" password="node-secret" user_node="node-secret";')

    def __enter__(self):
        try:
            users = [f'--add-scram={MECHANISM}=[name={name},password={password}]' for name, password in USERS.items()]
            for broker in self.brokers.values():
                if self.secured:
                    subprocess.run([BIN / 'jackdaw', 'storage', 'format', '--config', 'server.properties', '--cluster-id', CLUSTER_ID,
                                    *users], cwd=broker.folder, check=True, stdout=subprocess.DEVNULL)
                broker.launch()
            self.wait_until_ready()
            return self
        except BaseException:
            self.__exit__()
            raise

    def __exit__(self, *_):
        for broker in self.brokers.values():
            broker.__exit__()

    def url(self, node=1):
        return f'http://127.0.0.1:{self.console_ports[node]}'

    def registry(self, node=1):
        return f'http://127.0.0.1:{self.registry_ports[node]}'

    def servers(self):
        return ','.join(f'127.0.0.1:{port}' for port in self.ports.values())

    def api(self, node=1, user='admin', password=None):
        """`user` is None for an anonymous caller."""
        headers = {'Authorization': basic(user, password or USERS[user])} if self.secured and user else {}
        return Api(self.console_ports[node], headers)

    def client(self, node=1):
        """An unauthenticated Kafka connection."""
        return kafka.Client(self.ports[node])

    def client_config(self, user='admin'):
        if not self.secured:
            return None
        path = self.brokers[1].folder / f'{user}.properties'
        if not path.exists():
            path.write_text(f'security.protocol=SASL_PLAINTEXT\nsasl.mechanism={MECHANISM}\nsasl.jaas.config=org.apache.kafka.common.'
                            f'security.scram.ScramLoginModule required username="{user}" password="{USERS[user]}";\n')
        return str(path)

    def cli(self, user='admin', node=None):
        """The start of a `jackdaw` command line."""
        servers = f'127.0.0.1:{self.ports[node]}' if node else self.servers()
        return [str(BIN / 'jackdaw'), '-b', servers, *(['--config', self.client_config(user)] if self.secured else [])]

    def jackdaw(self, *arguments, user='admin', node=None, stdin='', status=0):
        """Asserts the exit status unless it is None, and returns the standard output."""
        done = subprocess.run([*self.cli(user, node), *map(str, arguments)], input=stdin, capture_output=True, text=True, timeout=90,
                              check=False)
        assert status in (None, done.returncode), (arguments, done.returncode, done.stdout, done.stderr)
        return done.stdout

    def is_ready(self, node):
        assert self.brokers[node].process.poll() is None, self.brokers[node].output()
        try:
            return Api(self.http_ports[node]).fetch('GET', '/readyz').status == 200
        except OSError:
            return False

    def live_brokers(self, node):
        rows = json.loads(self.jackdaw('-o', 'json', 'cluster', 'brokers', node=node, status=None) or '[]')
        return {row['id'] for row in rows if row['state'] == 'up'}

    def wait_until_ready(self):
        """Until every running node serves clients and lists the others."""
        running = {node for node in self.nodes if self.brokers[node].process.returncode is None}
        wait_until(lambda: all(map(self.is_ready, running)), 'the nodes to start')
        wait_until(lambda: all(running <= self.live_brokers(node) for node in running), 'the brokers to register')

    def kill(self, node):
        self.brokers[node].kill()

    def stop(self, node):
        assert self.brokers[node].stop() == 0, self.brokers[node].output()

    def start(self, *nodes):
        for node in nodes:
            self.brokers[node].launch()
        self.wait_until_ready()

    def pause(self, node: int) -> None:
        self.brokers[node].process.send_signal(signal.SIGSTOP)

    def advertise(self, node: int, port: int) -> None:
        """Restarts the node with another advertised client port."""
        broker = self.brokers[node]
        inter_broker = re.findall(r'NODES://[\d.:]+', (broker.folder / 'server.properties').read_text())[0]
        self.stop(node)
        broker.arguments += ['--override', f'advertised.listeners=CLIENTS://127.0.0.1:{port},{inter_broker}']
        broker.launch()
        wait_until(lambda: self.is_ready(node), 'the node to start')


def serve():
    parser = argparse.ArgumentParser()
    parser.add_argument('command', choices=['serve'])
    parser.add_argument('--nodes', type=int, default=3)
    parser.add_argument('--secured', action='store_true')
    parser.add_argument('--read-only', action='store_true')
    parser.add_argument('--set', action='append', default=[], metavar='KEY=VALUE')
    parser.add_argument('--hang-flag', type=pathlib.Path, metavar='FILE', help='no fsync returns while this file exists')
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())   # so that the nodes are stopped
    settings = PLAIN_BROKER + options.set if options.secured else options.set
    cluster = Consoles(options.nodes, options.secured, options.read_only, settings)
    if options.hang_flag:
        environment = {**preload.build('hung_sync.c', str(options.hang_flag.parent)), 'HANG_FLAG': str(options.hang_flag)}
        for broker in cluster.brokers.values():
            broker.environment = environment
    with cluster:
        print(json.dumps({'urls': {node: cluster.url(node) for node in cluster.nodes}, 'bootstrap': cluster.servers(),
                          'registry': cluster.registry(), 'users': USERS if cluster.secured else {},
                          'librdkafka': PLAIN_CLIENT if cluster.secured else {},
                          'client_config': cluster.client_config(), 'cli': cluster.cli()}), flush=True)
        for line in sys.stdin:
            command, *numbers = line.split()
            {'kill': cluster.kill, 'stop': cluster.stop, 'start': cluster.start, 'pause': cluster.pause,
             'advertise': cluster.advertise}[command](*map(int, numbers))
            print(json.dumps({'ok': True}), flush=True)


if __name__ == '__main__':
    serve()

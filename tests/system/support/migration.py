"""Clusters that Apache Kafka wrote (tests/golden/kafka), unpacked on free ports.

    with migration.KafkaCluster('three') as cluster:
        cluster.convert().start()
"""
import hashlib
import json
import lzma
import pathlib
import re
import shutil
import struct
import subprocess
import tarfile
import tempfile
import time

from support import api, kafka
from support.broker import BIN, ROOT, SHARDS, Broker, free_port

FIXTURES = ROOT / 'tests/golden/kafka'
MIGRATION_DIRECTORY = '__cluster_metadata-099'
PORT = re.compile(r'(?<=127\.0\.0\.1:)\d+')


def replace_ports(path, ports):
    """Rewrites the endpoints in a metadata segment or snapshot, so that no node connects to the original ports."""
    data, at = bytearray(path.read_bytes()), 0
    while at + 21 <= len(data):
        end = at + 12 + struct.unpack_from('>I', data, at + 8)[0]
        old = bytes(data[at + 21:end])
        new = re.sub(rb'(?s)(?<=\n127\.0\.0\.1)..', lambda found: ports.get(found[0], found[0]), old)
        if new != old:
            data[at + 17:end] = struct.pack('>I', kafka.crc32c(new)) + new
        at = end
    path.chmod(0o644)
    path.write_bytes(data)


class Node(Broker):
    """`data` has the data directories a, b and meta. `port` is the first listener's. `config` is server.properties."""

    def __init__(self, data, properties, overrides):
        self.settings = dict(line.split('=', 1) for line in properties.splitlines() if '=' in line)
        defaults = ('jackdaw.http.listeners=', 'jackdaw.schema.registry.listeners=', f'jackdaw.shards={SHARDS or 1}')
        properties = '\n'.join((properties, *defaults, *overrides, ''))
        super().__init__(properties=properties, data=data, port=int(PORT.search(self.settings['listeners'])[0]))
        self.config = self.folder / 'server.properties'
        self.id = int(self.settings['node.id'])
        self.is_broker = 'broker' in self.settings['process.roles']

    def storage(self, command, *flags, succeeds=True):
        """Runs `jackdaw storage COMMAND` and returns its standard output, with standard error if it must fail."""
        done = subprocess.run([BIN / 'jackdaw', 'storage', command, '--config', self.config, *flags], capture_output=True,
                              text=True, timeout=60, check=False)
        if (done.returncode == 0) != succeeds or done.returncode < 0:
            raise AssertionError(f'{command} exited with {done.returncode}:\n{done.stdout}{done.stderr}')
        return done.stdout if succeeds else done.stdout + done.stderr

    def files(self):
        """A digest for each file, and None for each directory. Preallocated indexes are read only in part."""
        def digest(path):
            with open(path, 'rb') as file:
                return path.stat().st_size, hashlib.sha256(file.read(4096 if path.suffix.endswith('index') else -1)).digest()
        return {str(path.relative_to(self.data)): digest(path) if path.is_file() else None for path in self.data.rglob('*')}


class KafkaCluster:
    def __init__(self, name, overrides=()):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix='jackdaw-migration-'))
        with tarfile.open(FIXTURES / f'{name}.tar.xz') as archive:
            archive.extractall(self.folder)
        expected = json.loads(lzma.decompress((FIXTURES / f'{name}.json.xz').read_bytes()))
        self.seen, self.alive = expected['seen'], expected['alive']
        texts = {path.parent: path.read_text() for path in sorted(self.folder.glob('*/server.properties'))}
        ports = {old: free_port() for old in set(PORT.findall('\n'.join(texts.values())))}
        for path in self.folder.glob('*/*/__cluster_metadata-0/*'):
            if path.suffix in ('.log', '.checkpoint'):
                replace_ports(path, {struct.pack('>H', int(old)): struct.pack('>H', new) for old, new in ports.items()})
        self.nodes = [Node(data, PORT.sub(lambda found: str(ports[found[0]]), text).replace('@DIR@', str(self.folder)), overrides)
                      for data, text in texts.items()]
        self.brokers = [node for node in self.nodes if node.is_broker]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for node in self.nodes:
            node.__exit__()
        shutil.rmtree(self.folder, ignore_errors=True)

    def convert(self):
        for node in self.nodes:
            node.storage('import-kafka', '--execute')
        return self

    def export(self, *flags):
        return [node.storage('export-kafka', '--execute', *flags) for node in self.nodes]

    def start(self, timeout_s=60):
        """Launches the nodes that are not running, and waits until every partition has a leader."""
        for node in self.nodes:
            if node.process is None or node.process.poll() is not None:
                node.launch()
        deadline = time.monotonic() + timeout_s
        while not all(map(self.is_ready, self.brokers)):
            if time.monotonic() > deadline or any(node.process.poll() is not None for node in self.nodes):
                raise AssertionError('The cluster did not start:\n' + '\n'.join(node.output() for node in self.nodes))
            time.sleep(0.02)
        return self

    def is_ready(self, node):
        try:
            with api.Connection(node.port) as client:
                response = client.ask('metadata', 12, topics=None)
        except (OSError, api.Refused):
            return False
        leaders = [partition['leader_id'] for topic in response['topics'] for partition in topic['partitions']]
        return len(response['brokers']) == len(self.brokers) and -1 not in leaders

    def stop(self):
        """Stops the brokers together, and then the dedicated controllers."""
        for group in (self.brokers, [node for node in self.nodes if not node.is_broker]):
            for node in group:
                node.process.terminate()
            for node in group:
                if node.process.wait(60) != 0:
                    raise AssertionError(f'Node {node.id} did not stop gracefully:\n{node.output()}')
        return self

"""The clusters of tests/system/faults/combined_features: three nodes with TLS, SCRAM, ACLs and the audit log on every listener."""
import json
import os
import pathlib
import re
import ssl
import subprocess
import time
from collections.abc import Iterable

from support import api, audit_records, sick_faults
from history_clients import Settings
from slow_followers import exclusion_limit_s
from support.links import AUTHORIZER, TIMEOUT_S, Site
from support.scram import authenticate_with_scram
from support.sites import MECHANISM, StretchedCluster
from support.three_nodes import NODES
from support.tiered import EARLIEST_LOCAL

ADMIN, APPLICATION, LINK_USER, DENIED = 'node', 'application', 'link', 'denied'
# The size limits keep a long run within the small disks.
SETTINGS = ('listener.security.protocol.map=CLIENTS:SASL_SSL,BROKERS:SASL_SSL,CONTROLLER:SASL_SSL', AUTHORIZER, f'super.users=User:{ADMIN}',
            f'listener.name.clients.sasl.enabled.mechanisms={MECHANISM}',
            audit_records.ENABLE, 'jackdaw.audit.interval.ms=5000', f'jackdaw.audit.max.bytes={16 << 20}',
            f'metadata.log.segment.bytes={8 << 20}', f'metadata.log.max.record.bytes.between.snapshots={1 << 20}',
            f'jackdaw.remote.storage.cache.bytes={16 << 20}', 'auto.create.topics.enable=false',
            # After a restart, librdkafka can hang until one of its connections closes: docs/clients.md.
            'connections.max.idle.ms=30000')
AUDIT_SYNC_S = 3   # docs/security/audit.md allows a power failure to lose 1.1 s of records. The rest is a margin for a busy machine.


def password(user: str) -> str:
    return f'{user}-secret'


class AuditLog:
    """Follows the audit files of one node, so that every record is validated before the size limit deletes its file."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.directory = directory
        self.positions: dict[str, int] = {}   # by file name
        self.sequences: dict[str, int] = {}   # the last one, by series
        self.denials: set[tuple[str, str]] = set()   # the client IDs and operations of the denied user
        self.last_lines: dict[str, tuple[pathlib.Path, bytes]] = {}   # by series
        self.missing_unclean_stops: set[str] = set()   # series
        self.read_at = 0.0

    def read(self) -> None:
        """docs/security/audit.md, "Files": each line is an OCSF record, and sequence numbers are consecutive across restarts."""
        for path in sorted(self.directory.glob('*.jsonl'), key=lambda path: int(re.findall(r'\d+', path.name)[-1])):
            try:
                with path.open('rb') as file:
                    file.seek(self.positions.get(path.name, 0))
                    data = file.read()
            except FileNotFoundError:
                continue
            complete = data[:data.rfind(b'\n') + 1]
            self.positions[path.name] = self.positions.get(path.name, 0) + len(complete)
            for line in complete.splitlines():
                self.add(path, line.decode())
        self.read_at = time.monotonic()

    def wait_until_durable(self) -> None:
        """Afterwards, a power failure may lose only records that read() has not seen. The node reuses their sequence numbers."""
        time.sleep(max(0, self.read_at + AUDIT_SYNC_S - time.monotonic()))

    def verify_power_failure(self) -> None:
        """docs/security/audit.md, "Floods and disk failures". Call before the node starts again."""
        for path, line in self.last_lines.values():
            assert path.read_bytes()[:self.positions[path.name]].endswith(line), \
                f'A power failure lost an audit record older than {AUDIT_SYNC_S} s from {path}: {line.decode()}'
        self.read()
        self.missing_unclean_stops = {'changes', 'activity'}

    def add(self, path: pathlib.Path, line: str) -> None:
        try:
            record, metadata = audit_records.parse(line), json.loads(line)['metadata']
            sequence, operation = metadata['sequence'], metadata['event_code']
        except (AssertionError, KeyError, ValueError) as error:
            raise AssertionError(f'Invalid audit record in {path}: {line}') from error
        series = path.name.partition('-')[0]
        previous = self.sequences.get(series, sequence - 1)
        assert sequence == previous + 1, f'Audit sequence {sequence} follows {previous} in {path}'
        self.sequences[series], self.last_lines[series] = sequence, (path, f'{line}\n'.encode())
        if operation == 'UncleanStop':
            self.missing_unclean_stops.discard(series)
        if record and record.principal == f'User:{DENIED}' and record.operation in ('Fetch', 'Produce'):
            assert record.result != 'success', f'The audit log shows that the denied user was served: {line}'
            if record.result == 'denied':
                self.denials.add((record.client_id, record.operation))


class SecuredCluster(Site, StretchedCluster):
    """Each node has its data in `disks`/(`name`)-(node ID). Requests and commands authenticate as the super user."""

    def __init__(self, name: str, sick: sick_faults.Faults, disks: pathlib.Path, programs: pathlib.Path, cluster_id: str,
                 settings: Iterable[str] = (), first_host: int = 0) -> None:
        self.name, self.sick, self.disks, self.cluster_id, self.first_host = name, sick, disks, cluster_id, first_host
        for node in NODES:
            self.disk(node).mkdir(exist_ok=True)
        super().__init__(sick.net, settings=(*SETTINGS, *settings), programs=programs)
        self.certificate = f'{self.keys.name}/certificate.pem'
        self.tls = ssl.create_default_context(cafile=self.certificate)
        self.audit_logs = {node: AuditLog(self.disk(node) / 'data/audit') for node in NODES}

    def disk(self, node: int) -> pathlib.Path:
        return self.disks / f'{self.name}-{node}'

    def command(self, node: int) -> tuple[str, ...]:
        """Returns to the test's mount namespace. The copy that `ip netns exec` creates would keep every volume mounted."""
        on_host = self.sick.commands.get(self.first_host + node) or super().command(node)
        return *on_host, 'nsenter', '--target', str(os.getpid()), '--mount'

    def properties(self, node: int) -> list[str]:
        """The brokers have no racks, because self-healing moves nothing while one of three racks is offline."""
        lines = [*super().properties(node), f'log.dirs={self.disk(node)}/data']
        return list({line.partition('=')[0]: line for line in lines if not line.startswith('broker.rack=')}.values())

    def connect(self, node: int, timeout_s: float = 30, user: str = ADMIN) -> api.Connection:
        if node not in NODES:
            raise ConnectionError('the partition has no leader')
        connection = super(Site, self).connect(node, timeout_s)
        try:
            connection.socket = self.tls.wrap_socket(connection.socket, server_hostname=self.hosts[node])
            authenticate_with_scram(connection, user, password(user))
        except BaseException:
            connection.socket.close()
            raise
        return connection

    client = connect

    def wait_for_all(self) -> None:
        """The usual timeout starts when a slow follower may return."""
        started = time.monotonic()
        while time.monotonic() - started < max(exclusion_limit_s(process.output()) for process in self.each_process()):
            time.sleep(0.5)
        super().wait_for_all()

    def local_start(self, topic: str, index: int) -> int:
        topics = [{'name': topic, 'partitions': [{'partition_index': index, 'timestamp': EARLIEST_LOCAL}]}]
        return self.request('list_offsets', 8, replica_id=-1, topics=topics)['topics'][0]['partitions'][0]['offset']

    def verify_describe_allowed(self, user: str, topic: str) -> None:
        def describe() -> object:
            with self.connect(NODES[0], user=user) as connection:
                return connection.ask('metadata', 12, allow_auto_topic_creation=False, topics=[{'name': topic}])
        api.patiently(describe)

    def librdkafka_security(self) -> Settings:
        """SCRAM requires librdkafka 2.6.1 or later."""
        return {'security.protocol': 'SASL_SSL', 'ssl.ca.location': self.certificate, 'sasl.mechanism': MECHANISM,
                'sasl.username': APPLICATION, 'sasl.password': password(APPLICATION)}

    def client_file(self, user: str) -> pathlib.Path:
        path = pathlib.Path(self.keys.name, f'{user}.properties')
        path.write_text(f'bootstrap.servers={self.servers()}\nsecurity.protocol=SASL_SSL\nssl.truststore.type=PEM\n'
                        f'ssl.truststore.location={self.certificate}\nsasl.mechanism={MECHANISM}\nsasl.jaas.config='
                        f'org.apache.kafka.common.security.scram.ScramLoginModule required '
                        f'username="{user}" password="{password(user)}";\n')
        return path

    def jackdaw(self, command: str) -> str:
        done = subprocess.run([self.programs / 'jackdaw', '--config', self.client_file(ADMIN), *command.split()], stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=2 * TIMEOUT_S, check=False)
        assert done.returncode == 0, f'{self.name}: jackdaw {command} exited with {done.returncode}:\n{done.stdout}'
        return done.stdout

    def add_users(self, *users: str) -> None:
        for user in users:
            self.jackdaw(f'user add {user} --password {password(user)}')

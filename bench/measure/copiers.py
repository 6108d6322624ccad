"""A cluster link and MirrorMaker 2 behind one interface. Each copies a topic to its own single-node Jackdaw."""
import contextlib
import dataclasses
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Sequence

import servers   # puts tests/system on the path
import apache_kafka
import dependencies
from support import kafka
from support.broker import BIN, Broker, free_port

LINK = 'bench'
TIMEOUT_S = 180


@dataclasses.dataclass(frozen=True)
class Site:
    host: str = '127.0.0.1'
    prefix: Sequence[str] = ()   # the command that enters the site's network namespace


def wait_until(what: str, holds: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT_S
    while time.monotonic() < deadline:
        with contextlib.suppress(ConnectionRefusedError, kafka.Refused):
            if holds():
                return
        time.sleep(0.01)
    sys.exit(f'Timed out waiting until {what}')


def link(destination: str, action: str, *options: str) -> None:
    dependencies.run([str(BIN / 'jackdaw'), '-b', destination, 'link', action, LINK, *options], dependencies.ROOT, '')


class Copier:
    """`cleanup` stops the processes."""
    title = ''

    def __init__(self, site: Site, cleanup: contextlib.ExitStack) -> None:
        self.host, self.port = site.host, free_port()
        self.address = f'{self.host}:{self.port}'
        broker = Broker([f'listeners=PLAINTEXT://{self.address}'], port=self.port)
        broker.command = site.prefix
        cleanup.push(broker.launch())
        self.pids = [broker.process.pid]
        wait_until('the destination starts', self.is_ready)

    def client(self) -> kafka.Client:
        return kafka.Client(self.port, self.host)

    def is_ready(self) -> bool:
        with self.client() as client:
            return bool(client.metadata()[0])

    def cpu_s(self) -> float:
        return sum(map(servers.cpu_of, self.pids))

    def memory_mib(self) -> float:
        return sum(map(servers.memory_mib, self.pids))

    def wait_for(self, topic: str, end_offsets: Sequence[int]) -> None:
        with self.client() as client:
            def has_copied() -> bool:
                return all(client.list_offset(topic, partition) == end for partition, end in enumerate(end_offsets))
            wait_until(f'{self.title} has copied {topic} up to the offsets {end_offsets}', has_copied)

    def pause(self) -> None:
        raise NotImplementedError

    def resume(self) -> None:
        raise NotImplementedError


class Link(Copier):
    title = 'Link'

    def __init__(self, source: str, topics: str, site: Site, cleanup: contextlib.ExitStack) -> None:
        super().__init__(site, cleanup)
        link(self.address, 'create', '--from', source, '--topics', topics)

    def pause(self) -> None:
        link(self.address, 'pause')

    def resume(self) -> None:
        link(self.address, 'resume')


class MirrorMaker(Copier):
    """One dedicated worker at the destination's site, tuned for throughput. It neither emits heartbeats nor syncs groups."""
    title = 'MirrorMaker 2'

    def __init__(self, source: str, topics: str, site: Site, cleanup: contextlib.ExitStack) -> None:
        super().__init__(site, cleanup)
        directory = pathlib.Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix='jackdaw-bench-mirror-maker-')))
        replicated = ('', 'heartbeats.topic.', 'offset-syncs.topic.', 'offset.storage.', 'status.storage.', 'config.storage.')
        (directory / 'mm2.properties').write_text('\n'.join([
            'clusters=a,b', f'a.bootstrap.servers={source}', f'b.bootstrap.servers={self.address}',
            'a->b.enabled=true', f'a->b.topics={topics}', *(f'{prefix}replication.factor=1' for prefix in replicated),
            'replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy',
            'emit.heartbeats.enabled=false', 'emit.checkpoints.enabled=false', 'sync.topic.acls.enabled=false',
            'b.session.timeout.ms=60000',   # outlasts a pause
            f'tasks.max={os.cpu_count()}', 'b.producer.batch.size=524288', 'a->b.consumer.max.poll.records=10000',
            'a->b.consumer.receive.buffer.bytes=-1']) + '\n')
        with (directory / 'mirror-maker.log').open('wb') as log:
            self.process = cleanup.enter_context(subprocess.Popen(
                [*site.prefix, dependencies.java(), '-Xms1G', '-Xmx1G', *apache_kafka.JVM_OPTIONS,
                 '-cp', f'{dependencies.mirror_maker_jars()}/*', f'-Dlog4j2.configurationFile={dependencies.SETUP}/log4j2.properties',
                 'org.apache.kafka.connect.mirror.MirrorMaker', 'mm2.properties', '--clusters', 'b'],
                cwd=directory, stdin=subprocess.DEVNULL, stdout=log, stderr=log))
        cleanup.callback(self.process.kill)
        self.pids.append(self.process.pid)

    def pause(self) -> None:
        """A dedicated MirrorMaker has no API for this, and a restart would discard the JIT compiler's work."""
        self.process.send_signal(signal.SIGSTOP)

    def resume(self) -> None:
        self.process.send_signal(signal.SIGCONT)

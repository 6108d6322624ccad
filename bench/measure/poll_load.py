"""Runs bench/consumers/PollLoad.java: Java producers at a fixed rate and one consumer group."""
import contextlib
import dataclasses
import json
import select
import subprocess
import sys
from collections.abc import Callable, Iterator

from clusters import Cluster
import dependencies

SOURCE = dependencies.ROOT / 'bench/consumers/PollLoad.java'
JAVA_CLIENT = '4.4.0'
CLIENT_TIMEOUT_S = 90
BROKER_SETTINGS = ('min.insync.replicas=2', 'group.initial.rebalance.delay.ms=500')
Counters = Callable[[], dict[str, float]]


def counters_of(process: subprocess.Popen[bytes], name: str) -> Counters:
    """For a load generator that prints JSON for each line on its standard input."""
    def counters() -> dict[str, float]:
        assert process.stdin and process.stdout
        with contextlib.suppress(BrokenPipeError):
            process.stdin.write(b'\n')
        if not select.select([process.stdout], [], [], CLIENT_TIMEOUT_S)[0] or not (line := process.stdout.readline()):
            sys.exit(f'Load generator failed: {name} exited, or a consumer received no record within {CLIENT_TIMEOUT_S} s')
        return json.loads(line)
    return counters


@dataclasses.dataclass(frozen=True)
class PollLoad:
    """The fields are the arguments of PollLoad.java, in order."""
    topic: str
    partitions: int
    producers: int
    consumers: int
    rate: float
    commits: str        # auto or async
    partitioning: str   # round-robin, default or keyed

    @contextlib.contextmanager
    def running(self, cluster: Cluster) -> Iterator[Counters]:
        """Yields a function that reads the clients' counters. Its first call waits until every consumer receives records."""
        # Without the optimizing compiler, the JVM warms up in seconds and then leaves the cores to the brokers. TLS needs that
        # compiler, because only its code uses the processor's instructions for AES-GCM.
        compiler = [] if cluster.secure_ports else ['-XX:TieredStopAtLevel=1']
        command = [dependencies.java(), '-Xmx512m', '-XX:+UseSerialGC', *compiler,
                   '-Dorg.slf4j.simpleLogger.defaultLogLevel=error', '-cp', f'{dependencies.java_client_jars(JAVA_CLIENT)}/*', str(SOURCE),
                   *map(str, dataclasses.astuple(self)), *cluster.client_settings()]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as process:
            try:
                yield counters_of(process, 'PollLoad')
            finally:
                process.kill()

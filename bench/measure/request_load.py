"""Runs bench_load --cluster: Produce and Fetch requests without a client library, which the baseline can serve too."""
import contextlib
import dataclasses
import subprocess
import sys
from collections.abc import Iterator

from clusters import Cluster
from poll_load import Counters, counters_of
from servers import BIN


@dataclasses.dataclass(frozen=True)
class RequestLoad:
    """The fields are options of bench_load."""
    rate: float
    topic: str = 'small-batches'
    partitions: int = 100
    connections: int = 4
    groups: int = 1
    batches: int = 1
    sticky: int = 1
    records: int = 1

    @contextlib.contextmanager
    def running(self, cluster: Cluster) -> Iterator[Counters]:
        """Needs a topic with round-robin leaders. After the block, checks that every group received every batch."""
        command = [str(BIN / 'bench_load'), *(f'--{name}={value}' for name, value in dataclasses.asdict(self).items()),
                   '--record-bytes=1024', '--cluster', *(str(cluster.ports[node]) for node in cluster.brokers)]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as process:
            try:
                yield counters_of(process, 'bench_load')
                process.communicate()
            finally:
                process.kill()
        if process.returncode != 0:
            sys.exit(f'Load generator failed: bench_load exited with status {process.returncode} (server={cluster.name})')

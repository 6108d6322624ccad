"""Producers that write steadily to partition 0 of a topic and record the time of each acknowledgement."""
import pathlib
import subprocess
import threading
import time

from support import rdkafka
from support.three_nodes import NODES, Cluster

Settings = dict[str, str | int]
PROBE_TIMEOUT_S = 0.15


class SteadyProducer(threading.Thread):
    def __init__(self, cluster: Cluster, topic: str, settings: Settings) -> None:
        super().__init__(daemon=True)
        self.cluster, self.topic, self.settings, self.is_stopping = cluster, topic, settings, False
        self.acknowledged: list[float] = []

    def stall_s(self, since: float) -> float:
        """The longest time without an acknowledgement, up to now."""
        times = [at for at in self.acknowledged if at >= since - 0.5] + [time.monotonic()]
        return max(later - earlier for earlier, later in zip(times, times[1:]))

    def wait_for_acknowledgement(self, after: float) -> None:
        deadline = time.monotonic() + 150
        while not (self.acknowledged and self.acknowledged[-1] > after):
            if time.monotonic() > deadline or not self.is_alive():
                raise AssertionError(f'no acknowledgement for {type(self).__name__} {self.settings}')
            time.sleep(0.01)


class Probe(SteadyProducer):
    """Times out so quickly that its stall is close to the cluster's own failover time."""
    failed_node = 0

    def leader(self) -> int:
        for node in sorted(NODES, key=lambda node: node == self.failed_node):
            try:
                with self.cluster.client(node, PROBE_TIMEOUT_S) as client:
                    client.socket.settimeout(1.5)   # the broker may delay Metadata until the election
                    leader: int = client.metadata([self.topic])[1][self.topic][1][0][1]
                if leader > 0:
                    return leader
            except (OSError, KeyError):
                continue
        raise OSError('no broker reports a leader')

    def run(self) -> None:
        while not self.is_stopping:
            node = 0
            try:
                node = self.leader()
                with self.cluster.client(node, PROBE_TIMEOUT_S) as client:
                    while not self.is_stopping:
                        client.produce(self.topic, 0, [b'x'], acks=self.settings['acks'])
                        self.acknowledged.append(time.monotonic())
                        time.sleep(0.01)
            except (OSError, ValueError):
                self.failed_node = node
                time.sleep(0.005)


class Librdkafka(SteadyProducer):
    def delivered(self, _number: int, error: str | None, _offset: int) -> None:
        if error is None:
            self.acknowledged.append(time.monotonic())

    def run(self) -> None:
        producer = rdkafka.Producer(self.cluster.servers(), self.topic, {'log_level': 0, **self.settings}, self.delivered)
        while not self.is_stopping:
            producer.produce(0, 0, b'x')
            producer.poll(0)
            time.sleep(0.01)
        producer.close()


class Java(SteadyProducer):
    def __init__(self, cluster: Cluster, topic: str, settings: Settings, jars: pathlib.Path) -> None:
        super().__init__(cluster, topic, {'bootstrap.servers': cluster.servers(), **settings})
        self.jars = jars

    def run(self) -> None:
        command = ['java', '-Xmx128m', '-XX:TieredStopAtLevel=1', '-cp', f'{self.jars}/*',
                   str(pathlib.Path(__file__).with_name('SteadyProducer.java')), self.topic,
                   *(f'{key}={value}' for key, value in self.settings.items())]
        with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True) as process:
            for line in process.stdout or ():
                if line == 'acknowledged\n':
                    self.acknowledged.append(time.monotonic())
                if self.is_stopping:
                    break
            process.kill()

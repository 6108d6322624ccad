"""The Java producers of PollLoad, with librdkafka consumers. Unlike Java consumers, those use no fetch session."""
import contextlib
import dataclasses
import sys
import threading
import time
from collections.abc import Iterator

from clusters import Cluster
from poll_load import CLIENT_TIMEOUT_S, Counters, PollLoad
from support import rdkafka   # tests/system


class Member:
    """A consumer with default settings."""

    def __init__(self) -> None:
        self.latencies_ms: list[float] = []
        self.errors = 0
        self.receiving = threading.Event()

    def run(self, cluster: Cluster, topic: str, stopping: threading.Event) -> None:
        with contextlib.closing(rdkafka.Consumer(cluster.servers(), topic, {'group.id': topic})) as consumer:
            while not stopping.is_set():
                if isinstance(record := consumer.poll(100), str):
                    self.errors += 1
                elif record:   # the value starts with the scheduled send time; Java reads the same clock
                    self.latencies_ms.append((time.monotonic_ns() - int.from_bytes(record[2][:8], 'big')) / 1e6)
                    self.receiving.set()


class RdkafkaLoad(PollLoad):
    @contextlib.contextmanager
    def running(self, cluster: Cluster) -> Iterator[Counters]:
        members, stopping, records = [Member() for _ in range(self.consumers)], threading.Event(), 0

        def counters() -> dict[str, float]:
            nonlocal records
            if not all(member.receiving.wait(CLIENT_TIMEOUT_S) for member in members):
                sys.exit(f'Load generator failed: a librdkafka consumer received no record within {CLIENT_TIMEOUT_S} s')
            values = producers()
            latencies = sorted(member.latencies_ms.pop() for member in members for _ in range(len(member.latencies_ms)))
            records += len(latencies)
            return values | {'records': records, 'end_to_end_p99': latencies[len(latencies) * 99 // 100] if latencies else 0,
                             'errors': values['errors'] + sum(member.errors for member in members),
                             'cpu_seconds': values['cpu_seconds'] + time.process_time()}

        threads = [threading.Thread(target=member.run, args=(cluster, self.topic, stopping)) for member in members]
        with PollLoad.running(dataclasses.replace(self, consumers=0), cluster) as producers:
            for thread in threads:
                thread.start()
            try:
                yield counters
            finally:
                stopping.set()
                for thread in threads:
                    thread.join()

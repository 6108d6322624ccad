"""Idempotent producers that pipeline their first batches and then close, for network_partitions.

A partition has no state for a new producer ID, so a later batch can overtake the first ones at a leader change. Long-lived producers
almost never meet that case."""
import itertools
import time

import history_checker
from history_checker import Operation, Outcome, Violation
from history_clients import ClientError, Java, Librdkafka
from history_workload import PARTITIONS, Task, Workload, now, wait_until

TOPIC = 'first-batches'
BATCHES_PER_PARTITION = 8   # five are in flight, and the client can send the others to the next leader


class ProducerSeries(Task):
    """Runs one producer at a time. It pauses between partitions, so a cut usually begins before some partition's first batch."""

    def __init__(self, workload: Workload, library: Java | Librdkafka) -> None:
        super().__init__(f'{library.name}-short-lived', workload)
        self.library = library
        self.operations: list[Operation] = []

    def work(self) -> None:
        for number in itertools.count(1):
            if self.stopping.is_set():
                return
            self.operations.append(Operation(self.name, number, now()))
            self.run_producer(self.operations[-1])

    def run_producer(self, operation: Operation) -> None:
        client = self.library.idempotent_producer(self.servers, self.name, TOPIC)
        try:
            for partition in self.random.sample(range(PARTITIONS), PARTITIONS):
                time.sleep(self.random.uniform(0.1, 0.5))
                for _ in range(BATCHES_PER_PARTITION):
                    value = f'{self.name}/{operation.number}/{len(operation.records)}'
                    operation.records[value] = partition
                    client.send(partition, value)
            client.flush()
            operation.outcome = Outcome.COMMITTED
        except ClientError as error:   # no delivery timeout expires during a cut, so the client gave up
            self.fail('fatal client error', f'producer {operation.number}: {error}')
        finally:
            client.close()


class ShortLivedProducers:
    def __init__(self, workload: Workload, libraries: list[Java | Librdkafka]) -> None:
        self.workload = workload
        workload.cluster.create_topic(TOPIC, PARTITIONS)
        self.series = [ProducerSeries(workload, library) for library in libraries]

    def __enter__(self) -> 'ShortLivedProducers':
        for series in self.series:
            series.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def stop(self) -> None:
        for series in self.series:
            series.stopping.set()

    def finish(self) -> list[Violation]:
        """Stops the producers and compares their acknowledgements with the log."""
        self.stop()
        wait_until(lambda: not any(series.is_alive() for series in self.series))
        blocked = [Violation('no progress', f'producer {series.operations[-1].number} of {series.name} is blocked',
                             series.operations[-1].started_at) for series in self.series if series.is_alive()]
        self.workload.cluster.wait_for_all()
        log = [record for partition in range(PARTITIONS) for record in self.workload.read_partition(partition, TOPIC)]
        operations = [operation for series in self.series for operation in series.operations]
        print(f'Short-lived producers: {", ".join(f"{len(series.operations)} {series.library.name}" for series in self.series)}. '
              f'Read: {len(log)} records.')
        return [*blocked, *history_checker.check_idempotent_writes(operations, log)]

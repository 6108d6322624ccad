"""The clients of tests/system/faults/combined_features, in addition to the transactions and offset commits of history_workload.py."""
import collections
import itertools
import time
import types
from collections.abc import Callable

from support import api, history, kafka, rdkafka
from combined_cluster import DENIED, SecuredCluster
from history_checker import History
from history_clients import LONG_TIMEOUT_MS, PRODUCER_SETTINGS, Librdkafka, Settings
from history_workload import RECOVERY_TIMEOUT_S, Task, Workload, now
from support.links import now_ms
from support.streams_totals import APPLICATION as GROUP
from support.streams_totals import INPUT, OUTPUT
from support.three_nodes import NODES

EVENTS = 'events'   # has two replicas, so that self-healing can move them
PARTITIONS = range(3)
PRODUCE_INTERVAL_S = 0.1
RECORDS_PER_PRODUCER = 20_000   # A longer run produces more slowly, because the checks hold all records in memory.
STORED_OFFSET = -1000   # RD_KAFKA_OFFSET_STORED
TOPIC_AUTHORIZATION_FAILED = 29
OPERATIONS = ('Fetch', 'Produce')


def require(description: str, condition: Callable[[], object], failures: list | tuple = (), timeout_s: float = RECOVERY_TIMEOUT_S) -> None:
    """Waits for the condition, or for the first entry in `failures`."""
    deadline = now() + timeout_s
    while not condition():
        assert not failures, f'Stopped waiting for {description}'
        assert now() < deadline, f'Timed out after {timeout_s} s waiting for {description}'
        time.sleep(0.1)


class Application(Task):
    """Reads amounts, and writes each partition's running total in a transaction with the input offsets. An update is
    "INPUT-OFFSET TOTAL". It crashes at random, and then restores its totals from the update before the committed offset."""

    def __init__(self, workload: Workload, crash_probability: float) -> None:
        super().__init__(GROUP, workload)
        self.crash_probability = crash_probability
        self.consumer_settings = {**workload.settings, 'group.id': GROUP, 'enable.auto.commit': 'false', 'auto.offset.reset': 'earliest',
                                  'isolation.level': 'read_committed'}

    def work(self) -> None:
        settings = {**self.workload.settings, **PRODUCER_SETTINGS, 'request.timeout.ms': 1500, 'transactional.id': GROUP}
        while not self.stopping.is_set():
            producer = rdkafka.TransactionalProducer(self.servers, OUTPUT, settings, lambda *_: None)
            producer.init()
            consumer = rdkafka.Consumer(self.servers, INPUT, self.consumer_settings, dict.fromkeys(PARTITIONS, STORED_OFFSET))
            try:
                self.process(consumer, producer)
            except rdkafka.TransactionFailed as error:
                if error.is_fatal:
                    raise
                self.errors[str(error)] += 1
            consumer.close()
            producer.close()

    def process(self, consumer: rdkafka.Consumer, producer: rdkafka.TransactionalProducer) -> None:
        totals: dict[int, int] = {}
        while not self.stopping.wait(0.3):
            records = [result for result in itertools.islice(iter(lambda: consumer.poll(0), None), 2000) if isinstance(result, tuple)]
            for partition, offset, _ in records:
                if partition not in totals:
                    totals[partition] = self.restore_total(partition, offset - 1) if offset else 0
            if not records or self.stopping.is_set():
                continue
            producer.begin()
            for partition, offset, amount in records:
                totals[partition] += int(amount)
                self.produce(producer, partition, b'%d %d' % (offset, totals[partition]))
            producer.flush(LONG_TIMEOUT_MS)
            producer.send_offsets(GROUP, INPUT, {partition: offset + 1 for partition, offset, _ in records})
            if self.random.random() < self.crash_probability:
                if self.random.random() < 0.5:
                    producer.start_commit(self.random.randint(1, 3))
                return
            producer.commit()
            self.commits += 1

    @staticmethod
    def produce(producer: rdkafka.TransactionalProducer, partition: int, value: bytes) -> None:
        try:
            assert producer.produce(partition, 0, value), 'The queue of the producer is full'
        except ValueError as error:
            raise rdkafka.TransactionFailed('produce', str(error), bool(producer.fatal_words())) from error

    def restore_total(self, partition: int, input_offset: int) -> int:
        """Each input has an update, so the update's offset is at least that of the input."""
        consumer = rdkafka.Consumer(self.servers, OUTPUT, self.consumer_settings, {partition: input_offset})
        try:
            while not self.stopping.is_set():
                if isinstance(result := consumer.poll(200), tuple):
                    offset, total = map(int, result[2].split())
                    if offset == input_offset:
                        return total
            return 0
        finally:
            consumer.close()


class DeniedClient(Task):
    """Keeps sending Fetch and Produce requests to one broker, as a user whose DENY ACL overrides an ALLOW ACL."""

    def __init__(self, workload: Workload, node: int) -> None:
        super().__init__(f'denied-client-{node}', workload)
        self.node, self.client_id = node, 'start'
        self.denials: dict[str, set[str]] = collections.defaultdict(set)   # operations, by client ID

    def work(self) -> None:
        while not self.stopping.wait(0.2):
            try:
                with self.workload.cluster.connect(self.node, 2, DENIED) as connection:
                    while not self.stopping.wait(0.4):
                        connection.client_id = self.client_id
                        self.send_requests(connection, self.random.choice(PARTITIONS))
            except (OSError, api.Refused):
                continue

    def send_requests(self, connection: api.Connection, partition: int) -> None:
        try:
            connection.fetch(INPUT, partition, 0, max_bytes=1, max_wait_ms=0)
            self.record(connection, 'Fetch', 0)
        except kafka.Refused as error:
            self.record(connection, 'Fetch', error.code)
        connection.send_produce(INPUT, partition, kafka.record_batch([b'-1'], timestamp_ms=now_ms()))
        self.record(connection, 'Produce', connection.produce_answer()[1])

    def record(self, connection: api.Connection, operation: str, error: int) -> None:
        """docs/security/authorization.md, "How ACLs apply"."""
        if error == TOPIC_AUTHORIZATION_FAILED:
            self.denials[connection.client_id].add(operation)
        elif not error:
            self.fail('denied user served', f'{operation} succeeded on {self.workload.cluster.name}')


class DeniedClients:
    """The client ID changes with each phase of the test, which identifies the phase's denials in the audit log."""

    def __init__(self, workload: Workload) -> None:
        self.cluster, self.failures = workload.cluster, workload.history.failures
        self.tasks = [DeniedClient(workload, node) for node in NODES]
        self.phases = (f'phase-{number}' for number in itertools.count())

    def begin_phase(self) -> str:
        client_id = next(self.phases)
        for task in self.tasks:
            task.client_id = client_id
        return client_id

    def verify_audited(self, client_id: str, nodes: set[int]) -> None:
        """docs/security/audit.md: a node records each first denial, and queues records while its disk is full. Only a crash loses any."""
        def are_audited() -> bool:
            for log in self.cluster.audit_logs.values():
                log.read()
            return all((client_id, operation) in self.cluster.audit_logs[task.node].denials
                       for task in self.tasks if task.node in nodes for operation in set(task.denials[client_id]))
        require(f'the denials of {client_id} in the audit log of {self.cluster.name}', are_audited, self.failures)

    def verify_denied(self) -> None:
        client_id = self.begin_phase()
        require(f'denials from every broker of {self.cluster.name}',
                lambda: all(task.denials[client_id] == {*OPERATIONS} for task in self.tasks), self.failures)
        self.verify_audited(client_id, {*NODES})


def task_context(cluster: SecuredCluster, seed: int, history_: History) -> Workload:
    """The part of a Workload that a Task needs, for a cluster that has no load of its own."""
    return types.SimpleNamespace(cluster=cluster, seed=seed, history=history_, settings=Librdkafka(cluster.librdkafka_security()).settings)


def plain_producers(workload: Workload, duration_s: float, overrides: Settings) -> list[history.Writer]:
    settings = {**workload.settings, 'request.timeout.ms': 1500, **overrides}
    interval_s = max(PRODUCE_INTERVAL_S, duration_s / RECORDS_PER_PRODUCER)
    return [history.Writer(workload.cluster.servers(), topic, partition, interval_s, settings)
            for topic in (INPUT, EVENTS) for partition in PARTITIONS]

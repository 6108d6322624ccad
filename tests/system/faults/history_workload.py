"""Paced clients that record their operations and reads in a history, for history_checker.py."""
import collections
import functools
import itertools
import random
import threading
import time
from collections.abc import Callable

from support import api, inventory, rdkafka
from history_checker import History, OffsetRead, Operation, Outcome, Record, Violation
from history_clients import TOPIC, ClientError, Java, Librdkafka
from support.sites import StretchedCluster
from support.three_nodes import NODES

PARTITIONS = 6
OFFSET_PARTITIONS = (0, 1, 2)
PRODUCERS_PER_LIBRARY, COMMITTERS_PER_LIBRARY = 4, 2
RECOVERY_TIMEOUT_S = 90
EPOCH_WRAP_COMMITS = 15_000   # with aborts and crashes, more commits may exhaust the 16-bit epoch
ENDINGS = {'commit': 64, 'abort': 30, 'crash': 3, 'crash during commit': 3}   # weights

now = time.monotonic


def wait_until(condition: Callable[[], object]) -> bool:
    deadline = now() + RECOVERY_TIMEOUT_S
    while not condition():
        if now() > deadline:
            return False
        time.sleep(0.1)
    return True


class Task(threading.Thread):
    def __init__(self, name: str, workload: 'Workload') -> None:
        super().__init__(name=name, daemon=True)
        self.workload, self.history, self.servers = workload, workload.history, workload.cluster.servers()
        self.random = random.Random(f'{workload.seed} {name}')
        self.stopping = threading.Event()
        self.commits = 0
        self.errors: collections.Counter[str] = collections.Counter()   # those that the client recovered from

    def work(self) -> None:
        raise NotImplementedError

    def run(self) -> None:
        try:
            self.work()
        except Exception as error:
            self.fail('client failed', repr(error))

    def fail(self, kind: str, details: str) -> None:
        self.history.failures.append(Violation(kind, f'{self.name}: {details}', now()))


class Producer(Task):
    """Spends most of its time in an open transaction. A cut therefore often delays an EndTxn, and a late one finds a transaction."""

    def __init__(self, name: str, workload: 'Workload', library: Java | Librdkafka) -> None:
        super().__init__(name, workload)
        self.library = library

    def work(self) -> None:
        self.create_client()
        for number in itertools.count(1):
            if self.stopping.wait(self.random.uniform(0, 0.1)):
                break
            transaction = Operation(self.name, number, now())
            self.history.operations.append(transaction)
            if not self.run_transaction(transaction):
                self.client.close()
                self.create_client()
            transaction.completed_at = now()
        self.client.close()

    def create_client(self) -> None:
        """InitProducerId completes the transaction of the previous client."""
        self.client = self.library.producer(self.servers, self.name)
        self.client.init()

    def write(self, transaction: Operation) -> None:
        partitions = self.random.sample(range(PARTITIONS), self.random.randint(1, 3))
        first = len(transaction.records)
        records = {f'{self.name}/{transaction.number}/{first + index}': partition for index, partition in enumerate(partitions)}
        transaction.records = transaction.records | records   # a new dictionary, because the checker may be reading the old one
        self.client.write(records)

    def run_transaction(self, transaction: Operation) -> bool:
        """Returns whether the client is still usable."""
        ending, = self.random.choices(list(ENDINGS), list(ENDINGS.values()))
        transaction.outcome = Outcome.ABORTED
        try:
            self.client.begin()
            self.write(transaction)
            if self.random.random() < 0.4:
                time.sleep(self.random.uniform(0, 0.6))
                self.write(transaction)
            if self.random.random() < 0.6:
                transaction.offset_partition = self.random.choice(OFFSET_PARTITIONS)
                self.client.send_offset(transaction.offset_partition, transaction.number)
            time.sleep(self.random.uniform(0.2, 1))
            return self.end(transaction, ending)
        except ClientError as error:
            return self.recover(transaction, error)

    def end(self, transaction: Operation, ending: str) -> bool:
        if ending == 'commit':
            transaction.outcome = Outcome.UNKNOWN
            self.client.commit()
            transaction.outcome = Outcome.COMMITTED
            self.commits += 1
        elif ending == 'abort':
            self.client.abort()
        elif ending == 'crash during commit':
            transaction.outcome = Outcome.UNKNOWN
            self.client.start_commit(self.random.randint(1, 3))
        return ending in ('commit', 'abort')

    def recover(self, transaction: Operation, error: ClientError) -> bool:
        """No fatal error is expected: each transactional ID has one client at a time, and no transaction reaches its timeout."""
        try:
            self.client.abort()
        except ClientError as fatal:
            self.fail('fatal client error', f'transaction {transaction.number}: {error}; then {fatal}')
            return False
        transaction.outcome = Outcome.ABORTED
        self.errors[str(error)] += 1
        return True


class Committer(Task):
    def __init__(self, name: str, workload: 'Workload', library: Java | Librdkafka) -> None:
        super().__init__(name, workload)
        self.library = library

    def work(self) -> None:
        client = self.library.committer(self.servers, self.name)
        for number in itertools.count(1):
            if self.stopping.wait(self.random.uniform(0.2, 0.8)):
                break
            commit = Operation(self.name, number, now(), offset_partition=OFFSET_PARTITIONS[0])
            self.history.operations.append(commit)
            try:
                client.commit_offset(commit.offset_partition, number)
            except ClientError as error:
                self.errors[f'commit_offset: {error}'] += 1
                continue
            commit.completed_at, commit.outcome = now(), Outcome.COMMITTED
            self.commits += 1
        client.close()


class Consumer(Task):
    """Reads during the faults, because the final log does not show what a broker served only briefly."""

    def work(self) -> None:
        settings = {**self.workload.settings, 'group.id': self.name, 'enable.auto.commit': 'false', 'isolation.level': 'read_committed',
                    'auto.offset.reset': 'earliest'}
        consumer = rdkafka.Consumer(self.servers, TOPIC, settings, assignment=dict.fromkeys(range(PARTITIONS), 0))
        while not self.stopping.is_set():
            result = consumer.poll(200)
            if isinstance(result, str):
                self.errors[f'poll: {result}'] += 1
            elif result:
                partition, offset, value = result
                self.history.consumed.append(Record(partition, offset, value.decode()))
        consumer.close()


class OffsetReader(Task):
    """Polls one broker for the offsets of the groups that it claims to coordinate. The next commit would hide a rewound offset."""

    def __init__(self, name: str, workload: 'Workload', node: int) -> None:
        super().__init__(name, workload)
        self.node, self.address = node, (workload.cluster.ports[node], workload.cluster.hosts[node])

    def work(self) -> None:
        while not self.stopping.wait(0.2):
            try:
                with self.workload.cluster.connect(self.node, timeout_s=2) as connection:
                    while not self.stopping.wait(0.25):
                        self.read(connection)
            except OSError:
                continue

    def read(self, connection: api.Connection) -> None:
        names = [writer.name for writer in self.workload.writers]
        found = connection.ask('find_coordinator', 4, api.PASSING, key_type=0, coordinator_keys=names)['coordinators']
        groups = [{'group_id': entry['key'], 'topics': [{'name': TOPIC, 'partition_indexes': list(OFFSET_PARTITIONS)}]}
                  for entry in found if not entry['error_code'] and (entry['port'], entry['host']) == self.address]
        if not groups:
            return
        started_at = now()
        response = connection.ask('offset_fetch', 8, {*api.PASSING, 'UNSTABLE_OFFSET_COMMIT'}, groups=groups, require_stable=True)
        completed_at = now()
        self.history.offset_reads.extend([
            OffsetRead(group['group_id'], entry['partition_index'], entry['committed_offset'], started_at, completed_at)
            for group in response['groups'] if not group['error_code']
            for topic in group['topics'] for entry in topic['partitions'] if not entry['error_code']])


class Workload:
    """The first library must be librdkafka. The consumer uses its settings."""

    def __init__(self, cluster: StretchedCluster, libraries: list[Java | Librdkafka], seed: int) -> None:
        self.cluster, self.seed, self.history, self.settings = cluster, seed, History(), libraries[0].settings
        cluster.create_topic(TOPIC, PARTITIONS)
        self.producers = [Producer(f'{library.name}-producer-{index}', self, library)
                          for library in libraries for index in range(PRODUCERS_PER_LIBRARY)]
        self.writers = [*self.producers, *(Committer(f'{library.name}-committer-{index}', self, library)
                                           for library in libraries for index in range(COMMITTERS_PER_LIBRARY))]
        self.readers = [Consumer('consumer', self), *(OffsetReader(f'offset-reader-{node}', self, node) for node in NODES)]

    def __enter__(self) -> 'Workload':
        for task in self.writers + self.readers:
            task.start()
        return self

    def __exit__(self, *_: object) -> None:
        for task in self.writers + self.readers:
            task.stopping.set()
        for reader in self.readers:
            reader.join(RECOVERY_TIMEOUT_S)

    def fail(self, kind: str, details: str) -> None:
        self.history.failures.append(Violation(kind, details, now()))

    def wait_for_commits(self) -> None:
        """Until every client has committed again."""
        before = {writer: writer.commits for writer in self.writers}

        def stalled() -> list[str]:
            return [writer.name for writer, commits in before.items() if writer.commits == commits and writer.is_alive()]
        if not wait_until(lambda: not stalled()):
            self.fail('no progress', f'no commit within {RECOVERY_TIMEOUT_S} s on a healthy network: {", ".join(stalled())}')

    def finish(self) -> list[Record]:
        """Stops the writers and waits for the readers. Returns the committed records."""
        for writer in self.writers:
            writer.stopping.set()
        if not wait_until(lambda: not any(writer.is_alive() for writer in self.writers)):
            self.fail('no progress', f'blocked: {", ".join(writer.name for writer in self.writers if writer.is_alive())}')
        self.cluster.wait_for_all()
        stopped_at = now()
        log = [record for partition in range(PARTITIONS) for record in self.read_partition(partition)]

        def have_readers_finished() -> bool:
            read = {(read.group, read.partition) for read in self.history.offset_reads[-1000:] if read.started_at > stopped_at}
            return len(read) == len(self.writers) * len(OFFSET_PARTITIONS) and len(self.history.consumed) >= len(log)
        if not wait_until(have_readers_finished):
            self.fail('no progress', f'the final records or offsets were not readable within {RECOVERY_TIMEOUT_S} s')
        return log

    def read_partition(self, partition: int, topic: str = TOPIC) -> list[Record]:
        def read() -> inventory.Partition:
            leader = self.cluster.leaders(topic)[partition]
            with self.cluster.connect(leader) as connection:
                return inventory.read_partition(connection, topic, partition)
        deadline = now() + RECOVERY_TIMEOUT_S
        while (log := api.patiently(read)).stable < log.end and now() < deadline:
            time.sleep(1)
        if log.stable < log.end:
            self.fail('hanging transaction', f'partition {partition} has last stable offset {log.stable} and high watermark {log.end}')
        return [Record(partition, record.offset, record.value.decode()) for record in log.committed()]

    def verify_protocol_2(self) -> None:
        """A client falls back to protocol 1 silently. Protocol 2 increments the producer epoch with every transaction."""
        def epoch(name: str) -> int:
            with api.Connection(self.cluster.ports[NODES[0]], self.cluster.hosts[NODES[0]]) as connection:
                found = connection.ask('find_coordinator', 4, key_type=1, coordinator_keys=[name])['coordinators'][0]
            with api.Connection(found['port'], found['host']) as connection:
                return connection.ask('describe_transactions', 0, transactional_ids=[name])['transaction_states'][0]['producer_epoch']
        for producer in self.producers:
            if producer.library.protocol == 2 and producer.commits < EPOCH_WRAP_COMMITS \
                    and api.patiently(functools.partial(epoch, producer.name)) < producer.commits:
                self.fail('wrong protocol', f'{producer.name} did not use transaction protocol 2')

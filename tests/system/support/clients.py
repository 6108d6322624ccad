"""Clients that work in transactions and in groups while nodes come and go, and what must be true of their work in the end."""
import random
import threading
import time

from support import api, group, inventory, rdkafka
from support.three_nodes import NODES


class Worker(threading.Thread):
    """Works until it is told to stop; check() tells what went wrong."""

    def __init__(self):
        super().__init__(daemon=True)
        self.stopping = threading.Event()
        self.done = 0   # a count of what it achieved
        self.failure = None

    def work(self):
        raise NotImplementedError

    def run(self):
        try:
            self.work()
        except (AssertionError, OSError, ValueError, rdkafka.TransactionFailed) as failure:   # told by finish(), in the thread that cares
            self.failure = failure

    def finish(self, timeout_s=90):
        self.stopping.set()
        self.join(timeout_s)
        if self.failure:
            raise AssertionError(f'{self}: {self.failure}') from self.failure
        if self.is_alive():
            raise AssertionError(f'{self}: it does not end within {timeout_s} s; {self.done} done')


class TransactionalWriter(Worker):
    """Each transaction writes its number to every partition; some are aborted on purpose. The number of one that had to be aborted is
    written again by the next, so readers of committed records are given 0, 1, 2, … in each partition."""

    def __init__(self, cluster, topic, partitions, seed, settings=()):
        super().__init__()
        self.cluster, self.topic, self.partitions, self.pick = cluster, topic, partitions, random.Random(seed)
        self.settings = {'transactional.id': f'writer of {topic}', 'transaction.timeout.ms': 60_000, 'log_level': 2, 'linger.ms': 0,
                         **dict(settings)}
        self.aborted = []   # why transactions had to be aborted, in words

    def work(self):
        producer = self.new_producer()
        while not self.stopping.is_set():
            producer.begin()
            is_wanted = self.pick.random() < 0.8
            for partition in range(self.partitions):
                producer.produce(partition, 0, b'%d' % self.done if is_wanted else b'aborted')
            try:
                if is_wanted:
                    producer.commit()
                    self.done += 1
                else:
                    producer = self.abort(producer)
            except rdkafka.TransactionFailed as failure:
                if failure.is_fatal:
                    raise
                self.aborted.append(str(failure))
                producer = self.abort(producer)
        producer.close()

    def new_producer(self):
        producer = rdkafka.TransactionalProducer(self.cluster.servers(), self.topic, self.settings, lambda *_: None)
        producer.init()
        return producer

    def abort(self, producer):
        """Returns who goes on. librdkafka 2.0 can't where its coordinator changed before it was told of any partition: the new one
        knows the transaction before only, which was committed, and refuses, as Kafka does."""
        try:
            producer.abort()
            return producer
        except rdkafka.TransactionFailed as failure:
            if not failure.is_fatal or 'invalid state' not in str(failure):
                raise
            self.aborted.append(str(failure))
            producer.close()
            return self.new_producer()

    def check(self):
        self.finish()
        for partition in range(self.partitions):
            leader = self.cluster.leaders(self.topic, NODES)[partition]
            with api.Connection(self.cluster.ports[leader], self.cluster.hosts[leader]) as client:
                found = [int(record.value) for record in inventory.read_partition(client, self.topic, partition).committed()]
            if found != list(range(self.done)):
                at = next((at for at, number in enumerate(found) if number != at), len(found))
                raise AssertionError(f'{self.topic}-{partition}: {self.done} transactions were committed, and {len(found)} are there; '
                                     f'the first difference is at {at}: {found[at:at + 3]}')

    def __str__(self):
        return f'transactions of {self.topic}'


class GroupConsumer(Worker):
    """A member that reads the numbers 0, 1, 2, … of each partition, and notes them in the ledger that its group shares."""

    def __init__(self, cluster, name, topic, ledger, settings=()):
        super().__init__()
        self.cluster, self.name, self.topic, self.ledger = cluster, name, topic, ledger
        self.settings = {'group.id': name, 'auto.offset.reset': 'earliest', 'auto.commit.interval.ms': 200, 'session.timeout.ms': 6000,
                         'heartbeat.interval.ms': 500, 'log_level': 2, 'fetch.wait.max.ms': 100, **dict(settings)}
        self.errors = []

    def work(self):
        consumer = rdkafka.Consumer(self.cluster.servers(), self.topic, self.settings)
        while not self.stopping.is_set():
            found = consumer.poll(100)
            if isinstance(found, str):
                self.errors.append(found)
            elif found:
                partition, offset, value = found
                self.ledger.was_read(partition, offset, int(value))
                self.done += 1
        consumer.close()

    def __str__(self):
        return f'a member of {self.name}'


class Group:
    def __init__(self, cluster, name, topic, partitions, members=2, settings=()):
        self.ledger = group.Ledger(partitions)
        self.members = [GroupConsumer(cluster, name, topic, self.ledger, settings) for _ in range(members)]
        for member in self.members:
            member.start()

    def check(self, ends):
        """`ends` are the partitions' last offsets: the group gets there."""
        deadline = time.monotonic() + 180
        while self.ledger.read != ends and time.monotonic() < deadline and not any(member.failure for member in self.members):
            time.sleep(0.05)
        for member in self.members:
            member.finish()
        if self.ledger.read != ends:
            raise AssertionError(f'group {self.members[0].name} has read up to {self.ledger.read}; the partitions end at {ends}')

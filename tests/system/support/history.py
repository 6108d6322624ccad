"""What a client saw of one partition, and whether the log that is read back says the same."""
import threading
import time

from support import group, kafka, rdkafka, three_nodes

DURABLE = {'acks': 'all', 'enable.idempotence': 'true', 'log_level': '2'}   # what goes wrong is told by the records' fate


BESIDE = 1 << 40   # the number of records that nobody counts, and what they hold
BESIDE_VALUE = b'beside'


class Writer(threading.Thread):
    """An idempotent producer that writes the numbers 0, 1, 2 … into a partition, one every `every_s`, and notes when each was
    acknowledged. `settings` are librdkafka's. Every `every_s` * 50 a record goes to each partition of `others`, too: a client that
    writes to one partition only may know one node only, and looks for another one at its leisure when that dies."""

    def __init__(self, servers, topic, partition=0, every_s=0.002, settings=(), others=()):
        super().__init__(daemon=True)
        self.topic, self.partition, self.every_s = topic, partition, every_s
        self.producer = rdkafka.Producer(servers, topic, {**DURABLE, **dict(settings)}, self.delivered)
        self.others = [other for other in others if other != partition]
        self.sent = 0
        self.acknowledged = []   # (when, number, offset), in the order in which they came; appended to by this thread only
        self.errors = []         # (when, number, words)
        self.stopping = threading.Event()
        self.is_complete = False

    def delivered(self, number, error, offset):
        now = time.monotonic()
        if number == BESIDE:
            return
        if error:
            self.errors.append((now, number, error))
        else:
            self.acknowledged.append((now, number, offset))

    def run(self):
        due = time.monotonic()
        while not self.stopping.is_set():
            if self.producer.produce(self.partition, self.sent, b'%012d' % self.sent):
                self.sent += 1
            if self.sent % 50 == 1:
                for other in self.others:
                    self.producer.produce(other, BESIDE, BESIDE_VALUE)
            due += self.every_s
            while (left := due - time.monotonic()) > 0:
                self.producer.poll(max(1, int(left * 1000)))
            self.producer.poll(0)
        self.is_complete = self.producer.flush(60_000)
        self.producer.close()

    def finish(self):
        """Ends it when all that was sent is acknowledged."""
        self.stopping.set()
        self.join(90)
        if self.errors:
            raise AssertionError(f'{self}: {len(self.errors)} records failed, the first: {self.errors[0]}')
        if not self.is_complete:
            raise AssertionError(f'{self}: {self.sent - len(self.acknowledged)} of {self.sent} records are not acknowledged after 60 s')

    def wait_for_more(self, seconds, timeout_s=90):
        """Until acknowledgements have come for so long without a stop of half a second."""
        deadline = time.monotonic() + timeout_s
        steady_since = time.monotonic()
        while time.monotonic() - steady_since < seconds:
            now = time.monotonic()
            if not self.acknowledged or now - self.acknowledged[-1][0] > min(0.5, seconds):
                steady_since = now
            if now > deadline:
                raise AssertionError(f'{self}: no steady acknowledgements within {timeout_s} s; {len(self.acknowledged)} of {self.sent}')
            time.sleep(0.005)

    def longest_gap_s(self, since=0.0):
        """The longest time between two acknowledgements after `since`, and when it began."""
        times = [when for when, _, _ in self.acknowledged]
        gaps = [(later - earlier, earlier) for earlier, later in zip(times, times[1:]) if later > since]
        return max(gaps, default=(0.0, since))

    def check(self, records):
        """`records` are (offset, value) as read back from the first to the last: each number once, in order, where its
        acknowledgement said."""
        found = []
        for offset, value in records:
            if value == BESIDE_VALUE:
                continue
            if int(value) != len(found):
                raise AssertionError(f'{self}: offset {offset} holds {int(value)}, expected {len(found)}: '
                                     f'{"twice" if int(value) < len(found) else "something is lost"}')
            found.append(offset)
        for _, number, offset in self.acknowledged:
            if number >= len(found):
                raise AssertionError(f'{self}: {number} was acknowledged, but only {len(found)} are there')
            if offset >= 0 and found[number] != offset:
                raise AssertionError(f'{self}: {number} was acknowledged at offset {offset}, but is at {found[number]}')

    def __str__(self):
        return f'{self.topic}-{self.partition}'


def read_back(cluster, topic, partition, nodes):
    """All records of a partition, from its leader; from the next one if that changes meanwhile."""
    def question(client):
        leader = client.metadata([topic])[1][topic][1][partition][1]
        if leader not in nodes:
            return None
        with cluster.client(leader) as there:
            return list(there.read(topic, partition, 0, there.list_offset(topic, partition)))
    return cluster.ask(question, nodes)


class Reader(threading.Thread):
    """Follows a partition from leader to leader and keeps what it was shown."""

    def __init__(self, cluster, topic, partition):
        super().__init__(daemon=True)
        self.cluster, self.topic, self.partition = cluster, topic, partition
        self.seen = []   # (offset, value), without a gap
        self.failure = None
        self.stopping = threading.Event()

    def run(self):
        try:
            while not self.stopping.is_set():
                try:
                    self.follow()
                except (OSError, kafka.Refused):
                    time.sleep(0.01)
        except Exception as failure:   # told by check(), in the thread that cares
            self.failure = failure

    def follow(self):
        for node in three_nodes.NODES:
            with self.cluster.client(node, timeout_s=1) as client:
                leader = client.metadata([self.topic])[1][self.topic][1].get(self.partition, (0, -1))[1]
            if leader in three_nodes.NODES:
                break
        else:
            raise ConnectionAbortedError('nobody leads it now')
        with self.cluster.client(leader, timeout_s=1) as client:
            while not self.stopping.is_set():
                at = self.seen[-1][0] + 1 if self.seen else 0
                for offset, value in kafka.read_batches(client.fetch(self.topic, self.partition, at, max_wait_ms=100)[1]):
                    if offset > at:
                        raise AssertionError(f'{self.topic}-{self.partition}: a reader was shown {offset} after {at - 1}')
                    if offset == at:
                        self.seen.append((offset, value))
                        at += 1

    def check(self, records):
        """What it saw is what everybody sees."""
        self.stopping.set()
        self.join(30)
        if self.failure:
            raise AssertionError(str(self.failure)) from self.failure
        if self.seen != records[:len(self.seen)]:
            at = next(i for i, (seen, kept) in enumerate(zip(self.seen, records + [None] * len(self.seen))) if seen != kept)
            raise AssertionError(f'{self.topic}-{self.partition}: a reader was shown {self.seen[at]}, which is not there now')


class Committer(threading.Thread):
    """Commits one offset after the other for a group, each until somebody says that it is kept."""

    def __init__(self, cluster, group, topic, partition=0):
        super().__init__(daemon=True)
        self.cluster, self.group, self.topic, self.partition = cluster, group, topic, partition
        self.sent = self.acknowledged = 0
        self.failure = None
        self.stopping = threading.Event()

    def run(self):
        try:
            while not self.stopping.is_set():
                for node in three_nodes.NODES:
                    try:
                        with self.cluster.client(node, timeout_s=1) as client:
                            self.commit(client)
                    except (OSError, kafka.Refused):
                        time.sleep(0.01)
        except Exception as failure:   # told by check(), in the thread that cares
            self.failure = failure

    def commit(self, client):
        while not self.stopping.is_set():
            self.sent += 1
            client.commit_offset(self.group, self.topic, self.partition, self.sent)
            self.acknowledged = self.sent
            time.sleep(0.01)

    def check(self):
        """On each node: the last one that was acknowledged, or one that was sent after it."""
        self.stopping.set()
        self.join(30)
        if self.failure:
            raise AssertionError(str(self.failure)) from self.failure
        for node in three_nodes.NODES:
            kept = self.cluster.ask(lambda client: group.committed_offsets(client, self.group, self.topic, [self.partition]), [node])
            if not self.acknowledged <= kept[self.partition] <= self.sent:
                raise AssertionError(f'group {self.group}: node {node} has {kept[self.partition]}; {self.acknowledged} was '
                                     f'acknowledged, {self.sent} sent')

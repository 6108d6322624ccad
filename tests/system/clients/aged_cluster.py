"""Three nodes whose logs look months old, and a model of each topic.

    with AgedCluster(seed, FULL) as cluster:
        cluster.age()
        expected = list(cluster.topics['compacted'].model.records(read_committed=True))

The cluster starts as an import of the Kafka fixture `three`. A second cluster is the source of its link. After age(), no
cleaner has work, so the logs no longer change. Each topic has one partition:

    compacted          several passes over plain, idempotent and transactional producers, then records that are not compacted
    uncompacted        the same writes, with aborted records and a log start offset inside a batch
    empty-tail         only empty batches before the high watermark
    open-transaction   only empty batches before the last stable offset
    tiered             compacted, then tiered, with a log start offset inside a remote batch
    tiered-empty-tail  only empty remote batches before the high watermark
    mirrored           copied from the link's source after compaction
    restored           from the backup of `compacted`
    latest.state       compacted by Kafka, and imported
"""
import concurrent.futures
import contextlib
import copy
import functools
import json
import random
import struct
import subprocess
from collections.abc import Callable, Iterable, Sequence
from typing import NamedTuple, Self

import aged_history
import aged_import
from support import inventory, kafka, links, three_nodes, tiered
from aged_history import COMPACTED, COUNTER, SMALL_SEGMENTS, STABLE
from aged_topic import DAY_MS, Producer, Topic, describe_producers
from support.broker import Broker
from support.imported_site import Imported
from support.migration import KafkaCluster
from support.three_nodes import NODES
from support.waiting import wait_for


class Size(NamedTuple):
    rounds: int
    random_batches: int   # per round and topic
    restarts_nodes: bool


SMALL, FULL = Size(2, 6, False), Size(5, 30, True)
TIMERS = ('log.cleaner.backoff.ms=50', 'log.retention.check.interval.ms=50', 'log.initial.task.delay.ms=0',
          'producer.id.expiration.check.interval.ms=100', 'offsets.retention.check.interval.ms=100',
          'log.flush.offset.checkpoint.interval.ms=100', f'transaction.max.timeout.ms={DAY_MS}')
SETTINGS = (*links.SETTINGS, *tiered.SETTINGS, *TIMERS, 'jackdaw.log.remote.backup=none', 'group.initial.rebalance.delay.ms=100',
            'jackdaw.remote.storage.snapshot.interval.ms=200')
EMPTY_TAILS = 'empty-tail', 'open-transaction', 'tiered-empty-tail'
FIXTURE_PRODUCER_IDS = 7000   # Kafka has issued 4000 IDs, and each broker requests a block ahead


def in_parallel(tasks: Iterable[Callable[[], object]]) -> None:
    """The tasks mostly wait for the brokers' timers."""
    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        for future in [pool.submit(task) for task in tasks]:
            future.result()


class Nodes(Imported, three_nodes.Cluster):
    def expire_producers(self, topics: Sequence[str]) -> None:
        """Expires the state of all producers without an open transaction, and waits for it on the leaders of these topics."""
        def set_expiration(milliseconds: int) -> None:
            name = 'producer.id.expiration.ms'
            self.request('incremental_alter_configs', 1, resources=[{'resource_type': inventory.BROKER, 'resource_name': '', 'configs': [
                {'name': name, 'config_operation': 0, 'value': str(milliseconds)}]}])
            for node in self.ports:
                with self.connect(node) as connection:
                    wait_for(lambda: inventory.settings(connection, inventory.BROKER, '').get(name), str(milliseconds))
        set_expiration(1)
        wait_for(lambda: [topic for topic in topics if describe_producers(self, topic)], [])
        set_expiration(DAY_MS)

    def commit_expired_offsets(self, commits: Sequence[tuple[str, str, int]]) -> None:
        """Takes groups, topics and offsets. Only old versions of OffsetCommit can set a retention below one minute."""
        for group, topic, offset in commits:
            self.request('offset_commit', 4, group_id=group, retention_time_ms=1,
                         topics=[{'name': topic, 'partitions': [{'partition_index': 0, 'committed_offset': offset}]}])
        for group, topic, _ in commits:
            wait_for(lambda group=group, topic=topic: self.committed(group, topic), None)


class AgedCluster(contextlib.ExitStack):
    """`commands` has a prefix for the command line of each of brokers()."""

    def __init__(self, seed: int, size: Size, commands: Sequence[Sequence[str]] = ()) -> None:
        super().__init__()
        self.seed, self.size, self.commands, self.random = seed, size, commands, random.Random(seed)
        self.topics: dict[str, Topic] = {}
        self.expired_producer_ids: set[int] = set()   # that the leader of `compacted` had, and then no longer listed
        self.copied_batches: tuple[list[inventory.Batch], list[inventory.Batch]] = ([], [])   # of a leader, and of a new follower
        self.open_producer: Producer | None = None

    def __enter__(self) -> Self:
        try:
            self.start()
        except BaseException:
            self.close()
            raise
        return self

    def start(self) -> None:
        self.fixture = self.enter_context(KafkaCluster('three', SETTINGS))
        store = self.fixture.folder / 'store'
        store.mkdir()
        for node in self.fixture.nodes:
            node.arguments += ['--override', f'jackdaw.remote.storage.url=file://{store}']
            node.environment = dict(tiered.ENVIRONMENT)
        self.nodes, self.source = Nodes(self.fixture), links.ThreeNodes(TIMERS, shape='combined')
        self.push(self.source)
        self.topics[aged_import.TOPIC] = Topic(self.nodes, aged_import.TOPIC, self.seed, aged_import.append_cleaned_segments(self.fixture))
        self.fixture.convert()
        for broker, command in zip(self.brokers(), self.commands, strict=False):
            broker.command = command
        in_parallel([self.fixture.start, self.source.__enter__])
        self.create_link()

    def create_link(self) -> None:
        """A mirror keeps only the state of producer IDs that its own cluster has not issued, and its first link reserves the next IDs."""
        self.nodes.link_to(self.source, '--topics', 'none-yet')
        with self.source.client(1) as client:
            while self.source.ask(lambda _: client.init_producer_id())[0] < FIXTURE_PRODUCER_IDS:
                for _ in range(500):
                    client.send(kafka.INIT_PRODUCER_ID, 0, struct.pack('>hi', -1, 60_000))
                for _ in range(500):
                    client.receive()

    def brokers(self) -> list[Broker]:
        return [*self.fixture.nodes, *self.source.each_process()]

    def create(self, name: str, replication_factor: int = len(NODES), **configs: object) -> Topic:
        topic = self.topics[name] = Topic(self.nodes, name, self.seed)
        topic.create(topic.random.sample(NODES, replication_factor), **SMALL_SEGMENTS, **configs)
        return topic

    def age(self) -> None:
        compacted, uncompacted = self.create('compacted', **COMPACTED), self.create('uncompacted')
        to_tier = self.create('tiered', 2, min_insync_replicas=1, **COMPACTED)
        self.source_topic = Topic(self.source, 'mirrored', self.seed)
        self.source_topic.create(NODES, **SMALL_SEGMENTS, **COMPACTED)
        for number in range(self.size.rounds - 1):
            # One round is enough for `uncompacted`. It keeps every record, and kafka-go commits an offset for each.
            topics = [compacted, to_tier, self.source_topic] + [uncompacted] * (number == 0)
            in_parallel(functools.partial(self.age_one_round, topic) for topic in topics)
            if self.size.restarts_nodes:
                self.restart_a_node()
            if number == 0:   # after the restart, which could load the expired producers from a snapshot
                self.expired_producer_ids = {producer.id for producer in describe_producers(self.nodes, compacted.name)}
                self.nodes.expire_producers([compacted.name, uncompacted.name, to_tier.name])
        in_parallel([self.finish_and_restore, self.finish_and_tier, self.finish_and_mirror, self.finish_uncompacted,
                     self.add_open_transaction, lambda: self.add_empty_tail('empty-tail'),
                     lambda: self.add_empty_tail('tiered-empty-tail').move_to_remote_storage(),
                     lambda: self.nodes.commit_expired_offsets([('expired', compacted.name, 1)])])
        self.topics = dict(sorted(self.topics.items()))
        for topic in self.topics.values():
            wait_for(topic.differences, {})

    def age_one_round(self, topic: Topic) -> None:
        aged_history.write_round(topic, self.size.random_batches)
        if topic.name != 'uncompacted':
            topic.compact_and_remove_tombstones(COUNTER)
        topic.change_leader()

    def restart_a_node(self) -> None:
        for node in self.fixture.nodes:   # start() would hide a crash
            assert node.process.poll() is None, f'node {node.id} exited with status {node.process.returncode}:\n{node.output()[-3000:]}'
        node = self.random.choice(self.fixture.nodes)
        if self.random.random() < 0.5:
            node.kill()
        else:
            assert node.stop() == 0, f'node {node.id} did not shut down gracefully:\n{node.output()[-3000:]}'
        self.fixture.start()
        self.nodes.wait_for_all()

    def finish_compaction(self, topic: Topic) -> None:
        """The last round keeps its tombstones."""
        topic.configure(delete_retention_ms=DAY_MS)
        aged_history.write_round(topic, self.size.random_batches)
        aged_history.write_superseded_run(topic)
        topic.write([(COUNTER, b'last')])
        topic.compact()
        topic.configure(**STABLE)

    def write_head(self, topic: Topic) -> None:
        aged_history.write_transactions(topic, self.size.random_batches)

    def finish_and_restore(self) -> None:
        """The backup starts after the last pass. An earlier one would keep the records that compaction has removed."""
        def restore(*options: str) -> subprocess.CompletedProcess[str]:
            return self.nodes.run('-o', 'json', 'topic', 'restore', topic.name, '--at', links.now_ms(), '--as', 'restored', *options,
                                  check=bool(options))

        def restorable_end() -> object:
            if (preview := restore()).returncode:
                return preview.stderr
            plan = json.loads(preview.stdout)
            return plan['losses'] or plan['partitions'][0]['end']
        topic = self.topics['compacted']
        self.finish_compaction(topic)
        self.write_head(topic)
        topic.configure(jackdaw_remote_backup='all')
        wait_for(restorable_end, topic.model.end)
        restore('--execute')
        self.topics['restored'] = Topic(self.nodes, 'restored', self.seed, copy.deepcopy(topic.model))

    def finish_uncompacted(self) -> None:
        topic = self.topics['uncompacted']
        topic.configure(**STABLE)
        self.write_head(topic)
        aged_history.start_inside_a_batch(topic)

    def finish_and_tier(self) -> None:
        topic = self.topics['tiered']
        self.finish_compaction(topic)
        partition = topic.partition()
        [new_replica] = set(NODES) - set(partition['replica_nodes'])
        topic.reassign([*sorted(partition['replica_nodes'], key=lambda node: node != partition['leader_id']), new_replica])
        self.copied_batches = topic.stored_batches(), topic.stored_batches(new_replica)
        topic.move_to_remote_storage()
        self.write_head(topic)
        aged_history.start_inside_a_batch(topic)

    def finish_and_mirror(self) -> None:
        topic = self.source_topic
        self.finish_compaction(topic)
        self.nodes.link('alter', '--topics', topic.name)
        wait_for(lambda: self.nodes.state(topic.name), 'mirroring')
        self.write_head(topic)
        wait_for(lambda: self.nodes.offset(topic.name), topic.model.end)
        self.topics[topic.name] = Topic(self.nodes, topic.name, self.seed, topic.model)

    def add_empty_tail(self, name: str) -> Topic:
        topic = self.create(name)
        aged_history.write_empty_tail(topic)
        return topic

    def add_open_transaction(self) -> None:
        topic = self.add_empty_tail('open-transaction')
        self.open_producer = topic.producer(topic.name)
        topic.write([aged_history.permanent_entry(topic)], self.open_producer)

    def write_after_empty_tails(self) -> None:
        for topic in (self.topics[name] for name in EMPTY_TAILS):
            if topic.name == 'open-transaction':
                topic.end_transaction(self.open_producer, is_committed=True)
            else:
                topic.write([aged_history.permanent_entry(topic)])

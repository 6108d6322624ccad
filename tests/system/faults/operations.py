"""What users and operators do with a cluster. Each operation is a method; what its arguments may be stands as their defaults, and one of
these is drawn. One that makes no sense at the moment does nothing, so that any of them can be left out of a run."""
from __future__ import annotations

import contextlib
import inspect
import itertools
import random
import shutil
import time
from typing import Any, ClassVar

from support import api, inventory, kafka
import promised
from world import DIRECTORIES, Difference, NotYet, World

TOPICS, PARTITIONS, GROUPS, APPLICATIONS = ('a', 'b', 'c'), (0, 1, 2), ('g', 'h'), ('x', 'y')
SEGMENTS = {'segment.ms': '100'}
TOPIC_SETTINGS = ({}, {}, SEGMENTS, {**SEGMENTS, 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01'},
                  {**SEGMENTS, 'retention.ms': '1500'})
TRANSACTION_MS = 600_000
REPLICAS = tuple(order for size in (1, 2, 3) for order in itertools.permutations((1, 2, 3), size))


class Operations(World):
    """Numbers behind the names say how often each is drawn."""
    WEIGHTS: ClassVar = {'create_topic': 10, 'delete_topic': 3, 'make_topics_again': 5, 'add_partitions': 3, 'write': 30, 'write_again': 4,
               'delete_records': 6, 'write_in_transaction': 10, 'end_transaction': 9, 'commit': 9, 'forget_offsets': 3, 'delete_group': 2,
               'set_of_topic': 4, 'set_of_broker': 2, 'set_quota': 2, 'move_log': 5, 'restart': 9, 'kill_while_writing': 4,
               'swap_directories': 2, 'change_policy': 3, 'start_without_directory': 3}
    WEIGHTS_OF_THREE: ClassVar = {'reassign': 9, 'elect_leaders': 4, 'leave_one_down': 4, 'bring_it_back': 6}

    def __init__(self, nodes: Any) -> None:
        super().__init__(nodes)
        self.numbers = itertools.count()
        self.producers: dict[str | None, tuple[int, int]] = {}
        self.sequences: dict[tuple[int, int, bytes, int], int] = {}
        self.last_batches: dict[tuple[bytes, int], bytes] = {}
        self.transactions: dict[str, dict[str, Any]] = {}   # the open ones

    # ---- topics

    def create_topic(self, name: Any = TOPICS, partitions: Any = (1, 2, 4), settings: Any = TOPIC_SETTINGS) -> None:
        if name in self.topics:
            return
        rows = [{'name': name, 'num_partitions': partitions, 'replication_factor': -1,
                 'configs': [{'name': key, 'value': value} for key, value in settings.items()]}]
        found = self.ask('create_topics', 7, timeout_ms=10_000, topics=rows)['topics'][0]
        topic = self.topics[name] = promised.Topic(name, found['topic_id'], {}, [promised.Log() for _ in range(partitions)])
        for key, value in settings.items():
            topic.set(key, value)
        self.meet_partitions(topic, 0)

    def meet_partitions(self, topic: promised.Topic, first: int) -> None:
        for partition in range(first, len(topic.logs)):
            self.until(lambda partition=partition: self.compare_log(topic, partition))
        for row in self.ask('metadata', 12, topics=[{'name': topic.name}])['topics'][0]['partitions']:
            topic.logs[row['partition_index']].replicas = row['replica_nodes']

    def delete_topic(self, name: Any = TOPICS) -> None:
        if name not in self.topics:
            return
        self.end_transactions()
        self.ask('delete_topics', 5, timeout_ms=10_000, topic_names=[name])
        del self.topics[name]
        promised.forget_topic(self.groups, name)

    def make_topics_again(self, names: Any = (('a', 'b'), ('c', 'a'), ('b', 'c', 'a')), partitions: Any = (1, 3)) -> None:
        for name in names:
            self.delete_topic(name)
        for name in reversed(names):
            self.create_topic(name, partitions, {})

    def add_partitions(self, name: Any = TOPICS, count: Any = (1, 2)) -> None:
        topic = self.topics.get(name)
        if not topic or len(topic.logs) > 4:
            return
        first = len(topic.logs)
        self.ask('create_partitions', 2, timeout_ms=10_000, topics=[{'name': name, 'count': first + count, 'assignments': None}])
        topic.logs += [promised.Log() for _ in range(count)]
        promised.start_partitions(self.groups, name, range(first, first + count))
        self.meet_partitions(topic, first)

    # ---- records

    def writable(self, name: str, partition: int) -> tuple[promised.Topic, int] | None:
        """The topic, and one of its partitions that has enough replicas running."""
        topic = self.topics.get(name)
        if not topic:
            return None
        partition %= len(topic.logs)
        there = set(topic.logs[partition].replicas) - self.down
        return (topic, partition) if len(there) >= min(2, len(topic.logs[partition].replicas)) else None

    def producer(self, application: str | None) -> tuple[int, int]:
        if application not in self.producers:
            values = {'transactional_id': application, 'transaction_timeout_ms': TRANSACTION_MS}
            found = (self.ask_coordinator(application, 1, 'init_producer_id', 4, **values) if application
                     else self.ask('init_producer_id', 4, **values))
            self.producers[application] = found['producer_id'], found['producer_epoch']
        return self.producers[application]

    def batch(self, topic: promised.Topic, partition: int, count: int, application: str | None = None) -> tuple[bytes, bytes, list[bytes]]:
        """Of the next numbers; the key and the values, too."""
        values = [b'%s-%d %d' % (topic.name.encode(), partition, next(self.numbers)) for _ in range(count)]
        key, producer = b'key %d' % (next(self.numbers) % 3), self.producer(application)
        place = *producer, topic.id, partition
        sequence = self.sequences.get(place, 0)
        self.sequences[place] = sequence + count
        now = int(time.time() * 1000)
        return kafka.record_batch(values, *producer, sequence, now, kafka.TRANSACTIONAL if application else 0, key), key, values

    def produce_values(self, topic: promised.Topic, partition: int, records: bytes, application: str | None = None) -> dict[str, Any]:
        return {'transactional_id': application, 'acks': -1, 'timeout_ms': 10_000,
                'topic_data': [{'name': topic.name, 'partition_data': [{'index': partition, 'records': records}]}]}

    def append(self, topic: promised.Topic, partition: int, count: int, application: str | None = None, version: int = 9) -> int:
        """The first offset. Sending it again does no harm, since the producer is idempotent."""
        log = topic.logs[partition]
        records, key, values = self.batch(topic, partition, count, application)
        found = self.ask_leader(topic, partition, 'produce', version, **self.produce_values(topic, partition, records, application))
        at = found['responses'][0]['partition_responses'][0]['base_offset']
        if log.unanswered:   # records that were sent before may lie between
            self.until(lambda: promised.take_over_what_a_kill_decided(log, inventory.read_partition(
                self.leader(topic, partition), topic.name, partition)) if at != log.end else None)
            log.unanswered.clear()
        if at != log.end:
            raise Difference(f'{topic.name}-{partition}: records were acknowledged at offset {at}, though the log ends at {log.end}')
        log.append(at, key, values)
        if not application:
            self.last_batches[topic.id, partition] = records
        return at

    def write(self, name: Any = TOPICS, partition: Any = PARTITIONS, count: Any = (1, 3, 40), times: Any = (1, 1, 5)) -> None:
        if place := self.writable(name, partition):
            for _ in range(times):
                self.append(*place, count)

    def write_again(self, name: Any = TOPICS, partition: Any = PARTITIONS) -> None:
        """As a client does whose answer was lost."""
        place = self.writable(name, partition)
        if place and (records := self.last_batches.get((place[0].id, place[1]))):
            self.ask_leader(*place, 'produce', 9, ('DUPLICATE_SEQUENCE_NUMBER',), **self.produce_values(*place, records))
            self.until(lambda: self.compare_log(*place))

    def delete_records(self, name: Any = TOPICS, partition: Any = PARTITIONS, percent: Any = (30, 65, 100)) -> None:
        place = self.writable(name, partition)
        if not place or place[0].is_compacted:
            return
        self.until(lambda: self.compare_log(*place))
        log = place[0].logs[place[1]]
        before = log.start + (log.end - log.start) * percent // 100
        rows = [{'name': name, 'partitions': [{'partition_index': place[1], 'offset': before}]}]
        allowed = ('OFFSET_OUT_OF_RANGE',) if place[0].expires else ()
        found = self.ask_leader(*place, 'delete_records', 2, allowed, timeout_ms=10_000, topics=rows)
        log.start = max(log.start, found['topics'][0]['partitions'][0]['low_watermark'])

    # ---- transactions

    def write_in_transaction(self, application: Any = APPLICATIONS, names: Any = (('a',), ('a', 'b'), ('b', 'c')),
                             partition: Any = PARTITIONS, count: Any = (1, 4), has_offsets: Any = (False, True),
                             is_version_2: Any = (False, True)) -> None:
        """Begins one if none is open. `is_version_2`: the brokers add its partitions themselves (KIP-890)."""
        places = [place for name in names if (place := self.writable(name, partition))]
        if not places:
            return
        producer_id, epoch = self.producer(application)
        own = {'transactional_id': application, 'producer_id': producer_id, 'producer_epoch': epoch}
        open_one = self.transactions.setdefault(application, {'is_version_2': is_version_2, 'places': [], 'offsets': {}, 'own': own})
        is_version_2 = open_one['is_version_2']
        for topic, index in places:
            if not is_version_2:
                claim = {f'v3_and_below_{key}': value for key, value in own.items()}
                self.ask_coordinator(application, 1, 'add_partitions_to_txn', 3, **claim,
                                     v3_and_below_topics=[{'name': topic.name, 'partitions': [index]}])
            at = self.append(topic, index, count, application, 12 if is_version_2 else 9)
            topic.logs[index].open.setdefault(application, at)
            open_one['places'].append((topic, index, range(at, at + count)))
        if has_offsets and not any(other['offsets'] for name, other in self.transactions.items() if name != application):
            self.commit_in_transaction(application, open_one, places[0])

    def commit_in_transaction(self, application: str, open_one: dict[str, Any], place: tuple[promised.Topic, int]) -> None:
        (topic, partition), own, group = place, open_one['own'], GROUPS[0]
        if not open_one['is_version_2']:
            self.ask_coordinator(application, 1, 'add_offsets_to_txn', 3, group_id=group, **own)
        offset = topic.logs[partition].end
        row = {'partition_index': partition, 'committed_offset': offset, 'committed_metadata': application}
        rows = [{'name': topic.name, 'partitions': [row]}]
        self.ask_coordinator(group, 0, 'txn_offset_commit', 5 if open_one['is_version_2'] else 3, group_id=group, topics=rows, **own)
        open_one['offsets'][topic.name, partition] = offset, application
        self.groups.setdefault(group, {})

    def end_transaction(self, application: Any = APPLICATIONS, is_committed: Any = (True, True, False)) -> None:
        open_one = self.transactions.pop(application, None)
        if not open_one:
            return
        version = 5 if open_one['is_version_2'] else 3
        found = self.ask_coordinator(application, 1, 'end_txn', version, committed=is_committed, **open_one['own'])
        if open_one['is_version_2']:
            self.producers[application] = found['producer_id'], found['producer_epoch']
        for topic, partition in dict.fromkeys((id(topic), partition) for topic, partition, _ in open_one['places']):
            log = next(each for each, _, _ in open_one['places'] if id(each) == topic).logs[partition]
            del log.open[application]
            log.end += 1   # its marker
        for topic, partition, offsets in open_one['places']:
            if not is_committed:
                topic.logs[partition].aborted |= set(offsets)
        if is_committed:
            self.groups.get(GROUPS[0], {}).update(open_one['offsets'])
        for topic, partition, _ in open_one['places']:
            self.until(lambda topic=topic, partition=partition: self.compare_log(topic, partition))
        self.until(self.compare_groups)

    def end_transactions(self) -> None:
        for application in list(self.transactions):
            self.end_transaction(application, True)

    # ---- groups

    def commit(self, group: Any = GROUPS, name: Any = TOPICS, partition: Any = PARTITIONS, percent: Any = (0, 50, 100),
               metadata: Any = ('', 'a note')) -> None:
        if not (topic := self.topics.get(name)):
            return
        self.end_transactions()
        partition %= len(topic.logs)
        offset = topic.logs[partition].end * percent // 100
        rows = [{'name': name, 'partitions': [{'partition_index': partition, 'committed_offset': offset, 'committed_metadata': metadata}]}]
        self.ask_coordinator(group, 0, 'offset_commit', 8, group_id=group, topics=rows)
        self.groups.setdefault(group, {})[name, partition] = offset, metadata

    def forget_offsets(self, group: Any = GROUPS, name: Any = TOPICS) -> None:
        if keys := [key for key in self.groups.get(group, {}) if key[0] == name]:
            self.end_transactions()
            rows = [{'name': name, 'partitions': [{'partition_index': partition} for _, partition in keys]}]
            self.ask_coordinator(group, 0, 'offset_delete', 0, group_id=group, topics=rows)
            for key in keys:
                del self.groups[group][key]

    def delete_group(self, group: Any = GROUPS) -> None:
        if self.groups.get(group):
            self.end_transactions()
            self.ask_coordinator(group, 0, 'delete_groups', 2, groups_names=[group])
            del self.groups[group]

    # ---- settings

    def set(self, kind: int, name: str, key: str, value: str | None) -> None:
        change = {'name': key, 'config_operation': int(value is None), 'value': value}
        self.ask('incremental_alter_configs', 1, node=int(name) if kind == inventory.BROKER and name else None,
                 resources=[{'resource_type': kind, 'resource_name': name, 'configs': [change]}])

    def set_of_topic(self, name: Any = TOPICS, key: Any = ('segment.ms', 'max.message.bytes', 'retention.ms'),
                     value: Any = ('2000000', None)) -> None:
        if topic := self.topics.get(name):
            self.set(inventory.TOPIC, name, key, value)
            topic.set(key, value)

    def change_policy(self, name: Any = TOPICS, policy: Any = ('compact', 'delete')) -> None:
        self.set_of_topic(name, 'cleanup.policy', policy)

    def set_of_broker(self, name: Any = ('', '1'), value: Any = ('2000000', '3000000', None)) -> None:
        if name and int(name) in self.down:
            return
        self.set(inventory.BROKER, name, 'message.max.bytes', value)
        self.settings[inventory.BROKER, name] = {'message.max.bytes': value} if value else {}

    def set_quota(self, user: Any = ('ada', None), value: Any = (1e9, 2e9, None)) -> None:
        self.ask('alter_client_quotas', 1, entries=[{'entity': [{'entity_type': 'user', 'entity_name': user}], 'ops': [
            {'key': 'producer_byte_rate', 'value': value or 0, 'remove': value is None}]}])
        self.quotas[f'user={user}'] = {'producer_byte_rate': value} if value else {}

    # ---- places

    def move_log(self, name: Any = TOPICS, partition: Any = PARTITIONS, node: Any = (1, 2, 3)) -> None:
        """To the other data directory of a node."""
        topic, node = self.topics.get(name), (node - 1) % len(self.brokers) + 1
        if not topic or node in self.down:
            return
        partition %= len(topic.logs)

        def places() -> dict[str, list[bool]]:
            """For each directory whether what it has of the log is a copy that is being made."""
            rows = self.client(node).ask('describe_log_dirs', 2, topics=[{'topic': name, 'partitions': [partition]}])['results']
            return {row['log_dir']: [found['is_future_key'] for each in row['topics'] for found in each['partitions']] for row in rows}
        now = self.until(places)
        if sorted(now.values()) != [[], [False]]:
            return
        to = next(path for path, found in now.items() if not found)
        self.ask('alter_replica_log_dirs', 2, node=node, dirs=[{'path': to, 'topics': [{'name': name, 'partitions': [partition]}]}])
        self.until(lambda: self.same(f'where {name}-{partition} is', places(), {path: [False] if path == to else [] for path in now}))
        self.until(lambda: self.compare_log(topic, partition))

    def reassign(self, name: Any = TOPICS, partition: Any = PARTITIONS, replicas: Any = REPLICAS) -> None:
        topic = self.topics.get(name)
        if not topic or self.down:
            return
        partition %= len(topic.logs)
        self.ask('alter_partition_reassignments', 0, timeout_ms=10_000, topics=[
            {'name': name, 'partitions': [{'partition_index': partition, 'replicas': list(replicas)}]}])

        def is_done() -> None:
            rows = self.client().ask('metadata', 12, topics=[{'name': name}])['topics'][0]['partitions']
            row = next(row for row in rows if row['partition_index'] == partition)
            self.same(f'replicas of {name}-{partition}, and those in sync', (row['replica_nodes'], sorted(row['isr_nodes'])),
                      (list(replicas), sorted(replicas)))
        self.until(is_done)
        topic.logs[partition].replicas = list(replicas)

    def elect_leaders(self, name: Any = TOPICS) -> None:
        if (topic := self.topics.get(name)) and not self.down:
            self.ask('elect_leaders', 2, ('ELECTION_NOT_NEEDED',), election_type=0, timeout_ms=10_000,
                     topic_partitions=[{'topic': name, 'partitions': list(range(len(topic.logs)))}])

    # ---- starts and stops

    def restart(self, which: Any = ('one', 'all', 'all'), is_killed: Any = (False, False, True)) -> None:
        if not self.down:
            nodes = list(self.brokers) if which == 'all' else [next(self.numbers) % len(self.brokers) + 1]
            self.stop(nodes, is_killed)
            self.start(nodes)
            self.compare_all()

    def swap_directories(self) -> None:
        """An operator gives log.dirs in another order."""
        if not self.down:
            self.stop(list(self.brokers), False)
            for broker in self.brokers.values():
                broker.arguments = ['log.dirs=b,a' if word == 'log.dirs=a,b' else 'log.dirs=a,b' if word == 'log.dirs=b,a' else word
                                    for word in broker.arguments]
            self.start(list(self.brokers))
            self.compare_all()

    def start_without_directory(self, node: Any = (1, 2, 3), name: Any = DIRECTORIES) -> None:
        """A disk isn't mounted at one start, and is at the next. Whether the node runs without it is its own affair."""
        if self.down:
            return
        self.end_transactions()
        node = (node - 1) % len(self.brokers) + 1
        self.stop([node], False)
        broker = self.brokers[node]
        place, away = broker.folder / name, broker.folder / f'{name}-away'
        place.rename(away)
        broker.launch()

        def has_ended_or_serves() -> None:
            if broker.process.poll() is None:
                with api.Connection(broker.port, timeout_s=20) as client:
                    self.same(f'node {node} among the brokers', node in client.metadata()[0], True)
        self.until(has_ended_or_serves)
        with contextlib.suppress(OSError, ValueError), api.Connection(broker.port, timeout_s=5) as client:
            if len(self.brokers) == 1 and not client.metadata(None)[1]:   # the node began anew, and applications go on writing
                for topic in self.topics.values():
                    client.create_topic(topic.name, len(topic.logs))
                    for partition in range(len(topic.logs)):
                        client.produce(topic.name, partition, [b'to another cluster'])
        for topic in self.topics:
            self.write(topic, 0, 3, 1)
        if broker.process.poll() is None:
            broker.stop()
        shutil.rmtree(place, ignore_errors=True)
        away.rename(place)
        self.start([node])
        self.compare_all()

    def kill_while_writing(self, name: Any = TOPICS, partition: Any = PARTITIONS, count: Any = (1, 30), after_ms: Any = (0, 1, 10)) -> None:
        place = self.writable(name, partition)
        if not place or self.down:
            return
        records, _, values = self.batch(*place, count)
        self.until(lambda: self.leader(*place)).send_request('produce', 9, **self.produce_values(*place, records))
        time.sleep(after_ms / 1000)   # the node may have done all, a part or nothing by then
        self.stop(list(self.brokers), True)
        place[0].logs[place[1]].unanswered.append(values)
        self.start(list(self.brokers))
        self.ask_leader(*place, 'produce', 9, ('DUPLICATE_SEQUENCE_NUMBER',), **self.produce_values(*place, records))
        self.compare_all()

    def leave_one_down(self, node: Any = (1, 2, 3), is_killed: Any = (False, True)) -> None:
        if not self.down:
            self.end_transactions()
            self.stop([node], is_killed)
            self.until(lambda: self.same('running nodes', set(self.client().metadata()[0]), set(self.running())))

    def bring_it_back(self) -> None:
        if self.down:
            self.start(list(self.down))
            self.compare_all()


def draw(seed: int, count: int, nodes: int) -> list[tuple[str, dict[str, Any]]]:
    """Names of operations with their arguments."""
    pick = random.Random(seed)
    weights = Operations.WEIGHTS | (Operations.WEIGHTS_OF_THREE if nodes > 1 else {})
    names = pick.choices(list(weights), list(weights.values()), k=count)
    choices = {name: list(inspect.signature(getattr(Operations, name)).parameters.values())[1:] for name in weights}
    return [(name, {each.name: pick.choice(each.default) for each in choices[name]}) for name in names]


__all__ = ['Difference', 'NotYet', 'Operations', 'draw']

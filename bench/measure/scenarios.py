"""What is measured. A scenario takes one server through one round and returns its figures."""
import argparse
import concurrent.futures
import dataclasses
import os
import time
from typing import Callable

import encryption
import loads
from servers import Server

PARTITIONS = 6
MANY_PARTITIONS = 100
HISTORY_RECORDS = 2_000_000   # of 1 KiB
HISTORY_SECONDS = 8           # of writing: until the reader has come to the newest batches
PLAIN = {'num.partitions': PARTITIONS}
SYNCED = {**PLAIN, 'log.flush.interval.messages': 1}
TLS = {**PLAIN, 'tls': True}


@dataclasses.dataclass
class Figure:
    unit: str
    best: str                 # 'low' or 'high'
    target: float = None      # of Jackdaw's value to Kafka's: at most, or at least, by `best`
    of_floor: float = None    # of Jackdaw's value to the floor's: what is aimed at
    worst: bool = False       # compare the worst of all rounds, not the rounds


@dataclasses.dataclass
class Scenario:
    """`measure(server, round, options)`; `settings` by server name, `fresh` for one that has to start each round."""
    about: str
    measure: Callable
    figures: dict
    settings: dict = dataclasses.field(default_factory=lambda: {'kafka': PLAIN, 'jackdaw': PLAIN, 'floor': PLAIN})
    fresh: bool = False


def with_cpu(server, work):
    """(what work() returns, seconds of the server's CPU that it took). Dirty pages of before are not its affair."""
    os.sync()
    before = server.cpu_s()
    outcome = work()
    return outcome, server.cpu_s() - before


def produce(name, codec='none', acks=1):
    def measure(server, turn, options):
        topic = f'{name}-{turn}'   # another scenario's server may be the same one
        with_topic(server, topic)
        rate, cpu_s = with_cpu(server, lambda: loads.produce(server, topic, options.records, acks, codec))
        return {'cpu': cpu_s / options.records * 1e6, 'rate': rate}
    return measure


def with_topic(server, topic, count=PARTITIONS):
    """Created, and all its partitions led: a client that meets none yet waits for its next look, which isn't the load's."""
    if server.name == 'floor':
        return
    with server.client() as client:
        client.create_topic(topic, count)
        while True:
            error, partitions = client.metadata([topic])[1][topic]
            if not error and len(partitions) == count and all(leader >= 0 for _, leader in partitions.values()):
                return


def consume(server, turn, options):
    topic = 'consume'
    if turn == 0:
        with_topic(server, topic)
        loads.produce(server, topic, options.records)
    rate, cpu_s = with_cpu(server, lambda: loads.consume(server, topic, options.records, PARTITIONS))
    return {'cpu': cpu_s / options.records * 1e6, 'rate': rate}


def tls(server, turn, options):
    """Small records by the million, records of 1 KiB by the gigabyte, each written and read back."""
    figures = {}
    for size, unit in ((100, options.records), (1024, 1_000_000_000 // 1024)):
        topic = f'tls-{size}-{turn}'
        with_topic(server, topic)
        written, cpu_s = with_cpu(server, lambda: loads.produce(server, topic, unit, size=size, tls=True))
        figures[f'produce-{size}'] = cpu_s * (1e6 / unit if size == 100 else 1)
        read, cpu_s = with_cpu(server, lambda: loads.consume(server, topic, unit, PARTITIONS, tls=True))
        figures[f'consume-{size}'] = cpu_s * (1e6 / unit if size == 100 else 1)
        figures.update({f'written-{size}': written, f'read-{size}': read})
    return figures


def handshakes(server, turn, options):
    made, cpu_s = with_cpu(server, lambda: encryption.handshakes(server.tls_port, int(options.seconds)))
    return {'rate': made / int(options.seconds), 'cpu': cpu_s / made * 1e6}


def single(server, turn, options):
    topic = f'single-{turn}'
    with_topic(server, topic)
    said, cpu_s = with_cpu(server, lambda: loads.requests(
        server, topic, partitions=PARTITIONS, connections=16, in_flight=1, acks=1, seconds=options.seconds))
    return {'rate': said['requests_per_s'], 'cpu': cpu_s / said['requests'] * 1e6, 'p99': said['p99_ms']}


def latency(server, turn, options):
    topic = f'latency-{turn}'
    with_topic(server, topic)
    said, cpu_s = with_cpu(server, lambda: loads.requests(
        server, topic, partitions=PARTITIONS, rate=2000, acks=-1, seconds=options.seconds))
    return {'p50': said['p50_ms'], 'p99': said['p99_ms'], 'cpu': cpu_s / said['seconds'] * 100}


def written_and_read(server: Server, topic: str, seconds: float) -> dict[str, float]:
    """Times are from when a record was due at its producer until the consumer has it. Each partition has a producer."""
    said, cpu_s = with_cpu(server, lambda: loads.requests(
        server, topic, '--read', partitions=PARTITIONS, connections=PARTITIONS, rate=2000, acks=-1, seconds=seconds))
    return {'p50': said['p50_ms'], 'p99': said['p99_ms'], 'cpu': cpu_s / said['seconds'] * 100}


def end_to_end(server: Server, turn: int, options: argparse.Namespace) -> dict[str, float]:
    topic = f'end-to-end-{turn}'
    with_topic(server, topic)
    return written_and_read(server, topic, options.seconds)


def history(server: Server, turn: int, options: argparse.Namespace) -> dict[str, float]:
    if turn == 0:
        with_topic(server, 'history')
        loads.produce(server, 'history', HISTORY_RECORDS, size=1024)
    topic = f'beside-history-{turn}'
    with_topic(server, topic)
    server.drop_from_page_cache('history')
    with concurrent.futures.ThreadPoolExecutor() as pool:
        reading = pool.submit(loads.consume, server, 'history', HISTORY_RECORDS, PARTITIONS)
        said = loads.requests(server, topic, partitions=PARTITIONS, connections=PARTITIONS, rate=2000, acks=-1, seconds=HISTORY_SECONDS)
        return {'p99': said['p99_ms'], 'longest': said['max_ms'], 'rate': reading.result()}


def in_flight(server, turn, options):
    topic = f'in-flight-{turn}'
    with_topic(server, topic)
    one = loads.requests(server, topic, partitions=PARTITIONS, in_flight=5, acks=-1, records=1, seconds=options.seconds)
    many = loads.requests(server, topic, partitions=PARTITIONS, in_flight=5, acks=-1, records=100, seconds=options.seconds)
    return {'requests': one['requests_per_s'], 'p50': one['p50_ms'], 'p99': one['p99_ms'], 'rate': many['records_per_s']}


def commits(server, turn, options):
    topic = f'commits-{turn}'   # the groups, too, are called by it
    with_topic(server, topic)
    said, cpu_s = with_cpu(server, lambda: loads.requests(
        server, topic, '--commits', partitions=PARTITIONS, connections=32, in_flight=1, seconds=options.seconds))
    return {'rate': said['requests_per_s'], 'cpu': cpu_s / said['requests'] * 1e6, 'p50': said['p50_ms'], 'p99': said['p99_ms']}


def transactions(server, turn, options):
    topic = f'transactions-{turn}'   # transactional ids, too, are called by it
    with_topic(server, topic)
    one = loads.transactions(server, topic, partitions=PARTITIONS, producers=1, seconds=options.seconds)
    said, cpu_s = with_cpu(server, lambda: loads.transactions(
        server, topic, partitions=PARTITIONS, producers=16, seconds=options.seconds))
    return {'rate': said['transactions_per_s'], 'cpu': cpu_s / said['transactions'] * 1e6, 'p50': said['p50_ms'],
            'p99': said['p99_ms'], 'alone': one['transactions_per_s']}


def rebalance(protocol, name='rebalance'):
    def measure(server, turn, options):
        topic = f'{name}-{protocol}-{turn}'   # the group, too, is called by it
        with_topic(server, topic, MANY_PARTITIONS)
        said = loads.rebalance(server, topic, partitions=MANY_PARTITIONS, members=MANY_PARTITIONS // 2, rate=2000,
                               every=options.restart_every, first_pause=turn * MANY_PARTITIONS, protocol=protocol)
        if said['delivered'] < 0.99 * said['produced']:
            raise SystemExit(f'side-by-side: {server.name} delivered {said["delivered"]} of {said["produced"]} records')
        return {'longest': said['longest_s'], 'median': said['median_s']}
    return measure


def share(each, records, rate):
    def measure(server, turn, options):
        topic = f'share-{"each" if each else "batch"}-{turn}'   # the group, too, is called by it
        with_topic(server, topic)
        loads.produce(server, topic, records)
        said, cpu_s = with_cpu(server, lambda: loads.share(server, topic, records, each=each))
        with_topic(server, f'{topic}-paced')
        paced = loads.share(server, f'{topic}-paced', rate * 10, rate=rate, each=each)
        return {'rate': said['records_per_s'], 'cpu': cpu_s / said['records'] * 1e6, 'p50': paced['p50_ms'], 'p99': paced['p99_ms']}
    return measure


def memory(server, turn, options):
    time.sleep(1)   # let the JVM settle
    before = server.rss_mib()
    with_topic(server, 'memory')
    loads.produce(server, 'memory', options.memory_records)
    return {'idle': before, 'after': server.rss_mib()}


def startup(server, turn, options):
    return {'time': server.startup_ms}


def idle(server, turn, options):
    with_topic(server, 'idle')
    loads.produce(server, 'idle', 1000)
    time.sleep(options.idle_seconds / 4)
    before, began = server.cpu_s(), time.monotonic()
    time.sleep(options.idle_seconds)
    return {'cpu': (server.cpu_s() - before) / (time.monotonic() - began) * 100}


def produced(target, of_floor):
    return {'cpu': Figure('s CPU / million records', 'low', target, of_floor), 'rate': Figure('records/s', 'high')}


def stops(target):
    return {'longest': Figure('s, of all partitions', 'low', target, worst=True), 'median': Figure('s, of all partitions', 'low', target)}


SHARED = {'rate': Figure('records/s', 'high'), 'cpu': Figure('us CPU / record', 'low'),
          'p50': Figure('ms from produce to delivery', 'low'), 'p99': Figure('ms from produce to delivery', 'low')}
BOTH = {'kafka': PLAIN, 'jackdaw': PLAIN}
SCENARIOS = {
    'produce': Scenario('100-byte records, 6 partitions, acks=1', produce('produce'), produced(0.25, 1.2)),
    'produce-lz4': Scenario('the same, lz4', produce('produce-lz4', 'lz4'), produced(0.65, 1.2)),
    'consume': Scenario('the same records read back', consume, {
        'cpu': Figure('s CPU / million records', 'low', 0.5), 'rate': Figure('records/s', 'high', 1.4)}, BOTH),
    'tls': Scenario('records of 100 bytes and of 1 KiB over TLS 1.3, written and read back', tls, {
        'produce-100': Figure('s CPU / million records', 'low', 1 / 3), 'consume-100': Figure('s CPU / million records', 'low', 1 / 3),
        'produce-1024': Figure('s CPU / GB', 'low', 1 / 3), 'consume-1024': Figure('s CPU / GB', 'low', 1 / 3),
        'written-100': Figure('records/s', 'high'), 'read-100': Figure('records/s', 'high'),
        'written-1024': Figure('records/s', 'high'), 'read-1024': Figure('records/s', 'high')}, {'kafka': TLS, 'jackdaw': TLS}),
    'handshakes': Scenario('connections with TLS, one after the other, each with a full handshake', handshakes, {
        'rate': Figure('handshakes/s', 'high'), 'cpu': Figure('us CPU / handshake', 'low', 1 / 3)}, {'kafka': TLS, 'jackdaw': TLS}),
    'single': Scenario('one record per request, 16 connections, acks=1', single, {
        'rate': Figure('requests/s', 'high', 1.5), 'cpu': Figure('us CPU / request', 'low', 0.5), 'p99': Figure('ms', 'low')}),
    'latency': Scenario('2,000 single records a second, acks=all', latency, {
        'p50': Figure('ms', 'low'), 'p99': Figure('ms', 'low', 1 / 3), 'cpu': Figure('% of a core', 'low')}),
    'end-to-end': Scenario('2,000 single records a second, written and read at once', end_to_end, {
        'p50': Figure('ms', 'low', 0.5), 'p99': Figure('ms', 'low'), 'cpu': Figure('% of a core', 'low', 0.2)}, BOTH),
    'history': Scenario('2,000 single records a second, while a consumer reads 2 GB from the disk', history, {
        'p99': Figure('ms', 'low'), 'longest': Figure('ms', 'low'), 'rate': Figure('records/s read', 'high')}, BOTH),
    'synced': Scenario('acks=1, 6 partitions; Jackdaw syncs each record before its acknowledgement, Kafka never does', produce('synced'), {
        'rate': Figure('records/s', 'high', 1.0), 'cpu': Figure('s CPU / million records', 'low')},
        {'kafka': PLAIN, 'jackdaw': SYNCED}),
    'in-flight': Scenario('five in flight on one connection, acks=all, each record synced', in_flight, {
        'requests': Figure('requests/s of 1 record', 'high'), 'p50': Figure('ms', 'low'), 'p99': Figure('ms', 'low'),
        'rate': Figure('records/s, 100 a request', 'high')}, {'kafka': SYNCED, 'jackdaw': SYNCED}),
    'commits': Scenario('32 groups commit one offset at a time; on the disk before the answer in Jackdaw, not so in Kafka', commits, {
        'rate': Figure('commits/s', 'high', 2.0), 'cpu': Figure('us CPU / commit', 'low', 1 / 3),
        'p50': Figure('ms', 'low'), 'p99': Figure('ms', 'low', 0.7)}, BOTH),
    'transactions': Scenario('16 producers commit one record to one partition, again and again; alone: a single producer', transactions, {
        'rate': Figure('transactions/s', 'high', 10.0), 'cpu': Figure('us CPU / transaction', 'low', 0.1),
        'p50': Figure('ms', 'low'), 'p99': Figure('ms', 'low'), 'alone': Figure('transactions/s', 'high', 5.0)}, BOTH),
    'rebalance': Scenario('how long a partition stands still while 50 cooperative members, 100 partitions, restart in turn',
                          rebalance('classic'), stops(1.0), BOTH),
    'rebalance-848': Scenario('the same with the consumer protocol of KIP-848', rebalance('consumer'), stops(0.1), BOTH),
    'rebalance-848-at-once': Scenario('the same, and Kafka assigns at once, too', rebalance('consumer', 'at-once'), stops(0.1),
                                      {'kafka': {**PLAIN, 'group.consumer.assignment.interval.ms': 0}, 'jackdaw': PLAIN}),
    'share': Scenario('a share group of 8 consumers that acknowledge with the next poll; latency at 1,000/s', share(False, 500_000, 1000),
                      SHARED, BOTH),
    'share-each': Scenario('the same, each record acknowledged by itself; latency at 200/s', share(True, 20_000, 200), SHARED, BOTH),
    'memory': Scenario('resident memory, fresh and after 5 million records', memory, {
        'idle': Figure('MiB', 'low'), 'after': Figure('MiB', 'low', 1 / 8)}, BOTH, fresh=True),
    'startup': Scenario('exec to the first metadata answer that names the broker', startup, {
        'time': Figure('ms', 'low', 1 / 30)}, BOTH, fresh=True),
    'idle': Scenario('CPU when nobody asks for anything', idle, {'cpu': Figure('% of a core', 'low', 1 / 5)}, BOTH, fresh=True),
}

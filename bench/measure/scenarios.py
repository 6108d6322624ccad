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
CATCH_UP_PARTITIONS = 16
MANY_PARTITIONS = 100
HISTORY_RECORDS = 2_000_000   # of 1 KiB
HISTORY_SECONDS = 8           # of writing: until the reader has come to the newest batches
PLAIN = {'num.partitions': PARTITIONS}
SYNCED = {**PLAIN, 'log.flush.interval.messages': 1}
TLS = {**PLAIN, 'tls': True}


@dataclasses.dataclass
class Figure:
    label: str
    unit: str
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
    wait_for_leaders(server, topic, count)


def wait_for_leaders(server: Server, topic: str, count: int) -> None:
    with server.client() as client:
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


def catch_up(is_evicted: bool) -> Callable[[Server, int, argparse.Namespace], dict[str, float]]:
    """Unlike in `consume`, Jackdaw verifies the records. It remembers that for minutes, so each round has its own topic."""
    def measure(server: Server, turn: int, options: argparse.Namespace) -> dict[str, float]:
        topic = f'{"evicted" if is_evicted else "restarted"}-{turn}'
        with_topic(server, topic, CATCH_UP_PARTITIONS)
        # The default queue cannot fill a batch for each partition, so every batch would wait for linger.ms.
        loads.produce(server, topic, options.records, settings=['queue.buffering.max.messages=500000'])
        if is_evicted:
            server.drop_from_page_cache(topic)
        else:
            server.restart()
            wait_for_leaders(server, topic, CATCH_UP_PARTITIONS)
        rate, cpu_s = with_cpu(server, lambda: loads.consume(server, topic, options.records, CATCH_UP_PARTITIONS))
        return {'cpu': cpu_s / options.records * 1e6, 'rate': rate}
    return measure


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
            raise SystemExit(f'Consume incomplete: {server.name} delivered {said["delivered"]} of {said["produced"]} records')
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


def throughput_and_cpu(item: str) -> dict[str, Figure]:
    return {'rate': Figure('Throughput', f'{item}s/s'), 'cpu': Figure('Broker CPU', f'us/{item}')}


BULK = {'cpu': Figure('Broker CPU', 's/million records'), 'rate': Figure('Throughput', 'records/s')}
P99 = {'p99': Figure('p99 latency', 'ms')}
PERCENTILES = {'p50': Figure('p50 latency', 'ms'), **P99}
UTILIZATION = {'cpu': Figure('Broker CPU', '% of a core')}
PACED = PERCENTILES | UTILIZATION
STALLS = {'longest': Figure('Longest stall, worst partition', 's', worst=True), 'median': Figure('Longest stall, median partition', 's')}
SHARED = throughput_and_cpu('record') | PERCENTILES
BOTH = {'kafka': PLAIN, 'jackdaw': PLAIN}
SCENARIOS = {
    'produce': Scenario('Produce 100-byte records to 6 partitions, acks=1', produce('produce'), BULK),
    'produce-lz4': Scenario('Produce LZ4-compressed 100-byte records to 6 partitions, acks=1', produce('produce-lz4', 'lz4'), BULK),
    'consume': Scenario('One consumer reads 100-byte records from 6 partitions', consume, BULK, BOTH),
    'consume-evicted': Scenario('Like consume, from 16 partitions that are not in the page cache', catch_up(True), BULK, BOTH),
    'consume-restarted': Scenario('Like consume, from 16 cached partitions after a broker restart', catch_up(False), BULK, BOTH),
    'tls': Scenario('Produce and consume 100-byte and 1 KiB records over TLS 1.3', tls, {
        'produce-100': Figure('Produce CPU, 100 B', 's/million records'), 'consume-100': Figure('Consume CPU, 100 B', 's/million records'),
        'produce-1024': Figure('Produce CPU, 1 KiB', 's/GB'), 'consume-1024': Figure('Consume CPU, 1 KiB', 's/GB'),
        'written-100': Figure('Produce rate, 100 B', 'records/s'), 'read-100': Figure('Consume rate, 100 B', 'records/s'),
        'written-1024': Figure('Produce rate, 1 KiB', 'records/s'), 'read-1024': Figure('Consume rate, 1 KiB', 'records/s')},
        {'kafka': TLS, 'jackdaw': TLS}),
    'handshakes': Scenario('Sequential TLS connections, each with a full handshake', handshakes, throughput_and_cpu('handshake'),
                           {'kafka': TLS, 'jackdaw': TLS}),
    'single': Scenario('One record per request, 16 connections, acks=1', single, throughput_and_cpu('request') | P99),
    'latency': Scenario('Produce latency at 2,000 single-record requests/s, acks=all', latency, PACED),
    'end-to-end': Scenario('Producer-to-consumer latency at 2,000 single-record requests/s', end_to_end, PACED, BOTH),
    'history': Scenario('Produce latency at 2,000 requests/s while a consumer reads 2 GB from disk', history, {
        **P99, 'longest': Figure('Maximum latency', 'ms'), 'rate': Figure('Consumer throughput', 'records/s')}, BOTH),
    'synced': Scenario('Produce with acks=1; Jackdaw fsyncs before each acknowledgement, Kafka does not', produce('synced'), BULK,
                       {'kafka': PLAIN, 'jackdaw': SYNCED}),
    'in-flight': Scenario('Five requests in flight on one connection, acks=all; both brokers fsync each request', in_flight, {
        'requests': Figure('Throughput, 1 record per request', 'requests/s'), **PERCENTILES,
        'rate': Figure('Throughput, 100 records per request', 'records/s')}, {'kafka': SYNCED, 'jackdaw': SYNCED}),
    'commits': Scenario('32 groups commit one offset at a time; Jackdaw fsyncs before responding, Kafka does not', commits,
                        throughput_and_cpu('commit') | PERCENTILES, BOTH),
    'transactions': Scenario('16 producers commit single-record transactions', transactions, {
        **throughput_and_cpu('transaction'), **PERCENTILES, 'alone': Figure('Throughput, one producer', 'transactions/s')}, BOTH),
    'rebalance': Scenario('Rolling restart of 50 consumers on 100 partitions, cooperative classic protocol',
                          rebalance('classic'), STALLS, BOTH),
    'rebalance-848': Scenario('Rolling restart of 50 consumers on 100 partitions, KIP-848 protocol', rebalance('consumer'), STALLS, BOTH),
    'rebalance-848-at-once': Scenario('Like rebalance-848, with group.consumer.assignment.interval.ms=0 for Kafka',
                                      rebalance('consumer', 'at-once'), STALLS,
                                      {'kafka': {**PLAIN, 'group.consumer.assignment.interval.ms': 0}, 'jackdaw': PLAIN}),
    'share': Scenario('8 share consumers acknowledge on the next poll; delivery latency at 1,000 records/s', share(False, 500_000, 1000),
                      SHARED, BOTH),
    'share-each': Scenario('8 share consumers commit each acknowledgement; delivery latency at 200 records/s', share(True, 20_000, 200),
                           SHARED, BOTH),
    'memory': Scenario('Resident memory after startup and after producing (5 million records by default)', memory, {
        'idle': Figure('After startup', 'MiB'), 'after': Figure('After producing', 'MiB')}, BOTH, fresh=True),
    'startup': Scenario('Time from exec to the first Metadata response that lists the broker', startup, {
        'time': Figure('Startup time', 'ms')}, BOTH, fresh=True),
    'idle': Scenario('CPU usage without client requests, shortly after startup', idle, UTILIZATION, BOTH, fresh=True),
}

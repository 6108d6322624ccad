"""The clients: librdkafka's rdkafka_performance, and bench_load for what that can't do."""
import json
import os
import pathlib
import re
import subprocess
import sys

import dependencies
import encryption
import servers


def run(command, statuses=(0,), **environment):
    done = subprocess.run([str(word) for word in command], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False,
                          env={**os.environ, **environment})
    if done.returncode not in statuses:
        sys.exit(f'Load generator failed: {" ".join(str(word) for word in command)}: {done.stdout[-2000:]}{done.stderr[-2000:]}')
    return done.stdout + done.stderr


def listener(server, tls):
    """What rdkafka_performance is told of where to connect."""
    return ['-b', f'127.0.0.1:{server.tls_port if tls else server.port}', *(encryption.CLIENT if tls else [])]


def produce(server, topic, records, acks=1, codec='none', size=100, tls=False, settings=()):
    """Records a second. Each record goes to a random partition, so that all six are busy all the time."""
    said = run([dependencies.rdkafka_performance(), '-P', '-t', topic, *listener(server, tls), '-s', size, '-c', records,
                '-a', acks, '-z', codec, '-q', '-X', 'sticky.partitioning.linger.ms=0',
                *(word for each in settings for word in ('-X', each))],
               statuses=(0, 1))   # the program now and then counts one record too few as produced; deliveries count here
    found = re.search(r'(\d+) delivered .*, (\d+) failed\) in (\d+)ms', said)
    if not found or int(found.group(1)) != records or found.group(2) != '0':
        sys.exit(f'Produce incomplete: {server.name} did not acknowledge all records: {said[-2000:]}')
    return records / (int(found.group(3)) / 1000)


def consume(server, topic, records, partitions, tls=False):
    """Records a second, all partitions from the beginning."""
    chosen = [word for partition in range(partitions) for word in ('-p', partition)]
    said = run([dependencies.rdkafka_performance(), '-C', '-t', topic, *listener(server, tls), *chosen, '-o', 'beginning',
                '-c', records, '-q'])
    found = re.findall(r'(\d+) messages \(\d+ bytes\) consumed in (\d+)ms', said)
    if not found or int(found[-1][0]) < records:
        sys.exit(f'Consume incomplete: {server.name} did not return all records: {said[-2000:]}')
    return int(found[-1][0]) / (int(found[-1][1]) / 1000)


def requests(server, topic, *flags, **options):
    """What bench_load prints."""
    return tell('bench_load', server, topic, flags, options)


def transactions(server, topic, **options):
    """What bench_transactions prints."""
    return tell('bench_transactions', server, topic, (), options)


def rebalance(server, topic, **options):
    """What bench_rebalance prints. JACKDAW_RDKAFKA is a newer librdkafka than the system's: KIP-848 needs 2.12."""
    if not (servers.BIN / 'bench_rebalance').exists():
        sys.exit('Load generator not found: bench_rebalance. Run: ./dev build release benchmarks')
    newer = str(dependencies.kip_848_librdkafka()) if options['protocol'] == 'consumer' else os.environ.get('JACKDAW_RDKAFKA')
    return tell('bench_rebalance', server, topic, (), options, **({'LD_PRELOAD': newer} if newer else {}))


def share(server, topic, records, rate=0, consumers=8, each=False):
    """What ShareLoad prints: only Kafka's own Java client reads in share groups."""
    source = pathlib.Path(__file__).resolve().parent.parent / 'share/ShareLoad.java'
    libraries = dependencies.kafka_jars() / '*'
    said = run([dependencies.java(), '-Xmx1g', '-cp', libraries, source, server.port, topic, consumers, records, rate,
                'each' if each else 'batch'])
    return json.loads(said[said.index('{'):].splitlines()[0])


def tell(program, server, topic, flags, options, **environment):
    words = [word for name, value in options.items() for word in (f'--{name.replace("_", "-")}', value)]
    said = run([servers.BIN / program, '--port', server.port, '--topic', topic, *flags, *words], **environment)
    return json.loads(said.splitlines()[0])   # what a library warns of comes behind it

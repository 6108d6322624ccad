"""Parallel three-node clusters each register a schema, lose a node, restart it, and read back every record. Run by newcomer.

    parallel_clusters.py COUNT DIRECTORY

DIRECTORY keeps the data and the server logs of each cluster that fails.
"""
import json
import pathlib
import shutil
import sys
import threading
import time
import traceback
import urllib.request
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition
from jackdaw_kafka import Cluster

PARTITIONS, RECORDS, TIMEOUT = 3, 300, 120


def registry(cluster, path, body=None):
    request = urllib.request.Request(cluster.schema_registry_url + path, body and json.dumps(body).encode(),
                                     {'Content-Type': 'application/json'})
    with urllib.request.urlopen(request, timeout=TIMEOUT) as response:
        return json.load(response)


def produce(producer, values):
    errors = []
    for index, value in enumerate(values):
        producer.produce('events', value, partition=index % PARTITIONS, on_delivery=lambda error, _: errors.append(error))
    assert producer.flush(TIMEOUT) == 0 and not any(errors), f'unacknowledged records: {[error for error in errors if error][:3]}'


def consume(settings):
    """Reads each partition to its end."""
    consumer = Consumer({**settings, 'group.id': 'reader', 'enable.partition.eof': True, 'enable.auto.commit': False})
    consumer.assign([TopicPartition('events', partition, OFFSET_BEGINNING) for partition in range(PARTITIONS)])
    values, unfinished = [], set(range(PARTITIONS))
    try:
        while unfinished:
            message = consumer.poll(TIMEOUT)
            assert message is not None, f'timeout in partitions {unfinished} after {len(values)} records'
            if message.error():
                assert message.error().name() == '_PARTITION_EOF', message.error()
                unfinished.discard(message.partition())
            else:
                values.append(message.value().decode())
    finally:
        consumer.close()
    return values


def exercise(number, directory, all_started):
    with Cluster(nodes=3, topics={'events': PARTITIONS}, dir=directory) as cluster:
        all_started.wait(TIMEOUT)
        settings = {'bootstrap.servers': cluster.bootstrap_servers, 'log_level': 2}
        subject, victim = f'cluster-{number}', number % 3 + 1
        values = [f'{subject}-{index:04}' for index in range(RECORDS)]
        registry(cluster, f'/subjects/{subject}/versions', {'schema': '"string"'})
        producer = Producer({**settings, 'enable.idempotence': True})
        produce(producer, values[:100])
        cluster.kill(victim)
        produce(producer, values[100:200])
        cluster.start(victim)
        produce(producer, values[200:])
        received = sorted(consume(settings))
        assert received == values, f'read {len(received)} of {RECORDS} records; missing: {sorted(set(values) - set(received))}'
        assert (subjects := registry(cluster, '/subjects')) == [subject], subjects


def passes(number, directory, all_started):
    try:
        exercise(number, directory, all_started)
    except Exception:
        all_started.abort()
        print(f'Cluster {number} failed. Its logs are in {directory}.\n{traceback.format_exc()}', flush=True)
        return False
    shutil.rmtree(directory)
    return True


def main():
    count, directory = int(sys.argv[1]), pathlib.Path(sys.argv[2])
    all_started, started_at = threading.Barrier(count), time.monotonic()
    with ThreadPoolExecutor(count) as pool:
        passed = sum(pool.map(lambda number: passes(number, directory / f'cluster-{number}', all_started), range(count)))
    print(f'{passed} of {count} clusters passed in {time.monotonic() - started_at:.0f} s')
    sys.exit(passed != count)


if __name__ == '__main__':
    main()

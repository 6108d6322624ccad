"""librdkafka applications for the browser tests: client.py MODE SERVERS TOPIC SETTING=VALUE... Each exits at EOF.

strict       prints and commits JSON records; at the first other record it stops processing, but stays in its group
tolerant     prints and commits all records
transaction  produces a record in a transaction, and leaves it open"""
import ctypes
import json
import pathlib
import select
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / 'system'))
from support import rdkafka


def consume(client, parse):
    while not select.select([sys.stdin], [], [], 0)[0]:
        record = client.poll(20)
        if not isinstance(record, tuple):
            continue
        _, offset, value = record
        try:
            parse(value)
        except ValueError:
            print(offset, 'failed', flush=True)
            return
        assert rdkafka.LIBRARY.rd_kafka_commit(ctypes.c_void_p(client.handle), None, 0) == 0
        print(offset, value.decode(), flush=True)


def main(mode, servers, topic, *pairs):
    settings = dict(pair.split('=', 1) for pair in pairs)
    if mode == 'transaction':
        producer = rdkafka.TransactionalProducer(servers, topic, settings, lambda *_: None)
        producer.init()
        producer.begin()
        producer.produce(0, 1, b'pending')
        print(producer.flush(30_000), flush=True)
        sys.stdin.read()
        return
    consumer = rdkafka.Consumer(servers, topic, {'auto.offset.reset': 'earliest', 'enable.auto.commit': 'false', **settings})
    consume(consumer, json.loads if mode == 'strict' else bytes)
    sys.stdin.read()
    consumer.close()


if __name__ == '__main__':
    main(*sys.argv[1:])

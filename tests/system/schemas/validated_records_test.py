#!/usr/bin/env python3
"""Records held against their schemas while the node that leads them is killed and comes back. A producer has several batches in
flight, and goes on to a new schema all the time: each record that fits is there once and in order, and no other is."""
import struct
import sys

from support import rdkafka
from registry_cluster import Cluster
from support.three_nodes import NODES

STEPS, KILLED_AT, BACK_AT = 12, 4, 8
RECORDS = 300   # of a step
CHECKED = ('confluent.value.schema.validation', 'true'), ('jackdaw.schema.validation', 'payload')
IN_FLIGHT = {'enable.idempotence': 'true', 'linger.ms': 1, 'batch.num.messages': 20, 'log_level': 0}


class Writer:
    """Of a topic with one partition."""

    def __init__(self, cluster, topic):
        self.topic, self.good, self.bad, self.errors = topic, [], [], set()
        self.producer = rdkafka.Producer(cluster.servers(), topic, IN_FLIGHT, self.delivered)

    def delivered(self, _, error, __):
        if error:
            self.errors.add(error)

    def write(self, value, fits=True):
        (self.good if fits else self.bad).append(value)
        while not self.producer.produce(0, 0, value):
            self.producer.poll(10)
        self.producer.poll(0)

    def finish(self):
        assert self.producer.flush(90_000), f'{self.topic}: not all is delivered'
        self.producer.close()
        assert not self.errors, f'{self.topic}: {self.errors}'


def read(cluster, topic):
    with cluster.client(cluster.leaders(topic)[0]) as client:
        return [value for _, value in client.read(topic, 0, 0, client.list_offset(topic, 0))]


def write(cluster, writers):
    """Each schema is an enum with one more symbol; a value is the number of one, as Avro has it."""
    killed = None
    for step in range(STEPS):
        if step == KILLED_AT:
            killed = cluster.leaders(writers[0].topic)[0]
            cluster.kill(killed)
        if step == BACK_AT:
            cluster.launch(killed)
        registries = [node for node in NODES if node != killed]
        for writer in writers:
            number, _ = cluster.add(registries[step % len(registries)], f'{writer.topic}-value', step + 1)
            for record in range(RECORDS):
                if writer.topic == 'divided' and record % 50 == 0:
                    writer.write(b'letter %d' % (step * RECORDS + record), fits=False)
                writer.write(struct.pack('>bIB', 0, number, record % (step + 1) * 2))


def main():
    with Cluster() as cluster:
        cluster.create_topic('whole', 1, CHECKED)
        cluster.create_topic('dlq.divided', 1)
        cluster.create_topic('divided', 1, (*CHECKED, ('errors.deadletterqueue.topic.name', 'dlq.divided')))
        writers = [Writer(cluster, 'whole'), Writer(cluster, 'divided')]
        write(cluster, writers)
        for writer in writers:
            writer.finish()
        cluster.wait_for('whole')
        for writer in writers:
            found = read(cluster, writer.topic)
            assert found == writer.good, f'{writer.topic}: {len(found)} records, {len(writer.good)} were written that fit'
        letters = set(read(cluster, 'dlq.divided'))   # those of a batch that was cut off may be there again
        assert letters == set(writers[1].bad), f'{len(letters)} letters, not {len(writers[1].bad)}'


if __name__ == '__main__':
    sys.exit(main())

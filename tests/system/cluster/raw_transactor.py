"""A producer with transaction.version 1 that sends single requests, so that a test controls each step."""
import struct
import time

from support import kafka


class Transactor:
    """Writes to partition 0 of each topic. Broker 2 must be running, to forward requests to the coordinator."""

    def __init__(self, cluster, name):
        self.cluster, self.name, self.sequences = cluster, kafka.string(name), {}
        self.id, self.epoch = self.call(22, 1, self.name + struct.pack('>i', 600_000), lambda r: r.unpack('>ihqh')[1:])
        self.claim = self.name + struct.pack('>qh', self.id, self.epoch)

    def call(self, api, version, body, parse, node=2):
        """Retries until the response, which starts with its error code, has no error."""
        def attempt(client):
            error, *rest = parse(client.call(api, version, body))
            if error:
                raise kafka.Refused(f'API {api}', error)
            return rest
        return self.cluster.ask(attempt, [node])

    def write(self, topic, leader, value):
        def first_error(response):
            return response.array(lambda: (response.string(), response.array(lambda: response.unpack('>ih')[1:])))[0][1][0]
        self.call(24, 1, self.claim + kafka.array([kafka.string(topic) + kafka.array([struct.pack('>i', 0)])]),
                  lambda r: (r.take(4), first_error(r))[1])
        sequence = self.sequences[topic] = self.sequences.get(topic, -1) + 1
        batch = kafka.record_batch([value], self.id, self.epoch, sequence, int(time.time() * 1000), attributes=0x10)
        data = kafka.array([kafka.string(topic) + kafka.array([struct.pack('>ii', 0, len(batch)) + batch])])
        self.call(kafka.PRODUCE, 7, self.name + struct.pack('>hi', -1, 30_000) + data, first_error, leader)

    def write_commit_marker(self, topic, leader):
        """Writes a marker without a partition list, as release 0.2.0 stored them."""
        marker = struct.pack('>qh?', self.id, self.epoch, True) + b'\2' + bytes([len(topic) + 1]) + topic.encode()
        marker += b'\2' + struct.pack('>i', 0) + b'\0' + struct.pack('>i', 1000) + b'\0'
        with self.cluster.client(leader) as client:
            client.client_id = 'jackdaw-relay'
            client.call(27, 1, b'\0\2' + marker + b'\0')

    def abort(self):
        self.call(26, 2, self.claim + b'\0', lambda r: r.unpack('>ih')[1:])

    def commit(self):
        """Returns the error code."""
        with self.cluster.client(2) as client:
            return client.call(26, 2, self.claim + b'\1').unpack('>ih')[1]

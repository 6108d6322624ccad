#!/usr/bin/env python3
"""During a leader change, the CLI's producer keeps records in order and reports the right offset for each."""
import json
import signal
import socketserver
import struct
import subprocess
import threading
import time
import unittest

from support import kafka
from support.broker import BIN, Broker
from support.three_nodes import Jackdaws


class LeaderChangeProxy(socketserver.StreamRequestHandler):
    """Reports the fifth batch as NOT_LEADER_OR_FOLLOWER although it was appended, as a former leader can."""
    ERROR_AT = 27   # in a Produce v13 response for one partition

    def handle(self):
        with self.server.broker.client() as upstream:
            while size := self.rfile.read(4):
                request = self.rfile.read(int.from_bytes(size))
                upstream.socket.sendall(size + request)
                size = upstream.receive_exactly(4)
                response = bytearray(upstream.receive_exactly(int.from_bytes(size)))
                if struct.unpack_from('>hh', request) == (kafka.PRODUCE, 13):
                    self.server.batches += 1
                    if self.server.batches == 5:
                        struct.pack_into('>h', response, self.ERROR_AT, 6)
                        time.sleep(0.2)   # lets the producer send more batches
                self.wfile.write(size + response)


class ProducerFailover(unittest.TestCase):
    def produce_and_verify(self, broker, settings, midway=lambda: None, afterwards=lambda: None):
        server, folder = f'127.0.0.1:{broker.port}', broker.folder
        (folder / 'client').write_text(settings)
        (folder / 'kafka-verifiable-producer').symlink_to(BIN.resolve() / 'jackdaw')
        command = [folder / 'kafka-verifiable-producer', '--bootstrap-server', server, '--command-config', folder / 'client',
                   '--topic', 't', '--repeating-keys', '20', '--throughput', '100', '--max-messages', '200']
        acknowledged = set()
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as producer:
            for number, event in enumerate(map(json.loads, producer.stdout)):
                if number == 40:
                    midway()
                if event['name'] == 'producer_send_success':
                    acknowledged.add('{partition}/{offset}/{value}'.format(**event))
        afterwards()
        stored = subprocess.check_output([BIN / 'jackdaw', '-b', server, 'consume', 't', '--until', 'end', '--format', r'%p/%o/%v\n'],
                                         text=True, timeout=60).split()
        self.assertGreater(len(acknowledged), 100)
        self.assertEqual(sorted(acknowledged - set(stored)), [])
        for partition in '012':
            values = [int(record.split('/')[2]) for record in stored if record.startswith(partition)]
            self.assertEqual(list(dict.fromkeys(values)), sorted(set(values)))   # a retry can duplicate a batch

    def test_no_batch_overtakes_one_in_flight_to_the_old_leader(self):
        cluster = self.enterContext(Jackdaws(['broker.session.timeout.ms=1000', 'broker.heartbeat.interval.ms=200']))
        cluster.create_topic('t', 3)
        settings = 'metadata.max.age.ms=100\nrequest.timeout.ms=6000\nenable.idempotence=false\nretries=100\n'
        self.produce_and_verify(cluster.brokers[1], settings, lambda: cluster.signal(3, signal.SIGSTOP), lambda: cluster.kill(3))

    def test_a_batch_succeeds_while_the_previous_one_is_retried(self):
        proxy = self.enterContext(socketserver.ThreadingTCPServer(('127.0.0.1', 0), LeaderChangeProxy))
        proxy.broker = self.enterContext(Broker([f'advertised.listeners=PLAINTEXT://127.0.0.1:{proxy.server_address[1]}']))
        proxy.batches = 0
        threading.Thread(target=proxy.serve_forever).start()
        self.addCleanup(proxy.shutdown)
        with proxy.broker.client() as client:
            client.create_topic('t', 1)
        self.produce_and_verify(proxy.broker, 'enable.idempotence=true\nretries=100\n')
        self.assertGreater(proxy.batches, 5)


if __name__ == '__main__':
    unittest.main()

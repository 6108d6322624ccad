#!/usr/bin/env python3
"""The CLI's producer during a leader change."""
import json
import signal
import subprocess
import unittest

from broker import BIN
from three_nodes import Jackdaws


class ProducerFailover(unittest.TestCase):
    def test_no_batch_overtakes_one_in_flight_to_the_old_leader(self):
        cluster = self.enterContext(Jackdaws(['broker.session.timeout.ms=1000', 'broker.heartbeat.interval.ms=200']))
        cluster.create_topic('t', 3)
        server, folder = f'127.0.0.1:{cluster.ports[1]}', cluster.brokers[1].folder
        (folder / 'client').write_text('metadata.max.age.ms=100\nrequest.timeout.ms=6000\n')
        (folder / 'kafka-verifiable-producer').symlink_to(BIN.resolve() / 'jackdaw')
        command = [folder / 'kafka-verifiable-producer', '--bootstrap-server', server, '--command-config', folder / 'client',
                   '--topic', 't', '--repeating-keys', '20', '--throughput', '100', '--max-messages', '200']
        acknowledged = set()
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as producer:
            for number, event in enumerate(map(json.loads, producer.stdout)):
                if number == 40:
                    cluster.signal(3, signal.SIGSTOP)
                if event['name'] == 'producer_send_success':
                    acknowledged.add('{partition}/{offset}/{value}'.format(**event))
        cluster.kill(3)
        stored = subprocess.check_output([BIN / 'jackdaw', '-b', server, 'consume', 't', '--until', 'end', '--format', r'%p/%o/%v\n'],
                                         text=True, timeout=60)
        self.assertGreater(len(acknowledged), 100)
        self.assertEqual(sorted(acknowledged - set(stored.split())), [])


if __name__ == '__main__':
    unittest.main()

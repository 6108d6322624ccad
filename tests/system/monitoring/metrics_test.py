#!/usr/bin/env python3
"""Figures that are true: lag in seconds, and the label values and states that docs/reference/metrics.md promises."""
import os
import re
import signal
import struct
import subprocess
import time
import unittest
from collections.abc import Callable

from support import kafka
from support.broker import BIN, Broker, free_port
from support.documented_metrics import promised_values
from support.http_endpoints import get, wait_until_ready

DELETE_RECORDS, END_TXN = 21, 26
CONCURRENT_TRANSACTIONS = 51
LAG_SECONDS = 'jackdaw_consumergroup_lag_seconds'


def write_transaction(client: kafka.Client, topic: str, count: int, commit: bool) -> None:
    def call(api: int, body: bytes, error_at: int) -> bytes:
        """Again while the coordinator loads, or ends the transaction before."""
        deadline = time.monotonic() + 30
        while error := struct.unpack_from('>h', answer := client.call(api, 0, kafka.string('writer') + body).data, error_at)[0]:
            may_pass = error in (kafka.COORDINATOR_LOADING, kafka.COORDINATOR_NOT_AVAILABLE, CONCURRENT_TRANSACTIONS)
            if not may_pass or time.monotonic() > deadline:
                raise kafka.Refused(f'API {api}', error)
            time.sleep(0.01)
        return answer

    producer = call(kafka.INIT_PRODUCER_ID, struct.pack('>i', 60_000), 8)[10:]
    partitions = kafka.array([kafka.string(topic) + kafka.array([struct.pack('>i', 0)])])
    call(kafka.ADD_PARTITIONS_TO_TXN, producer + partitions, -2)
    batch = kafka.record_batch([b'v'] * count, *struct.unpack('>qh', producer), 0, attributes=kafka.TRANSACTIONAL)
    data = kafka.array([kafka.string(topic) + kafka.array([struct.pack('>ii', 0, len(batch)) + batch])])
    client.call(kafka.PRODUCE, 7, kafka.string('writer') + struct.pack('>hi', -1, 30_000) + data)
    call(END_TXN, producer + struct.pack('>b', commit), 8)


def pause(broker: Broker) -> None:
    """Returns when all threads stand still: until then a follower still copies records."""
    broker.process.send_signal(signal.SIGSTOP)
    os.waitid(os.P_PID, broker.process.pid, os.WSTOPPED)


class Metrics(unittest.TestCase):
    def node(self, *overrides: str, more_listeners: str = '') -> tuple[Broker, int]:
        """With its HTTP port."""
        port, web = free_port(), free_port()
        broker = Broker([f'listeners=PLAINTEXT://127.0.0.1:{port}{more_listeners}', f'jackdaw.http.listeners=http://127.0.0.1:{web}',
                         *overrides], port=port)
        self.addCleanup(broker.__exit__)
        broker.start()
        wait_until_ready(web)
        return broker, web

    def await_value(self, web: int, name: str, label: str, is_right: Callable[[float], bool]) -> None:
        deadline = time.monotonic() + 15
        while True:
            page = get(web, f'/metrics?name[]={name}')[2]
            values = [float(line.split()[-1]) for line in page.splitlines() if line.startswith(name) and label in line]
            if len(values) == 1 and is_right(values[0]):
                return
            self.assertLess(time.monotonic(), deadline, f'{label}: {page}')
            time.sleep(0.05)

    def test_markers_and_aborted_records_are_no_lag_in_seconds_also_after_a_restart(self) -> None:
        broker, web = self.node()
        with broker.client() as client:
            client.create_topic('t', 1, kafka.KEEP)
            write_transaction(client, 't', 5, commit=True)
            write_transaction(client, 't', 3, commit=False)
            client.commit_offset('done', 't', 0, 5)
            client.commit_offset('behind', 't', 0, 4)
        for _ in range(2):
            self.await_value(web, 'kafka_consumergroup_lag', '"done"', lambda lag: lag == 5)
            self.await_value(web, LAG_SECONDS, '"behind"', lambda seconds: seconds > 0)
            self.await_value(web, LAG_SECONDS, '"done"', lambda seconds: seconds == 0)
            self.await_value(web, LAG_SECONDS, '"behind"', lambda seconds: seconds > 0)
            self.await_value(web, 'jackdaw_consumergroup_catch_up_seconds', '"done"', lambda seconds: seconds == 0)
            self.assertEqual(broker.stop(), 0)
            with broker.start().client() as client:
                client.list_offset('t', 0)   # opens the log
        with broker.client() as client:
            client.produce('t', 0, [b'new'])
        self.await_value(web, LAG_SECONDS, '"done"', lambda seconds: seconds > 1.5)

    def test_expired_records_are_no_lag_in_seconds(self) -> None:
        broker, web = self.node()
        with broker.client() as client:
            client.create_topic('t', 1, kafka.KEEP)
            client.produce('t', 0, [b'v'] * 10)
            client.commit_offset('left', 't', 0, 3)
            self.await_value(web, LAG_SECONDS, '"left"', lambda seconds: seconds > 0)
            rows = kafka.array([kafka.string('t') + kafka.array([struct.pack('>iq', 0, 10)])])
            client.call(DELETE_RECORDS, 0, rows + struct.pack('>i', 30_000))
        self.await_value(web, LAG_SECONDS, '"left"', lambda seconds: seconds == 0)
        self.await_value(web, 'kafka_consumergroup_lag', '"left"', lambda lag: lag == 7)

    def test_a_record_from_the_future_is_lag_in_seconds(self) -> None:
        broker, web = self.node()
        with broker.client() as client:
            client.create_topic('t', 1, kafka.KEEP)
            client.commit_offset('g', 't', 0, 0)
        subprocess.run([BIN / 'jackdaw', '-b', f'127.0.0.1:{broker.port}', 'produce', 't', '--value', 'v', '--timestamp',
                        str(int(time.time() + 3000) * 1000)], check=True, capture_output=True)
        self.await_value(web, LAG_SECONDS, '"g"', lambda seconds: seconds > 0)

    def test_version_and_commit_match_everywhere(self) -> None:
        broker, web = self.node()
        build = subprocess.check_output([BIN / 'jackdawd', '--version'], text=True).removeprefix('jackdawd ').strip()
        version, commit = re.fullmatch(r'([0-9.]+) [(]commit ([0-9a-f]+|unknown)[)]', build).groups()
        self.assertEqual(subprocess.check_output([BIN / 'jackdaw', '--version'], text=True).strip(), f'jackdaw {build}')
        self.assertIn(build, broker.output())
        for label in (f'version="{version}"', f'commit="{commit}"'):
            self.await_value(web, 'jackdaw_build_info', label, lambda value: value == 1)

    def test_a_scrape_has_the_label_values_of_the_table(self) -> None:
        broker, web = self.node('authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
                                'jackdaw.http.allow.anonymous=true', 'allow.everyone.if.no.acl.found=true')
        subprocess.run([BIN / 'jackdaw', '--bootstrap', f'127.0.0.1:{broker.port}', 'acl', 'add', 'alice', 'read', '--topic', 'hers'],
                       check=True, capture_output=True)
        with broker.client() as client:
            client.metadata(['hers'])   # a denial
        page, promised = get(web, '/metrics')[2], promised_values()
        self.assertIn('kafka_server_delayedoperationpurgatory_purgatorysize', promised)
        del promised['jackdaw_link_mirrors']   # needs a cluster link: see console_links_test.py
        for name, (label, values, has_all) in promised.items():
            seen = set(re.findall(rf'^{name}\{{{label}="(.*?)"', page, re.M))
            self.assertTrue(seen == values if has_all else seen and seen <= values, f'{name}: {seen}, not {values}')

    def test_writes_that_wait_and_a_broker_that_hands_over_are_seen(self) -> None:
        quorum = free_port()
        shared = ('controller.listener.names=CONTROLLER', f'controller.quorum.voters=1@127.0.0.1:{quorum}',
                  'jackdaw.cluster.id=5L6g3nShT-eMCtK--X86sw')
        first, first_web = self.node(*shared, more_listeners=f',CONTROLLER://127.0.0.1:{quorum}')
        second, second_web = self.node(*shared, 'node.id=2', 'process.roles=broker')
        purgatory, state = 'kafka_server_delayedoperationpurgatory_purgatorysize', 'kafka_server_kafkaserver_brokerstate'
        with first.client() as client:
            client.create_topic('t', 1, kafka.KEEP, nodes=(1, 2))
            client.produce('t', 0, [b'v'])
            pause(second)
            client.send_produce('t', 0, kafka.record_batch([b'v']))
            self.await_value(first_web, purgatory, '"Produce"', lambda count: count == 1)
            second.process.send_signal(signal.SIGCONT)
            self.assertEqual(client.produce_answer()[1], kafka.NONE)
            self.await_value(first_web, purgatory, '"Produce"', lambda count: count == 0)
        self.await_value(second_web, state, '', lambda number: number == 3)
        pause(first)   # without its controller a broker hands over for long
        second.process.send_signal(signal.SIGTERM)
        self.await_value(second_web, state, '', lambda number: number == 6)


if __name__ == '__main__':
    unittest.main()

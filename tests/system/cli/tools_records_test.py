#!/usr/bin/env python3
"""Kafka's tools that write and read records, by their names, against a running broker."""
import itertools
import json
import os
import pathlib
import signal
import subprocess
import time
import unittest
from typing import IO, Any

from support.broker import BIN, Broker
from support.waiting import wait_for

TOOLS = ('console-producer', 'console-consumer', 'console-share-consumer', 'producer-perf-test', 'consumer-perf-test',
         'verifiable-producer', 'verifiable-consumer')
LONGS = 'org.apache.kafka.common.serialization.LongDeserializer'


class RecordTools(unittest.TestCase):
    broker: Broker
    links: pathlib.Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.broker = Broker(['group.initial.rebalance.delay.ms=0', 'auto.create.topics.enable=true',
                             'group.consumer.min.heartbeat.interval.ms=100', 'group.consumer.heartbeat.interval.ms=100']).start()
        cls.addClassCleanup(cls.broker.__exit__)
        cls.links = cls.broker.folder
        for tool in TOOLS:
            (cls.links / f'kafka-{tool}').symlink_to((BIN / 'jackdaw').resolve())

    def setUp(self) -> None:
        self.name = self.id().rsplit('.', 1)[-1].replace('_', '-')

    def command(self, tool: str, words: str) -> list[str]:
        topic = [] if '--include' in words else ['--topic', self.name]
        return [str(self.links / f'kafka-{tool}'), '--bootstrap-server', f'127.0.0.1:{self.broker.port}', *topic, *words.split()]

    def tool(self, tool: str, words: str = '', text: str = '', status: int = 0) -> subprocess.CompletedProcess[str]:
        done = subprocess.run(self.command(tool, words), input=text, capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done

    def start(self, tool: str, words: str) -> Any:
        process = self.enterContext(subprocess.Popen(self.command(tool, words), stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                                     stderr=subprocess.PIPE, text=True))
        self.addCleanup(process.kill)
        return process

    def jackdaw(self, words: str, text: str = '') -> str:
        return subprocess.run([BIN / 'jackdaw', *words.split()], input=text, capture_output=True, text=True, timeout=60, check=True,
                              env={**os.environ, 'JACKDAW_BOOTSTRAP': f'127.0.0.1:{self.broker.port}'}).stdout

    def create(self, partitions: int = 1, configs: tuple[tuple[str, str], ...] = ()) -> None:
        with self.broker.client() as client:
            client.create_topic(self.name, partitions, configs)

    def stored(self, layout: str = '%v', more: str = '') -> list[str]:
        return self.jackdaw(f'consume {self.name} --until end -F {layout}\\n {more}').splitlines()

    def read(self, count: int, more: str = '') -> list[str]:
        return self.tool('console-consumer', f'--from-beginning --max-messages {count} --timeout-ms 15000 {more}').stdout.splitlines()

    def test_keys_go_where_kafkas_producer_puts_them(self) -> None:
        self.create(3)
        self.tool('console-producer', '--property parse.key=true --property key.separator=|', '1|a\r\n2|b\r3|c|d')
        self.assertEqual(sorted(self.stored('%p:%k:%v')), ['0:1:a', '2:2:b', '2:3:c|d'])

    def test_files_of_properties_may_have_white_space_be_empty_or_be_pipes(self) -> None:
        self.create()
        separators = self.links / 'separators'
        separators.write_text('parse.key=true\nprint.key=true\nkey.separator=\\t\nline.separator=\\n\n')
        self.tool('console-producer', f'--reader-config {separators} --command-config /dev/null', 'k\tv\nl\tw\n')
        self.assertEqual(self.stored('%k=%v'), ['k=v', 'l=w'])
        self.assertEqual(self.read(2, f'--formatter-config {separators}'), ['k\tv', 'l\tw'])
        self.tool('console-consumer', '--from-beginning --max-messages 1 --command-config /dev/stdin', 'group.id=of-pipe\n')
        self.assertIn('of-pipe', self.jackdaw('group list'))

    def test_a_topic_that_is_made_again_is_written_and_read_whole(self) -> None:
        self.create(4)
        producer = self.start('console-producer', '--property parse.key=true --metadata-expiry-ms 1')
        consumer = self.start('console-consumer', '--from-beginning --timeout-ms 15000')

        def passed_on(word: str) -> list[str]:
            producer.stdin.write(''.join(f'{n}\t{word}\n' for n in range(20)))
            producer.stdin.flush()
            return list(itertools.islice((line for line in consumer.stdout if line != 'probe\n'), 20))
        self.assertEqual(passed_on('old'), ['old\n'] * 20)
        self.jackdaw(f'topic delete {self.name}')
        self.create(1)
        self.jackdaw(f'produce {self.name}', 'other\n' * 20)
        self.assertEqual([consumer.stdout.readline() for _ in range(20)], ['other\n'] * 20)
        for _ in range(100):  # a record makes the producer look at the cluster; until then its partition may be gone
            producer.stdin.write('2\tprobe\n')
            producer.stdin.flush()
            time.sleep(0.15)
            if 'probe' in self.stored():
                break
        self.assertEqual(passed_on('new'), ['new\n'] * 20)

    def test_keys_follow_new_partitions(self) -> None:
        producer = self.start('console-producer', '--property parse.key=true --metadata-expiry-ms 1')
        self.create()
        for turn in range(200):
            producer.stdin.write('2\tv\n')
            producer.stdin.flush()
            if turn == 0:
                self.read(1)
                self.jackdaw(f'topic add-partitions {self.name} --add 2')
            if '2' in self.stored('%p'):
                break
            time.sleep(0.05)
        self.assertEqual(set(self.stored('%p')), {'0', '2'})

    def test_batches_too_large_for_the_topic_are_split(self) -> None:
        self.create(configs=(('max.message.bytes', '3000'),))
        lines = [str(n) for n in range(3000)]
        done = self.tool('console-producer', text='\n'.join([*lines[:2000], 'x' * 4000, *lines[2000:]]), status=1)
        self.assertEqual(self.stored(), lines)
        self.assertIn('failed to produce 1 record', done.stderr)
        self.tool('console-producer', '--sync', 'x' * 4000, status=1)

    def test_split_batches_keep_their_order_without_idempotence(self) -> None:
        self.create(configs=(('max.message.bytes', '3000'),))
        lines = [str(n) for n in range(10_000)]
        for more in ('', '--command-property max.in.flight.requests.per.connection=5'):
            self.tool('console-producer', f'--request-required-acks 1 {more}', '\n'.join(lines))
        wait_for(lambda: len(self.stored()) >= 2 * len(lines))   # an acks=1 record is readable only after its fsync
        self.assertTrue(self.stored() == lines * 2)

    def test_keyless_lines_stay_on_one_partition_for_batch_size(self) -> None:
        self.create(6)
        self.tool('console-producer', '--sync', 'line\n' * 30)
        self.assertEqual(len(set(self.stored('%p'))), 1)
        self.tool('console-producer', '--batch-size 100', 'line\n' * 3000)
        self.assertEqual(len(set(self.stored('%p'))), 6)

    def test_a_record_may_fill_the_buffer(self) -> None:
        self.create()
        done = self.tool('console-producer', '--max-memory-bytes 1000', '\n'.join('x' * size for size in (1, 914, 915, 2)),
                         status=1)
        self.assertEqual([len(value) for value in self.stored()], [1, 914, 2])
        self.assertIn('increase buffer.memory', done.stderr)

    def test_sigterm_flushes_lingering_records(self) -> None:
        self.create()
        producer = self.start('console-producer', '--timeout 600000 --max-memory-bytes 1000')
        print('a\n' + 'x' * 1000, file=producer.stdin, flush=True)
        self.assertIn('too large', producer.stderr.readline())
        producer.terminate()
        self.assertEqual(producer.wait(30), 143)
        self.assertEqual(self.stored(), ['a'])

    def test_sigterm_does_not_wait_for_an_unresponsive_broker(self) -> None:
        producer = self.start('console-producer', '--max-memory-bytes 1000')
        print('a', file=producer.stdin, flush=True)
        self.assertEqual(self.read(1), ['a'])
        self.broker.process.send_signal(signal.SIGSTOP)
        self.addCleanup(self.broker.process.send_signal, signal.SIGCONT)
        os.waitid(os.P_PID, self.broker.process.pid, os.WSTOPPED)   # its threads stop after the call returns
        print('b\n' + 'x' * 1000, file=producer.stdin, flush=True)
        self.assertIn('too large', producer.stderr.readline())
        producer.terminate()
        self.assertEqual(producer.wait(30), 143)
        self.assertIn('shutdown timed out', producer.stderr.read())

    def test_verifiable_errors_name_the_exception_class(self) -> None:
        self.create(configs=(('max.message.bytes', '10'),))
        for config in ('', 'max.request.size=10'):
            done = self.tool('verifiable-producer', '--max-messages 1 --command-config /dev/stdin', config)
            event = json.loads(done.stdout.splitlines()[1])
            self.assertEqual(list(event), ['timestamp', 'name', 'topic', 'key', 'value', 'exception', 'message'])
            self.assertEqual(event['exception'], 'class org.apache.kafka.common.errors.RecordTooLargeException')

    def test_headers_and_nulls_come_back(self) -> None:
        self.tool('console-producer', '--property parse.key=true --property parse.headers=true --property null.marker=N',
                  'a:1,b:N\tk\tN\nN\tN\tv\nbad\nN\tk\tlate\n', status=1)
        self.assertEqual(self.read(2, '--property print.headers=true --property print.key=true --property print.offset=true'),
                         ['Offset:0\ta:1,b:null\tk\tnull', 'Offset:1\tNO_HEADERS\tnull\tv'])
        self.assertEqual(len(self.stored()), 2)

    def test_what_cannot_be_followed_is_refused(self) -> None:
        self.assertIn('partitioner.class', self.tool('console-producer', '--command-property partitioner.class=My', 'a', 1).stderr)
        self.assertIn('different groups', self.tool('console-consumer', '--group a --command-property group.id=b', status=1).stderr)
        self.assertIn('invalid regex', self.tool('console-consumer', '--include (', status=1).stderr)

    def test_only_printed_records_are_committed(self) -> None:
        self.tool('console-producer', text='a\nb\n12345678\nd\ne\n')
        group = f'--group {self.name}'
        self.assertEqual(self.read(1, group), ['a'])
        with open('/dev/full', 'w', encoding='ascii') as full:
            self.assertEqual(self.write_to(full, group), 1)
        reading, writing = os.pipe()
        os.close(reading)
        with open(writing, 'w', encoding='ascii') as closed:
            self.assertEqual(self.write_to(closed, group), 0)
        self.assertEqual(self.read(1, group + ' --command-property enable.auto.commit=false'), ['b'])
        self.assertEqual(self.read(1, group), ['b'])
        done = self.tool('console-consumer', f'{group} --value-deserializer {LONGS}', status=1)
        self.assertEqual(done.stdout, f'{int.from_bytes(b"12345678", "big")}\n')
        self.assertEqual(self.read(2, group), ['d', 'e'])

    def write_to(self, output: IO[str], words: str) -> int:
        return subprocess.run(self.command('console-consumer', words), stdout=output, stderr=subprocess.DEVNULL, timeout=60,
                              check=False).returncode

    def test_a_signal_commits_also_when_it_comes_twice(self) -> None:
        self.tool('console-producer', text='a\n')
        consumer = self.start('console-consumer', f'--group {self.name} --from-beginning')
        self.assertEqual(consumer.stdout.readline(), 'a\n')
        consumer.send_signal(signal.SIGTERM)
        consumer.send_signal(signal.SIGTERM)
        self.assertEqual(consumer.wait(30), 143)
        self.tool('console-producer', text='b\n')
        self.assertEqual(self.read(1, f'--group {self.name}'), ['b'])

    def test_a_pattern_takes_whole_names_and_later_topics(self) -> None:
        for suffix in ('-1', '-1-not'):
            self.jackdaw(f'topic create {self.name}{suffix}')
            self.jackdaw(f'produce {self.name}{suffix}', suffix)
        words = f'--include {self.name}(-.)? --from-beginning --max-messages 2 --command-property metadata.max.age.ms=50'
        consumers = [self.start('console-consumer', words + more) for more in ('', f' --group {self.name}')]
        self.assertEqual([c.stdout.readline() for c in consumers], ['-1\n'] * 2)
        self.tool('console-producer', text='later\n')
        self.assertEqual([c.stdout.readline() for c in consumers], ['later\n'] * 2)

    def test_members_of_the_newer_protocol_share_partitions(self) -> None:
        self.create(2)
        self.tool('verifiable-producer', '--max-messages 10 --repeating-keys 10')
        words = f'--group-id {self.name} --group-protocol consumer --group-remote-assignor range --enable-autocommit'
        def next_event(member: Any, name: str) -> dict[str, Any]:
            return next(e for e in map(json.loads, member.stdout) if e['name'] == name)
        first = self.start('verifiable-consumer', words)
        self.assertEqual(next_event(first, 'records_consumed')['count'], 10)
        second = self.start('verifiable-consumer', words)
        shares = [next_event(member, 'partitions_assigned')['partitions'] for member in (first, second)]
        self.assertEqual(sorted(p['partition'] for share in shares for p in share), [0, 1])
        for member in (second, first):
            member.terminate()
            self.assertNotIn('records_consumed', member.stdout.read())
        self.tool('console-producer', text='new\n')
        self.assertEqual(self.read(1, f'--group {self.name} --command-property group.protocol=consumer'), ['new'])

    def test_a_share_group_gets_released_records_again(self) -> None:
        self.tool('console-producer', text='a\nb\nc\n')
        self.jackdaw(f'config set group {self.name} share.auto.offset.reset=earliest')
        def take(more: str) -> str:
            return self.tool('console-share-consumer', f'--group {self.name} --max-messages 1 --property print.delivery=true {more}').stdout
        self.assertEqual(take('--release'), 'Delivery:1\ta\n')
        self.assertEqual(take(''), 'Delivery:2\ta\n')
        self.assertRegex(take('--reject'), r'\tb\n')
        self.assertRegex(take(''), r'\tc\n')

    def test_perf_tests_count_what_is_stored(self) -> None:
        self.create(2)
        done = self.tool('producer-perf-test', '--num-records 300 --throughput 3000 --payload-monotonic --transaction-duration-ms 20 '
                         '--warmup-records 100 --key-distribution range --record-key-range 7 --producer-props acks=all linger.ms=1')
        self.assertRegex(done.stdout, r'\n300 records sent, .*\n200 steady state records sent, ')
        self.assertEqual(sorted(self.stored('%k:%v', '--committed')), sorted(f'{n % 7}:{n}' for n in range(300)))
        header, row = self.tool('consumer-perf-test', '--num-records 300').stdout.splitlines()
        self.assertEqual(dict(zip(header.split(', '), row.split(', '), strict=True))['data.consumed.in.nMsg'], '300')

    def test_verifiable_tools_tell_of_each_record(self) -> None:
        self.create(2)
        def events(tool: str, words: str) -> list[dict[str, Any]]:
            return [json.loads(line) for line in self.tool(tool, words).stdout.splitlines()]
        def places(told: list[dict[str, Any]], name: str) -> list[str]:
            return sorted(f'{e["partition"]}:{e["offset"]}:{e["key"]}:{e["value"]}' for e in told if e['name'] == name)
        sent = events('verifiable-producer', '--max-messages 20 --repeating-keys 5 --value-prefix 7')
        self.assertEqual(places(sent, 'producer_send_success'), sorted(self.stored('%p:%o:%k:%v')))
        self.assertEqual((sent[-1]['sent'], sent[-1]['acked']), (20, 20))
        read = events('verifiable-consumer', f'--group-id {self.name} --max-messages 20 --verbose')
        self.assertEqual(places(read, 'record_data'), places(sent, 'producer_send_success'))
        self.assertEqual([e['name'] for e in read[:2] + read[-3:]],
                         ['startup_complete', 'partitions_assigned', 'partitions_revoked', 'shutdown_complete', 'shutdown_requested'])
        committed = {o['partition']: o['offset'] for e in read if e['name'] == 'offsets_committed' for o in e['offsets']}
        self.assertEqual(sum(committed.values()), 20)


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Machines as they are: nohup, /etc/hosts, control groups, limits of threads, Kubernetes' variables, Kafka's files."""
import pathlib
import signal
import subprocess
import tempfile
import unittest

from support import kafka, preload
from support.broker import Broker, free_port

STARTED = 'Kafka Server started'   # stands behind all that is said of the machine
MIB = 1024 * 1024
CONTROL = 0x20   # an attribute of a batch
KAFKA_META = b'#\n#Tue Dec 22 12:58:08 UTC 2026\nnode.id=1\nversion=1\ncluster.id=hnwuh48m7tyimRFc66wJeg\n'


def write_files(folder: pathlib.Path, files: dict[str, bytes]) -> None:
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)


def files_in(folder: pathlib.Path) -> dict[str, bytes]:
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob('*') if path.is_file()}


class Machines(unittest.TestCase):
    preloaded: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        folder = tempfile.TemporaryDirectory(prefix='jackdaw-test-')
        cls.addClassCleanup(folder.cleanup)
        cls.preloaded = preload.build('other_machine.c', folder.name)

    def broker(self, *overrides: str, **variables: str) -> Broker:
        broker = Broker(overrides, environment={**self.preloaded, **variables})
        self.addCleanup(broker.__exit__)
        return broker

    def test_a_log_out_ends_the_broker_unless_it_runs_under_nohup(self) -> None:
        for command, cause in ((('env', '--default-signal=HUP'), 'SIGHUP'), (('nohup',), 'SIGTERM')):
            broker = self.broker()
            broker.command = command
            broker.start().said(STARTED)
            broker.process.send_signal(signal.SIGHUP)
            if cause == 'SIGTERM':
                broker.process.send_signal(signal.SIGTERM)
            self.assertEqual(broker.process.wait(30), 0, broker.output())
            self.assertIn(f'Stopping because of {cause}', broker.output())

    def test_a_name_that_stands_twice_in_the_hosts_file_is_listened_on(self) -> None:
        port = free_port()
        broker = self.broker(f'listeners=PLAINTEXT://localhost:{port}', f'jackdaw.http.listeners=http://localhost:{free_port()}',
                             OTHER_HOSTS='twice')
        broker.port = port
        self.assertNotIn('Failed to start an HTTP listener', broker.start().said(STARTED))

    def check_control_group(self, groups: str, mounts: str, files: dict[str, bytes]) -> None:
        """The files allow half a core and 256 MiB."""
        broker = self.broker('jackdaw.shards=0', 'jackdaw.memory.fetch.sessions.bytes=1073741824')
        broker.environment['OTHER_PROC'] = str(broker.folder)
        write_files(broker.folder, {'cgroup': groups.encode(), 'mountinfo': mounts.format(broker.folder).encode(), **files})
        output = broker.start().said(STARTED)
        self.assertIn('has 1 shard,', output)
        self.assertIn(f'to fit a limit of 256 MiB: jackdaw.memory.requests.bytes={64 * MIB}', output)
        self.assertIn(f'jackdaw.memory.connection.bytes={16 * MIB}', output)
        self.assertNotIn('sessions.bytes', output, 'a budget that is set stays')
        self.assertNotIn('groups.bytes', output, 'stored groups may need more')

    def test_limits_of_cgroup_v1_count(self) -> None:
        self.check_control_group('4:cpu,cpuacct:/docker/1f\n3:memory:/docker/1f\n',
                                 '32 22 0:28 /docker/1f {0}/cpu ro - cgroup cgroup rw,cpu,cpuacct\n'
                                 '33 22 0:29 /docker/1f {0}/memory ro - cgroup cgroup rw,memory\n',
                                 {'cpu/cpu.cfs_quota_us': b'50000\n', 'cpu/cpu.cfs_period_us': b'100000\n',
                                  'memory/memory.limit_in_bytes': b'268435456\n'})

    def test_limits_of_cgroup_v2_count(self) -> None:
        self.check_control_group('0::/system.slice/jackdaw.service\n', '30 22 0:26 / {0}/v2 rw - cgroup2 cgroup2 rw\n',
                                 {'v2/system.slice/jackdaw.service/cpu.max': b'50000 100000\n',
                                  'v2/system.slice/memory.max': b'268435456\n'})

    def test_at_the_limit_of_threads_it_goes_on_with_those_it_has(self) -> None:
        broker = self.broker('jackdaw.shards=16', OTHER_THREADS='16').start()
        with broker.client() as client:
            client.create_topic('synced', 40, [('flush.messages', '1'), *kafka.KEEP])
            for _ in range(10):   # syncs of many partitions at once want more workers
                for partition in range(40):
                    client.send_produce('synced', partition, kafka.record_batch([b'v']))
                self.assertEqual({client.produce_answer()[1] for _ in range(40)}, {kafka.NONE})
        self.assertEqual(broker.stop(), 0, broker.output())
        self.assertIn('1 shard instead of 16', broker.output())
        self.assertEqual(broker.output().count('continuing with the existing workers'), 1, broker.output())

    def test_more_shards_than_the_limit_of_open_files_allows_become_fewer(self) -> None:
        broker = self.broker('jackdaw.shards=128')
        broker.command = ('prlimit', '--nofile=256')
        with broker.start().client() as client:
            client.create_topic('t', 60)
            for _ in range(100):  # nearly all that the connections' half admits
                self.enterContext(broker.client())
            for partition in range(60):
                client.send_produce('t', partition, kafka.record_batch([b'v']))
                self.assertEqual(client.produce_answer()[1], kafka.NONE, partition)
        self.assertEqual(broker.stop(), 0, broker.output())
        self.assertIn('4 shards instead of 128', broker.output())

    def test_too_few_threads_for_a_start_are_named(self) -> None:
        for limit in ('1', '2', '9'):
            status, output = self.broker(OTHER_THREADS=limit).refusal()
            self.assertEqual(status, 1, output)
            self.assertIn('TasksMax', output)

    def test_variables_of_kubernetes_services_are_no_settings(self) -> None:
        variables = {'KAFKA_NUM_PARTITIONS': '4', 'KAFKA_NUM_NETWORK_THREADS': '3'}
        for service in ('KAFKA', 'KAFKA_0', 'KAFKA_UI'):
            variables |= {f'{service}_SERVICE_HOST': '127.0.0.1', f'{service}_SERVICE_PORT': '9092',
                          f'{service}_SERVICE_PORT_TCP_CLIENTS': '9092', f'{service}_PORT': 'tcp://127.0.0.1:9092',
                          f'{service}_PORT_9092_TCP': 'tcp://127.0.0.1:9092', f'{service}_PORT_9092_TCP_PROTO': 'tcp',
                          f'{service}_PORT_9092_TCP_PORT': '9092', f'{service}_PORT_9092_TCP_ADDR': '127.0.0.1'}
        output = self.broker('jackdaw.config.strict=true', **variables).start().said(STARTED)
        named = [line for line in output.splitlines() if 'variable KAFKA_' in line]
        self.assertEqual(len(named), 1, output)
        self.assertIn('KAFKA_NUM_NETWORK_THREADS', named[0])

    def test_the_buffer_size_of_kafkas_example_counts_as_unset(self) -> None:
        def buffers(size: int) -> tuple[list[str], int]:
            """Of the listening socket, and how often the log tells of them."""
            broker = self.broker(f'socket.send.buffer.bytes={size}', f'socket.receive.buffer.bytes={size}').start()
            told = subprocess.run(['ss', '-Hltnm', f'sport = :{broker.port}'], capture_output=True, text=True, check=True).stdout
            return [part for part in told.split(',') if part[:2] in ('rb', 'tb')], broker.said(STARTED).count('is treated as unset')

        by_the_system, _ = buffers(-1)
        self.assertEqual(buffers(102400), (by_the_system, 1))
        self.assertEqual(buffers(50000), (['rb100000', 'tb100000'], 0))   # Linux doubles a size

    def test_a_directory_of_kafka_is_named_and_left_as_it_is(self) -> None:
        partition = {'orders-0/00000000000000000000.log': kafka.record_batch([b'v']), 'orders-0/00000000000000000000.index': b''}
        first_snapshot = kafka.record_batch([b'v'], attributes=CONTROL)
        for files in ({'meta.properties': KAFKA_META, '__cluster_metadata-0/quorum-state': b'{"leaderId":1}', **partition},
                      {'meta.properties': KAFKA_META,
                       '__cluster_metadata-0/00000000000000000000-0000000000.checkpoint': first_snapshot},
                      {'meta.properties': b'#\nbroker.id=1\nversion=0\ncluster.id=hnwuh48m7tyimRFc66wJeg\n', **partition}):
            broker = self.broker()
            write_files(broker.data, files)
            status, output = broker.refusal()
            self.assertEqual(status, 1)
            self.assertRegex(output, f'{broker.data} is an Apache Kafka data directory.*import-kafka')
            self.assertEqual(files_in(broker.data), files)

    def test_a_directory_that_an_older_kafka_storage_formatted_stays_usable(self) -> None:
        broker = self.broker()
        write_files(broker.data, {'meta.properties': KAFKA_META, 'bootstrap.checkpoint': b''})
        with broker.start().client() as client:
            client.create_topic('kept', 1)
        self.assertEqual(broker.stop(), 0)
        with broker.start().client() as client:
            self.assertIn('kept', client.metadata(None)[1])


if __name__ == '__main__':
    unittest.main()

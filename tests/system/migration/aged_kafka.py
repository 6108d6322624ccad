"""An Apache Kafka cluster with a history, and its clients. Needs bench/measure on the path.

Three brokers begin with Kafka 2.8 and ZooKeeper, migrate to KRaft with 3.9 and a dedicated controller, and are upgraded to 4.4.
With each release, clients write to all topics, the Streams application runs, and a topic is re-created."""
import contextlib
import functools
import itertools
import os
import pathlib
import random
import shutil
import signal
import subprocess
import threading
import time

import apache_kafka
from support import api
import dependencies
import in_place
from support import kafka, three_nodes
from secured_kafka import SMALL_JVM, SecuredKafka
from support.streams_totals import APPLICATION, INPUT, OUTPUT
from support.three_nodes import NODES

CACHE = pathlib.Path(os.environ.get('XDG_CACHE_HOME') or pathlib.Path.home() / '.cache', 'jackdaw/aged-kafka')
# Kafka's metadata contains the ports, so they are fixed. A node listens on FIRST_PORT plus its ID.
FIRST_PORT, CONTROLLER, ZOOKEEPER = 27300, 10, 20
PARTITIONS, TIMEOUT_S, TOPIC_RESOURCE = range(3), 300, 2
V0, V1, COMPACTED, RECREATED, EXPIRING, ARCHIVE = 'format-v0', 'format-v1', 'profiles', 'recreated', 'events', 'archive'
GROUP, UNTHROTTLED_CLIENT = 'reporting', 'audit'
TOPICS = {V0: {'message.format.version': '0.9.0'}, V1: {'message.format.version': '0.10.2'},
          COMPACTED: {'cleanup.policy': 'compact', 'segment.ms': '2000', 'min.cleanable.dirty.ratio': '0.01'},
          EXPIRING: {'retention.ms': '8000', 'segment.ms': '2000'}, RECREATED: {}, ARCHIVE: {}, INPUT: {}, OUTPUT: {}}
# Records and committed offsets must not expire in the cache.
SETTINGS = ('log.retention.hours=-1', 'offsets.retention.minutes=5000000', 'default.replication.factor=3', 'min.insync.replicas=2',
            'offsets.topic.num.partitions=3', 'transaction.state.log.num.partitions=3', 'group.initial.rebalance.delay.ms=0',
            'auto.create.topics.enable=false', 'log.cleaner.backoff.ms=1000', 'log.cleaner.dedupe.buffer.size=8388608',
            'log.retention.check.interval.ms=1000', 'log.initial.task.delay.ms=0', 'log.segment.delete.delay.ms=1000', *in_place.SETTINGS)
QUORUM = (f'controller.quorum.voters={CONTROLLER}@127.0.0.1:{FIRST_PORT + CONTROLLER}', 'controller.listener.names=CONTROLLER',
          'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT', 'inter.broker.listener.name=PLAINTEXT')
WITH_ZOOKEEPER = (f'zookeeper.connect=127.0.0.1:{FIRST_PORT + ZOOKEEPER}', f'zookeeper.connection.timeout.ms={TIMEOUT_S * 1000}')
MIGRATING = (*WITH_ZOOKEEPER, 'zookeeper.metadata.migration.enable=true')
STARTED_AT = time.monotonic()


def log(message):
    print(f'{time.monotonic() - STARTED_AT:4.0f} s  {message}', flush=True)


def wait_until(what, observe, holds=bool):
    deadline = time.monotonic() + TIMEOUT_S
    while not holds(observed := observe()):
        assert time.monotonic() < deadline, f'timed out waiting until {what}: {observed}'
        time.sleep(0.5)
    return observed


class Node(apache_kafka.Node):
    def __init__(self, parent, node_id, first_port):
        self.id, self.host, self.port, self.process = node_id, '127.0.0.1', first_port + node_id, None
        self.directory = parent / str(node_id)
        self.data, self.config = self.directory / 'data', self.directory / 'server.properties'
        self.directory.mkdir(parents=True, exist_ok=True)

    def configure(self, *settings):
        self.config.write_text('\n'.join((*SETTINGS, f'log.dirs={self.data}', *settings)) + '\n')

    def launch_kafka(self, jars, main='kafka.Kafka'):
        self.launch_program([dependencies.java(), *SMALL_JVM, '-cp', f'{jars}/*', '-Dorg.slf4j.simpleLogger.showDateTime=true',
                             f'-Dlog4j2.configurationFile={dependencies.SETUP}/log4j2.properties', main])

    def wait_for_log(self, text):
        def has_text():
            assert self.process.poll() is None, f'node {self.id} exited with {self.process.returncode}'
            return text in (self.directory / 'server.log').read_text(errors='replace')
        wait_until(f'node {self.id} logs "{text}"', has_text)


class Cluster(three_nodes.Cluster, contextlib.ExitStack):
    """Exiting kills the nodes."""
    administer = SecuredKafka.administer

    def __init__(self, directory, first_port):
        super().__init__()
        self.directory, self.first_port = directory, first_port
        self.brokers = [self.add_node(node) for node in NODES]
        self.ports = {node.id: node.port for node in self.brokers}

    def add_node(self, node_id):
        node = Node(self.directory, node_id, self.first_port)
        self.callback(in_place.stop, [node], signal.SIGKILL)
        return node

    def ask(self, question, nodes=NODES, timeout_s=TIMEOUT_S):
        return super().ask(question, nodes, timeout_s)

    def wait_until_ready(self):
        for node in self.brokers:
            node.wait_until_ready()
        self.wait_for_all()

    def offsets(self, topic, timestamp=-1):
        return [self.ask(lambda client, index=index: client.list_offset(topic, index, timestamp)) for index in PARTITIONS]

    def committed_offsets(self, group):
        def attempt():
            with api.Connection(self.ports[self.ask(lambda client: client.coordinator(group))]) as client:
                topics = client.ask('offset_fetch', 7, group_id=group, topics=None)['topics']
            return {(topic['name'], row['partition_index']): row['committed_offset'] for topic in topics for row in topic['partitions']}
        return api.patiently(attempt, TIMEOUT_S)

    def produce(self, topic, index, values, **options):
        batch = kafka.record_batch([value.encode() for value in values], timestamp_ms=int(time.time() * 1000), **options)

        def attempt(client):
            client.send_produce(topic, index, batch)
            if error := client.produce_answer()[1]:
                raise kafka.Refused(f'Produce {topic}-{index}', error)
            return True
        self.ask(attempt)


class Writer(threading.Thread):
    """An idempotent producer of payments. Their IDs are "PARTITION-OFFSET", which shows gaps and duplicates."""

    def __init__(self, cluster, topic):
        super().__init__(daemon=True)
        self.cluster, self.topic, self.stopping, self.has_finished = cluster, topic, threading.Event(), False
        self.start()

    def run(self):
        producer_id, epoch = self.cluster.ask(lambda client: client.init_producer_id())
        starts = self.cluster.offsets(self.topic)
        for sequence in itertools.count(0, 5):
            for index, start in enumerate(starts):
                payments = [f'{index}-{start + sequence + at} account-{random.randrange(100)} {random.randint(1, 1000)}' for at in range(5)]
                self.cluster.produce(self.topic, index, payments, producer_id=producer_id, epoch=epoch, sequence=sequence)
            if self.stopping.wait(0.3):
                break
        self.has_finished = True

    def finish(self):
        self.stopping.set()
        self.join()
        assert self.has_finished, f'the producer of {self.topic} failed'


class JavaClients(contextlib.ExitStack):
    """Runs StreamsTotals.java. Exiting kills its processes."""

    def __init__(self, directory):
        super().__init__()
        self.directory, self.application, self.starts = directory, None, 0
        self.class_path = f'{directory}{os.pathsep}{dependencies.kafka_streams_jars()}/*'
        dependencies.run(['javac', '-J-XX:TieredStopAtLevel=1', '-cp', self.class_path, '-d', '.',
                          str(pathlib.Path(__file__).parent / 'support/StreamsTotals.java')], directory)

    def launch(self, command, cluster, argument, settings, stdout=None):
        with (self.directory / f'{command}.log').open('ab') as errors:
            process = self.enter_context(subprocess.Popen(
                [dependencies.java(), *SMALL_JVM, f'-Djava.io.tmpdir={self.directory}', '-Dorg.slf4j.simpleLogger.showDateTime=true',
                 *(f'-Dclient.{setting}' for setting in settings), '-cp', self.class_path, 'StreamsTotals', command, cluster.servers(),
                 argument], stdin=subprocess.DEVNULL, stdout=stdout, stderr=errors, text=True))
        self.callback(process.kill)
        return process

    def run(self, command, cluster, argument=''):
        settings = [f'client.id={UNTHROTTLED_CLIENT}', 'auto.offset.reset=earliest']
        process = self.launch(command, cluster, argument, settings, subprocess.PIPE)
        output = process.communicate(timeout=TIMEOUT_S)[0]
        assert process.returncode == 0, f'the client "{command}" failed; see {command}.log'
        return [line.split() for line in output.splitlines()]

    def start_application(self, cluster):
        """Without local state, so that it restores its changelog. The timeouts outlast the downtime of an in-place migration."""
        self.starts += 1
        self.application = self.launch('application', cluster, str(self.directory / f'state-{self.starts}'), [
            'transaction.timeout.ms=180000', 'max.block.ms=180000', 'session.timeout.ms=10000', 'commit.interval.ms=500'])

    def stop_application(self):
        self.application.terminate()
        assert self.application.wait(TIMEOUT_S) == 128 + signal.SIGTERM, 'the application failed; see application.log'

    def wait_for_progress(self, cluster):
        """Until the application has committed payments that do not exist yet."""
        ends = cluster.offsets(INPUT)

        def committed():
            assert self.application.poll() is None, 'the application failed; see application.log'
            return cluster.committed_offsets(APPLICATION)
        wait_until(f'the application passes {ends}', committed,
                   lambda offsets: all(offsets.get((INPUT, index), 0) > end + 30 for index, end in enumerate(ends)))


class AgedKafka(Cluster):
    def __init__(self, directory):
        super().__init__(directory, FIRST_PORT)
        self.controller_node = self.add_node(CONTROLLER)
        self.nodes = [*self.brokers, self.controller_node]

    def launch_controller(self, jars, *settings):
        self.configure_controller(*settings)
        self.controller_node.launch_kafka(jars)

    def configure_controller(self, *settings):
        node = self.controller_node
        node.configure('process.roles=controller', f'node.id={node.id}', f'listeners=CONTROLLER://{node.host}:{node.port}',
                       *QUORUM, *settings)

    def restart_brokers(self, jars, *settings):
        in_place.stop(self.brokers)
        for node in self.brokers:
            id_key = 'node.id' if 'process.roles=broker' in settings else 'broker.id'
            node.configure(f'{id_key}={node.id}', f'listeners=PLAINTEXT://{node.host}:{node.port}', *settings)
            node.launch_kafka(jars)
        self.wait_until_ready()

    def start(self):
        self.launch_controller(dependencies.kafka_jars())
        self.restart_brokers(dependencies.kafka_jars(), 'process.roles=broker', *QUORUM)

    def stop(self):
        in_place.stop(self.brokers)
        in_place.stop([self.controller_node])

    def add_topic(self, name):
        def create():
            try:
                self.administer('create_topics', 5, timeout_ms=TIMEOUT_S * 1000, topics=[
                    {'name': name, 'num_partitions': len(PARTITIONS), 'replication_factor': len(NODES), 'assignments': [],
                     'configs': [{'name': key, 'value': value} for key, value in TOPICS[name].items()]}])
            except api.Refused as error:
                if error.errors != {'TOPIC_ALREADY_EXISTS'}:   # with ZooKeeper, a deletion completes later
                    raise
                return False
            return True
        wait_until(f'{name} is created', create)
        self.leaders(name)

    def delete_topic(self, name):
        self.administer('delete_topics', 4, topic_names=[name], timeout_ms=TIMEOUT_S * 1000)
        for node in NODES:
            self.ask(lambda client: name not in client.metadata(None)[1] or None, [node])

    def write_history(self, release, clients):
        clients.start_application(self)
        writers = [Writer(self, INPUT), Writer(self, EXPIRING)]
        self.delete_topic(RECREATED)
        self.add_topic(RECREATED)
        for index, number in itertools.product(PARTITIONS, range(20)):
            for topic in V0, V1, COMPACTED, RECREATED:
                self.produce(topic, index, [f'{release}-{number}-{at}' for at in range(3)], key=b'key-%d' % (number % 7))
            self.produce(ARCHIVE, index, [f'{release}-{number}-'.ljust(1000, 'x')] * 15)
        for topic, index in itertools.product((V1, RECREATED, ARCHIVE), PARTITIONS):
            self.ask(functools.partial(commit, topic=topic, index=index, offset=self.offsets(topic)[index] - 7))
        clients.wait_for_progress(self)
        for writer in writers:
            writer.finish()
        clients.stop_application()
        log(f'Wrote with Kafka {release}')

    def begin_with_zookeeper(self, zookeeper):
        zookeeper.config.write_text(f'dataDir={zookeeper.data}\nclientPort={zookeeper.port}\nclientPortAddress={zookeeper.host}\n'
                                    'admin.enableServer=false\n')
        zookeeper.launch_kafka(dependencies.zookeeper_kafka_jars(), 'org.apache.zookeeper.server.ZooKeeperServerMain')
        self.restart_brokers(dependencies.zookeeper_kafka_jars(), *WITH_ZOOKEEPER)
        for topic in TOPICS:
            self.add_topic(topic)
        # Reading the archive exceeds the default quota.
        self.administer('alter_client_quotas', 0, validate_only=False, entries=[
            {'entity': [{'entity_type': 'client-id', 'entity_name': name}],
             'ops': [{'key': 'consumer_byte_rate', 'value': rate, 'remove': False}]}
            for name, rate in ((None, 40_000.0), (UNTHROTTLED_CLIENT, 1e9))])

    def migrate_to_kraft(self):
        jars, controller = dependencies.bridge_kafka_jars(), self.controller_node
        cluster_id = self.ask(lambda client: client.metadata() and client.cluster_id)
        self.configure_controller(*MIGRATING)
        dependencies.run([dependencies.java(), *SMALL_JVM, '-cp', f'{jars}/*', 'kafka.tools.StorageTool', 'format', '--config',
                          str(controller.config), f'--cluster-id={cluster_id}'], controller.directory)
        controller.launch_kafka(jars)
        self.restart_brokers(jars, *MIGRATING, *QUORUM, 'inter.broker.protocol.version=3.9')
        controller.wait_for_log('to DUAL_WRITE state')
        self.restart_brokers(jars, 'process.roles=broker', *QUORUM)
        in_place.stop([controller])
        self.launch_controller(jars)
        controller.wait_for_log('Completing the ZK migration')
        self.wait_until_ready()

    def upgrade_features(self):
        """The quorum stays static."""
        with api.Connection(self.ports[1]) as client:
            rows = client.ask('api_versions', 4, client_software_name='system-test', client_software_version='1')['supported_features']
        for row in sorted(rows, key=lambda row: row['name'] != 'metadata.version'):
            if row['name'] != 'kraft.version':
                self.administer('update_features', 1, timeout_ms=TIMEOUT_S * 1000, validate_only=False, feature_updates=[
                    {'feature': row['name'], 'max_version_level': row['max_version'], 'upgrade_type': 1}])

    def age(self, clients):
        zookeeper = self.add_node(ZOOKEEPER)
        self.begin_with_zookeeper(zookeeper)
        self.write_history('2.8', clients)
        self.migrate_to_kraft()
        in_place.stop([zookeeper])
        self.write_history('3.9', clients)
        self.stop()
        self.start()
        self.upgrade_features()
        self.write_history('4.4', clients)
        self.stop()
        for topic, magic in ((V0, 0), (V1, 1)):
            assert first_magic(self.brokers[0], topic) == magic, f'{topic} has another message format'


def first_magic(node, topic):
    """The message format at the start of partition 0."""
    return (node.data / f'{topic}-0/{0:020}.log').read_bytes()[16]


def commit(client, topic, index, offset):
    client.coordinator(GROUP)   # creates the offsets topic
    client.commit_offset(GROUP, topic, index, offset)
    return True


def copy_aged_data(directory, clients):
    """Ages a cluster in `directory`, unless the cache has one. The cache gets its name last, so it is never incomplete."""
    if CACHE.exists():
        shutil.copytree(CACHE, directory)
        return
    log(f'Aging a cluster for {CACHE}')
    with AgedKafka(directory) as cluster:
        cluster.age(clients)
    staging = CACHE.with_suffix('.partial')
    shutil.rmtree(staging, ignore_errors=True)
    for node in cluster.nodes:
        shutil.copytree(node.data, staging / node.data.relative_to(directory))
    staging.rename(CACHE)

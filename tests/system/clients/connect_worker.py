"""A distributed Kafka Connect worker with exactly-once source support. Its jars are installed into build/bench on first use."""
import json
import pathlib
import subprocess
import sys
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Mapping
from typing import Any, Self

from support.broker import ROOT, free_port
from confluent_kafka import Consumer, KafkaError, Message, TopicPartition

sys.path.append(str(ROOT / 'bench/measure'))

import dependencies

TIMEOUT_S = 180
STRING_CONVERTER = 'org.apache.kafka.connect.storage.StringConverter'


def install(name: str) -> pathlib.Path:
    """The directory with the jars of bench/setup/NAME.xml."""
    return dependencies.maven_jars(name, dependencies.SETUP / f'{name}.xml')


class Worker:
    """Has Kafka's file connectors, and those whose jars are in `plugin`. Its configuration and log go into `directory`."""

    def __init__(self, servers: str, directory: pathlib.Path, plugin: pathlib.Path | None = None) -> None:
        self.url = f'http://127.0.0.1:{free_port()}'
        self.log, self.properties = directory / 'worker.log', directory / 'worker.properties'
        self.connectors: list[str] = []
        (directory / 'plugins').mkdir()
        if plugin:   # each entry in plugin.path gets its own class loader, so the jars must be one level down
            (directory / 'plugins/plugin').symlink_to(plugin.resolve())
        settings = {
            'bootstrap.servers': servers, 'group.id': 'connect', 'listeners': self.url, 'exactly.once.source.support': 'enabled',
            'config.storage.topic': 'connect-configs', 'offset.storage.topic': 'connect-offsets', 'status.storage.topic': 'connect-status',
            **{f'{kind}.storage.replication.factor': 3 for kind in ('config', 'offset', 'status')},
            'key.converter': STRING_CONVERTER, 'value.converter': STRING_CONVERTER, 'offset.flush.interval.ms': 1000,
            'plugin.path': directory / 'plugins', 'plugin.discovery': 'service_load', 'scheduled.rebalance.max.delay.ms': 1000}
        self.properties.write_text(''.join(f'{key}={value}\n' for key, value in settings.items()))

    def __enter__(self) -> Self:
        with open(self.log, 'wb') as log:
            self.process = subprocess.Popen(
                [dependencies.java(), '-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', f'{install("kafka-connect")}/*',
                 f'-Dlog4j2.configurationFile={dependencies.SETUP}/log4j2.properties',
                 'org.apache.kafka.connect.cli.ConnectDistributed', self.properties], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()

    def request(self, method: str, path: str, body: object = None) -> Any:
        """Retries, because Connect rejects requests while it starts or rebalances."""
        request = urllib.request.Request(self.url + path, None if body is None else json.dumps(body).encode(),
                                         {'Content-Type': 'application/json'}, method=method)
        deadline = time.monotonic() + TIMEOUT_S
        while True:
            try:
                with urllib.request.urlopen(request, timeout=30) as response:
                    return json.load(response)
            except urllib.error.HTTPError as error:
                problem = f'{error}: {error.read().decode()}'
                assert error.code != 400, f'{method} {path}: {problem}'
            except OSError as error:
                problem = str(error)
            assert self.process.poll() is None, f'The worker exited with {self.process.returncode}'
            assert time.monotonic() < deadline, f'{method} {path}: {problem}'
            time.sleep(0.5)

    def create_connector(self, name: str, config: Mapping[str, object]) -> None:
        """Uses PUT, which is safe to retry."""
        self.request('PUT', f'/connectors/{name}/config', {**config, 'tasks.max': 1})
        self.connectors.append(name)

    def verify_no_failures(self) -> None:
        for name in self.connectors:
            status = self.request('GET', f'/connectors/{name}/status')
            for part in status['connector'], *status['tasks']:
                assert part['state'] != 'FAILED', f'Connector {name} failed: {part.get("trace")}'

    def wait_until(self, condition: Callable[[], object]) -> bool:
        """Returns False after a timeout, so that the caller can report what is missing."""
        deadline = time.monotonic() + TIMEOUT_S
        while time.monotonic() < deadline:
            self.verify_no_failures()
            if condition():
                return True
            time.sleep(1)
        return False


def read_committed(servers: str, topic: str) -> list[Message]:
    """The committed records of all partitions, each partition in order."""
    consumer = Consumer({'bootstrap.servers': servers, 'group.id': 'reader', 'isolation.level': 'read_committed',
                         'enable.partition.eof': True, 'enable.auto.commit': False, 'log_level': 0})
    try:
        unfinished = set(consumer.list_topics(topic, 30).topics[topic].partitions)
        consumer.assign([TopicPartition(topic, partition, 0) for partition in unfinished])
        records, deadline = [], time.monotonic() + TIMEOUT_S
        while unfinished:
            assert time.monotonic() < deadline, f'Timed out reading partitions {sorted(unfinished)} of {topic}'
            for message in consumer.consume(1000, 0.2):
                if not message.error():
                    records.append(message)
                elif message.error().code() == KafkaError._PARTITION_EOF:
                    unfinished.discard(message.partition())
        return records
    finally:
        consumer.close()

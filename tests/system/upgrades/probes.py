"""Reads the stored state that Kafka's APIs do not return. The recorders store the results, and the tests repeat the probes."""
import json
import subprocess
import time
from collections.abc import Callable
from typing import Any

from support import api, inventory, kafka
from support.broker import Broker, free_port

FIFTY_YEARS_MS = 50 * 365 * 86_400_000
# A broker reports the default of min.insync.replicas for this replication factor.
PROBE_SETTINGS = ('default.replication.factor=3',)


def cli_json(broker: Broker, *arguments: str) -> Any:
    command = [str(broker.program.with_name('jackdaw')), '-b', f'127.0.0.1:{broker.port}', '-o', 'json', *arguments]
    done = subprocess.run(command, capture_output=True, text=True, timeout=90, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return json.loads(done.stdout)


def broker_configs(broker: Broker) -> dict[str, str | None]:
    """The effective values, including defaults."""
    resources = [{'resource_type': inventory.BROKER, 'resource_name': '1', 'configuration_keys': None}]
    with api.Connection(broker.port) as client:
        rows = client.ask('describe_configs', 3, resources=resources)['results'][0]['configs']
    return {row['name']: row['value'] for row in rows}


def write_backfill(client: api.Connection) -> None:
    """Creates the topic `backfill`, whose records have old timestamps and a stored arrival time."""
    def request(name: str, version: int, **fields: Any) -> None:
        api.patiently(lambda: client.ask(name, version, **fields))
    # An arrival time is rounded up by a hundredth of the retention, and applies only once it has passed.
    request('create_topics', 7, timeout_ms=10_000, topics=[
        {'name': 'backfill', 'num_partitions': 1, 'replication_factor': 1, 'configs': [{'name': 'retention.ms', 'value': '100000'}]}])
    request('produce', 9, transactional_id=None, acks=-1, timeout_ms=10_000,
            topic_data=[{'name': 'backfill', 'partition_data': [{'index': 0, 'records': kafka.record_batch([b'late'])}]}])
    request('incremental_alter_configs', 1, resources=[{'resource_type': inventory.TOPIC, 'resource_name': 'backfill', 'configs': [
        {'name': 'retention.ms', 'config_operation': 0, 'value': str(FIFTY_YEARS_MS)}]}])
    time.sleep(1.1)


def resend(broker: Broker, *options: str) -> Any:
    # No record has a schema. The unused port keeps the CLI from trying the default one.
    return cli_json(broker, '--registry', f'http://127.0.0.1:{free_port()}', 'record', 'resend', 'dead-letters', '--to', 'resent', *options)


PROBES: dict[str, Callable[[Broker], Any]] = {
    'backfill expiry': lambda broker: cli_json(broker, 'log', 'explain', 'backfill-0')['oldest_segment_goes'],
    'records to resend': lambda broker: resend(broker, '--dry-run')[0]['records'],
    'min.insync.replicas': lambda broker: broker_configs(broker)['min.insync.replicas'],
    'jackdaw.log.remote.backup': lambda broker: broker_configs(broker)['jackdaw.log.remote.backup'],
}


def run_probes(broker: Broker, names: list[str]) -> dict[str, Any]:
    return {name: PROBES[name](broker) for name in names}

"""Switches the nodes of an Apache Kafka cluster to Jackdaw and back, on the same directories and ports."""
import json
import os
import signal
import subprocess
import sys
import time
from collections.abc import Sequence

import apache_kafka
from support import broker   # tests/system

Nodes = Sequence[apache_kafka.Node]
# Nodes on one machine would share these ports. Kafka ignores both settings.
SETTINGS = ('jackdaw.http.listeners=', 'jackdaw.schema.registry.listeners=')


def stop(nodes: Nodes, how: signal.Signals = signal.SIGTERM, timeout_s: float = 300) -> None:
    """Kills nodes that exceed the timeout: Kafka's last voter waits minutes for a majority."""
    processes = [node.process for node in nodes if node.process]
    for process in processes:
        process.send_signal(how)
    deadline = time.monotonic() + timeout_s
    for process in processes:
        try:
            process.wait(max(0, deadline - time.monotonic()))
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()


def storage_command(command: str, node: apache_kafka.Node) -> list[str]:
    return [str(broker.BIN / 'jackdaw'), 'storage', command, '--config', str(node.directory / 'server.properties')]


def save_metadata(nodes: Nodes) -> str:
    """Returns the path of the most complete node's file."""
    saved = []
    for node in nodes:
        path = node.directory / 'cluster.metadata'
        path.unlink(missing_ok=True)
        report = json.loads(subprocess.check_output([*storage_command('export-kafka', node), '--save-metadata', str(path), '-o', 'json']))
        saved.append((report['metadata_term'], report['metadata_index'], str(path)))
    return max(saved)[2]


def storage(command: str, node: apache_kafka.Node, *options: str) -> float:
    """Executes a `jackdaw storage` subcommand, and returns its peak resident memory in MiB."""
    words = [*storage_command(command, node), *options, '--execute']
    with subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        output = ''.join(process.stdout or ())
        _, status, usage = os.wait4(process.pid, 0)
    if status != 0:
        sys.exit(f'{command} failed (node={node.id}):\n{output}')
    return usage.ru_maxrss / 1024


def launch_jackdaw(node: apache_kafka.Node) -> None:
    node.launch_program([str(broker.BIN / 'jackdawd')])

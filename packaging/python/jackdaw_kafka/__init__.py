"""Private Kafka-compatible clusters for tests. A thin wrapper around `jackdaw dev`."""
import json
import os
import subprocess
import tempfile
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal

from ._programs import JackdawError, find_cli

__all__ = ['Cluster', 'JackdawError', 'Node']


@dataclass(frozen=True)
class Node:
    id: int
    address: str
    pid: int | None   # None if the node is stopped
    state: Literal['running', 'paused', 'stopped']


class Cluster:
    """A running cluster on free loopback ports. It stops at `close`, at the end of a `with` block, or when this process exits.

    `topics` lists topic names, or maps them to partition counts. `overrides` contains broker settings, and `listeners` additional
    listeners such as `SASL_SSL://localhost`. The data and the server logs are deleted when the cluster stops, unless you pass `dir`.
    """

    bootstrap_servers: str
    schema_registry_url: str   # of the first running node, so it can change after a node command
    console_url: str   # likewise
    listeners: dict[str, str]   # the bootstrap servers of each additional listener, by its name in upper case
    dir: Path

    def __init__(self, *, nodes: int = 1, topics: Mapping[str, int] | Iterable[str] | None = None,
                 overrides: Mapping[str, str | int | bool] | None = None, listeners: Iterable[str] | None = None,
                 dir: str | os.PathLike[str] | None = None) -> None:
        self._command = [str(find_cli()), '-o', 'json', 'dev']
        options = ['--port', '0', '--control-stdin', '--nodes', str(nodes)]
        if isinstance(topics, Mapping):
            topics = [f'{name}:{partitions}' for name, partitions in topics.items()]
        for option, values in ('--topic', topics), ('--listener', listeners):
            for item in [values] if isinstance(values, str) else values or ():
                options += [option, item]
        for key, value in (overrides or {}).items():
            options += ['--override', f'{key}={json.dumps(value) if isinstance(value, bool) else value}']
        if dir is not None:
            options += ['--dir', os.path.abspath(dir)]

        self._stderr = tempfile.TemporaryFile('w+', errors='replace')   # an unread pipe could block the supervisor
        # The new session keeps Ctrl-C from stopping the cluster before the test's own cleanup has run.
        self._process = subprocess.Popen(self._command + options, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self._stderr,
                                         start_new_session=True)
        try:
            assert self._process.stdout
            status = json.loads(self._process.stdout.readline())
        except ValueError:
            raise JackdawError(f'The cluster failed to start:\n{self._shut_down()}') from None
        except BaseException:   # such as KeyboardInterrupt
            self._shut_down()
            raise
        self._update(status)

    def __enter__(self) -> Cluster:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def nodes(self) -> list[Node]:
        """Returns the current state of each node."""
        return [Node(node['id'], node['address'], node['pid'], node['state']) for node in json.loads(self._run('status'))['nodes']]

    def stop(self, node_id: int) -> None:
        """Shuts a node down gracefully."""
        self._node_command('stop', node_id)

    def kill(self, node_id: int) -> None:
        """Crashes a node with SIGKILL. Leadership moves sooner than in Kafka, so use `pause` to test timeouts."""
        self._node_command('kill', node_id)

    def start(self, node_id: int) -> None:
        """Restarts a stopped or killed node, with the same data and ports."""
        self._node_command('start', node_id)

    def pause(self, node_id: int) -> None:
        """Freezes a node with SIGSTOP. Its connections stay open, but it does not respond."""
        self._node_command('pause', node_id)

    def resume(self, node_id: int) -> None:
        """Resumes a paused node."""
        self._node_command('resume', node_id)

    def close(self) -> None:
        """Stops the cluster. Raises JackdawError if a node has exited unexpectedly. Further calls have no effect."""
        if self._stderr.closed:
            return
        errors = self._shut_down()
        if self._process.returncode != 0:
            raise JackdawError(f'The cluster failed with exit status {self._process.returncode}:\n{errors}')

    def _update(self, status: dict[str, Any]) -> None:
        self.bootstrap_servers = status['bootstrap_servers']
        self.schema_registry_url = status['schema_registry_url']
        self.console_url = status['console_url']
        self.listeners = {listener['listener']: listener['bootstrap_servers'] for listener in status.get('listeners', ())}
        self.dir = Path(status['dir'])

    def _node_command(self, action: str, node_id: int) -> None:
        self._run(action, str(node_id))
        self._update(json.loads(self._run('status')))

    def _run(self, *arguments: str) -> str:
        result = subprocess.run([*self._command, *arguments, '--dir', self.dir], stdin=subprocess.DEVNULL, capture_output=True, text=True)
        if result.returncode != 0:
            raise JackdawError(f'jackdaw dev {" ".join(arguments)} failed:\n{result.stderr.strip()}')
        return result.stdout

    def _shut_down(self) -> str:
        """Returns the supervisor's error output."""
        with self._stderr, self._process:
            # Closing stdin is not enough: a forked child of this process may hold the pipe open.
            self._process.terminate()
            self._process.wait()
            self._stderr.seek(0)
            return self._stderr.read().strip()

"""The servers that are compared, each on loopback with data of its own: start, stop, CPU time, memory."""
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / 'tests/system'))

import apache_kafka   # noqa: E402
import encryption   # noqa: E402
from support import broker   # noqa: E402  (tests/system: how to start jackdawd)
from support import kafka   # noqa: E402

BIN = broker.BIN
SCHEDULER_CLOCK = 2   # of clock_getcpuclockid(3), which Python doesn't offer


def memory_mib(pid: int, field: str = 'VmRSS') -> float:
    return int(re.findall(rf'{field}:\s+(\d+)', pathlib.Path(f'/proc/{pid}/status').read_text())[0]) / 1024


def cpu_of(pid):
    """User and system time of all threads of a process so far: what /proc/PID/stat shows, but in ns instead of ticks of 10 ms.
    Unlike a sum over /proc/PID/task, it includes threads that have exited and does not race with them."""
    return time.clock_gettime((~pid << 3) | SCHEDULER_CLOCK)


def stop_gracefully(node: broker.Broker) -> None:
    if status := node.stop(timeout_s=120):
        sys.exit(f'jackdawd exited with status {status}:\n{node.output()[-2000:]}')


class Server:
    """`settings` are key=value, Kafka's keys for both; `tls` adds a listener with TLS. After start(): port, tls_port if there
    is one, pid, startup_ms, data."""
    name = ''
    tls_port = None

    def start(self, settings):
        raise NotImplementedError

    def stop(self):
        raise NotImplementedError

    def restart(self) -> None:
        """Shuts down gracefully, and starts on the same data and port."""
        raise NotImplementedError

    def with_listeners(self, settings, port, controller_port=None):
        if not settings.get('tls'):
            return settings
        self.tls_port = broker.free_port()
        others = {key: value for key, value in settings.items() if key != 'tls'}
        return {**others, **encryption.listeners(port, self.tls_port, controller_port)}

    def cpu_s(self):
        return cpu_of(self.pid)

    def rss_mib(self):
        return memory_mib(self.pid)

    def client(self):
        return kafka.Client(self.port)

    def drop_from_page_cache(self, topic: str) -> None:
        """The topic's next reader has to wait for the disk."""
        os.sync()
        for segment in self.data.rglob(f'{topic}-*/*.log'):
            with segment.open('rb') as file:
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


class Jackdaw(Server):
    name = 'jackdaw'
    program = broker.PROGRAM

    def start(self, settings):
        port = broker.free_port()
        settings = self.with_listeners(settings, port)
        self.broker = broker.Broker([f'{key}={value}' for key, value in settings.items()], program=self.program, port=port)
        self.broker.start()
        self.port, self.pid, self.data = self.broker.port, self.broker.process.pid, self.broker.data
        self.startup_ms = 1000 * self.broker.startup_s

    def stop(self):
        try:
            stop_gracefully(self.broker)
        finally:
            self.broker.__exit__()

    def restart(self) -> None:
        self.broker.stop()
        self.pid = self.broker.start().process.pid


class Before(Jackdaw):
    """Another jackdawd, of an earlier version: `program` has to be set."""
    name = 'before'


class Kafka(Server):
    name = 'kafka'

    def start(self, settings):
        self.port, controller_port = broker.free_port(), broker.free_port()
        settings = self.with_listeners(settings, self.port, controller_port)
        self.node = apache_kafka.Node(1, self.port, controller_port)
        self.startup_ms = 1000 * apache_kafka.start([self.node], [f'{key}={value}' for key, value in settings.items()])
        self.pid, self.data = self.node.pid, self.node.data

    def stop(self):
        self.node.remove()

    def restart(self) -> None:
        self.node.restart()
        self.pid = self.node.pid


class Floor(Server):
    """bench/floor: the bare work, so no settings."""
    name = 'floor'

    def start(self, settings):
        self.folder = tempfile.mkdtemp(prefix='jackdaw-floor-')
        self.port = broker.free_port()
        self.process = subprocess.Popen([BIN / 'bench_floor', str(self.port), self.folder], stdin=subprocess.DEVNULL)
        self.pid = self.process.pid
        deadline = time.monotonic() + 10
        while time.monotonic() < deadline:
            try:
                self.client().socket.close()
                return
            except OSError:
                time.sleep(0.001)
        self.stop()
        sys.exit('Baseline server failed to start: bench_floor is not listening')

    def stop(self):
        self.process.send_signal(signal.SIGTERM)
        self.process.wait()
        shutil.rmtree(self.folder, ignore_errors=True)


class Fleet:
    """Running servers by name; one is restarted only when a scenario wants other settings or a fresh one."""

    def __init__(self, names, warm_up):
        self.makers = {maker.name: maker for maker in (Kafka, Before, Jackdaw, Floor) if maker.name in names}
        self.running, self.warm_up = {}, warm_up

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for name in list(self.running):
            self.stop(name)

    def stop(self, name):
        if name in self.running:
            self.running.pop(name)[0].stop()

    def get(self, name, settings):
        """A warm server with these settings."""
        if name in self.running and self.running[name][1] != settings:
            self.stop(name)
        if name not in self.running:
            self.fresh(name, settings)
            self.warm_up(self.running[name][0])
        return self.running[name][0]

    def fresh(self, name, settings):
        """One that has just started, on empty data."""
        self.stop(name)
        server = self.makers[name]()
        server.start(settings)
        self.running[name] = (server, settings)
        return server

"""Starts and stops jackdawd for a test: its own port, its own data, nothing left behind."""
import atexit
import os
import pathlib
import random
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import time

from support import kafka

ROOT = pathlib.Path(__file__).resolve().parents[3]
BIN = pathlib.Path(os.environ.get('JACKDAW_BIN', ROOT / 'build/release/bin'))
PROGRAM = BIN / 'jackdawd'
SHARDS = os.environ.get('JACKDAW_SHARDS') or os.environ.get('JACKDAW_DEFAULT_SHARDS')


PORTS = range(12_000, 32_000)
HELD = []   # sockets whose ports are this process's until it ends


@atexit.register
def release_ports():
    """Otherwise, each socket causes a ResourceWarning in the output of a test."""
    for holder in HELD:
        holder.close()


def free_port(beside=()):
    """A port that no other test gets as long as this one runs, and with it those at the distances `beside`. A socket that doesn't
    listen holds each; servers may listen there all the same. Below what the system gives to outgoing connections."""
    pick = random.Random(os.getpid() * 1_000_003 + time.monotonic_ns())
    while True:
        port, holders = pick.choice(PORTS), []
        try:
            for distance in (0, *beside):
                holders.append(socket.socket())
                holders[-1].bind(('', port + distance))
        except OSError:
            for holder in holders:
                holder.close()
            continue
        for holder in holders:
            holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)   # only now: two that have it before may share a port
        HELD.extend(holders)
        return port


def resident_mib(pid: int) -> float:
    with open(f'/proc/{pid}/status') as file:
        return next(int(line.split()[1]) for line in file if line.startswith('VmRSS')) / 1024


class Broker:
    def __init__(self, overrides=(), properties=None, environment=None, data=None, port=None, program=PROGRAM):
        """`properties` is the text of a server.properties; without it and without `data` the broker gets a folder of
        its own. `overrides` are key=value. `program` is the jackdawd to run."""
        self.program = program
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix='jackdaw-test-'))
        self.port = port or free_port()
        self.data = pathlib.Path(data or self.folder / 'data')
        self.environment = environment or {}
        self.arguments = []
        if properties is not None:
            path = self.folder / 'server.properties'
            path.write_text(properties)
            self.arguments.append(str(path))
        else:
            overrides = (f'listeners=PLAINTEXT://127.0.0.1:{self.port}', f'log.dirs={self.data}', *overrides)
            for key in ('jackdaw.http.listeners=', 'jackdaw.schema.registry.listeners='):   # many brokers run side by side
                if self.program == PROGRAM and not any(o.startswith(key) for o in overrides):
                    overrides = (key, *overrides)
            if SHARDS and not any(o.startswith('jackdaw.shards=') for o in overrides):
                overrides = (f'jackdaw.shards={SHARDS}', *overrides)
        for override in overrides:
            self.arguments += ['--override', override]
        self.command = ()   # what runs the program, before its name
        self.process = None
        self.output_path = self.folder / 'output'

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        self.kill()
        shutil.rmtree(self.folder, ignore_errors=True)

    def launch(self):
        keep = {name: value for name, value in os.environ.items() if not name.startswith('KAFKA_') and name != 'CLUSTER_ID'}
        with open(self.output_path, 'ab') as output:
            self.process = subprocess.Popen([*self.command, self.program, *self.arguments], cwd=self.folder,
                                            env={**keep, **self.environment}, stdin=subprocess.DEVNULL, stdout=output,
                                            stderr=subprocess.STDOUT)
        return self

    def start(self, timeout_s=30):
        """Returns when a metadata answer names the broker; self.startup_s says how long after exec that was."""
        began = time.monotonic()
        self.launch()
        while True:
            try:
                with kafka.Client(self.port, timeout_s=timeout_s) as client:
                    brokers, _ = client.metadata()
                    if brokers:
                        self.startup_s = time.monotonic() - began
                        return self
            except OSError:
                pass
            if self.process.poll() is not None:
                raise AssertionError(f'jackdawd ended with {self.process.returncode}:\n{self.output()}')
            if time.monotonic() > began + timeout_s:
                self.kill()
                raise AssertionError(f'no answer on port {self.port} within {timeout_s} s:\n{self.output()}')
            time.sleep(0.0005)   # the kernel tells nobody when a port opens

    def output(self):
        return self.output_path.read_text(errors='replace')

    def said(self, *patterns, timeout_s=30):
        """The output, once it has all these patterns: a thread of its own writes the log, a moment after what it tells of."""
        deadline = time.monotonic() + timeout_s
        while True:
            is_last_look = self.process.poll() is not None or time.monotonic() > deadline
            output = self.output()
            missing = [pattern for pattern in patterns if not re.search(pattern, output)]
            if not missing:
                return output
            if is_last_look:
                raise AssertionError(f'jackdawd does not say {missing}:\n{output}')
            time.sleep(0.01)

    def client(self):
        return kafka.Client(self.port)

    def kill(self):
        if self.process and self.process.poll() is None:
            self.process.send_signal(signal.SIGKILL)
        if self.process:
            self.process.wait()

    def stop(self, timeout_s=30):
        """SIGTERM; the exit status."""
        self.process.send_signal(signal.SIGTERM)
        return self.process.wait(timeout_s)

    def refusal(self, timeout_s=20):
        """For a broker that must not start: (exit status, what it said)."""
        self.launch()
        try:
            return self.process.wait(timeout_s), self.output()
        except subprocess.TimeoutExpired:
            self.kill()
            raise AssertionError(f'it runs, though it should have refused to:\n{self.output()}') from None

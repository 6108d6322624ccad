"""A cluster and its clients' programs, all of which get SIGKILL now and then: for exactly_once and word_count."""
import os
import pathlib
import subprocess
import tempfile
import time

from support import broker
from support.three_nodes import Jackdaws

HERE = pathlib.Path(__file__).resolve().parent
WORKERS = 3


def java(jars, source):
    """The command that runs a source file beside this one."""
    return ['java', '-Xmx256m', '-XX:TieredStopAtLevel=1', '-Dorg.slf4j.simpleLogger.defaultLogLevel=off', '-cp', f'{jars}/*',
            str(HERE / source)]


class OneNode:
    """What is asked of Jackdaws, of a single node."""

    def __init__(self):
        self.broker = broker.Broker(('log.flush.interval.messages=1',))

    def __enter__(self):
        self.broker.start()
        return self

    def __exit__(self, *_):
        self.broker.__exit__()

    def servers(self):
        return f'127.0.0.1:{self.broker.port}'

    def create_topic(self, name, partitions):
        with self.broker.client() as client:
            client.create_topic(name, partitions, (), 1)

    def kill_one(self, pick, away_s):
        self.broker.kill()
        time.sleep(away_s)
        self.broker.start()


class ThreeNodes(Jackdaws):
    def __init__(self):
        super().__init__(('default.replication.factor=3',))

    def kill_one(self, pick, away_s):
        process = pick.choice(self.each_process())
        process.kill()
        time.sleep(away_s)
        process.launch()
        self.wait_for_all()


class Workers:
    """Processes that are told by their environment where the cluster is and who they are."""

    def __init__(self, command, servers, **settings):
        self.command, self.servers, self.settings, self.running = command, servers, settings, {}
        self.scratch = tempfile.TemporaryDirectory(prefix='jackdaw-workers-')
        for number in range(WORKERS):
            self.start(number)

    def start(self, number):
        environment = {**os.environ, **self.settings, 'BOOTSTRAP': self.servers, 'TRANSACTIONAL_ID': f'worker-{number}',
                       'SCRATCH': self.scratch.name}
        self.running[number] = subprocess.Popen(self.command, env=environment, stdin=subprocess.DEVNULL,
                                                stdout=subprocess.DEVNULL)

    def kill(self, number):
        self.running[number].kill()
        self.running[number].wait()

    def revive(self):
        """Those that ended by themselves, as a supervisor would."""
        ended = [number for number, process in self.running.items() if process.poll() is not None]
        for number in ended:
            self.start(number)
        return len(ended)

    def end(self):
        for number in self.running:
            self.kill(number)
        self.scratch.cleanup()


def trouble(cluster, workers, pick, seconds):
    """SIGKILL to somebody, again and again. How many nodes and workers it was."""
    nodes = killed = 0
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        time.sleep(pick.uniform(0.2, 2))
        if pick.random() < 0.4:
            cluster.kill_one(pick, pick.uniform(0, 1))
            nodes += 1
        else:
            number = pick.randrange(WORKERS)
            workers.kill(number)
            workers.start(number)
            killed += 1
        workers.revive()
    return nodes, killed

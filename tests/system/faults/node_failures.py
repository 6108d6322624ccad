#!/usr/bin/env python3
"""Three nodes that are killed, paused, cut off, restarted in turn and have a full disk, one after the other, while clients write,
read and commit. Everything acknowledged has to be there in the end, once and in order; no client is told of an error; readers
saw what is there; committed offsets are kept.

    node_failures.py --rounds 20     each round has every kind of failure once, in an order of its own

Without root, or where there are no network namespaces, nodes aren't cut off and have no small disks; the test says so.
"""
import argparse
import os
import pathlib
import random
import signal
import subprocess
import sys
import tempfile
import time

from support import network
from support.checked_clients import SETTINGS, TOPIC, Clients
from kill_nine import run_seeded
from support.three_nodes import NODES, Jackdaws

IN_NETWORK = 'JACKDAW_TEST_NETWORK'   # names it, for the process in it
DISK_BYTES = 96 << 20


class Failures:
    """Each method has one kind of trouble begin and end."""

    def __init__(self, cluster, pick, net):
        self.cluster, self.pick, self.net = cluster, pick, net

    def kinds(self):
        return ['kill', 'kill_controller', 'pause', 'roll', *(['cut_off', 'cut_off_one_way', 'fill_disk'] if self.net else [])]

    def any_node(self):
        return self.pick.choice(NODES)

    def kill(self, node=None):
        node = node or self.any_node()
        self.cluster.kill(node)
        time.sleep(self.pick.uniform(0, 1))
        self.cluster.launch(node)

    def kill_controller(self):
        self.kill(self.cluster.controller())

    def pause(self):
        node = self.any_node()
        self.cluster.signal(node, signal.SIGSTOP)
        time.sleep(self.pick.uniform(0.5, 3))
        self.cluster.signal(node, signal.SIGCONT)

    def roll(self):
        for node in NODES:
            self.cluster.stop(node)
            self.cluster.launch(node)
            self.cluster.wait_for(TOPIC)

    def cut_off(self, directions=('to', 'from')):
        self.net.cut(self.any_node(), directions)
        time.sleep(self.pick.uniform(0.5, 3))
        self.net.mend()

    def cut_off_one_way(self):
        self.cut_off([self.pick.choice(['to', 'from'])])

    def fill_disk(self):
        ballast = self.cluster.brokers[self.any_node()].data.parent / 'ballast'
        with open(ballast, 'wb', buffering=0) as file:
            try:
                while file.write(bytes(1 << 20)):
                    pass
            except OSError:
                time.sleep(self.pick.uniform(0.5, 2))
        ballast.unlink()


def rounds(arguments, cluster, net):
    pick = random.Random(arguments.seed)
    cluster.create_topic(TOPIC, len(NODES))
    clients, failures, times = Clients(cluster), Failures(cluster, pick, net), []
    clients.go_on()
    for _ in range(arguments.rounds):
        kinds = [kind for kind in failures.kinds() if not arguments.only or kind in arguments.only]
        for kind in pick.sample(kinds, len(kinds)):
            began = time.monotonic()
            getattr(failures, kind)()
            clients.go_on()
            gap = max(writer.longest_gap_s(began)[0] for writer in clients.writers)
            times.append(f'{kind} {1000 * gap:.0f} ms')
            print(f'{kind}: no acknowledgement for {1000 * gap:.0f} ms at most', flush=True)
    clients.check()
    print(f'{len(times)} failures: {sum(writer.sent for writer in clients.writers)} records, each there once; '
          f'{clients.committer.acknowledged} commits kept; readers saw the same')


def with_nodes(arguments, net):
    places = {}
    if net:   # mounted for this process and its children only: ip netns exec gave it a namespace for that
        for node in NODES:
            disk = pathlib.Path(os.environ['JACKDAW_TEST_DISKS'], str(node))
            disk.mkdir()
            subprocess.run(['mount', '-t', 'tmpfs', '-o', f'size={DISK_BYTES}', 'jackdaw-test', disk], check=True)
            places[node] = disk / 'data'
        inside = {'hosts': {node: network.host(node) for node in NODES}, 'command': {node: net.inside(node) for node in NODES},
                  'data': places}
    with Jackdaws(SETTINGS, **(inside if net else {})) as cluster:
        try:
            rounds(arguments, cluster, net)
        except (AssertionError, OSError, ValueError) as failure:
            said = '\n'.join(f'-- node {node}:\n{cluster.output(node)}' for node in NODES)
            raise AssertionError(f'{failure}\n{said}\n') from failure


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('--rounds', type=int, default=1)
    parser.add_argument('--seed', type=int, default=None)
    parser.add_argument('--only', action='append', help='this kind of failure')
    arguments = parser.parse_args()
    if name := os.environ.get(IN_NETWORK):
        return run_seeded('node_failures', lambda a: with_nodes(a, network.Network(NODES, name)), arguments)
    if why := network.why_not():
        print(f'skipped: cut_off, cut_off_one_way, fill_disk: {why}', flush=True)
        return run_seeded('node_failures', lambda a: with_nodes(a, None), arguments)
    with network.Network(NODES) as net, tempfile.TemporaryDirectory(prefix='jackdaw-test-') as disks:
        environment = {**os.environ, IN_NETWORK: net.name, 'JACKDAW_TEST_DISKS': disks}
        return subprocess.run([*net.inside(network.CLIENTS), sys.executable, *sys.argv], env=environment, check=False).returncode


if __name__ == '__main__':
    sys.exit(main())

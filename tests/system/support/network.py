"""A network of namespaces in which nodes can be cut off: three hosts, one for the clients, and a router between them. Needs root.

    the test          with Network() as network: network.run(a command of the clients)
    what it runs      cuts and mends with cut() and mend()
"""
import os
import pathlib
import subprocess

from support import namespaces

PREFIX = 'jackdaw-test-'
CLIENTS = 0


def host(number):
    return f'10.213.{number}.2'


def ip(*words, check=True):
    return subprocess.run(['ip', *words], check=check, stdin=subprocess.DEVNULL, capture_output=True, text=True)


class Network:
    def __init__(self, nodes=(1, 2, 3), name=None):
        self.nodes, self.name = nodes, name or f'{PREFIX}{os.getpid()}'

    def space(self, number):
        return f'{self.name}-{number}'

    @property
    def router(self):
        return self.space('router')

    def inside(self, number):
        """What stands before a command to run it on that host."""
        return 'ip', 'netns', 'exec', self.space(number)

    def nft(self, *words):
        subprocess.run(['ip', 'netns', 'exec', self.router, 'nft', *words], check=True, stdin=subprocess.DEVNULL)

    def __enter__(self):
        remove_old()
        try:
            ip('netns', 'add', self.router)
            subprocess.run([*self.inside('router'), 'sh', '-c', 'echo 1 > /proc/sys/net/ipv4/ip_forward'], check=True)
            for number in (CLIENTS, *self.nodes):
                self.add_host(number)
            self.nft('add table ip cuts; add chain ip cuts forward { type filter hook forward priority 0; }')
            return self
        except BaseException:
            self.__exit__()
            raise

    def __exit__(self, *_):
        for number in ('router', CLIENTS, *self.nodes):
            ip('netns', 'del', self.space(number), check=False)   # and its devices with it

    def add_host(self, number):
        space, there = self.space(number), f'host{number}'
        ip('netns', 'add', space)
        ip('link', 'add', 'eth0', 'netns', space, 'type', 'veth', 'peer', 'name', there, 'netns', self.router)
        ip('-n', self.router, 'addr', 'add', f'10.213.{number}.1/24', 'dev', there)
        ip('-n', space, 'addr', 'add', f'{host(number)}/24', 'dev', 'eth0')
        ip('-n', self.router, 'link', 'set', there, 'up')
        for device in ('lo', 'eth0'):
            ip('-n', space, 'link', 'set', device, 'up')
        ip('-n', space, 'route', 'add', 'default', 'via', f'10.213.{number}.1')

    def cut(self, number, directions=('to', 'from')):
        """Nothing reaches the host any more, or nothing that it sends arrives, or both; nobody is told."""
        for direction in directions:
            self.nft(f'add rule ip cuts forward ip {"daddr" if direction == "to" else "saddr"} {host(number)} drop')

    def mend(self):
        self.nft('flush chain ip cuts forward')


def remove_old():
    """Those of tests that were killed."""
    for line in ip('netns', 'list', check=False).stdout.splitlines():
        name = line.split()[0]
        if name.startswith(PREFIX) and not pathlib.Path('/proc', name[len(PREFIX):].split('-')[0]).exists():
            ip('netns', 'del', name, check=False)


def why_not():
    """Why there can't be such a network here; None if there can."""
    if os.geteuid() != 0:
        return namespaces.skip_reason('only root can make network namespaces')
    try:
        with Network(nodes=()):
            return None
    except (OSError, subprocess.CalledProcessError) as failure:
        said = getattr(failure, 'stderr', None)
        return namespaces.skip_reason(f'no network namespaces here: {(said or str(failure)).strip()}')

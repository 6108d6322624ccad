"""Memory limits that the kernel enforces, in children of this process's own cgroup. Supports cgroup v1 and v2."""
import contextlib
import os
import pathlib
from typing import Self


class UnavailableError(Exception):
    """This process cannot create a cgroup with a memory limit."""


def own_cgroup() -> tuple[pathlib.Path, bool]:
    """The directory, and whether it is of cgroup v2. A machine with both versions has the memory controller in v1."""
    paths = {controller: path for _, controllers, path in (line.split(':', 2) for line in read_lines('/proc/self/cgroup'))
             for controller in controllers.split(',')}
    is_v2 = 'memory' not in paths
    for fields in map(str.split, read_lines('/proc/self/mountinfo')):
        root, mount_point, file_system, options = fields[3], fields[4], fields[-3], fields[-1].split(',')
        if file_system == 'cgroup2' if is_v2 else file_system == 'cgroup' and 'memory' in options:
            path = pathlib.Path(paths['' if is_v2 else 'memory'])
            if path.is_relative_to(root):
                return mount_point / path.relative_to(root), is_v2
    raise UnavailableError('no cgroup file system with the memory controller is mounted')


def read_lines(path: str | pathlib.Path) -> list[str]:
    return pathlib.Path(path).read_text().splitlines()


class Cgroup:
    def __init__(self, directory: pathlib.Path, is_v2: bool) -> None:
        self.directory, self.is_v2 = directory, is_v2

    def set_limit(self, limit_mib: int) -> None:
        """Also disables swap, which would hide an excess."""
        (self.directory / ('memory.max' if self.is_v2 else 'memory.limit_in_bytes')).write_text(str(limit_mib << 20))
        swap = self.directory / ('memory.swap.max' if self.is_v2 else 'memory.memsw.limit_in_bytes')
        if swap.exists():
            swap.write_text('0' if self.is_v2 else str(limit_mib << 20))

    def command(self) -> tuple[str, ...]:
        """A prefix that runs a program in this cgroup, with the same process ID."""
        return 'sh', '-c', 'echo $$ > "$0" && exec "$@"', str(self.directory / 'cgroup.procs')

    def peak_mib(self) -> float | None:
        """Includes the page cache. Cgroup v2 reports it since Linux 5.19."""
        path = self.directory / ('memory.peak' if self.is_v2 else 'memory.max_usage_in_bytes')
        return int(path.read_text()) / (1 << 20) if path.exists() else None

    def oom_kills(self) -> int:
        counters = dict(map(str.split, read_lines(self.directory / ('memory.events' if self.is_v2 else 'memory.oom_control'))))
        return int(counters['oom_kill'])


class MemoryCgroups(contextlib.ExitStack):
    """`count` cgroups with the same limit. Their processes must have exited before this context does."""

    def __init__(self, count: int, limit_mib: int) -> None:
        super().__init__()
        self.count, self.limit_mib = count, limit_mib
        self.cgroups: list[Cgroup] = []

    def __enter__(self) -> Self:
        parent, is_v2 = own_cgroup()
        try:
            if is_v2 and 'memory' not in (parent / 'cgroup.subtree_control').read_text().split():
                self.enable_controller(parent)
            for number in range(self.count):
                self.cgroups.append(Cgroup(self.create_child(parent, str(number)), is_v2))
                self.cgroups[-1].set_limit(self.limit_mib)
        except OSError as error:
            self.close()
            raise UnavailableError(f'cannot limit memory below {parent}: {error}. With cgroup v2, the test must be alone in a cgroup '
                                   'that it can write to: use systemd-run --user --scope --property Delegate=yes') from error
        return self

    def create_child(self, parent: pathlib.Path, suffix: str) -> pathlib.Path:
        directory = parent / f'jackdaw-test-{os.getpid()}-{suffix}'
        directory.mkdir()
        self.callback(directory.rmdir)
        return directory

    def enable_controller(self, parent: pathlib.Path) -> None:
        """A v2 cgroup cannot both have processes and limit its children, so this process moves to a child."""
        (self.create_child(parent, 'self') / 'cgroup.procs').write_text(str(os.getpid()))
        self.callback((parent / 'cgroup.procs').write_text, str(os.getpid()))
        (parent / 'cgroup.subtree_control').write_text('+memory')
        self.callback((parent / 'cgroup.subtree_control').write_text, '-memory')

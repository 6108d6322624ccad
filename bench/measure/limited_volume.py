"""A file system in memory with the bandwidth, IOPS, write latency and queue limits of a cloud volume."""
import contextlib
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterable

import dependencies

THROTTLE = pathlib.Path('/sys/fs/cgroup/blkio')
QUEUE = {'nr_requests': '32', 'max_sectors_kb': '256'}
SECTOR_BYTES = 512
FUSE_OVERHEAD_US = 50   # per write, on an idle machine
# Lazy initialization would write during the measurement, and a discard would free the image's preallocated memory.
MKFS_OPTIONS = {'ext4': ('-F', '-m', '0', '-N', '100000', '-E', 'nodiscard,lazy_itable_init=0,lazy_journal_init=0'), 'xfs': ('-f', '-K')}
PACKAGES = {'losetup': 'mount', 'mkfs.ext4': 'e2fsprogs', 'mkfs.xfs': 'xfsprogs'}


def run(*command: object) -> str:
    words = [str(word) for word in command]
    result = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if result.returncode != 0:
        sys.exit(f'Command failed: {" ".join(words)}\n{result.stderr.strip()}')
    return result.stdout.strip()


def memory_bytes(*fields: str) -> int:
    """The sum of these fields of /proc/meminfo."""
    return 1024 * sum(map(int, re.findall(rf'(?m)^(?:{"|".join(fields)}): +(\d+)', pathlib.Path('/proc/meminfo').read_text())))


def dirty_settings() -> dict[str, int]:
    return {f'vm.{path.name}': int(path.read_text()) for path in sorted(pathlib.Path('/proc/sys/vm').glob('dirty_*'))}


def check_requirements(file_systems: Iterable[str], needs_fuse: bool) -> None:
    if os.geteuid() != 0:
        sys.exit('Permission denied: this benchmark creates loop devices and mounts them. Run it as root.')
    for program in ('losetup', *(f'mkfs.{name}' for name in file_systems)):
        if not shutil.which(program):
            sys.exit(f'Command not found: {program}. Install the package {PACKAGES[program]}.')
    if not os.access('/dev/loop-control', os.W_OK):
        sys.exit('Loop devices not available: cannot open /dev/loop-control. Run modprobe loop, or use a privileged container.')
    if needs_fuse and not os.access('/dev/fuse', os.W_OK):
        sys.exit('FUSE not available: cannot open /dev/fuse, which write latency needs. Run modprobe fuse, or use a privileged container.')
    if not os.access(THROTTLE / 'blkio.throttle.write_bps_device', os.W_OK):
        sys.exit(f'I/O controller not available: this benchmark needs the cgroup v1 blkio controller, writable at {THROTTLE}. '
                 'Boot with systemd.unified_cgroup_hierarchy=0.')


class Volume(contextlib.ExitStack):
    """Two stacked loop devices. The kernel throttles I/O before it enters a device's queue, so the limits apply to the lower
    device. Requests then wait in the queue of the upper one, as they do on a slow disk. A FUSE server between the two adds
    the write latency. A limit of 0 is none, and reads are not limited."""

    def __init__(self, file_system: str, bytes_per_s: int, iops: int, latency_us: int) -> None:
        super().__init__()
        self.file_system, self.latency_us = file_system, latency_us
        self.limits = {'bps': bytes_per_s, 'iops': iops}

    def create(self, size: int, capacity: int) -> None:
        """Call inside the `with` block, which removes everything again. The volume takes at most `size` bytes of memory. With a
        larger `capacity`, it is sparse."""
        root = pathlib.Path(tempfile.mkdtemp(prefix='jackdaw-bench-volume-'))
        self.callback(root.rmdir)
        memory, self.path = root / 'memory', root / 'mount'
        for directory in (memory, self.path):
            directory.mkdir()
            self.callback(directory.rmdir)
        self.callback(self.unmount, memory)
        run('mount', '-t', 'tmpfs', '-o', f'size={size + 2**20}', 'jackdaw-bench', memory)
        with (memory / 'image').open('wb') as image:
            if capacity > size:
                image.truncate(capacity - capacity % 2**20)
            else:   # allocating during the measurement would add latency
                os.posix_fallocate(image.fileno(), 0, size - size % 2**20)
        self.lower = self.attach(memory / 'image')
        self.upper = self.attach('--direct-io=on', self.delay_writes(root / 'delayed') if self.latency_us else self.lower)
        for name, value in QUEUE.items():
            setting = pathlib.Path('/sys/block', self.upper.name, 'queue', name)
            self.callback(setting.write_text, setting.read_text())   # a detached loop device keeps its queue settings
            setting.write_text(value)
        self.callback(self.unmount, self.path)
        self.callback(self.set_limited, False)
        self.format()

    def attach(self, *arguments: object) -> pathlib.Path:
        device = pathlib.Path(run('losetup', '--find', '--show', *arguments))
        self.callback(run, 'losetup', '--detach', device)
        return device

    def delay_writes(self, path: pathlib.Path) -> pathlib.Path:
        """Mounts the lower device as a file with slow writes."""
        path.touch()
        self.callback(path.unlink)
        command = [str(dependencies.write_delayer()), str(self.lower), str(path), str(max(0, self.latency_us - FUSE_OVERHEAD_US))]
        # In its own session, because the volume must still work after Ctrl-C. It exits when the upper device closes the file.
        server = self.enter_context(subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, start_new_session=True))
        if not server.stdout or not server.stdout.readline():
            sys.exit(f'Command failed: {" ".join(command)}')
        self.callback(run, 'umount', '--lazy', path)
        return path

    @staticmethod
    def unmount(path: pathlib.Path) -> None:
        if path.is_mount():
            run('umount', '--lazy', path)

    def format(self) -> None:
        """Mounts an empty file system."""
        self.set_limited(False)
        self.unmount(self.path)
        run(f'mkfs.{self.file_system}', '-q', *MKFS_OPTIONS[self.file_system], self.upper)
        run('mount', self.upper, self.path)
        self.set_limited(True)

    def set_limited(self, is_limited: bool) -> None:
        device = self.lower.stat().st_rdev
        for kind, limit in self.limits.items():
            rule = f'{os.major(device)}:{os.minor(device)} {limit if is_limited else 0}\n'
            (THROTTLE / f'blkio.throttle.write_{kind}_device').write_text(rule)

    def written(self) -> tuple[int, int]:
        """The completed write requests and their bytes."""
        fields = pathlib.Path('/sys/block', self.upper.name, 'stat').read_text().split()
        return int(fields[4]), int(fields[6]) * SECTOR_BYTES

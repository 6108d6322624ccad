"""Small file systems for the log directories of several nodes."""
import os
import pathlib
import subprocess
import tempfile
import unittest
from collections.abc import Iterable

from support import namespaces

Name = int | str


class SmallDisks:
    """One tmpfs per name. A separate process holds the mount namespace, so the data survives a restart of a node."""

    def __init__(self, test: unittest.TestCase, names: Iterable[Name], mib: int) -> None:
        if subprocess.run(['unshare', '-Urm', 'true'], capture_output=True, check=False).returncode:
            test.skipTest(namespaces.skip_reason('this machine allows no user namespaces'))
        folder = pathlib.Path(test.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-')))
        self.paths = {name: folder / f'disk{name}' for name in names}
        script = f'for path; do mkdir "$path" && mount -t tmpfs -o size={mib}m none "$path" || exit; done; echo mounted; read _'
        self.holder = test.enterContext(subprocess.Popen(['unshare', '-Urm', 'sh', '-c', script, 'sh', *self.paths.values()],
                                                         stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        test.assertEqual(self.holder.stdout and self.holder.stdout.readline(), 'mounted\n')
        self.command = ('nsenter', '--target', str(self.holder.pid), '--user', '--mount', '--preserve-credentials')

    def directory(self, name: Name) -> pathlib.Path:
        """The path of the disk outside the namespace."""
        return pathlib.Path(f'/proc/{self.holder.pid}/root{self.paths[name]}')

    def usage(self) -> dict[Name, float]:
        """The used percentage of each disk, according to the kernel."""
        volumes = {name: os.statvfs(self.directory(name)) for name in self.paths}
        return {name: 100 - 100 * volume.f_bavail / volume.f_blocks for name, volume in volumes.items()}

    def log_bytes(self, name: Name, topic: str, partition: int) -> int:
        return sum(segment.stat().st_size for segment in self.directory(name).glob(f'{topic}-{partition}/*.log'))

"""File systems on loop devices that lose their page cache in a power failure. Needs root."""
import fcntl
import os
import pathlib
import signal
import struct
import subprocess
import sys
from collections.abc import Callable, Sequence

from support import namespaces
from support.broker import Broker

MKFS = {'ext4': ('mkfs.ext4', '-q', '-b', '4096'), 'xfs': ('mkfs.xfs', '-q')}
FS_IOC_SHUTDOWN, NOLOGFLUSH = 0x8004587d, 2   # the same for ext4 and XFS
VOLUME_BYTES = 400 << 20   # small, so that a test can fill the journal
JOURNAL_BYTES_MAX = VOLUME_BYTES // 50


class Volume:
    def __init__(self, path: pathlib.Path, file_system: str) -> None:
        self.path, self.image = path, path.with_suffix('.img')
        self.writer: subprocess.Popen[bytes] | None = None
        path.mkdir()
        with self.image.open('wb') as image:
            image.truncate(VOLUME_BYTES)
        subprocess.run([*MKFS[file_system], self.image], check=True, stdout=subprocess.DEVNULL)
        self.mount()

    def mount(self) -> None:
        subprocess.run(['mount', '-o', 'loop', self.image, self.path], check=True)

    def unmount(self) -> None:
        if self.writer:
            self.writer.wait()
        subprocess.run(['umount', self.path], check=True)

    def write_back(self) -> None:
        subprocess.run(['sync', '-f', self.path], check=True)

    def start_write_back(self) -> None:
        """Does not wait, so a power failure can leave files whose size is on disk, but not all of their data."""
        self.writer = subprocess.Popen(['sync', '-f', self.path], stderr=subprocess.DEVNULL)

    def discard_cache(self) -> None:
        """All I/O fails until the next mount. Writes that have reached the device survive, even without a cache flush."""
        assert os.path.ismount(self.path)   # the call stops the whole file system
        descriptor = os.open(self.path, os.O_RDONLY)
        fcntl.ioctl(descriptor, FS_IOC_SHUTDOWN, struct.pack('I', NOLOGFLUSH))
        os.close(descriptor)


def cut_power(processes: Sequence[Broker], volumes: Sequence[Volume], before_kill: Callable[[], None] = lambda: None) -> None:
    """Afterwards, the volumes are mounted again. No other mount namespace may have them, or they stay shut down."""
    for process in processes:
        process.process.send_signal(signal.SIGSTOP)
    for volume in volumes:
        volume.discard_cache()
    before_kill()
    for process in processes:
        process.kill()
    for volume in volumes:
        volume.unmount()
        volume.mount()


def enter_mount_namespace() -> None:
    """Restarts the script in its own mount namespace, so that no mount outlives it. Exits with 77 without root or loop devices."""
    if 'JACKDAW_OWN_MOUNTS' in os.environ:
        return
    if not os.path.exists('/dev/loop-control') or subprocess.run(['unshare', '-m', 'true'], check=False).returncode:
        print(namespaces.skip_reason('Skipped: this test needs root and loop devices'))
        sys.exit(77)
    os.execvpe('unshare', ['unshare', '-m', sys.executable, *sys.argv],
               os.environ | {'JACKDAW_OWN_MOUNTS': '1', 'PATH': f'{os.environ["PATH"]}:/usr/sbin'})

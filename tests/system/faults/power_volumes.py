"""File systems on loop devices that lose their page cache in a power failure. Needs root."""
import fcntl
import os
import pathlib
import struct
import subprocess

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

"""Locates and runs the programs in the wheel."""
import os
import signal
import sys
from pathlib import Path

BUNDLED = Path(__file__).parent / 'runtime/bin'
UNSUPPORTED = """\
This installation of jackdaw-kafka contains no programs, because Jackdaw runs only on Linux.
On Linux, install the wheel for your architecture, or set JACKDAW_BIN. On other systems, run a cluster in the Docker image:

    docker run --rm -p 127.0.0.1:9092-9096:9092-9096 -p 127.0.0.1:8081:8081 -p 127.0.0.1:9680:9680 jackdaw jackdaw dev --nodes 3

Then connect to localhost:9092. To build the image, see docs/install/containers.md in Jackdaw's repository."""


class JackdawError(Exception):
    """A cluster failed to start, a node exited unexpectedly, or a node command failed."""


def executable(program: Path) -> Path:
    if os.statvfs(program).f_flag & os.ST_NOEXEC:
        raise JackdawError(f'Cannot run {program}: its file system is mounted with noexec. Install it on another file system')
    return program


def find_cli() -> Path:
    selected = os.environ.get('JACKDAW_BIN')
    if not selected:
        if not BUNDLED.exists():
            raise JackdawError(UNSUPPORTED)
        return executable(BUNDLED / 'jackdaw')
    program = Path(selected, 'jackdaw') if os.path.isdir(selected) else Path(selected)
    if not program.is_file():
        raise JackdawError(f'Invalid JACKDAW_BIN "{selected}": expected the jackdaw program or its directory')
    return executable(program.absolute())


def execute(name: str) -> None:
    """Ignores JACKDAW_BIN, which may point to these very commands."""
    if not BUNDLED.exists():
        sys.exit(UNSUPPORTED)
    # Python ignores these signals, and the program would inherit that.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    try:
        os.execv(executable(BUNDLED / name), [str(BUNDLED / name), *sys.argv[1:]])
    except JackdawError as error:
        sys.exit(str(error))


def jackdaw() -> None:
    execute('jackdaw')


def jackdawd() -> None:
    execute('jackdawd')

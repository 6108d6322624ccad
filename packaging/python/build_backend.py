"""The PEP 517 backend of the root pyproject.toml. It builds the same wheel as `./dev package wheel`."""
from __future__ import annotations

import os
import platform
import re
import shutil
import subprocess
import sys
from pathlib import Path

from wheel_writer import write_wheel

ROOT = Path(__file__).resolve().parents[2]


class UnsupportedOperation(Exception):
    """PEP 517 defines this name."""


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: str | None = None) -> str:
    if sys.version_info < (3, 15):   # pip would only report this after the build
        sys.exit(f'jackdaw-kafka requires Python 3.15 or later, but this is {platform.python_version()}.')
    if sys.platform != 'linux':   # a requirements file that a team shares must still install
        version = re.findall(r'project\(jackdaw VERSION (\S+)', (ROOT / 'CMakeLists.txt').read_text(encoding='utf-8'))[0]
        return write_wheel(Path(wheel_directory), version).name

    environment = dict(os.environ)
    environment.pop('PYTHONPATH', None)   # pip's build isolation is only valid for this interpreter
    # Never run apt or sudo on behalf of pip. CMake needs neither.
    script = 'source tools/toolchain.sh && install_cmake && JACKDAW_NO_INSTALL=1 ./dev package wheel'
    if subprocess.run(['bash', '-c', script], cwd=ROOT, env=environment, stdin=subprocess.DEVNULL).returncode != 0:
        sys.exit('Failed to build jackdaw-kafka. See the errors above.')
    [wheel] = (ROOT / 'build/packages').glob(f'jackdaw_kafka-*_{platform.machine()}.whl')
    shutil.copy(wheel, wheel_directory)
    return wheel.name


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    raise UnsupportedOperation('jackdaw-kafka has no source distribution. Build a wheel, or use `git archive`.')

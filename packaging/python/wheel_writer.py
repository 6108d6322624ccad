#!/usr/bin/env python3
"""Writes a wheel of jackdaw-kafka, and prints its path.

    wheel_writer.py OUT VERSION [RUNTIME]

RUNTIME is the directory with the programs and their libraries. Without it, this writes the fallback wheel for other systems.
The project URLs are derived from JACKDAW_REPOSITORY_URL, if it is set.
"""
from __future__ import annotations

import base64
import hashlib
import os
import platform
import re
import stat
import sys
import zipfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
METADATA = """\
Metadata-Version: 2.1
Name: jackdaw-kafka
Version: {version}
Summary: A Kafka-compatible cluster with a schema registry for tests, without Docker or Java
License: Apache-2.0. For the bundled libraries, see jackdaw_kafka/runtime/share/doc/jackdaw/copyright.
Keywords: kafka,broker,schema-registry,testing
Classifier: Framework :: Pytest
Classifier: Operating System :: POSIX :: Linux
Classifier: Typing :: Typed
Requires-Python: >=3.15
Description-Content-Type: text/markdown
"""
PROJECT_URLS = """\
Project-URL: Homepage, {url}
Project-URL: Documentation, {url}/blob/HEAD/docs/testing-with-jackdaw.md
Project-URL: Changelog, {url}/blob/HEAD/CHANGELOG.md
Project-URL: Issues, {url}/issues
"""
# uvx and pipx run the command that has the package's name.
ENTRY_POINTS = """\
[console_scripts]
jackdaw = jackdaw_kafka._programs:jackdaw
jackdaw-kafka = jackdaw_kafka._programs:jackdaw
jackdawd = jackdaw_kafka._programs:jackdawd

[pytest11]
jackdaw = jackdaw_kafka.pytest_plugin
"""


def files_below(directory: Path, prefix: str) -> dict[str, Path]:
    """Maps names in the wheel to files. Symbolic links become copies, because a wheel cannot contain links."""
    return {f'{prefix}/{path.relative_to(directory).as_posix()}': path for path in sorted(directory.rglob('*'))
            if path.is_file() and '__pycache__' not in path.parts}


def add(wheel: zipfile.ZipFile, name: str, content: bytes, executable: bool = False) -> str:
    """Returns the file's line for RECORD."""
    entry = zipfile.ZipInfo(name)   # its default timestamp keeps the wheel reproducible
    entry.external_attr = (stat.S_IFREG | (0o755 if executable else 0o644)) << 16
    wheel.writestr(entry, content, zipfile.ZIP_DEFLATED, int(os.environ.get('JACKDAW_COMPRESSION_LEVEL', '6')))
    digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b'=').decode()
    return f'{name},sha256={digest},{len(content)}\n'


def metadata(version: str) -> str:
    url = os.environ.get('JACKDAW_REPOSITORY_URL')
    headers = METADATA.format(version=version) + (PROJECT_URLS.format(url=url) if url else '')
    return headers + '\n' + (HERE / 'description.md').read_text(encoding='utf-8')


def write_wheel(out: Path, version: str, runtime: Path | None = None) -> Path:
    version = re.sub(r'(?<=[.+])0+(?=\d+\b)', '', version)   # PEP 440 drops the leading zeros of the commit time
    # The programs bring their own libc, so they run on both glibc and musl systems.
    platforms = [f'manylinux_2_17_{platform.machine()}', f'musllinux_1_1_{platform.machine()}'] if runtime else ['any']
    info = f'jackdaw_kafka-{version}.dist-info'
    files = files_below(HERE / 'jackdaw_kafka', 'jackdaw_kafka')
    if runtime:
        files.update(files_below(runtime, 'jackdaw_kafka/runtime'))
    files[f'{info}/LICENSE'] = HERE.parents[1] / 'LICENSE'
    generated = {
        'METADATA': metadata(version),
        'WHEEL': f'Wheel-Version: 1.0\nGenerator: jackdaw\nRoot-Is-Purelib: {"false" if runtime else "true"}\n'
                 + ''.join(f'Tag: py3-none-{name}\n' for name in platforms),
        'entry_points.txt': ENTRY_POINTS,
    }
    path = out / f'jackdaw_kafka-{version}-py3-none-{".".join(platforms)}.whl'
    with zipfile.ZipFile(path, 'w') as wheel:
        record = [add(wheel, name, file.read_bytes(), bool(file.stat().st_mode & stat.S_IXUSR)) for name, file in files.items()]
        record += [add(wheel, f'{info}/{name}', text.encode()) for name, text in generated.items()]
        add(wheel, f'{info}/RECORD', ''.join([*record, f'{info}/RECORD,,\n']).encode())
    return path


if __name__ == '__main__':
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    print(write_wheel(Path(sys.argv[1]), sys.argv[2], *map(Path, sys.argv[3:])))

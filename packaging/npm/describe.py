#!/usr/bin/env python3
"""Writes the package.json and the README.md of an npm package.

    describe.py DIRECTORY VERSION [CPU]

With CPU (as in process.arch), this describes a platform package. JACKDAW_REPOSITORY_URL makes the package publishable.
"""
from __future__ import annotations

import json
import os
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
CPUS = ('x64', 'arm64')


def platform_package(cpu: str) -> str:
    return f'jackdaw-kafka-linux-{cpu}'


def describe(directory: Path, version: str, cpu: str | None = None) -> None:
    manifest = json.loads((HERE / ('platform.json' if cpu else 'package.json')).read_text(encoding='utf-8'))
    readme = (HERE / ('platform.md' if cpu else 'package.md')).read_text(encoding='utf-8')
    manifest['version'] = version
    if cpu:
        manifest['name'] = platform_package(cpu)

    # A local build is installed from its two files. With optionalDependencies, npm would fetch the other platform's package
    # from the registry, whoever owns that name. With `os` and `cpu`, a shared lock file would fail on other systems.
    if url := os.environ.get('JACKDAW_REPOSITORY_URL'):
        # npm rejects a trusted publication unless `repository` is the repository of the workflow.
        manifest |= {'homepage': url, 'bugs': {'url': f'{url}/issues'}, 'repository': {'type': 'git', 'url': f'git+{url}.git'}}
        readme += f'\n[Manual]({url}/blob/HEAD/docs/testing-with-jackdaw.md) | [Source code]({url})\n'
        if cpu:
            manifest |= {'os': ['linux'], 'cpu': [cpu]}
        else:
            manifest['optionalDependencies'] = {platform_package(name): version.partition('+')[0] for name in CPUS}

    (directory / 'package.json').write_text(json.dumps(manifest, indent=2) + '\n', encoding='utf-8')
    (directory / 'README.md').write_text(readme, encoding='utf-8')


if __name__ == '__main__':
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    describe(Path(sys.argv[1]), *sys.argv[2:])

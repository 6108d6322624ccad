#!/usr/bin/env python3
"""Linters for scripts: ruff for Python, mypy for what isn't a test, shellcheck.

What not_linted.txt names was written before them and is left alone: a script goes from that list when it passes, none is
added. The list, not git, says what is old, so that a shallow clone gives the same answer.
"""
import os
import re
import subprocess
import sys

from tree import ROOT, Tree

OLD = 'tests/tidy/not_linted.txt'
TOOLS = ROOT / 'build/tools/venv/bin'   # `./dev deps check` puts there what Debian doesn't have
INTERPRETER = re.compile(r'#!.*\b(python|bash|sh)')


def language_of(tree: Tree, path: str) -> str | None:
    """'python', 'shell' or None; a script without an extension says it in its first line."""
    extension = os.path.splitext(path)[1]
    if extension == '.py':
        return 'python'
    first = INTERPRETER.match(tree.text(path)) if extension in ('', '.sh') else None
    if extension == '.sh' or first and first.group(1) != 'python':
        return 'shell'
    return 'python' if first else None


def is_test(path: str) -> bool:
    """All below tests/ but the house rules, and what is named as a test."""
    rule = path.startswith('tests/tidy/')
    return path.startswith('tests/') and not rule or path.endswith('test.py')


def chosen(tree: Tree) -> dict[str, list[str]]:
    """For each linter the scripts that it looks at."""
    old = set(tree.text(OLD).split())
    new = [path for path in tree.files if path not in old]
    python = [path for path in new if language_of(tree, path) == 'python']
    return {'ruff': python, 'mypy': [path for path in python if not is_test(path)],
            'shellcheck': [path for path in new if language_of(tree, path) == 'shell']}


def commands(linter: str, paths: list[str]) -> list[list[str]]:
    """One for all, but mypy takes a folder at a time: scripts of different folders may have one name."""
    if linter == 'ruff':
        return [[str(TOOLS / 'ruff'), 'check', '--quiet', '--cache-dir', 'build/ruff', *paths]]
    if linter == 'shellcheck':
        return [['shellcheck', *paths]]
    folders = sorted({os.path.dirname(path) for path in paths})
    options = ['--scripts-are-modules', '--follow-imports=silent', '--ignore-missing-imports', '--no-error-summary',
               '--cache-dir=build/mypy']
    return [[str(TOOLS / 'mypy'), *options, *(path for path in paths if os.path.dirname(path) == folder)] for folder in folders]


def main() -> None:
    bad = 0
    for linter, paths in chosen(Tree()).items():
        for command in commands(linter, paths) if paths else []:
            (ROOT / 'build').mkdir(exist_ok=True)
            bad += subprocess.run(command, cwd=ROOT).returncode != 0
        print(f'{linter}: checked {len(paths)} scripts')
    sys.exit(bad > 0)


if __name__ == '__main__':
    main()

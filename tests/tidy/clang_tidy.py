#!/usr/bin/env python3
"""Runs clang-tidy on new C++ code (see changes.py), and compiles on their own the public headers that it may have broken.

Headers account for most of clang-tidy's time, so the selected sources of a unity unit are checked together. Units that
passed are recorded in the user's cache directory. `clang_tidy.py --all` checks every line of every file.
"""
import concurrent.futures
import hashlib
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

import changes
import compilation
import layers
from tree import ROOT, Tree, module_of

BUILD = pathlib.Path(os.environ.get('JACKDAW_BUILD', ROOT / 'build/release'))
PASSED = pathlib.Path(os.environ.get('XDG_CACHE_HOME') or pathlib.Path.home() / '.cache', 'jackdaw/clang-tidy')
CLANG_TIDY = 'clang-tidy-22'   # much faster than version 16, which also runs its checks on system headers
LINE_MARKER = re.compile(r'^# 1 "(/.+)"', re.MULTILINE)
GCC_ONLY = {'-Winvalid-pch', '-fpch-preprocess', '-Wno-maybe-uninitialized', '-Wno-stringop-overflow'}


def for_clang(words):
    """The compiler's arguments without the launcher, precompiled headers and flags that only GCC knows."""
    words = words[1:] if os.path.basename(words[0]) == 'ccache' else words
    kept, skip = [], False
    for word in words:
        if skip:
            skip = False
        elif word == '-include':
            skip = True
        elif word not in GCC_ONLY and not word.startswith(('--param=', '-Xclang=')):
            kept.append(word.replace('-mappings=suppressed', f'-mappings={BUILD}/suppressed'))   # relative to the build
    return kept


def includes_of(tree, path, seen):
    """Adds to `seen` the project's own headers that the file includes, directly or not."""
    for match in layers.INCLUDE.finditer(tree.text(path)):
        name = match.group(2)
        for folder in ('include', os.path.dirname(path), f'src/{module_of(path)}', 'tests'):
            candidate = os.path.normpath(f'{folder}/{name}')
            if candidate not in seen and (tree.root / candidate).is_file():
                seen.add(candidate)
                includes_of(tree, candidate, seen)
    return seen


def affected(changed_paths, uses):
    """The sources to look at: those that changed, and for each changed header the source that is nearest to it."""
    chosen = sorted(path for path in uses if path in changed_paths)
    for header in sorted(path for path in changed_paths if path.endswith('.hpp')):
        users = [source for source in uses if header in uses[source]]
        if users and not any(source in users for source in chosen):
            module = pathlib.PurePath(header).parent.name
            chosen.append(min(users, key=lambda source: (f'src/{module}/' not in source, len(uses[source]), source)))
    return chosen


def make_generated():
    """The headers that the build makes."""
    listed = subprocess.run(['ninja', '-C', BUILD, '-t', 'targets', 'all'], capture_output=True, text=True, check=True)
    names = [line.split(':')[0] for line in listed.stdout.splitlines()]
    wanted = [name for name in names if name.startswith('generated/') and name.endswith(('.stamp', '.pb.h', '.inc'))]
    subprocess.run(['ninja', '-C', BUILD, '--quiet', *wanted], check=True, stdout=subprocess.DEVNULL)


def headers_alone(tree, paths, entries):
    """The objects of the headers that changed, or include one that did; `paths` None: of all."""
    found = []
    for entry in entries:
        if '/tidy/headers/' in entry['file']:
            header = 'include/' + layers.INCLUDE.search(pathlib.Path(entry['file']).read_text()).group(2)
            if paths is None or not paths.isdisjoint({header} | includes_of(tree, header, set())):
                found.append(entry['arguments'][entry['arguments'].index('-o') + 1])
    return found


def group_by_unit(sources: list[str], commands: dict[str, list[str]]) -> list[list[str]]:
    """Groups the sources by object file, largest group first."""
    units: dict[str, list[str]] = {}
    for source in sorted(sources):
        units.setdefault(commands[source][commands[source].index('-o') + 1], []).append(source)
    return sorted(units.values(), key=len, reverse=True)


def lint(sources: list[str], command: list[str], lines: changes.Lines) -> str:
    """Returns the findings in `lines`, or an empty string if there are none."""
    compiler, *flags = command[:command.index('-o')]
    text = ''.join(f'#include "{ROOT / source}"\n' for source in sources)
    preprocessed = subprocess.run([compiler, *flags, '-E', '-C', '-xc++', '-'], input=text, capture_output=True, text=True,
                                  errors='replace')
    # The filter compares file names as the compiler spells them, which can include "..".
    names = sorted(set(LINE_MARKER.findall(preprocessed.stdout)))
    line_filter = json.dumps([{'name': name, 'lines': ranges} for name in names if (ranges := lines.get(os.path.relpath(name, ROOT)))])
    if preprocessed.returncode != 0:
        return f'Preprocessing failed: {" ".join(sources)}\n{preprocessed.stderr}'
    inputs = '\0'.join([CLANG_TIDY, (ROOT / '.clang-tidy').read_text(), line_filter, preprocessed.stdout, *flags])
    record = PASSED / hashlib.sha256(inputs.replace(str(ROOT), '').encode()).hexdigest()
    if record.exists():
        return ''
    with tempfile.TemporaryDirectory() as folder:
        unit = pathlib.Path(folder, 'unit.cpp')
        unit.write_text(text)
        done = subprocess.run([CLANG_TIDY, '--quiet', f'--config-file={ROOT}/.clang-tidy', f'--line-filter={line_filter}', str(unit),
                               '--', *flags], capture_output=True, text=True, errors='replace')
    if done.returncode != 0:
        return f'{done.stdout}{done.stderr}clang-tidy exited with status {done.returncode}'
    PASSED.mkdir(parents=True, exist_ok=True)
    record.touch()
    return ''


def main() -> None:
    tree = Tree()
    lines = changes.whole_files(tree, tree.cpp()) if sys.argv[1:] == ['--all'] else changes.new_lines(tree)
    make_generated()
    entries = list(compilation.entries(BUILD))
    if objects := headers_alone(tree, set(lines), entries):
        subprocess.run(['ninja', '-C', BUILD, '--quiet', *objects], check=True)
    commands = {os.path.relpath(entry['file'], ROOT): for_clang(entry['arguments']) for entry in entries}
    uses = {path: includes_of(tree, path, set()) for path in tree.cpp() if path in commands}
    sources = affected({path for path in lines if lines[path]}, uses)
    units = group_by_unit(sources, commands)
    failures = 0
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for findings in filter(None, pool.map(lambda unit: lint(unit, commands[unit[0]], lines), units)):
            failures += 1
            print(findings, flush=True)
    print(f'clang-tidy: checked {len(sources)} sources in {len(units)} units, {failures} failed')
    sys.exit(failures > 0)


if __name__ == '__main__':
    main()

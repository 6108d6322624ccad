"""Finds the C++ code that is new since the commit in lint_base.txt, or since JACKDAW_BASE."""
import os
import re
import subprocess
import sys

import cpp
from tree import Tree

BASE_FILE = 'tests/tidy/lint_base.txt'
HUNK = re.compile(r'^@@ -\S+ \+(\d+)(?:,(\d+))? @@', re.MULTILINE)
Lines = dict[str, list[tuple[int, int]]]   # for each path, the first and last line of each range


def git(tree: Tree, *arguments: str) -> str:
    return subprocess.check_output(['git', '--git-dir=.git', *arguments], cwd=tree.root, text=True, errors='replace')


def base(tree: Tree) -> str:
    commit = os.environ.get('JACKDAW_BASE') or tree.text(BASE_FILE).split()[-1]
    try:
        return git(tree, 'rev-parse', '--verify', '--quiet', f'{commit}^{{commit}}').strip()
    except subprocess.CalledProcessError:
        sys.exit(f'Base commit not found: {commit}. The linter needs the Git history. In a shallow clone, run: git fetch --unshallow')


def structure(text: str) -> str:
    """The source without comments, white space and the contents of string literals."""
    code = cpp.code_of(re.sub(r'#include "(.*)"', r'#include <\1>', text))
    return re.sub('"+', '"', re.sub(r'\s', '', code))


def whole_files(tree: Tree, paths: list[str]) -> Lines:
    return {path: [(1, tree.text(path).count('\n') + 1)] for path in paths}


def new_lines(tree: Tree) -> Lines:
    """Includes uncommitted and untracked files. Omits files in which only comments or message texts changed."""
    commit = base(tree)
    found = whole_files(tree, git(tree, 'ls-files', '--others', '--exclude-standard', '*.[ch]pp').splitlines())
    diff = git(tree, 'diff-index', '--patch', '--unified=0', '--find-renames', commit, '--', '*.[ch]pp')
    for patch in diff.split('\ndiff --git '):
        if names := re.search(r'^--- (?:a/(.+)|/dev/null)\n\+\+\+ b/(.+)$', patch, re.MULTILINE):
            old, path = names.groups()
            if not old or structure(git(tree, 'show', f'{commit}:{old}')) != structure(tree.text(path)):
                found[path] = [(int(first), int(first) + int(count or 1) - 1) for first, count in HUNK.findall(patch) if count != '0']
    return found

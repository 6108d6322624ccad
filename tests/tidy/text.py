"""What no text file may hold."""
import os
import re
from collections.abc import Iterator

from tree import Tree

MARKS = re.compile(r'\b(TO' r'DO|FIX' r'ME|XX' r'X)\b')
PLACES = re.compile(r'/wo' r'rk/|/ho' r'me/\w|/tm' r'p/w/')
WIDTH = {'.py': 140, '.cmake': 140}   # else 120; .cpp and .hpp are clang-format's affair
LINK = re.compile(r'\]\(([^)#\s]*)(?:#([^)]*))?\)')
PAGE = re.compile(r'(?:(?<![\w/-])|(?<=/doc/jackdaw/))(docs/[\w/-]+\.md)(?:#([\w-]+))?')
FENCED = re.compile(r'^ *```.*?^ *```', re.MULTILINE | re.DOTALL)
SOURCE = re.compile(r'`([\w/.-]+\.(?:cpp|py))`')   # headers may be generated
LONG_LINES = {'.md', '.json', '.txt', '.cpp', '.hpp', ''}   # tables, data, licenses


def check(tree):
    for path in tree.files:
        text = tree.text(path)
        extension = os.path.splitext(path)[1]
        if text and not text.endswith('\n'):
            yield path, text.count('\n') + 1, 'the last line has no end'
        for number, line in enumerate(text.splitlines(), 1):
            if line != line.rstrip():
                yield path, number, 'spaces at the end of the line'
            if '\t' in line:
                yield path, number, 'a tab: indent with spaces'
            if '\r' in line:
                yield path, number, 'a carriage return'
            if mark := MARKS.search(line):
                yield path, number, f'{mark.group(0)}: finish it or open an issue'
            if place := PLACES.search(line):
                yield path, number, f'{place.group(0)}: a path of one machine'
            if extension not in LONG_LINES and len(line) > WIDTH.get(extension, 120):
                yield path, number, f'{len(line)} columns, {WIDTH.get(extension, 120)} is the most'
        if not path.startswith('tests/tidy/'):   # the self-tests invent pages
            yield from check_targets(tree, path, PAGE, '')
        if extension == '.md':
            yield from check_links(tree, path, text)


def anchors(page: str) -> set[str]:
    """The anchors of a Markdown page, as GitHub derives them from its headings."""
    found = set(re.findall(r'<a (?:id|name)="([^"]+)"', page))
    for heading in re.findall(r'^#+ +(.+)', FENCED.sub('', page), re.MULTILINE):
        name = re.sub(r'[^\w -]', '', LINK.sub('', heading).lower()).replace(' ', '-')
        unique, count = name, 0
        while unique in found:
            count += 1
            unique = f'{name}-{count}'
        found.add(unique)
    return found


def check_targets(tree: Tree, path: str, pattern: re.Pattern[str], folder: str) -> Iterator[tuple[str, int, str]]:
    """`pattern` captures a path relative to `folder` and an optional anchor."""
    text = tree.text(path)
    for match in pattern.finditer(text):
        name, anchor = match.groups()
        if '://' in name:
            continue
        target, line = os.path.join(folder, name) if name else path, text.count('\n', 0, match.start()) + 1
        if not (tree.root / target).exists():
            yield path, line, f'broken link: {name} does not exist'
        elif anchor and target.endswith('.md') and anchor not in anchors(tree.text(target)):
            yield path, line, f'broken link: {name}#{anchor} matches no heading'


def check_links(tree, path, text):
    yield from check_targets(tree, path, LINK, os.path.dirname(path))
    for match in SOURCE.finditer(text):
        name = match.group(1)
        if not any(known == name or known.endswith('/' + name) for known in tree.files):
            yield path, text.count('\n', 0, match.start()) + 1, f'there is no {name}'

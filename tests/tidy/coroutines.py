"""Coroutine parameters that can dangle. docs/development/threads.md gives the reasons."""
import re
from collections.abc import Iterator

import cpp
from tree import Tree

DEFINITION = re.compile(r'\btask<[^;{}()]*>\s+[\w:]+\s*\(')
BORROWS = re.compile(r'&|\b(string_view|span|bytes_view|mutable_bytes|message_ref|initializer_list)\b')
# A shard outlives its tasks.
SHARD = re.compile(r'(const\s+)?(shard_context|shard_state)&\s*\w*')
KEYWORD = re.compile(r'\bco_(await|return)\b')


def without_nested(text: str, signs: str) -> str:
    """Blanks what stands between the signs, at any depth."""
    at = 0
    while (opening := text.find(signs[0], at)) >= 0:
        at = cpp.end_of_block(text, opening, signs)
        text = text[:opening + 1] + ' ' * (at - opening - 1) + text[at:]
    return text


def borrowing_parameters(code: str) -> Iterator[tuple[int, str]]:
    for match in DEFINITION.finditer(code):
        closing = cpp.end_of_block(code, match.end() - 1, '()')
        body = re.compile(r'\)\s*(const\s*)?\{').match(code, closing)
        if not body or not KEYWORD.search(code, closing, cpp.end_of_block(code, body.end() - 1)):
            continue
        for parameter in without_nested(code[match.end():closing], '()').split(','):
            if BORROWS.search(parameter) and not SHARD.fullmatch(parameter.strip()):
                yield match.start(), (f'{" ".join(parameter.split())}: a coroutine takes values, or a pointer to what '
                                      'outlives it')


def check(tree: Tree) -> Iterator[tuple[str, int, str]]:
    for path in tree.cpp('include', 'src', 'tests/unit', 'tests/sim'):
        if 'co_' not in tree.text(path):
            continue
        code = tree.code(path)
        for at, what in borrowing_parameters(code):
            yield path, code.count('\n', 0, at) + 1, what

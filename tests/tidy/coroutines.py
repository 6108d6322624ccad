"""Forms of coroutines that dangle, or that GCC has compiled wrongly. docs/development/threads.md gives the reasons."""
import re
from collections.abc import Iterator

import cpp
from tree import Tree

DEFINITION = re.compile(r'\btask<[^;{}()]*>\s+[\w:]+\s*\(')
BORROWS = re.compile(r'&|\b(string_view|span|bytes_view|mutable_bytes|message_ref|initializer_list)\b')
# A shard outlives its tasks.
SHARD = re.compile(r'(const\s+)?(shard_context|shard_state)&\s*\w*')
KEYWORD = re.compile(r'\bco_(await|return)\b')
# What may stand before co_await in its statement.
LEAD = re.compile(r'\s*(else\s+)?((if|for|while)(\s+constexpr)?\s*\(\s*\)\s*)*(co_return\s+|[^?=]+=\s*)?')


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


def operand_at(code: str, start: int) -> str:
    """From `start` to the end of the statement, with `@` for each lambda."""
    text, at = '', start
    while at < len(code) and code[at] != ';':
        found = cpp.LAMBDA.match(code, at) if code[at] == '[' else None
        text += '@' if found else code[at]
        at = cpp.end_of_block(code, found.end() - 1) + 1 if found else at + 1
    return text


def lead_of(code: str, start: int) -> str:
    """The statement up to `start`, with empty parentheses."""
    at, depth = start, 0
    while at > 0 and (depth or code[at - 1] not in ';{}'):
        at -= 1
        depth += {')': 1, '(': -1}.get(code[at], 0)
        if depth < 0:
            return '('
    return without_nested(code[at:start], '()')


def miscompiled_waits(code: str) -> Iterator[tuple[int, str]]:
    for match in re.finditer(r'\bco_await\b', code):
        operand = operand_at(code, match.end())
        if not LEAD.fullmatch(lead_of(code, match.start())) or 'co_await' in operand:
            yield match.start(), 'co_await is a statement, or all that is assigned or returned'
        elif re.search(r'[{?]', operand):
            yield match.start(), 'braces or ?: in a co_await expression: give that value a name first'


def check(tree: Tree) -> Iterator[tuple[str, int, str]]:
    for path in tree.cpp('include', 'src', 'tests/unit', 'tests/sim'):
        if 'co_' not in tree.text(path):
            continue
        code = tree.code(path)
        for at, what in (*borrowing_parameters(code), *miscompiled_waits(code)):
            yield path, code.count('\n', 0, at) + 1, what

"""Every message that the troubleshooting page quotes still exists in a string literal of the source."""
import re
from collections.abc import Iterator

from tree import Tree

PAGE = 'docs/operations/troubleshooting.md'
STRING = r'"(?:[^"\\\n]|\\.)*"'
# Comments and character literals are matched only to skip the quotation marks inside them.
TOKEN = re.compile(rf"//.*|'\\?.'|((?:{STRING}\s*)+)")


def literals(source: str) -> Iterator[str]:
    """Adjacent literals are joined, because the formatter splits long messages."""
    for adjacent in TOKEN.findall(source):
        yield ''.join(part[1:-1] for part in re.findall(STRING, adjacent)).replace('\\"', '"')


def quoted_phrases(page: str) -> Iterator[tuple[int, str]]:
    """The code spans, with their line numbers, in the first column of each table that starts with "Message"."""
    in_table = False
    for number, line in enumerate(page.splitlines(), 1):
        in_table = line.startswith('|' if in_table else '| Message |')
        if in_table:
            yield from ((number, phrase) for phrase in re.findall('`([^`]+)`', line.split('|')[1]))


def check(tree: Tree) -> Iterator[tuple[str, int, str]]:
    phrases = list(quoted_phrases(tree.text(PAGE)))
    if not phrases:
        yield PAGE, 1, 'no message table found'
    messages = '\n'.join(text for path in tree.cpp('src', 'include') for text in literals(tree.text(path)))
    for number, phrase in phrases:
        if phrase not in messages:
            yield PAGE, number, f'message not found in src/ or include/: {phrase}'

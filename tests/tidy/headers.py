"""include/ holds the contracts between modules and nothing else; a header and its source have one name."""
import collections
import os
import re
from collections.abc import Iterator

from tree import Tree, module_of

NAMED = re.compile(r'jackdaw/\w+/[\w/]+\.hpp')


def contracts(tree: Tree) -> set[str]:
    """The public headers that another module or a generator names, and the headers that these include."""
    named = collections.defaultdict(set)
    for path in tree.files:
        if module_of(path) and path.endswith(('pp', '.py')):
            named[path] = {f'include/{name}' for name in NAMED.findall(tree.text(path))}
    left = [header for path, headers in named.items() for header in headers
            if module_of(header) != module_of(path) or path.endswith('.py')]
    found = set()
    while left:
        if (header := left.pop()) not in found:
            found.add(header)
            left += named[header]
    return found


def check(tree: Tree) -> Iterator[tuple[str, int, str]]:
    needed = contracts(tree)
    for path in tree.cpp('include'):
        module, name = module_of(path), os.path.basename(path).removesuffix('.hpp')
        if path not in needed:
            yield path, 1, f'no other module includes this header: move it beside its source in src/{module}/'
        source = f'src/{module}/{name.replace("_", "/", 1)}.cpp'
        if '_' in name and source in tree.files:
            yield source, 1, f'the source of {name}.hpp is to be named {name}.cpp'

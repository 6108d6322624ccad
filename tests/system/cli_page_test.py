#!/usr/bin/env python3
"""The table of verbs in docs/reference/cli.md says what `--help` says. JACKDAW_WRITE_DOCS=1 writes it anew."""
import os
import pathlib
import re
import subprocess
import unittest

from broker import BIN

PAGE = pathlib.Path(__file__).resolve().parents[2] / 'docs' / 'reference' / 'cli.md'
BEGIN, END = '<!-- made by tests/system/cli_page_test.py -->\n', '<!-- end of the verbs -->\n'


def rows(*words):
    """A row for each command below these words that has no commands of its own."""
    text = subprocess.run([BIN / 'jackdaw', *words, '--help'], capture_output=True, text=True, check=True).stdout
    listed = text.partition('\nSubcommands:\n')[2].split('\n\n')[0]
    for name, meaning in re.findall(r'^  (\S+)\s+(.*)$', listed, re.MULTILINE):
        yield from list(rows(*words, name)) or ['| `{}` | {} |\n'.format(' '.join((*words, name)), meaning.replace('|', '\\|'))]


class Page(unittest.TestCase):
    def test_the_page_has_every_verb(self):
        page, table = PAGE.read_text(), ''.join(rows())
        self.assertIn('| `topic create` |', table)
        made = f'{page[:page.index(BEGIN)]}{BEGIN}| `jackdaw` | |\n|---|---|\n{table}{page[page.index(END):]}'
        if 'JACKDAW_WRITE_DOCS' in os.environ:
            PAGE.write_text(made)
        self.assertEqual(PAGE.read_text(), made, 'JACKDAW_WRITE_DOCS=1 writes it anew')


if __name__ == '__main__':
    unittest.main()

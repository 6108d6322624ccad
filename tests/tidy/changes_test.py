#!/usr/bin/env python3
"""Tests which lines the linter treats as new, in a temporary repository."""
import os
import pathlib
import tempfile
import unittest
from unittest import mock

import changes
from tree import Tree


class NewLines(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.git('init', '--quiet')
        self.commit('a.cpp', 'int a;\nauto text = "old";\n')
        self.enterContext(mock.patch.dict(os.environ, JACKDAW_BASE=self.git('rev-parse', 'HEAD').strip()))

    def git(self, *arguments):
        return changes.git(Tree(self.root), '-c', 'user.name=test', '-c', 'user.email=', *arguments)

    def commit(self, name, content):
        (self.root / name).write_text(content)
        self.git('add', name)
        self.git('commit', '--quiet', '--no-gpg-sign', '--message', name)

    def test_covers_every_commit_since_the_base_and_untracked_files(self):
        self.commit('a.cpp', 'int a;\nint b;\nint c;\nauto text = "old";\n')
        self.commit('b.hpp', 'int d;\n')
        (self.root / 'c.cpp').write_text('int e;')
        self.assertEqual(changes.new_lines(Tree(self.root)), {'a.cpp': [(2, 3)], 'b.hpp': [(1, 1)], 'c.cpp': [(1, 1)]})

    def test_ignores_reworded_messages_and_comments(self):
        self.commit('a.cpp', 'int a;  // why\nauto text = "new "\n  "and longer";\n')
        self.assertEqual(changes.new_lines(Tree(self.root)), {})

    def test_ignores_renamed_files(self):
        self.git('mv', 'a.cpp', 'b.cpp')
        self.assertEqual(changes.new_lines(Tree(self.root)), {})

    def test_fails_without_the_base_commit(self):
        os.environ['JACKDAW_BASE'] = '1' * 40
        with self.assertRaisesRegex(SystemExit, 'Base commit not found'):
            changes.new_lines(Tree(self.root))


if __name__ == '__main__':
    unittest.main()

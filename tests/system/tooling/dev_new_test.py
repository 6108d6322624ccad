#!/usr/bin/env python3
"""./dev new finds its places in today's sources: it runs on a copy of them."""
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]


class New(unittest.TestCase):
    def setUp(self):
        self.copy = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for folder in ('src', 'include'):
            shutil.copytree(ROOT / folder, self.copy / folder)

    def new(self, *words):
        return subprocess.run([sys.executable, ROOT / 'tools/new.py', *words], cwd=self.copy, capture_output=True, text=True, check=False)

    def assert_in_order(self, path, *parts):
        places = [(self.copy / path).read_text().index(part) for part in parts]
        self.assertEqual(places, sorted(places))

    def test_each_kind_goes_to_its_place_once(self):
        for words, files in (('api ping 1000', 4), ('setting scrub.ms 0', 2), ('metric scrubs bytes_in', 2), ('verb txn count', 3)):
            self.assertEqual(len(self.new(*words.split()).stdout.split()), files, words)
            self.assertRegex(self.new(*words.split()).stderr, 'already')
        self.assert_in_order('src/broker/handlers/api_table.cpp', 'unregister_controller', 'api_key::ping', 'call_schema_registry')
        self.assert_in_order('src/base/config/topic_keys.cpp', '{"retention.ms"', '{"scrub.ms"', '{"segment.bytes"')
        self.assert_in_order('src/metrics/client_rows.cpp', 'metric::messages_in', 'metric::scrubs', 'metric::bytes_in')

    def test_a_refusal_changes_nothing(self):
        self.assertIn('already', self.new('verb', 'txn', 'list').stderr)
        self.assertFalse((self.copy / 'src/cli/transactions/txn_list.cpp').exists())


if __name__ == '__main__':
    unittest.main()

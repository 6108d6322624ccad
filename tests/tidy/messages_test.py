"""Tests the rule that compares the troubleshooting page with the source."""
import unittest

import messages
from selftest import RuleTest


class Messages(RuleTest):
    def test_quoted_phrases_must_be_in_string_literals(self):
        self.put('src/log/a.cpp', 'warn("Disk is "\n     "full: {}");  // "Old text"\n')
        tree = self.put(messages.PAGE, '| Message | Fix |\n| `Disk is full`, `Old text` | `df` |\n\n| Symptom |\n| `slow` |\n')
        self.assertEqual(list(messages.check(tree)), [(messages.PAGE, 2, 'message not found in src/ or include/: Old text')])

    def test_a_page_without_message_tables_is_reported(self):
        self.assert_reports(list(messages.check(self.put(messages.PAGE, '| Text |\n| `x` |\n'))), 'no message table')


if __name__ == '__main__':
    unittest.main()

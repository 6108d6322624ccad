#!/usr/bin/env python3
"""combined_features allows a slow follower no more time than the manual does."""
import unittest

from slow_followers import exclusion_limit_s

SLOW, RECOVERED = 'Follower slow', 'Follower no longer slow'


def log(*events):
    return ''.join(f'2027-01-01 10:{minute:02}:00.000 warning event {text} (broker=1 follower=2)\n' for minute, text in events)


class ExclusionLimit(unittest.TestCase):
    def test_is_zero_after_a_recovery_or_a_restart(self):
        self.assertEqual(exclusion_limit_s(log((0, SLOW), (1, RECOVERED))), 0)
        self.assertEqual(exclusion_limit_s(log((0, SLOW), (1, 'Kafka Server started'))), 0)

    def test_doubles_only_for_a_relapse_within_ten_minutes(self):
        self.assertEqual(exclusion_limit_s(log((0, SLOW))), 10)
        self.assertEqual(exclusion_limit_s(log((0, SLOW), (1, RECOVERED), (10, SLOW))), 20)
        self.assertEqual(exclusion_limit_s(log((0, SLOW), (1, RECOVERED), (2, SLOW), (3, RECOVERED), (14, SLOW))), 10)

    def test_has_a_maximum(self):
        self.assertEqual(exclusion_limit_s(log(*[(0, SLOW), (0, RECOVERED)] * 9, (0, SLOW))), 320)


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""The checker of network_partitions reports each anomaly and accepts every valid result of an unknown outcome."""
import math
import unittest

import history_checker
from history_checker import NO_OFFSET, History, OffsetRead, Operation, Outcome, Record, Violation

COMMITTED, ABORTED, UNKNOWN = Outcome.COMMITTED, Outcome.ABORTED, Outcome.UNKNOWN


def commit(number, outcome):
    """Runs from time 10 * number to 10 * number + 5."""
    return Operation('app', number, 10 * number, {}, 0, outcome, math.inf if outcome is UNKNOWN else 10 * number + 5)


def transaction(number, outcome):
    return Operation('app', number, 10 * number, {f'{number}a': 0, f'{number}b': 0}, 0, outcome, 10 * number + 5)


def records(values):
    return [Record(0, offset, value) for offset, value in enumerate(values.split())]


def read(offset, at=100, duration=1):
    return OffsetRead('app', 0, offset, at, at + duration)


class Checker(unittest.TestCase):
    def expect(self, kinds, operations, log, reads, consumed=None):
        history = History(operations, records(log if consumed is None else consumed), reads)
        self.assertEqual({violation.kind for violation in history_checker.check(history, records(log), ['app'], 1)}, set(kinds))

    def test_accepts_a_valid_history(self):
        operations = [transaction(1, COMMITTED), transaction(2, ABORTED), transaction(3, COMMITTED)]
        self.expect([], operations, '1a 1b 3a 3b', [read(NO_OFFSET, 5), read(1, 27), read(3)])

    def test_reports_wrong_records(self):
        operations = [transaction(1, COMMITTED), transaction(2, ABORTED)]
        for kind, log in (('aborted read', '1a 1b 2a 2b'), ('lost transaction', ''), ('torn transaction', '1b'), ('duplicate', '1a 1b 1a'),
                          ('reordered record', '1b 1a'), ('unexpected record', '1a 1b 9a')):
            with self.subTest(kind):
                self.expect([kind], operations, log, [read(1)])

    def test_compares_the_consumer_with_the_final_log(self):
        operations = [transaction(1, COMMITTED), transaction(2, UNKNOWN)]
        self.expect(['consumer missed a record'], operations, '1a 1b', [read(1)], consumed='1a')
        self.expect(['consumed record is not in the log'], operations, '1a 1b', [read(1)], consumed='1a 1b 2a 2b')

    def test_an_unknown_transaction_is_atomic_with_its_offset(self):
        operations = [transaction(1, COMMITTED), transaction(2, UNKNOWN)]
        self.expect([], operations, '1a 1b', [read(1)])
        self.expect([], operations, '1a 1b 2a 2b', [read(2)])
        self.expect(['torn transaction'], operations, '1a 1b 2a', [read(2)])
        self.expect(['aborted offset'], operations, '1a 1b', [read(2)])
        self.expect(['rewound offset'], operations, '1a 1b 2a 2b', [read(1)])

    def test_reports_wrong_offsets(self):
        operations = [commit(1, COMMITTED), commit(2, COMMITTED)]
        self.expect(['rewound offset'], operations, '', [read(1, 26), read(2)])
        self.expect(['rewound offset'], operations, '', [read(NO_OFFSET)])
        self.expect(['unexpected offset'], operations, '', [read(3)])
        self.expect(['unexpected offset'], operations, '', [read(2, 16), read(2)])
        self.expect(['aborted offset'], [transaction(1, COMMITTED), transaction(2, ABORTED)], '1a 1b', [read(2)])

    def test_a_concurrent_read_may_return_either_offset(self):
        operations = [commit(1, COMMITTED), commit(2, COMMITTED)]
        self.expect([], operations, '', [read(2, 22), read(1, 21, duration=20), read(2)])
        self.expect(['rewound offset'], operations, '', [read(2, 21), read(1, 23), read(2)])

    def test_an_unknown_commit_may_apply_until_a_later_one_does(self):
        operations = [commit(1, COMMITTED), commit(2, UNKNOWN), commit(3, COMMITTED)]
        self.expect([], operations, '', [read(1, 27), read(3)])
        self.expect([], operations, '', [read(1, 27), read(2, 32), read(3)])
        self.expect(['rewound offset'], operations, '', [read(2)])

    def test_requires_progress(self):
        self.expect(['no progress'], [], '', [])
        self.expect(['no progress'], [transaction(1, UNKNOWN), transaction(2, ABORTED)], '', [read(NO_OFFSET)])
        self.expect(['no progress'], [commit(1, COMMITTED)], '', [read(NO_OFFSET, 5)])

    def test_acknowledged_idempotent_writes_are_in_the_log_once_and_in_order(self):
        def kinds(outcome, values):
            producer = Operation('app', 1, 0, dict.fromkeys('abc', 0), outcome=outcome)
            log = [Record(0, offset, value) for offset, value in enumerate(values)]
            return [violation.kind for violation in history_checker.check_idempotent_writes([producer], log)]
        self.assertEqual(kinds(COMMITTED, 'abc'), [])
        self.assertEqual(kinds(COMMITTED, 'c'), ['lost record', 'lost record'])
        self.assertEqual(kinds(COMMITTED, 'abcb'), ['duplicate'])
        self.assertEqual(kinds(COMMITTED, 'bac'), ['reordered record'])
        self.assertEqual(kinds(UNKNOWN, 'a'), [])

    def test_reports_client_failures(self):
        failure = Violation('fatal client error', 'app: fenced', 3)
        self.assertEqual(history_checker.check(History(failures=[failure]), [], [], 0), [failure])

    def test_an_incomplete_history_may_lack_records(self):
        history = History([transaction(1, COMMITTED), transaction(2, ABORTED)], records('1a'))
        self.assertEqual(history_checker.check_so_far(history), [])
        history.consumed = records('1a 1b 2a')
        self.assertEqual([violation.kind for violation in history_checker.check_so_far(history)], ['aborted read'])


if __name__ == '__main__':
    unittest.main()

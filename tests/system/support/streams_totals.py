"""The topics of the application in StreamsTotals.java, and the check of its output."""
import collections
from collections.abc import Iterator

APPLICATION, INPUT, OUTPUT = 'accounts', 'payments', 'totals'
REPARTITION, CHANGELOG = 'accounts-sums-repartition', 'accounts-sums-changelog'


def find_errors(payments: list[list[str]], updates: list[list[str]]) -> Iterator[tuple[str, str]]:
    """Yields the kind of each error and its details."""
    amounts, sums = {}, collections.Counter()
    for partition, offset, _, payment, account, amount in payments:
        assert payment == f'{partition}-{offset}' or payment.startswith('last-'), f'Payment {payment} is at {partition}-{offset}'
        amounts[payment] = int(amount)
        sums[account] += int(amount)
    counts, totals = collections.Counter(), collections.Counter()
    for partition, offset, account, payment, total in updates:
        where = f'payment {payment} at offset {offset} of {OUTPUT}-{partition}'
        counts[payment] += 1
        if payment not in amounts:
            yield 'updates without input', where
        elif counts[payment] > 1:
            yield 'duplicate updates', where
        elif int(total) != totals[account] + amounts[payment]:
            yield 'wrong running totals', f'{where}: {totals[account]} + {amounts[payment]} gave {total}'
        totals[account] = int(total)
    yield from (('missing updates', f'payment {payment}') for payment in amounts if payment not in counts)
    yield from (('wrong final totals', f'{account} has {totals[account]} instead of {sums[account]}')
                for account in sorted({*sums, *totals}) if totals[account] != sums[account])

"""Generates the table in docs/development/error-codes.md from the recorded responses."""
import re

import codec
import records
import verdict

PAGE = verdict.HERE.parents[1] / 'docs' / 'development' / 'error-codes.md'
BEGIN, END = '<!-- begin generated: tests/compatibility/answers_test.py -->\n', '<!-- end generated -->\n'
MATCHES_NEWER_KAFKA = 'Matches Kafka'   # prefix of a reason: only the older, recorded Kafka version differs


def spoken(answer):
    return re.sub(r'\bNONE\b', 'no error', answer).replace('never an answer', 'no response').replace('|', '\\|')


def table():
    """A row for each question and range of versions."""
    _, recorded, _ = records.load(verdict.ANSWERS)
    _, noted, reasons = records.load(verdict.DIFFERENCES)
    yield '| Request | Input | Kafka | Jackdaw | Reason |\n|---|---|---|---|---|\n'
    for api, name in sorted(noted, key=lambda key: codec.apis()[key[0]].key):
        if reasons[api, name].startswith(MATCHES_NEWER_KAFKA):
            continue
        both = {version: (recorded[api, name][version], ours) for version, ours in noted[api, name].items()}
        for span, (theirs, ours) in records.grouped(both):
            yield f'| {codec.apis()[api].json_name} {span} | {name} | {spoken(theirs)} | {spoken(ours)} | {reasons[api, name]} |\n'


def page():
    text = PAGE.read_text()
    return text[:text.index(BEGIN) + len(BEGIN)] + ''.join(table()) + text[text.index(END):]

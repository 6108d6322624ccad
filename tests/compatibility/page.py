"""The table of docs/reference/compatibility.md that has the answers to wrong input which differ from Kafka's, made of the records."""
import re

import codec
import records
import verdict

PAGE = verdict.HERE.parents[1] / 'docs' / 'reference' / 'compatibility.md'
BEGIN, END = '<!-- made by tests/compatibility/answers_test.py -->\n', '<!-- end of the answers -->\n'


def spoken(answer):
    return re.sub(r'\bNONE\b', 'no error', answer).replace('|', '\\|')


def table():
    """A row for each question and range of versions."""
    _, recorded, _ = records.load(verdict.ANSWERS)
    _, noted, reasons = records.load(verdict.DIFFERENCES)
    yield '| request | what is wrong | Kafka | Jackdaw | why |\n|---|---|---|---|---|\n'
    for api, name in sorted(noted, key=lambda key: codec.apis()[key[0]].key):
        both = {version: (recorded[api, name][version], ours) for version, ours in noted[api, name].items()}
        for span, (theirs, ours) in records.grouped(both):
            yield f'| {codec.apis()[api].json_name} {span} | {name} | {spoken(theirs)} | {spoken(ours)} | {reasons[api, name]} |\n'


def page():
    text = PAGE.read_text()
    return text[:text.index(BEGIN) + len(BEGIN)] + ''.join(table()) + text[text.index(END):]

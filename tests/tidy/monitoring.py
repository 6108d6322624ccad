"""Alert rules and the Grafana board ask for metrics that there are, and operators are told what to do about each alert."""
import json
import re
from collections.abc import Iterator
from typing import Any

from tree import Tree

FOLDER = 'config/monitoring/'
METRICS = 'docs/reference/metrics.md'
RUNBOOK = 'docs/operations/monitoring.md'
ROW = re.compile(r'^\| `(\w+)` \|.*', re.M)
LATER = '*Not measured yet.*'
PROMETHEUS = {'up', 'ALERTS'}   # which it makes itself
# What isn't a metric's name in PromQL: texts, label matchers, ranges and lists of labels; then functions, words, numbers.
LABELS = re.compile(r'"[^"]*"|\{.*?\}|\[[^]]*\]|\b(?:by|without|on|ignoring|group_left|group_right)\s*\([^)]*\)', re.S)
WORDS = re.compile(r'\w+(?=\s*\()|\b(?:and|or|unless|offset|bool)\b|\b[0-9][\w.]*')
ALERT = re.compile(r'- alert: (\w+)\n(.*?)(?=\n\s*- alert:|\Z)', re.S)
EXPR = re.compile(r'^( *)expr: (?:\|\n((?:\1 +.*\n)+)|(.*))', re.M)


def metrics_of(expression: str) -> set[str]:
    return set(re.findall(r'[a-zA-Z_:][\w:]*', WORDS.sub(' ', LABELS.sub(' ', expression))))


def known_metrics(page: str) -> dict[str, bool]:
    """By name: whether it is measured."""
    known: dict[str, bool] = dict.fromkeys(PROMETHEUS, True)
    for row in ROW.finditer(page):
        known[row.group(1)] = LATER not in row.group(0)
        if '| summary' in row.group(0):
            known |= {row.group(1) + suffix: known[row.group(1)] for suffix in ('_count', '_sum')}
    return known


def queries_of_board(node: Any) -> Iterator[str]:
    if isinstance(node, dict):
        yield from (value for key, value in node.items() if key == 'expr')
        # A variable's values: label_values(metric, label)
        yield from (match.group(1) for key, value in node.items() if key == 'query' and isinstance(value, str)
                    and (match := re.match(r'label_values\((.*), \w+\)', value)))
    for value in node.values() if isinstance(node, dict) else node if isinstance(node, list) else []:
        yield from queries_of_board(value)


def queries(tree: Tree, path: str) -> Iterator[tuple[int, str]]:
    """Each with its line."""
    text = tree.text(path)
    if path.endswith('.json'):
        for query in queries_of_board(json.loads(text)):
            yield text[:text.find(json.dumps(query))].count('\n') + 1, query
        return
    for match in EXPR.finditer(text):
        yield text.count('\n', 0, match.start()) + 1, match.group(2) or match.group(3)


def check(tree: Tree) -> Iterator[tuple[str, int, str]]:
    files = [path for path in tree.files if path.startswith(FOLDER)]
    known = known_metrics(tree.text(METRICS)) if files else {}
    for path in files:
        for line, query in queries(tree, path) if not path.endswith('_test.yml') else ():
            for name in sorted(metrics_of(query)):
                if name not in known:
                    yield path, line, f'{name} is no metric of {METRICS}'
                elif not known[name]:
                    yield path, line, f'{name} is not measured yet'
    yield from check_alerts(tree, FOLDER + 'alerts.yml')


def check_alerts(tree: Tree, path: str) -> Iterator[tuple[str, int, str]]:
    if path not in tree.files:
        return
    tests = tree.text(path.replace('.yml', '_test.yml'))
    for match in ALERT.finditer(tree.text(path)):
        name, rule = match.groups()
        line = tree.text(path).count('\n', 0, match.start()) + 1
        if 'command: ' not in rule:
            yield path, line, f'{name} names no command that tells more'
        if f'`{name}`' not in tree.text(RUNBOOK):
            yield path, line, f'{RUNBOOK} does not say what to do about {name}'
        if not re.search(rf'alertname: {name}\n\s+exp_alerts:(?! \[\])', tests):
            yield path, line, f'no test sees {name} fire'

"""Medians and ratios with their ranges, as Markdown and as JSON."""
import os
import pathlib
import re
import statistics
import subprocess

import dependencies
import servers


OTHERS = ('kafka', 'before', 'floor')   # what Jackdaw is compared with
TITLES = {'kafka': 'Kafka', 'before': 'Previous build', 'floor': 'Baseline', 'jackdaw': 'Jackdaw'}


def spread(values):
    """'median (least to most)'."""
    middle = statistics.median(values)
    if len(values) == 1:
        return short(middle)
    return f'{short(middle)} ({short(min(values))}-{short(max(values))})'


def short(value):
    if value == 0:
        return '0'
    return f'{value:,.0f}' if abs(value) >= 100 else f'{value:.3g}'


def ratios(rounds, over, figure, worst):
    """Jackdaw's value to the other's, round by round: both were measured within the same minute. Or that of the worst rounds."""
    pairs = [(turn['jackdaw'][figure], turn[over][figure]) for turn in rounds
             if figure in turn.get('jackdaw', ()) and figure in turn.get(over, ())]
    if worst and pairs:
        pairs = [tuple(max(values) for values in zip(*pairs))]
    return [ours / theirs for ours, theirs in pairs if theirs]


def machine():
    cpu = re.search(r'model name\s*: (.*)', pathlib.Path('/proc/cpuinfo').read_text())
    load = os.getloadavg()[0]
    return f'{os.cpu_count()} cores ({cpu.group(1) if cpu else "unknown"}), Linux {os.uname().release}, load {load:.2f}'


def environment(without: list[str]) -> str:
    """The machine and the versions under test."""
    parts = [machine()]
    if 'jackdaw' not in without:
        parts.append(subprocess.check_output([servers.Jackdaw.program, '--version'], text=True).strip())
    if 'kafka' not in without:
        parts.append(dependencies.kafka_version())
    return '; '.join(parts)


def summary(scenario, rounds):
    """One row for each figure, as a dict."""
    rows = {}
    for name, figure in scenario.figures.items():
        row = {'unit': figure.unit}
        for server in ('jackdaw', *OTHERS):
            values = [turn[server][name] for turn in rounds if name in turn.get(server, ())]
            if values:
                row[server] = values
        for over in OTHERS:
            if found := ratios(rounds, over, name, figure.worst):
                row[f'of_{over}'] = found
        rows[name] = row
    return rows


def markdown_row(cells: list[str]) -> str:
    return f'| {" | ".join(cells)} |'


def markdown_header(cells: list[str]) -> str:
    return f'{markdown_row(cells)}\n{"|---" * len(cells)}|'


def table(title, scenario, rows):
    headings = {**TITLES, **{f'of_{over}': f'Jackdaw / {TITLES[over]}' for over in OTHERS}}
    columns = [column for column in headings if any(column in row for row in rows.values())]
    lines = [f'`{title}`: {scenario.about}.', '', markdown_header(['Metric', *(headings[column] for column in columns)])]
    for name, row in rows.items():
        cells = [spread(row[column]) if column in row else '' for column in columns]
        lines.append(markdown_row([f'{scenario.figures[name].label} ({row["unit"]})', *cells]))
    return '\n'.join(lines) + '\n'

"""Latency over time as SVG. The background is transparent, and the colors are legible on light and dark pages."""
import html
import math
from collections.abc import Mapping, Sequence
from typing import Any

from report import TITLES

LOADS = {'bulk': 'Bulk writes', 'commit': 'Offset commits', 'transaction': 'Transactions'}
COLORS = {'kafka': '#d9730d', 'before': '#a371f7', 'jackdaw': '#1f83e0'}
GRAY = '#767d86'
LEFT, TOP, WIDTH, HEIGHT, COLUMN_GAP, ROW_GAP = 62, 78, 240, 170, 24, 86
POINTS_MAX = 120
Run = Mapping[str, Any]   # the result of one server in one scenario


def text(x: float, y: float, content: str, attributes: str = '') -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" {attributes}>{html.escape(content)}</text>'


def duration(exponent: int) -> str:
    return f'{10.0**exponent:g} ms' if exponent < 3 else f'{10**(exponent - 3)} s'


def height_of(ms: float, decades: range) -> float:
    return HEIGHT * (decades[-1] - max(math.log10(max(ms, 1e-3)), decades[0])) / (decades[-1] - decades[0])


def panel(load: str, runs: Mapping[str, Run], decades: range, step: int) -> list[str]:
    """`step` is the seconds per point."""
    seconds = max(run['seconds'] for run in runs.values())
    parts = [text(0, -8, LOADS[load])]
    parts += [f'<path d="M0 {height_of(10.0**exponent, decades):.0f}h{WIDTH}" stroke="{GRAY}" opacity=".35"/>' for exponent in decades]
    tick = next(tick for power in range(9) for factor in (1, 2, 3, 5) if seconds <= 5 * (tick := factor * 10**power))
    parts += [text(WIDTH * at / seconds, HEIGHT + 16, f'{at} s', f'text-anchor="{"end" if at == seconds else "middle" if at else "start"}"')
              for at in range(0, seconds + 1, tick)]
    for server, run in runs.items():
        maxima = run['loads'][load]['max_ms_by_second']
        points = ' '.join(f'{WIDTH * min(at + step / 2, seconds) / seconds:.0f},{height_of(max(maxima[at:at + step]), decades):.0f}'
                          for at in range(0, len(maxima), step))
        parts.append(f'<polyline points="{points}" fill="none" stroke="{COLORS[server]}" stroke-width="1.5" stroke-linejoin="round"/>')
        if window := run.get('catch_up_interval'):
            start, end = (WIDTH * at / seconds for at in window)
            parts.insert(0, f'<rect x="{start:.0f}" width="{max(end - start, 1):.0f}" height="{HEIGHT}" '
                            f'fill="{COLORS[server]}" opacity=".18"/>')
    return parts


def row(runs: Mapping[str, Run]) -> list[str]:
    maxima: Sequence[float] = [ms for run in runs.values() for load in LOADS for ms in run['loads'][load]['max_ms_by_second']]
    decades = range(-1 if min(maxima) < 1 else 0, max(2, math.ceil(math.log10(max(maxima)))) + 1)
    step = math.ceil(max(run['seconds'] for run in runs.values()) / POINTS_MAX)
    first = next(iter(runs.values()))
    title = f'{first["title"]}: maximum latency per {f"{step} s" if step > 1 else "second"}'
    parts = [text(-LEFT + 4, -30, title + ('; catch-up shaded' if 'catch_up_interval' in first else ''), 'font-weight="bold"')]
    parts += [text(-8, height_of(10.0**exponent, decades) + 4, duration(exponent), 'text-anchor="end"') for exponent in decades]
    for column, load in enumerate(LOADS):
        parts += [f'<g transform="translate({column * (WIDTH + COLUMN_GAP)})">', *panel(load, runs, decades, step), '</g>']
    return parts


def svg(scenarios: Mapping[str, Mapping[str, Run]]) -> str:
    """One row of panels per scenario."""
    width, height = LEFT + len(LOADS) * (WIDTH + COLUMN_GAP), TOP + len(scenarios) * (HEIGHT + ROW_GAP) - ROW_GAP + 26
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" '
             f'font-family="sans-serif" font-size="13" fill="{GRAY}" role="img">', '<title>Latency over time, on a log scale</title>']
    for index, server in enumerate(server for server in COLORS if any(server in runs for runs in scenarios.values())):
        parts += [f'<path d="M{4 + 150 * index} 14h24" stroke="{COLORS[server]}" stroke-width="3"/>',
                  text(34 + 150 * index, 19, TITLES[server], f'fill="{COLORS[server]}" font-weight="bold"')]
    for index, runs in enumerate(scenarios.values()):
        parts += [f'<g transform="translate({LEFT} {TOP + index * (HEIGHT + ROW_GAP)})">', *row(runs), '</g>']
    return '\n'.join([*parts, '</svg>\n'])

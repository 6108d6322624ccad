#!/usr/bin/env python3
"""Does with one node or three what users and operators do, in random order, and compares all that clients can see with what was promised.

    random_operations.py --seed 7 --seeds 100 --nodes 3      a line for each seed
    random_operations.py --replay FILE                       the operations that an earlier run wrote down

A difference is followed by the few operations that still show it.
"""
from __future__ import annotations

import argparse
import ast
import pathlib
import random
import sys
import tempfile
import time
from typing import Any

import world
from operations import Difference, Operations, draw

Steps = list[tuple[str, dict[str, Any]]]


def settings(seed: int) -> tuple[str, ...]:
    """Small sizes and short times in half of the runs each, so that a minute has what otherwise takes days."""
    pick = random.Random(seed)
    rare = (('metadata.log.max.record.bytes.between.snapshots', 2000), ('log.retention.check.interval.ms', 200),
            ('log.cleaner.backoff.ms', 200), ('log.flush.start.offset.checkpoint.interval.ms', 100),
            ('log.flush.offset.checkpoint.interval.ms', 100))
    return tuple(f'{key}={value}' for key, value in rare if pick.random() < 0.5)


def run(seed: int, steps: Steps, nodes: int) -> tuple[str | None, Steps]:
    """What isn't as it was promised, and the steps up to there that did something."""
    done: Steps = []
    with world.start_nodes(nodes, settings(seed)) as started:
        operations = Operations(started)
        try:
            for name, arguments in steps:
                operations.is_in_use = False
                done.append((name, arguments))
                getattr(operations, name)(**arguments)
                if not operations.is_in_use:
                    done.pop()
            operations.bring_it_back()
            operations.compare_all()
        except Difference as difference:
            return str(difference), done
        finally:
            operations.forget_connections()
    return None, done


def shorten(seed: int, steps: Steps, nodes: int, seconds: float) -> Steps:
    """Leaves out what isn't needed for a difference: half of the steps, then less and less."""
    end, size = time.monotonic() + seconds, len(steps) // 2
    while size:
        at = 0
        while at < len(steps) and time.monotonic() < end:
            fewer = steps[:at] + steps[at + size:]
            difference, done = run(seed, fewer, nodes)
            if difference:
                steps = done
            else:
                at += size
        size //= 2
    return steps


def tell(seed: int, steps: Steps, arguments: argparse.Namespace) -> None:
    patience, world.PATIENCE_S = world.PATIENCE_S, 4
    steps = shorten(seed, steps, arguments.nodes, arguments.shorten)
    world.PATIENCE_S = patience
    path = pathlib.Path(tempfile.gettempdir(), f'operations-{arguments.nodes}-{seed}.txt')
    path.write_text(''.join(f'{step}\n' for step in steps))
    print(f'{len(steps)} operations show it (--nodes {arguments.nodes} --seed {seed} --replay {path}):')
    for name, values in steps:
        print(f'  {name}({", ".join(f"{key}={value!r}" for key, value in values.items())})')


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('--nodes', type=int, choices=(1, 3), default=1)
    parser.add_argument('--seed', type=int, default=None, help='the first one; without it any')
    parser.add_argument('--seeds', type=int, default=1, help='how many')
    parser.add_argument('--steps', type=int, default=60)
    parser.add_argument('--shorten', type=float, default=60, metavar='SECONDS', help='how long to look for fewer operations')
    parser.add_argument('--without', default='', metavar='NAME,...', help='leave these operations out')
    parser.add_argument('--replay', type=pathlib.Path, metavar='FILE')
    arguments = parser.parse_args()
    first = random.SystemRandom().randrange(1 << 32) if arguments.seed is None else arguments.seed
    failed = 0
    for seed in range(first, first + arguments.seeds):
        steps = [step for step in draw(seed, arguments.steps, arguments.nodes) if step[0] not in arguments.without.split(',')]
        if arguments.replay:
            steps = [ast.literal_eval(line) for line in arguments.replay.read_text().splitlines()]
        began = time.monotonic()
        difference, steps = run(seed, steps, arguments.nodes)
        print(f'seed {seed}: {difference or "as promised"} ({time.monotonic() - began:.1f} s)', flush=True)
        if difference:
            failed += 1
            if arguments.shorten:
                tell(seed, steps, arguments)
    print(f'{arguments.seeds - failed} of {arguments.seeds} seeds: all as promised')
    return failed > 0


if __name__ == '__main__':
    sys.exit(main())

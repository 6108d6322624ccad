"""Counts the work of processes with /proc, perf and a preloaded library."""
import contextlib
import functools
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator

import dependencies

PERF_EVENTS = {'raw_syscalls:sys_enter': 'system_calls', 'instructions': 'instructions'}


def cpu_ticks(pids: Iterable[int]) -> dict[str, int]:
    fields = [pathlib.Path(f'/proc/{pid}/stat').read_text().rpartition(')')[2].split() for pid in pids]
    return {'user': sum(int(each[11]) for each in fields), 'system': sum(int(each[12]) for each in fields)}


def machine_times() -> dict[str, float]:
    """The elapsed time, and the mean idle time of the cores that this process may use, in seconds. The kernel measures idle time
    exactly, but only samples busy time, and so can miss a periodic load."""
    names = {f'cpu{core}' for core in os.sched_getaffinity(0)}
    cores = [fields for line in pathlib.Path('/proc/stat').read_text().splitlines() if (fields := line.split())[0] in names]
    return {'elapsed': time.monotonic(), 'idle': sum(int(core[4]) + int(core[5]) for core in cores) / len(cores) / os.sysconf('SC_CLK_TCK')}


def context_switches(pids: Iterable[int]) -> dict[str, int]:
    """Voluntary and involuntary, by thread ID."""
    counts = {}
    for pid in pids:
        for thread in pathlib.Path(f'/proc/{pid}/task').iterdir():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                counts[thread.name] = sum(map(int, re.findall(r'ctxt_switches:\s+(\d+)', (thread / 'status').read_text())))
    return counts


def perf_stat(events: Iterable[str], target: list[str]) -> dict[str, float]:
    """The count of each event. Omits events that the machine or the user's permissions do not allow."""
    command = ['perf', 'stat', '--field-separator', ';', '--event', ','.join(events), *target]
    output = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False).stderr
    # An event with the suffix :u excludes the kernel, so its count would be misleading.
    return {event: float(count) for count, event in re.findall(r'(?m)^(\d+);[^;]*;([^;]+);', output) if not event.endswith(':u')}


@functools.cache
def available_events() -> list[str]:
    events = [event for event in PERF_EVENTS if shutil.which('perf') and event in perf_stat([event], ['true'])]
    if missing := [event for event in PERF_EVENTS if event not in events]:
        print(f'  perf events not available: {", ".join(missing)}', file=sys.stderr)
    return events


def attach(pids: Iterable[int], seconds: float) -> list[str]:
    return ['--pid', ','.join(map(str, pids)), '--', 'sleep', str(seconds)]


def perf_rates(pids: Iterable[int], seconds: float) -> dict[str, float]:
    """The available events per second."""
    counts = perf_stat(available_events(), attach(pids, seconds))
    if missing := set(available_events()) - counts.keys():
        sys.exit(f'perf stat failed to count: {", ".join(sorted(missing))}. Run with --no-counts to skip it.')
    return {PERF_EVENTS[event]: counts[event] / seconds for event in available_events()}


def profile(pids: Iterable[int], seconds: float, file: pathlib.Path) -> None:
    dependencies.run(['perf', 'record', '--event', 'cpu-clock', '--output', str(file), *attach(pids, seconds)], pathlib.Path.cwd(),
                     '--profile needs perf (Debian: linux-perf) and permission to use it.')


@contextlib.contextmanager
def allocation_counter() -> Iterator[tuple[dict[str, str], Callable[[], int]]]:
    """Yields environment variables, and a function that counts the allocations of all processes that were started with them."""
    with tempfile.NamedTemporaryFile(prefix='jackdaw-bench-allocations-') as file:
        file.truncate(8)
        yield ({'LD_PRELOAD': str(dependencies.allocation_counter()), 'ALLOCATION_COUNT_FILE': file.name},
               lambda: int.from_bytes(pathlib.Path(file.name).read_bytes(), sys.byteorder))

"""Polls until a condition holds, and fails after a timeout."""
import time
from collections.abc import Callable
from typing import Any


def wait_until(condition, what='the condition', timeout_s=60):
    """Returns the first true result."""
    deadline = time.monotonic() + timeout_s
    while not (result := condition()):
        assert time.monotonic() < deadline, f'Timed out waiting for {what}'
        time.sleep(0.02)
    return result


def wait_for(probe: Callable[[], Any], expected: Any = True, timeout_s: float = 60) -> None:
    deadline = time.monotonic() + timeout_s
    while (found := probe()) != expected:
        if time.monotonic() > deadline:
            raise AssertionError(f'expected {expected!r}, but found {found!r} after {timeout_s} s')
        time.sleep(0.02)

"""The `jackdaw_cluster` fixture. pytest loads this module through the wheel's `pytest11` entry point."""
from collections.abc import Generator, Iterator
from pathlib import Path
from typing import Any

import pytest

from . import Cluster

LOG_TAIL_BYTES = 4096


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line('markers', 'jackdaw(nodes=1, topics=None, overrides=None, listeners=None, dir=None): '
                                       'options of the jackdaw_cluster fixture')


def log_tail(log: Path) -> str:
    try:
        with log.open('rb') as file:
            file.seek(max(0, log.stat().st_size - LOG_TAIL_BYTES))
            if file.tell() != 0:
                file.readline()
            return file.read().decode(errors='replace')
    except OSError as error:   # the cluster has just stopped
        return str(error)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, None]:
    """Adds the end of the server logs to a failure, before the teardown deletes them. This includes the user's own fixtures."""
    report = (yield).get_result()
    if not report.failed:
        return
    fixtures = getattr(item, 'funcargs', None) or {}
    for directory in sorted({value.dir for value in fixtures.values() if isinstance(value, Cluster)}):
        report.sections += [(f'The end of {log}', log_tail(log)) for log in sorted(directory.glob('node-*.log'))]


@pytest.fixture
def jackdaw_cluster(request: pytest.FixtureRequest) -> Iterator[Cluster]:
    """A new cluster for this test. Configure it with `@pytest.mark.jackdaw(nodes=3, topics={'orders': 6})`."""
    marker = request.node.get_closest_marker('jackdaw') or pytest.mark.jackdaw
    with Cluster(*marker.args, **marker.kwargs) as cluster:
        yield cluster

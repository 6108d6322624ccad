"""Tests of network partitions and full disks need namespaces, which some machines do not permit."""
import os


def skip_reason(reason):
    """Returns the reason for skipping such a test. Fails instead where the tests must run, as in the workflows."""
    if os.environ.get('JACKDAW_REQUIRE_NAMESPACES') == '1':
        raise AssertionError(f'JACKDAW_REQUIRE_NAMESPACES is set, but the test cannot run: {reason}')
    return reason

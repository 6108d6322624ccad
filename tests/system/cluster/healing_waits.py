"""The wait function of the self-healing and balancing tests."""
import time

from support import kafka


def wait_for(description, condition, timeout_s=60):
    """Returns the first true result. A condition that fails on a connection or with a Kafka error is retried."""
    deadline, error = time.monotonic() + timeout_s, None
    while time.monotonic() < deadline:
        try:
            if result := condition():
                return result
        except (OSError, kafka.Refused) as failure:
            error = failure
        time.sleep(0.1)
    raise AssertionError(f'timed out waiting for {description} (last error: {error})')

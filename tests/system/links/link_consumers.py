"""Consumer group members for the cluster link tests."""
import contextlib

from support import rdkafka
from support.waiting import wait_for


@contextlib.contextmanager
def member(site, group, **settings):
    """A librdkafka consumer of `orders` that does not commit by itself. Its keyword arguments have underscores for dots."""
    consumer = rdkafka.Consumer(site.servers(), 'orders', {
        'group.id': group, 'auto.offset.reset': 'earliest', 'enable.auto.commit': 'false', 'fetch.wait.max.ms': 20, 'log_level': 0,
        **{key.replace('_', '.'): value for key, value in settings.items()}})
    try:
        yield consumer
    finally:
        consumer.close()


def read(consumer, count):
    values = []

    def poll():
        while len(values) < count and (found := consumer.poll(50)):
            values.append(found if isinstance(found, str) else found[2])
        return len(values)
    wait_for(poll, count)
    return values

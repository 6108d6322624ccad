"""Fifty producers on one topic, of which the client ID `app-17` floods it.

    flood.py PORT TOPIC                   produces until EOF on standard input, for at most two minutes
    flood.py PORT TOPIC --changing-ids    instead sends 3,000 requests, each with a new client ID
"""
import contextlib
import pathlib
import select
import sys
import time
from collections.abc import Callable

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from support import kafka

FLOODER = 'app-17'


def produce(port: int, topic: str, is_over: Callable[[], bool]) -> None:
    """Writes to partition 0, whose leader must listen on `port`. The flooder sends fewer requests than any other client."""
    deadline = time.monotonic() + 120
    small, large = kafka.record_batch([b'x' * 100]), kafka.record_batch([b'x' * 200_000])
    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(kafka.Client(port)) for _ in range(50)]
        for number, client in enumerate(clients):
            client.client_id = f'app-{number}'
        while not is_over() and time.monotonic() < deadline:
            for client in clients:
                for batch in [large] if client.client_id == FLOODER else [small, small]:
                    client.send_produce(topic, 0, batch, acks=1)
                    client.produce_answer()
            time.sleep(0.05)


def produce_with_changing_ids(client: kafka.Client, topic: str) -> None:
    """Uses more client IDs than a shard's table holds."""
    batch = kafka.record_batch([b'x' * 2000])
    for number in range(3000):
        client.client_id = f'pod-{number}'
        client.send_produce(topic, 0, batch, acks=1)
        client.produce_answer()


if __name__ == '__main__':
    if '--changing-ids' in sys.argv:
        with kafka.Client(int(sys.argv[1])) as connection:
            produce_with_changing_ids(connection, sys.argv[2])
    else:
        produce(int(sys.argv[1]), sys.argv[2], lambda: bool(select.select([sys.stdin], [], [], 0)[0]))

"""The protocol of client_drivers.py, for the Python clients. Each consumer and producer has a thread."""
import base64
import json
import queue
import sys
import threading
from collections.abc import Callable, Iterator
from typing import Any

SERVERS = sys.argv[1]
POLL_S = 0.2
ALL_PARTITIONS = -1
OUTPUT_LOCK = threading.Lock()

Message = dict[str, Any]


def encode(data: bytes | None) -> str | None:
    return None if data is None else base64.b64encode(data).decode()


def decode(text: str | None) -> bytes | None:
    return None if text is None else base64.b64decode(text)


def records_of(write: Message) -> list[tuple[bytes | None, bytes | None]]:
    return [(decode(record['key']), decode(record['value'])) for record in write['records']]


class Session:
    """One consumer or producer."""

    def __init__(self, request: Message) -> None:
        self.request = request
        self.inbox: queue.SimpleQueue[Message] = queue.SimpleQueue()
        self.last_position: int | None = None

    def emit(self, **event: Any) -> None:
        with OUTPUT_LOCK:
            print(json.dumps({'id': self.request['id'], **event}), flush=True)

    def error(self, error: object) -> None:
        self.emit(error=repr(error))

    def record(self, partition: int, offset: int, key: bytes | None, value: bytes | None) -> None:
        if self.request['partition'] in (partition, ALL_PARTITIONS):
            self.emit(record={'offset': offset, 'key': encode(key), 'value': encode(value)})

    def position(self, position: int | None) -> None:
        if position is not None and position != self.last_position:
            self.last_position = position
            self.emit(position=position)

    def is_reading(self) -> bool:
        return self.inbox.empty()   # a consumer's only further request is `close`

    def writes(self, on_send: Callable[[Message], None] | None = None) -> Iterator[Message]:
        """Completes the previous request, `open` or `write`, before it waits for the next."""
        self.emit(done=True)
        while (request := self.inbox.get())['op'] != 'close':
            if on_send and request['op'] == 'send':
                on_send(request)
            else:
                yield request
                self.emit(done=True)

    def run(self, function: Callable[['Session'], None]) -> None:
        try:
            function(self)
        except Exception as error:
            self.error(error)
        self.emit(closed=True)


def serve(consume: Callable[[Session], None], produce: Callable[[Session], None]) -> None:
    sessions: dict[int, Session] = {}
    for request in map(json.loads, sys.stdin):
        if function := {'read': consume, 'open': produce}.get(request['op']):
            session = sessions[request['id']] = Session(request)
            threading.Thread(target=session.run, args=(function,), daemon=True).start()
        else:
            sessions[request['id']].inbox.put(request)

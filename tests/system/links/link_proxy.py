"""A proxy in front of a one-node source that rewrites requests and responses, for tests of what a link does with bad input."""
import contextlib
import socket
import struct
import threading

from support import api
from support.broker import free_port

codec = api.codec


def read_frame(stream):
    header = stream.read(4)
    if len(header) < 4:
        raise ConnectionResetError('the peer closed the connection')
    return stream.read(struct.unpack('>i', header)[0])


def framed(data):
    return struct.pack('>i', len(data)) + data


def fetched_partitions(response):
    return [partition for topic in response['responses'] for partition in topic['partitions']]


class Proxy:
    """The broker advertises `port`. The hooks are keyed by API name and change the decoded message in place. A response hook
    can instead return a function from the original frame to the bytes to send, or to an iterator of pieces. Hooks may change
    while the proxy runs."""

    def __init__(self, broker_port):
        self.broker_port, self.port = broker_port, free_port()
        self.on_request, self.on_response = {}, {}
        self.listener = socket.create_server(('127.0.0.1', self.port))
        self.apis = {description.key: description for description in codec.apis().values()}

    def __enter__(self):
        threading.Thread(target=self.accept, daemon=True).start()
        return self

    def __exit__(self, *_):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.serve, args=(self.listener.accept()[0],), daemon=True).start()

    def serve(self, client):
        with contextlib.suppress(OSError), client, socket.create_connection(('127.0.0.1', self.broker_port)) as broker:
            with client.makefile('rb') as requests, broker.makefile('rb') as responses:
                while True:
                    request = read_frame(requests)
                    key, version = struct.unpack_from('>hh', request)
                    broker.sendall(self.rewrite_request(self.apis[key], version, request))
                    response = self.rewrite_response(self.apis[key], version, read_frame(responses))
                    for piece in [response] if isinstance(response, bytes) else response:
                        client.sendall(piece)

    def rewrite_request(self, description, version, frame):
        if not (hook := self.on_request.get(description.name)):
            return framed(frame)
        body = 10 + max(struct.unpack_from('>h', frame, 8)[0], 0) + (version >= description.flexible)
        request = codec.Decoder(description, version, frame[body:]).struct(description.messages[0])
        hook(request)
        return framed(frame[:body] + codec.request_body(description.name, version, request))

    def rewrite_response(self, description, version, frame):
        if not (hook := self.on_response.get(description.name)):
            return framed(frame)
        response = codec.answer(description.name, version, frame[4:])
        if mangle := hook(response):
            return mangle(frame)
        encoder = codec.Encoder(description, version)
        encoder.struct(description.messages[1], response)
        return framed(frame[:4 + (version >= description.flexible and description.key != codec.API_VERSIONS)] + encoder.out)

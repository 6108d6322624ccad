#!/usr/bin/env python3
"""An in-memory S3 server on 127.0.0.1 that verifies signatures and checksums, and injects faults.

As a program, it prints the environment variables for a client and serves the bucket "tiered" until it is stopped."""
import argparse
import base64
import collections
import contextlib
import datetime
import hashlib
import hmac
import http.server
import re
import socket
import socketserver
import sys
import threading
import time
import urllib.parse
from xml.etree import ElementTree
from xml.sax.saxutils import escape

BUCKET, KEY_ID, SECRET, TOKEN = 'tiered', 'MOCKACCESSKEYID', 'mock/secret+key', 'mock-session-token'
ERRORS = {'SlowDown': 503, 'InternalError': 500, 'NotImplemented': 501, 'AccessDenied': 403, 'InvalidAccessKeyId': 403,
          'SignatureDoesNotMatch': 403, 'RequestTimeTooSkewed': 403, 'NoSuchBucket': 404, 'NoSuchKey': 404, 'InvalidRange': 416,
          'TooManyRequests': 429, 'RequestTimeout': 400, 'BadDigest': 400, 'InvalidToken': 400, 'AuthorizationHeaderMalformed': 400,
          'AuthenticationRequired': 401}


def client_environment(endpoint, key_id=KEY_ID, secret=SECRET, token=TOKEN):
    """Also overrides the variables of a developer's shell that would lead elsewhere."""
    return {'AWS_EC2_METADATA_DISABLED': 'true', 'AWS_ENDPOINT_URL': endpoint, 'AWS_ENDPOINT_URL_S3': endpoint, 'AWS_REGION': 'us-east-1',
            'AWS_ACCESS_KEY_ID': key_id, 'AWS_SECRET_ACCESS_KEY': secret, 'AWS_SESSION_TOKEN': token}


class S3Error(Exception):
    """Its argument is a key of ERRORS."""


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    disable_nagle_algorithm = True

    def log_message(self, *_):
        pass

    def date_time_string(self, timestamp=None):
        return super().date_time_string(time.time() + self.server.clock_offset_s)

    def serve(self):
        url = urllib.parse.urlsplit(self.path)
        self.resource, self.query = urllib.parse.unquote(url.path), dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
        is_virtual_host = self.headers['host'].startswith(BUCKET + '.')
        bucket, _, self.key = (BUCKET + self.resource if is_virtual_host else self.resource[1:]).partition('/')
        operation = {'PUT': 'put', 'GET': 'get' if self.key else 'list', 'DELETE': 'delete', 'POST': 'delete_many'}[self.command]
        operation = 'versioning' if 'versioning' in self.query else operation
        self.fault = self.server.begin(operation, self.key, self.headers)
        time.sleep(self.server.latency_s)
        if self.fault == 'early':
            self.close_connection = True
            return self.respond_error(403, 'AccessDenied')
        if self.fault == 'stall':
            self.close_connection = True
            return self.server.closing.wait()
        self.body = self.rfile.read(int(self.headers.get('content-length', 0)))
        if self.fault == 'flip':
            self.body = bytes([self.body[0] ^ 1]) + self.body[1:]
        if self.fault == 'error_in_200':
            return self.respond_error(200, 'InternalError')
        if self.fault == 'web_page':
            return self.respond(200, b'<html>Sign in</html>')
        try:
            self.authenticate()
            if self.fault in ERRORS or bucket != self.server.bucket:
                raise S3Error(self.fault or 'NoSuchBucket')
            self.md5 = hashlib.md5(self.body).digest()
            if self.command in ('PUT', 'POST') and self.headers['content-md5'] != base64.b64encode(self.md5).decode():
                raise S3Error('BadDigest')
            with self.server.lock:
                response = getattr(self, operation)()
        except S3Error as error:
            return self.respond_error(ERRORS[str(error)], str(error))
        return self.respond(*response)

    do_PUT = do_GET = do_DELETE = do_POST = serve

    def authenticate(self):
        key_id, scope, names, signature = re.fullmatch(
            r'AWS4-HMAC-SHA256 Credential=(.*?)/(.*), ?SignedHeaders=(.*), ?Signature=(.*)', self.headers['authorization']).groups()
        date, payload = self.headers['x-amz-date'], self.headers['x-amz-content-sha256']
        canonical = '\n'.join([
            self.command, urllib.parse.quote(self.resource),
            urllib.parse.urlencode(sorted(self.query.items()), quote_via=urllib.parse.quote),
            *(f'{name}:{self.headers[name]}' for name in sorted(names.split(';'))), '', names,
            payload if payload == 'UNSIGNED-PAYLOAD' else hashlib.sha256(self.body).hexdigest()])
        digest = ('AWS4' + SECRET).encode()
        for part in (*scope.split('/'), '\n'.join(['AWS4-HMAC-SHA256', date, scope, hashlib.sha256(canonical.encode()).hexdigest()])):
            digest = hmac.digest(digest, part.encode(), 'sha256')
        skew_s = datetime.datetime.fromisoformat(date).timestamp() - time.time() - self.server.clock_offset_s
        for code, is_valid in (('AuthorizationHeaderMalformed', scope == f'{date[:8]}/{self.server.region}/s3/aws4_request'),
                               ('RequestTimeTooSkewed', abs(skew_s) < 900), ('InvalidAccessKeyId', key_id == KEY_ID),
                               ('InvalidToken', self.headers['x-amz-security-token'] in (None, TOKEN)),
                               ('SignatureDoesNotMatch', digest.hex() == signature)):
            if not is_valid:
                raise S3Error(code)

    def put(self):
        self.server.objects[self.key] = self.body
        self.server.modified[self.key] = time.time()
        encryption = {name: value for name, value in self.headers.items() if name.startswith('x-amz-server-side-encryption')}
        return 200, b'', {'ETag': f'"{self.md5.hex()}"', **({} if self.fault == 'no_encryption' else encryption)}

    def get(self):
        content = self.server.objects.get(self.key)
        if content is None:
            raise S3Error('NoSuchKey')
        headers = {'ETag': '"other"' if self.fault == 'replaced' else f'"{id(content):x}"'}
        if 'range' not in self.headers or self.fault == 'ignore_range':
            return 200, content, headers
        first, last = map(int, re.fullmatch(r'bytes=(\d+)-(\d+)', self.headers['range']).groups())
        part = memoryview(content)[first:last + 1]
        if not part:
            raise S3Error('InvalidRange')
        headers['Content-Range'] = f'bytes {first}-{first + len(part) - 1}/{len(content)}'
        return 200 if self.fault == 'range_in_200' else 206, part, headers

    def list(self):
        after = self.query.get('continuation-token', '')[1:] or self.query.get('start-after', '')
        keys = sorted(key for key in self.server.objects if key.startswith(self.query.get('prefix', '')) and key > after)
        keys.sort(key=str.lower if self.fault == 'ignore_case' else None)
        page = keys[:0 if self.fault == 'empty_page' else min(self.server.page_size, int(self.query.get('max-keys', 1000)))]
        contents = ''.join(f'<Contents><Key>{escape(key)}</Key><Size>{len(self.server.objects[key])}</Size><LastModified>'
                           f'{datetime.datetime.fromtimestamp(self.server.modified[key], datetime.UTC).isoformat()}'
                           '</LastModified></Contents>' for key in page)
        text = (f'<ListBucketResult><IsTruncated>{str(page != keys).lower()}</IsTruncated><NextContinuationToken>'
                f'+{escape([after, *page][-1])}</NextContinuationToken>{contents}</ListBucketResult>')
        return 200, (text[:text.rfind('<Contents>')] if self.fault == 'invalid_xml' else text).encode()

    def versioning(self):
        status = '<Status>Enabled</Status>' if self.server.has_versioning else ''
        return 200, f'<VersioningConfiguration>{status}</VersioningConfiguration>'.encode()

    def delete(self):
        if self.server.objects.pop(self.key, None) is None:
            raise S3Error('NoSuchKey')   # unlike Amazon S3, to cover servers that do
        return 204, b''

    def delete_many(self):
        keys = [key.text for key in ElementTree.fromstring(self.body).iterfind('.//{*}Key')]
        errors = f'<Error><Key>{escape(keys.pop())}</Key><Code>InternalError</Code></Error>' if self.fault == 'key_error' else ''
        for key in keys:
            self.server.objects.pop(key, None)
        return 200, f'<DeleteResult>{errors}</DeleteResult>'.encode()

    def respond_error(self, status, code):
        # Real servers also echo credentials, and the client must not pass them on.
        message = f'Rejected {KEY_ID} with {self.headers["x-amz-security-token"]}'
        body = f' \n<Error><Code>{code}</Code><Message>{message}</Message><Region>{self.server.region}</Region></Error>'
        self.respond(status, body.encode())

    def respond(self, status, body, headers=None):
        self.close_connection |= self.fault in ('lost_response', 'cut', 'trickle', 'close')
        if self.fault == 'lost_response':
            return
        self.send_response(status)
        framing = {'Transfer-Encoding': 'chunked'} if self.fault == 'chunked' else {'Content-Length': len(body)}
        for name, value in {**framing, **(headers or {})}.items():
            self.send_header(name, value)
        self.end_headers()
        if self.fault == 'chunked':
            for chunk in (*(body[at:at + 70_000] for at in range(0, len(body), 70_000)), b''):
                self.wfile.write(b'%x\r\n%b\r\n' % (len(chunk), chunk))
        elif self.fault == 'trickle':
            for byte in body:
                self.wfile.write(bytes([byte]))
                time.sleep(0.05)
        else:
            self.wfile.write(body[:len(body) // 2] if self.fault == 'cut' else body)

    def do_CONNECT(self):
        """Acts as a proxy whose tunnels all lead to this server, whatever host the client specifies."""
        if self.server.begin('connect', self.path, self.headers):
            self.send_error(407)
            return
        self.wfile.write(b'HTTP/1.1 200 Connection established\r\n\r\n')
        self.close_connection = True
        self.server.finish_request(self.request.dup(), self.client_address)


class MockS3(http.server.ThreadingHTTPServer):
    """Operations are put, get, list, delete, delete_many, versioning and connect. A fault is a key of ERRORS or a name in Handler.
    `faults[operation]` lists the faults of the next requests; after those, `choose_fault(operation, key)` decides."""
    request_queue_size = 256

    def __init__(self, port=0, latency_s=0, tls=None, host='127.0.0.1'):
        """With an ssl.SSLContext in `tls`, the port also accepts HTTPS."""
        super().__init__((host, port), Handler)
        self.latency_s, self.tls = latency_s, tls
        self.region, self.clock_offset_s, self.page_size, self.has_versioning = 'us-east-1', 0, 1000, False
        self.objects, self.requests, self.connections = {}, [], 0
        # An object that a test adds directly is as old as its first listing.
        self.bucket, self.modified = BUCKET, collections.defaultdict(time.time)
        self.faults, self.choose_fault = collections.defaultdict(list), lambda _operation, _key: None
        self.lock, self.closing = threading.Lock(), threading.Event()
        self.endpoint = f'http://{host}:{self.server_port}'
        self.environment = client_environment(self.endpoint)

    def server_bind(self):
        """Omits HTTPServer's reverse DNS lookup, which can block in a network namespace."""
        socketserver.TCPServer.server_bind(self)
        self.server_port = self.server_address[1]

    def __enter__(self):
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        return self

    def __exit__(self, *_):
        self.closing.set()
        self.shutdown()
        self.server_close()

    def begin(self, operation, key, headers):
        with self.lock:
            self.requests.append((operation, key, headers))
            return self.faults[operation].pop(0) if self.faults[operation] else self.choose_fault(operation, key)

    def headers_of(self, operation):
        return [headers for name, _, headers in self.requests if name == operation]

    def finish_request(self, request, client_address):
        self.connections += 1
        is_tls = self.tls and request.recv(1, socket.MSG_PEEK) == b'\x16'
        with self.tls.wrap_socket(request, server_side=True) if is_tls else contextlib.nullcontext(request) as stream:
            super().finish_request(stream, client_address)

    def handle_error(self, request, client_address):
        if not isinstance(sys.exception(), OSError):   # clients disconnect after a timeout
            super().handle_error(request, client_address)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--port', type=int, default=0)
    parser.add_argument('--latency-ms', type=float, default=0, help='added to each request')
    options = parser.parse_args()
    server = MockS3(options.port, options.latency_ms / 1000)
    print('export', *(f'{name}={value}' for name, value in server.environment.items()), flush=True)
    server.serve_forever()


if __name__ == '__main__':
    main()

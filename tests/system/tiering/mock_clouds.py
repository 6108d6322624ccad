"""Azure Blob Storage, Google Cloud Storage and their identity services, in memory on 127.0.0.1."""
import base64
import email.utils
import hashlib
import hmac
import json
import re
import urllib.parse
from xml.sax.saxutils import escape

from support import mock_s3

ACCOUNT, CONTAINER = 'mockaccount', 'tiered'
ACCOUNT_KEY = base64.b64encode(b'made-up Azure account key').decode()
SIGNATURE = 'made/up+signature='
SAS = 'sv=2021-08-06&sp=rwdl&sig=' + urllib.parse.quote(SIGNATURE, safe='')
AZURE_ERRORS = {'ServerBusy': 503, 'OperationTimedOut': 500, 'AuthenticationFailed': 403, 'AuthorizationPermissionMismatch': 403,
                'InvalidAuthenticationInfo': 401, 'ContainerNotFound': 404, 'BlobNotFound': 404, 'InvalidRange': 416, 'Md5Mismatch': 400,
                'MissingRequiredHeader': 400, 'ResourceNotFound': 404}
SIGNED_HEADERS = ('content-encoding', 'content-language', 'content-length', 'content-md5', 'content-type', 'date', 'if-modified-since',
                  'if-match', 'if-none-match', 'if-unmodified-since', 'range')


def shared_key(method, target, headers):
    """The Authorization header. `headers` has lowercase names."""
    url = urllib.parse.urlsplit(target)
    lines = [method, *('' if headers.get(name) in (None, '0') else headers[name] for name in SIGNED_HEADERS),
             *(f'{name}:{headers[name]}' for name in sorted(headers) if name.startswith('x-ms-')),
             f'/{ACCOUNT}{url.path}', *(f'{name}:{value}' for name, value in sorted(urllib.parse.parse_qsl(url.query)))]
    digest = hmac.digest(base64.b64decode(ACCOUNT_KEY), '\n'.join(lines).encode(), 'sha256')
    return f'SharedKey {ACCOUNT}:{base64.b64encode(digest).decode()}'


class IdentityHandler(mock_s3.Handler):
    def serve(self):
        url = urllib.parse.urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get('content-length', 0))).decode()
        fields = json.loads(body) if body.startswith('{') else dict(urllib.parse.parse_qsl(body or url.query))
        self.fault = self.server.begin('token', url.path, self.headers)
        self.server.forms.append(fields)
        if self.fault:
            return self.respond(int(self.fault) if self.fault.isdigit() else 400,
                                json.dumps({'error': self.fault, 'error_description': f'Rejected {fields}'}).encode())
        token = f'mock-access-token-{len(self.server.forms)}'
        self.server.tokens.add(token)
        if url.path.endswith(':generateAccessToken'):
            return self.respond(200, json.dumps({'accessToken': token, 'expireTime': '2099-01-01T00:00:00Z'}).encode())
        lifetime = '3600' if url.path.startswith('/metadata/') else 3600
        return self.respond(200, json.dumps({'access_token': token, 'expires_in': lifetime}).encode())

    do_GET = do_POST = serve


class MockIdentity(mock_s3.MockS3):
    """Issues a new token for every request. Tests examine `requests` and `forms`. A fault of 'token' is an OAuth error code
    or an HTTP status."""

    def __init__(self):
        super().__init__()
        self.RequestHandlerClass, self.forms, self.tokens = IdentityHandler, [], set()
        # Replaces the default address of every provider.
        self.environment = {'AZURE_AUTHORITY_HOST': self.endpoint + '/', 'AZURE_POD_IDENTITY_AUTHORITY_HOST': self.endpoint,
                            'GCE_METADATA_HOST': f'127.0.0.1:{self.server_port}', 'AWS_EC2_METADATA_DISABLED': 'true'}


class AzureHandler(mock_s3.Handler):
    def serve(self):
        url = urllib.parse.urlsplit(self.path)
        self.query = dict(urllib.parse.parse_qsl(url.query))
        container, _, self.key = urllib.parse.unquote(url.path).removeprefix(f'/{ACCOUNT}/').partition('/')
        operation = self.command.lower() if self.key else {'container': 'list'}.get(self.query['restype'], self.query['restype'])
        self.fault = self.server.begin(operation, self.key, self.headers)
        self.body = self.rfile.read(int(self.headers.get('content-length', 0)))
        if self.fault == 'web_page':
            return self.respond(200, b'<html>Sign in</html>')
        try:
            self.authenticate()
            if self.fault in AZURE_ERRORS or container != ('' if operation == 'service' else CONTAINER):
                raise mock_s3.S3Error(self.fault or 'ContainerNotFound')
            with self.server.lock:
                response = getattr(self, operation)()
        except mock_s3.S3Error as error:
            code = str(error).replace('NoSuchKey', 'BlobNotFound')
            # The client must not pass on a message that quotes its request.
            body = f'<Error><Code>{code}</Code><Message>{escape(f"{self.path} {self.query} {self.headers}")}</Message></Error>'
            return self.respond(AZURE_ERRORS[code], body.encode(), {'x-ms-error-code': code})
        return self.respond(*response)

    do_PUT = do_GET = do_DELETE = serve

    def authenticate(self):
        headers = {name.lower(): value for name, value in self.headers.items()}
        if 'x-ms-version' not in headers or not re.fullmatch(r'\w{3}, \d\d \w{3} \d{4} [\d:]{8} GMT', headers['x-ms-date']):
            raise mock_s3.S3Error('MissingRequiredHeader')
        authorization = headers.get('authorization', '')
        if authorization.startswith('Bearer '):
            if authorization.removeprefix('Bearer ') not in self.server.tokens:
                raise mock_s3.S3Error('InvalidAuthenticationInfo')
        elif authorization != shared_key(self.command, self.path, headers) and self.query.get('sig') != SIGNATURE:
            raise mock_s3.S3Error('AuthenticationFailed')

    def account(self):
        if self.headers.get('authorization', '').startswith('Bearer '):
            raise mock_s3.S3Error('ResourceNotFound')
        return 200, b'', {'x-ms-is-hns-enabled': str(self.server.is_hierarchical).lower()}

    def service(self):
        policy = f'<DeleteRetentionPolicy><Enabled>{str(self.server.has_soft_delete).lower()}</Enabled></DeleteRetentionPolicy>'
        return 200, f'<StorageServiceProperties>{policy}</StorageServiceProperties>'.encode()

    def put(self):
        self.md5 = hashlib.md5(self.body + (b'x' if self.fault == 'flip' else b'')).digest()
        if self.headers['x-ms-blob-type'] != 'BlockBlob':
            raise mock_s3.S3Error('MissingRequiredHeader')
        if self.headers['content-md5'] != base64.b64encode(self.md5).decode():
            raise mock_s3.S3Error('Md5Mismatch')
        return 201, *super().put()[1:]

    def get(self):
        status, body, headers = super().get()
        return status, body, headers | ({'x-ms-version-id': '1'} if self.server.has_versioning else {})

    def delete(self):
        return 202, super().delete()[1]

    def list(self):
        """Like Azure's, a marker points at the next entry. Unlike S3's, it is not a key."""
        prefix, start = self.query.get('prefix', ''), bytes.fromhex(self.query.get('marker', 'm').rpartition('m')[2]).decode()
        pattern = re.escape(prefix) + ('[^/]*/?' if 'delimiter' in self.query else '.*')
        names = sorted({match[0] for key in self.server.objects if key >= start and (match := re.match(pattern, key))})
        size = 0 if self.fault == 'empty_page' else min(self.server.page_size, int(self.query['maxresults']))
        marker = f'{len(self.server.requests)}/m{names[size].encode().hex()}' if names[size:] else ''
        entries = ''.join(map(self.entry, reversed(names[:size]) if self.fault == 'unsorted' else names[:size]))
        if self.server.is_hierarchical and any('/' in name[len(prefix):] for name in names):
            entries += '<Blob><Name>d</Name><Properties><Content-Length>0</Content-Length><ResourceType>directory</ResourceType>' \
                       '</Properties></Blob>'
        text = f'\ufeff<EnumerationResults><Blobs>{entries}</Blobs><NextMarker>{marker}</NextMarker></EnumerationResults>'
        return 200, (text[:text.rfind('<NextMarker>')] if self.fault == 'invalid_xml' else text).encode()

    def entry(self, name):
        if name.endswith('/'):
            return f'<BlobPrefix><Name>{escape(name)}</Name></BlobPrefix>'
        modified = email.utils.formatdate(self.server.modified[name], usegmt=True)
        return (f'<Blob><Name>{escape(name)}</Name><Properties><Last-Modified>{modified}</Last-Modified>'
                f'<Content-Length>{len(self.server.objects[name])}</Content-Length></Properties></Blob>')


class MockAzure(mock_s3.MockS3):
    """Operations are put, get, list, delete, account and service. Accepts ACCOUNT_KEY, SAS and the bearer `tokens`."""

    def __init__(self, tokens=()):
        super().__init__()
        self.RequestHandlerClass, self.tokens, self.is_hierarchical, self.has_soft_delete = AzureHandler, tokens, False, False
        self.endpoint += '/' + ACCOUNT


class GcsHandler(mock_s3.Handler):
    def authenticate(self):
        authorization = self.headers['authorization']
        if not authorization.startswith('Bearer '):
            super().authenticate()
        elif authorization.removeprefix('Bearer ') not in self.server.tokens:
            raise mock_s3.S3Error('AuthenticationRequired')

    def delete_many(self):
        raise mock_s3.S3Error('NotImplemented')

    def do_GET(self):
        if self.path != '/storage/v1/b/' + mock_s3.BUCKET:
            return self.serve()
        self.fault = self.server.begin('bucket', '', self.headers)
        self.authenticate()
        policy = {'softDeletePolicy': {'retentionDurationSeconds': '604800' if self.server.has_soft_delete else '0'}}
        return self.respond(403 if self.fault else 200, json.dumps(policy).encode())


class MockGcs(mock_s3.MockS3):
    """The XML API, which accepts the S3 mock's keys and the bearer `tokens`. The operation 'bucket' is from the JSON API."""

    def __init__(self, tokens):
        super().__init__()
        self.RequestHandlerClass, self.tokens, self.region, self.has_soft_delete = GcsHandler, tokens, 'auto', False

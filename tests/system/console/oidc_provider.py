"""An OpenID Connect provider on loopback. It signs in whoever a test specifies, without a login form."""
import base64
import hashlib
import http.server
import json
import pathlib
import secrets
import ssl
import subprocess
import tempfile
import threading
import time
import urllib.parse

CLIENT_ID, CLIENT_SECRET = 'console', 'secret+with/reserved:characters'


def base64url(data):
    return base64.urlsafe_b64encode(data).rstrip(b'=').decode()


def openssl(*arguments, data=None):
    return subprocess.run(['openssl', *arguments], input=data, check=True, capture_output=True).stdout


class Handler(http.server.BaseHTTPRequestHandler):
    def respond(self, status, body):
        data = json.dumps(body).encode()
        self.send_response(status)
        self.send_header('Content-Length', str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def do_GET(self):
        provider = self.server.provider
        provider.requests.append(self.path)
        provider.responsive.wait()
        if self.path == '/userinfo':
            is_authorized = self.headers['Authorization'] == 'Bearer opaque'
            return self.respond(*provider.userinfo) if is_authorized else self.respond(401, {})
        documents = {'/.well-known/openid-configuration': provider.discovery(), '/keys': provider.key_set}
        return self.respond(provider.status, documents[self.path])

    def do_POST(self):
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers['Content-Length'])).decode()))
        credentials = base64.b64decode(self.headers['Authorization'].removeprefix('Basic ')).decode().split(':')
        if [urllib.parse.unquote_plus(part) for part in credentials] != [CLIENT_ID, CLIENT_SECRET]:
            return self.respond(401, {'error': 'invalid_client'})
        grant, token = self.server.provider.codes.pop(form['code'], (None, None))
        if grant != (base64url(hashlib.sha256(form['code_verifier'].encode()).digest()), form['redirect_uri']):
            return self.respond(400, {'error': 'invalid_grant'})
        return self.respond(200, {'id_token': token, 'access_token': 'opaque', 'token_type': 'Bearer'})

    def log_message(self, *_):
        pass


class Provider:
    """With `tls`, it has the self-signed certificate in `ca_file`."""

    def __init__(self, tls=False):
        self.directory = tempfile.TemporaryDirectory()
        self.key, self.other_key, self.ca_file = (pathlib.Path(self.directory.name, name) for name in ('key', 'other', 'ca.pem'))
        for key in self.key, self.other_key:
            openssl('genrsa', '-out', key, '2048')
        modulus = bytes.fromhex(openssl('rsa', '-in', self.key, '-noout', '-modulus').decode().strip().removeprefix('Modulus='))
        self.key_set = {'keys': [{'kty': 'RSA', 'kid': 'one', 'alg': 'RS256', 'n': base64url(modulus), 'e': 'AQAB'}]}
        self.codes, self.requests, self.status, self.overrides = {}, [], 200, {}
        self.userinfo = 200, {'sub': 'carol'}   # used if `overrides` has the endpoint
        self.responsive = threading.Event()
        self.responsive.set()
        self.server = http.server.ThreadingHTTPServer(('127.0.0.1', 0), Handler)
        self.server.provider = self
        self.server.handle_error = lambda *_: None   # the broker closes connections after a timeout
        if tls:
            openssl('req', '-x509', '-key', self.key, '-subj', '/CN=provider', '-addext', 'subjectAltName=IP:127.0.0.1,DNS:localhost',
                    '-out', self.ca_file)
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(self.ca_file, self.key)
            self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        self.issuer = f'{"https" if tls else "http"}://127.0.0.1:{self.server.server_port}'

    def __enter__(self):
        threading.Thread(target=self.server.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_):
        self.responsive.set()
        self.server.shutdown()
        self.server.server_close()
        self.directory.cleanup()

    def discovery(self):
        return {'issuer': self.issuer, 'authorization_endpoint': f'{self.issuer}/authorize?tenant=a',
                'token_endpoint': f'{self.issuer}/token', 'jwks_uri': f'{self.issuer}/keys', **self.overrides}

    def authorize(self, url, key=None, alg='RS256', **claims):
        """Stands for the user's visit to `url`. Returns the query parameters for the redirect URI."""
        assert url.startswith(f'{self.issuer}/authorize?tenant=a&'), url
        query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(url).query))
        assert (query['response_type'], query['client_id'], query['code_challenge_method']) == ('code', CLIENT_ID, 'S256'), query
        assert 'openid' in query['scope'].split(), query
        claims = {'iss': self.issuer, 'aud': CLIENT_ID, 'sub': 'carol', 'exp': int(time.time()) + 300, 'nonce': query['nonce'], **claims}
        signed = '.'.join(base64url(json.dumps(part).encode()) for part in ({'alg': alg, 'kid': 'one'}, claims))
        signature = b'' if alg == 'none' else openssl('dgst', '-sha256', '-sign', key or self.key, data=signed.encode())
        code = secrets.token_urlsafe()
        self.codes[code] = (query['code_challenge'], query['redirect_uri']), f'{signed}.{base64url(signature)}'
        return {'code': code, 'state': query['state'], 'iss': self.issuer, 'session_state': 'ignored'}

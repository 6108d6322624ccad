"""`jackdaw storage check-remote`, and through it the S3 client's handling of faults, TLS and proxies."""
import base64
import json
import pathlib
import ssl
import subprocess
import tempfile
import unittest
from unittest import mock

from support.broker import BIN
from support.mock_s3 import KEY_ID, SECRET, TOKEN, MockS3

URL = 's3://tiered/a b+c=d&é/'
CHECKS = ('put', 'get', 'range', 'list', 'order', 'after', 'prefix', 'directories', 'short_range', 'missing_key', 'overwrite', 'modified',
          'delete', 'delete_missing')
CONNECTIONS = 2   # the short range aborts its download, which closes the first
PUTS = 8   # seven scratch objects and one overwrite


class CheckRemote(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.ca, key = str(cls.folder / 'ca.pem'), cls.folder / 'key.pem'
        subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ed25519', '-nodes', '-subj', '/CN=mock', '-out', cls.ca, '-keyout', key,
                        '-addext', 'subjectAltName=IP:127.0.0.1,DNS:tiered.localhost'], check=True, capture_output=True)
        cls.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        cls.tls.load_cert_chain(cls.ca, key)

    def setUp(self):
        self.s3 = self.enterContext(MockS3(tls=self.tls))
        self.https = {'AWS_ENDPOINT_URL_S3': self.s3.endpoint.replace('http', 'https'), 'AWS_CA_BUNDLE': self.ca}

    def check(self, *expected, status=0, arguments=(URL,), settings=(), **environment):
        """Asserts that standard error contains `expected`, and returns the result of each check."""
        config = self.folder / 'server.properties'
        config.write_text('node.id=1\n' + ''.join(f'jackdaw.remote.storage.{line}\n' for line in settings))
        done = subprocess.run([BIN / 'jackdaw', '-o', 'json', 'storage', 'check-remote', '-c', config, *arguments], text=True, timeout=60,
                              env={**self.s3.environment, 'HOME': str(self.folder), **environment}, capture_output=True, check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        for text in expected:
            self.assertIn(text, done.stderr)
        for secret in (SECRET, TOKEN):
            self.assertNotIn(secret, done.stdout + done.stderr)
        self.assertFalse(any(self.s3.faults.values()), self.s3.faults)
        if status == 0:
            self.assertEqual(list(self.s3.objects), [])
        return {row['check']: row['result'] for row in json.loads(done.stdout or '[]')}

    def test_requests_share_a_connection(self):
        self.s3.page_size = 1
        self.assertEqual(self.check(self.s3.endpoint, 'AWS_ACCESS_KEY_ID'), dict.fromkeys(CHECKS, 'ok'))
        self.assertEqual(self.s3.connections, CONNECTIONS)

    def test_detects_a_store_that_breaks_the_contract(self):
        self.s3.modified = mock.MagicMock(__getitem__=lambda *_: 0)
        results = self.check('no current modification times', status=1)
        self.assertEqual([name for name in CHECKS if results[name] != 'ok'], ['modified'])
        self.s3.choose_fault = lambda *_: 'ignore_case'
        self.assertEqual(self.check('in byte order', status=1)['order'], 'failed')

    def test_warns_about_versioning(self):
        self.s3.has_versioning = True
        self.check('Versioning is enabled')
        self.s3.faults['versioning'] = ['AccessDenied']
        self.check('Versioning: unknown')

    def test_settings_come_from_the_file_or_the_environment(self):
        self.check(arguments=(), settings=['url=s3://tiered', f'access.key.id={KEY_ID}', f'secret.access.key={SECRET}'],
                   AWS_ACCESS_KEY_ID='x')
        self.check(arguments=(), KAFKA_JACKDAW_REMOTE_STORAGE_URL='s3://tiered/x')
        self.check('no remote store is configured', status=2, arguments=())

    def test_retries_transient_errors(self):
        self.s3.faults.update(put=['SlowDown', 'flip', 'error_in_200', 'close', 'lost_response', 'RequestTimeout', 'web_page'],
                              get=['TooManyRequests', 'error_in_200', 'chunked', 'InternalError', 'range_in_200'],
                              list=['invalid_xml', 'error_in_200', 'cut', 'empty_page', 'chunked'],
                              delete_many=['key_error', 'error_in_200', 'web_page'])
        self.check()

    def test_resumes_a_cut_download_of_the_same_object(self):
        self.s3.faults['get'] = ['cut', 'cut']
        self.check()
        self.assertEqual([h['range'] for h in self.s3.headers_of('get')[:3]], [f'bytes={first}-2097151' for first in (0, 2 << 19, 3 << 19)])
        self.s3.faults['get'] = ['cut', 'replaced']
        self.check('replaced during a download', status=1)

    def test_abandons_stalled_and_trickling_requests(self):
        self.s3.faults.update(put=['stall'], get=['trickle'])
        self.check(settings=['request.timeout.ms=1000'])
        self.s3.choose_fault = lambda *_: 'stall'
        self.check('timed out', status=1, settings=['request.timeout.ms=50'])

    def test_falls_back_to_single_deletes(self):
        self.s3.faults.update(delete_many=['NotImplemented'], delete=['lost_response'])
        self.check()

    def test_corrects_the_region_and_the_clock(self):
        self.s3.region, self.s3.clock_offset_s = 'eu-west-1', 3600
        self.check('jackdaw.remote.storage.region=eu-west-1', 'Clock differs')
        self.assertEqual(len(self.s3.headers_of('put')), 2 + PUTS)   # each correction repeats one

    def test_reads_a_response_that_precedes_the_end_of_the_upload(self):
        for environment in ({}, self.https):
            self.s3.faults['put'] = ['early']
            self.assertEqual(self.check('AccessDenied', 's3:PutObject', status=1, **environment)['get'], 'skipped')

    def test_names_the_cause_and_the_fix(self):
        self.check('Create the bucket', status=1, arguments=['s3://other'])
        self.check('SignatureDoesNotMatch', 'Check the credentials from AWS_ACCESS_KEY_ID', status=1, AWS_SECRET_ACCESS_KEY='wrong')
        self.assertEqual(len(self.s3.requests), 2)
        self.s3.faults.update(list=['AccessDenied'], delete_many=['AccessDenied'])
        self.check('s3:ListBucket', 's3:DeleteObject', 'Delete the scratch objects', status=1)
        self.s3.choose_fault = lambda *_: 'ignore_range'
        results = self.check('does not contain the requested range', status=1)
        self.assertEqual((results['get'], results['range']), ('ok', 'failed'))
        self.s3.choose_fault = lambda *_: 'web_page'
        self.check('those of the S3 API', status=1)

    def test_requests_server_side_encryption(self):
        self.check(settings=['sse.type=aws:kms', 'sse.kms.key.id=alias/made-up', 'sse.bucket.key.enabled=true'])
        self.assertEqual(len(self.s3.headers_of('put')), PUTS)
        for headers in self.s3.headers_of('put'):
            self.assertEqual([headers['x-amz-server-side-encryption' + name] for name in ('', '-aws-kms-key-id', '-bucket-key-enabled')],
                             ['aws:kms', 'alias/made-up', 'true'])
        self.check('sse.type: expected aws:kms', status=2, settings=['sse.type=AES256', 'sse.kms.key.id=alias/made-up'])
        self.s3.choose_fault = lambda *_: 'no_encryption'
        self.check('did not apply jackdaw.remote.storage.sse.type', status=1, settings=['sse.type=AES256'])

    def test_accepts_a_bucket_of_a_ceph_tenant(self):
        self.s3.bucket = 'tenant:tiered'
        self.check(arguments=['s3://tenant:tiered/p'], settings=['path.style=false'])

    def test_verifies_the_certificate(self):
        self.check(**self.https)
        self.assertEqual(self.s3.connections, CONNECTIONS)
        self.check('certificate verify failed', 'AWS_CA_BUNDLE', status=1, **{**self.https, 'AWS_CA_BUNDLE': ''})
        self.check('hostname mismatch', status=1, settings=[f'endpoint=https://localhost:{self.s3.server_port}'], **self.https)
        self.check('Invalid CA file', status=2, settings=[f'ca.file={self.folder}/missing.pem'], **self.https)

    def test_tunnels_virtual_host_requests_through_a_proxy(self):
        port = self.s3.server_port
        environment = {**self.https, 'HTTPS_PROXY': f'http://user:p%40ss@127.0.0.1:{port}'}
        self.check(NO_PROXY='other, 127.0.0.1', **environment)
        self.check(settings=[f'endpoint=https://localhost:{port}', 'path.style=false'], **environment)
        self.assertEqual([(h['host'], h['proxy-authorization']) for h in self.s3.headers_of('connect')],
                         [(f'tiered.localhost:{port}', 'Basic ' + base64.b64encode(b'user:p@ss').decode())] * CONNECTIONS)
        self.s3.choose_fault = lambda *_: 'AccessDenied'
        self.check('HTTP 407', status=1, **environment)

    def test_checks_a_directory_without_creating_it(self):
        directory = self.folder / 'remote'
        self.check('is not a directory', status=1, arguments=[directory.as_uri()])
        directory.mkdir()
        self.check(arguments=[directory.as_uri()])
        self.assertEqual(list(directory.iterdir()), [])


if __name__ == '__main__':
    unittest.main()

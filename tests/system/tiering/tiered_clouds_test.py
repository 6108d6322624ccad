"""Azure Blob Storage and Google Cloud Storage: the store contract, each source of credentials, and a cluster."""
import base64
import itertools
import json
import pathlib
import subprocess
import tempfile
import unittest

from support.broker import BIN
from mock_clouds import ACCOUNT, ACCOUNT_KEY, SAS, SIGNATURE, MockAzure, MockGcs, MockIdentity
from support.mock_s3 import KEY_ID, SECRET
from support.tiered import EARLIEST_LOCAL, LATEST_TIERED, SEGMENT, TieredCluster
from support.waiting import wait_for

PREFIX = 'jackdaw.remote.storage.'
KEY_SETTINGS = (f'azure.account.name={ACCOUNT}', f'azure.account.key={ACCOUNT_KEY}')


class CloudCase(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.identity = self.enterContext(MockIdentity())
        self.store = self.enterContext(self.mock(self.identity.tokens))

    def file(self, name, text):
        (self.folder / name).write_text(text)
        return str(self.folder / name)

    def check(self, *expected, status=0, url=None, settings=(), endpoint=None, **environment):
        """Runs check-remote, asserts that its standard error contains `expected`, and returns that text."""
        settings = [f'endpoint={self.store.endpoint if endpoint is None else endpoint}', *settings]
        config = self.file('server.properties', 'node.id=1\n' + ''.join(f'{PREFIX}{line}\n' for line in settings))
        done = subprocess.run([BIN / 'jackdaw', 'storage', 'check-remote', '-c', config, url or self.url], text=True, timeout=60,
                              env={**self.identity.environment, 'HOME': str(self.folder), **environment}, capture_output=True, check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        for text in expected:
            self.assertIn(text, done.stderr)
        for secret in (ACCOUNT_KEY, SIGNATURE, SAS.rpartition('=')[2], SECRET, 'mock-access-token', 'pod-token', 'PRIVATE KEY'):
            self.assertNotIn(secret, done.stdout + done.stderr)
        self.assertFalse(any(self.store.faults.values()), self.store.faults)
        if status == 0:
            self.assertEqual(list(self.store.objects), [])
        return done.stderr

    def serve_with_plugin(self, *settings, logged):
        cluster = TieredCluster([PREFIX + 'url=', 'remote.log.storage.system.enable=true', *('rsm.config.storage.' + s for s in settings)])
        for process in cluster.each_process():
            process.environment = self.identity.environment
        with cluster:
            wait_for(lambda: any(logged in broker.said() for broker in cluster.brokers.values()))
            topic = cluster.topic('orders', remote_storage_enable='false').write_segments(1).write_tail()
            self.assertTrue(topic.read() == topic.written)


class Azure(CloudCase):
    mock, url = MockAzure, 'azblob://tiered/a b+c=d&é'

    def cluster_settings(self, *more):
        return [PREFIX + setting for setting in ('url=azblob://tiered/test', f'endpoint={self.store.endpoint}', *KEY_SETTINGS, *more)]

    def cluster(self, *settings):
        return TieredCluster(self.cluster_settings(*settings))

    def test_keys_and_sas_tokens(self):
        self.assertNotIn('billed', self.check('azure.account.key', settings=KEY_SETTINGS, AZURE_STORAGE_SAS_TOKEN='sig=wrong'))
        self.check(url='azblob://tiered', AZURE_STORAGE_ACCOUNT=ACCOUNT, AZURE_STORAGE_KEY=ACCOUNT_KEY)
        self.check(settings=['azure.sas.token=?' + SAS])
        for secret in (f'AccountName={ACCOUNT};AccountKey={ACCOUNT_KEY}', f'SharedAccessSignature={SAS}'):
            self.check(endpoint='', AZURE_STORAGE_CONNECTION_STRING=f'BlobEndpoint={self.store.endpoint}/;{secret};')
        self.assertEqual(self.identity.requests, [])

    def test_rejects_invalid_settings(self):
        self.check('the name of the storage account', status=2, AZURE_STORAGE_KEY=ACCOUNT_KEY)
        self.check('in base64', status=2, AZURE_STORAGE_KEY=SIGNATURE + '!')
        self.check('including sig=', status=2, AZURE_STORAGE_SAS_TOKEN=SIGNATURE)
        self.check('AccountKey or', status=2, AZURE_STORAGE_CONNECTION_STRING=ACCOUNT_KEY)
        self.check('apply only to s3://', status=2, settings=[*KEY_SETTINGS, 'sse.type=AES256'])
        self.assertEqual(self.store.requests, [])

    def test_rejects_conflicting_settings(self):
        for secret in (f'AccountName={ACCOUNT};AccountKey={ACCOUNT_KEY}', f'SharedAccessSignature={SAS}'):
            text = f'BlobEndpoint={self.store.endpoint};{secret}'
            self.check('another account', status=2, endpoint='', settings=['azure.account.name=new'], AZURE_STORAGE_CONNECTION_STRING=text)
            self.check('set only one of', status=2, settings=[*KEY_SETTINGS, 'azure.connection.string=' + text])
        self.assertEqual(self.store.requests, [])
        self.check(endpoint='', settings=KEY_SETTINGS[:1], AZURE_STORAGE_CONNECTION_STRING=text)

    def test_workload_identity(self):
        environment = {'AZURE_FEDERATED_TOKEN_FILE': self.file('token', 'pod-token\n'), 'AZURE_TENANT_ID': 't', 'AZURE_CLIENT_ID': 'c'}
        self.store.faults['get'] = ['InvalidAuthenticationInfo']
        self.check('from the workload identity', **environment)
        self.assertEqual([path for _, path, _ in self.identity.requests], ['/t/oauth2/v2.0/token'] * 2)
        self.assertEqual([self.identity.forms[0][name] for name in ('client_id', 'client_assertion', 'scope')],
                         ['c', 'pod-token', 'https://storage.azure.com/.default'])
        self.identity.choose_fault = lambda *_: 'invalid_client'
        self.check('invalid_client', status=1, **environment)

    def test_managed_identity(self):
        self.check('from the managed identity', AZURE_CLIENT_ID='c')
        (_, path, headers), = self.identity.requests
        self.assertEqual((path, headers['metadata'], self.identity.forms[0]['client_id']), ('/metadata/identity/oauth2/token', 'true', 'c'))
        self.identity.choose_fault = lambda *_: 'invalid_request'
        self.check('No Azure credentials found', status=1)

    def test_retries_the_metadata_service(self):
        for faults in ['404', '429'], ['410', '503']:
            self.identity.faults['token'] = faults
            self.check('from the managed identity')
        self.assertEqual(len(self.identity.requests), 6)

    def test_client_secret(self):
        environment = {'AZURE_CLIENT_SECRET': 'pod-token', 'AZURE_TENANT_ID': 't', 'AZURE_CLIENT_ID': 'c'}
        self.check('Using Azure credentials from AZURE_CLIENT_SECRET', **environment)
        self.assertEqual([path for _, path, _ in self.identity.requests], ['/t/oauth2/v2.0/token'])
        self.assertEqual([self.identity.forms[0][name] for name in ('client_id', 'client_secret')], ['c', 'pod-token'])
        self.identity.choose_fault = lambda _, path: 'invalid_client' if path.startswith('/t/') else None
        self.check('Failed to get an access token from AZURE_CLIENT_SECRET', 'invalid_client', status=1, **environment)
        self.assertEqual({path for _, path, _ in self.identity.requests}, {'/t/oauth2/v2.0/token'})

    def test_reports_credentials_that_it_ignores(self):
        self.check('requires AZURE_TENANT_ID', 'IDENTITY_ENDPOINT is not supported', 'from the managed identity',
                   AZURE_CLIENT_SECRET='pod-token', IDENTITY_ENDPOINT=self.identity.endpoint + '/msi')
        self.assertNotIn('ignored', self.check('from the managed identity'))

    def test_retries_and_continues_after_empty_pages(self):
        self.store.faults.update(put=['flip', 'OperationTimedOut', 'web_page', 'lost_response'], get=['ServerBusy', 'cut'],
                                 list=['invalid_xml', 'web_page'], delete=['lost_response'])
        faults = itertools.cycle(['empty_page', 'empty_page', None])
        self.store.choose_fault = lambda operation, _: next(faults) if operation == 'list' else None
        self.check(settings=KEY_SETTINGS)

    def test_paging_does_not_restart_from_the_first_page(self):
        self.store.page_size = 1
        self.check(settings=KEY_SETTINGS)
        self.assertLess(len(self.store.headers_of('list')), 100)   # about 170 without the markers

    def test_names_the_cause_and_the_fix(self):
        self.check('Create the container', status=1, url='azblob://other', settings=KEY_SETTINGS)
        self.check('AuthenticationFailed', 'from AZURE_STORAGE_KEY', status=1, AZURE_STORAGE_ACCOUNT=ACCOUNT, AZURE_STORAGE_KEY='AAAA')
        self.store.faults.update(delete=['AuthorizationPermissionMismatch'], list=['unsorted'])
        self.check('the delete permission', 'not sorted', status=1, AZURE_STORAGE_SAS_TOKEN=SAS)

    def test_rejects_a_hierarchical_account(self):
        self.store.is_hierarchical = True
        self.check('hierarchical namespace', status=1, settings=KEY_SETTINGS)
        self.assertEqual(self.store.headers_of('put'), [])
        self.store.faults['account'] = ['AuthorizationPermissionMismatch']
        self.check('hierarchical namespace', status=1, settings=KEY_SETTINGS)

    def test_a_cluster_keeps_its_records_if_the_account_is_hierarchical(self):
        self.store.is_hierarchical = True
        self.store.choose_fault = lambda operation, _: 'AuthorizationPermissionMismatch' if operation == 'account' else None
        with self.cluster() as cluster:
            topic = cluster.topic('orders').write_segments(2).write_tail()
            wait_for(lambda: any('hierarchical namespace' in broker.said() for broker in cluster.brokers.values()))
            self.assertEqual((topic.offset(EARLIEST_LOCAL), topic.offset(LATEST_TIERED)), (0, -1))
            self.assertTrue(topic.read() == topic.written)

    def test_a_restore_lists_each_object_once(self):
        with self.cluster('snapshot.interval.ms=200') as cluster:
            topics = [cluster.topic(f'orders-{n}').write_segments(4).write_tail() for n in range(8)]
            for topic in topics:
                topic.wait_for_offset(EARLIEST_LOCAL, 4 * SEGMENT)
            wait_for(lambda: any(b'orders-7' in content for key, content in list(self.store.objects.items()) if '/metadata/' in key))
        self.store.page_size = 1
        self.store.requests.clear()
        config = self.file('server.properties', '\n'.join(['node.id=1', *self.cluster_settings()]))
        done = subprocess.run([BIN / 'jackdaw', 'storage', 'restore', '-c', config], env=self.identity.environment, text=True, timeout=60,
                              capture_output=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn('orders-7', done.stdout)
        self.assertLess(len(self.store.headers_of('list')), 2 * len(self.store.objects))

    def test_serves_with_invalid_credentials_in_plugin_settings(self):
        self.serve_with_plugin('backend.class=a.AzureBlobStorage', 'azure.container.name=tiered', f'azure.account.name={ACCOUNT}',
                               'azure.account.key=AAAA', f'azure.endpoint.url={self.store.endpoint}', logged='AuthenticationFailed')

    def test_warns_about_deleted_objects_that_are_billed(self):
        self.store.has_versioning = self.store.has_soft_delete = True
        self.check('Versioning is enabled', 'Soft delete is enabled', settings=KEY_SETTINGS)
        self.store.faults['service'] = ['AuthorizationPermissionMismatch']
        self.check('Soft delete: unknown', settings=KEY_SETTINGS)

    def test_a_cluster_uploads_reads_and_deletes(self):
        self.store.page_size = 3
        with self.cluster() as cluster:
            topic = cluster.topic('orders').write_segments(4).write_tail()
            topic.wait_for_offset(EARLIEST_LOCAL, 4 * SEGMENT)
            self.assertTrue(topic.read() == topic.written)
            self.assertTrue(any(topic.id in key for key in list(self.store.objects)))
            topic.delete()
            wait_for(lambda: [key for key in list(self.store.objects) if topic.id in key], [])


class Google(CloudCase):
    mock, url = MockGcs, 'gs://tiered/a b'

    def test_metadata_server(self):
        self.store.faults['get'] = ['AuthenticationRequired']
        self.assertNotIn('billed', self.check('from the metadata server', AWS_ACCESS_KEY_ID='x', AWS_SECRET_ACCESS_KEY='x'))
        self.assertEqual([(path, headers['metadata-flavor']) for _, path, headers in self.identity.requests],
                         [('/computeMetadata/v1/instance/service-accounts/default/token', 'Google')] * 2)
        self.identity.choose_fault = lambda *_: 'invalid_request'
        self.check('No Google credentials found', status=1)

    def test_service_account_key(self):
        pem = subprocess.run(['openssl', 'genrsa', '2048'], check=True, capture_output=True, text=True).stdout
        key = {'type': 'service_account', 'client_email': 'a@example.com', 'private_key': pem, 'token_uri': self.identity.endpoint + '/t'}
        self.check(GOOGLE_APPLICATION_CREDENTIALS=self.file('key.json', json.dumps(key)))
        signed, _, signature = self.identity.forms[0]['assertion'].rpartition('.')
        expected = subprocess.run(['openssl', 'dgst', '-sha256', '-sign', self.file('key.pem', pem)], input=signed.encode(), check=True,
                                  capture_output=True).stdout
        self.assertEqual(signature, base64.urlsafe_b64encode(expected).decode().rstrip('='))
        claims = json.loads(base64.urlsafe_b64decode(signed.split('.')[1] + '=='))
        self.assertEqual((claims['iss'], claims['aud'], claims['exp'] - claims['iat']), ('a@example.com', key['token_uri'], 3600))
        self.check('gcs.credentials.json', KAFKA_JACKDAW_REMOTE_STORAGE_GCS_CREDENTIALS_JSON=json.dumps(key, indent=2) + '\n')
        truncated = self.file('truncated.json', json.dumps(key | {'private_key': pem[:99]}))
        self.check('an RSA key', status=1, settings=['gcs.credentials.path=' + truncated])
        self.check('missing or not readable', status=1, GOOGLE_APPLICATION_CREDENTIALS=json.dumps(key))

    def test_workload_identity_federation(self):
        account = {'type': 'external_account', 'audience': 'pool', 'subject_token_type': 'jwt',
                   'token_url': self.identity.endpoint + '/sts', 'credential_source': {'file': self.file('token', 'pod-token')}}
        self.check(GOOGLE_APPLICATION_CREDENTIALS=self.file('account.json', json.dumps(account)))
        self.assertEqual([self.identity.forms[0][name] for name in ('audience', 'subject_token')], ['pool', 'pod-token'])
        account['service_account_impersonation_url'] = self.identity.endpoint + '/a@example.com:generateAccessToken'
        self.check(GOOGLE_APPLICATION_CREDENTIALS=self.file('account.json', json.dumps(account)))
        self.assertEqual(self.identity.headers_of('token')[-1]['authorization'], 'Bearer mock-access-token-2')
        self.assertEqual(self.store.headers_of('put')[-1]['authorization'], 'Bearer mock-access-token-3')

    def test_serves_with_invalid_credentials_in_plugin_settings(self):
        self.serve_with_plugin('backend.class=a.GcsStorage', 'gcs.bucket.name=tiered', f'gcs.endpoint.url={self.store.endpoint}',
                               f'gcs.credentials.path={self.folder}/missing.json', logged='missing or not readable')

    def test_hmac_keys(self):
        self.check('Soft delete: unknown', settings=[f'access.key.id={KEY_ID}', f'secret.access.key={SECRET}'])
        self.assertEqual(self.identity.requests, [])

    def test_warns_about_deleted_objects_that_are_billed(self):
        self.store.has_versioning = self.store.has_soft_delete = True
        self.check('Versioning is enabled', 'Soft delete is enabled')
        self.store.faults.update(versioning=['AccessDenied'], bucket=['AccessDenied'])
        self.check('Versioning: unknown', 'Soft delete: unknown')


if __name__ == '__main__':
    unittest.main()

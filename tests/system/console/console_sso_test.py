#!/usr/bin/env python3
"""Single sign-on with OpenID Connect, and the console behind a proxy. tests/console/keycloak.js uses a real provider."""
import concurrent.futures
import types
import unittest

from support import audit_records
from support.broker import Broker, free_port
from support.console import PLAIN_BROKER, USERS, Api, Consoles, basic
from oidc_provider import CLIENT_ID, CLIENT_SECRET, Provider
from sso_browser import ORIGIN, URL, Browser, settings
from support.waiting import wait_until


class SingleSignOn(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.provider = cls.enterClassContext(Provider(tls=True))
        more = [f'jackdaw.console.oidc.ca.file={cls.provider.ca_file}', 'jackdaw.oauth.groups.claim=groups', audit_records.ENABLE]
        cls.cluster = cls.enterClassContext(Consoles(nodes=2, secured=True, settings=settings(cls.provider.issuer, *more)))
        assert not cls.provider.requests, 'startup must not depend on the provider'

    def setUp(self):
        self.browser = Browser(self.cluster, self.provider)

    def assert_failed(self, location, error):
        self.assertEqual(location.split('#')[0], f'?sign_in_error={error}')
        self.assertFalse(self.browser.session()['signed_in'])

    def test_completes_on_another_node(self):
        self.assertEqual(self.browser.session()['methods'], ['oidc', 'password'])
        started = self.browser.start()
        self.assertEqual(started.headers['Set-Cookie'].split('; ', 1)[1], 'Max-Age=600; HttpOnly; SameSite=Lax; Secure')
        query = self.provider.authorize(started.body['authorization_url'])
        self.assertEqual(self.provider.codes[query['code']][0][1], f'{URL}api/v1/oidc-callback')
        self.assertEqual(self.browser.finish(query, node=2), '#/topics')
        for node in self.cluster.nodes:
            session = self.browser.session(node)
            self.assertEqual((session['principal'], session['authenticated_by']), ('User:oidc/carol', 'oidc'))

    def test_admin_is_not_the_super_user(self):
        self.browser.sign_in(sub='admin')
        self.assertEqual(self.browser.session()['principal'], 'User:oidc/admin')
        self.assertEqual(self.browser.request('POST', '/topics', {'topic': 'denied'}).status, 403)

    def test_the_audit_log_names_the_person(self):
        self.browser.sign_in(sub='opaque')
        for name in ('Ann', 'Ann', 'Ann', 'Last'):
            self.browser.sign_in(sub='opaque', name=name, email='ann@corp.test', preferred_username='ann', oid='42')
        user = '"name":"User:oidc/opaque","full_name":"Ann","email_addr":"ann@corp.test","uid_alt":"ann","uid":"42"'
        wait_until(lambda: '"full_name":"Last"' in audit_records.text(self.cluster), 'the record of the last sign-on')
        # Repeated sign-ons must not displace admin changes. An interval may end between two of them.
        self.assertIn(audit_records.text(self.cluster).count(user), (1, 2))

    def test_200_groups(self):
        groups = [f'/company/a-long-department-name/team-{number}' for number in range(200)]
        self.browser.sign_in(groups=groups)
        self.assertEqual(self.browser.request('GET', '/acls').status, 403)
        self.cluster.jackdaw('acl', 'add', f'Group:{groups[-1]}', 'describe', '--cluster')
        wait_until(lambda: self.browser.request('GET', '/acls').status == 200, 'the ACL to apply')
        self.assertEqual(self.browser.session()['groups'], groups[-1:])
        self.browser.sign_in(groups=groups[:-1])
        self.assertEqual(self.browser.request('GET', '/acls').status, 403)

    def test_groups_from_userinfo(self):
        self.addCleanup(setattr, self.provider, 'overrides', {})
        self.provider.overrides = {'userinfo_endpoint': f'{self.provider.issuer}/userinfo'}
        self.provider.userinfo = 503, {}
        self.assert_failed(self.browser.sign_in(), 'unavailable')
        self.assertEqual(self.browser.sign_in(groups=[]), '#/topics')
        self.provider.userinfo = 200, {'sub': 'carol', 'groups': ['contractors']}
        self.browser.sign_in()
        self.cluster.jackdaw('acl', 'add', 'Group:contractors', 'describe', '--topic', 'payroll')
        wait_until(lambda: self.browser.session()['groups'] == ['contractors'], 'the ACL to apply')

    def test_rejects_invalid_id_tokens(self):
        for claims in ({'nonce': 'other'}, {'nonce': None}, {'iss': 'https://other.example'}, {'aud': 'other'}, {'exp': 1}, {'sub': ''},
                       {'aud': [CLIENT_ID, 'other'], 'azp': 'other'}, {'key': self.provider.other_key}, {'alg': 'none'}):
            with self.subTest(claims):
                self.assert_failed(self.browser.sign_in(**claims), 'rejected')
        wait_until(lambda: 'mechanism=OIDC' in self.cluster.brokers[1].output(), 'the log line')
        self.assertNotIn(CLIENT_SECRET, self.cluster.brokers[1].output())

    def test_rejects_an_invalid_state(self):
        other = Browser(self.cluster, self.provider).authorize()
        self.assert_failed(self.browser.finish(other), 'invalid_state')
        query = self.browser.authorize()
        self.assert_failed(self.browser.finish(other), 'invalid_state')
        (name, cookie), = self.browser.cookies.items()
        self.browser.cookies[name] = '9' + cookie
        self.assert_failed(self.browser.finish(query), 'invalid_state')
        self.browser.cookies[name] = cookie
        self.assertEqual(self.browser.finish(query), '#/topics')

    def test_rejects_a_replay_and_a_foreign_code(self):
        query = self.browser.authorize()
        before = dict(self.browser.cookies)
        self.browser.finish(query)
        self.assertEqual(self.browser.finish(query), '?sign_in_error=invalid_state')
        self.browser.cookies = before
        self.assert_failed(self.browser.finish(query), 'rejected')
        foreign = Browser(self.cluster, self.provider).authorize()
        self.assert_failed(self.browser.finish(self.browser.authorize() | {'code': foreign['code']}), 'rejected')

    def test_reports_the_providers_response(self):
        self.assert_failed(self.browser.finish({'state': self.browser.authorize()['state'], 'error': 'access_denied'}), 'denied')
        self.assert_failed(self.browser.finish(self.browser.authorize() | {'iss': 'https://other.example'}), 'rejected')

    def test_redirects_only_to_the_console(self):
        for target in 'https://other.example/', '//other.example', '../other', '#/\r\nSet-Cookie: a=b':
            self.assertEqual(self.browser.finish(self.provider.authorize(self.browser.start(target).body['authorization_url'])), '#/')

    def test_starts_only_at_the_public_url(self):
        api = self.cluster.api(user=None)
        self.assertEqual(api.request('POST', '/oidc-sign-in', {}, {'Origin': ORIGIN}).status, 200)
        self.assertIn(URL, api.request('POST', '/oidc-sign-in', {}, {'Origin': self.cluster.url()}).body['message'])

    def test_rejects_an_invalid_discovery_document(self):
        self.addCleanup(setattr, self.provider, 'overrides', {})
        for self.provider.overrides in ({'issuer': 'https://other.example'}, {'padding': 'x' * 300_000},
                                        {'token_endpoint': self.provider.issuer.replace('https', 'http')}):
            self.assertEqual(self.browser.start().status, 503)

    def test_outage(self):
        self.browser.sign_in()
        late = Browser(self.cluster, self.provider)
        query = late.authorize()
        self.addCleanup(setattr, self.provider, 'status', 200)
        self.provider.status = 503
        self.assertEqual(late.finish(query), '?sign_in_error=unavailable#/topics')
        self.provider.responsive.clear()
        self.addCleanup(self.provider.responsive.set)
        self.provider.requests.clear()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            stalled = pool.submit(late.start)
            wait_until(lambda: self.provider.requests, 'the discovery request')
            self.cluster.api(user=None).post('/session', {'username': 'alice', 'password': USERS['alice']})
            self.assertTrue(self.browser.session()['signed_in'])
            self.assertEqual(stalled.result().status, 503)

    def test_proxy_with_its_own_login(self):
        proxied = Api(self.cluster.console_ports[1], {'Authorization': basic('office', 'proxy'), 'Sec-Fetch-Site': 'same-origin'})
        self.assertFalse(proxied.get('/session')['signed_in'])
        proxied.get('/topics', status=401)
        signed_in = proxied.request('POST', '/session', {'username': 'alice', 'password': USERS['alice']})
        proxied.headers['Cookie'] = signed_in.headers['Set-Cookie'].split(';')[0]
        proxied.get('/topics')
        del proxied.headers['Sec-Fetch-Site']
        proxied.get('/topics', status=401)

    def test_page_without_scripts_names_the_missing_setting(self):
        self.assertIn(b'jackdaw.http.host.names', self.cluster.api().fetch('GET', '/').body.split(b'</noscript>')[1])


class Settings(unittest.TestCase):
    def test_existing_users_are_protected_without_a_prefix(self):
        more = [*PLAIN_BROKER[1:], 'super.users=User:admin;User:node;User:root', 'jackdaw.console.oidc.principal.prefix=',
                'jackdaw.console.oidc.principal.claim=preferred_username']
        with Provider() as provider, Consoles(nodes=1, secured=True, settings=settings(provider.issuer, *more)) as cluster:
            browser = Browser(cluster, provider)
            for name in 'root', 'alice', 'app', 'node', 'ANONYMOUS', 'CN=billing':
                self.assertEqual(browser.sign_in(preferred_username=name), '?sign_in_error=rejected#/topics', name)
            browser.sign_in(preferred_username='dave')
            self.assertEqual(browser.session()['principal'], 'User:dave')

    def test_the_listeners_claim_check_applies_unless_overridden(self):
        port, console_port = free_port(), free_port()
        listener = [f'listeners=PLAINTEXT://127.0.0.1:{port},SASL_PLAINTEXT://127.0.0.1:{free_port()}',
                    f'jackdaw.console.listeners=http://127.0.0.1:{console_port}', 'sasl.enabled.mechanisms=OAUTHBEARER',
                    'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config=OAuthBearerLoginModule required '
                    'oauth.jwks.endpoint.uri="file:///missing" oauth.check.issuer=false '
                    'oauth.custom.claim.check="\'blocked\' nin @.roles";']
        users = {'staff': {'roles': ['staff']}, 'blocked': {'roles': ['blocked']}, 'without the claim': {}}
        provider = self.enterContext(Provider())
        for more, admitted in ([], ['staff']), (['jackdaw.console.oidc.claim.check=!@.roles'], ['without the claim']):
            with self.subTest(more), Broker(settings(provider.issuer, *listener, *more), port=port):
                browser = Browser(types.SimpleNamespace(console_ports={1: console_port}), provider)
                self.assertEqual([name for name, claims in users.items() if browser.sign_in(**claims) == '#/topics'], admitted)

    def test_a_required_groups_claim_and_error_descriptions(self):
        more = ['jackdaw.oauth.groups.claim=groups', 'listener.name.console.jackdaw.oauth.groups.claim.required=true']
        with Provider() as provider, Consoles(nodes=1, settings=settings(provider.issuer, *more)) as cluster:
            browser = Browser(cluster, provider)
            browser.finish({'state': browser.authorize()['state'], 'error': 'access_denied', 'error_description': 'Not assigned'})
            wait_until(lambda: 'Not assigned' in cluster.brokers[1].output(), 'the log line')
            self.assertEqual(browser.sign_in(), '?sign_in_error=rejected#/topics')
            self.assertEqual(browser.sign_in(groups=[]), '#/topics')

    def test_an_open_cluster_requires_sign_in_and_stops_during_an_outage(self):
        with (Provider() as provider, Consoles(nodes=1, settings=settings(provider.issuer)) as cluster,
              concurrent.futures.ThreadPoolExecutor() as pool):
            cluster.api().get('/topics', status=401)
            provider.responsive.clear()
            pool.submit(Browser(cluster, provider).start)
            wait_until(lambda: provider.requests, 'the discovery request')
            cluster.stop(1)

    def test_invalid_settings_fail_startup(self):
        for key, value in (('oidc.issuer.url', 'http://127.example'), ('oidc.issuer.url', ''), ('oidc.client.secret', ''),
                           ('public.url', 'http://kafka.example'), ('oidc.ca.file', 'missing.pem'), ('oidc.claim.check', '@..a')):
            with self.subTest(key):
                broker = Broker(settings('https://127.0.0.1', f'jackdaw.console.listeners=http://127.0.0.1:{free_port()}',
                                         f'jackdaw.console.{key}={value}'))
                self.addCleanup(broker.__exit__)
                self.assertIn(f'jackdaw.console.{key}', broker.refusal()[1])


if __name__ == '__main__':
    unittest.main()

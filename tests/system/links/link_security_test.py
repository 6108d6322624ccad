#!/usr/bin/env python3
"""Authentication and permissions on both sides of a cluster link, its secrets, and copied ACLs and quotas."""
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from support.broker import free_port
from support.links import AUTHORIZER, LINK, LinkTest, OneNode, numbers

USER, PASSWORD = 'link-user', 'pw-5f0c9d27a1'
MINIMAL_ACLS = (('read', 'describe_configs', '--topic', 'orders'), ('describe', '--group', 'billing'))
CREATE, ALTER = 0, 1


def send_settings(site, action, settings):
    """Sends AlterClusterLink without the CLI's checks. Returns the error message, or None."""
    entries = [{'key': key, 'value': str(value).encode()} for key, value in settings.items()]
    return site.request('alter_cluster_link', 0, allowed=['INVALID_CONFIG', 'INVALID_REQUEST'], name=LINK, action=action,
                        settings=entries)['error_message']


@unittest.skipUnless(shutil.which('openssl'), 'openssl is not installed (./dev deps test)')
class Secured(LinkTest):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-')))
        for name in 'broker', 'other':
            key, certificate = cls.folder / f'{name}.key', cls.folder / f'{name}.crt'
            subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '2',
                            '-subj', f'/CN={name}', '-addext', 'subjectAltName=IP:127.0.0.1', '-keyout', key, '-out', certificate],
                           check=True, capture_output=True)
            (cls.folder / f'{name}.pem').write_text(key.read_text() + certificate.read_text())

    def secured(self, *acls):
        """(cluster, its SASL_SSL address), with these ACLs for USER. The plaintext listener is for the test, as a super user."""
        port, secure = free_port(), f'127.0.0.1:{free_port()}'
        site = self.start(f'listeners=PLAINTEXT://127.0.0.1:{port},SASL_SSL://{secure}', 'sasl.enabled.mechanisms=SCRAM-SHA-512',
                          f'ssl.keystore.location={self.folder}/broker.pem', AUTHORIZER, 'super.users=User:ANONYMOUS', port=port)
        site.run('user', 'add', USER, '--password', PASSWORD)
        for acl in acls:
            site.run('acl', 'add', USER, *acl)
        return site, secure

    def properties(self, password=PASSWORD, authority='broker'):
        path = self.folder / 'client.properties'
        path.write_text(f'security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\nssl.truststore.location={self.folder}/{authority}.crt\n'
                        'sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required '
                        f'username="{USER}" password="{password}";\n')
        return path

    def secured_source(self):
        source, address = self.secured(*MINIMAL_ACLS)
        source.create('orders')
        source.write('orders', numbers(10))
        return source, address

    def test_tls_and_scram_with_minimal_acls(self):
        (source, address), target = self.secured_source(), self.start()
        source.create('private')
        target.link_to(address, '--source-config', self.properties())
        self.properties().unlink()
        target.restart()
        source.commit('billing', 'orders', 7)
        self.wait_for(target, lambda: target.committed('billing', 'orders'), 7)
        self.assertEqual(target.link_status()['links'][0]['sync_error'], '')
        target.promote()
        self.assertEqual((target.topics(), target.log('orders')), (['orders'], source.log('orders')))

    def test_create_checks_access_first(self):
        (source, address), target = self.secured_source(), self.start()
        for options, message in ({'password': 'wrong'}, '(?i)authentication'), ({'authority': 'other'}, '(?i)certificate'):
            done = target.link_to(address, '--source-config', self.properties(**options), check=False)
            self.assertEqual(done.returncode, 1)
            self.assertRegex(done.stderr, message)
        source.run('acl', 'remove', USER, 'read', '--topic', 'orders')
        source.run('acl', 'add', USER, 'describe', '--topic', 'orders')
        self.assertRegex(target.link_to(address, '--source-config', self.properties(), check=False).stderr, 'lacks READ.*orders')
        self.assertEqual((target.json('link', 'list'), target.topics()), ([], []))

    def test_secrets_appear_in_no_output_event_metric_or_server_log(self):
        (source, address), target = self.secured_source(), self.start()
        target.run('config', 'set', 'broker-logger', '1', 'root=TRACE', 'requests=TRACE')
        commands = [target.link_to(address, '--source-config', self.properties(PASSWORD + '-wrong'), check=False),
                    target.link_to(address, '--source-config', self.properties())]
        self.assert_mirrored(source, target, 'orders')
        source.run('user', 'add', USER, '--password', PASSWORD + '-rotated')
        commands.append(target.link('alter', '--source-config', self.properties(PASSWORD + '-rotated')))
        source.write('orders', numbers(10, 20))
        self.assert_mirrored(source, target, 'orders')
        for output in 'table', 'json':
            commands += [target.link('describe', '--partitions', '-o', output), target.run('link', 'list', '-o', output)]
        self.wait_for(target, lambda: 'link_changed' in target.events())
        shown = [done.stdout + done.stderr for done in commands] + [target.events(), target.metrics(), str(target.link_status())]
        target.stop()
        for text in *shown, target.server_log(), source.server_log():
            self.assertNotIn(PASSWORD, text)

    def test_stored_credentials_are_not_sent_to_a_new_address(self):
        (source, address), target = self.secured_source(), self.start()
        target.link_to(address, '--source-config', self.properties())
        other, other_address = self.secured()
        other.run('user', 'add', USER, '--password', 'different')
        self.assertIn('--source-config', target.link('alter', '--from', other_address, check=False).stderr)
        self.assertIn(other_address, send_settings(target, ALTER, {'bootstrap.servers': other_address}))
        other.stop()
        self.assertNotIn(f'user={USER} client=', other.server_log())
        source.write('orders', numbers(10, 20))
        self.assert_mirrored(source, target, 'orders')
        self.assertIsNone(send_settings(target, ALTER, {'bootstrap.servers': source.servers()}))
        self.assertEqual(list(target.json('link', 'describe', LINK)['settings']), ['bootstrap.servers', 'sync.interval.ms'])

    def test_request_cannot_make_the_broker_use_its_own_files_or_secrets(self):
        source, address = self.secured_source()
        certificate, secrets = self.folder / 'broker.crt', self.folder / 'secrets.properties'
        secrets.write_text(f'password={PASSWORD}\n')
        target = self.start(f'ssl.truststore.location={certificate}', 'config.providers=file',
                            'config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider')
        valid = {'bootstrap.servers': address, 'security.protocol': 'SASL_SSL', 'sasl.mechanism': 'SCRAM-SHA-512', 'sasl.username': USER,
                 'sasl.password': PASSWORD, 'ssl.truststore.content': certificate.read_text()}
        for change, message in (({'ssl.truststore.location': certificate}, 'Unknown link setting'),
                                ({'ssl.truststore.content': certificate}, 'truststore'),
                                ({'ssl.truststore.content': ''}, 'certificate'),
                                ({'sasl.password': f'${{file:{secrets}:password}}'}, 'authentication'),
                                ({'sasl.mechanism': 'OAUTHBEARER', 'sasl.oauthbearer.token.endpoint.url': secrets.as_uri()}, 'HTTP'),
                                ({'schema.registry.url': secrets.as_uri()}, 'HTTP')):
            self.assertRegex(str(send_settings(target, CREATE, valid | change)), f'(?i){message}')
        self.assertIsNone(send_settings(target, CREATE, valid))
        self.assert_mirrored(source, target, 'orders')

    def test_managing_links_needs_alter_on_the_cluster(self):
        source = self.start()
        source.create('orders')
        target, address = self.secured(('all', '--topic', '*'), ('describe', '--cluster'))

        def as_user(*arguments):
            return target.run('--config', self.properties(), 'link', *arguments, check=False, servers=address)
        self.assertIn('CLUSTER_AUTHORIZATION_FAILED', as_user('create', LINK, '--from', source.servers()).stderr)
        self.assertEqual(target.json('link', 'list'), [])
        target.link_to(source)
        self.wait_for(target, lambda: target.state('orders'), 'mirroring')
        for command, *options in (('alter', '--groups', 'g'), ('pause',), ('resume',), ('delete',), ('sync',), ('failover', '--execute'),
                                  ('promote', '--topics', 'orders', '--execute'), ('failback', '--execute')):
            self.assertIn('CLUSTER_AUTHORIZATION_FAILED', as_user(command, LINK, *options).stderr, command)
        self.assertEqual(as_user('describe', LINK).returncode, 0)
        self.assertTrue(target.is_read_only('orders'))
        target.run('acl', 'add', USER, 'alter', '--cluster')
        self.assertEqual(as_user('failover', LINK, '--execute').returncode, 0)
        self.assertFalse(target.is_read_only('orders'))


class SourceIdentity(LinkTest):
    def test_different_cluster_at_the_address_of_the_source_is_not_followed(self):
        source, target = self.linked()
        source.stop()
        with OneNode(port=source.broker.port) as other:
            for topic in 'orders', 'foreign':
                other.create(topic)
                other.write(topic, numbers(10, prefix=b'foreign'))
                other.write(topic, numbers(10, prefix=b'foreign'))
            self.wait_for(target, lambda: 'belongs to cluster' in target.link_status()['links'][0]['sync_error'])
            self.wait_for(target, lambda: 'belongs to cluster' in target.mirror('orders')['fetch_error'])
            self.assertIn('belongs to cluster', target.link('alter', '--from', target.servers(), check=False).stderr)
            self.assertEqual((target.topics(), target.state('orders'), target.values('orders')), (['orders'], 'mirroring', numbers(10)))
        source.broker.start()
        source.write('orders', numbers(10, 20))
        self.assert_mirrored(source, target, 'orders')

    def test_cluster_cannot_link_to_itself(self):
        site = self.start()
        self.assertNotEqual(site.link_to(site, check=False).returncode, 0)
        self.assertEqual(site.json('link', 'list'), [])


class AccessRules(LinkTest):
    def test_acls_and_quotas_follow_on_request_and_local_ones_stay(self):
        source, target = (self.start(AUTHORIZER, 'super.users=User:ANONYMOUS') for _ in range(2))
        source.create('orders')
        for site, user in (source, 'alice'), (target, 'bob'):
            site.run('acl', 'add', user, 'read', '--topic', 'orders')
            site.run('quota', 'set', '--user', user, 'producer_byte_rate=1000')

        def users():
            texts = target.run('acl', 'list').stdout, target.run('quota', 'describe').stdout
            return [[user for user in ('alice', 'bob') if user in text] for text in texts]
        target.link_to(source)
        target.link('sync')
        self.assertEqual(users(), [['bob'], ['bob']])
        target.link('alter', '--acls', '--quotas')
        self.wait_for(target, users, [['alice', 'bob'], ['alice', 'bob']])
        source.run('acl', 'remove', 'alice', 'read', '--topic', 'orders')
        source.run('quota', 'unset', '--user', 'alice', 'producer_byte_rate')
        self.wait_for(target, users, [['bob'], ['bob']])

    def test_source_cannot_grant_control_of_this_cluster_and_the_fence_is_not_copied(self):
        source, target = (self.start(AUTHORIZER, 'super.users=User:ANONYMOUS') for _ in range(2))
        source.create('orders')
        source.run('acl', 'add', 'alice', 'write', '--topic', 'orders')
        source.run('acl', 'add', 'mallory', 'alter', '--cluster')
        target.link_to(source, '--acls')
        self.wait_for(target, lambda: target.state('orders'), 'mirroring')
        target.promote(fence=True)
        target.link('sync')
        self.assertEqual([acl['principal'] for acl in target.json('acl', 'list')], ['User:alice'])
        self.assertEqual(len(source.json('acl', 'list')), 4)

    def test_own_deny_is_copied_but_no_acl_on_the_cluster_or_a_local_topic(self):
        source, target = (self.start(AUTHORIZER, 'super.users=User:ANONYMOUS') for _ in range(2))
        source.create('orders')
        target.create('payroll')
        source.run('acl', 'add', '*', 'write', '--deny', '--topic', 'orders')
        source.run('acl', 'add', 'alice', 'idempotent_write', '--cluster')
        for topic in 'payroll', '_schemas':
            source.run('acl', 'add', 'alice', 'read', '--topic', topic)
        target.link_to(source, '--acls')
        target.link('sync')
        self.assertEqual([acl['principal'] for acl in target.json('acl', 'list')], ['User:*'])

    def test_acl_on_the_mirror_of_another_source_is_not_copied(self):
        source, target = (self.start(AUTHORIZER, 'super.users=User:ANONYMOUS') for _ in range(2))
        other = self.start()
        other.create('payroll')
        target.run('link', 'create', 'hr', '--from', other.servers())
        self.wait_for(target, target.topics, ['payroll'])
        source.create('orders')
        source.run('acl', 'add', 'alice', 'read', '--topic', 'orders')
        source.run('acl', 'add', 'bob', 'read', '--topic', 'payroll')
        target.link_to(source, '--acls')
        target.link('sync')
        self.assertEqual([acl['principal'] for acl in target.json('acl', 'list')], ['User:alice'])

    def test_promotion_waits_until_the_configs_can_be_copied(self):
        """An outdated retention.ms would delete records as soon as the topic is promoted."""
        source, target = self.start(AUTHORIZER, 'allow.everyone.if.no.acl.found=true'), self.start()
        source.create('orders', retention_ms=60_000)
        source.run('acl', 'add', '*', 'all', '--topic', 'orders')
        target.link_to(source)
        self.assert_mirrored(source, target, 'orders')
        source.run('acl', 'add', '*', 'describe_configs', '--deny', '--topic', 'orders')
        source.request('incremental_alter_configs', 1, resources=[{'resource_type': 2, 'resource_name': 'orders', 'configs': [
            {'name': 'retention.ms', 'config_operation': 0, 'value': '-1'}]}])
        self.assertIn('TOPIC_AUTHORIZATION_FAILED', target.promote('--wait', '500ms', check=False).stdout)
        self.assertEqual(target.state('orders'), 'mirroring')
        source.run('acl', 'remove', '*', 'describe_configs', '--deny', '--topic', 'orders')
        target.promote()
        self.assertEqual(target.config('orders', 'retention.ms'), '-1')

    def test_failback_names_the_acls_that_were_revoked_meanwhile(self):
        primary, standby = (self.start(AUTHORIZER, 'super.users=User:ANONYMOUS') for _ in range(2))
        primary.create('orders')
        primary.run('acl', 'add', 'bob', 'read', '--topic', 'orders')
        standby.link_to(primary, '--acls')
        standby.link('sync')
        standby.link('failover', '--execute')
        standby.run('acl', 'remove', 'bob', 'read', '--topic', 'orders')
        primary.link_to(standby, '--acls')
        done = primary.link('failback', '--execute')
        self.assertIn('User:bob READ on TOPIC orders', done.stdout + done.stderr)
        self.wait_for(primary, lambda: 'bob' not in primary.run('acl', 'list').stdout)

    def test_group_that_the_link_may_no_longer_describe_does_not_block_a_promotion(self):
        source, target = self.start(AUTHORIZER, 'allow.everyone.if.no.acl.found=true'), self.start()
        source.create('orders')
        source.commit('retired', 'orders', 0)
        target.link_to(source)
        self.wait_for(target, lambda: target.committed('retired', 'orders'), 0)
        source.run('acl', 'add', 'alice', 'read', '--group', 'retired')
        target.promote('--wait', '5s')
        self.assertEqual(target.state('orders'), 'promoted')


if __name__ == '__main__':
    unittest.main(warnings='ignore')

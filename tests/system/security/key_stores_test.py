#!/usr/bin/env python3
"""Stores, certificates and suites that were made for Java work here, or the message names the way out."""
import base64
import pathlib
import shutil
import socket
import ssl
import subprocess
import tempfile
import unittest

from support import kafka
from support.broker import Broker, free_port

# How makers encrypt a PKCS12 store, as options of `openssl pkcs12 -export`.
RC2 = ['-legacy', '-certpbe', 'PBE-SHA1-RC2-40', '-keypbe', 'PBE-SHA1-3DES', '-macalg', 'sha1']
FORMS = {
    'Java 8, OpenSSL 1.1, LegacyRC2 of cert-manager': RC2,
    'LegacyDES of cert-manager': ['-certpbe', 'PBE-SHA1-3DES', '-keypbe', 'PBE-SHA1-3DES', '-macalg', 'sha1'],
    'Java 17, OpenSSL 3, Modern2023 of cert-manager': [],
    'no digest, as cacerts of Java 18': ['-certpbe', 'NONE', '-nomac'],
}


@unittest.skipUnless(shutil.which('openssl'), 'openssl is not installed (./dev deps test)')
class KeyStores(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix='jackdaw-test-'))
        self.addCleanup(shutil.rmtree, self.folder)
        self.port = free_port()
        self.certify('ca', '/CN=CA')
        self.certify('broker', '/CN=localhost', 'ca')
        self.certify('alice', '/CN=alice', 'ca')

    def openssl(self, *arguments):
        subprocess.run(['openssl', *arguments], cwd=self.folder, check=True, capture_output=True)

    def certify(self, name, subject, by=None, extensions='', key=('ec', '-pkeyopt', 'ec_paramgen_curve:P-256'), digest='-sha256'):
        """NAME.crt, NAME.key, and both in NAME.pem. Without extensions a certificate doesn't name its issuer's key."""
        request = ['req', '-newkey', *key, '-nodes', '-keyout', f'{name}.key', '-multivalue-rdn', '-subj', subject]
        if by is None:
            self.openssl(*request, '-x509', '-out', f'{name}.crt')
        else:
            (self.folder / 'extensions').write_text(extensions)
            self.openssl(*request, '-out', 'request')
            self.openssl('x509', '-req', '-in', 'request', '-CA', f'{by}.crt', '-CAkey', f'{by}.key', digest, '-out', f'{name}.crt',
                         *(['-extfile', 'extensions'] if extensions else []))
        self.join(f'{name}.pem', f'{name}.key', f'{name}.crt')

    def join(self, to, *names):
        (self.folder / to).write_text(''.join((self.folder / name).read_text() for name in names))

    def broker(self, *settings, keys='broker.pem', trust='ca.crt'):
        made = Broker(['listener.security.protocol.map=PLAINTEXT:PLAINTEXT,TLS:SSL', 'ssl.client.auth=required',
                       f'ssl.keystore.location={self.folder / keys}', f'ssl.truststore.location={self.folder / trust}', *settings])
        made.arguments += ['--override', f'listeners=PLAINTEXT://127.0.0.1:{made.port},TLS://127.0.0.1:{self.port}']
        self.addCleanup(made.__exit__)
        return made

    def connect(self, name='alice', newest=ssl.TLSVersion.TLSv1_3, suites='DEFAULT:@SECLEVEL=0'):
        """A client that has had an answer."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode, context.maximum_version = False, ssl.CERT_NONE, newest
        context.set_ciphers(suites)
        context.load_cert_chain(self.folder / f'{name}.pem')
        client = kafka.Client(self.port)
        client.socket = context.wrap_socket(client.socket)
        self.addCleanup(client.socket.close)
        self.assertIn(kafka.PRODUCE, client.api_versions())
        return client

    def test_pkcs12_stores_of_every_maker_open(self):
        for maker, options in FORMS.items():
            for password in 'größe77', '':
                export = ['pkcs12', '-export', *options, '-passout', f'pass:{password}']
                self.openssl(*export, '-in', 'broker.pem', '-out', 'keys.p12')
                self.openssl(*export, '-nokeys', '-in', 'ca.crt', '-out', 'trust.p12')
                passwords = [f'ssl.{store}.password={password}' for store in ('keystore', 'truststore')]
                with self.subTest(maker=maker, password=password), self.broker(*passwords, keys='keys.p12', trust='trust.p12'):
                    self.connect()

    @unittest.skipUnless(shutil.which('keytool'), 'keytool is not installed')
    def test_jks_stores_open_with_any_password(self):
        self.openssl('pkcs12', '-export', '-in', 'alice.pem', '-name', 'a', '-out', 'alice.p12', '-passout', 'pass:changeit')
        # Kafka takes each byte of its settings for a character, and a store that works with it has that password.
        for store, password in ('characters.jks', 'grün77'), ('bytes.jks', 'grün77'.encode().decode('latin-1')):
            subprocess.run(['keytool', '-importkeystore', '-srckeystore', 'alice.p12', '-srcstorepass', 'changeit', '-srcalias', 'a',
                            '-destkeystore', store, '-deststoretype', 'JKS', '-deststorepass', 'changeit', '-destkeypass', password],
                           cwd=self.folder, check=True, capture_output=True, env={'LC_ALL': 'C.UTF-8'}, executable=shutil.which('keytool'))
            with self.subTest(store), self.broker('ssl.key.password=grün77', 'ssl.truststore.password=changeit', keys=store, trust=store):
                self.connect()

    def test_a_mounted_kubernetes_secret_is_loaded_and_reloaded(self):
        secret = self.folder / 'secret'

        def publish(name):   # as the kubelet does
            (secret / name).mkdir(parents=True)
            for suffix in 'key', 'crt':
                shutil.copy(self.folder / f'{name}.{suffix}', secret / name / f'tls.{suffix}')
            (secret / 'next').symlink_to(name)
            (secret / 'next').replace(secret / '..data')
            return ssl.PEM_cert_to_DER_cert((secret / name / 'tls.crt').read_text())

        first = publish('broker')
        (secret / 'tls.key').symlink_to('..data/tls.key')
        self.assertIn('tls.crt: no such file', self.broker(keys='secret').refusal()[1])
        (secret / 'tls.crt').symlink_to('..data/tls.crt')
        with self.broker(keys='secret') as broker:
            self.assertEqual(self.connect().socket.getpeercert(True), first)
            self.certify('renewed', '/CN=localhost', 'ca')
            renewed = publish('renewed')
            broker.said('TLS keys reloaded for listener TLS')
            self.assertEqual(self.connect().socket.getpeercert(True), renewed)

    def test_what_does_not_open_names_the_way_out(self):
        self.openssl('pkcs12', '-export', *RC2, '-in', 'broker.pem', '-out', 'keys.p12', '-passout', 'pass:right')
        self.openssl('x509', '-in', 'ca.crt', '-outform', 'DER', '-out', 'ca.der')
        (self.folder / 'keys.jceks').write_bytes(base64.b16decode('CECECECE0000000200000000'))
        for stores, way_out in (({'keys': 'keys.p12'}, 'ssl.keystore.password'), ({'trust': 'keys.p12'}, 'ssl.truststore.password'),
                                ({'trust': 'ca.der'}, 'openssl x509 -inform DER'), ({'keys': 'keys.jceks'}, 'keytool -importkeystore')):
            status, said = self.broker(**stores).refusal()
            self.assertEqual(status, 1)
            self.assertIn(way_out, said)

    def test_each_entry_of_a_trust_store_is_an_anchor_and_no_other(self):
        self.certify('issuing', '/CN=Issuing', 'ca', 'basicConstraints=critical,CA:true\n')
        self.certify('bob', '/CN=bob', 'issuing')
        with self.broker(trust='issuing.crt'):
            self.connect('bob')
            self.assertRaises(OSError, self.connect, 'alice')

    def test_a_key_store_as_trust_store_lets_in_no_other_client_of_its_authority(self):
        self.certify('issuing', '/CN=Issuing', 'ca', 'basicConstraints=critical,CA:true\n')
        for name in 'node', 'other':
            self.certify(name, f'/CN={name}', 'issuing')
        self.join('chain.crt', 'issuing.crt', 'ca.crt')
        self.openssl('pkcs12', '-export', '-in', 'node.pem', '-certfile', 'chain.crt', '-out', 'both.p12', '-passout', 'pass:')
        with self.broker(keys='both.p12', trust='both.p12'):
            self.connect('node')
            self.assertRaises(OSError, self.connect, 'other')

    def test_two_authorities_of_one_name_are_both_tried(self):
        for name in 'renewed', 'foreign':
            self.certify(name, '/CN=CA')
            self.certify(f'of-{name}', '/CN=bob', name)
        self.join('both.crt', 'ca.crt', 'renewed.crt')
        with self.broker(trust='both.crt'):
            self.connect('alice')
            self.connect('of-renewed')
            self.assertRaises(OSError, self.connect, 'of-foreign')

    def test_a_weak_certificate_is_refused_in_words_that_are_true(self):
        self.certify('old', '/CN=old', 'ca', digest='-sha1')
        with self.broker() as broker:
            self.assertRaises(OSError, self.connect, 'old')
            broker.said('SHA-256 or stronger signatures')

    def test_only_suites_that_are_named_are_served(self):
        with self.broker('ssl.cipher.suites=TLS_AES_256_GCM_SHA384,TLS_EMPTY_RENEGOTIATION_INFO_SCSV') as broker:
            self.assertEqual(self.connect().socket.cipher()[0], 'TLS_AES_256_GCM_SHA384')
            self.assertRaises(OSError, self.connect, newest=ssl.TLSVersion.TLSv1_2)
            broker.said('Ignoring unsupported ssl.cipher.suites .* TLS_EMPTY_RENEGOTIATION_INFO_SCSV')
        with self.broker('ssl.cipher.suites=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256'):
            self.assertEqual(self.connect().socket.version(), 'TLSv1.2')

    def test_suites_with_dhe_have_parameters(self):
        if 'DHE-RSA-AES128-GCM-SHA256' not in subprocess.check_output(['openssl', 'ciphers'], text=True).split(':'):
            self.skipTest("this machine's OpenSSL serves no DHE")
        self.certify('rsa', '/CN=localhost', 'ca', key=['rsa:2048'])
        with self.broker('ssl.cipher.suites=TLS_DHE_RSA_WITH_AES_128_GCM_SHA256', keys='rsa.pem'):
            self.assertEqual(self.connect().socket.cipher()[0], 'DHE-RSA-AES128-GCM-SHA256')

    def test_names_are_written_as_java_writes_them(self):
        self.certify('odd', '/C=DE/CN=a=b+OU=team C#', 'ca')
        with self.broker('authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
                         r'super.users=User:CN=a\=b+OU=team C\#,C=DE'):
            self.connect('odd').create_topic('t', 1)
            self.assertRaisesRegex(ValueError, 'error 29', self.connect('alice').create_topic, 'u', 1)

    def test_spaces_at_the_ends_of_a_name_are_escaped(self):
        self.certify('spaced', '/C=DE/CN= bob ', 'ca')
        with self.broker('authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
                         r'super.users=User:CN=\ bob\ ,C=DE'):
            self.connect('spaced').create_topic('t', 1)

    def test_advice_quotes_the_name_of_a_certificate(self):
        self.certify('odd', '/CN=two words', 'ca')
        with self.broker('authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer') as broker:
            self.assertRaisesRegex(ValueError, 'error 29', self.connect('odd').create_topic, 't', 1)
            broker.said("jackdaw acl explain 'User:CN=two words' ")

    def test_a_client_that_closes_with_its_last_request_is_answered_at_once(self):
        with self.broker():
            client = self.connect()
            client.create_topic('t', 1)
            client.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)   # both leave in one packet
            client.send_produce('t', 0, kafka.record_batch([b'last']), acks=0)
            client.socket.unwrap().close()
            self.assertEqual([value for _, value in self.connect().read('t', 0, 0, 1)], [b'last'])


if __name__ == '__main__':
    unittest.main()

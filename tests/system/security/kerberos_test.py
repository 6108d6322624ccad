#!/usr/bin/env python3
"""Clients authenticate with SASL/GSSAPI and tickets from an MIT KDC."""
import ctypes
import os
import pathlib
import shutil
import struct
import subprocess
import unittest
from unittest import mock

from support import kafka
from support.broker import Broker, free_port
from kdc import REALM, Kdc

SERVICE = 'kafka/localhost'
SASL_HANDSHAKE, SASL_AUTHENTICATE, SASL_AUTHENTICATION_FAILED = 17, 36, 58
LSAN_OPTIONS = f'print_suppressions=0:suppressions={pathlib.Path(__file__).resolve().with_name("kerberos_leaks.supp")}'


class Buffer(ctypes.Structure):
    _fields_ = (('length', ctypes.c_size_t), ('value', ctypes.c_char_p))


class Initiator:
    """A client's security context with mutual authentication, which kcat cannot drive token by token."""

    def __init__(self):
        self.gss, self.context, self.name = ctypes.CDLL('libgssapi_krb5.so.2'), ctypes.c_void_p(), ctypes.c_void_p()
        self.call('import_name', f'{SERVICE}@{REALM}'.encode(), None, ctypes.byref(self.name))

    def call(self, function, *arguments):
        """Returns the content of the output buffer, whose position is marked by `Buffer`."""
        output = Buffer()
        arguments = [ctypes.byref(Buffer(len(a), a)) if isinstance(a, bytes) else ctypes.byref(output) if a is Buffer else a
                     for a in arguments]
        status = getattr(self.gss, f'gss_{function}')(ctypes.byref(ctypes.c_uint32()), *arguments)
        assert status in (0, 1), f'gss_{function}: {status:#x}'
        return ctypes.string_at(ctypes.c_void_p.from_buffer(output, Buffer.value.offset), output.length)

    def step(self, token=b''):
        mutual = 2
        return self.call('init_sec_context', None, ctypes.byref(self.context), self.name, None, mutual, 0, None, token, None,
                         Buffer, None, None)

    def choose_no_layer(self, offer):
        assert self.call('unwrap', self.context, offer, Buffer, None, None) == b'\1\0\0\0'
        return self.call('wrap', self.context, 0, 0, b'\1\0\0\0', None, Buffer)


def authenticate(client, token):
    """The error code, the server's token and the session lifetime."""
    response = client.call(SASL_AUTHENTICATE, 1, struct.pack('>i', len(token)) + token)
    code, _ = response.unpack('>h'), response.string()
    return code, bytes(response.take(response.unpack('>i'))), response.unpack('>q')


class Kerberos(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.kdc = cls.enterClassContext(Kdc())
        cls.service_keys = cls.kdc.keytab(SERVICE)
        cls.user_keys = cls.kdc.keytab('Alice', 'etl/host')

    def broker(self, *settings, principal=SERVICE, keytab=None):
        self.port, port = free_port(), free_port()
        broker = Broker([
            'inter.broker.listener.name=PLAINTEXT', 'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SECURE:SASL_PLAINTEXT',
            f'advertised.listeners=PLAINTEXT://127.0.0.1:{port},SECURE://localhost:{self.port}', 'sasl.kerberos.service.name=kafka',
            f'listener.name.secure.gssapi.sasl.jaas.config={self.kdc.jaas(principal, keytab or self.service_keys)}', *settings],
            environment={'KAFKA_OPTS': self.kdc.java_options, 'KRB5RCACHEDIR': '/nonexistent', 'LSAN_OPTIONS': LSAN_OPTIONS}, port=port)
        broker.arguments[broker.arguments.index(f'listeners=PLAINTEXT://127.0.0.1:{port}')] += f',SECURE://127.0.0.1:{self.port}'
        self.addCleanup(broker.__exit__)
        return broker

    def use_ticket_of(self, user):
        self.enterContext(mock.patch.dict(os.environ, self.kdc.kinit(user, self.user_keys)))

    def connect(self, version=1, client=None):
        client = client or self.enterContext(kafka.Client(self.port))
        self.assertEqual(client.call(SASL_HANDSHAKE, version, kafka.string('GSSAPI')).unpack('>h'), 0)
        return client

    def exchange(self, client):
        initiator = Initiator()
        code, token, _ = authenticate(client, initiator.step())
        if code:
            return code, 0
        _, offer, _ = authenticate(client, initiator.step(token))
        code, _, lifetime_ms = authenticate(client, initiator.choose_no_layer(offer))
        return code, lifetime_ms

    def kcat(self, *arguments, text=''):
        settings = ('security.protocol=SASL_PLAINTEXT', 'sasl.kerberos.min.time.before.relogin=0', 'broker.address.family=v4')
        options = [part for setting in settings for part in ('-X', setting)]
        return subprocess.run(['kcat', '-b', f'localhost:{self.port}', *options, '-t', 'orders', *arguments], input=text,
                              capture_output=True, text=True, timeout=60, check=False)

    def test_the_mapped_name_is_the_principal(self):
        broker = self.broker('listener.name.secure.sasl.kerberos.principal.to.local.rules=RULE:[1:$1]/L',
                             'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
                             'super.users=User:alice;User:ANONYMOUS', principal='*').start()
        self.use_ticket_of('Alice')
        produced = self.kcat('-P', text='one\ntwo\n')
        self.assertEqual(produced.returncode, 0, produced.stderr)
        self.assertEqual(self.kcat('-C', '-q', '-e').stdout, 'one\ntwo\n')
        self.use_ticket_of('etl/host')
        self.assertEqual(self.exchange(self.connect())[0], SASL_AUTHENTICATION_FAILED)
        broker.said(rf'Authentication failed: no rule .*user=etl/host@{REALM} .*mechanism=GSSAPI')

    def test_bare_tokens_replays_and_reauthentication(self):
        broker = self.broker('connections.max.reauth.ms=600000').start()
        self.use_ticket_of('Alice')
        client, initiator = self.connect(version=0), Initiator()
        ticket = initiator.step()

        def bare(token):
            client.send_frame(token)
            return client.receive_exactly(*struct.unpack('>i', client.receive_exactly(4)))
        client.send_frame(initiator.choose_no_layer(bare(initiator.step(bare(ticket)))))
        self.assertTrue(client.metadata()[0])
        with self.assertRaises(ConnectionError):
            authenticate(self.connect(), ticket)
        broker.said('Authentication failed: Kerberos ticket rejected: Request is a replay')

        client = self.connect()
        self.assertEqual(self.exchange(client), (0, 600000))
        self.assertEqual(self.exchange(self.connect(client=client)), (0, 600000))
        self.use_ticket_of('etl/host')
        self.assertEqual(self.exchange(self.connect(client=client))[0], SASL_AUTHENTICATION_FAILED)

    def test_a_replaced_keytab_needs_no_restart(self):
        self.broker().start()
        new_keys = self.kdc.new_keys(SERVICE)
        self.addCleanup(shutil.copy, new_keys, self.service_keys)
        self.use_ticket_of('Alice')
        self.assertEqual(self.exchange(self.connect())[0], SASL_AUTHENTICATION_FAILED)
        os.replace(shutil.copy(new_keys, f'{new_keys}.copy'), self.service_keys)
        self.assertEqual(self.exchange(self.connect())[0], 0)

    def test_a_key_of_the_principal_is_accepted_with_any_version(self):
        both = self.kdc.keytab('kafka/second')
        both.write_bytes(both.read_bytes() + self.service_keys.read_bytes()[2:])   # without the format's version
        self.kdc.admin('modprinc', '-kvno', '9', SERVICE)
        self.use_ticket_of('Alice')
        for principal, code in (SERVICE, 0), ('kafka/second', SASL_AUTHENTICATION_FAILED):
            self.broker(principal=principal, keytab=both).start()
            self.assertEqual(self.exchange(self.connect())[0], code, principal)

    def test_startup_fails_only_without_another_mechanism(self):
        for options, message in (({'keytab': self.kdc.directory / 'missing'}, 'cannot read the keytab'),
                                 ({'principal': 'kafka/other'}, 'no usable key for principal kafka/other')):
            status, output = self.broker(**options).refusal()
            self.assertEqual(status, 1)
            self.assertIn(message, output)
        broker = self.broker('sasl.enabled.mechanisms=GSSAPI,SCRAM-SHA-512', principal='kafka/other').start()
        broker.said(r'GSSAPI disabled \(listener=SECURE\): no usable key')
        with kafka.Client(self.port) as client:
            response = client.call(SASL_HANDSHAKE, 1, kafka.string('GSSAPI'))
            self.assertEqual((response.unpack('>h'), response.array(response.string)), (33, ['SCRAM-SHA-512']))


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Nodes, the CLI and cluster links authenticate with SASL/GSSAPI and tickets from an MIT KDC."""
import os
import socket
import subprocess
import time
import unittest

from support.broker import BIN, free_port
from kdc import MODULE, Kdc
from support.links import AUTHORIZER, LinkTest, OneNode, ThreeNodes, numbers
from support.waiting import wait_for

SERVICE = 'kafka/127.0.0.1'
TICKET_SECONDS = 6


class KerberosClients(LinkTest):
    def start_source(self, kdc):
        """Three nodes with GSSAPI on INTERNAL and CONTROLLER. The test's own requests use PLAINTEXT."""
        jaas = kdc.jaas(SERVICE, kdc.keytab(SERVICE))
        cluster = ThreeNodes((
            'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,INTERNAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
            'inter.broker.listener.name=INTERNAL', 'sasl.kerberos.service.name=kafka', 'connections.max.reauth.ms=5000',
            f'listener.name.internal.gssapi.sasl.jaas.config={jaas}', f'listener.name.controller.gssapi.sasl.jaas.config={jaas}',
            AUTHORIZER, 'super.users=User:kafka;User:alice;User:ANONYMOUS'), shape='combined')
        for broker in cluster.brokers.values():
            self.address = f'127.0.0.1:{free_port()}'
            broker.environment = kdc.environment
            broker.arguments = [f'{a},INTERNAL://{self.address}' if a.startswith(('listeners=', 'advertised.listeners=')) else a
                                for a in broker.arguments]
        return self.enterContext(cluster)

    def properties(self, kdc, jaas, service='kafka'):
        path = kdc.directory / 'client.properties'
        path.write_text(f'security.protocol=SASL_PLAINTEXT\nsasl.kerberos.service.name={service}\nsasl.jaas.config={jaas}\n')
        return path

    def list_topics(self, environment, properties):
        done = subprocess.run([BIN / 'jackdaw', '-b', self.address, '--command-config', properties, 'topic', 'list'],
                              env={**os.environ, **environment}, capture_output=True, text=True, timeout=60, check=False)
        return done.stdout + done.stderr

    def check_cli(self, kdc, keytab):
        jaas, cache = kdc.jaas('alice', keytab), f'{MODULE} required useTicketCache=true;'
        self.assertIn('orders', self.list_topics(kdc.environment, self.properties(kdc, jaas)))
        self.assertIn('run kinit', self.list_topics(kdc.environment, self.properties(kdc, cache)))
        self.assertIn('not found in Kerberos database', self.list_topics(kdc.environment, self.properties(kdc, jaas, 'other')))
        (kdc.directory / 'jaas.conf').write_text(f'KafkaClient {{ {cache} }};')
        options = {'KAFKA_OPTS': f'-Djava.security.auth.login.config={kdc.directory}/jaas.conf'}
        # On a slow host, the ticket can expire before the CLI uses it.
        wait_for(lambda: 'orders' in self.list_topics({**kdc.kinit('alice', keytab), **options}, self.properties(kdc, '')), True, 60)

    def test_nodes_the_cli_and_a_link(self):
        kdc = self.enterContext(Kdc(ticket_seconds=TICKET_SECONDS, clock_skew_seconds=2))
        old_keytab, keytab = kdc.keytab('alice'), kdc.new_keys('alice')
        kdc.enable_pkinit('alice')
        source = self.start_source(kdc)
        expired_at = time.monotonic() + TICKET_SECONDS + 2
        source.create('orders')
        source.write('orders', numbers(10))

        target = OneNode()
        target.broker.environment = kdc.environment
        self.enterContext(target)
        target.link_to(self.address, '--source-config', self.properties(kdc, kdc.jaas('alice', keytab)))
        self.assert_mirrored(source, target, 'orders')
        self.check_cli(kdc, keytab)
        # Links request their tickets with the same code, and must not get the identity in the host's certificate.
        self.assertIn('Preauthentication failed', self.list_topics(kdc.environment, self.properties(kdc, kdc.jaas('alice', old_keytab))))
        keytab.unlink()  # the link has its own copy

        wait_for(lambda: time.monotonic() > expired_at, True, 60)
        source.stop(3)
        source.launch(3)
        source.write('orders', numbers(10, 20))
        source.wait_for('orders')
        self.assert_mirrored(source, target, 'orders')
        self.assertEqual(target.values('orders'), numbers(20))

        for node in source.brokers:
            source.kill(node)
        kdc.interrupt()
        target.broker.said('Kerberos ticket renewal failed.*The KDC is unreachable')
        # This KDC accepts connections and never responds.
        with socket.create_server(('127.0.0.1', kdc.port)) as silent:
            silent.settimeout(30)
            with silent.accept()[0]:
                self.assertEqual(target.broker.stop(timeout_s=15), 0)

    def test_a_rejected_key_is_sent_once(self):
        kdc = self.enterContext(Kdc(ticket_seconds=4, clock_skew_seconds=2))
        keytab = kdc.keytab('alice')
        kdc.admin('modprinc', '+requires_preauth', 'alice')
        source = self.start_source(kdc)
        source.create('orders')
        target = OneNode()
        target.broker.environment = kdc.environment
        self.enterContext(target)
        target.link_to(self.address, '--source-config', self.properties(kdc, kdc.jaas('alice', keytab)))
        self.assert_mirrored(source, target, 'orders')

        keytab = kdc.new_keys('alice')
        wait_for(lambda: 'PREAUTH_FAILED' in kdc.log(), True, 60)
        time.sleep(3.5)   # each of the source's tickets is due again
        self.assertEqual(kdc.log().count('PREAUTH_FAILED'), 1)
        target.broker.said('The KDC rejected the key')

        target.link('alter', '--from', self.address, '--source-config', self.properties(kdc, kdc.jaas('alice', keytab)))
        source.write('orders', numbers(10))
        self.assert_mirrored(source, target, 'orders')
        self.assertEqual(target.values('orders'), numbers(10))


if __name__ == '__main__':
    unittest.main()

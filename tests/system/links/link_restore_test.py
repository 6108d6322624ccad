#!/usr/bin/env python3
"""A cluster with a link is restored from its bucket: docs/operations/restore.md."""
import json
import pathlib
import tempfile
import unittest

from support.broker import Broker, free_port
from support.restores import SNAPSHOTS, cli, contents, end_offsets, jackdaw, launch, restore
from support.tiered import ENVIRONMENT, SETTINGS
from support.waiting import wait_for

PASSWORD = 'password-of-the-link'


def on(node, *arguments, text=''):
    return cli('-b', f'127.0.0.1:{node.port}', *arguments, text=text)


def values(node):
    return jackdaw('-b', f'127.0.0.1:{node.port}', 'consume', 'orders', '--until', 'end').stdout.split()


class LinkRestore(unittest.TestCase):
    def setUp(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.store, self.credentials = folder / 'store', folder / 'source.properties'
        self.store.mkdir()
        port, secured = free_port(), free_port()
        module = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
        self.source = self.enterContext(Broker(port=port, overrides=(
            f'listeners=PLAINTEXT://127.0.0.1:{port},SASL_PLAINTEXT://127.0.0.1:{secured}', 'sasl.enabled.mechanisms=PLAIN',
            f'listener.name.sasl_plaintext.plain.sasl.jaas.config={module} user_link="{PASSWORD}";')))
        self.credentials.write_text(f'bootstrap.servers=127.0.0.1:{secured}\nsecurity.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n'
                                    f'sasl.jaas.config={module} username="link" password="{PASSWORD}";\n')
        on(self.source, 'topic', 'create', 'orders', '-p', 1)
        on(self.source, 'produce', 'orders', text='a\nb\n')

    def destination(self):
        node = Broker((f'jackdaw.remote.storage.url=file://{self.store}', SNAPSHOTS, *SETTINGS), environment=ENVIRONMENT)
        self.addCleanup(node.__exit__)
        return node

    def start_mirror(self):
        node = self.destination().start()
        on(node, 'link', 'create', 'dr', '--source-config', self.credentials, '--sync-interval', '100ms')
        wait_for(lambda: values(node), ['a', 'b'])
        return node

    def test_restored_link_is_paused_without_secrets_and_its_mirror_continues(self):
        original = self.start_mirror()
        on(original, 'config', 'set', 'topic', 'orders', 'remote.storage.enable=true', 'jackdaw.remote.max.local.only.ms=200')
        wait_for(lambda: any(self.store.glob('*/metadata/*.snapshot')))
        wait_for(lambda: end_offsets(restore(self.store), 'orders'), [2])
        original.kill()
        self.assertEqual([path for path, data in contents(self.store).items() if PASSWORD.encode() in data], [])
        on(self.source, 'produce', 'orders', text='c\n')

        plan = restore(self.store, '--execute')
        self.assertEqual(plan['paused_links'], [{'link': 'dr'}])
        self.assertIn({'config': 'link dr: sasl.password'}, plan['omitted_configs'])
        restored = launch(self.destination(), plan)
        restored.said('Kafka Server started')
        wait_for(lambda: values(restored), ['a', 'b'])
        self.assertEqual(json.loads(on(restored, '-o', 'json', 'link', 'describe', 'dr'))['state'], 'paused')
        self.assertIn('Missing SASL credentials', jackdaw('-b', f'127.0.0.1:{restored.port}', 'link', 'resume', 'dr').stderr)

        on(restored, 'link', 'alter', 'dr', '--source-config', self.credentials)
        on(restored, 'link', 'resume', 'dr')
        wait_for(lambda: values(restored), ['a', 'b', 'c'])
        on(restored, 'link', 'failover', 'dr', '--execute')
        on(restored, 'produce', 'orders', text='d\n')
        self.assertEqual(values(restored), ['a', 'b', 'c', 'd'])


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""Files in UTF-16 with Windows' line ends, as PowerShell's `>` writes them, mean what they mean in UTF-8."""
import os
import pathlib
import subprocess
import tempfile
import unittest

from support.broker import BIN, Broker, free_port

PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required'


class SavedFiles(unittest.TestCase):
    def save(self, name, text):
        path = self.folder / name
        path.write_text(text, encoding='utf-16', newline='\r\n')
        return path

    def jackdaw(self, *arguments):
        done = subprocess.run([BIN / 'jackdaw', *self.options, *arguments], capture_output=True, timeout=60, check=False,
                              env={**os.environ, 'KAFKA_OPTS': f'-Djava.security.auth.login.config={self.jaas}'})
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.decode()

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-')))
        pem = subprocess.run(['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=localhost', '-keyout', '-'],
                             capture_output=True, text=True, check=True).stdout
        keys, port, registry = self.save('keys.pem', pem), free_port(), free_port()
        self.jaas = self.save('jaas.conf', f'KafkaServer {{\n {PLAIN} user_alice="café";\n}};\n'
                                           f'KafkaClient {{\n {PLAIN} username="alice" password="café";\n}};\n')
        broker = Broker(['sasl.enabled.mechanisms=PLAIN', f'ssl.keystore.location={keys}', 'jackdaw.http.allow.anonymous=true',
                         f'jackdaw.schema.registry.listeners=http://127.0.0.1:{registry}'])
        broker.arguments = [self.save('server.properties', 'num.partitions=1\nbroker.rack=zürich\n'), *broker.arguments,
                            '--override', f'listeners=PLAINTEXT://127.0.0.1:{broker.port},SASL_SSL://localhost:{port}']
        broker.environment['KAFKA_OPTS'] = f'-Djava.security.auth.login.config={self.jaas}'
        self.enterContext(broker)
        client = self.save('client.properties', f'security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nssl.truststore.location={keys}\n')
        self.options = ['--bootstrap', f'localhost:{port}', '--config', client]
        self.plain = ['--bootstrap', f'127.0.0.1:{broker.port}', '--registry', f'http://127.0.0.1:{registry}']

    def test_each_kind_of_file(self):
        self.assertIn('zürich', self.jackdaw('cluster', 'brokers'))
        self.jackdaw('topic', 'create', 't')
        self.jackdaw('produce', 't', '-k', ':', self.save('lines.txt', 'a:é\n\nb:2\n\n'))
        self.assertEqual(self.jackdaw('consume', 't', '--until', 'end', '-F', '%k=%v;'), 'a=é;b=2;')
        offsets = self.save('offsets.csv', 'Topic;Partition;Offset\nt;0;1\n')
        self.assertEqual(self.jackdaw('group', 'reset', 'g', '--from-file', offsets, '--export'), 't,0,1\n')
        plan = self.save('plan.json', '{"version":1,\n"partitions":[{"topic":"t","partition":0,"replicas":[7]}]}\n')
        self.assertIn('"replicas":[7]', self.jackdaw('reassign', 'plan', '--file', plan, '-o', 'json').replace(' ', ''))
        self.options = self.plain
        self.jackdaw('topic', 'create', 'typed')
        self.jackdaw('produce', 'typed', '--schema', self.save('a.avsc', '"string"\n'), self.save('values.jsonl', '"é"\n\n'))
        self.assertEqual(self.jackdaw('consume', 'typed', '--until', 'end', '--value-format', 'registry'), '"é"\n')

    def test_records_and_their_schema_go_to_the_cluster_of_the_typed_file(self):
        self.options = self.plain
        self.jackdaw('topic', 'create', 't')
        typed = self.save('prod.properties', f'bootstrap.servers={self.plain[1]}\nschema.registry.url={self.plain[3]}\n')
        elsewhere = f'127.0.0.1:{free_port()}'
        exported = {'JACKDAW_BOOTSTRAP': elsewhere, 'JACKDAW_REGISTRY': f'http://{elsewhere}', 'JACKDAW_CONFIG': str(typed)}
        done = subprocess.run([BIN / 'jackdaw', '--config', typed, 'produce', 't', '--schema', self.save('a.avsc', '"string"')],
                              input=b'"a"\n"\xe9"\n', capture_output=True, timeout=60, check=False, env={**os.environ, **exported})
        self.assertIn(b"line 2: invalid value: not valid UTF-8", done.stderr)
        self.assertEqual(self.jackdaw('consume', 't', '--until', 'end', '--value-format', 'registry'), '"a"\n')

    def test_an_empty_latin_1_directory_does_not_hide_the_data(self):
        with Broker([f'log.dirs={self.folder}/thé']) as broker, broker.client() as client:
            client.create_topic('kept', 1)
            broker.stop()
        (self.folder / os.fsdecode(b'th\xe9')).mkdir()
        with Broker([f'log.dirs={self.folder}/thé']) as broker, broker.client() as client:
            self.assertIn('kept', client.metadata(None)[1])

    def test_a_data_directory_with_a_name_in_latin_1_must_be_renamed(self):
        in_latin_1 = self.folder / os.fsdecode(b'caf\xe9')
        with Broker([f'log.dirs={in_latin_1}']) as broker, broker.client() as client:
            client.create_topic('kept', 1)
            broker.stop()
        refused = Broker([f'log.dirs={self.folder}/café'])
        self.addCleanup(refused.__exit__)
        self.assertIn(rf'found={self.folder}/caf\xe9 ', refused.refusal()[1])
        in_latin_1.rename(self.folder / 'café')
        with Broker([f'log.dirs={self.folder}/café']) as broker, broker.client() as client:
            self.assertIn('kept', client.metadata(None)[1])


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""The image's start scripts without Docker: a copy of docker/root, the real programs, and the variables of Kafka's images."""
import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import unittest

from support.broker import BIN, ROOT, Broker, free_port
from support.waiting import wait_until

STARTED = 'Kafka Server started'
CLUSTER, OTHER_CLUSTER = '4L6g3nShT-eMCtK--X86sw', 'MkU3OEVBNTcwNTJENDM2Qk'


class ImageScripts(unittest.TestCase):
    def setUp(self) -> None:
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / 'root'
        shutil.copytree(ROOT / 'docker/root', self.root)
        self.steps = self.root / 'etc/confluent/docker'
        self.port, self.controller_port = free_port(), free_port()
        self.plain = {'PATH': f'{self.root}/usr/bin:{BIN.resolve()}:{os.environ["PATH"]}', 'JACKDAW_IMAGE_ROOT': str(self.root)}
        self.variables = {
            **self.plain, 'JACKDAW_CONTAINER': '1', 'KAFKA_LOG_DIRS': f'{self.root}/data', 'KAFKA_JACKDAW_HTTP_LISTENERS': '',
            'KAFKA_JACKDAW_SCHEMA_REGISTRY_LISTENERS': '', 'KAFKA_CONTROLLER_LISTENER_NAMES': 'CONTROLLER',
            'KAFKA_LISTENERS': f'PLAINTEXT://127.0.0.1:{self.port},CONTROLLER://127.0.0.1:{self.controller_port}'}

    def container(self, *command: object, **variables: str) -> Broker:
        node = Broker(program=self.root / 'usr/lib/jackdaw/entrypoint', environment={**self.variables, **variables}, port=self.port)
        node.arguments = [str(word) for word in command]
        self.addCleanup(node.__exit__)
        return node.launch()

    def call(self, *command: object, status: int = 0) -> str:
        done = subprocess.run([str(word) for word in command], env={**os.environ, **self.plain}, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout

    def jackdaw(self, *arguments: object, status: int = 0) -> str:
        return self.call('jackdaw', '--bootstrap', f'127.0.0.1:{self.port}', *arguments, status=status)

    def stop(self, node: Broker) -> None:
        node.process.send_signal(signal.SIGTERM)
        self.assertEqual(node.process.wait(30), 0)
        self.assertIn('Stopped', node.output(), 'the server is the process that was started')

    def test_a_command_is_a_program_or_arguments_of_the_server(self) -> None:
        entrypoint = self.root / 'usr/lib/jackdaw/entrypoint'
        self.assertEqual(self.call(entrypoint, 'bash', '-c', 'echo a; exit 3', status=3), 'a\n')
        self.assertIn('jackdawd', self.call(entrypoint, '--version'))
        self.assertIn('cannot read file', self.call(entrypoint, self.root / 'none', status=1))
        settings = self.root / 'settings'
        settings.write_text('node.id=7\n')
        settings.chmod(0o777)
        for command in [settings], ['--override', 'node.id=7'], ['kafka-server-start', settings], [self.steps / 'run', 'KAFKA_NODE_ID=7']:
            node = self.container(*command)
            node.said(STARTED, 'Broker 7 ')
            self.stop(node)

    def test_modules_append_a_format_to_configure_and_launch(self) -> None:
        with open(self.steps / 'configure', 'a') as configure:
            configure.write(f'jackdaw storage format --ignore-formatted --standalone -t {OTHER_CLUSTER}\n')
        (self.steps / 'ensure').write_text('\n')
        (self.root / 'etc/kafka').mkdir()
        (self.root / 'etc/kafka/kafka.properties').write_text('# of a user\nbroker.rack=west\n')
        node = self.container('bash', '-c', f'. {self.steps}/bash-config; {self.steps}/configure; exec {self.steps}/launch',
                              CLUSTER_ID=CLUSTER, KAFKA_ZOOKEEPER_CONNECT='localhost:2181')
        node.said(f'cluster {OTHER_CLUSTER}', r'\[KafkaServer id=1\] started')
        self.assertIn('west', self.jackdaw('cluster', 'brokers'))
        self.stop(node)
        node = self.container(self.steps / 'run', CLUSTER_ID=CLUSTER)
        self.assertEqual(node.process.wait(30), 1, 'run checks the id')
        self.assertIn(CLUSTER, node.output())
        shutil.rmtree(self.root / 'data')
        self.container(self.steps / 'launch', CLUSTER_ID=CLUSTER).said(f'cluster {CLUSTER}')

    def test_first_controllers_and_first_scripts_count_once(self) -> None:
        for folder in 'docker-entrypoint-initdb.d', 'bitnami/kafka':
            (self.root / folder).mkdir(parents=True)
        (self.root / 'docker-entrypoint-initdb.d/a.sh').write_text(f'echo ran >> {self.root}/runs\n')
        for _ in range(2):
            node = self.container(KAFKA_INITIAL_CONTROLLERS=f'1@127.0.0.1:{self.controller_port}:{OTHER_CLUSTER[:-1]}g',
                                  KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=f'127.0.0.1:{self.controller_port}')
            node.said(STARTED, 'cluster 5L6g3nShT-eMCtK--X86sw')
            self.stop(node)
        self.assertIn(f'directory.id={OTHER_CLUSTER[:-1]}g', (self.root / 'data/meta.properties').read_text())
        self.assertEqual((self.root / 'runs').read_text(), 'ran\n')

    def test_users_and_topics_of_variables_are_there_at_the_start(self) -> None:
        (self.root / 'passwords').write_text('first"secret\n')
        node = self.container(KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP='PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
                              KAFKA_CLIENT_USERS='alice', KAFKA_CLIENT_PASSWORDS_FILE=f'{self.root}/passwords',
                              KAFKA_AUTHORIZER_CLASS_NAME='org.apache.kafka.metadata.authorizer.StandardAuthorizer',
                              KAFKA_SUPER_USERS='User:alice', KAFKA_CREATE_TOPICS='orders:3:1:compact,wide:1:2,bad name:1:1')
        node.said(STARTED, 'created topic orders', 'more nodes to create topic wide', 'failed to create topic bad name')
        login = self.root / 'login.properties'
        for mechanism, module, password, status in [('PLAIN', 'plain.Plain', 'first\\\\"secret', 0), ('PLAIN', 'plain.Plain', 'bitnami', 2),
                                                    ('SCRAM-SHA-512', 'scram.Scram', 'first\\\\"secret', 0)]:
            login.write_text(f'security.protocol=SASL_PLAINTEXT\nsasl.mechanism={mechanism}\nsasl.jaas.config=org.apache.kafka.common.'
                             f'security.{module}LoginModule required username="alice" password="{password}";\n')
            self.jackdaw('--config', login, 'health', status=status)
        topics = json.loads(self.jackdaw('--config', login, '-o', 'json', 'topic', 'list'))
        self.assertEqual([(topic['topic'], topic['partitions']) for topic in topics], [('orders', 3)])
        self.assertIn('compact', self.jackdaw('--config', login, 'topic', 'describe', 'orders'))
        self.stop(node)
        self.assertNotIn('secret', node.output())
        self.assertEqual([path for path in (self.root / 'data').rglob('*') if path.is_file() and b'first"secret' in path.read_bytes()], [])

    def test_command_variables_set_the_node_id_and_the_voters(self) -> None:
        for command, variable in [([], 'echo 2; false'), ([], 'true'), (['jackdawd'], 'echo 2'),
                                  (['jackdaw', 'storage', 'format', '--standalone'], 'echo 2')]:
            node = self.container(*command, KAFKA_NODE_ID_COMMAND=variable)
            self.assertEqual(node.process.wait(30), 1)
            self.assertIn('KAFKA_NODE_ID_COMMAND', node.output())
        node = self.container(POD='kafka-4', KAFKA_NODE_ID='9', KAFKA_NODE_ID_COMMAND='echo ${POD##*-}',
                              KAFKA_CONTROLLER_QUORUM_VOTERS='9@127.0.0.1:1',
                              KAFKA_CONTROLLER_QUORUM_VOTERS_COMMAND=f'echo 4@127.0.0.1:{self.controller_port}')
        node.said(STARTED, 'Broker 4 ')

    def test_a_jaas_file_is_required_only_if_a_listener_uses_it(self) -> None:
        config, mounted = self.root / 'opt/bitnami/kafka/config', self.root / 'mounted'
        self.variables |= {'EXTRA_ARGS': f'-Djava.security.auth.login.config={config}/users.conf', 'KAFKA_MOUNTED_CONF_DIR': str(mounted)}
        node = self.container()
        node.said(STARTED, 'JAAS file ignored')
        self.stop(node)
        self.variables |= {'KAFKA_LISTENER_SECURITY_PROTOCOL_MAP': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
                           'KAFKA_SASL_ENABLED_MECHANISMS': 'PLAIN', 'KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL': 'PLAIN'}
        node = self.container()
        self.assertEqual(node.process.wait(30), 1)
        self.assertIn('users.conf', node.output())
        config.mkdir(parents=True)
        mounted.mkdir()
        (mounted / 'users.conf').write_text('KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_a="b"; };')
        self.container().said(STARTED)

    def test_stray_files_in_the_log_directory_are_kept(self) -> None:
        data = self.root / 'data'
        for variables in {}, {'STORAGE_FORMAT_ARGS': '--standalone'}:
            shutil.rmtree(data, ignore_errors=True)
            (data / '.snapshot').mkdir(parents=True)
            (data / 'clusterID').write_text(CLUSTER)
            (data / 'meta.properties.bak.tmp').touch()
            node = self.container(**variables)
            node.said(STARTED)
            self.stop(node)
            self.assertEqual((data / 'clusterID').read_text(), CLUSTER)
            self.assertTrue((data / 'meta.properties.bak.tmp').exists())
        self.assertEqual(self.container(KAFKA_LOG_DIRS=str(self.root)).process.wait(30), 1, 'the data is one level below')

    def test_format_changes_nothing_if_a_directory_belongs_to_kafka(self) -> None:
        data, settings = self.root / 'data', self.root / 'server.properties'
        (data / 'kafka/__cluster_metadata-0').mkdir(parents=True)
        (data / 'kafka/__cluster_metadata-0/quorum-state').write_text('{"leaderId":1}')
        (data / 'kafka/.kafka_cleanshutdown').write_text('{"version":0,"brokerEpoch":7}')
        settings.write_text(f'log.dirs={data}/new,{data}/kafka\n')
        before = set(data.rglob('*'))
        output = self.call('jackdaw', 'storage', 'format', '--config', settings, '--ignore-formatted', '-t', CLUSTER, status=1)
        self.assertIn('Apache Kafka data directory', output)
        self.assertEqual(set(data.rglob('*')), before)
        (data / 'kafka/__cluster_metadata-0').rename(data / 'kafka/orders-0')
        before = set(data.rglob('*'))
        output = self.call('jackdaw', 'storage', 'format', '--config', settings, '--ignore-formatted', '--standalone', status=1)
        self.assertIn('orders-0', output)
        self.assertEqual(set(data.rglob('*')), before)

    def test_lines_appended_by_an_initialization_script_supplement_the_variables(self) -> None:
        for folder in 'docker-entrypoint-initdb.d', 'bitnami/kafka', 'opt/bitnami/kafka/config':
            (self.root / folder).mkdir(parents=True)
        (self.root / 'docker-entrypoint-initdb.d/a.sh').write_text('echo broker.rack=west >> "$KAFKA_CONF_FILE"\n')
        node = self.container(KAFKA_CONF_FILE=f'{self.root}/opt/bitnami/kafka/config/server.properties', KAFKA_CFG_NODE_ID='7')
        node.said(STARTED, 'Broker 7 ')
        self.assertIn('west', self.jackdaw('cluster', 'brokers'))

    def test_settings_need_a_review_only_at_the_first_start_of_older_data(self) -> None:
        def start() -> None:
            node = self.container()
            node.said(STARTED)
            self.stop(node)

        self.variables['KAFKA_SUPER_USERS'] = r'User:CORP\\tom'
        start()
        start()
        marker = self.root / 'data/.image-rules-0.2'
        marker.unlink()
        node = self.container()
        self.assertEqual(node.process.wait(30), 1)
        self.assertIn(f'create the empty file {marker}', node.output())
        marker.touch()
        start()

    def test_a_first_start_that_was_killed_needs_no_review(self) -> None:
        # Without its controller, the broker gets no further than opening its directories.
        self.variables |= {'KAFKA_SUPER_USERS': r'User:CORP\\tom', 'KAFKA_PROCESS_ROLES': 'broker', 'KAFKA_NODE_ID': '1',
                           'KAFKA_LISTENERS': f'PLAINTEXT://127.0.0.1:{self.port}',
                           'KAFKA_CONTROLLER_QUORUM_VOTERS': f'2@127.0.0.1:{self.controller_port}'}
        marker = self.root / 'data/.image-rules-0.2'
        for _ in range(2):
            node = self.container()
            wait_until(lambda node=node: marker.exists() or node.process.poll() is not None, 'the marker')
            self.assertIsNone(node.process.poll(), node.output())
            node.kill()
            marker.unlink()   # as if the kill had come just before the marker

    def test_cub_counts_brokers(self) -> None:
        self.container().said(STARTED)
        self.call('cub', 'kafka-ready', '-b', f'127.0.0.1:{self.port}', 1, 20)
        self.assertIn('1 of 2', self.call('cub', 'kafka-ready', 2, 0, f'--bootstrap-servers=127.0.0.1:{self.port}', status=1))
        self.assertIn('kafka-ready BROKERS', self.call('cub', 'zk-ready', 'a:1', 1, status=2))
        self.call('cub', 'ensure', 'PATH')
        self.call('cub', 'ensure', 'NOT_SET', status=1)


if __name__ == '__main__':
    unittest.main()

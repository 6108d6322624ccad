#!/usr/bin/env python3
"""`jackdaw dev` with real nodes: directly, under the tarball's launcher, and in the image's entry point."""
import json
import os
import pathlib
import pty
import re
import select
import shutil
import signal
import socket
import subprocess
import sys
import unittest

from support.broker import BIN, ROOT, Broker, free_port
from dev_case import JACKDAW, Case, http_get, process_state
from support.namespaces import skip_reason

RECORDS = [f'record-{i}' for i in range(30)]
PRINT_ENVIRONMENT = [sys.executable, '-c', 'import json, os; print(json.dumps(dict(os.environ)))']


class Supervisor(Case):
    def test_records_and_schemas_survive_node_commands(self):
        self.env |= {'KAFKA_COMPRESSION_TYPE': 'none', 'CLUSTER_ID': 'invalid', 'JACKDAW_CONFIG': str(self.folder / 'absent')}
        process, cluster = self.start('--nodes', 3, '--topic', 'orders:3')
        del self.env['JACKDAW_CONFIG']
        servers, directory = cluster['bootstrap_servers'], pathlib.Path(cluster['dir'])
        self.assertEqual(self.status(), cluster)
        self.assertEqual(servers.split(','), [node['address'] for node in cluster['nodes']])
        self.assertEqual([path.stat().st_mode & 0o777 for path in (directory, directory / 'control.sock')], [0o700, 0o600])
        self.assertIn('<html', http_get(cluster['console_url']))
        (self.folder / 'order.avsc').write_text('"string"')
        self.call(JACKDAW, '--registry', cluster['schema_registry_url'], 'schema', 'register', 'orders-value', 'order.avsc')
        self.produce(servers, RECORDS[:10])

        self.dev('kill', 1)
        after = self.status('--dir', directory)
        self.assertEqual([(node['state'], node['pid'] is None) for node in after['nodes']], [('stopped', True), *[('running', False)] * 2])
        self.assertEqual(json.loads(http_get(after['schema_registry_url'] + '/subjects')), ['orders-value'])
        self.assertIn('node 1 is stopped', self.dev('pause', 1, status=1).stderr)
        self.assertIn('no node 4', self.dev('kill', 4, status=4).stderr)
        self.produce(servers, RECORDS[10:20])
        self.dev('start', 1)
        self.dev('pause', 2)
        self.assertEqual((self.status()['nodes'][1]['state'], process_state(cluster['nodes'][1]['pid'])), ('paused', 'T'))
        self.dev('resume', 2)
        self.dev('stop', 3)
        self.assertIn('Stopped', (directory / 'node-3.log').read_text())
        self.produce(servers, RECORDS[20:])  # needs node 1 in the ISR
        self.assert_records(servers, RECORDS)

        self.dev('pause', 1)
        cluster = self.status()
        self.assertEqual(process.communicate(timeout=60), ('', ''))
        self.assertEqual(process.returncode, 0)
        self.assertTrue(self.is_cleaned_up(cluster))

    def test_a_directory_keeps_records_and_ports(self):
        directory = self.folder / 'kept'
        (directory / '2').mkdir(parents=True)
        (directory / 'notes').write_text('mine')
        self.assertIn('not created by jackdaw dev', self.dev('--port', 0, '--nodes', 2, '--dir', directory, status=2).stderr)
        process, first = self.start('--dir', directory, '--topic', 'orders:2')
        self.produce(first['bootstrap_servers'], RECORDS)
        self.assertIn('another jackdaw dev', self.dev('--dir', directory, status=1).stderr)
        self.assertEqual(self.status('--dir', directory), first)
        process.kill()
        saved = directory / 'dev-cluster.properties'
        saved.write_text(saved.read_text().replace(',', ', ').replace('\n', ' \r\n'))
        process, second = self.start('--dir', directory, '--topic', 'orders')
        for key in 'bootstrap_servers', 'schema_registry_url', 'cluster_id':
            self.assertEqual(second[key], first[key])
        self.assert_records(second['bootstrap_servers'], RECORDS)
        self.dev('pause', 1, '--dir', directory)
        process.terminate()
        self.assertEqual(process.wait(60), 0)
        self.assertIn('Stopped', (directory / 'node-1.log').read_text())
        self.assertIn('no cluster is running', self.dev('status', '--dir', directory, status=4).stderr)
        self.assertIn('--nodes 1, not 3', self.dev('--dir', directory, '--nodes', 3, status=2).stderr)
        self.assertIn('count of 2, not 5', self.dev('--dir', directory, '--topic', 'orders:5', '--', 'true', status=5).stderr)
        self.assertEqual((directory / 'notes').read_text(), 'mine')

    def test_nothing_outlives_a_killed_supervisor(self):
        process, cluster = self.start('--nodes', 2)
        self.dev('pause', 2)
        os.killpg(process.pid, signal.SIGKILL)
        self.wait_for('the nodes exit and the directory is deleted', lambda: self.is_cleaned_up(cluster))

    def test_an_unexpected_exit_stops_the_cluster_and_the_command(self):
        process = self.launch('--nodes', 2, '--', 'sleep', 600)
        cluster = json.loads(process.stderr.readline())
        os.kill(cluster['nodes'][1]['pid'], signal.SIGKILL)
        self.assertRegex(process.communicate(timeout=60)[1], r'(?s)node 2 exited unexpectedly with status 137.*Kafka Server started')
        self.assertEqual(process.returncode, 1)
        self.assertTrue(self.is_cleaned_up(cluster))

    def test_clusters_are_separate(self):
        first, second = (self.start('--topic', topic)[1] for topic in ('orders', 'payments'))
        self.assertIn('several clusters', self.dev('kill', 1, status=2).stderr)
        self.env['JACKDAW_DEV_DIR'] = second['dir']
        self.dev('kill', 1)
        self.assertEqual([self.status('--dir', each['dir'])['nodes'][0]['state'] for each in (first, second)], ['running', 'stopped'])
        self.assertNotIn('payments', self.call(JACKDAW, '-b', first['bootstrap_servers'], 'topic', 'list').stdout)

    def test_another_cluster_cannot_take_the_ports_of_a_stopped_node(self):
        port = free_port(beside=(1, 8081 - 9092, 9644 - 9092, 9680 - 9092))
        cluster = json.loads(self.launch('--port', port, '--topic', 'orders').stdout.readline())
        self.dev('kill', 1)
        self.assertIn(f'cannot bind port {port}', self.dev('--port', port, '--', 'true', status=1).stderr)
        self.dev('start', 1)
        self.produce(cluster['bootstrap_servers'], RECORDS)
        self.assert_records(cluster['bootstrap_servers'], RECORDS)

    def test_invalid_arguments(self):
        for arguments, status, message in [
                (['--nodes', 0], 2, '--nodes'), (['--topic', 'a:b'], 2, "'a:b'"), (['--override', 'x'], 2, 'x'),
                (['--override', 'log.dirs=elsewhere'], 2, 'cannot override log.dirs'), (['--dir', 'a,b'], 2, 'comma'),
                (['--override', 'num.partitions=x'], 1, 'num.partitions'), (['--topic', 'a/b'], 1, 'INVALID_TOPIC'),
                (['pytest'], 2, 'pytest'), (['--dir', ''], 2, '--dir is empty'), (['--detach'], 2, 'cannot be combined'),
                (['--port', ''], 2, '--port'), (['--port', '20000,0'], 2, '20000,0'), (['--port', '20000,20000'], 2, 'used twice'),
                (['--port', '20000,20002', '--nodes', 3], 2, 'has 2 ports'), (['--port', 65535, '--nodes', 2], 2, '65537'),
                *((['--listener', text], 2, text) for text in
                  ('SSL', 'SSL://', 'SSL://:1', 'SSL://0.0.0.0', 'SSL://a,b', 'SSL://a:', 'SSL://a:65536', 'A,B://a', 'plaintext://a')),
                (['--listener', 'SASL_DOCKER://localhost'], 2, 'protocol of listener SASL_DOCKER'),
                (['--listener', 'A://localhost', '--override', 'listener.name.a.ssl.client.auth=required'], 2, 'protocol of listener A'),
                (['--listener', 'A://localhost', '--override', 'sasl.enabled.mechanisms=PLAIN'], 2, 'protocol of listener A'),
                (['--listener', 'A://localhost', '--override', 'listener.security.protocol.map=B:SSL'], 2, 'entry for B'),
                (['--listener', 'A://a', '--listener', 'a://b'], 2, 'twice'),
                (['--override', 'listener.security.protocol.map=A:TLS'], 2, 'A:TLS'),
                (['--override', 'listener.security.protocol.map=PLAINTEXT:SSL'], 2, 'manages that listener')]:
            with self.subTest(arguments):
                self.assertIn(message, self.dev(*arguments, '--', 'true', status=status).stderr)
        self.assertIn('requires a command', self.dev('--port', 0, '--', status=2).stderr)
        self.assertIn('65535', self.dev('--port', 70000, status=2).stderr)
        self.assertIn('is closed', self.call('sh', '-c', 'jackdaw dev --port 0 --control-stdin <&-', status=2).stderr)
        self.assertEqual([*self.folder.rglob('*')], [self.tmp])

    def test_only_a_broker_needs_its_port(self):
        port = free_port(beside=(1, 8081 - 9092, 9644 - 9092, 9680 - 9092))
        registry, options = port + 8081 - 9092, ('--port', port, '--dir', 'kept', '--')
        with socket.create_server(('127.0.0.1', registry)), socket.create_server(('127.0.0.1', port + 1)):
            done = self.dev(*options, 'sh', '-ec', 'echo $KAFKA_BOOTSTRAP_SERVERS; jackdaw -o json schema list')
        self.assertEqual(done.stdout.split(), [f'localhost:{port}', '[]'])
        self.assertIn(f'port {registry} is not available, so the schema registry of node 1 uses', done.stderr)
        self.assertEqual(self.dev(*options, 'printenv', 'SCHEMA_REGISTRY_URL').stdout, f'http://localhost:{registry}\n')
        with socket.create_server(('127.0.0.1', port)):
            self.assertIn('for the broker of node 1', self.dev(*options, 'true', status=1).stderr)

    def test_the_data_of_a_directory_moves_to_other_ports(self):
        directory = self.folder / 'kept'
        process, first = self.start('--dir', directory, '--nodes', 3, '--topic', 'orders:3')
        self.produce(first['bootstrap_servers'], RECORDS)
        process.communicate(timeout=60)
        with socket.create_server(('127.0.0.1', int(first['nodes'][0]['address'].rpartition(':')[2]))):
            process, second = self.start('--dir', directory)
        self.assertEqual([a['address'] == b['address'] for a, b in zip(first['nodes'], second['nodes'], strict=True)], [False, True, True])
        self.assert_records(second['bootstrap_servers'], RECORDS)
        process.communicate(timeout=60)
        ports = [free_port() for _ in range(3)]
        third = json.loads(self.launch('--dir', directory, '--port', ','.join(map(str, ports))).stdout.readline())
        self.assertEqual(third['bootstrap_servers'], ','.join(f'localhost:{port}' for port in ports))
        self.assert_records(third['bootstrap_servers'], RECORDS)

    def test_a_detached_cluster_runs_until_it_is_stopped(self):
        self.assertIn('num.partitions', self.dev('--detach', '--port', 0, '--override', 'num.partitions=x', status=1).stderr)
        self.addCleanup(subprocess.run, [JACKDAW, 'dev', 'stop'], env=self.env, capture_output=True, check=False)
        cluster = json.loads(self.call('sh', '-c', 'jackdaw -o json dev --detach --port 0 --topic orders 3>&1 7>&1').stdout)
        self.produce(cluster['bootstrap_servers'], RECORDS)
        self.dev('stop', 1)
        self.dev('start', 1)
        self.assert_records(cluster['bootstrap_servers'], RECORDS)
        self.dev('stop')
        self.assertTrue(self.is_cleaned_up(cluster))
        self.dev('stop', status=4)

    def test_stop_needs_the_directory_of_a_cluster_that_has_an_owner(self):
        process, cluster = self.start()
        self.assertIn('belongs to', self.dev('stop', status=2).stderr)
        self.assertEqual(self.status(), cluster)
        self.dev('stop', '--dir', cluster['dir'])
        self.assertEqual(process.wait(60), 0)

    def test_stop_reports_a_node_that_crashes_meanwhile(self):
        cluster = json.loads(self.dev('-o', 'json', '--detach', '--port', 0, '--dir', 'kept').stdout)
        self.dev('pause', 1, '--dir', 'kept')
        os.kill(cluster['nodes'][0]['pid'], signal.SIGUSR2)   # delivered when the stop resumes the node
        self.assertIn('node 1 exited unexpectedly', self.dev('stop', '--dir', 'kept', status=1).stderr)

    def test_a_detached_cluster_logs_an_unexpected_exit(self):
        cluster = json.loads(self.dev('-o', 'json', '--detach', '--port', 0, '--dir', 'kept').stdout)
        os.kill(cluster['nodes'][0]['pid'], signal.SIGKILL)
        self.wait_for('the supervisor exits', lambda: not process_state(cluster['pid']))
        self.assertIn('kept/dev.log', self.dev('stop', '--dir', 'kept', status=4).stderr)
        self.assertIn('node 1 exited unexpectedly', (self.folder / 'kept/dev.log').read_text())


class Command(Case):
    def test_the_command_reaches_only_its_cluster(self):
        unused = f'localhost:{free_port()}'
        (self.folder / 'prod').write_text(f'bootstrap.servers={unused}\nsecurity.protocol=SSL\nschema.registry.url=http://{unused}\n')
        (self.folder / 'order.avsc').write_text('"string"')
        self.env |= {'JACKDAW_CONFIG': str(self.folder / 'prod'), 'JACKDAW_BOOTSTRAP': unused, 'JACKDAW_REGISTRY': f'http://{unused}'}
        script = '''jackdaw produce orders; jackdaw schema register s order.avsc >&2; jackdaw dev kill 1; jackdaw schema get s
                    jackdaw consume orders --group g --from-beginning -c 1; exit 7'''
        done = self.dev('--nodes', 3, '--topic', 'orders', '--', 'sh', '-ec', script, text='hello\n', status=7)
        self.assertEqual(done.stdout.split(), ['"string"', 'hello'])
        self.assertEqual(list(self.tmp.iterdir()), [])

    def test_a_bootstrap_option_selects_the_registry_of_its_cluster(self):
        _, other = self.start()
        (self.folder / 'order.avsc').write_text('"string"')
        script = f'''jackdaw -b {other["bootstrap_servers"]} schema register s order.avsc >&2
                     JACKDAW_BOOTSTRAP={other["bootstrap_servers"]} jackdaw schema get s >&2; jackdaw -o json schema list'''
        self.assertEqual(json.loads(self.dev('--', 'sh', '-ec', script).stdout), [])
        self.assertEqual(json.loads(http_get(other['schema_registry_url'] + '/subjects')), ['s'])

    def test_variables_arguments_and_statuses(self):
        self.env['KAFKA_BOOTSTRAP_SERVERS'] = self.env['KAFKA_GROUP'] = 'mine'
        done = self.dev('-o', 'json', '--', *PRINT_ENVIRONMENT)
        cluster, variables = json.loads(done.stderr), json.loads(done.stdout)
        servers, registry = cluster['bootstrap_servers'], cluster['schema_registry_url']
        expected = {'KAFKA_BOOTSTRAP_SERVERS': servers, 'SPRING_KAFKA_BOOTSTRAP_SERVERS': servers, 'JACKDAW_BOOTSTRAP': servers,
                    'SCHEMA_REGISTRY_URL': registry, 'JACKDAW_REGISTRY': registry, 'JACKDAW_DEV_DIR': cluster['dir'], 'KAFKA_GROUP': 'mine'}
        self.assertEqual({name: variables.get(name) for name in expected}, expected)
        words = ['[a,b]', '--', '--help', 'status', '']
        self.assertEqual(self.dev('--topic', 't', '--', 'printf', r'%s\n', *words).stdout.splitlines(), words)
        self.assertIn('cannot run no-such-program', self.dev('--', 'no-such-program', status=127).stderr)
        self.dev('--', 'sh', '-c', 'kill -KILL $$', status=137)

    def test_sigterm_is_forwarded(self):
        process = self.launch('--', 'sh', '-c', 'echo running; exec sleep 600')
        self.assertEqual(process.stdout.readline(), 'running\n')
        process.terminate()
        self.assertEqual(process.wait(60), 128 + signal.SIGTERM)

    def test_the_cluster_outlasts_ctrl_c_until_the_command_exits(self):
        script = 'trap "jackdaw topic list; exit 9" INT; echo waiting; for i in {1..600}; do sleep 0.1; done'
        pid, terminal = pty.fork()
        if pid == 0:
            signal.signal(signal.SIGINT, signal.SIG_DFL)   # a background job inherits SIG_IGN
            os.execve(JACKDAW, [JACKDAW, 'dev', '--topic', 'orders', '--', 'bash', '-c', script], self.env)
        self.addCleanup(os.close, terminal)
        for expected, keys in (b'waiting', b'\x03'), (b'orders', b''):
            output = b''
            while expected not in output:
                self.assertTrue(select.select([terminal], [], [], 60)[0], output)
                output += os.read(terminal, 4096)
            os.write(terminal, keys)
        self.assertEqual(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]), 9)


class Packaged(Case):
    @unittest.skipUnless((BIN / 'launcher').exists(), 'the launcher has not been built')
    def test_the_launcher_finds_the_server_and_restores_the_environment(self):
        loader = re.search(r'^\s*(/\S+) \(', self.call('ldd', JACKDAW).stdout, re.MULTILINE)[1]
        for folder in 'bin', 'lib/loader':
            (self.folder / folder).mkdir(parents=True)
        for name in 'jackdaw', 'jackdawd':
            shutil.copy(BIN / 'launcher', self.folder / 'bin' / name)
            shutil.copy(loader, self.folder / 'lib/loader' / name)
            (self.folder / 'lib' / name).symlink_to(JACKDAW.parent / name)
        (self.folder / 'link').symlink_to('bin/jackdaw')
        for own in {}, {'OPENSSL_MODULES': '/mine', 'SSL_CERT_FILE': '/mine.pem', 'GCONV_PATH': '/mine'}:
            self.env |= own
            variables = json.loads(self.call(self.folder / 'link', 'dev', '--', *PRINT_ENVIRONMENT).stdout)
            self.assertEqual({name: value for name, value in variables.items() if re.search('SSL|LAUNCHER|GCONV', name)}, own)

    def test_the_image_listens_on_all_interfaces(self):
        self.env['JACKDAW_CONTAINER'] = '1'
        for program, is_open in ((ROOT / 'docker/root/usr/lib/jackdaw/entrypoint', 'jackdaw'), True), ((JACKDAW,), False):
            _, cluster = self.start(program=program)
            for address in cluster['bootstrap_servers'], cluster['schema_registry_url'], cluster['console_url']:
                with socket.socket() as client:
                    self.assertEqual(client.connect_ex(('127.0.0.2', int(address.rpartition(':')[2]))) == 0, is_open, address)


class DevCluster(Case):
    """The ports are fixed, so the test runs again in its own network namespace."""

    def test_data_of_the_earlier_script_opens(self):
        if 'JACKDAW_OWN_NETWORK' not in os.environ:
            enter = ['unshare', '--net', '--map-root-user', 'sh', '-ec', 'ip link set lo up; exec "$@"', '-']
            if subprocess.run([*enter, 'true'], capture_output=True, check=False).returncode != 0:
                self.skipTest(skip_reason('cannot create a network namespace'))
            self.env = {**os.environ, 'JACKDAW_OWN_NETWORK': '1', 'JACKDAW_BIN': str(JACKDAW.parent)}
            self.call(*enter, sys.executable, pathlib.Path(__file__).resolve(), 'DevCluster')
            return
        servers = 'localhost:9092,localhost:9094,localhost:9096'
        self.write_earlier_data(servers)
        (self.folder / 'data/cluster/dev-cluster.properties').write_text(
            'cluster.id=Q3p6nS8hT1eKLdP4xW7zgA\nnode.1=9092,9093,8081,9644,9680\nnode.2=9094,9095,8082,9645,9681\n'
            'node.3=9096,9097,8083,9646,9682\n')
        self.dev('--detach', '--dir', 'data/cluster')
        self.addCleanup(self.dev, 'stop', '--dir', 'data/cluster')
        self.assert_records(servers, RECORDS)

    def write_earlier_data(self, servers):
        nodes = [Broker(port=9090 + 2 * n, properties=f'''
            node.id={n}
            process.roles=broker,controller
            jackdaw.cluster.id=Q3p6nS8hT1eKLdP4xW7zgA
            controller.quorum.voters=1@localhost:9093,2@localhost:9095,3@localhost:9097
            listeners=PLAINTEXT://localhost:{9090 + 2 * n},CONTROLLER://localhost:{9091 + 2 * n}
            controller.listener.names=CONTROLLER
            log.dirs={self.folder}/data/cluster/{n}
            default.replication.factor=3''') for n in (1, 2, 3)]
        for node in nodes:
            self.addCleanup(node.launch().__exit__)
        for node in nodes:
            node.said('Kafka Server started')
        self.call(JACKDAW, '-b', servers, 'topic', 'create', 'orders')
        self.produce(servers, RECORDS)
        for node in nodes:
            node.kill()


if __name__ == '__main__':
    unittest.main()

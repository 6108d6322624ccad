#!/usr/bin/env python3
"""Renders the Helm chart, and runs its properties files and scripts with local processes. Needs no Kubernetes."""
import base64
import http.client
import json
import os
import pathlib
import re
import shutil
import ssl
import tempfile
import unittest

from support import migration
from support.broker import BIN, ROOT, Broker, free_port
from helm_release import CHART, CommandFailed, run, wait_for
from helm_templates import EVERYTHING, HELM, TOPICS, container, render, template

INVALID = {
    'replicaCount=3': 'replicaCount',
    'controllers.count=2': 'count',
    'controllers.dedicated=true,controllers.firstId=2': 'would overlap',
    'logDirectory=../data': 'logDirectory',
    'importKafka=true': 'clusterId',
    'importKafka=true,clusterId=4L6g3nShT-eMCtK--X86sw,config.min.insync.replicas=2': 'log.retention.hours',
    'config.jackdaw.import.kafka.enable=true': 'Use importKafka',
    'fullnameOverride=a.b': 'DNS label',
    'brokers.count=2': 'at least controllers.count',
    'controllers.count=1': 'only for a single node',
    'controllers.dedicated=true,brokers.count=2': 'default.replication.factor must',
    'config.min.insync.replicas=3': 'min.insync.replicas must',
    r'config.advertised\.listeners=x': 'managed by the chart',
    'config.ssl.key.password=x': 'visible in the pod spec',
    'config.sasl.jaas.config=M required password=x;': 'visible in the pod spec',
    'topics[0].name=t,topics[0].replicationFactor=2': 'restarts block writes',
    'external.type=LoadBalancer,external.host=k{id}.example.com': 'can be public',
    'topics[0].name=t,topics[0].replicationFactor=4': 'exceeds brokers.count',
    'users[0].name=alice': 'requires auth.existingSecret',
    'auth.existingSecret=s,users[0].name=admin': 'already in auth.admins',
    'auth.existingSecret=s,config.sasl.enabled.mechanisms=SCRAM-SHA-512': 'must include PLAIN',
    'auth.existingSecret=s,metrics.serviceMonitor.enabled=true': 'must be one of users',
    'external.type=LoadBalancer,external.host=kafka.example.com': 'for each broker',
    'external.host=kafka.example.com': 'requires external.type',
    'config.jackdaw.remote.storage.secret.access.key=x': 'visible in the pod spec',
    'tieredStorage.url=s3://key:secret@bucket': 'visible in the pod spec',
    'tieredStorage.existingSecret=s3': 'without tieredStorage.url',
    'tieredStorage.url=file:///tmp/remote': 'persistent volume',
    'serviceAccountName=a,serviceAccountAnnotations.b=c': 'cannot be combined',
    'console.enabled=true,console.oidc.clientId=a': 'console.oidc requires',
    'config.jackdaw.console.oidc.client.secret=x': 'visible in the pod spec',
    'rack.podLabel=zone,rack.names={a}': 'cannot be combined',
    'networkPolicy.clients[0].podSelector.matchLabels.a=b': 'networkPolicy.enabled=true'}


class Sources(unittest.TestCase):
    def test_alert_rules_are_up_to_date(self):
        # Helm reads only files inside the chart, and a symbolic link would break a copied chart.
        source, generated = ROOT / 'config/monitoring/alerts.yml', CHART / 'files/alerts.yml'
        if os.environ.get('JACKDAW_WRITE_DOCS'):
            shutil.copy(source, generated)
        self.assertEqual(generated.read_text(), source.read_text(), 'run this test with JACKDAW_WRITE_DOCS=1')

    def test_chart_has_the_release_version(self):
        version = run(ROOT / 'tools/version', 'number').strip()
        self.assertIn(f'\nversion: {version}\nappVersion: {version}\n', (CHART / 'Chart.yaml').read_text())


@unittest.skipUnless(HELM, 'helm is not installed (docs/development/testing.md)')
class Rendering(unittest.TestCase):
    def test_is_deterministic(self):
        run(HELM, 'lint', '--strict', CHART)
        self.assertEqual(template(EVERYTHING), template(EVERYTHING))
        for path in (CHART / 'templates').iterdir():
            self.assertNotRegex(path.read_text(), r'\b(lookup|rand[A-Z]\w+|uuidv4|Release\.(Revision|Is\w+))\b')

    def test_default_cluster_id_never_changes(self):
        self.assertIn('jackdaw.cluster.id=23efd1cd4edec1ffd7d9dA\n', template(EVERYTHING))

    def assert_image(self, expected, values, chart=CHART):
        self.assertEqual(set(re.findall(r'(?m)^[ -]+image: "(.*)"$', template(EVERYTHING | {'image': values}, chart=chart))), {expected})

    def test_selects_the_image(self):
        version = run(ROOT / 'tools/version', 'number').strip()
        self.assert_image('jackdaw:latest', {})   # the image of docker/build-image
        self.assert_image('a/b:latest', {'repository': 'a/b', 'reference': None})
        self.assert_image('jackdaw:20260101', {'tag': 20260101})
        self.assert_image(f'jackdaw:{version}', {'tag': ''})
        self.assert_image('a:5000/b@sha256:12', {'reference': 'a:5000/b@sha256:12', 'tag': 'ignored'})

    def test_released_chart_defaults_to_the_released_image(self):
        version = run(ROOT / 'tools/version', 'number').strip()
        with tempfile.TemporaryDirectory() as directory:
            run('env', f'PATH={os.path.dirname(HELM)}:{os.environ["PATH"]}', ROOT / 'packaging/package-chart', 'a:5000/b', directory)
            self.assert_image(f'a:5000/b:{version}', {}, f'{directory}/jackdaw-{version}.tgz')

    def test_rejects_invalid_values(self):
        for values, message in INVALID.items():
            with self.subTest(values):
                self.assertRaisesRegex(CommandFailed, '(?s)Error: .*' + message, template, {}, '--set', values)

    def test_scaling_changes_no_existing_pod(self):
        for values in {}, EVERYTHING:
            three, five = render(values), render(values | {'brokers': {'count': 5}})
            three['StatefulSet/jackdaw']['spec']['replicas'] = 5
            for name in filter(lambda name: name.startswith(('StatefulSet', 'Service')), three):
                self.assertEqual(three[name], five[name])
            for name, text in three['ConfigMap/jackdaw']['data'].items():
                if name.endswith('.properties'):
                    self.assertEqual(text, five['ConfigMap/jackdaw']['data'][name])

    def test_only_server_settings_restart_pods(self):
        before = render(EVERYTHING)['StatefulSet/jackdaw']
        self.assertEqual(before, render(EVERYTHING | {'topics': [], 'users': [{'name': 'alice'}]})['StatefulSet/jackdaw'])
        for change in {'config': {'num.partitions': 2}}, {'rack': {'names': ['a', 'c']}}, {'external': {}}:
            self.assertNotEqual(before, render(EVERYTHING | change)['StatefulSet/jackdaw'])

    def test_settings_reach_only_updated_pods(self):
        objects = render({'config': {'log.retention.bytes': 10**12, 'jackdaw.auto.balance.enable': False, 'a': 'x\\y\n$(Z)'}})
        for setting in 'log.retention.bytes=1000000000000', 'jackdaw.auto.balance.enable=false', 'a=x\\y\n$$(Z)':
            self.assertIn(f'--override={setting}', container(objects['StatefulSet/jackdaw'])['args'])
        self.assertEqual(objects['ConfigMap/jackdaw'], render({})['ConfigMap/jackdaw'])

    def test_console_is_opt_in_and_restricted_like_clients(self):
        self.assertNotIn('9680', template({'networkPolicy': {'enabled': True}}))
        peers = [{'podSelector': {'matchLabels': {'a': 'b'}}}]
        objects = render(EVERYTHING | {'networkPolicy': {'enabled': True, 'clients': peers}})
        self.assertIn({'ports': [{'port': 9680}], 'from': peers}, objects['NetworkPolicy/jackdaw']['spec']['ingress'])
        self.assertRegex(' '.join(container(objects['StatefulSet/jackdaw'])['args']),
                         r'console.listeners=https://:9680 .*read.only=true .*host.names=jackdaw,\S+,kafka.example.com')

    def test_single_sign_on_reads_its_client_secret_from_a_secret(self):
        oidc = {'issuerUrl': 'https://login.example', 'clientId': 'console', 'existingSecret': 'oidc'}
        console = {'enabled': True, 'publicUrl': 'https://kafka.example', 'oidc': oidc}
        broker = container(render({'console': console})['StatefulSet/jackdaw'])
        self.assertRegex(' '.join(broker['args']),
                         'client.id=console .*issuer.url=https://login.example .*public.url=https://kafka.example')
        self.assertIn({'name': 'KAFKA_JACKDAW_CONSOLE_OIDC_CLIENT_SECRET',
                       'valueFrom': {'secretKeyRef': {'name': 'oidc', 'key': 'client-secret'}}}, broker['env'])

    def test_only_nodes_receive_the_bucket_and_its_credentials(self):
        self.assertNotRegex(template({}), 'remote.storage|AWS_|kind: ServiceAccount')
        objects = render(EVERYTHING | {'tieredStorage': {'url': 's3://bucket/a', 'existingSecret': 's3'},
                                       'serviceAccountAnnotations': {'role': 'kafka'}})
        self.assertEqual(objects['ServiceAccount/jackdaw']['metadata']['annotations'], {'role': 'kafka'})
        self.assertEqual(objects['NetworkPolicy/jackdaw']['spec']['policyTypes'], ['Ingress'])
        for nodes in objects['StatefulSet/jackdaw'], objects['StatefulSet/jackdaw-controller']:
            self.assertEqual(nodes['spec']['template']['spec']['serviceAccountName'], 'jackdaw')
            self.assertIn('--override=jackdaw.remote.storage.url=s3://bucket/a', container(nodes)['args'])
            for key in 'AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY':
                self.assertIn({'name': key, 'valueFrom': {'secretKeyRef': {'name': 's3', 'key': key}}}, container(nodes)['env'])
        self.assertNotRegex(json.dumps(objects['Job/jackdaw-provision']), 'AWS_|serviceAccountName')

    def test_the_secret_of_the_bucket_depends_on_the_cloud(self):
        azure, google = (container(render({'tieredStorage': {'existingSecret': 'keys', **values}})['StatefulSet/jackdaw'])
                         for values in ({'url': 'azblob://container/a', 'azureAccount': 'account'}, {'url': 'gs://bucket/a'}))
        self.assertIn('--override=jackdaw.remote.storage.azure.account.name=account', azure['args'])
        self.assertEqual(azure['envFrom'], [{'secretRef': {'name': 'keys'}}])
        self.assertIn({'name': 'KAFKA_JACKDAW_REMOTE_STORAGE_GCS_CREDENTIALS_JSON',
                       'valueFrom': {'secretKeyRef': {'name': 'keys', 'key': 'credentials.json'}}}, google['env'])
        self.assertNotIn('AWS_', json.dumps([azure, google]))

    def test_each_load_balancer_has_its_own_host(self):
        objects = render({'external': {'type': 'LoadBalancer', 'host': 'k{id}.example.com', 'annotations': {'a': 'k{id}'}},
                          'auth': EVERYTHING['auth']})
        self.assertEqual(objects['Service/jackdaw-2-external']['metadata']['annotations'], {'a': 'k2'})
        self.assertIn('EXTERNAL://k2.example.com:9094\n', objects['ConfigMap/jackdaw']['data']['jackdaw-2.properties'])


@unittest.skipUnless(HELM, 'helm is not installed (docs/development/testing.md)')
class LocalProcesses(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw-test-')))
        for name in 'config', 'auth', 'tls':
            (self.folder / name).mkdir()
        self.ports = {}
        self.client = self.folder / 'config/client.properties'
        self.environment = ['env', f'PATH={BIN}:{ROOT}/docker/root/usr/bin:{os.environ["PATH"]}', f'JACKDAW_CONFIG={self.client}']

    def localize(self, text, pod='jackdaw-0'):
        """Replaces the paths and addresses in a pod's file with local ones."""
        def address(match):
            key = pod if match[1] in (None, 'jackdaw') else match[1], int(match[2])
            if key not in self.ports:
                self.ports[key] = free_port()
            return f'127.0.0.1:{self.ports[key]}'

        text = re.sub(r'(?:([\w-]+)\.default\.svc\.cluster\.local|(?<=//)|\$\{env:NODE_IP\}):(\d+)', address, text)
        return text.replace('/etc/jackdaw', str(self.folder)).replace('/var/lib/kafka', str(self.folder / pod))

    def mount(self, objects):
        for name, text in objects['ConfigMap/jackdaw']['data'].items():
            pod = name.removesuffix('.properties') if name.startswith('jackdaw-') else 'jackdaw-0'
            (self.folder / 'config' / name).write_text(self.localize(text, pod))

    def run_hook(self, hook):
        return run(*self.environment, *map(self.localize, container(hook)['command']))

    def jackdaw(self, *arguments):
        return run(*self.environment, 'jackdaw', *arguments)

    def install(self, values):
        objects = render(values)
        self.mount(objects)
        nodes = {path.stem: Broker(properties=path.read_text()) for path in self.folder.glob('config/jackdaw-*')}
        for pod, node in nodes.items():
            spec = container(objects['StatefulSet/' + pod.rpartition('-')[0]])
            node.arguments += [self.localize(argument, pod) for argument in spec['args']]
            node.environment = {entry['name']: entry['value'] for entry in spec['env'] if entry['name'].startswith('KAFKA_')}
            self.addCleanup(node.__exit__)
            node.launch()
        for node in nodes.values():
            node.said('Kafka Server started')
        probe = container(objects['StatefulSet/jackdaw'])['readinessProbe']['httpGet']['path']
        wait_for('readiness', lambda: all(self.http_status(self.ports[pod, 9644], probe) == 200 for pod in nodes))
        for hook in 'Job/jackdaw-provision', 'Job/jackdaw-provision', 'Pod/jackdaw-test':
            self.run_hook(objects[hook])
        self.assertRegex(self.jackdaw('topic', 'describe', 'orders'), 'compact,delete')

    def test_only_a_new_cluster_gets_an_undo_period(self):
        (self.folder / 'bucket').mkdir()
        values = {'brokers': {'count': 1}, 'controllers': {'count': 1}, 'topics': TOPICS,
                  'config': {'jackdaw.remote.storage.url': f'file://{self.folder}/bucket'},
                  'extraVolumes': [{'name': 'bucket', 'persistentVolumeClaim': {'claimName': 'bucket'}}],
                  'extraVolumeMounts': [{'name': 'bucket', 'mountPath': f'{self.folder}/bucket'}]}
        self.install(values)
        self.assertRegex(self.jackdaw('config', 'describe', 'broker', 'default'), 'undo.ms +86400000')
        self.jackdaw('config', 'unset', 'broker', 'default', 'jackdaw.remote.storage.undo.ms')
        self.run_hook(render(values)['Job/jackdaw-provision'])
        self.assertNotIn('undo.ms', self.jackdaw('config', 'describe', 'broker', 'default'))

    def test_values_of_release_0_5_0_keep_working(self):
        values = {'brokers': {'count': 1}, 'controllers': {'count': 1}, 'auth': EVERYTHING['auth'],
                  'topics': [*TOPICS, {'name': '__audit'}, {'name': 'orders', 'config': {'segment.ms': 7_654_321}}]}
        for user in 'admin', 'alice':
            (self.folder / 'auth' / user).write_text(f'{user}-secret')
        self.install(values)
        self.assertIn('7654321', self.jackdaw('config', 'describe', 'topic', 'orders'))
        self.jackdaw('topic', 'describe', '__audit')
        self.jackdaw('user', 'add', 'alice', '-m', 'SCRAM-SHA-256')
        acls = [{'operations': order, 'topic': 'orders', 'group': 'g'} for order in (['produce', 'consume'], ['consume', 'produce'])]
        objects = render(values | {'users': [{'name': 'alice', 'acls': acls}] * 2})
        self.mount(objects)
        self.run_hook(objects['Job/jackdaw-provision'])
        self.assertRegex(self.jackdaw('user', 'list'), 'alice +SCRAM-SHA-512')

    def test_hooks_reject_an_image_without_apply(self):
        objects = render({})
        self.mount(objects)
        (self.folder / 'jackdaw').write_text('#!/bin/sh\necho "Usage: jackdaw [OPTIONS] SUBCOMMAND"\n')
        (self.folder / 'jackdaw').chmod(0o755)
        self.environment.append(f'PATH={self.folder}:{os.environ["PATH"]}')
        for hook in 'Job/jackdaw-prepare', 'Job/jackdaw-provision':
            self.assertRaisesRegex(CommandFailed, 'exited with 1:\n(?s:.*)requires an image', self.run_hook, objects[hook])

    def test_single_node(self):
        self.install({'brokers': {'count': 1}, 'controllers': {'count': 1}, 'topics': TOPICS})
        self.assertRegex(self.jackdaw('config', 'describe', 'broker', 'default'), 'self.healing.enable +true')

    def test_imports_an_existing_volume(self):
        kafka = self.enterContext(migration.KafkaCluster('chart')).nodes[0]
        meta = (kafka.data / 'a/meta.properties').read_text()
        values = {'brokers': {'count': 1}, 'controllers': {'count': 1}, 'topics': TOPICS, 'importKafka': True,
                  'clusterId': re.search('cluster.id=(.*)', meta)[1], 'logDirectory': 'kafka-log{id}',
                  'config': {'log.retention.ms': -1, 'min.insync.replicas': 1}}
        objects = render(values)
        self.mount(objects)
        guard, = objects['StatefulSet/jackdaw']['spec']['template']['spec']['initContainers']
        self.assertEqual(guard['name'], 'require-data')
        command = [self.localize(word).replace('$(POD_NAME)', 'jackdaw-0') for word in guard['command']]
        self.assertRaisesRegex(CommandFailed, 'kafka-log0/meta.properties', run, *command)
        shutil.copytree(kafka.data / 'a', self.folder / 'jackdaw-0/data/kafka-log0')
        run(*command)
        self.install(values)
        self.assertEqual(self.jackdaw('consume', 'events', '--until', 'end').split(), ['a', 'b', 'c'])
        self.assertNotIn('self.healing', self.jackdaw('config', 'describe', 'broker', 'default'))
        self.run_hook(render(values | {'importKafka': False})['Job/jackdaw-prepare'])
        moved = render(values | {'logDirectory': ''})['Job/jackdaw-prepare']
        self.assertRaisesRegex(CommandFailed, 'exited with 1:\nUpgrade rejected', self.run_hook, moved)

    def test_scale_in_drains_the_broker(self):
        self.install({'brokers': {'count': 4}, 'topics': TOPICS})
        self.run_hook(render({})['Job/jackdaw-prepare'])
        self.assertRaises(CommandFailed, self.jackdaw, 'topic', 'create', 'wide', '--replicas', '4')
        self.run_hook(render({'brokers': {'count': 4}, 'topics': TOPICS})['Job/jackdaw-provision'])
        self.jackdaw('topic', 'create', 'wide', '--replicas', '4')

    def test_upgrade_keeps_manual_cordons(self):
        self.install({'brokers': {'count': 5}, 'topics': TOPICS})
        self.jackdaw('cluster', 'decommission', '4', '--drain-only')
        self.run_hook(render({})['Job/jackdaw-prepare'])
        self.run_hook(render({'brokers': {'count': 5}, 'topics': TOPICS})['Job/jackdaw-provision'])
        self.assertRegex(self.jackdaw('config', 'describe', 'broker', '4'), r'cordoned.log.dirs +\*')
        wait_for('the uncordon', lambda: not re.search('cordoned|helm', self.jackdaw('config', 'describe', 'broker', '3')))

    def test_other_upgrades_need_no_running_cluster(self):
        objects = render({})
        self.run_hook(objects['Job/jackdaw-prepare'])
        self.mount(objects)
        self.run_hook(render({'brokers': {'count': 5}})['Job/jackdaw-prepare'])
        for key in 'controllers', 'tls', 'auth':
            hook = render({key: EVERYTHING[key]})['Job/jackdaw-prepare']
            self.assertRaisesRegex(CommandFailed, 'exited with 1:\nUpgrade rejected', self.run_hook, hook)

    def http_status(self, port, path, credentials=b''):
        if (ca := self.folder / 'tls/ca.crt').exists():
            connection = http.client.HTTPSConnection('127.0.0.1', port, context=ssl.create_default_context(cafile=ca), timeout=30)
        else:
            connection = http.client.HTTPConnection('127.0.0.1', port, timeout=30)
        self.addCleanup(connection.close)
        connection.request('GET', path, headers={'Authorization': b'Basic ' + base64.b64encode(credentials)} if credentials else {})
        return connection.getresponse().status

    def test_every_port_requires_authentication(self):
        tls = self.folder / 'tls'
        run('openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', '/CN=jackdaw', '-keyout', tls / 'tls.key',
            '-out', tls / 'tls.crt', '-addext', 'subjectAltName=IP:127.0.0.1')
        shutil.copy(tls / 'tls.crt', tls / 'ca.crt')
        for user in 'admin', 'alice':
            (self.folder / 'auth' / user).write_text(f'{user}-secret')
        self.install(EVERYTHING)
        self.assertIn("it's $1", self.jackdaw('acl', 'list'))
        alice, anonymous = self.folder / 'alice', self.folder / 'anonymous'
        alice.write_text(self.client.read_text().replace('admin', 'alice'))
        anonymous.write_text(self.client.read_text().replace('SASL_SSL', 'SSL'))
        self.assertIn('orders', self.jackdaw('--config', alice, 'topic', 'list'))
        self.assertRaises(CommandFailed, self.jackdaw, '--config', alice, 'topic', 'delete', 'orders')
        for (pod, port), local in self.ports.items():
            with self.subTest(pod=pod, port=port):
                if path := {9644: '/metrics', 8081: '/subjects', 9680: '/api/v1/topics'}.get(port):
                    self.assertEqual(self.http_status(local, path), 401)
                    self.assertEqual(self.http_status(local, path, b'alice:alice-secret'), 200)
                elif pod.endswith('-0') and port in range(9091, 9095):
                    client, message = (alice, '(?i)authentication') if port in (9091, 9093) else (anonymous, 'SASL')
                    self.assertRaisesRegex(CommandFailed, message, self.jackdaw, '-b', f'127.0.0.1:{local}', '--config', client,
                                           '--timeout', '3s', 'topic', 'list')


if __name__ == '__main__':
    unittest.main()

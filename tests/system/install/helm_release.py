"""For tests/system/install/kubernetes: a release of the chart in its own namespace, and producers that run against it."""
import collections
import contextlib
import json
import pathlib
import re
import secrets
import shutil
import subprocess
import tempfile
import time

from support.broker import ROOT

CHART = ROOT / 'packaging/helm/jackdaw'
NODES = '--selector=app.kubernetes.io/component in (broker,controller)'


class CommandFailed(Exception):
    pass


def run(*command, text=''):
    done = subprocess.run(command, input=text, capture_output=True, text=True, timeout=900, check=False)
    if done.returncode:
        raise CommandFailed(f'{" ".join(map(str, command))} exited with {done.returncode}:\n{done.stdout}{done.stderr}')
    return done.stdout


def wait_for(description, condition):
    deadline = time.monotonic() + 180
    while not condition():
        assert time.monotonic() < deadline, f'timed out waiting for {description}'
        time.sleep(0.5)


@contextlib.contextmanager
def step(name):
    start = time.monotonic()
    yield
    print(f'{time.monotonic() - start:7.1f} s  {name}', flush=True)


class Release:
    def __init__(self, image, keep):
        self.image, self.keep = image, keep
        self.namespace = f'jackdaw-test-{secrets.token_hex(3)}'
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix='jackdaw-test-'))
        repository, tag = image.rsplit(':', 1)
        self.values = {'image': {'repository': repository, 'tag': tag}}

    def __enter__(self):
        self.kubectl('create', 'namespace', self.namespace)
        self.kubectl('label', 'namespace', self.namespace, 'pod-security.kubernetes.io/enforce=restricted')
        return self

    def __exit__(self, failure, *_):
        if failure:
            for command in ['get', 'pods'], ['logs', '--selector=app.kubernetes.io/name=jackdaw', '--prefix', '--tail=20']:
                subprocess.run(['kubectl', '-n', self.namespace, *command], check=False)
        if not self.keep:
            self.kubectl('delete', 'namespace', self.namespace)
            shutil.rmtree(self.folder)

    def kubectl(self, *arguments, text=''):
        return run('kubectl', '-n', self.namespace, *arguments, text=text)

    def helm(self, *arguments, text=''):
        return run('helm', '-n', self.namespace, *arguments, text=text)

    def jackdaw(self, *arguments):
        return self.kubectl('exec', 'jackdaw-1', '--', 'jackdaw', *arguments)

    def upgrade(self, options=('--wait',), chart=CHART, **values):
        self.helm('upgrade', '--install', 'jackdaw', chart, '--values=-', *options, text=json.dumps(self.values | values))

    def rejected_upgrade(self):
        """The output of the hook that rejects it."""
        try:
            self.upgrade()
        except CommandFailed:
            return self.kubectl('logs', 'job/jackdaw-prepare')
        raise AssertionError('the upgrade succeeded')

    def uninstall(self):
        self.helm('uninstall', 'jackdaw')
        wait_for('the pods to stop', lambda: not self.pods())

    def apply(self, kind, name, **fields):
        self.kubectl('apply', '-f', '-', text=json.dumps({'apiVersion': 'v1', 'kind': kind, 'metadata': {'name': name}, **fields}))

    def apply_secret(self, name, entries):
        self.apply('Secret', name, stringData=entries)

    def pods(self):
        """One entry per node, which changes when the node restarts."""
        fields = '{range .items[*]}{.metadata.uid}/{.status.containerStatuses[*].restartCount} {end}'
        return set(self.kubectl('get', 'pods', NODES, f'-o=jsonpath={fields}').split())

    def replicas(self, topic):
        """The in-sync replicas of each partition."""
        output = self.kubectl('exec', 'jackdaw-1', '--', 'kafka-topics', '--bootstrap-server=jackdaw:9092', '--describe', '--topic', topic)
        return [set(map(int, isr.split(','))) for isr in re.findall(r'Isr: ([\d,]+)', output)]

    def start_client_pod(self):
        """Returns the prefix that runs a command in the pod."""
        security = {'runAsNonRoot': True, 'allowPrivilegeEscalation': False, 'capabilities': {'drop': ['ALL']},
                    'seccompProfile': {'type': 'RuntimeDefault'}}
        container = {'name': 'client', 'image': self.image, 'imagePullPolicy': 'IfNotPresent', 'command': ['sleep', '3600'],
                     'securityContext': security}
        self.apply('Pod', 'client', spec={'containers': [container], 'terminationGracePeriodSeconds': 1})
        self.kubectl('wait', '--for=condition=Ready', 'pod/client', '--timeout=5m')
        return ['kubectl', '-n', self.namespace, 'exec', '-i', 'client', '--']


class Load:
    """Two acks=all producers. `load` is idempotent and must deliver every record exactly once. `probe` never retries,
    so that it reports every error."""
    TOPICS = {'load': 'enable.idempotence=true\nretries=2147483647\ndelivery.timeout.ms=600000\n',
              'probe': 'enable.idempotence=false\nretries=0\n'}

    def __init__(self, release, prefix, servers, settings=''):
        self.folder, self.prefix, self.servers, self.settings = release.folder, prefix, servers, settings
        self.producers = {}

    def shell(self, script):
        return [*self.prefix, 'bash', '-c', 'cd "${TMPDIR:-/tmp}" && ' + script]

    def __enter__(self):
        for topic, settings in self.TOPICS.items():
            run(*self.shell(f'cat > {topic}.properties'), text=self.settings + settings)
            command = self.shell(f'echo $$ > {topic}.pid && exec kafka-verifiable-producer --bootstrap-server {self.servers} '
                                 f'--command-config {topic}.properties --topic {topic} --acks -1 --repeating-keys 100 '
                                 '--throughput 100 --max-messages 360000')
            with open(self.folder / f'{topic}.json', 'w') as output:
                self.producers[topic] = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        self.await_progress()
        return self

    def __exit__(self, *_):
        for producer in self.producers.values():
            producer.kill()
            producer.wait()

    def events(self, topic, name):
        lines = (self.folder / f'{topic}.json').read_text().split('\n')[:-1]
        return [json.loads(line) for line in lines if f'"{name}"' in line]

    def await_progress(self):
        def has_written_all_partitions(topic):
            assert self.producers[topic].poll() is None, (self.folder / f'{topic}.json').read_text()[-1000:]
            return len({event['partition'] for event in self.events(topic, 'producer_send_success')[before[topic]:]}) == 10

        before = {topic: len(self.events(topic, 'producer_send_success')) for topic in self.producers}
        wait_for('writes to every partition', lambda: all(map(has_written_all_partitions, before)))

    def stop(self, topic):
        run(*self.shell(f'kill "$(< {topic}.pid)"'))
        self.producers.pop(topic).wait(120)

    def stop_probe(self):
        self.await_progress()
        self.stop('probe')

    def verify(self):
        self.await_progress()
        for topic in list(self.producers):
            self.stop(topic)
        for topic in self.TOPICS:
            acknowledged = {'{partition}/{offset}/{value}'.format(**event) for event in self.events(topic, 'producer_send_success')}
            errors = collections.Counter(re.sub(r'\d+', 'N', event['message']) for event in self.events(topic, 'producer_send_error'))
            stored = run(*self.shell(f'jackdaw -b {self.servers} --config {topic}.properties consume {topic} --until end '
                                     r'--format "%p/%o/%v\n"')).split()
            lost = sorted(acknowledged - set(stored))
            duplicated = len(stored) - len({record.split('/')[2] for record in stored})
            print(f'{topic}: {len(acknowledged)} acknowledged, {len(lost)} lost, {duplicated} duplicated, errors: {dict(errors)}')
            assert not lost and not duplicated, f'missing PARTITION/OFFSET/VALUE: {lost[:20]}'
            assert not any(topic == 'load' or 'NOT_ENOUGH_REPLICAS' in error for error in errors)

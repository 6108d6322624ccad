"""Renders the Helm chart."""
import json
import os
import pathlib
import re
import shutil
import tempfile

from support.broker import ROOT
from helm_release import CHART, run

HELM = shutil.which('helm', path=f'{ROOT}/build/tools/helm/bin:{os.environ["PATH"]}')
TOPICS = [{'name': 'orders', 'partitions': 2, 'config': {'retention.ms': 86_400_000, 'cleanup.policy': ['compact', 'delete']}}]
EVERYTHING = {
    'controllers': {'dedicated': True}, 'tls': {'existingSecret': 'tls'}, 'auth': {'existingSecret': 'passwords'},
    'external': {'type': 'NodePort'}, 'rack': {'names': ['a', 'b']}, 'topics': TOPICS, 'networkPolicy': {'enabled': True},
    'users': [{'name': 'alice', 'acls': [{'operations': ['consume'], 'topic': 'ord', 'group': "it's $1", 'prefix': True},
                                         {'operations': ['write'], 'transactionalId': '*', 'prefix': False}]}],
    'console': {'enabled': True, 'readOnly': True, 'hostNames': ['kafka.example.com']},
    'metrics': {'labels': {'a': 'b'}, 'serviceMonitor': {'enabled': True, 'user': 'alice'}, 'prometheusRule': {'enabled': True}}}


def template(values, *options, chart=CHART):
    return run(HELM, 'template', 'jackdaw', chart, '--namespace=default', '--values=-', *options, text=json.dumps(values))


def render(values):
    """The objects by KIND/NAME. Python has no YAML parser, so a one-line chart converts them to JSON."""
    with tempfile.TemporaryDirectory() as directory:
        chart = pathlib.Path(directory)
        (chart / 'templates').mkdir()
        (chart / 'Chart.yaml').write_text('{apiVersion: v2, name: json, version: 1.0.0}')
        (chart / 'templates/json').write_text('{{ range .Values.documents }}\n---\n{{ fromYaml . | toJson }}{{ end }}')
        output = run(HELM, 'template', chart, '--values=-', text=json.dumps({'documents': re.split('(?m)^---$', template(values))}))
    objects = [json.loads(line) for line in output.splitlines() if line.startswith('{"')]
    return {f'{o["kind"]}/{o["metadata"]["name"]}': o for o in objects}


def container(workload):
    return workload['spec'].get('template', workload)['spec']['containers'][0]

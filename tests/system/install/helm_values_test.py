#!/usr/bin/env python3
"""Values of the Helm chart for large numbers, platforms, CA rotation, drains and self-healing. Needs no Kubernetes."""
import json
import pathlib
import shutil
import tempfile
import unittest

from helm_release import CHART, CommandFailed
from helm_templates import EVERYTHING, HELM, container, render, template

NEW_CLUSTER = 'KAFKA_JACKDAW_SELF_HEALING_ENABLE_FOR_NEW_CLUSTER'


def variables(workload):
    return {entry['name']: entry.get('value') for entry in container(workload)['env']}


@unittest.skipUnless(HELM, 'helm is not installed (docs/development/testing.md)')
class Values(unittest.TestCase):
    def test_large_integers_are_exact_or_rejected(self):
        for values in (lambda n: {'config': {'a.b': n}}), (lambda n: {'topics': [{'name': 't', 'config': {'a.b': n}}]}):
            for number in 2**63 - 1, 2**53 - 1, str(2**53 + 1), 0.5:
                self.assertRegex(template(values(number)), f'a.b(=|: "){number}"')
            self.assertRaisesRegex(CommandFailed, 'a.b: Helm rounds', template, values(2**53 + 1))

    def test_brokers_avoid_each_others_hosts(self):
        def affinity(given):
            return render({'brokers': {'affinity': given}})['StatefulSet/jackdaw']['spec']['template']['spec']['affinity']

        rule, = affinity({})['podAntiAffinity']['preferredDuringSchedulingIgnoredDuringExecution']
        self.assertEqual(rule['podAffinityTerm']['topologyKey'], 'kubernetes.io/hostname')
        self.assertEqual(set(affinity({'nodeAffinity': {}})), {'nodeAffinity', 'podAntiAffinity'})
        self.assertEqual(affinity({'podAntiAffinity': {}}), {'podAntiAffinity': {}})

    def test_port_forwarding_listens_on_loopback(self):
        for kind, host in ('PortForward', 'localhost'), ('NodePort', ''):
            properties = render({'external': {'type': kind}})['ConfigMap/jackdaw']['data']['jackdaw-0.properties']
            self.assertRegex(properties, f'\nlisteners=.*EXTERNAL://{host}:9094')

    def test_accepts_any_cluster_id(self):
        for given, written in ('my-cluster', 'my-cluster'), ('MkU3OEVBNTcwNTJENDM2Qk==',) * 2, ('a "b": \\c', 'a "b": \\\\c'):
            properties = render({'clusterId': given})['ConfigMap/jackdaw']['data']['jackdaw-0.properties']
            self.assertIn(f'jackdaw.cluster.id={written}\n', properties)
        self.assertRaisesRegex(CommandFailed, 'clusterId', template, {'clusterId': 'a\nnode.id=1'})

    def test_openshift_assigns_the_ids_also_in_a_subchart(self):
        parent = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (parent / 'Chart.yaml').write_text('{apiVersion: v2, name: parent, version: 1.0.0}')
        shutil.copytree(CHART, parent / 'charts/jackdaw')
        self.assertIn('runAsUser', template({}, chart=parent))
        for values in {'jackdaw': {'openShift': True}}, {'global': {'openShift': True}}:
            output = template(values, chart=parent)
            self.assertNotRegex(output, 'runAsUser|runAsGroup|"fsGroup"')
            self.assertIn('runAsNonRoot', output)

    def test_trust_bundle_replaces_the_ca_of_the_secret_everywhere(self):
        objects = render(EVERYTHING | {'tls': {'existingSecret': 'tls', 'trustBundle': {'configMap': 'cas', 'key': 'all.pem'}}})
        self.assertNotIn('tls/ca.crt', json.dumps(objects))
        self.assertEqual(objects['ServiceMonitor/jackdaw']['spec']['endpoints'][0]['tlsConfig']['ca'],
                         {'configMap': {'name': 'cas', 'key': 'all.pem'}})
        for name in 'StatefulSet/jackdaw', 'StatefulSet/jackdaw-controller', 'Job/jackdaw-provision', 'Pod/jackdaw-test':
            self.assertRegex(json.dumps(objects[name]), '/etc/jackdaw/trust.*"key": "all.pem", "path": "ca.crt"')

    def test_jobs_have_labels(self):
        objects = render({'jobs': {'labels': {'team': 'a', 'app.kubernetes.io/component': 'broker'}}})
        jobs = [objects['Job/jackdaw-prepare'], objects['Job/jackdaw-provision']]
        for labelled in *jobs, *(job['spec']['template'] for job in jobs), objects['Pod/jackdaw-test']:
            labels = labelled['metadata']['labels']
            self.assertEqual((labels['team'], labels['app.kubernetes.io/component']), ('a', 'job'))

    def test_istio_ambient_port_is_opt_in(self):
        self.assertNotIn('15008', template({'networkPolicy': {'enabled': True}}))
        policy = render({'networkPolicy': {'enabled': True, 'istioAmbient': True}})['NetworkPolicy/jackdaw']
        self.assertIn({'ports': [{'port': 15008}]}, policy['spec']['ingress'])

    def test_shutdown_wait_fits_the_grace_period(self):
        for values, timeout in ({}, '300000'), ({'terminationGracePeriodSeconds': 60}, '30000'):
            self.assertEqual(variables(render(values)['StatefulSet/jackdaw'])['KAFKA_JACKDAW_SHUTDOWN_ISR_TIMEOUT_MS'], timeout)

    def test_upgrades_change_self_healing_only_on_request(self):
        objects = render(EVERYTHING)
        self.assertEqual(variables(objects['StatefulSet/jackdaw-controller'])[NEW_CLUSTER], 'true')
        self.assertNotIn('self.healing', json.dumps(objects))
        for value in 'true', 'false':
            output = template({'config': {'jackdaw.self.healing.enable': value == 'true'}})
            self.assertIn(f'jackdaw.self.healing.enable: "{value}"\n', output)
            self.assertNotIn(NEW_CLUSTER, output)


if __name__ == '__main__':
    unittest.main()

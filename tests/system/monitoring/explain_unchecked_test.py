#!/usr/bin/env python3
"""`cluster explain` never says healthy while something that it relies on is broken."""
import json
import pathlib
import signal
import subprocess
import tempfile
import unittest

from support.broker import free_port
from support.links import OneNode, ThreeNodes
from support.waiting import wait_for

AUTHORIZER = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'


def is_healthy(explain):
    """There are no findings and the text says so, unless the disk of the machine that runs the test is nearly full."""
    output = explain('-o', 'json').stdout
    if not output:
        return False
    problems = {row['problem'] for row in json.loads(output)}
    return problems == (set() if 'healthy' in explain().stderr else {'disk_nearly_full'})


def advertise_a_wrong_port(cluster):
    broker = cluster.brokers[3]
    broker.stop()
    broker.arguments += ['--override', f'advertised.listeners=PLAINTEXT://127.0.0.1:{free_port()}']
    broker.start()


def kill_a_standby_controller(cluster):
    active = cluster.controller()
    standby = next(node for node in cluster.controllers if node != active)
    cluster.controllers[standby].kill()


def pause_a_broker(cluster):
    cluster.brokers[3].process.send_signal(signal.SIGSTOP)


def kill_the_quorum(cluster):
    for controller in cluster.controllers.values():
        controller.kill()


FAULTS = [(advertise_a_wrong_port, 'not_checked'), (kill_a_standby_controller, 'voter_behind'), (pause_a_broker, 'not_checked'),
          (lambda cluster: cluster.brokers[3].kill(), 'broker_down'), (kill_the_quorum, 'no_active_controller')]


class Explain(unittest.TestCase):
    def assert_finds(self, site, problem, servers):
        def explain(*options):
            return site.run('--timeout', '1s', *options, 'cluster', 'explain', check=False, servers=servers)
        wait_for(lambda: f'"{problem}"' in explain('-o', 'json').stdout)
        self.assertNotIn('healthy', explain().stderr)

    def test_each_fault_is_a_finding(self):
        for fault, problem in FAULTS:
            with self.subTest(fault.__name__), ThreeNodes(['broker.session.timeout.ms=60000'], shape='apart') as cluster:
                wait_for(lambda cluster=cluster: is_healthy(lambda *options: cluster.run(*options, 'cluster', 'explain')))
                fault(cluster)
                self.assert_finds(cluster, problem, f'127.0.0.1:{cluster.ports[1]}')

    def test_a_certificate_for_another_host_is_a_finding(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        for host in '127.0.0.1', '127.0.0.2':
            subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-subj',
                            f'/CN={host}', '-days', '365', '-addext', f'subjectAltName=IP:{host}', '-keyout', f'{host}.key',
                            '-out', f'{host}.crt'], cwd=folder, check=True, capture_output=True)
            (folder / f'{host}.pem').write_text(''.join(path.read_text() for path in folder.glob(f'{host}.*')))
        (folder / 'trusted').write_text(''.join(path.read_text() for path in folder.glob('*.crt')))
        (folder / 'client').write_text(f'security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location={folder}/trusted\n')
        cluster = ThreeNodes(['listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:PLAINTEXT', 'ssl.endpoint.identification.algorithm=',
                              f'ssl.keystore.location={folder}/127.0.0.1.pem', f'ssl.truststore.location={folder}/trusted'])
        self.addCleanup(cluster.__exit__)
        for node in cluster.brokers:
            cluster.launch(node)

        def explain(*options):
            return cluster.run('--config', folder / 'client', '--timeout', '1s', *options, 'cluster', 'explain', check=False)
        wait_for(lambda: is_healthy(explain))
        cluster.brokers[3].stop()
        cluster.brokers[3].arguments += ['--override', f'ssl.keystore.location={folder}/127.0.0.2.pem']
        cluster.launch(3)
        wait_for(lambda: 'certificate' in explain().stdout)
        self.assertNotIn('healthy', explain().stderr)

    def test_a_denied_check_is_a_finding(self):
        with OneNode([AUTHORIZER, 'allow.everyone.if.no.acl.found=true']) as site:
            self.assertTrue(is_healthy(lambda *options: site.run(*options, 'cluster', 'explain')))
            site.run('acl', 'add', 'ANONYMOUS', 'describe', '--cluster')   # which ends its permission to describe configs
            self.assert_finds(site, 'not_checked', None)


if __name__ == '__main__':
    unittest.main()

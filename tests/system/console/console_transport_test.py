#!/usr/bin/env python3
"""The console's requests to other brokers, with dedicated controllers and during failures."""
import signal
import unittest
from concurrent.futures import ThreadPoolExecutor

from support.broker import free_port
from support.console import Api
from console_examples import create_topic_on
from support.three_nodes import APART, Jackdaws
from support.waiting import wait_until


class DedicatedControllers(unittest.TestCase):
    def test_console_survives_the_loss_of_the_quorum_and_of_brokers(self):
        cluster, api = Jackdaws(shape=APART), Api(free_port())
        cluster.brokers[1].arguments += ['--override', f'jackdaw.console.listeners=http://127.0.0.1:{api.port}']
        self.enterContext(cluster)
        wait_until(lambda: api.request('GET', '/overview').body.get('brokers_up') == 3)
        values = {node: ','.join(map(str, range(node, 100_000))) for node in cluster.brokers}
        for node, value in values.items():
            create_topic_on(api, f'on-{node}', node)
            api.post(f'/topics/on-{node}/records', {'value': value})
        with cluster.client(1) as client:
            client.commit_offset('billing', 'on-3', 0, 0)
        api.post('/subjects/on-3-value/versions', {'schema': '"string"'})
        self.assertEqual([row['group'] for row in api.get('/groups')['items']], ['billing'])
        self.assertEqual(len(api.get('/disks')['items']), 3)

        for controller in cluster.controllers.values():
            controller.process.send_signal(signal.SIGSTOP)
        unanswered = self.enterContext(ThreadPoolExecutor()).submit(api.post, '/topics', {'topic': 'lost'}, status=504)
        cluster.brokers[3].process.send_signal(signal.SIGSTOP)   # no controller can fence it
        self.assertIn({'node': 3, 'reason': 'the request to broker 3 timed out'}, api.get('/disks')['omitted'])

        for process in (cluster.brokers[3], *cluster.controllers.values()):
            process.kill()
        self.assertEqual(unanswered.result()['error'], 'OUTCOME_UNKNOWN')
        for node in (1, 2):
            self.assertEqual(api.get(f'/topics/on-{node}/records/0/0/download').decode(), values[node])
        self.assertEqual(api.get('/subjects/on-3-value/versions/1')['version'], 1)
        self.assertNotEqual(api.get('/overview')['status'], 'healthy')
        self.assertEqual(api.get('/topics', internal=True)['total'], 3)
        self.assertEqual(api.get('/brokers')['total'], 3)
        wait_until(lambda: api.request('POST', '/topics', {'topic': 'new'}).status == 503, 'changes to be rejected unsent')


if __name__ == '__main__':
    unittest.main(warnings='ignore')

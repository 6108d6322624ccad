"""Controllers that log in with each other by a password: three nodes become a cluster, and again when one of them comes back."""
import sys
import time

from support.three_nodes import Jackdaws

SETTINGS = (
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    'sasl.mechanism.controller.protocol=PLAIN',
    'listener.name.controller.sasl.enabled.mechanisms=PLAIN',
    'listener.name.controller.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required '
    'username="node" password="node-secret" user_node="node-secret";',
    'connections.max.reauth.ms=1000',
)


def requests_are_passed_on_while_logins_end(cluster):
    clients = [cluster.client(node) for node in (1, 2, 3)]
    end, number = time.monotonic() + 3, 0
    while time.monotonic() < end:
        number += 1
        clients[number % 3].create_topic(f'passed-on-{number}', 1)
        time.sleep(0.02)
    for client in clients:
        client.socket.close()


def main():
    with Jackdaws(SETTINGS) as cluster:
        cluster.create_topic('t', 2)
        requests_are_passed_on_while_logins_end(cluster)
        cluster.kill(1)
        cluster.launch(1)
        cluster.wait_for('t')


if __name__ == '__main__':
    sys.exit(main())

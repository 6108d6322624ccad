#!/usr/bin/env python3
"""What a node tells systemd (Type=notify), heard by a socket of the test's own."""
import os
import socket
import unittest

from support.broker import Broker, free_port


class ServiceManager(unittest.TestCase):
    def node(self, *overrides: str, is_abstract: bool = False, port: int | None = None) -> tuple[Broker, socket.socket]:
        broker = Broker(overrides, port=port)
        self.addCleanup(broker.__exit__)
        name = f'@jackdaw-test-{os.getpid()}' if is_abstract else str(broker.folder / 'notify')
        manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        manager.bind('\0' + name[1:] if is_abstract else name)
        manager.settimeout(30)
        broker.environment = {'NOTIFY_SOCKET': name}
        return broker, manager

    def voters(self) -> list[tuple[Broker, socket.socket]]:
        """Two nodes that need each other."""
        ports = {node: (free_port(), free_port()) for node in (1, 2)}
        voters = ','.join(f'{node}@127.0.0.1:{controller}' for node, (_, controller) in ports.items())
        return [self.node(f'node.id={node}', 'process.roles=broker,controller', 'controller.listener.names=CONTROLLER',
                          f'listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller}',
                          f'controller.quorum.voters={voters}', 'jackdaw.cluster.id=4L6g3nShT-eMCtK--X86sw', port=port)
                for node, (port, controller) in ports.items()]

    def expect(self, manager: socket.socket, first_line: str) -> None:
        self.assertRegex(manager.recv(4096).decode().split('\n')[0], f'^{first_line}$')

    def expect_silence(self, manager: socket.socket, seconds: float) -> None:
        manager.settimeout(seconds)
        self.assertRaises(TimeoutError, manager.recv, 4096)
        manager.settimeout(30)

    def test_clients_are_served_at_ready_and_a_stop_is_announced(self) -> None:
        for is_abstract in (False, True):
            with self.subTest(is_abstract=is_abstract):
                broker, manager = self.node(is_abstract=is_abstract)
                broker.launch()
                self.expect(manager, 'STATUS=Starting.*')
                self.expect(manager, 'READY=1')
                with broker.client() as client:
                    self.assertTrue(client.metadata()[0])
                self.expect_silence(manager, 0.05)
                self.assertEqual(broker.stop(), 0)
                self.expect(manager, 'STOPPING=1')

    def test_a_node_is_ready_only_with_its_quorum(self) -> None:
        (first, manager), (second, _) = self.voters()
        first.launch()
        self.expect(manager, 'STATUS=Starting.*')
        self.expect_silence(manager, 0.5)
        second.launch()
        self.expect(manager, 'READY=1')

    def test_a_node_that_is_stopped_while_it_waits_was_never_ready(self) -> None:
        broker, manager = self.voters()[0]
        broker.launch()
        self.expect(manager, 'STATUS=Starting.*')
        self.assertEqual(broker.stop(), 0)
        self.expect_silence(manager, 0.01)

    def test_a_node_that_fails_to_start_was_never_ready(self) -> None:
        with Broker() as other:
            broker, manager = self.node(port=other.port)
            self.assertEqual(broker.refusal()[0], 1)
        self.expect(manager, 'STATUS=Starting.*')
        self.expect_silence(manager, 0.01)

    def test_a_socket_that_is_not_there_is_named_and_the_node_serves(self) -> None:
        for name, reason in (('gone', 'No such file'), ('x' * 200, 'too long')):
            broker = Broker()
            broker.environment = {'NOTIFY_SOCKET': str(broker.folder / name)}
            with self.subTest(reason), broker:
                broker.said(rf'NOTIFY_SOCKET=.*{name}\): .*{reason}')
                self.assertEqual(broker.stop(), 0)


if __name__ == '__main__':
    unittest.main()

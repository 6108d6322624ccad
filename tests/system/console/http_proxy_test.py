#!/usr/bin/env python3
"""Outgoing HTTPS with HTTPS_PROXY, shown with single sign-on. check_remote_test.py covers the object store."""
import http.server
import socketserver
import threading
import types
import unittest

from support.broker import Broker, free_port
from oidc_provider import Provider
from sso_browser import Browser, settings


class Tunnel(http.server.BaseHTTPRequestHandler):
    """Leads to the provider, whatever address the client specifies."""

    def do_CONNECT(self):
        self.server.targets.append(self.path)
        self.send_response(200)
        self.end_headers()
        provider = self.server.provider.server
        with provider.socket.context.wrap_socket(self.connection.dup(), server_side=True) as inner:
            self.respond(inner)

    def respond(self, connection):
        self.server.provider.server.finish_request(connection, self.client_address)

    def log_message(self, *_):
        pass


class RecordingTunnel(Tunnel):
    def respond(self, connection):
        self.server.targets += [line for line in connection.recv(65536).decode().splitlines() if line.startswith('Host')]


class Firewall(socketserver.BaseRequestHandler):
    def handle(self):
        self.server.targets.append(self.client_address)


class Proxy(unittest.TestCase):
    def setUp(self):
        self.provider = self.enterContext(Provider(tls=True))
        self.proxy, self.firewall = self.serve(Tunnel), self.serve(Firewall)

    def serve(self, handler):
        server = self.enterContext(socketserver.ThreadingTCPServer(('127.0.0.1', 0), handler))
        server.provider, server.targets, server.address = self.provider, [], f'127.0.0.1:{server.server_address[1]}'
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.shutdown)
        return server

    def browser(self, proxy, no_proxy=''):
        port = free_port()
        more = [f'jackdaw.console.listeners=http://127.0.0.1:{port}', f'jackdaw.console.oidc.ca.file={self.provider.ca_file}']
        environment = {'https_proxy': '', 'HTTPS_PROXY': proxy, 'no_proxy': '', 'NO_PROXY': no_proxy}
        self.broker = self.enterContext(Broker(settings(self.provider.issuer, *more), environment=environment))
        return Browser(types.SimpleNamespace(console_ports={1: port}), self.provider)

    def test_every_request_uses_the_proxy(self):
        self.assertEqual(self.browser(self.proxy.address).sign_in(), '#/topics')
        self.assertGreaterEqual(len(self.proxy.targets), 3)   # discovery, token and keys

    def test_a_host_in_no_proxy_is_contacted_directly(self):
        self.assertEqual(self.browser(self.firewall.address, no_proxy='localhost,127.0.0.1').sign_in(), '#/topics')
        self.assertEqual(self.firewall.targets, [])

    def test_the_host_header_has_a_default_port_only_if_the_url_has_it(self):
        for host in 'localhost', 'localhost:443':
            self.provider.issuer, proxy = f'https://{host}', self.serve(RecordingTunnel)
            self.browser(proxy.address).start()
            self.assertEqual(proxy.targets[:2], ['localhost:443', f'Host: {host}'])

    def test_an_unusable_proxy_is_reported_and_not_bypassed(self):
        for proxy, message in ((self.firewall.address, f'proxy {self.firewall.address} did not connect.*NO_PROXY'),
                               ('socks5://' + self.proxy.address, 'Invalid value for HTTPS_PROXY')):
            self.assertNotEqual(self.browser(proxy).start().status, 200)
            self.broker.said(message)


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""A cluster link copies schemas with their IDs, and leaves local schemas alone."""
import base64
import http.client
import http.server
import json
import threading
import unittest

from link_registry import Registry, avro
from support.links import AUTHORIZER, LINK, LinkTest, ThreeNodes, numbers

USER_INFO = 'reader:pw-83c1e07b'


class ScriptedRegistry(http.server.ThreadingHTTPServer):
    """Lists `schemas` without Jackdaw's extensions. While `override` is set, it is the response to every request."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            body = {'/subjects': [s['subject'] for s in self.server.schemas], '/schemas': self.server.schemas}.get(self.path.split('?')[0])
            status, body = (404, {'error_code': 40401}) if body is None else (200, body)
            if self.headers['Authorization'] != 'Basic ' + base64.b64encode(USER_INFO.encode()).decode():
                status, body = 401, {'error_code': 401}
            if self.server.override == 'stall':
                self.server.is_stalled.set()
                self.rfile.read()   # until the broker disconnects
                return
            self.wfile.write(self.server.override or f'HTTP/1.0 {status} X\r\n\r\n{json.dumps(body)}'.encode())

    def __init__(self, *schemas):
        super().__init__(('127.0.0.1', 0), self.Handler)
        self.schemas, self.override, self.is_stalled = list(schemas), None, threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def url(self, user_info=USER_INFO):
        return f'http://{user_info}@127.0.0.1:{self.server_port}'

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class Schemas(LinkTest):
    def setUp(self):
        self.remote, self.local = Registry(), Registry()
        self.source = self.start(self.remote.setting)

    def link(self, target=None, url=None):
        self.target = target or self.start(self.local.setting)
        self.target.link_to(self.source, '--schema-registry', url or self.remote.url)

    def sync_error(self):
        return self.target.link_status()['links'][0]['sync_error']

    def wait_for_error(self, text):
        self.wait_for(self.target, lambda: text in self.sync_error())

    def assert_copied(self):
        for query in '&deleted=true', '':
            self.wait_for(self.target, lambda query=query: self.local.versions(query), self.remote.versions(query))
        self.wait_for(self.target, self.sync_error, '')

    def test_schemas_references_deletions_and_compatibility_levels_follow(self):
        self.remote.register('part', avro('Part'))
        self.remote.register('order', avro('Order', 'Part'), references=[{'name': 'Part', 'subject': 'part', 'version': 1}])
        self.remote.register(':.sales:lead', '{"type":"object"}', schemaType='JSON')
        self.remote.register('old', 'syntax = "proto3"; message M { int32 a = 1; }', schemaType='PROTOBUF')
        self.remote.request('/subjects/old', 'DELETE')
        self.link()
        self.assert_copied()
        self.assertEqual((len(self.local.versions()), len(self.local.versions('&deleted=true'))), (3, 4))

        self.local.request('/mode', 'PUT', {'mode': 'READONLY'})
        self.target.restart()
        self.remote.request('/config/part', 'PUT', {'compatibility': 'NONE'})
        self.remote.register('part', avro('Part', 'string'))
        self.remote.request('/subjects/order/versions/1', 'DELETE')
        self.assert_copied()
        self.wait_for(self.target, lambda: self.local.request('/config/part').get('compatibilityLevel'), 'NONE')

    def test_dry_run_reports_schemas_without_a_registry_url(self):
        self.remote.register('part', avro('Part'))
        self.assertIn('--schema-registry', self.start().link_to(self.source, '--dry-run').stdout)

    def test_local_schemas_are_not_overwritten(self):
        target = self.start(self.local.setting)
        self.local.register('shared', avro('Local'))
        self.local.register('mine', avro('Mine'))
        before = self.local.versions()
        self.remote.register('shared', avro('Remote'))
        self.remote.register('same-id', avro('SameId'))
        self.remote.register('shared', avro('Remote', doc='second'))
        self.remote.register('referrer', avro('Referrer', 'Remote'), references=[{'name': 'Remote', 'subject': 'shared', 'version': 1}])
        self.remote.register('free', avro('Free'))
        self.remote.request('/config/shared', 'PUT', {'compatibility': 'NONE'})
        self.link(target)
        self.wait_for_error('4 schema versions not copied')
        self.wait_for(target, lambda: [entry['name'] for entry in target.json('link', 'describe', LINK)['completeness']['omissions']
                                       if entry['kind'] == 'schema'], ['referrer', 'same-id', 'shared'])
        self.assertEqual(self.local.versions(), {**before, ('free', 1): self.remote.versions()['free', 1]})
        self.assertNotIn('compatibilityLevel', self.local.request('/config/shared'))

        for path in '/subjects/shared', '/subjects/shared?permanent=true', '/subjects/mine', '/subjects/mine?permanent=true':
            self.local.request(path, 'DELETE')
        self.assert_copied()

    def test_local_registrations_leave_the_ids_of_the_source_free(self):
        settings = AUTHORIZER, 'allow.everyone.if.no.acl.found=true', 'jackdaw.http.allow.anonymous=true', self.local.setting
        self.link(self.enterContext(ThreeNodes(settings, shape='apart')))
        local_ids = [self.local.register('early', avro('Early'))]
        self.remote.register('first', avro('First'))
        self.wait_for(self.target, lambda: ('first', 1) in self.local.versions())
        local_ids.append(self.local.register('late', avro('Late')))
        self.remote.register('second', avro('Second'))
        self.wait_for(self.target, lambda: self.remote.versions().items() <= self.local.versions().items())
        self.assertGreater(min(local_ids), 1_000_000)

    def test_create_checks_the_registry_and_never_shows_its_password(self):
        registry, target = self.enterContext(ScriptedRegistry()), self.start()
        for url, text in (registry.url('reader:pw-wrong'), 'authentication failed'), (self.local.url, 'cannot reach the schema registry'):
            done = target.link_to(self.source, '--schema-registry', url, check=False)
            self.assertEqual(done.returncode, 1)
            self.assertIn(text, done.stderr)
            self.assertNotIn('pw-wrong', done.stdout + done.stderr + target.server_log())
        self.assertEqual(target.json('link', 'list'), [])

    def test_bad_registry_stops_neither_the_mirrors_nor_a_shutdown(self):
        registry = self.enterContext(ScriptedRegistry({'subject': 'orders-value', 'version': 3, 'id': 100_001, 'schema': '"int"'}))
        self.link(url=registry.url())
        self.wait_for(self.target, self.local.versions, {('orders-value', 3): (100_001, '"int"', None)})
        registry.schemas.append({'subject': 'broken', 'version': 1, 'id': 100_002, 'schema': '{'})
        self.wait_for_error('subject broken, version 1')
        for response, text in ((b'HTTP/1.0 200 OK\r\n\r\n<html>', 'does not appear to be a schema registry'),
                               (b'HTTP/1.0 200 OK\r\nContent-Length: 9000000000\r\n\r\n[', 'cannot reach the schema registry')):
            registry.override = response
            self.wait_for_error(text)
        self.source.create('orders')
        self.source.write('orders', numbers(10))
        self.assert_mirrored(self.source, self.target, 'orders')
        registry.override = 'stall'
        self.assertTrue(registry.is_stalled.wait(30))
        self.assertEqual(self.target.broker.stop(timeout_s=8), 0)
        self.assertNotIn(USER_INFO.split(':')[1], self.target.server_log())


if __name__ == '__main__':
    unittest.main()

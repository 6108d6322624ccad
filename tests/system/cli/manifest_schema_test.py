#!/usr/bin/env python3
"""config/manifest.schema.json has the same keys as the parser of `jackdaw apply`, which lists them in its errors."""
import json
import re
import subprocess
import unittest

from support.broker import BIN, ROOT, free_port

SCHEMA = json.loads((ROOT / 'config/manifest.schema.json').read_text())
REQUIRED = {'user': 'a', 'subject': 'a', 'file': str(ROOT / 'examples/manifest/order.schema.json')}


def objects_in(schema, wrap=lambda value: value):
    """Each object with fixed keys, and a function that puts a value at its place in a manifest."""
    if 'items' in schema:
        yield from objects_in(schema['items'], lambda value: wrap([value]))
    properties = schema.get('properties', {})
    if properties:
        yield schema, wrap
    siblings = {key: value for key, value in REQUIRED.items() if key in properties}
    for name, inner in properties.items():
        yield from objects_in(inner, lambda value, name=name: wrap({**siblings, name: value}))


def accepted_keys(manifest):
    done = subprocess.run([BIN / 'jackdaw', '-b', f'127.0.0.1:{free_port()}', 'apply', '-'], input=json.dumps(manifest),
                          capture_output=True, text=True, timeout=60, check=False)
    return set(re.search('expected one of (.*)', done.stderr)[1].split(', '))


class ManifestSchema(unittest.TestCase):
    def test_has_the_keys_of_the_parser(self):
        for schema, wrap in objects_in(SCHEMA):
            with self.subTest(wrap({})):
                accepted = accepted_keys(wrap({'unknown': 1}))
                if 'producer_byte_rate' in accepted:
                    accepted |= accepted_keys({'quotas': [{'ip': '127.0.0.1', 'limits': {'unknown': 1}}]})
                self.assertEqual(set(schema['properties']), accepted)


if __name__ == '__main__':
    unittest.main()

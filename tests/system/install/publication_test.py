#!/usr/bin/env python3
"""What must be right before a release reaches PyPI and npm. `packaging/smoke-test registries` tests with real registries."""
import configparser
import email
import hashlib
import json
import os
import pathlib
import re
import shutil
import subprocess
import tarfile
import tempfile
import unittest
import zipfile

ROOT = pathlib.Path(__file__).resolve().parents[3]
URL = 'https://example.org/owner/name'
# `npm view NAME@VERSION` prints the file of that name, and `npm publish` only logs its argument.
FAKE_NPM = '#!/bin/sh\nif [ "$1" = view ]; then cat "$3"; else echo "uploaded ${2##*/}"; fi\n'


class Packages(unittest.TestCase):
    def setUp(self):
        self.work = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def script(self, name, *arguments, url=URL, status=0):
        environment = os.environ | {'JACKDAW_REPOSITORY_URL': url, 'PATH': f'{self.work}:{os.environ["PATH"]}'}
        result = subprocess.run([ROOT / 'packaging' / name, *arguments], cwd=self.work, env=environment, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(result.returncode, status, result.stdout)
        return result.stdout

    def manifest(self, *cpu, url=URL, version='1.2.3'):
        self.script('npm/describe.py', self.work, version, *cpu, url=url)
        return json.loads((self.work / 'package.json').read_text())

    def npm_package(self, *cpu, **options):
        path = self.work / f'{self.manifest(*cpu, **options)["name"]}.tgz'
        with tarfile.open(path, 'w:gz') as archive:
            archive.add(self.work / 'package.json', 'package/package.json')
        return path

    def publish(self, *files, status=0):
        if not shutil.which('npm'):
            self.skipTest('Node.js is not installed')
        npm = self.work / 'npm'
        npm.write_text(FAKE_NPM)
        npm.chmod(0o755)
        return self.script('publish-npm', *files, status=status)

    def test_npm_package_depends_on_each_platform_package(self):
        main = self.manifest()
        self.assertFalse({'os', 'cpu'} & main.keys())
        platforms = {cpu: self.manifest(cpu) for cpu in ('x64', 'arm64')}
        self.assertEqual(main['optionalDependencies'], {package['name']: '1.2.3' for package in platforms.values()})
        for cpu, package in platforms.items():
            self.assertEqual((package['os'], package['cpu']), (['linux'], [cpu]))

    def test_npm_pages_have_a_description_and_the_repository(self):
        for cpu in [], ['x64']:
            self.assertEqual(self.manifest(*cpu)['repository']['url'], f'git+{URL}.git')
            self.assertRegex((self.work / 'README.md').read_text(), f'(?s)Kafka-compatible.*{URL}')

    def test_wheel_has_a_description_urls_and_a_command_for_uvx(self):
        for url in URL, '':
            with zipfile.ZipFile(self.script('python/wheel_writer.py', self.work, '1.2.3', url=url).strip()) as wheel:
                metadata = email.message_from_bytes(wheel.read('jackdaw_kafka-1.2.3.dist-info/METADATA'))
                entry_points = configparser.ConfigParser()
                entry_points.read_string(wheel.read('jackdaw_kafka-1.2.3.dist-info/entry_points.txt').decode())
            self.assertIn('jackdaw_cluster', metadata.get_payload())
            self.assertEqual(metadata['Description-Content-Type'], 'text/markdown')
            self.assertEqual(metadata['Project-URL'], f'Homepage, {url}' if url else None)
            self.assertEqual(entry_points['console_scripts'][metadata['Name']], entry_points['console_scripts']['jackdaw'])

    def test_publication_skips_only_an_identical_package(self):
        platform, other, main = self.npm_package('x64'), self.npm_package('arm64'), self.npm_package()
        published = self.work / 'jackdaw-kafka-linux-x64@1.2.3'
        published.write_text(hashlib.sha1(platform.read_bytes()).hexdigest())
        self.assertEqual(self.publish(platform, other, main),
                         f'Already published: {published.name}\nuploaded {other.name}\nuploaded {main.name}\n')
        published.write_text('0' * 40)
        self.assertRegex(self.publish(platform, other, main, status=1), r'\ACannot publish.*different contents.*\n\Z')

    def test_publication_rejects_a_local_build_before_any_upload(self):
        output = self.publish(self.npm_package('x64'), self.npm_package(url=''), status=1)
        self.assertRegex(output, r'\ACannot publish.*JACKDAW_REPOSITORY_URL')

    def test_publication_rejects_an_untagged_build_and_a_missing_platform(self):
        self.assertRegex(self.publish(self.npm_package('x64'), self.npm_package(), status=1), r'\ACannot .*linux-arm64@1.2.3 before it')
        self.assertRegex(self.publish(self.npm_package('x64', version='1.2.3+g0'), status=1), r'\ACannot publish.*not built from a tag')

    def test_library_sources_of_an_image(self):
        (self.work / 'records').write_text('Package: bash\nSource: bash (5.2-2)\nVersion: 5.2-2+b8\n'
                                           'Package: coreutils\nVersion: 9.1-1\n'
                                           'Package: libc6\nSource: glibc\nVersion: 2.36-9\n')
        self.assertEqual(self.script('library-sources', '--list', 'records').split(), ['bash=5.2-2', 'coreutils=9.1-1', 'glibc=2.36-9'])
        self.assertIn('No bundled packages', self.script('library-sources', '--list', 'records', os.devnull, status=1))


class Workflows(unittest.TestCase):
    FILES = {path.name: path.read_text() for path in (ROOT / '.github').rglob('*.yml')}

    def test_no_action_needs_node_20(self):
        minimum = {'checkout': 5, 'cache': 5, 'upload-artifact': 6, 'download-artifact': 7, 'setup-node': 5, 'setup-helm': 5,
                   'setup-micromamba': 3, 'upload-pages-artifact': 5, 'deploy-pages': 5}
        for action, version in re.findall(r'uses: [\w-]+/([\w-]+)\S*@v(\d+)', ''.join(self.FILES.values())):
            self.assertGreaterEqual(int(version), minimum.get(action, 0), action)

    def test_the_cache_is_saved_after_a_failure(self):
        for name in 'ci.yml', 'full.yml':
            saves = re.findall(r'if: always\(\).*\n.*actions/cache\n.*\n.*step: save', self.FILES[name])
            self.assertEqual(len(saves), self.FILES[name].count('uses: ./.github/actions/cache') / 2, name)

    def test_publishing_needs_no_stored_token(self):
        self.assertNotIn('secrets.', self.FILES['publish.yml'])


if __name__ == '__main__':
    unittest.main()

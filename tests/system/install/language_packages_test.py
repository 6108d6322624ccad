#!/usr/bin/env python3
"""Builds the wheel and the npm packages, installs them from their files, and runs the examples and the tests in language_packages/.

Needs npm, and downloads pytest and the examples' Kafka clients into a temporary directory.
"""
import http.server
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import threading
import unittest
import zipfile

from support.broker import BIN, ROOT

# Without JACKDAW_BIN, the wrappers use the programs in the packages. publication_test.py covers JACKDAW_REPOSITORY_URL.
ENVIRONMENT = {name: value for name, value in os.environ.items() if name not in ('JACKDAW_BIN', 'JACKDAW_REPOSITORY_URL', 'PYTHONPATH')}
ENVIRONMENT |= {'JACKDAW_COMPRESSION_LEVEL': '1', 'PIP_DISABLE_PIP_VERSION_CHECK': '1', 'npm_config_audit': 'false',
                'npm_config_update_notifier': 'false'}
IMAGE_ADVICE = r'(?s)docker run .* dev --nodes 3'


class Registry(http.server.BaseHTTPRequestHandler):
    """Records the package names that npm requests."""
    requests = []

    def do_GET(self):
        self.requests.append(self.path)
        self.send_error(404)


class LanguagePackages(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        if BIN.parent.name in ('asan', 'tsan') or not (BIN.parent / 'cmake_install.cmake').exists():
            raise unittest.SkipTest('JACKDAW_BIN is not in a build tree without sanitizers')
        if subprocess.run([ROOT / 'packaging/package', '--check']).returncode != 0:
            raise unittest.SkipTest('this system cannot make packages')
        cls.work = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix='jackdaw test ')))
        cls.packages, cls.project = cls.work / 'packages', cls.work / 'project'
        cls.python = cls.project / 'venv/bin/python'
        shutil.copytree(ROOT / 'tests/system/install/language_packages', cls.project)
        for example in ('python', 'kafkajs'):
            shutil.copytree(ROOT / 'examples' / example, cls.project, dirs_exist_ok=True,
                            ignore=shutil.ignore_patterns('.*', 'node_modules', 'package-lock.json'))
        cls.command(ROOT / 'packaging/package', BIN.parent, cls.packages, 'wheel', 'npm')
        [cls.wheel] = cls.packages.glob('*linux*.whl')
        cls.command(sys.executable, '-m', 'venv', 'venv')
        cls.command(cls.python, '-m', 'pip', 'install', '--no-compile', '-r', 'requirements.txt')
        cls.command(cls.python, '-m', 'pip', 'install', '--no-index', cls.wheel)
        cls.command('npm', 'install', '--ignore-scripts')
        with http.server.HTTPServer(('127.0.0.1', 0), Registry) as registry:
            threading.Thread(target=registry.serve_forever, daemon=True).start()
            cls.command('npm', 'install', '--save-dev', '--cache', cls.work / 'cache', '--registry',
                        f'http://127.0.0.1:{registry.server_port}', *cls.packages.glob('*.tgz'))
            registry.shutdown()

    @classmethod
    def command(cls, *words, status=0, cwd=None):
        result = subprocess.run(words, cwd=cwd or cls.project, env=ENVIRONMENT, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, text=True)
        assert result.returncode == status, f'{words} exited with status {result.returncode}:\n{result.stdout}'
        return result.stdout

    def test_python_example_and_wrapper(self):
        self.command(self.python, '-m', 'pytest', '--strict-markers', '-W', 'error', 'test_orders.py', 'test_cluster.py')

    def test_kafkajs_example_and_wrapper(self):
        self.assertRegex(self.command('npm', 'test'), r'\bpass [1-9]')

    def test_a_killed_npm_command_stops_its_cluster(self):
        command = [self.project / 'node_modules/.bin/jackdaw', '-o', 'json', 'dev', '--port', '0']
        with subprocess.Popen(command, env=ENVIRONMENT, stdout=subprocess.PIPE) as wrapper:
            directory = pathlib.Path(json.loads(wrapper.stdout.readline())['dir'])
            wrapper.kill()
            wrapper.communicate(timeout=60)   # the supervisor keeps the pipe open until it exits
        self.assertFalse(directory.exists())

    def test_npm_requests_no_unregistered_name(self):
        self.assertEqual(Registry.requests, [])

    def test_the_packages_contain_the_license_notices(self):
        notices = 'share/doc/jackdaw/copyright'
        [platform_package] = self.project.glob('node_modules/jackdaw-kafka-linux-*')
        with zipfile.ZipFile(self.wheel) as wheel:
            self.assertEqual(wheel.read(f'jackdaw_kafka/runtime/{notices}'), (platform_package / notices).read_bytes())
        for library in ('glibc', 'openssl', 'fmtlib', 'spdlog', 'dtl', 'chart.js'):
            self.assertRegex((platform_package / notices).read_text(), rf'==\n(node-)?{library}\b')
        sources = self.command(ROOT / 'packaging/library-sources', '--list', platform_package / notices)
        for library in ('glibc', 'keyutils'):
            self.assertRegex(sources, rf'(?m)^{library}=\d\S+$')

    def test_other_systems_install_the_fallback_wheel(self):
        target = self.work / 'macos-python'
        self.command(self.python, '-m', 'pip', 'install', '--no-index', '--find-links', self.packages, '--target', target,
                     '--platform', 'macosx_14_0_arm64', '--only-binary', ':all:', 'jackdaw-kafka')
        output = self.command(self.python, '-c', 'import jackdaw_kafka; jackdaw_kafka.Cluster()', status=1, cwd=target)
        self.assertRegex(output, IMAGE_ADVICE)

    def test_other_systems_install_the_npm_packages(self):
        project = self.work / 'macos-node'
        project.mkdir()
        self.command('npm', 'install', '--prefix', project, '--offline', *self.packages.glob('*.tgz'))
        for manifest in project.glob('node_modules/*/package.json'):
            self.assertNotRegex(manifest.read_text(), r'"(os|cpu|scripts)"')
        script = 'Object.defineProperty(process, "platform", {value: "darwin"}); require("jackdaw-kafka").startCluster()'
        self.assertRegex(self.command('node', '-e', script, status=1, cwd=project), IMAGE_ADVICE)

    def test_pip_builds_a_checkout_with_dev(self):
        checkout = self.work / 'checkout'
        shutil.copytree(ROOT / 'packaging/python', checkout / 'packaging/python')
        shutil.copytree(ROOT / 'tools', checkout / 'tools')
        shutil.copy(ROOT / 'pyproject.toml', checkout)
        (checkout / 'dev').touch(0o755)
        build = (self.python, '-m', 'pip', 'wheel', '--no-index', '--wheel-dir', checkout / 'out', checkout)

        (checkout / 'dev').write_text('#!/bin/sh\necho "missing packages: $* $JACKDAW_NO_INSTALL" >&2; exit 1\n')
        self.assertIn('missing packages: package wheel 1', self.command(*build, status=1))

        (checkout / 'dev').write_text(f'#!/bin/sh\nmkdir build && ln -s "{self.packages}" build/packages\n')
        self.command(*build)
        self.assertEqual((checkout / 'out' / self.wheel.name).read_bytes(), self.wheel.read_bytes())


if __name__ == '__main__':
    unittest.main()

#!/usr/bin/env python3
"""`cmake --install` and the tarball, in a folder of the test's own.
The Debian package needs a container: tests/system/install/packages."""
import gzip
import os
import pathlib
import subprocess
import tempfile
import unittest

from support.broker import BIN, ROOT, Broker

BUILD = BIN.parent
TOOLS = sorted(source.stem.replace('_', '-') for source in (ROOT / 'src/cli/tools').glob('kafka_*.cpp'))


def run(*command: object, **more) -> str:
    return subprocess.check_output([str(word) for word in command], text=True, **more)


@unittest.skipUnless((BUILD / 'cmake_install.cmake').exists(), 'JACKDAW_BIN is not in a build tree')
class Install(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix='jackdaw test ')))

    def test_the_tools_are_linked_and_another_program_of_such_a_name_stays(self) -> None:
        programs = self.folder / 'opt/j/bin'
        programs.mkdir(parents=True)
        (programs / TOOLS[0]).write_text("Kafka's own")
        for _ in range(2):
            run('cmake', '--install', BUILD, '--prefix', '/opt/j', env={**os.environ, 'DESTDIR': str(self.folder)})
        self.assertEqual((programs / TOOLS[0]).read_text(), "Kafka's own")
        links = {path.name: os.readlink(path) for path in programs.iterdir() if path.is_symlink()}
        self.assertEqual(links, {tool: 'jackdaw' for tool in TOOLS[1:]} | {f'{tool}.sh': f'../libexec/jackdaw/{tool}.sh' for tool in TOOLS})
        script = f'{TOOLS[0]}.sh'
        version = run(programs / script, '--version')
        self.assertEqual(run('sh', script, '--version', cwd=programs), version)
        self.assertEqual(run('bash', script, '--version', env={**os.environ, 'PATH': f'{programs}:{os.environ["PATH"]}'}), version)
        self.assertEqual(run(programs / 'jackdawd', '--version'), run(BIN / 'jackdawd', '--version'))

    @unittest.skipIf(BUILD.name in ('asan', 'tsan'), "a sanitizer's runtime is not packed")
    def test_the_tarball(self) -> None:
        run(ROOT / 'packaging/package', BUILD, self.folder, 'tarball')
        _, version, _, commit = run(BIN / 'jackdawd', '--version').rstrip(')\n').split()
        suffix = '' if commit == 'unknown' else f'+*.g{commit}'
        self.assertTrue(list(self.folder.glob(f'jackdaw-{version}{suffix}-linux-*.tar.gz')))
        tree = self.folder / 'un:packed'
        tree.mkdir()
        run('tar', '-xf', *self.folder.glob('*.tar.gz'), '-C', tree, '--strip-components', 1)
        for program in (tree / 'bin').iterdir():
            (self.folder / program.name).symlink_to(program)
        tool = subprocess.run([self.folder / f'{TOOLS[0]}.sh', '--no-such-flag'], capture_output=True, text=True, check=False)
        self.assertIn(TOOLS[0], tool.stdout + tool.stderr, 'jackdaw learns the name by which it was called')
        self.check_node(tree)
        self.check_manuals(tree / 'share/man')

    def check_node(self, tree: pathlib.Path) -> None:
        with Broker(['jackdaw.http.listeners=', 'jackdaw.schema.registry.listeners='], program=self.folder / 'jackdawd') as broker:
            process = pathlib.Path(f'/proc/{broker.process.pid}')
            self.assertEqual((process / 'comm').read_text(), 'jackdawd\n')
            files = {line.split(maxsplit=5)[5] for line in (process / 'maps').read_text().splitlines() if ' r-xp ' in line and '/' in line}
            self.assertEqual({pathlib.Path(file).parent for file in files}, {tree / 'lib'}, "no library is the system's")
            address = f'localhost:{broker.port}'
            run(self.folder / 'jackdaw', '-b', address, 'topic', 'create', 'a')
            run(self.folder / 'jackdaw', '-b', address, 'produce', 'a', input='one\n')
            self.assertEqual(run(self.folder / 'jackdaw', '-b', address, 'consume', 'a', '--until', 'end'), 'one\n')
            self.assertEqual(broker.stop(), 0)

    def check_manuals(self, man: pathlib.Path) -> None:
        def page(path: str) -> str:
            return gzip.decompress((man / f'{path}.gz').read_bytes()).decode().replace(r'\-', '-')
        self.assertIn('.SH TOPIC CREATE', page('man1/jackdaw-topic.1'))
        self.assertRegex(page('man1/jackdaw-topic.1'), r'\.B --if-not-exists\n\w')
        self.assertRegex(page('man1/jackdaw-topic.1'), r'\.B -p,--partitions \S+\n\w')
        self.assertIn('.B log.dirs\n', page('man5/jackdaw-server.properties.5'))
        self.assertIn('--override', page('man8/jackdawd.8'))
        for tool in TOOLS:
            self.assertNotIn('Usage: jackdaw [OPTIONS]', page(f'man1/{tool}.1'))


if __name__ == '__main__':
    unittest.main()

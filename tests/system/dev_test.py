#!/usr/bin/env python3
"""./dev with stubs for the package manager and the build tools, its job count, and the release's smoke test."""
import os
import pathlib
import runpy
import shutil
import subprocess
import tempfile
import unittest
import unittest.mock

import namespaces
from broker import BIN, ROOT, free_port

GIB = 1 << 30
ALL_INSTALLED = 'shift 3; printf "%s/installed " "$@"'
BUILD_INFO = 'CMakeFiles/jackdaw_build_info.dir/generated/build_info.cpp.o'
SERVER_UNIT = 'CMakeFiles/jackdaw_log.dir/Unity/unity_0_cxx.cxx.o'
TEST_UNIT = 'tests/CMakeFiles/unit_log.dir/Unity/unity_0_cxx.cxx.o'


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


def run(*command, **options):
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=120, check=False, **options)


class Dev(unittest.TestCase):
    def setUp(self):
        # `./dev run` leaves a background build, which may still be exiting during cleanup.
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        for name in 'dev', 'cmake/jobs':
            write(self.root / name, (ROOT / name).read_text())
        for name in ('calls', 'work', 'tests/console/package-lock.json', 'tests/console/node_modules/.installed',
                     'tests/system/requirements.txt', 'build/tools/python/.installed'):
            write(self.root / name, '')
        write(self.root / 'build/release/bin/jackdawd', '#!/bin/sh\n')
        for name in 'apt-get', 'cmake', 'ctest', 'helm', 'npm':
            self.stub(name)
        self.stub('sudo', 'exec "$@"')
        self.stub('dpkg-query', ALL_INSTALLED)
        self.stub('ninja', f'case "$*" in *" -n"*) cat {self.root}/work ;; esac')
        self.set_debian_version('12.11')

    def stub(self, name, script=''):
        write(self.root / 'stubs' / name, f'#!/bin/sh\necho "{name} $*" >> {self.root}/calls\n{script}\n')

    def set_debian_version(self, version):
        self.stub('cat', f'[ "$1" != /etc/debian_version ] || exec echo {version}\nexec {shutil.which("cat")} "$@"')

    def set_work(self, *objects):
        write(self.root / 'work', ''.join(f'[1/9] Building CXX object {name}\n' for name in (BUILD_INFO, *objects)))

    def calls(self):
        return (self.root / 'calls').read_text()

    def dev(self, *arguments, status=0, shell='bash', **variables):
        environment = {'PATH': f'{self.root}/stubs:{os.environ["PATH"]}', 'JACKDAW_JOBS': '2'} | variables
        result = run(shell, self.root / 'dev', *arguments, env=environment)
        self.assertEqual(result.returncode, status, result.stdout)
        return result.stdout

    def test_installs_missing_packages_on_debian_12(self):
        self.stub('dpkg-query')
        self.dev('deps', 'build')
        self.assertRegex(self.calls(), 'apt-get .* install .* libboost1.81-dev')

    def test_rejects_other_distributions_before_apt(self):
        self.stub('dpkg-query')
        for version in '11.11', 'trixie/sid', 'bookworm/sid', '':
            self.set_debian_version(version)
            for command in 'run', 'test', 'package':
                self.assertRegex(self.dev(command, status=1), '(?s)^dev: unsupported system.*docker run.*JACKDAW_ANY_SYSTEM=1')
        self.assertIn('Usage', self.dev('help'))
        self.assertNotRegex(self.calls(), '(?m)^(apt-get|sudo|cmake)')

    def test_installs_the_default_boost_on_debian_13(self):
        self.stub('dpkg-query')
        self.set_debian_version('13.1')
        self.dev('build')
        self.assertRegex(self.calls(), '(?s)apt-get .* clang-22 .* libboost-dev .*cmake --fresh --preset release\n')

    def test_names_the_archive_that_has_the_compiler(self):
        self.stub('dpkg-query')
        self.stub('apt-get', 'case "$*" in *clang-22*) exit 100 ;; esac')
        self.stub('apt-cache', 'exit 100')
        self.assertRegex(self.dev('build', status=1), 'security archive.*JACKDAW_CXX=g')
        self.dev('build', JACKDAW_CXX='g++')
        self.assertIn('cmake --fresh --preset release -D CMAKE_CXX_COMPILER=g++\n', self.calls())

    def test_configures_again_if_cmake_forgot_the_build_type(self):
        write(self.root / 'build/release/build.ninja', '')
        for build_type, configures in ('Release', False), ('', True):
            write(self.root / 'build/release/CMakeCache.txt', f'CMAKE_BUILD_TYPE:STRING={build_type}\n')
            self.dev('build')
            self.assertEqual('cmake --fresh' in self.calls(), configures)

    def test_tries_another_distribution_on_request(self):
        self.stub('dpkg-query')
        self.set_debian_version('trixie/sid')
        self.dev('build', JACKDAW_ANY_SYSTEM='1')
        self.assertRegex(self.calls(), '(?s)apt-get .* libboost-dev libboost-json-dev .*CMAKE_CXX_COMPILER=c[+][+].*ninja')
        self.assertNotIn('clang-22', self.calls())

    def test_rejects_macos_without_bash_features(self):
        self.stub('uname', 'echo Darwin')
        self.assertRegex(self.dev('run', status=1, shell='sh'), '(?s)^dev: unsupported system.*docker run')

    def test_passes_the_job_count_before_the_users_options(self):
        self.dev('build', 'release', '-j', '1', 'jackdawd', JACKDAW_JOBS='5')
        self.assertIn('ninja -C build/release -j 5 -j 1 jackdawd\n', self.calls())
        self.assertIn('Invalid JACKDAW_JOBS', self.dev('build', status=1, JACKDAW_JOBS='0'))

    def test_estimates_the_remaining_work(self):
        self.set_work(*[SERVER_UNIT] * 54)
        self.assertEqual(self.dev('run').count('about 11 min with -j 2'), 1)
        self.assertIn('about 3 min with -j 8', self.dev('run', JACKDAW_JOBS='8'))
        self.set_work(*[TEST_UNIT] * 95)
        self.assertRegex(self.dev('test'), 'about 10 min with -j 2.* all tests')

    def test_prints_no_estimate_without_work(self):
        self.set_work()
        self.assertEqual(self.dev('test'), '')


class JobCount(unittest.TestCase):
    def jobs(self, cores, available_gib, cgroup='0::/', limits=None):
        with tempfile.TemporaryDirectory() as directory:
            root = pathlib.Path(directory)
            write(root / 'proc/meminfo', f'MemTotal: 999999999 kB\nMemAvailable:   {available_gib << 20} kB\n')
            write(root / 'proc/self/cgroup', cgroup + '\n')
            for name, value in (limits or {}).items():
                write(root / 'sys/fs/cgroup' / name, f'{value}\n')
            return runpy.run_path(str(ROOT / 'cmake/jobs'))['job_count'](root, cores)

    def test_is_limited_by_cores_and_available_memory(self):
        self.assertEqual([self.jobs(4, 64), self.jobs(64, 7), self.jobs(4, 1)], [4, 3, 1])

    def test_uses_all_cores_if_the_limits_are_unreadable(self):
        self.assertEqual(runpy.run_path(str(ROOT / 'cmake/jobs'))['job_count'](pathlib.Path(os.devnull), 4), 4)

    def test_is_limited_by_cgroup_v2(self):
        self.assertEqual(self.jobs(16, 64, '0::/a/b', {'a/b/memory.max': 'max', 'a/memory.max': 8 * GIB, 'a/cpu.max': 'max 100000'}), 4)
        self.assertEqual(self.jobs(16, 64, '0::/', {'cpu.max': '250000 100000'}), 3)

    def test_is_limited_by_cgroup_v1(self):
        cgroup = '4:memory:/docker/a\n1:cpu,cpuacct:/docker/a'   # a container sees its own cgroup at the mount point
        limits = {'memory/memory.limit_in_bytes': 12 * GIB, 'cpu,cpuacct/cpu.cfs_quota_us': -1, 'cpu,cpuacct/cpu.cfs_period_us': 100000}
        self.assertEqual(self.jobs(16, 64, cgroup, limits), 6)
        self.assertEqual(self.jobs(16, 64, cgroup, limits | {'cpu,cpuacct/cpu.cfs_quota_us': 200000}), 2)


class Workflows(unittest.TestCase):
    def smoke_test(self, directory):
        return run(ROOT / 'packaging/smoke-test', 'programs', directory, str(free_port()))

    def test_smoke_test_passes(self):
        result = self.smoke_test(BIN)
        self.assertEqual(result.returncode, 0, result.stdout)

    def test_smoke_test_detects_broken_programs(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        write(directory / 'jackdaw', '#!/bin/sh\n')
        for server, message in ('exit 1', 'exited during startup'), ('echo Kafka Server started; exec sleep 60', 'consumed ""'):
            write(directory / 'jackdawd', f'#!/bin/sh\n{server}\n')
            result = self.smoke_test(directory)
            self.assertEqual(result.returncode, 1)
            self.assertIn(message, result.stdout)

    def test_required_tests_fail_instead_of_skipping(self):
        with unittest.mock.patch.dict(os.environ, JACKDAW_REQUIRE_NAMESPACES=''):
            self.assertEqual(namespaces.skip_reason('not root'), 'not root')
        with unittest.mock.patch.dict(os.environ, JACKDAW_REQUIRE_NAMESPACES='1'):
            self.assertRaisesRegex(AssertionError, 'not root', namespaces.skip_reason, 'not root')


if __name__ == '__main__':
    unittest.main()

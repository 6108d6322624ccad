#!/usr/bin/env python3
"""./dev with stubs for the package manager and the build tools, its job count, its test summary, and the release's smoke test."""
import json
import os
import pathlib
import runpy
import shutil
import subprocess
import sys
import tempfile
import unittest
import unittest.mock

from support import namespaces
from support.broker import BIN, ROOT, free_port

GIB = 1 << 30
ALL_INSTALLED = 'shift 3; printf "%s/installed " "$@"'
# Records each specification as micromamba does.
MICROMAMBA = """mkdir -p build/toolchain/conda-meta
for word; do case $word in -*|/*) ;; *) touch "build/toolchain/conda-meta/$(echo "$word" | tr = -)-0.json" ;; esac; done"""
NON_ROOT = {'EUID': '1000'}   # bash takes it from the environment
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
        for name in 'dev', 'tools/jobs', 'tools/toolchain.sh', 'packaging/build.sh', 'tests/suites.py':
            write(self.root / name, (ROOT / name).read_text())
        for name in 'calls', 'work':
            write(self.root / name, '')
        write(self.root / 'build/release/bin/jackdawd', '#!/bin/sh\n')
        self.stub('apt-get')
        self.stub('apt-cache', 'echo "Package: $2"')
        self.stub('cmake', f'echo "conda=$CONDA_PREFIX path=${{PATH%%:*}}" >> {self.root}/calls', version='4.10.0')
        self.stub('micromamba', MICROMAMBA)
        self.stub('sudo', 'exec "$@"')
        self.stub('dpkg-query', ALL_INSTALLED)
        self.stub('ninja', f'case "$*" in *" -n"*) cat {self.root}/work ;; esac')
        self.set_debian_version('12.11')
        self.set_tests('unit_log')

    def stub(self, name, script='', version=''):
        write(self.root / 'stubs' / name, f'#!/bin/sh\n[ "$1" != --version ] || exec echo {name} version {version}\n'
                                          f'echo "{name} $*" >> {self.root}/calls\n{script}\n')

    def set_debian_version(self, version, os_release=''):
        self.stub('cat', f'case $1 in /etc/debian_version) echo {version} ;; /etc/os-release) echo {os_release} ;; '
                         f'*) exec {shutil.which("cat")} "$@" ;; esac')

    def set_tests(self, *names):
        """CTest selects these tests, and they pass."""
        tests = [{'name': name, 'command': [str(script) for script in ROOT.glob(f'tests/{name.replace("_", "/*/", 1)}.py')]}
                 for name in names]
        write(self.root / 'tests.json', json.dumps({'tests': tests}))
        self.stub('ctest', 'case "$*" in *--show-only*) exec cat tests.json ;; esac\n'
                           'while [ "$1" != --output-junit ]; do shift; done\n'
                           """echo '<testsuite><testcase name="unit_log" status="run"/></testsuite>' > "$2" """)

    def set_missing(self, pattern):
        self.stub('dpkg-query', f'shift 3; for name; do case $name in {pattern}) ;; *) printf "%s/installed " $name ;; esac; done')

    def set_work(self, *objects):
        write(self.root / 'work', ''.join(f'[1/9] Building CXX object {name}\n' for name in (BUILD_INFO, *objects)))

    def calls(self):
        return (self.root / 'calls').read_text()

    def dev(self, *arguments, status=0, shell='bash', **variables):
        environment = {'PATH': f'{self.root}/stubs:{os.environ["PATH"]}', 'JACKDAW_JOBS': '2'} | variables
        result = run(shell, self.root / 'dev', *arguments, env=environment)
        self.assertEqual(result.returncode, status, result.stdout)
        return result.stdout

    def installed(self):
        return {word for line in self.calls().splitlines() if line.startswith('apt-get') for word in line.split()}

    def assert_builds_with_conda(self, reason, **variables):
        self.assertIn(f'using conda-forge, because {reason}', self.dev('build', **variables))
        self.assertRegex(self.calls(), 'micromamba create .* --override-channels --channel conda-forge clangxx=22 .* libprotobuf=3.21')
        self.assertRegex(self.calls(), f'cmake --fresh --preset release -DJACKDAW_TESTS:BOOL=OFF .*\n'
                                       f'conda={self.root}/build/toolchain path={self.root}/build/toolchain/bin\n')

    def test_run_installs_only_what_the_server_needs(self):
        self.set_missing('*')
        self.dev('run')
        self.assertLessEqual({'clang-22', 'libboost1.81-dev'}, self.installed())
        self.assertNotRegex(' '.join(self.installed()), 'gtest|rapidcheck|benchmark|rdkafka|kdc|chromium')
        self.assertIn('-DJACKDAW_TESTS:BOOL=OFF -DJACKDAW_BENCHMARKS:BOOL=OFF', self.calls())

    def test_the_quick_tests_use_the_build_that_exists(self):
        write(self.root / 'build/quick/bin/jackdawd', '#!/bin/sh\necho "quick broker $*"\n')
        self.assertRegex(self.dev('run', '--quick', 'my.properties'), r'(?s)unoptimized.*quick broker --override \S+ my.properties\n')
        self.assertNotIn('build/release', self.calls())
        self.dev('test', '--quick')
        self.assertIn('ctest --test-dir build/release', self.calls())
        self.assertNotIn('ctest --test-dir build/quick', self.calls())
        (self.root / 'build/release/bin/jackdawd').unlink()
        self.dev('test', '--quick')
        self.assertIn('ctest --test-dir build/quick', self.calls())

    def test_installs_the_default_boost_on_debian_13(self):
        self.set_missing('*')
        self.set_debian_version('13.1')
        self.dev('build')
        self.assertRegex(self.calls(), '(?s)apt-get .* clang-22 .* libboost-dev .*cmake --fresh --preset release -DJACKDAW')

    def test_uses_the_packages_of_ubuntu_24_04(self):
        self.set_missing('*')
        self.set_debian_version('trixie/sid', 'UBUNTU_CODENAME=noble')
        self.dev('build')
        self.assertRegex(self.calls(), '(?s)apt-get .* clang-18 .* libboost-dev .*CMAKE_CXX_COMPILER=clang[+][+]-18')

    def test_uses_conda_on_other_distributions(self):
        self.set_missing('*')
        for version in '11.11', 'bookworm/sid', '':
            shutil.rmtree(self.root / 'build')
            self.set_debian_version(version)
            self.assert_builds_with_conda('this system is not')
        self.assertNotRegex(self.calls(), '(?m)^(apt-get|sudo)')

    def test_uses_conda_if_apt_has_no_compiler(self):
        self.set_missing('clang-22')
        self.stub('apt-get', 'case "$*" in *clang-22*) exit 100 ;; esac')
        self.stub('apt-cache', 'exit 100')
        self.assert_builds_with_conda('apt has no clang-22')

    def test_uses_conda_without_root_only_if_a_package_is_missing(self):
        self.stub('sudo', 'exit 1')
        self.dev('build', **NON_ROOT)
        self.assertNotRegex(self.calls(), '(?m)^(micromamba|sudo)')
        self.set_missing('mold')
        self.assert_builds_with_conda('apt needs root', **NON_ROOT)
        self.dev('build', **NON_ROOT)
        self.assertEqual(self.calls().count('micromamba '), 1)
        self.dev('test', '--quick', **NON_ROOT)
        self.assertRegex(self.calls(), '(?s)micromamba install [^\n]* gtest=.*JACKDAW_TESTS:BOOL=ON')
        self.assertIn("needs Debian's packages", self.dev('check', status=1, **NON_ROOT))
        self.assertEqual(self.installed(), set())

    def test_does_not_switch_to_conda_for_packaging(self):
        write(self.root / 'packaging/package', '#!/bin/sh\n')
        self.stub('sudo', 'exit 1')
        self.set_missing('mold')
        self.assertIn('cannot install mold: apt needs root', self.dev('package', 'wheel', status=1, **NON_ROOT))
        self.assertFalse((self.root / 'build/toolchain').exists())

    def test_trains_a_profile_only_with_pgo(self):
        for script in 'package', 'train':
            write(self.root / f'packaging/{script}', f'#!/bin/sh\necho {script} "$@" >> calls\n')
        self.dev('package', 'wheel')
        self.assertNotRegex(self.calls(), 'pgo|JACKDAW_PROFILE')
        self.dev('package', 'wheel', '--pgo')
        self.assertRegex(self.calls(), '(?s)PROFILE=generate.*ninja -C build/pgo .*train build/pgo .*PROFILE=/.*ninja -C build/pgo '
                                       '.*package build/pgo build/packages wheel\n')
        self.assertIn("--pgo needs Debian's Clang 22", self.dev('package', '--pgo', status=1, JACKDAW_CXX='g++'))

    def test_does_not_switch_to_conda_if_apt_fails(self):
        self.set_missing('mold')
        self.stub('apt-get', 'exit 100')
        self.assertIn('cannot install mold: apt failed', self.dev('build', status=1))

    def test_says_how_to_get_micromamba(self):
        self.set_missing('*')
        self.set_debian_version('')
        self.assertRegex(self.dev('run', status=1, MAMBA_EXE='absent'), 'micromamba not found. Install it .*https://.*\n$')

    def test_installs_cmake_if_the_systems_is_too_old(self):
        self.stub('cmake', version='3.25.1')
        self.stub('python3', 'exit 1', version='3.11.2')
        self.assertIn("pip install 'cmake~=4.4.0'", self.dev('build', status=1, JACKDAW_NO_INSTALL='1'))
        self.assertIn('cannot install CMake 4.4: pip failed', self.dev('build', status=1))

    def test_requires_a_current_python_for_tests_but_not_for_the_programs(self):
        self.stub('python3', f'exec {sys.executable} "$@"', version='3.11.2')
        self.dev('build', MAMBA_EXE='absent')
        self.assertIn('python3 3.15 or later is not on the PATH', self.dev('test', status=1, MAMBA_EXE='absent'))
        self.dev('test')
        self.assertRegex(self.calls(), 'micromamba create .*/build/tools/python3 .* python=3.15\n')

    def test_runs_a_command_with_the_installed_tools(self):
        write(self.root / 'build/tools/python3/bin/python3', '#!/bin/sh\necho "installed $1"\n')
        self.assertEqual(self.dev('exec', 'python3', 'a b'), 'installed a b\n')

    def test_rejects_an_old_java_home(self):
        write(self.root / 'jdk/bin/javac', '#!/bin/sh\necho javac 17.0.2\n')
        self.assertIn('is not a JDK 25', self.dev('deps', 'bench', status=1, JAVA_HOME=f'{self.root}/jdk'))

    def test_only_lists_missing_packages_on_request(self):
        self.set_missing('mold|ccache')
        output = self.dev('build', status=1, JACKDAW_NO_INSTALL='1', **NON_ROOT)
        self.assertRegex(output, 'missing packages: ccache mold\n.*sudo apt-get install --no-install-recommends ccache mold\n')
        self.set_debian_version('')
        self.assertRegex(self.dev('build', status=1, JACKDAW_NO_INSTALL='1'), 'Install them with: micromamba create .* clangxx=22')
        self.assertNotRegex(self.calls(), '(?m)^(apt-get|sudo|micromamba|cmake)')

    def test_builds_with_another_compiler_on_request(self):
        self.set_missing('*')
        self.dev('build', JACKDAW_CXX='g++')
        self.assertIn('cmake --fresh --preset release -D CMAKE_CXX_COMPILER=g++ ', self.calls())
        self.assertNotIn('clang-22', self.installed())

    def test_tries_another_distribution_on_request(self):
        self.set_missing('*')
        self.set_debian_version('trixie/sid')
        self.dev('build', JACKDAW_ANY_SYSTEM='1')
        self.assertRegex(self.calls(), '(?s)apt-get .* libboost-dev libboost-json-dev .*CMAKE_CXX_COMPILER=c[+][+].*ninja')
        self.assertNotRegex(self.calls(), 'clang-22|micromamba')

    def test_configures_again_only_if_necessary(self):
        write(self.root / 'build/release/build.ninja', '')
        cache = 'CMAKE_BUILD_TYPE:STRING=Release\nJACKDAW_TESTS:BOOL=ON\nJACKDAW_BENCHMARKS:BOOL=ON\n'
        for text, commands in ((cache, []), (cache.replace('TESTS:BOOL=ON', 'TESTS:BOOL=OFF'), ['build/release']),
                               (cache.replace('Release', ''), ['--fresh']),
                               (cache + 'CMAKE_TOOLCHAIN_FILE:FILEPATH=cmake/conda.cmake\n', ['--fresh'])):
            write(self.root / 'calls', '')
            write(self.root / 'build/release/CMakeCache.txt', text)
            self.dev('build')
            self.assertEqual([line.split()[1] for line in self.calls().splitlines() if line.startswith('cmake ')], commands)

    def test_installs_and_builds_only_what_the_selected_tests_need(self):
        self.set_missing('libgtest-dev|krb5-*|chromium')
        self.set_tests('unit_log', 'unit_broker-2', 'golden', 'system_leader_failover_test')
        self.dev('test', '--quick')
        self.assertRegex(self.calls(), r'(?s)ninja [^\n]* golden_test jackdawd unit_broker unit_log\n.*ctest [^\n]* -L \^quick\$ --par')
        self.assertEqual(self.installed() & {'libgtest-dev', 'krb5-kdc', 'chromium'}, {'libgtest-dev'})
        self.set_tests('system_kerberos_test')
        self.dev('test', 'kerberos')
        self.assertEqual(self.installed() & {'krb5-kdc', 'chromium'}, {'krb5-kdc'})

    def test_skips_tests_whose_dependencies_are_unavailable_except_in_ci(self):
        self.set_missing('krb5-*')
        self.stub('sudo', 'exit 1')
        self.set_tests('unit_log', 'system_kerberos_test')
        output = self.dev('test', **NON_ROOT)
        self.assertRegex(output, 'system_kerberos_test: .* needs .*kerberos.*\nCases: 1 passed, 0 failed, 1 skipped\n$')
        self.assertIn(' -E ^(system_kerberos_test)$ ', self.calls())
        self.assertIn('cannot install k', self.dev('test', status=1, CI='true', **NON_ROOT))

    def test_rejects_a_selection_without_tests(self):
        self.set_tests()
        self.assertIn('No test matches "nothing"', self.dev('test', 'nothing', status=1))
        self.assertIn('unknown option --fast', self.dev('test', '--fast', status=1))

    def test_rejects_macos_without_bash_features(self):
        self.stub('uname', 'echo Darwin')
        self.assertRegex(self.dev('run', status=1, shell='sh'), '(?s)^dev: unsupported system.*docker run')

    def test_passes_the_job_count_before_the_users_options(self):
        self.dev('build', 'release', '-j', '1', 'jackdawd', JACKDAW_JOBS='5')
        self.assertIn('ninja -C build/release -j 5 -j 1 jackdawd\n', self.calls())
        self.assertIn('Invalid JACKDAW_JOBS', self.dev('build', status=1, JACKDAW_JOBS='0'))

    def test_estimates_the_remaining_work(self):
        self.set_work(*[SERVER_UNIT] * 54)
        self.assertEqual(self.dev('run').count('about 14 min with -j 2'), 1)
        self.assertIn('about 4 min with -j 8', self.dev('run', JACKDAW_JOBS='8'))
        self.set_work(*[TEST_UNIT] * 95)
        self.assertRegex(self.dev('test'), 'about 10 min with -j 2.* the tests run')

    def test_prints_no_estimate_without_work(self):
        self.set_work()
        self.assertNotIn('the build takes', self.dev('test'))


class Summary(unittest.TestCase):
    CASES = {'passes': 'pass', 'skips': '"""Has a docstring."""; self.skipTest("no tool")', 'also_skips': 'self.skipTest("no tool")',
             'fails': 'self.fail()'}

    def run_programs(self, **scripts):
        """Runs the Python scripts through the real CMake function and CTest."""
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        lines = ['cmake_minimum_required(VERSION 4.4)', 'project(example NONE)', 'enable_testing()',
                 f'include("{ROOT}/cmake/toolbox.cmake")']
        for name, text in scripts.items():
            write(root / f'{name}.py', text)
            lines.append(f'jackdaw_python_test({name} {root}/{name}.py)')
        write(root / 'CMakeLists.txt', '\n'.join(lines))
        subprocess.run(['cmake', '-G', 'Ninja', '-S', root, '-B', root / 'build'], check=True, stdout=subprocess.DEVNULL)
        return run(ROOT / 'tests/suites.py', 'run', root / 'build', '')

    def program(self, *cases):
        methods = ''.join(f'    def test_{case}(self): {self.CASES[case]}\n' for case in cases)
        return f'import unittest\nclass Example(unittest.TestCase):\n{methods}unittest.main()\n'

    def test_counts_skipped_cases(self):
        google_test = 'a.cpp:1: Skipped\nno kernel TLS\n[  PASSED  ] 7 tests.\n[  SKIPPED ] 1 test, listed below:\n[  SKIPPED ] a.b'
        result = self.run_programs(whole=self.program('skips', 'also_skips'), part=self.program('passes', 'skips'), plain='',
                                   script='print("skipped: a, b: not root"); exit(77)', google=f'print({google_test!r})')
        self.assertEqual(result.returncode, 0, result.stdout)
        self.assertRegex(result.stdout, r'(?s)100% tests passed.*did not run:\s+1 - whole \(Skipped\)\s+4 - script \(Skipped\)\n\n')
        self.assertEqual(result.stdout.splitlines()[-5:], [
            'Skipped 1 of 8 in google: no kernel TLS', 'Skipped 1 of 2 in part: no tool', 'Skipped 2 of 2 in script: not root',
            'Skipped 2 of 2 in whole: no tool', 'Cases: 9 passed, 0 failed, 6 skipped'])

    def test_a_skipped_case_hides_no_failure(self):
        result = self.run_programs(mixed=self.program('skips', 'fails'), plain='exit(1)')
        self.assertNotEqual(result.returncode, 0)
        self.assertRegex(result.stdout, r'(?s)2 tests failed out of 2.*Cases: 0 passed, 2 failed, 1 skipped\n$')


class JobCount(unittest.TestCase):
    def jobs(self, cores, available_gib, cgroup='0::/', limits=None):
        with tempfile.TemporaryDirectory() as directory:
            root = pathlib.Path(directory)
            write(root / 'proc/meminfo', f'MemTotal: 999999999 kB\nMemAvailable:   {available_gib << 20} kB\n')
            write(root / 'proc/self/cgroup', cgroup + '\n')
            for name, value in (limits or {}).items():
                write(root / 'sys/fs/cgroup' / name, f'{value}\n')
            return runpy.run_path(str(ROOT / 'tools/jobs'))['job_count'](root, cores)

    def test_is_limited_by_cores_and_available_memory(self):
        self.assertEqual([self.jobs(4, 64), self.jobs(64, 7), self.jobs(4, 1)], [4, 3, 1])

    def test_uses_all_cores_if_the_limits_are_unreadable(self):
        self.assertEqual(runpy.run_path(str(ROOT / 'tools/jobs'))['job_count'](pathlib.Path(os.devnull), 4), 4)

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

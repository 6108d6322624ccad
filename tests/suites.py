#!/usr/bin/env python3
"""The steps of `./dev test` that depend on which tests are selected.

    suites.py needs BUILD SELECTION            prints what ./dev must install
    suites.py targets BUILD SELECTION          prints what ./dev must build
    suites.py run BUILD SELECTION [NEED...]    runs CTest, except for the tests with these needs, and counts the cases
    suites.py all-needs

SELECTION is --quick, --remaining, a regular expression, or empty for all tests.
"""
import collections
import functools
import json
import pathlib
import re
import subprocess
import sys
import tempfile
from xml.etree import ElementTree

TESTS = pathlib.Path(__file__).resolve().parent

# A test has a need if its script, or a module that the script imports, matches the pattern. `provide` in ./dev installs it.
NEEDS = {
    'kcat': r"[\[(]'kcat'",
    'openssl': r"[\[(]'openssl'",
    'git': r"[\[(]'git'",
    'cc': r"[\[(]'cc'",
    'iproute2': r"\['(ip|ss)', ",
    'nftables': r"'nft'",
    'xfsprogs': r"'mkfs\.xfs'",
    'e2fsprogs': r"'mkfs\.ext4'",
    'npm': r"[\[(]'npm'",
    'librdkafka': r'librdkafka\.so\.1',
    'python_libraries': r'^\s*(import|from) (fastavro|google\.protobuf|confluent_kafka)',
    'helm': r"which\('helm'",
    'kerberos': r"[\[(]'kinit'",
    'packaging': r"/ 'packaging/package'",
}
OTHER_NEEDS = {
    'console_browser': {'browser', 'librdkafka', 'openssl'},
    'tidy_built': {'benchmarks'},   # it checks that a target builds each of their sources
}

# The first pattern that matches a test's name gives its targets.
TARGETS = {
    'system_leader_failover_test': 'jackdawd',
    '(system|compatibility|console)_.*': 'jackdawd jackdaw launcher',
    'sim_.*': 'jackdaw-sim',
    'golden': 'golden_test',
    'tidy_(?!link_).*': '',
    r'(.*?)(-\d+)?': r'\1',
}


def ctest(build: str, selection: str) -> list[str]:
    filters: dict[str, list[str]] = {'': [], '--quick': ['-L', '^quick$'], '--remaining': ['-LE', '^quick$']}
    return ['ctest', '--test-dir', build, *filters.get(selection, ['-R', selection])]


@functools.cache
def scan(script: pathlib.Path) -> tuple[set[str], set[pathlib.Path]]:
    """Returns a script's own needs, and the test modules that it imports."""
    text = script.read_text()
    modules = re.findall(r'^\s*(?:import|from) ([\w.]+)', text, re.M)
    for names in re.findall(r'^\s*from support import (\([^)]*|[^#\n]*)', text, re.M):
        modules += [f'support.{name}' for name in re.findall(r'\w+', names)]
    files = {directory / f'{module.replace(".", "/")}.py' for module in modules for directory in (script.parent, TESTS / 'system')}
    return {need for need, pattern in NEEDS.items() if re.search(pattern, text, re.M)}, {file for file in files if file.is_file()}


def needs_of(name: str, command: list[str]) -> set[str]:
    needs = set(OTHER_NEEDS.get(name, ()))
    scripts = [pathlib.Path(word) for word in command if word.endswith('.py')]
    for script in scripts:   # grows with each new import
        own_needs, imports = scan(script)
        needs |= own_needs
        scripts.extend(imports.difference(scripts))
    return needs


def selected_tests(build: str, selection: str) -> dict[str, set[str]]:
    """Maps the name of each selected test to its needs."""
    tests = json.loads(subprocess.check_output([*ctest(build, selection), '--show-only=json-v1']))['tests']
    if not tests:
        sys.exit(f'No test matches "{selection}". List the tests with: ./dev exec ctest --test-dir {build} -N')
    return {test['name']: needs_of(test['name'], test.get('command', [])) for test in tests}


def targets_of(name: str) -> list[str]:
    return next(match.expand(targets) for pattern, targets in TARGETS.items() if (match := re.fullmatch(pattern, name))).split()


def count_cases(output: str) -> collections.Counter[str]:
    """Reads the summary of unittest, GoogleTest or Playwright. A plain script prints `skipped: CASES: REASON`."""
    counts: collections.Counter[str] = collections.Counter()
    if summaries := re.findall(r'^Ran (\d+) tests? in .*\n\n(?:OK|FAILED)(.*)', output, re.M):
        total, details = summaries[-1]
        for kind, number in re.findall(r'(?:\(|, )(skipped|failures|errors)=(\d+)', details):
            counts['skipped' if kind == 'skipped' else 'failed'] += int(number)
        counts['passed'] = max(0, int(total) - counts.total())   # each subtest can fail or be skipped
    for kind, number in re.findall(r'^\[ +(PASSED|FAILED|SKIPPED) +\] (\d+) tests?\b', output, re.M):
        counts[kind.lower()] += int(number)
    for number, kind in re.findall(r'^  (\d+) (passed|failed|skipped)\b', output, re.M):
        counts[kind] += int(number)
    for cases in re.findall(r'^skipped: ([^:\n]+): ', output, re.M):
        counts['skipped'] += len(cases.split(', '))
    return counts


def skip_reasons(output: str) -> str:
    patterns = r''' \.\.\. skipped ['"](.+)['"]$''', r': Skipped\n([^\[\n].*)', r'^skipped: [^:\n]+: (.+)'
    return '; '.join(sorted({reason for pattern in patterns for reason in re.findall(pattern, output, re.M)}))


def read_report(report: pathlib.Path) -> dict[str, tuple[collections.Counter[str], str]]:
    """Maps each test in CTest's JUnit report to its numbers of cases and its reasons for skipping."""
    results = {}
    for test in ElementTree.parse(report).iter('testcase'):
        output = test.findtext('system-out', '')
        counts = count_cases(output)
        is_skipped = any(element.attrib['message'].startswith('SKIP_') for element in test.iter('skipped'))
        outcome = 'passed' if test.get('status') == 'run' else 'skipped' if is_skipped else 'failed'
        counts[outcome] = max(1, counts[outcome])   # a program without a summary is one case
        results[test.attrib['name']] = counts, skip_reasons(output)
    return results


def run(build: str, selection: str, unavailable: set[str]) -> int:
    tests = selected_tests(build, selection)
    results = {name: (collections.Counter(skipped=1), f'the whole program, which needs {" and ".join(sorted(needs & unavailable))}')
               for name, needs in tests.items() if needs & unavailable}
    status = 0
    if len(results) < len(tests):
        excluded = ['-E', f'^({"|".join(results)})$'] if results else []
        slots = 2 * int(subprocess.check_output([TESTS.parent / 'tools/jobs']))   # see jackdaw_reserve_core_per_test
        with tempfile.TemporaryDirectory() as directory:
            report = pathlib.Path(directory, 'junit.xml')
            status = subprocess.call([*ctest(build, selection), *excluded, '--parallel', str(slots), '--output-on-failure',
                                      '--output-junit', str(report), '--test-output-size-passed', str(1 << 26)])
            if not report.exists():
                return status or 1
            results |= read_report(report)
    print()
    for name, (counts, reasons) in sorted(results.items()):
        if counts['skipped']:
            print(f'Skipped {counts["skipped"]} of {counts.total()} in {name}' + (f': {reasons}' if reasons else ''))
    total = sum((counts for counts, _ in results.values()), collections.Counter[str]())
    print(f'Cases: {total["passed"]} passed, {total["failed"]} failed, {total["skipped"]} skipped')
    return status


def main() -> None:
    match sys.argv[1:]:
        case ['all-needs']:
            print(*sorted(set(NEEDS).union(*OTHER_NEEDS.values())))
        case ['needs', build, selection]:
            print(*sorted({need for needs in selected_tests(build, selection).values() for need in needs}))
        case ['targets', _, '' | '--remaining']:
            print('all')
        case ['targets', build, selection]:
            print(*sorted({target for name in selected_tests(build, selection) for target in targets_of(name)}))
        case ['run', build, selection, *unavailable]:
            sys.exit(run(build, selection, set(unavailable)))
        case _:
            sys.exit(__doc__)


if __name__ == '__main__':
    main()

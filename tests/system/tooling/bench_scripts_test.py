#!/usr/bin/env python3
"""The benchmark scripts: scenario selection, CPU accounting, reports and dependencies. Needs neither Kafka nor a network."""
import os
import pathlib
import runpy
import subprocess
import sys
import tempfile
import threading
import time
import types
import unittest
from unittest import mock

BENCH = pathlib.Path(__file__).resolve().parents[3] / 'bench'
sys.path.append(str(BENCH / 'measure'))

import comparison     # noqa: E402
import counters       # noqa: E402
import dependencies   # noqa: E402
import report         # noqa: E402
import scenarios      # noqa: E402
import servers        # noqa: E402


def load(script):
    return types.SimpleNamespace(**runpy.run_path(str(BENCH / script)))


def bench(command, **environment):
    return subprocess.run([BENCH / 'run', *command.split()], capture_output=True, text=True, timeout=120,
                          env={**os.environ, **environment})


class Selection(unittest.TestCase):
    def test_list_all_and_manual_cover_every_script(self):
        scripts = {path.name for path in BENCH.iterdir() if path.is_file() and not path.suffix} - {'run'} | {'micro'}
        listed = {line.split()[0] for line in bench('list').stdout.splitlines()}
        self.assertLessEqual({*scripts, *scenarios.SCENARIOS, 'stop-leader', 'produce-1k', 'share-groups'}, listed)
        self.assertEqual(set(load('run').plan(['all', '--rounds', '1'])), scripts)
        manual = (BENCH.parent / 'docs/development/benchmarking.md').read_text()
        self.assertEqual([name for name in listed if f'`{name}`' not in manual], [])

    def test_routes_scenarios_and_options_to_scripts(self):
        plan = load('run').plan
        for command, expected in {
            '': {'side-by-side': ''},
            'produce single --rounds 7': {'side-by-side': 'produce single --rounds 7'},
            '--without kafka produce': {'side-by-side': '--without kafka produce'},
            'produce three-nodes produce startup': {'side-by-side': 'produce startup', 'three-nodes': 'produce'},
            'stop-leader': {'failover': 'stop-leader'},
            'micro crc': {'micro': 'crc'},
            'crowds compaction --rounds 2 --gib=3': {'crowds': '--rounds 2', 'compaction': '--gib=3'},
        }.items():
            with self.subTest(command):
                self.assertEqual(plan(command.split()), {script: words.split() for script, words in expected.items()})

    def test_rejects_invalid_arguments(self):
        for command, message in (('prodcue', 'Unknown benchmark: prodcue'), ('crowds scrape --fast', 'Unknown option: --fast'),
                                 ('startup failover --json x', 'Cannot write one --json file')):
            result = bench(command)
            self.assertEqual(result.returncode, 2)
            self.assertIn(message, result.stderr)

    def test_continues_after_a_failed_script(self):
        with tempfile.TemporaryDirectory() as directory:
            marker = pathlib.Path(directory, 'ran')
            with self.assertRaisesRegex(SystemExit, 'Benchmarks failed: false$'):
                load('run').run_all([['false'], ['touch', marker]])
            self.assertTrue(marker.exists())


class CpuTime(unittest.TestCase):
    def test_counts_threads_that_exit_while_it_is_read(self):
        def spin():
            while time.thread_time() < 0.01:
                pass

        pid, things, scrape, replicas = os.getpid(), load('many-things'), load('scrape'), load('many-replicas')
        for script, cpu_s in (('many-things', lambda: things.cpu_s(pid)), ('many-replicas', lambda: replicas.cpu_of(pid)),
                              ('scrape', lambda: scrape.cpu_ms(pid) / 1000)):
            with self.subTest(script):
                before = cpu_s() - time.thread_time()
                for _ in range(10):
                    thread = threading.Thread(target=spin)
                    thread.start()
                    while thread.is_alive():
                        cpu_s()
                self.assertGreater(cpu_s() - time.thread_time() - before, 0.08)


class Counters(unittest.TestCase):
    def test_counts_the_allocations_of_a_process(self):
        self.enterContext(mock.patch.object(dependencies, 'CACHE', pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))))

        def allocations(buffers):
            with counters.allocation_counter() as (environment, count):
                subprocess.run([sys.executable, '-c', f'for _ in range({buffers}): bytes(4096)'], env=environment, check=True)
                return count()

        self.assertAlmostEqual(allocations(20_000) - allocations(10_000), 10_000, delta=100)


class Reports(unittest.TestCase):
    def test_ratio_is_computed_per_round(self):
        startup = scenarios.SCENARIOS['startup']
        rounds = [{'kafka': {'time': kafka}, 'jackdaw': {'time': ours}} for kafka, ours in ((999.9, 500), (2000, 200), (4000, 800))]
        self.assertEqual(report.table('startup', startup, report.summary(startup, rounds)).splitlines()[2:], [
            '| Metric | Kafka | Jackdaw | Jackdaw / Kafka |', '|---|---|---|---|',
            '| Startup time (ms) | 2,000 (1,000-4,000) | 500 (200-800) | 0.2 (0.1-0.5) |'])

    def test_runs_without_kafka(self):
        result = bench('startup --rounds 1 --without kafka', KAFKA_HOME='/nonexistent')
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertRegex(result.stdout, r'\| Startup time \(ms\) \| [\d.,]+ \|\n')

    def test_warns_of_a_full_machine_and_of_queueing(self):
        rounds = [{'kafka': {'machine': 97, 'publish_p50': 8}, 'jackdaw': {'machine': 40, 'publish_p50': 6}},
                  {'kafka': {'machine': 70, 'publish_p50': 8}, 'jackdaw': {'machine': 40, 'publish_p50': 300}}, {'kafka': {'cpu': 1}}]
        self.assertEqual([warning.partition(' (')[0] for warning in comparison.saturation_warnings(rounds)],
                         ['Warning: Kafka was saturated in round 1', 'Warning: Jackdaw was saturated in round 2'])

    @unittest.skipUnless(all((servers.BIN / name).exists() for name in ('bench_floor', 'bench_load')), 'the benchmarks are not built')
    def test_compares_with_the_replicated_baseline(self):
        result = bench('wide-1-shard --rate-factor 0.2 --warm 0.2 --seconds 1 --without kafka --no-counts')
        self.assertEqual(result.returncode, 0, result.stderr)   # so every batch was consumed
        self.assertIn('| Metric | Baseline | Jackdaw | Jackdaw / Baseline |', result.stdout)
        self.assertRegex(result.stdout, r'\| CPU of all nodes \(us/request\)( \| [\d.,]+){3} \|\n')

    def test_commit_cost_reads_the_log_and_the_traffic(self):
        result = bench('commit-cost scale --brokers 2 --groups 20 --rate 100 --warm 0.2 --seconds 0.5 --without kafka')
        rows = dict(line.strip('| ').split(' | ') for line in result.stdout.splitlines() if line.startswith('| '))
        self.assertEqual(rows.get('Errors (count)'), '0', result.stderr)
        self.assertTrue(400 < float(rows['Log size (bytes/commit)'].replace(',', '')) < 10_000, rows)
        for traffic in 'Replication', 'All inter-node traffic':
            self.assertGreater(float(rows[f'{traffic} out of the busiest node (MB/s)']), 0)


class Dependencies(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.enterContext(mock.patch.object(dependencies, 'CACHE', self.directory))

    def test_kafka_home_must_contain_the_broker_jar(self):
        self.enterContext(mock.patch.dict(os.environ, KAFKA_HOME=str(self.directory)))
        with self.assertRaisesRegex(SystemExit, 'Invalid KAFKA_HOME'):
            dependencies.kafka_jars()
        (self.directory / 'libs').mkdir()
        (self.directory / 'libs/kafka_2.13-4.4.0.jar').touch()
        self.assertEqual(dependencies.kafka_jars(), self.directory / 'libs')

    def test_caches_only_a_successful_installation(self):
        with self.assertRaisesRegex(SystemExit, 'Command failed'):
            dependencies.cached('tool', lambda staging: dependencies.run(['sh', '-c', 'touch partial; false'], staging))
        dependencies.cached('tool', lambda staging: (staging / 'complete').touch())
        self.assertEqual(os.listdir(dependencies.cached('tool', self.fail)), ['complete'])


if __name__ == '__main__':
    unittest.main()

"""The options and rounds of benchmarks that start a new cluster for each measurement."""
import argparse
import pathlib
import signal
import sys
from collections.abc import Iterable, Mapping
from typing import TypeVar

from clusters import Before, Cluster, Floor, Jackdaw, Kafka
import report
from scenarios import Figure, Scenario

Key = TypeVar('Key')
Values = dict[str, float]
FAILURES = {'errors': Figure('Errors', 'count'), 'elections': Figure('Quorum elections', 'count')}
YARDSTICK = 'request_cpu'   # a scenario with this figure also runs the baseline
SATURATED_PERCENT, QUEUEING_MS = 90, 50


def increase(before: Mapping[Key, float], after: Mapping[Key, float]) -> dict[Key, float]:
    return {key: value - before.get(key, 0) for key, value in after.items()}


def warm_up_s(cluster: Cluster, options: argparse.Namespace) -> float:
    return options.warm_kafka if isinstance(cluster, Kafka) else options.warm


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError('expected an integer >= 1')
    return int(text)


def common_parser(description: str, scenarios: Mapping[str, Scenario], seconds: float, warm_kafka: float) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter,
                                     epilog='\n'.join(f'  {name:<15} {each.about}' for name, each in scenarios.items()))
    parser.add_argument('scenarios', nargs='*', metavar='SCENARIO', help='default: all')
    parser.add_argument('--rounds', type=positive, default=1, metavar='N', help='number of measured rounds (default: %(default)s)')
    parser.add_argument('--seconds', type=float, default=seconds, help='duration of each measurement (default: %(default)s)')
    parser.add_argument('--warm', type=float, default=3, metavar='SECONDS', help='unmeasured load before it (default: %(default)s)')
    parser.add_argument('--warm-kafka', type=float, default=warm_kafka, metavar='SECONDS', help='the same for Kafka (default: %(default)s)')
    parser.add_argument('--without', action='append', default=[], choices=['kafka', 'jackdaw', 'floor'],
                        help='skip this server; repeatable')
    parser.add_argument('--before', metavar='JACKDAWD', type=pathlib.Path, help='also compare with this jackdawd executable')
    return parser


def parse(parser: argparse.ArgumentParser, scenarios: Mapping[str, Scenario]) -> argparse.Namespace:
    options = parser.parse_args()
    for name in options.scenarios:
        if name not in scenarios:
            parser.error(f'unknown scenario {name}; choose from: {" ".join(scenarios)}')
    return options


def measure(scenario: Scenario, brokers: int, options: argparse.Namespace) -> list[dict[str, Values]]:
    skipped = {*options.without, *['before'] * (not options.before), *['kafka'] * (brokers > 0 and brokers > options.kafka_brokers_max)}
    baseline = [Floor] * (YARDSTICK in scenario.figures)
    servers = [server for server in (Jackdaw, Before, Kafka, *baseline) if server.name not in skipped]
    rounds: list[dict[str, Values]] = [{} for _ in range(options.rounds)]
    for turn, results in enumerate(rounds):
        for server in reversed(servers) if turn % 2 else servers:
            with server(brokers) as cluster:
                results[server.name] = scenario.measure(cluster, options)
            values = ', '.join(f'{name} {report.short(value)}' for name, value in results[server.name].items())
            print(f'  round {turn + 1} {server.name}: {values}', file=sys.stderr, flush=True)
    return rounds


def saturation_warnings(rounds: list[dict[str, Values]]) -> list[str]:
    """The CPU time of a saturated server shows the size of the machine, not the cost of the load."""
    return [f'Warning: {report.TITLES[server]} was saturated in round {turn + 1} (machine {values["machine"]:.0f}% busy, p50 publish '
            f'latency {report.short(values["publish_p50"])} ms), so its results are not comparable. Lower --rate-factor.'
            for turn, results in enumerate(rounds) for server, values in results.items()
            if 'machine' in values and (values['machine'] >= SATURATED_PERCENT or values['publish_p50'] >= QUEUEING_MS)]


def run(cases: Iterable[tuple[str, Scenario, int]], options: argparse.Namespace) -> None:
    """Prints a table for each title, scenario and broker count. A count of 0 selects three combined nodes."""
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))   # stops the nodes
    if options.before:
        Before.program = options.before.resolve()
    print(report.environment(options.without), end='\n\n', flush=True)
    failed, yardsticks = [], {}
    for title, scenario, brokers in cases:
        rounds = measure(scenario, brokers, options)
        rows = {name: row for name, row in report.summary(scenario, rounds).items() if row.keys() != {'unit'}}
        print(report.table(title, scenario, rows), *(f'{warning}\n' for warning in saturation_warnings(rounds)), sep='\n', flush=True)
        if YARDSTICK in rows:
            yardsticks[title] = rows[YARDSTICK]
        if any(results.get('jackdaw', {}).get(figure) for results in rounds for figure in FAILURES):
            failed.append(title)
    if len(yardsticks) > 1:
        figures = {title: Figure(f'`{title}`', 'us/request') for title in yardsticks}
        print(report.table('summary', Scenario('CPU of all nodes per Produce request', measure, figures), yardsticks), flush=True)
    if failed:
        sys.exit(f'Jackdaw had errors or quorum elections in: {", ".join(failed)}')

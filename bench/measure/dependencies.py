"""Apache Kafka and third-party load generators, installed into build/bench on first use."""
import functools
import hashlib
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Callable

ROOT = pathlib.Path(__file__).resolve().parents[2]
SETUP = ROOT / 'bench/setup'
CACHE = ROOT / 'build/bench'
DEPENDENCY_PLUGIN = 'org.apache.maven.plugins:maven-dependency-plugin:3.8.1'
PERFORMANCE_SOURCE = 'usr/share/doc/librdkafka-dev/examples/rdkafka_performance.c'
KIP_848_LIBRDKAFKA = '2.17.0'
INSTALL_PACKAGES = 'Run: ./dev deps bench'


def run(command: list[str], directory: pathlib.Path, fix: str = INSTALL_PACKAGES) -> None:
    try:
        result = subprocess.run(command, cwd=directory, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    except FileNotFoundError:
        sys.exit(f'Command not found: {command[0]}. {INSTALL_PACKAGES}')
    if result.returncode != 0:
        sys.exit(f'Command failed: {shlex.join(command)}\n{result.stdout[-2000:]}{result.stderr[-2000:]}\n{fix}')


def cached(name: str, install: Callable[[pathlib.Path], None]) -> pathlib.Path:
    """The directory gets its final name last, so an interrupted download is never mistaken for a complete one."""
    target = CACHE / name
    if not target.exists():
        print(f'Installing {target}', file=sys.stderr, flush=True)
        CACHE.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=CACHE) as scratch:
            staging = pathlib.Path(scratch, name)
            staging.mkdir()
            install(staging)
            staging.rename(target)
    return target


def java() -> str:
    home = os.environ.get('JAVA_HOME')
    return f'{home}/bin/java' if home else 'java'


def maven_jars(name: str, pom: pathlib.Path, fix: str = 'Check access to Maven Central.') -> pathlib.Path:
    """The directory with the runtime dependencies of `pom`."""
    return cached(f'{name}-{hashlib.sha256(pom.read_bytes()).hexdigest()[:8]}', lambda directory: run(
        ['mvn', '--batch-mode', '--quiet', '--strict-checksums', '--file', str(pom), f'-Dmaven.repo.local={CACHE}/maven',
         f'{DEPENDENCY_PLUGIN}:copy-dependencies', '-DincludeScope=runtime', f'-DoutputDirectory={directory}/libs'], directory,
        fix)) / 'libs'


def kafka_jars() -> pathlib.Path:
    if home := os.environ.get('KAFKA_HOME'):
        jars = pathlib.Path(home, 'libs').resolve()
        if not any(jars.glob('kafka_2.*.jar')):
            sys.exit(f'Invalid KAFKA_HOME: no Kafka broker jar in {jars}. '
                     'Point it to an extracted Kafka release, or unset it to download Kafka.')
        return jars
    return maven_jars('kafka', SETUP / 'pom.xml', 'Check access to Maven Central, or set KAFKA_HOME to an extracted Kafka release.')


def zookeeper_kafka_jars() -> pathlib.Path:
    """Kafka 2.8 and ZooKeeper: the oldest source that a cluster link supports."""
    return maven_jars('kafka-2.8', SETUP / 'kafka-2.8.xml')


def bridge_kafka_jars() -> pathlib.Path:
    """Kafka 3.9: the last release that can migrate from ZooKeeper to KRaft."""
    return maven_jars('kafka-3.9', SETUP / 'kafka-3.9.xml')


def mirror_maker_jars() -> pathlib.Path:
    return maven_jars('mirror-maker', SETUP / 'mirror-maker.xml')


def kafka_streams_jars() -> pathlib.Path:
    return maven_jars('kafka-streams', SETUP / 'kafka-streams.xml')


def kafka_release() -> str:
    return min((jar.stem for jar in kafka_jars().glob('kafka_2.*.jar')), key=len).partition('-')[2]


def copy_artifact(artifact: str, directory: pathlib.Path, fix: str) -> None:
    run(['mvn', '--batch-mode', '--quiet', '--strict-checksums', f'-Dmaven.repo.local={CACHE}/maven', f'{DEPENDENCY_PLUGIN}:copy',
         f'-Dartifact={artifact}', f'-DoutputDirectory={directory}'], directory, fix)


def kafka_artifact(name: str, classifier: str = '') -> pathlib.Path:
    """A jar of the broker's Kafka release, without its dependencies."""
    release = kafka_release()
    artifact = f'org.apache.kafka:{name}:{release}:jar:{classifier}'.rstrip(':')
    return next(cached(f'{name}-{release}', lambda directory: copy_artifact(
        artifact, directory, 'Check access to Maven Central. This benchmark needs Kafka 4.4 or later.')).glob('*.jar'))


def java_client_jars(release: str) -> pathlib.Path:
    """The directory with this release of kafka-clients and a logger, without compression codecs."""
    def install(directory: pathlib.Path) -> None:
        for artifact in f'org.apache.kafka:kafka-clients:{release}', 'org.slf4j:slf4j-api:1.7.36', 'org.slf4j:slf4j-simple:1.7.36':
            copy_artifact(artifact, directory, 'Check access to Maven Central.')
    return cached(f'java-client-{release}', install)


def kafka_directory_store() -> pathlib.Path:
    """The jar with LocalTieredStorage. A Kafka release has no remote storage plugin."""
    return kafka_artifact('kafka-storage', 'test-fixtures')


@functools.cache
def kafka_version() -> str:
    """The versions of Kafka and of the JVM that runs it."""
    try:
        jvm = subprocess.check_output([java(), '--version'], text=True).split()[:2]
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f'Cannot run Java: {error}. The benchmarks need Java 25. {INSTALL_PACKAGES}')
    return f'Apache Kafka {kafka_release()} on {" ".join(jvm)}'


def build_rdkafka_performance(directory: pathlib.Path) -> None:
    source = pathlib.Path('/', PERFORMANCE_SOURCE)
    if not source.exists():   # slim container images exclude /usr/share/doc
        run(['apt-get', 'download', 'librdkafka-dev'], directory, 'Run: apt-get update')
        run(['dpkg-deb', '--extract', str(next(directory.glob('*.deb'))), '.'], directory)
        source = directory / PERFORMANCE_SOURCE
    (directory / 'main.c').write_text(re.sub(r'(?m)^#include ".*$', '', source.read_text()))
    run(['cc', '-O2', '-D_GNU_SOURCE=', '-include', str(SETUP / 'rdkafka_shim.h'), 'main.c', '-lrdkafka', '-o', 'rdkafka_performance'],
        directory)


def rdkafka_performance() -> pathlib.Path:
    """librdkafka's load generator, which Debian ships only as source."""
    return cached('rdkafka-performance', build_rdkafka_performance) / 'rdkafka_performance'


def allocation_counter() -> pathlib.Path:
    """A library for LD_PRELOAD."""
    source = SETUP / 'count_allocations.c'
    return cached(f'count-allocations-{hashlib.sha256(source.read_bytes()).hexdigest()[:8]}', lambda directory: run(
        ['cc', '-O2', '-shared', '-fPIC', str(source), '-o', 'count_allocations.so'], directory)) / 'count_allocations.so'


def write_delayer() -> pathlib.Path:
    """A FUSE server that adds write latency to a block device."""
    source = SETUP / 'delayed_writes.c'
    return cached(f'delayed-writes-{hashlib.sha256(source.read_bytes()).hexdigest()[:8]}', lambda directory: run(
        ['cc', '-O2', '-pthread', str(source), '-o', 'delayed_writes'], directory)) / 'delayed_writes'


def download_librdkafka(directory: pathlib.Path) -> None:
    run([sys.executable, '-m', 'pip', 'install', '--no-deps', '--only-binary=:all:', '--target', '.',
         f'confluent-kafka=={KIP_848_LIBRDKAFKA}'], directory,
        'Check access to PyPI, or set JACKDAW_RDKAFKA to the shared library of librdkafka 2.12 or later.')


def kip_848_librdkafka() -> pathlib.Path:
    """Debian's librdkafka predates the consumer protocol. The confluent-kafka wheel bundles a newer one."""
    if library := os.environ.get('JACKDAW_RDKAFKA'):
        return pathlib.Path(library)
    return next(cached(f'librdkafka-{KIP_848_LIBRDKAFKA}', download_librdkafka).rglob('librdkafka*.so*'))

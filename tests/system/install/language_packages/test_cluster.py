"""Tests of the installed wheel, and of what both packages share. Run by language_packages_test.py and newcomer."""
import json
import os
import pathlib
import signal
import subprocess
import sys
import time
import urllib.request

import pytest
from jackdaw_kafka import Cluster, JackdawError

JACKDAW = pathlib.Path(sys.executable).with_name('jackdaw')
COMMANDS = {'wheel': JACKDAW, 'npm': 'node_modules/.bin/jackdaw'}
# Each starts a cluster, prints its directory, and waits.
RUNNERS = {
    'wheel': [sys.executable, '-c', 'import jackdaw_kafka; c = jackdaw_kafka.Cluster(nodes=3); print(c.dir, flush=True); input()'],
    'npm': ['node', '-e', 'require("jackdaw-kafka").startCluster({nodes: 3}).then((c) => {console.log(c.dir); process.stdin.resume()})'],
}


def cli(cluster, *arguments, **options):
    return subprocess.check_output([JACKDAW, '-b', cluster.bootstrap_servers, *arguments], text=True, **options)


def wait_until(condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def processes_in(tmpdir):
    """The processes whose TMPDIR is this directory. A zombie has no environment."""
    found = []
    for path in pathlib.Path('/proc').glob('[0-9]*'):
        try:
            if f'TMPDIR={tmpdir}'.encode() in (path / 'environ').read_bytes().split(b'\0'):
                found.append(int(path.name))
        except OSError:   # it has exited, or belongs to another user
            pass
    return found


@pytest.mark.jackdaw(nodes=3, topics={'events': 2}, overrides={'num.partitions': 7, 'auto.create.topics.enable': False})
def test_options_and_node_commands(jackdaw_cluster):
    cluster = jackdaw_cluster
    assert cluster.bootstrap_servers == ','.join(node.address for node in cluster.nodes())
    settings = cli(cluster, 'config', 'describe', 'broker', '1').split()
    assert settings[settings.index('num.partitions') + 1] == '7'
    assert settings[settings.index('auto.create.topics.enable') + 1] == 'false'
    cli(cluster, 'produce', 'events', '--partition', '1', input='one\n')

    for action, state in [(cluster.kill, 'stopped'), (cluster.start, 'running'), (cluster.pause, 'paused'), (cluster.resume, 'running'),
                          (cluster.stop, 'stopped')]:
        action(1)
        assert [node.state for node in cluster.nodes()] == [state, 'running', 'running']
    assert cluster.nodes()[0].pid is None
    assert cli(cluster, 'consume', 'events', '--from', 'beginning', '--until', 'end') == 'one\n'
    with urllib.request.urlopen(f'{cluster.schema_registry_url}/subjects') as response:   # now served by node 2
        assert json.load(response) == []
    with pytest.raises(JackdawError, match=r'kill 9 failed:\n.*9'):
        cluster.kill(9)


def test_dir_keeps_the_data(tmp_path):
    with Cluster(dir=tmp_path, topics={'events': 1}) as cluster:
        cli(cluster, 'produce', 'events', input='one\n')
    with Cluster(dir=tmp_path) as cluster:
        assert cli(cluster, 'consume', 'events', '--from', 'beginning', '--until', 'end') == 'one\n'


def test_topic_names_and_listeners():
    with Cluster(topics=['events', 'orders'], listeners=['other://127.0.0.2']) as cluster:
        assert cluster.listeners['OTHER'].startswith('127.0.0.2:')
        topics = subprocess.check_output([JACKDAW, '-b', cluster.listeners['OTHER'], 'topic', 'list'], text=True).split()
    assert {'events', 'orders'} <= set(topics)


def test_a_failure_shows_the_server_log(tmp_path):
    (tmp_path / 'test_failure.py').write_text('def test_failure(jackdaw_cluster): assert False')
    result = subprocess.run([sys.executable, '-m', 'pytest', '-q'], cwd=tmp_path, capture_output=True, text=True)
    assert result.returncode == 1
    assert 'Kafka Server started' in result.stdout.partition('node-1.log')[2]


@pytest.mark.parametrize('package', RUNNERS)
def test_a_noexec_mount_is_named(package, tmp_path):
    script = 'mount -t tmpfs -o noexec none "$JACKDAW_BIN"; install /bin/true "$JACKDAW_BIN/jackdaw"; echo mounted; exec "$@"'
    result = subprocess.run(['unshare', '--mount', '--map-root-user', 'sh', '-ec', script, '-', *RUNNERS[package]], text=True,
                            stdin=subprocess.DEVNULL, capture_output=True, env={**os.environ, 'JACKDAW_BIN': str(tmp_path)})
    if 'mounted' not in result.stdout:
        pytest.skip('cannot create a mount namespace')
    assert 'mounted with noexec' in result.stderr


def test_close_does_not_wait_for_another_holder_of_the_pipe():
    cluster = Cluster()
    with os.fdopen(os.dup(cluster._process.stdin.fileno()), 'wb'):   # as after a fork
        cluster.close()
    cluster.close()
    assert not cluster.dir.exists()


def test_a_startup_error_names_the_cause():
    with pytest.raises(JackdawError, match=r'(?s)failed to start.*num\.partitions'):
        Cluster(overrides={'num.partitions': 'many'})


def test_close_reports_a_crashed_node():
    cluster = Cluster()
    os.kill(cluster.nodes()[0].pid, signal.SIGKILL)
    wait_until(lambda: not cluster.dir.exists())
    with pytest.raises(JackdawError, match='exit status 1'):
        cluster.close()


def test_jackdaw_bin(tmp_path, monkeypatch):
    (tmp_path / 'jackdaw').touch(0o755)
    (tmp_path / 'jackdaw').write_text('#!/bin/sh\necho another program >&2; exit 1\n')
    for value, message in [('.', 'another program'), ('jackdaw', 'another program'), ('missing', 'Invalid JACKDAW_BIN')]:
        monkeypatch.setenv('JACKDAW_BIN', str(tmp_path / value))
        with pytest.raises(JackdawError, match=message):
            Cluster()


def test_the_server_command():
    assert subprocess.check_output([JACKDAW.with_name('jackdawd'), '--version'], text=True).startswith('jackdawd ')


@pytest.mark.parametrize('package', COMMANDS)
def test_the_command_forwards_output_and_exit_status(package):
    result = subprocess.run([COMMANDS[package], 'dev', '--', 'sh', '-c', 'echo $KAFKA_BOOTSTRAP_SERVERS; exit 7'], capture_output=True)
    assert (result.returncode, result.stdout[:10]) == (7, b'localhost:'), result.stderr


@pytest.mark.parametrize('package', COMMANDS)
def test_the_command_stops_on_sigterm(package):
    with subprocess.Popen([COMMANDS[package], '-o', 'json', 'dev', '--port', '0'], stdout=subprocess.PIPE) as process:
        directory = json.loads(process.stdout.readline())['dir']
        process.terminate()
    assert process.returncode == 0
    assert not os.path.exists(directory)


@pytest.mark.parametrize('package', RUNNERS)
def test_a_killed_runner_leaves_nothing(package, tmp_path):
    with subprocess.Popen(RUNNERS[package], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, start_new_session=True,
                          env={**os.environ, 'TMPDIR': str(tmp_path)}) as runner:
        assert pathlib.Path(runner.stdout.readline().strip()).parent == tmp_path
        assert len(processes_in(tmp_path)) >= 5   # the runner, the supervisor and three nodes
        os.killpg(runner.pid, signal.SIGKILL)
    wait_until(lambda: not processes_in(tmp_path))
    assert list(tmp_path.iterdir()) == []

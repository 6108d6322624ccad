"""For tests/system/install/kubernetes: evictions while one broker lags must not make the others reject writes."""
import json

from helm_release import CommandFailed, Load, step, wait_for

# A stopping broker waits only 30 seconds for an offline replica. It must wait longer for a lagging one.
OBSERVATION_MS = 40_000


class BacklogLoad(Load):
    """Writes without retries to the lagging partitions. Their leader stays the same, so no error is expected."""
    TOPICS = {'backlog': Load.TOPICS['probe']}


def execute(release, node, *command, text=''):
    return release.kubectl('exec', '-i', f'jackdaw-{node}', '--', *command, text=text)


def pod_field(release, node, path):
    return release.kubectl('get', f'pod/jackdaw-{node}', '--ignore-not-found', f'-o=jsonpath={{{path}}}')


def pod_uid(release, node):
    return pod_field(release, node, '.metadata.uid')


def is_ready(release, node):
    return pod_field(release, node, '.status.conditions[?(@.type=="Ready")].status') == 'True'


def await_replacement(release, node, old_uid):
    wait_for(f'a new pod {node}', lambda: pod_uid(release, node) not in ('', old_uid) and is_ready(release, node))


def evict(release, node):
    """Sends the same request as `kubectl drain`. Returns False if the PodDisruptionBudget blocks it."""
    eviction = {'apiVersion': 'policy/v1', 'kind': 'Eviction', 'metadata': {'name': f'jackdaw-{node}'}}
    path = f'/api/v1/namespaces/{release.namespace}/pods/jackdaw-{node}/eviction'
    try:
        release.kubectl('create', '--raw', path, '-f', '-', text=json.dumps(eviction))
    except CommandFailed as failure:
        if 'disruption budget' not in str(failure):
            raise
        return False
    return True


def throttle(release, rate):
    execute(release, 0, 'jackdaw', 'config', 'set', 'broker', '0', f'leader.replication.throttled.rate={rate}')


def install(release):
    release.upgrade(topics=[{'name': name, 'partitions': 10} for name in Load.TOPICS], config={'replica.lag.time.max.ms': 5000})
    # Process 1 of a container ignores a SIGSTOP from within the container.
    release.kubectl('patch', 'statefulset/jackdaw', '-p', '{"spec": {"template": {"spec": {"shareProcessNamespace": true}}}}')
    release.kubectl('rollout', 'status', 'statefulset/jackdaw', '--timeout=5m')
    execute(release, 0, 'kafka-topics', '--bootstrap-server=jackdaw:9092', '--create', '--topic=backlog',
            '--replica-assignment=' + ','.join(['0:1:2'] * 10), '--config=leader.replication.throttled.replicas=*')
    wait_for('the ISR', lambda: release.replicas('backlog') == [{0, 1, 2}] * 10)


def make_broker_2_lag(release):
    """The broker leaves the ISR while it is paused. The throttle then keeps it from catching up."""
    throttle(release, 1000)
    execute(release, 2, 'killall', '-STOP', 'jackdawd')
    try:
        records = ''.join(f'{number}{"x" * 100_000}\n' for number in range(100))
        execute(release, 0, 'jackdaw', '-b', 'jackdaw-0:9092', 'produce', 'backlog', text=records)
    finally:
        execute(release, 2, 'killall', '-CONT', 'jackdawd')
    wait_for('pod 2 to be unready', lambda: not is_ready(release, 2))
    wait_for('the disruption budget', lambda: release.kubectl('get', 'pdb/jackdaw', '-o=jsonpath={.status.disruptionsAllowed}') == '0')


def delete_needed_pod(release, backlog):
    """A deletion bypasses the budget, like an eviction just before the readiness probe fails."""
    def last_write_ms():
        return backlog.events('backlog', 'producer_send_success')[-1]['timestamp']

    old = pod_uid(release, 1)
    release.kubectl('delete', 'pod/jackdaw-1', '--wait=false')
    wait_for('the shutdown to wait', lambda: 'Shutdown is waiting' in release.kubectl('logs', 'jackdaw-1'))
    end = last_write_ms() + OBSERVATION_MS
    wait_for('writes during the shutdown', lambda: last_write_ms() > end)
    assert pod_uid(release, 1) == old and not is_ready(release, 2)
    throttle(release, 10**9)
    await_replacement(release, 1, old)


def evictions(release, _):
    with step('install'):
        install(release)
    client = release.start_client_pod()
    with step('lagging broker'):
        make_broker_2_lag(release)
    with Load(release, client, 'jackdaw:9092') as load:
        with BacklogLoad(release, client, 'jackdaw:9092') as backlog:
            with step('blocked evictions'):
                assert not evict(release, 0) and not evict(release, 1)
                assert 'backlog' in execute(release, 0, 'jackdaw', '-b', 'jackdaw-2:9092', 'topic', 'list')
            with step('deleted pod that waits for the lagging broker'):
                delete_needed_pod(release, backlog)
            backlog.verify()
            assert not backlog.events('backlog', 'producer_send_error')
        for node in range(3):
            with step(f'eviction of pod {node}'):
                old = pod_uid(release, node)
                wait_for('the eviction', lambda node=node: evict(release, node))
                await_replacement(release, node, old)
        load.verify()

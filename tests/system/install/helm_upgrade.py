"""For tests/system/install/kubernetes: an upgrade from the previous release that drains each broker before its pod restarts."""
import json
import re

from helm_release import Load, step

BROKERS = 3


def leaders(release):
    output = release.kubectl('exec', 'jackdaw-1', '--', 'kafka-topics', '--bootstrap-server=jackdaw:9092', '--describe')
    return set(map(int, re.findall(r'Leader: (\d+)', output)))


def images(release):
    return [release.kubectl('get', f'pod/jackdaw-{broker}', '-o=jsonpath={.spec.containers[0].image}') for broker in range(BROKERS)]


def update_from(release, broker):
    patch = {'spec': {'updateStrategy': {'rollingUpdate': {'partition': broker}}}}
    release.kubectl('patch', 'statefulset/jackdaw', '-p', json.dumps(patch))
    release.kubectl('rollout', 'status', 'statefulset/jackdaw', '--timeout=5m')


def upgrade(release, options):
    release.values['topics'] = [{'name': name, 'partitions': 10} for name in Load.TOPICS]
    repository, tag = options.old_image.rsplit(':', 1)
    with step('install the previous release'):
        release.upgrade(chart=options.old_chart, image={'repository': repository, 'tag': tag})
    with Load(release, release.start_client_pod(), 'jackdaw:9092') as load:
        update_from(release, BROKERS)
        release.upgrade()
        assert images(release) == [options.old_image] * BROKERS
        for broker in reversed(range(BROKERS)):
            with step(f'drain and upgrade broker {broker}'):
                release.jackdaw('cluster', 'drain', str(broker), '--wait')
                load.await_progress()
                assert leaders(release) == set(range(BROKERS)) - {broker}
                before = release.pods()
                update_from(release, broker)
                load.await_progress()
            assert images(release) == [options.old_image] * broker + [release.image] * (BROKERS - broker)
            assert len(before - release.pods()) == 1, 'another pod restarted'
            assert release.replicas('load') == [set(range(BROKERS))] * 10
        release.jackdaw('reassign', 'run', '--balance')
        assert leaders(release) == set(range(BROKERS))
        with step('rollback'):
            release.helm('rollback', 'jackdaw', '--wait')
        assert images(release) == [options.old_image] * BROKERS
        load.verify()
    release.helm('test', 'jackdaw')

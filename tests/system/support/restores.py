"""Takes snapshots of a tiered.TieredCluster, destroys its disks, and restores it from the bucket."""
import json
import os
import shutil
import subprocess

from support.broker import BIN
from support.tiered import ENVIRONMENT

SNAPSHOTS = 'jackdaw.remote.storage.snapshot.interval.ms=200'


def jackdaw(*arguments, text=''):
    return subprocess.run([BIN / 'jackdaw', *map(str, arguments)], input=text, capture_output=True, text=True, timeout=90,
                          check=False, env=os.environ | ENVIRONMENT)


def cli(*arguments, text=''):
    done = jackdaw(*arguments, text=text)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def restore(store, *options):
    return json.loads(cli('-o', 'json', 'storage', 'restore', '--from', f'file://{store}', *options))


def end_offsets(plan, topic):
    return [row['end'] for row in plan['partitions'] if row['topic'] == topic]


def contents(folder):
    return {path: path.read_bytes() for path in folder.rglob('*') if path.is_file()}


def destroy(processes):
    for process in processes:
        process.kill()
    for process in processes:
        shutil.rmtree(process.data)


def launch(process, plan):
    process.arguments += ['--override', f'jackdaw.cluster.id={plan["cluster_id"]}']
    return process.launch()

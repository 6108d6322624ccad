#!/usr/bin/env python3
"""The log for machines: an object a line, whatever clients are called, and levels that change while the broker runs."""
import json
import subprocess
import sys
import time

from support.broker import BIN, Broker


def jackdaw(broker, *arguments, status=0):
    done = subprocess.run([BIN / 'jackdaw', '-b', f'127.0.0.1:{broker.port}', *arguments], capture_output=True, text=True,
                          timeout=60, check=False)
    assert done.returncode == status, f'{arguments}: {done.stdout}{done.stderr}'
    return done.stdout + done.stderr


def requests_in(broker):
    """What the component `requests` said; each line must be an object."""
    written = broker.output()
    lines = [json.loads(line) for line in written[:written.rfind('\n') + 1].splitlines()]   # the last one may be under way
    common = {'time', 'level', 'node', 'component', 'message'}
    assert all(common < set(line) if line['component'] == 'events' else common == set(line) for line in lines), lines
    return [line['message'] for line in lines if line['component'] == 'requests' and line['level'] == 'debug']


def main():
    unkind = 'eve"\n{"level":"error","message":"all is lost"}\n\x1b[2J'
    with Broker(['jackdaw.log.format=json']) as broker:
        with broker.client() as client:
            client.client_id = unkind
            client.metadata()
            assert not requests_in(broker)
            jackdaw(broker, 'config', 'set', 'broker-logger', '1', 'requests=DEBUG')
            shown = json.loads(jackdaw(broker, '-o', 'json', 'config', 'describe', 'broker-logger', '1'))
            assert {row['name']: row['value'] for row in shown}['requests'] == 'DEBUG', shown
            client.metadata()
            until = time.monotonic() + 10
            while not any('all is lost' in message for message in requests_in(broker)):
                assert time.monotonic() < until, broker.output()
                time.sleep(0.01)
            jackdaw(broker, 'config', 'unset', 'broker-logger', '1', 'requests')
            client.client_id = 'nobody hears of it'
            client.metadata()
        told = jackdaw(broker, 'config', 'set', 'broker-logger', '1', 'kafka.server=DEBUG', status=1)
        assert 'Valid loggers: root, server, network' in told, told
        assert broker.stop() == 0
        assert 'nobody hears of it' not in broker.output(), broker.output()


if __name__ == '__main__':
    sys.exit(main())

"""Health checks and metrics over HTTP: what they say while a broker serves, and that a port that is taken is no reason to end."""
import concurrent.futures
import json
import re
import sys

from support.broker import Broker, free_port
from support.http_endpoints import get, wait_until_ready


def value(text, name, **labels):
    """The value of the series that has these labels."""
    for line in text.splitlines():
        found = re.fullmatch(r'([^{ ]+)(?:\{(.*)\})? (\S+)', line)
        if found and found.group(1) == name and all(f'{key}="{each}"' in (found.group(2) or '') for key, each in labels.items()):
            return float(found.group(3))
    raise SystemExit(f'no {name} {labels}')


def scrapes_at_once_get_what_each_asked_for(port):
    """One walk over the partitions serves all scrapes that want the same."""
    names = ['kafka_topic_partition_current_offset', 'kafka_server_brokertopicmetrics_messagesin_total'] * 20
    with concurrent.futures.ThreadPoolExecutor(len(names)) as scrapers:
        pages = scrapers.map(lambda name: get(port, f'/metrics?name[]={name}')[2], names)
    for name, page in zip(names, pages):
        assert {re.split('[{ ]', line)[0] for line in page.splitlines() if not line.startswith('#')} == {name}, page


def main():
    port = free_port()
    with Broker([f'jackdaw.http.listeners=http://localhost:{port}']) as broker:
        assert get(port, '/healthz')[0] == 200
        status, text = wait_until_ready(port)
        assert (status, json.loads(text)['status']) == (200, 'ready'), text
        assert get(port, '/nothing')[0] == 404
        with broker.client() as client:
            client.create_topic('counted', 2)
            for _ in range(3):
                client.produce('counted', 0, [b'hello'])
        status, kind, text = get(port, '/metrics')
        assert status == 200 and kind.startswith('text/plain'), kind
        assert value(text, 'kafka_server_brokertopicmetrics_messagesin_total', topic='counted') == 3, text[:2000]
        assert value(text, 'kafka_topic_partition_current_offset', topic='counted', partition='0') == 3
        scrapes_at_once_get_what_each_asked_for(port)
        assert get(port, '/metrics', Accept='application/openmetrics-text; version=1.0.0')[2].endswith('# EOF\n')
        with Broker([f'jackdaw.http.listeners=http://localhost:{port}']) as second:
            with second.client() as client:
                client.create_topic('served', 1)
            second.said('Failed to start an HTTP listener')
    other = Broker(['jackdaw.http.listeners=ftp://localhost:21'])
    status, said = other.refusal()
    assert status == 1 and 'http://HOST:PORT' in said, said


if __name__ == '__main__':
    sys.exit(main())

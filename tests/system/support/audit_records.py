"""Reads the audit logs of a console.Consoles cluster, and checks the structure of each record."""
import collections
import json
import time

ENABLE = 'jackdaw.audit.enable=true'
AUTHENTICATION, LIFECYCLE, API_ACTIVITY = 3002, 6002, 6003

Record = collections.namedtuple('Record', 'node operation principal result error service client_id token_id resources ranges count line')


def parse(line):
    """None for a lifecycle record."""
    fields = json.loads(line)
    assert fields['class_uid'] in (AUTHENTICATION, LIFECYCLE, API_ACTIVITY), line
    assert fields['type_uid'] == 100 * fields['class_uid'] + fields['activity_id'], line
    assert fields['category_uid'] == fields['class_uid'] // 1000, line
    assert fields['time'] > 1_700_000_000_000 and 'severity_id' in fields and {'product', 'version'} <= fields['metadata'].keys(), line
    if fields['class_uid'] == LIFECYCLE:
        return None
    extra, user = fields['unmapped'], fields['actor']['user']
    assert extra['result'] in ('success', 'denied', 'failed') and fields['src_endpoint'], line
    assert (extra['result'] == 'success') != bool(fields.get('status_code')), line
    service = fields['api']['service'] if fields['class_uid'] == API_ACTIVITY else fields['service']
    return Record(extra['node_id'], fields['metadata']['event_code'], user['name'], extra['result'], fields.get('status_code'),
                  service['name'], fields['actor'].get('app_name'), user.get('credential_uid'),
                  [(one['type'], one['name']) for one in fields.get('resources', ())],
                  [(one['partition'], one['first'], one['last']) for one in extra.get('offset_ranges', ())], fields.get('count', 1), line)


def text(cluster):
    """Without a line that a node is still writing."""
    files = [path for broker in cluster.brokers.values() for path in sorted(broker.folder.glob('data/audit/*.jsonl'))]
    return ''.join(content[:content.rfind('\n') + 1] for content in (path.read_text() for path in files))


def read(cluster):
    return [record for record in map(parse, text(cluster).splitlines()) if record]


def wait_for(cluster, expected, timeout_s=30):
    """Returns all records, once they include each (operation, principal, result). A result of None matches any."""
    deadline = time.monotonic() + timeout_s
    while True:
        records = read(cluster)
        missing = set(expected) - {(r.operation, r.principal, result) for r in records for result in (r.result, None)}
        if not missing:
            return records
        assert time.monotonic() < deadline, f'No audit record for {sorted(missing, key=str)}'
        time.sleep(0.05)

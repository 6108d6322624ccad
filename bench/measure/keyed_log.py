"""A topic of one partition whose records have keys in random order, and what the node does to its log."""
import json
import os
import re
import subprocess
import sys

from servers import BIN

HEADER_BYTES = 10   # of a record, besides key and value


def lines(gib, keys, record_bytes):
    """Keys that a multiplication spreads: each comes once before any comes again."""
    value = b'x' * max(0, record_bytes - HEADER_BYTES - 12)
    count = int(gib * 2**30 / record_bytes)
    at = 0
    for first in range(0, count, 10_000):
        block = []
        for _ in range(min(10_000, count - first)):
            at = (at + 982_451_653) % keys
            block.append(b'%012d:%s\n' % (at, value))
        yield b''.join(block)


class Topic:
    """`settings` are those of the topic, by Kafka's names."""

    def __init__(self, server, name, settings):
        self.server, self.name = server, name
        self.environment = {**os.environ, 'JACKDAW_BOOTSTRAP': f'127.0.0.1:{server.port}'}
        self.run('topic', 'create', name, '-p', '1', *(word for key, value in settings.items() for word in ('-c', f'{key}={value}')))

    def run(self, *arguments):
        return subprocess.run([BIN / 'jackdaw', *arguments], check=True, env=self.environment, capture_output=True, text=True).stdout

    def set(self, key, value):
        self.run('config', 'set', 'topic', self.name, f'{key}={value}')

    def fill(self, gib, keys, record_bytes=100):
        with subprocess.Popen([BIN / 'jackdaw', 'produce', self.name, '-k', ':', '-p', '0'], stdin=subprocess.PIPE,
                              stdout=subprocess.DEVNULL, env=self.environment) as producer:
            for block in lines(gib, keys, record_bytes):
                producer.stdin.write(block)
            producer.stdin.close()
        if producer.returncode:
            sys.exit(f'Produce failed (topic={self.name})')

    def mib(self):
        """As DescribeLogDirs tells it."""
        told = json.loads(self.run('-o', 'json', 'cluster', 'log-dirs', '--partitions', '-t', self.name))
        return sum(row['size'] for row in told['partitions']) / 2**20

    def is_clean(self):
        if self.server.name == 'kafka':
            return self.is_clean_in_kafka()
        now = json.loads(self.run('-o', 'json', 'log', 'explain', f'{self.name}-0'))
        if now['cannot_be_compacted']:
            sys.exit(f"Compaction failed (topic={self.name}): {now['cannot_be_compacted']}")
        return now['dirty_bytes'] == 0 and not now['is_being_compacted']

    def is_clean_in_kafka(self):
        """Kafka tells nobody how far it is but the file that it writes for itself."""
        data = self.server.data
        told = '\n'.join(path.read_text() for path in data.rglob('cleaner-offset-checkpoint'))
        found = re.search(rf'^{re.escape(self.name)} 0 (\d+)$', told, re.MULTILINE)
        active = max(int(path.stem) for path in next(data.rglob(f'{self.name}-0')).glob('*.log'))
        return bool(found) and int(found.group(1)) >= active

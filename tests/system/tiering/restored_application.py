"""An exactly-once application whose topics and offsets the tests restore."""
import itertools
import time

from support import group, kafka
from support.restores import cli


class Application:
    """For each order, writes an invoice, updates a store and commits the group's offset in one transaction."""

    def __init__(self, cluster, name):
        self.cluster, self.name, self.sequences = cluster, name, {'invoices': itertools.count(), 'state': itertools.count()}
        producer = cluster.request('init_producer_id', 1, transactional_id=name, transaction_timeout_ms=600_000)
        self.ids = {'transactional_id': name, 'producer_id': producer['producer_id'], 'producer_epoch': producer['producer_epoch']}
        self.position = cluster.ask(lambda client: group.committed_offsets(client, name, 'orders', [0]))[0]
        self.steps = self.run()

    def write(self, topic, key, value):
        batch = kafka.record_batch([value and value.encode()], self.ids['producer_id'], self.ids['producer_epoch'],
                                   next(self.sequences[topic]), int(time.time() * 1000), 0x10, f'{self.name}-{key}'.encode())
        self.cluster.request('produce', 7, transactional_id=self.name, acks=-1, timeout_ms=4000,
                             topic_data=[{'name': topic, 'partition_data': [{'index': 0, 'records': batch}]}])

    def run(self):
        """Yields while a transaction is open. Every third one is aborted."""
        for attempt in itertools.count(1):
            order, is_committed = self.position, attempt % 3 != 0
            self.cluster.request('add_partitions_to_txn', 1, **{f'v3_and_below_{key}': value for key, value in self.ids.items()},
                                 v3_and_below_topics=[{'name': topic, 'partitions': [0]} for topic in self.sequences])
            self.write('invoices', order, 'invoice' if is_committed else 'aborted')
            self.write('state', order, 'latest' if is_committed else 'aborted')
            yield
            self.write('state', order - 1, None)
            self.cluster.request('add_offsets_to_txn', 1, group_id=self.name, **self.ids)
            self.cluster.request('txn_offset_commit', 2, group_id=self.name, **self.ids, topics=[
                {'name': 'orders', 'partitions': [{'partition_index': 0, 'committed_offset': order + 1}]}])
            self.cluster.request('end_txn', 1, committed=is_committed, **self.ids)
            self.position += is_committed


def advance(applications, transactions):
    for application in applications * transactions:
        next(application.steps)


def committed_records(servers, topic):
    lines = cli('-b', servers, 'consume', topic, '--committed', '--until', 'end', '--null', '-', '-F', '%k %v\\n')
    return [tuple(line.split()) for line in lines.splitlines()]


def now_ms():
    """Later than the modification time of every existing object, and earlier than that of every later one."""
    time.sleep(0.05)
    now = int(time.time() * 1000)
    time.sleep(0.05)
    return now

"""A transactional producer that fills the segments of a tiered topic."""
from support import kafka
from support.tiered import HOUR, SEGMENT

TRANSACTIONAL, CONTROL = 0x10, 0x20


class Producer:
    """Writes one segment of a topic, in a transaction if it has a name."""

    def __init__(self, topic, name=None):
        self.topic, self.request = topic, topic.cluster.request
        self.identity = {'transactional_id': name and f'{topic.name}-{name}'}
        response = self.request('init_producer_id', 2, transaction_timeout_ms=600_000, **self.identity)
        self.identity |= {key: response[key] for key in ('producer_id', 'producer_epoch')}
        topic.timestamp_ms += HOUR
        self.batch = kafka.record_batch([str(name).encode()] * SEGMENT, response['producer_id'],
                                        response['producer_epoch'], 0, topic.timestamp_ms, TRANSACTIONAL if name else 0)
        if name:
            fields = self.identity | {'topics': [{'name': topic.name, 'partitions': [0]}]}
            self.request('add_partitions_to_txn', 3, **{f'v3_and_below_{key}': value for key, value in fields.items()})
        self.offset = self.send()

    def send(self):
        data = [{'name': self.topic.name, 'partition_data': [{'index': 0, 'records': self.batch}]}]
        response = self.request('produce', 9, transactional_id=self.identity['transactional_id'], acks=-1,
                                timeout_ms=4000, topic_data=data)
        return response['responses'][0]['partition_responses'][0]['base_offset']

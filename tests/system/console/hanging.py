"""Creates a hanging transaction. A new leader would abort one that is written into a segment."""
from support import api, kafka


def create(connection, topic):
    """Appends a marker and an open record to partition 0, which the connection's broker leads. Returns the producer ID."""
    def request(name, version, **fields):
        return api.patiently(lambda: connection.ask(name, version, **fields))
    producer = request('init_producer_id', 1, transactional_id='hanging', transaction_timeout_ms=600_000)
    identity = {'producer_id': producer['producer_id'], 'producer_epoch': producer['producer_epoch']}
    # After this marker, the leader rejects those of the coordinator, which does not retry them.
    request('write_txn_markers', 1, markers=[{**identity, 'transaction_result': False, 'coordinator_epoch': 1_000_000,
                                              'topics': [{'name': topic, 'partition_indexes': [0]}]}])
    request('add_partitions_to_txn', 3, v3_and_below_transactional_id='hanging', v3_and_below_topics=[{'name': topic, 'partitions': [0]}],
            **{f'v3_and_below_{name}': value for name, value in identity.items()})
    batch = kafka.record_batch([b'orphan'], *identity.values(), 0, attributes=kafka.TRANSACTIONAL)
    request('produce', 9, transactional_id='hanging', acks=-1, timeout_ms=20_000,
            topic_data=[{'name': topic, 'partition_data': [{'index': 0, 'records': batch}]}])
    request('end_txn', 3, transactional_id='hanging', committed=False, **identity)
    return producer['producer_id']

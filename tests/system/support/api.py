"""Any request in any version, as a dictionary, to one broker; errors in answers are exceptions.

    with api.Connection(port) as client:
        client.ask('metadata', 12, topics=None)['topics']
"""
import pathlib
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / 'compatibility'))

import codec
from support import kafka
import telling

# What a client answers with another try.
PASSING = {'UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID', 'LEADER_NOT_AVAILABLE', 'NOT_LEADER_OR_FOLLOWER', 'REQUEST_TIMED_OUT',
           'COORDINATOR_LOAD_IN_PROGRESS', 'COORDINATOR_NOT_AVAILABLE', 'NOT_COORDINATOR', 'NOT_CONTROLLER', 'CONCURRENT_TRANSACTIONS',
           'OFFSET_NOT_AVAILABLE', 'FENCED_LEADER_EPOCH', 'UNKNOWN_LEADER_EPOCH', 'KAFKA_STORAGE_ERROR', 'NOT_ENOUGH_REPLICAS',
           'NOT_ENOUGH_REPLICAS_AFTER_APPEND', 'BROKER_NOT_AVAILABLE', 'REPLICA_NOT_AVAILABLE', 'ELIGIBLE_LEADERS_NOT_AVAILABLE',
           'PREFERRED_LEADER_NOT_AVAILABLE', 'INCONSISTENT_TOPIC_ID'}


class Refused(ValueError):
    """The answer names errors that the asker didn't allow for."""

    def __init__(self, api, errors, said):
        super().__init__(f'{api}: {said}')
        self.errors = errors

    def is_passing(self):
        return self.errors <= PASSING


def errors(values):
    """The codes of all rows of an answer, by Kafka's names; without NONE."""
    if isinstance(values, list):
        return set().union(*map(errors, values))
    if not isinstance(values, dict):
        return set()
    own = {codec.errors().get(value, str(value)) for name, value in values.items() if name.endswith('error_code') and value}
    return own.union(*map(errors, values.values()))


class Connection(kafka.Client):
    def send_request(self, api, version, **values):
        """The correlation id; take_answer() reads what comes back."""
        self.correlation_id += 1
        self.send_frame(codec.request_header(api, version, self.correlation_id, 'system-test') + codec.request_body(api, version, values))
        return self.correlation_id

    def take_answer(self, api, version):
        _, reader = self.receive()
        return codec.answer(api, version, reader.data[reader.at:])

    def ask(self, api, version, allowed=(), **values):
        return self.ask_at_once(api, version, [values], allowed)[0]

    def ask_at_once(self, api, version, questions, allowed=()):
        """Several requests without waiting in between; their answers."""
        for values in questions:
            self.send_request(api, version, **values)
        answers = [self.take_answer(api, version) for _ in questions]
        for answer in answers:
            if found := errors(answer) - set(allowed):
                raise Refused(api, found, telling.summary(api, version, answer))
        return answers

    def versions(self):
        """{api: the newest version that is answered}"""
        rows = self.ask('api_versions', 3, client_software_name='system-test', client_software_version='1')['api_keys']
        newest = {row['api_key']: row['max_version'] for row in rows}
        return {name: newest[description.key] for name, description in codec.apis().items() if description.key in newest}


def patiently(question, timeout_s=30):
    """The answer to question(), once it has one: what passes by itself is asked again."""
    deadline = time.monotonic() + timeout_s
    while True:
        try:
            return question()
        except Refused as refused:
            if not refused.is_passing() or time.monotonic() > deadline:
                raise
        time.sleep(0.01)

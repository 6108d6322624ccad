"""Random sequences of transactional requests, and what one broker answers to them.

A sequence is drawn from its seed alone, so that every broker is asked the same. Only ids and epochs follow from the answers: a producer's
current ones are the last that it was given.
"""
import random
import time

import codec
from support import kafka
from asking import Server

TIMEOUT_MS = 600_000
NOBODY = -1, -1
LAST = 32767   # epoch
HERE, AWAY = 'here', 'away'   # topics: led by the coordinator's node; led by another one, which can be stopped
LOADING = 'COORDINATOR_LOAD_IN_PROGRESS'
PREPARED = 'PrepareCommit', 'PrepareAbort'
NOT_IN_IT = 'INVALID_TXN_STATE', 'TRANSACTION_ABORTABLE'   # which of them Kafka says depends on what else it verifies at that moment
LAST_STEP = 'the offset of its group'
OUTSIDE = 'not in the transaction'
CLAIMS = ('current',) * 12 + ('previous',) * 5 + ('next',) * 2 + ('future', 'oldest', 'other id', 'other id, epoch 0', 'epoch -1')
STEPS = (*('add',) * 5, *('add_as_broker',) * 2, *('verify',) * 2, *('add_group',) * 2, *('commit_offset',) * 4, *('produce',) * 4,
         *('end',) * 8, *('init',) * 2)
VERSIONS = {'end': (4, 5, 5), 'commit_offset': (3, 4, 5), 'produce': (11, 12, 12)}
TRANSACTIONAL = 16   # an attribute of batches


def drawn_step(draw):
    """(name, whose id and epoch, version, an argument)."""
    name = draw.choice(STEPS)
    claim = draw.choice(CLAIMS)
    if name == 'init':
        claim = draw.choice((claim, claim, 'nobody'))
    return name, claim, draw.choice(VERSIONS.get(name, (0,))), draw.random() < 0.6


def drawn_sequence(seed, has_producer):
    """Steps before, while, and after the markers of a transaction can't be written."""
    draw = random.Random(seed)
    before = [('init', 'nobody', 0, True)] * (not has_producer) + [drawn_step(draw) for _ in range(draw.randint(0, 8))]
    held = [('add', 'current', 0, False), ('end', 'current', draw.choice((4, 5, 5)), draw.random() < 0.6)]
    if draw.random() < 0.2:
        held[1] = 'init', draw.choice(('nobody', 'current')), 0, True
    held += [drawn_step(draw) for _ in range(draw.randint(1, 6))]
    return before, held, [drawn_step(draw) for _ in range(draw.randint(3, 12))]


class Sequence:
    """One transactional id, the group of the same name, and what was said of both."""

    def __init__(self, address, name, topics, start=None):
        self.server, self.name, self.topics, self.said = Server(*address), name, topics, []
        self.known = [start] if start else []   # each id and epoch that the producer was given
        self.ids = [start[0]] if start else []
        self.count = 0          # of committed offsets
        self.sequences = {}     # the next one of each id and epoch

    def letter(self, producer_id):
        """Brokers give different ids: the first that is seen is A."""
        if producer_id < 0:
            return str(producer_id)
        if producer_id not in self.ids:
            self.ids.append(producer_id)
        return chr(ord('A') + self.ids.index(producer_id))

    def claimed(self, claim):
        producer_id, epoch = current = self.known[-1] if self.known else NOBODY
        return {'nobody': NOBODY, 'current': current,
                'previous': self.known[-2] if len(self.known) > 1 else (producer_id, max(epoch - 1, 0)),
                'oldest': self.known[0] if self.known else NOBODY,
                'next': (producer_id, min(epoch + 1, LAST)), 'future': (producer_id, min(epoch + 4, LAST)),
                'epoch -1': (producer_id, -1),
                'other id': (producer_id + 1_000_000, epoch), 'other id, epoch 0': (producer_id + 1_000_000, 0)}[claim]

    def ask(self, api, version, **values):
        answer = self.server.ask(api, version, values)
        assert isinstance(answer, dict), f'{api} {version} {values}: {answer}'
        return answer

    def run(self, steps, waits=True):
        if self.said and waits:
            self.state(waits)
        for step in steps:
            name, claim, version, argument = step
            producer_id, epoch = self.claimed(claim)
            who = {'transactional_id': self.name, 'producer_id': producer_id, 'producer_epoch': epoch}
            code, given = getattr(self, name)(who, version, argument)
            if given:
                self.known.append(given)
            outcome = codec.errors().get(code, str(code)) + (f' {self.letter(given[0])}/{given[1]}' if given else '')
            aborts = name == 'init' and outcome == 'CONCURRENT_TRANSACTIONS'
            self.said.append((f'{name} {version} {argument} by {claim}', f'{self.letter(producer_id)}/{epoch}',
                              OUTSIDE if name in ('commit_offset', 'produce') and outcome in NOT_IN_IT else outcome,
                              self.state(waits, aborts)))

    def state(self, waits, aborts=False):
        """As DescribeTransactions tells it. Waits until the markers are written, or until an abort is decided. Left out is what differs by
        design: Jackdaw's offsets aren't in a partition, and Kafka doesn't name partitions of a prepared transaction that have their marker.
        """
        end = time.monotonic() + 30
        while True:
            row = self.ask('describe_transactions', 0, transactional_ids=[self.name])['transaction_states'][0]
            state = row['transaction_state']
            if not (waits and state in PREPARED) and not (aborts and state == 'Ongoing'):
                topics = {t['topic'] for t in row['topics']} if state not in PREPARED else ()
                return ' '.join([f'{state} {self.letter(row["producer_id"])}/{row["producer_epoch"]}',
                                 *(name for name, topic in self.topics.items() if topic in topics)])
            assert time.monotonic() < end, f'{self.name}: {row}, for 30 s'
            time.sleep(0.003)

    def committed_offset(self):
        answer = self.ask('offset_fetch', 7, group_id=self.name, require_stable=True,
                          topics=[{'name': self.topics[HERE], 'partition_indexes': [0]}])
        row = answer['topics'][0]['partitions'][0]
        code = codec.errors()[row['error_code'] or answer['error_code']]
        self.said.append((LAST_STEP, '', code, str(row['committed_offset'])))

    # ---- steps: (error code, the id and epoch that the producer is given, if any)

    def init(self, who, _, __):
        while codec.errors()[(r := self.ask('init_producer_id', 5, **who, transaction_timeout_ms=TIMEOUT_MS))['error_code']] == LOADING:
            time.sleep(0.01)   # Kafka's brokers get new ids for producers now and then
        return r['error_code'], (r['producer_id'], r['producer_epoch']) if not r['error_code'] else None

    def partition(self, is_here):
        return [{'name': self.topics[HERE if is_here else AWAY], 'partitions': [0]}]

    def add(self, who, _, is_here):
        r = self.ask('add_partitions_to_txn', 3, v3_and_below_topics=self.partition(is_here),
                     **{f'v3_and_below_{name}': value for name, value in who.items()})
        return r['results_by_topic_v3_and_below'][0]['results_by_partition'][0]['partition_error_code'], None

    def add_as_broker(self, who, _, is_here, only_verify=False):
        r = self.ask('add_partitions_to_txn', 5, transactions=[{**who, 'verify_only': only_verify, 'topics': self.partition(is_here)}])
        rows = r['results_by_transaction'][0]['topic_results']
        return r['error_code'] or rows[0]['results_by_partition'][0]['partition_error_code'], None

    def verify(self, who, version, is_here):
        return self.add_as_broker(who, version, is_here, True)

    def add_group(self, who, _, __):
        return self.ask('add_offsets_to_txn', 4, **who, group_id=self.name)['error_code'], None

    def commit_offset(self, who, version, _):
        self.count += 1
        r = self.ask('txn_offset_commit', version, **who, group_id=self.name, topics=[{'name': self.topics[HERE], 'partitions': [
            {'partition_index': 0, 'committed_offset': self.count, 'committed_metadata': ''}]}])
        return r['topics'][0]['partitions'][0]['error_code'], None

    def produce(self, who, version, _):
        """Two records for the topic that is led here."""
        producer = who['producer_id'], who['producer_epoch']
        sequence = self.sequences.get(producer, 0)
        records = kafka.record_batch([b'value'] * 2, *producer, sequence, attributes=TRANSACTIONAL)
        r = self.ask('produce', version, transactional_id=self.name, acks=-1, timeout_ms=5000, topic_data=[
            {'name': self.topics[HERE], 'partition_data': [{'index': 0, 'records': records}]}])
        code = r['responses'][0]['partition_responses'][0]['error_code']
        self.sequences[producer] = sequence + 2 * (code == 0)
        return code, None

    def end(self, who, version, commits):
        r = self.ask('end_txn', version, **who, committed=commits)
        return r['error_code'], (r['producer_id'], r['producer_epoch']) if r.get('producer_id', -1) >= 0 else None


def made_topics(scenario):
    """On two nodes: 1, which coordinates, and 2."""
    found = {}
    for topic, node in (HERE, 1), (AWAY, 2):
        found[topic] = f'{topic}-{scenario["name"]}'
        scenario.do('create_topics', topics=[{'name': found[topic], 'num_partitions': -1, 'replication_factor': -1,
                                             'assignments': [{'partition_index': 0, 'broker_ids': [node]}]}])
    return found

"""The seeded writes of an aged topic. Each kind of batch occurs with every seed; the seed determines the rest."""
from support import inventory
from aged_batches import CODECS
from aged_topic import DAY_MS, Entry, Producer, Topic

COUNTER = b'counter'   # a key whose updates are all superseded, except the last
# With an index entry per batch, a segment has at most five batches, and the cleaner cannot merge it into a larger one.
SMALL_SEGMENTS = {'segment_ms': 100, 'index_interval_bytes': 0, 'segment_index_bytes': 48, 'file_delete_delay_ms': 0}
# No dirty ratio exceeds 1, so the cleaner ignores later records. One response can hold many of them.
STABLE = {'min_cleanable_dirty_ratio': 1.0, 'segment_ms': DAY_MS, 'segment_index_bytes': 1 << 20}
COMPACTED = {'cleanup_policy': 'compact', 'min_cleanable_dirty_ratio': 0.0, 'delete_retention_ms': 1}


def value(topic: Topic) -> bytes:
    return b'%s-%d' % (topic.name.encode(), topic.random.randrange(10**6)) + b'.' * topic.random.randrange(60)


def permanent_entry(topic: Topic) -> Entry:
    return b'unique-%d' % topic.random.getrandbits(48), value(topic)


def random_entry(topic: Topic) -> Entry:
    key = b'key-%d' % topic.random.randrange(topic.random.choice((4, 40)))
    return key, None if topic.random.random() < 0.15 else value(topic)


def write_superseded_run(topic: Topic, key: bytes | None = COUNTER) -> None:
    """Compaction keeps the last five batches of both producers, which makes a run of empty batches longer than a segment."""
    producers = [topic.producer(), topic.producer()]
    for producer in producers * 6:
        topic.write([(key, value(topic)) for _ in range(topic.random.randint(1, 3))], producer, topic.random.choice(CODECS))


def write_interleaved(topic: Topic, producers: list[Producer | None], batches: int) -> None:
    """Transactions overlap each other and the other producers' batches."""
    for _ in range(batches):
        producer = topic.random.choice(producers)
        topic.write([random_entry(topic) for _ in range(topic.random.randint(1, 5))], producer, topic.random.choice(CODECS))
        if producer and producer.transaction and topic.random.random() < 0.4:
            topic.end_transaction(producer, topic.random.random() < 0.6)
    for producer in producers:
        if producer and producer.transaction:
            topic.end_transaction(producer, topic.random.random() < 0.6)


def write_deletion(topic: Topic, producer: Producer) -> None:
    """A committed record, an aborted update of it, and its tombstone."""
    key, first_value = permanent_entry(topic)
    for entries, is_committed in ([(key, first_value), permanent_entry(topic)], True), ([(key, b'aborted')], False):
        topic.write(entries, producer)
        topic.end_transaction(producer, is_committed)
    topic.write([(key, None)])


def write_nested_aborts(topic: Topic, outer: Producer, inner: Producer) -> None:
    """The markers have the opposite order of the first offsets. The transaction index lists transactions by their markers."""
    for producer in outer, inner, None, outer:
        topic.write([permanent_entry(topic)], producer)
    for producer in inner, outer:
        topic.end_transaction(producer, is_committed=False)


def write_transactions(topic: Topic, random_batches: int) -> None:
    transactional = [topic.producer(f'{topic.name}-{number}') for number in range(2)]
    write_interleaved(topic, [None, topic.producer(), *transactional], random_batches)
    write_deletion(topic, transactional[0])
    write_nested_aborts(topic, *transactional)


def write_every_codec(topic: Topic) -> None:
    """Compaction removes the middle and the last record of each batch, so the batch's last offset has no record."""
    for codec in topic.random.sample(CODECS, len(CODECS)):
        topic.write([entry for _ in range(2) for entry in (permanent_entry(topic), (COUNTER, value(topic)))], codec=codec)


def write_round(topic: Topic, random_batches: int) -> None:
    """Starts with superseded batches, so that a leader epoch that starts here rests on an empty batch."""
    write_superseded_run(topic)
    write_transactions(topic, random_batches)
    write_every_codec(topic)


def write_empty_tail(topic: Topic) -> None:
    """Records without a key are the only ones that compaction removes from the end of a log in its first pass."""
    write_every_codec(topic)
    write_superseded_run(topic, key=None)
    topic.configure(**COMPACTED)
    topic.compact()
    topic.configure(**STABLE)


def start_inside_a_batch(topic: Topic) -> None:
    """Deletes the first record of one of the first compressed batches."""
    compressed = {batch.base for batch in topic.stored_batches() if batch.attributes & inventory.COMPRESSION}
    candidates = [batch for batch in topic.model.batches if batch.base in compressed and len(batch.records) > 1]
    topic.delete_records(topic.random.choice(candidates[:3]).records[1].offset)

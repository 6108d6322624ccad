"""Producers and consumers of librdkafka, the library behind most clients that aren't written in Java, by its C interface: every Python
can load it, and any version of it. JACKDAW_LIBRDKAFKA names another one than the system's."""
import contextlib
import ctypes
import os
import pathlib

ERROR_TEXT_BYTES = 512
PRODUCER, CONSUMER = 0, 1
COPY = 0x2   # RD_KAFKA_MSG_F_COPY
QUEUE_FULL = -184
NO_OFFSET = -1001   # RD_KAFKA_OFFSET_INVALID
API_TIMEOUT_MS = 2000   # a commit waits so long for records that can't be sent any more before it says that


class Message(ctypes.Structure):
    """rd_kafka_message_t"""
    _fields_ = [('error', ctypes.c_int), ('topic', ctypes.c_void_p), ('partition', ctypes.c_int32), ('payload', ctypes.c_void_p),
                ('size', ctypes.c_size_t), ('key', ctypes.c_void_p), ('key_size', ctypes.c_size_t), ('offset', ctypes.c_int64),
                ('private', ctypes.c_void_p)]


DELIVERED = ctypes.CFUNCTYPE(None, ctypes.c_void_p, ctypes.POINTER(Message), ctypes.c_void_p)


def load(default='librdkafka.so.1'):
    library = ctypes.CDLL(os.environ.get('JACKDAW_LIBRDKAFKA', default))
    pointer, text, number = ctypes.c_void_p, ctypes.c_char_p, ctypes.c_int
    for name, returns, takes in (
            ('conf_new', pointer, []),
            ('conf_set', number, [pointer, text, text, text, ctypes.c_size_t]),
            ('conf_set_dr_msg_cb', None, [pointer, DELIVERED]),
            ('new', pointer, [number, pointer, text, ctypes.c_size_t]),
            ('topic_new', pointer, [pointer, text, pointer]),
            ('produce', number, [pointer, ctypes.c_int32, number, text, ctypes.c_size_t, pointer, ctypes.c_size_t, pointer]),
            ('last_error', number, []),
            ('err2str', text, [number]),
            ('fatal_error', number, [pointer, text, ctypes.c_size_t]),
            ('poll', number, [pointer, number]),
            ('flush', number, [pointer, number]),
            ('topic_destroy', None, [pointer]),
            ('destroy', None, [pointer]),
            ('version_str', text, []),
            ('init_transactions', pointer, [pointer, number]),
            ('begin_transaction', pointer, [pointer]),
            ('commit_transaction', pointer, [pointer, number]),
            ('abort_transaction', pointer, [pointer, number]),
            ('send_offsets_to_transaction', pointer, [pointer, pointer, pointer, number]),
            ('consumer_group_metadata_new', pointer, [text]),
            ('consumer_group_metadata_destroy', None, [pointer]),
            ('error_string', text, [pointer]),
            ('error_is_fatal', number, [pointer]),
            ('error_is_retriable', number, [pointer]),
            ('error_txn_requires_abort', number, [pointer]),
            ('error_destroy', None, [pointer]),
            ('topic_partition_list_new', pointer, [number]),
            ('topic_partition_list_add', pointer, [pointer, text, ctypes.c_int32]),
            ('topic_partition_list_set_offset', number, [pointer, text, ctypes.c_int32, ctypes.c_int64]),
            ('topic_partition_list_destroy', None, [pointer]),
            ('poll_set_consumer', number, [pointer]),
            ('subscribe', number, [pointer, pointer]),
            ('assign', number, [pointer, pointer]),
            ('commit', number, [pointer, pointer, number]),
            ('consumer_poll', ctypes.POINTER(Message), [pointer, number]),
            ('consumer_close', number, [pointer]),
            ('message_destroy', None, [ctypes.POINTER(Message)])):
        function = getattr(library, 'rd_kafka_' + name)
        function.restype, function.argtypes = returns, takes
    return library


LIBRARY = load()


def use_wheel():
    """Switches to the librdkafka of the confluent-kafka wheel in requirements.txt. Call it before creating any client."""
    global LIBRARY
    directory = pathlib.Path(__file__).resolve().parents[3] / 'build/tools/python/confluent_kafka.libs'
    path = next(directory.glob('librdkafka*.so*'), None)
    if not path and 'JACKDAW_LIBRDKAFKA' not in os.environ:
        raise SystemExit(f'{directory} has no librdkafka. Run ./dev deps test.')
    LIBRARY = load(str(path))


def version():
    return LIBRARY.rd_kafka_version_str().decode()


def configured(settings):
    text = ctypes.create_string_buffer(ERROR_TEXT_BYTES)
    conf = LIBRARY.rd_kafka_conf_new()
    for key, value in settings.items():
        if LIBRARY.rd_kafka_conf_set(conf, key.encode(), str(value).encode(), text, len(text)) != 0:
            raise ValueError(text.value.decode())
    return conf


def new_client(kind, conf):
    text = ctypes.create_string_buffer(ERROR_TEXT_BYTES)
    handle = LIBRARY.rd_kafka_new(kind, conf, text, len(text))
    if not handle:
        raise ValueError(text.value.decode())
    return handle


@contextlib.contextmanager
def partition_list(topic, offsets):
    """An rd_kafka_topic_partition_list_t from {partition: offset}."""
    entries = LIBRARY.rd_kafka_topic_partition_list_new(len(offsets))
    try:
        for partition, offset in offsets.items():
            LIBRARY.rd_kafka_topic_partition_list_add(entries, topic.encode(), partition)
            LIBRARY.rd_kafka_topic_partition_list_set_offset(entries, topic.encode(), partition, offset)
        yield entries
    finally:
        LIBRARY.rd_kafka_topic_partition_list_destroy(entries)


def raise_for(error):
    if error:
        raise ValueError(LIBRARY.rd_kafka_err2str(error).decode())


class Producer:
    """`delivered(number, error, offset)` is called by poll() and flush() for each record; error is None, or words."""

    def __init__(self, servers, topic, settings, delivered):
        conf = configured({'bootstrap.servers': servers, **settings})

        def callback(_, message, __):
            told = message.contents
            delivered(told.private or 0, LIBRARY.rd_kafka_err2str(told.error).decode() if told.error else None, told.offset)
        self.callback = DELIVERED(callback)   # the library keeps the address only
        LIBRARY.rd_kafka_conf_set_dr_msg_cb(conf, self.callback)
        self.handle = new_client(PRODUCER, conf)
        self.topic = LIBRARY.rd_kafka_topic_new(self.handle, topic.encode(), None)

    def produce(self, partition, number, value):
        """False when the client's queue is full."""
        if LIBRARY.rd_kafka_produce(self.topic, partition, COPY, value, len(value), None, 0, number) == 0:
            return True
        error = LIBRARY.rd_kafka_last_error()
        if error == QUEUE_FULL:
            return False
        raise ValueError(f'{LIBRARY.rd_kafka_err2str(error).decode()} {self.fatal_words()}')

    def fatal_words(self):
        """Why an idempotent producer can't go on; empty: it can."""
        text = ctypes.create_string_buffer(ERROR_TEXT_BYTES)
        return text.value.decode() if LIBRARY.rd_kafka_fatal_error(self.handle, text, len(text)) else ''

    def poll(self, wait_ms):
        LIBRARY.rd_kafka_poll(self.handle, wait_ms)

    def flush(self, timeout_ms):
        """Whether everything was delivered, or failed for good."""
        return LIBRARY.rd_kafka_flush(self.handle, timeout_ms) == 0

    def close(self):
        LIBRARY.rd_kafka_topic_destroy(self.topic)
        LIBRARY.rd_kafka_destroy(self.handle)


class TransactionFailed(Exception):
    """`is_fatal`: the producer can't go on. Otherwise the transaction is to be aborted."""

    def __init__(self, step, words, is_fatal):
        super().__init__(f'{step}: {words}')
        self.is_fatal = is_fatal


class TransactionalProducer(Producer):
    """Its settings have a transactional.id."""

    def step(self, name, *arguments):
        """Again as long as the library says that this helps."""
        while error := getattr(LIBRARY, f'rd_kafka_{name}')(self.handle, *arguments):
            words, is_fatal = LIBRARY.rd_kafka_error_string(error).decode(), bool(LIBRARY.rd_kafka_error_is_fatal(error))
            is_retriable = LIBRARY.rd_kafka_error_is_retriable(error)
            LIBRARY.rd_kafka_error_destroy(error)
            if not is_retriable:
                raise TransactionFailed(name, words, is_fatal)

    def init(self):
        self.step('init_transactions', API_TIMEOUT_MS)

    def begin(self):
        self.step('begin_transaction')

    def send_offsets(self, group, topic, offsets):
        metadata = LIBRARY.rd_kafka_consumer_group_metadata_new(group.encode())
        try:
            with partition_list(topic, offsets) as entries:
                self.step('send_offsets_to_transaction', entries, metadata, -1)
        finally:
            LIBRARY.rd_kafka_consumer_group_metadata_destroy(metadata)

    def start_commit(self, wait_ms):
        """Does not wait for the outcome."""
        if error := LIBRARY.rd_kafka_commit_transaction(self.handle, wait_ms):
            LIBRARY.rd_kafka_error_destroy(error)

    def commit(self):
        self.step('commit_transaction', API_TIMEOUT_MS)

    def abort(self):
        self.step('abort_transaction', API_TIMEOUT_MS)


class Consumer:
    """A member of a group; its settings have a group.id. With `assignment`, {partition: first offset}, it does not join the group."""

    def __init__(self, servers, topic, settings, assignment=None):
        self.topic = topic
        self.handle = new_client(CONSUMER, configured({'bootstrap.servers': servers, **settings}))
        LIBRARY.rd_kafka_poll_set_consumer(self.handle)
        if assignment is None:
            with partition_list(topic, {-1: NO_OFFSET}) as entries:
                raise_for(LIBRARY.rd_kafka_subscribe(self.handle, entries))
        else:
            with partition_list(topic, assignment) as entries:
                raise_for(LIBRARY.rd_kafka_assign(self.handle, entries))

    def commit(self, offsets):
        """Commits {partition: offset} synchronously."""
        with partition_list(self.topic, offsets) as entries:
            raise_for(LIBRARY.rd_kafka_commit(self.handle, entries, 0))

    def poll(self, wait_ms):
        """(partition, offset, value), words about an error, or None."""
        message = LIBRARY.rd_kafka_consumer_poll(self.handle, wait_ms)
        if not message:
            return None
        told = message.contents
        found = (LIBRARY.rd_kafka_err2str(told.error).decode() if told.error
                 else (told.partition, told.offset, ctypes.string_at(told.payload, told.size)))
        LIBRARY.rd_kafka_message_destroy(message)
        return found

    def close(self):
        """It leaves the group."""
        LIBRARY.rd_kafka_consumer_close(self.handle)
        LIBRARY.rd_kafka_destroy(self.handle)

"""Reads the records of the internal topics."""
import struct

from support import kafka

OFFSETS, TRANSACTIONS = '__consumer_offsets', '__transaction_state'


def keyed_records(data):
    """Yields (offset, key, value). The value of a tombstone is None."""
    while data:
        base, length = struct.unpack_from('>qi', data)
        count, = struct.unpack_from('>i', data, 57)
        records, data = kafka.Reader(data[61:12 + length]), data[12 + length:]
        for _ in range(count):
            record = kafka.Reader(records.take(records.varint()))
            record.take(1), record.varint()
            offset, key, size = base + record.varint(), record.take(record.varint()), record.varint()
            yield offset, key, None if size < 0 else record.take(size)

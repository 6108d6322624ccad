"""Encodes record batches with any codec, and lists the batches in a replica's segment files.

Python has no snappy, lz4 or zstd, so their frames here contain literals only. Consumers still get real compression, because the
cleaner compresses every batch that it rewrites."""
import gzip
import pathlib
import struct
from collections.abc import Sequence
from typing import NamedTuple

from support import inventory, kafka

NONE, GZIP, SNAPPY, LZ4, ZSTD = CODECS = range(5)


class Record(NamedTuple):
    offset: int
    timestamp: int
    key: bytes | None
    value: bytes | None


class ProducerState(NamedTuple):
    id: int = -1
    epoch: int = -1
    sequence: int = -1


NO_PRODUCER = ProducerState()


def snappy_stream(data: bytes) -> bytes:
    """Java's framing, with one block of one literal."""
    length = bytes([len(data) & 0x7f | 0x80, len(data) >> 7]) if len(data) > 0x7f else bytes([len(data)])
    block = length + struct.pack('<BH', 61 << 2, len(data) - 1) + data
    return b'\x82SNAPPY\0' + struct.pack('>iii', 1, 1, len(block)) + block


def lz4_frame(data: bytes) -> bytes:
    """Independent blocks of up to 64 KiB, without checksums. The top bit of a block's size marks it as uncompressed."""
    return b'\x04\x22\x4d\x18\x60\x40\x82' + struct.pack('<I', len(data) | 1 << 31) + data + bytes(4)


def zstd_frame(data: bytes) -> bytes:
    """A window of 64 KiB, and one raw block."""
    return b'\x28\xb5\x2f\xfd\x00\x30' + (len(data) << 3 | 1).to_bytes(3, 'little') + data


def compress(codec: int, data: bytes) -> bytes:
    assert len(data) < 1 << 14, 'snappy_stream() has two bytes for the length'
    return (bytes, gzip.compress, snappy_stream, lz4_frame, zstd_frame)[codec](data)


def encode(base: int, last: int, records: Sequence[Record], attributes: int = 0, producer: ProducerState = NO_PRODUCER,
           max_timestamp: int | None = None) -> bytes:
    """A batch of leader epoch 0. Without records, it needs `max_timestamp`, and has the header that Kafka's cleaner writes."""
    def field(data: bytes | None) -> bytes:
        return kafka.varint(-1) if data is None else kafka.varint(len(data)) + data
    base_timestamp = records[0].timestamp if records else -1
    payload = b''.join(field(b'\0' + kafka.varint(record.timestamp - base_timestamp) + kafka.varint(record.offset - base)
                             + field(record.key) + field(record.value) + b'\0') for record in records)
    checked = struct.pack('>hiqqqhii', attributes, last - base, base_timestamp, max_timestamp or records[-1].timestamp, *producer,
                          len(records)) + compress(attributes & inventory.COMPRESSION, payload)
    return struct.pack('>qiibI', base, len(checked) + 9, 0, 2, kafka.crc32c(checked)) + checked


def segments(directory: pathlib.Path) -> dict[int, list[inventory.Batch]]:
    """By base offset, in order."""
    while True:
        try:
            return {int(path.stem): list(inventory.batches(path.read_bytes())) for path in sorted(directory.glob('*.log'))}
        except FileNotFoundError:   # the broker has just replaced or deleted a segment
            continue


def cleaner_offset(directory: pathlib.Path) -> int:
    """The end of the last completed compaction of a partition."""
    try:
        lines = (directory.parent / 'cleaner-offset-checkpoint').read_text().splitlines()
    except FileNotFoundError:
        return 0
    return next((int(entry[2]) for entry in map(str.split, lines[2:]) if '-'.join(entry[:2]) == directory.name), 0)

"""Record batches as a producer would never send them."""
import gzip
import struct
import time
import zlib

import steps  # noqa: F401  (finds the system tests' modules)

from support import kafka
from support.kafka import varint

COMPRESSION, TIMESTAMP_TYPE, TRANSACTIONAL, CONTROL, DELETE_HORIZON = 7, 8, 0x10, 0x20, 0x40
GZIP, SNAPPY, LZ4, ZSTD = 1, 2, 3, 4


def record(delta=0, value=b'value', key=None, attributes=0, timestamp=0, headers=0, size=None):
    def field(data):
        return varint(-1) if data is None else varint(len(data)) + data
    body = struct.pack('>b', attributes) + varint(timestamp) + varint(delta) + field(key) + field(value) + varint(headers)
    return varint(len(body) if size is None else size) + body


def batch(records=None, count=None, last=None, *, base=0, magic=2, attributes=0, age_ms=0, at_ms=None, producer_id=-1, epoch=-1,
          sequence=-1, crc=None,
          length=None):
    """All is as it should be but for what is given. `records` is a list, or the bytes that stand for `count` records."""
    records = [record()] if records is None else records
    count = len(records) if count is None else count
    data = records if isinstance(records, bytes) else b''.join(records)
    if attributes & COMPRESSION == GZIP and not isinstance(records, bytes):
        data = gzip.compress(data)
    now = int(time.time() * 1000) - age_ms if at_ms is None else at_ms
    last = count - 1 if last is None else last
    checked = struct.pack('>hiqqqhii', attributes, last, now, now, producer_id, epoch, sequence, count) + data
    crc = kafka.crc32c(checked) if crc is None else crc
    return struct.pack('>qiibI', base, len(checked) + 9 if length is None else length, -1, magic, crc) + checked


def old_message(magic, value=b'value', attributes=0):
    """A record of the formats before Kafka 0.11, whole and with the right checksum."""
    body = struct.pack('>bb', magic, attributes) + (struct.pack('>q', int(time.time() * 1000)) if magic else b'')
    body += struct.pack('>ii', -1, len(value)) + value
    return struct.pack('>qiI', 0, len(body) + 4, zlib.crc32(body)) + body

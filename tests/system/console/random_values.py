"""Random values, and their readable text according to Python's decimal and datetime modules."""
import base64
import datetime
import decimal
import math
import random
import struct
from typing import Any, NamedTuple

EPOCH = datetime.datetime(1970, 1, 1, tzinfo=datetime.UTC)
FIRST_SECOND, LAST_SECOND = -62_135_596_800, 253_402_300_799   # of the years 0001 to 9999
DAY = 86_400


class Sample(NamedTuple):
    value: Any   # for the library
    shown: Any   # the expected JSON, parsed


class Record(NamedTuple):
    prefix: bytes   # Protobuf's message indexes
    data: bytes
    shown: Any
    message: str | None = None


class Real:
    """Equals any JSON number with the same bits. `code` is the struct format of the type."""

    def __init__(self, number: float, code: str) -> None:
        self.number, self.code = number, code

    def __eq__(self, other: object) -> bool:
        return isinstance(other, float) and struct.pack(self.code, other) == struct.pack(self.code, self.number)

    def __hash__(self) -> int:
        return hash(self.number)

    def __repr__(self) -> str:
        return repr(self.number)


def same(value: Any) -> Sample:
    return Sample(value, value)


def between(rng: random.Random, low: int, high: int) -> int:
    """Prefers the limits, and numbers at which an encoding needs another byte."""
    power = rng.choice((1, -1)) * 2 ** rng.randrange(max(-low, high).bit_length() + 1) + rng.randint(-1, 1)
    return min(max(rng.choice((low, high, 0, -1, power, power, rng.randint(low, high), rng.randint(low, high))), low), high)


def signed(rng: random.Random, bits: int) -> int:
    return between(rng, -2 ** (bits - 1), 2 ** (bits - 1) - 1)


def real(rng: random.Random, code: str) -> Sample:
    size = struct.calcsize(code)
    largest = 0x7f7fffff if size == 4 else 0x7fefffffffffffff
    bits = rng.choice((0, 1, largest, largest + 1, rng.randint(0, largest), rng.randint(0, largest)))
    number = rng.choice((1, -1)) * struct.unpack('>' + code, bits.to_bytes(size))[0]
    number = rng.choice((number, number, number, math.nan, struct.unpack(code, struct.pack(code, 0.1))[0]))
    if math.isnan(number):
        return Sample(number, 'NaN')
    return Sample(number, {math.inf: 'Infinity', -math.inf: '-Infinity'}.get(number, Real(number, code)))


def text(rng: random.Random) -> str:
    parts = ('a', ' ', '"', '\\', '\0', '\r\n', '\xff', '\u2028', '\U0001f426', '12.34', 'null', '/*')
    return ''.join(rng.choices(parts, k=rng.randrange(4)))


def binary(rng: random.Random, size: int | None = None) -> Sample:
    data = rng.randbytes(rng.randrange(6) if size is None else size)
    return Sample(data, base64.b64encode(data).decode())


def scaled(unscaled: int, scale: int) -> decimal.Decimal:
    return decimal.Decimal(f'{unscaled}E{-scale}')


def decimal_text(unscaled: int, scale: int) -> str:
    return format(scaled(unscaled, scale), 'f') if scale >= 0 else f'{unscaled}E+{-scale}'


def twos_complement(number: int) -> bytes:
    return number.to_bytes(max(number, ~number).bit_length() // 8 + 1, signed=True)


def instant(units: int, digits: int) -> datetime.datetime:
    return EPOCH + datetime.timedelta(microseconds=units * 10 ** 6 // 10 ** digits)


def local_text(units: int, digits: int) -> str:
    """`units` counts fractions of a second, with `digits` decimal digits, since 1970."""
    fraction = f'.{units % 10 ** digits:0{digits}}' if digits else ''
    return instant(units, digits).replace(tzinfo=None).isoformat(timespec='seconds') + fraction

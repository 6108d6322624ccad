"""Random Avro schemas, with records that fastavro writes and reads."""
import datetime
import io
import json
import random
import struct
import uuid
from collections.abc import Callable
from typing import Any, NamedTuple

import fastavro
from random_values import (DAY, FIRST_SECOND, LAST_SECOND, Record, Sample, between, binary, decimal_text, instant, local_text, real,
                           same, scaled, signed, text, twos_complement)

# fastavro would read a duration as a timedelta, which merges months with days and can overflow.
del fastavro.read.LOGICAL_READERS['fixed-duration']

CONNECT, DEBEZIUM = 'org.apache.kafka.connect.data.', 'io.debezium.time.'
# The annotation, the stored type, the form of the text, and the digits of a second.
TIMES = [('date', 'int', 'date', 0), ('time-millis', 'int', 'time', 3), ('time-micros', 'long', 'time', 6),
         *((f'{prefix}timestamp-{unit}', 'long', form, digits) for prefix, form in (('', 'utc'), ('local-', 'local'))
           for unit, digits in (('millis', 3), ('micros', 6), ('nanos', 9))),
         (CONNECT + 'Date', 'int', 'date', 0), (CONNECT + 'Time', 'int', 'time', 3), (CONNECT + 'Timestamp', 'long', 'utc', 3),
         (DEBEZIUM + 'Date', 'int', 'date', 0), (DEBEZIUM + 'Time', 'int', 'time', 3), (DEBEZIUM + 'MicroTime', 'long', 'time', 6),
         (DEBEZIUM + 'NanoTime', 'long', 'time', 9), (DEBEZIUM + 'Timestamp', 'long', 'local', 3),
         (DEBEZIUM + 'MicroTimestamp', 'long', 'local', 6), (DEBEZIUM + 'NanoTimestamp', 'long', 'local', 9)]


class Type(NamedTuple):
    schema: Any
    sample: Callable[[], Sample]

    @property
    def branch(self) -> str:
        return self.schema if isinstance(self.schema, str) else self.schema.get('name', self.schema['type'])


def write(schema: Any, value: Any) -> bytes:
    out = io.BytesIO()
    fastavro.schemaless_writer(out, schema, value)
    return out.getvalue()


def duration_text(months: int, days: int, units: int, digits: int) -> str:
    minutes, rest = divmod(units, 60 * 10 ** digits)
    seconds = decimal_text(rest, digits).rstrip('0').rstrip('.')
    date, time = (''.join(f'{count}{unit}' for count, unit in parts if str(count) != '0')
                  for parts in (((months, 'M'), (days, 'D')), ((minutes // 60, 'H'), (minutes % 60, 'M'), (seconds, 'S'))))
    return f'P{date}T{time}' if time else f'P{date or "T0S"}'


class RandomAvro:
    kind = 'AVRO'

    def __init__(self, rng: random.Random) -> None:
        self.rng, self.names = rng, 0
        self.root = self.record_type(3, fields=12)
        self.text = json.dumps(self.root.schema)
        self.parsed = fastavro.parse_schema(self.root.schema)

    def record(self) -> Record:
        value, shown = self.root.sample()
        return Record(b'', write(self.parsed, value), shown)

    def read(self, data: bytes, _message: str | None) -> str:
        """Returns a representation, because == ignores the sign of zero and a decimal's scale, and fails on NaN."""
        stream = io.BytesIO(data)
        value = fastavro.schemaless_reader(stream, self.parsed, return_named_type=True)
        assert not stream.read(), 'Bytes follow the value'
        return repr(value)

    def named(self, kind: str, **attributes: Any) -> dict[str, Any]:
        self.names += 1
        return {'type': kind, 'name': f'test.T{self.names}', **attributes}

    def any_type(self, depth: int) -> Type:
        if depth and self.rng.random() < 0.4:
            return self.rng.choice((self.record_type, self.array_type, self.map_type, self.union_type, self.union_type))(depth - 1)
        return self.rng.choice((self.plain_type, self.plain_type, self.time_type, self.time_type, self.decimal_type, self.other_type))()

    def plain_type(self) -> Type:
        rng, size = self.rng, self.rng.randint(1, 5)
        return rng.choice([
            Type('null', lambda: same(None)), Type('boolean', lambda: same(rng.random() < 0.5)),
            Type('int', lambda: same(signed(rng, 32))), Type('long', lambda: same(signed(rng, 64))),
            Type('float', lambda: real(rng, 'f')), Type('double', lambda: real(rng, 'd')),
            Type('string', lambda: same(text(rng))), Type('bytes', lambda: binary(rng)),
            Type(self.named('fixed', size=size), lambda: binary(rng, size)),
            Type(self.named('enum', symbols=['A', 'B', 'C']), lambda: same(rng.choice('ABC')))])

    def time_type(self) -> Type:
        name, stored, form, digits = self.rng.choice(TIMES)
        is_converted = '.' not in name and digits < 9   # fastavro takes these as date, time and datetime objects.
        unit, limit = 10 ** digits, 2 ** (31 if stored == 'int' else 63)
        low, high = {'date': (FIRST_SECOND // DAY, LAST_SECOND // DAY), 'time': (0, DAY * unit - 1)}.get(
            form, (max(FIRST_SECOND * unit, -limit), min((LAST_SECOND + 1) * unit, limit) - 1))

        def sample() -> Sample:
            number = between(self.rng, low, high)
            if not is_converted and self.rng.random() < 0.3:
                number = min(max(self.rng.choice((low - 1, high + 1, -limit, limit)), -limit), limit - 1)
            if not low <= number <= high:
                return same(number)
            units = number * DAY if form == 'date' else number
            moment, shown = instant(units, digits), local_text(units, digits)
            value: datetime.date | datetime.time
            value, shown = {'date': (moment.date(), shown[:10]), 'time': (moment.time(), shown[11:])}.get(
                form, (moment, shown + 'Z') if form == 'utc' else (moment.replace(tzinfo=None), shown))
            return Sample(value if is_converted else number, shown)

        return Type({'type': stored, 'connect.name' if '.' in name else 'logicalType': name}, sample)

    def decimal_type(self) -> Type:
        rng = self.rng
        precision = rng.choice((1, 4, 18, 19, 38, 90))
        scale, largest = rng.randint(0, precision), 10 ** precision - 1

        def sample(convert: Callable[[int, int], Any], scale: int) -> Sample:
            unscaled = between(rng, -largest, largest)
            return Sample(convert(unscaled, scale), decimal_text(unscaled, scale))

        def big_decimal(unscaled: int, scale: int) -> bytes:
            return write('bytes', twos_complement(unscaled)) + write('int', scale)

        logical = {'logicalType': 'decimal', 'precision': precision, 'scale': scale}
        connect = {'type': 'bytes', 'connect.name': CONNECT + 'Decimal', 'connect.parameters': {'scale': str(scale)}}
        variable = self.named('record', fields=[{'name': 'scale', 'type': 'int'}, {'name': 'value', 'type': 'bytes'}])
        return rng.choice([
            Type({'type': 'bytes', **logical}, lambda: sample(scaled, scale)),
            Type(self.named('fixed', size=len(twos_complement(largest)) + rng.randrange(3), **logical), lambda: sample(scaled, scale)),
            Type(connect, lambda: sample(lambda unscaled, _: twos_complement(unscaled), scale)),
            Type({'type': 'bytes', 'logicalType': 'big-decimal'}, lambda: sample(big_decimal, rng.randint(-9, 40))),
            Type({**variable, 'connect.name': 'io.debezium.data.VariableScaleDecimal'},
                 lambda: sample(lambda unscaled, scale: {'scale': scale, 'value': twos_complement(unscaled)}, rng.randint(-9, 40)))])

    def other_type(self) -> Type:
        def identifier(as_bytes: bool) -> Sample:
            value = uuid.UUID(int=self.rng.getrandbits(128))
            return Sample(value.bytes if as_bytes else value, str(value))

        def duration() -> Sample:
            months, days, millis = (between(self.rng, 0, 2 ** 32 - 1) for _ in range(3))
            return Sample(struct.pack('<III', months, days, millis), duration_text(months, days, millis, 3))

        def elapsed() -> Sample:
            micros = signed(self.rng, 64)
            return Sample(micros, '-' * (micros < 0) + duration_text(0, 0, abs(micros), 6))

        return self.rng.choice([
            Type({'type': 'string', 'logicalType': 'uuid'}, lambda: identifier(as_bytes=False)),
            Type(self.named('fixed', size=16, logicalType='uuid'), lambda: identifier(as_bytes=True)),
            Type(self.named('fixed', size=12, logicalType='duration'), duration),
            Type({'type': 'long', 'connect.name': DEBEZIUM + 'MicroDuration'}, elapsed)])

    @staticmethod
    def members(types: dict[str, Type]) -> Sample:
        samples = {name: of.sample() for name, of in types.items()}
        return Sample({name: one.value for name, one in samples.items()}, {name: one.shown for name, one in samples.items()})

    def record_type(self, depth: int, fields: int = 3) -> Type:
        types = {f'f{i}': self.any_type(depth) for i in range(fields)}
        return Type(self.named('record', fields=[{'name': name, 'type': of.schema} for name, of in types.items()]),
                    lambda: self.members(types))

    def array_type(self, depth: int) -> Type:
        item = self.any_type(depth)

        def sample() -> Sample:
            items = [item.sample() for _ in range(self.rng.randrange(4))]
            return Sample([one.value for one in items], [one.shown for one in items])

        return Type({'type': 'array', 'items': item.schema}, sample)

    def map_type(self, depth: int) -> Type:
        item = self.any_type(depth)
        return Type({'type': 'map', 'values': item.schema},
                    lambda: self.members({text(self.rng): item for _ in range(self.rng.randrange(4))}))

    def union_type(self, depth: int) -> Type:
        candidates = [Type('null', lambda: same(None))] * self.rng.randrange(2)
        candidates += [self.any_type(depth) for _ in range(self.rng.randint(1, 3))]
        by_name = {of.branch: of for of in candidates if not isinstance(of.schema, list)}
        branches = self.rng.sample(list(by_name.values()), len(by_name)) or [self.plain_type()]

        def sample() -> Sample:
            chosen = self.rng.choice(branches)
            value, shown = chosen.sample()
            is_bare = chosen.branch == 'null' or (len(branches) == 2 and 'null' in by_name)
            return Sample((chosen.branch, value), shown if is_bare else {chosen.branch: shown})

        return Type([of.schema for of in branches], sample)

"""Random .proto files, with records that Google's Python library writes and reads."""
import json
import pathlib
import random
import subprocess
import tempfile
from collections.abc import Callable
from typing import Any, NamedTuple

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory
from random_values import (DAY, FIRST_SECOND, LAST_SECOND, Real, Record, Sample, between, binary, decimal_text, instant, local_text, real,
                           same, signed, text, twos_complement)

INCLUDES = pathlib.Path(__file__).resolve().parents[3] / 'third_party/protobuf'
IMPORTS = [*(f'google/protobuf/{name}' for name in ('any', 'duration', 'field_mask', 'struct', 'timestamp', 'wrappers')),
           *(f'google/type/{name}' for name in ('date', 'decimal', 'money', 'timeofday')), 'confluent/type/decimal']
INTEGERS = [f'{encoding}{bits}' for encoding in ('int', 'uint', 'sint', 'fixed', 'sfixed') for bits in (32, 64)]
# The default of each scalar type in JSON.
SCALARS = {**{name: '0' if '64' in name else 0 for name in INTEGERS},
           'bool': False, 'string': '', 'bytes': '', 'float': Real(0.0, 'f'), 'double': Real(0.0, 'd'), 'Color': 'NONE'}
WRAPPERS = {f'google.protobuf.{name}Value': name.lower()
            for name in ('Int32', 'Int64', 'UInt32', 'UInt64', 'Float', 'Double', 'Bool', 'String', 'Bytes')}
# The message indexes of Confluent's wire format, as zigzag varints.
MESSAGES = {'test.First': b'\0', 'test.Second': b'\2\2', 'test.Second.Inner': b'\4\2\0'}
NANOS = 10 ** 9


class Field(NamedTuple):
    name: str
    number: int
    label: str   # empty, optional, repeated, unpacked, map or oneof
    type: str
    key: str     # the key type of a map

    def declaration(self) -> str:
        head = {'map': f'map<{self.key}, {self.type}>', 'oneof': self.type, 'unpacked': f'repeated {self.type}'}
        option = ' [packed = false]' if self.label == 'unpacked' else ''
        return f'  {head.get(self.label, f"{self.label} {self.type}")} {self.name} = {self.number}{option};\n'


def split_units(nanos: int) -> tuple[int, int]:
    """Both parts have the sign of the amount."""
    units, rest = divmod(abs(nanos), NANOS)
    return (-units, -rest) if nanos < 0 else (units, rest)


class RandomProtobuf:
    kind = 'PROTOBUF'

    def __init__(self, rng: random.Random) -> None:
        self.rng = rng
        self.short_forms: dict[str, Callable[[], Sample]] = {
            'google.protobuf.Timestamp': self.timestamp, 'google.protobuf.Duration': self.duration, 'google.protobuf.Any': self.packed,
            'google.protobuf.FieldMask': self.field_mask, 'google.protobuf.Value': self.json_value, 'google.protobuf.Struct': self.struct,
            'google.protobuf.ListValue': self.list_value, 'google.type.Date': self.date, 'google.type.TimeOfDay': self.time_of_day,
            'google.type.Money': self.money, 'google.type.Decimal': self.google_decimal, 'confluent.type.Decimal': self.confluent_decimal}
        self.fields = {name: self.random_fields() for name in MESSAGES}
        first, second, inner = (self.body(fields) for fields in self.fields.values())
        imports = ''.join(f'import "{name}.proto";\n' for name in IMPORTS)
        self.text = (f'syntax = "proto3";\npackage test;\n{imports}message First {{\n{first}}}\n'
                     f'message Second {{\n{second}message Inner {{\n{inner}}}\n}}\n'
                     'message Leaf { int64 id = 1; }\nenum Color { NONE = 0; RED = 1; BLACK = -1; }\n')
        with tempfile.TemporaryDirectory() as folder:
            pathlib.Path(folder, 'test.proto').write_text(self.text)
            subprocess.run(['protoc', '-I.', f'-I{INCLUDES}', '--include_imports', '-oset', 'test.proto'],
                           cwd=folder, check=True, capture_output=True)
            files = descriptor_pb2.FileDescriptorSet.FromString(pathlib.Path(folder, 'set').read_bytes()).file
        self.pool = descriptor_pool.DescriptorPool()
        for file in files:
            self.pool.Add(file)

    def record(self) -> Record:
        name = self.rng.choice(list(MESSAGES))
        value, shown = self.sample(name, 2)
        return Record(MESSAGES[name], value.SerializeToString(deterministic=True), shown, name)

    def read(self, data: bytes, message: str | None) -> str:
        """Returns the library's canonical encoding, because == fails on NaN."""
        value = self.new(str(message))
        value.ParseFromString(data)
        return str(value.SerializeToString(deterministic=True).hex())

    def new(self, name: str, /, **fields: Any) -> Any:
        return message_factory.GetMessageClass(self.pool.FindMessageTypeByName(name))(**fields)

    def random_fields(self) -> list[Field]:
        rng, fields = self.rng, []
        for i, number in enumerate(rng.sample([*range(1, 20), 2047, 2048, 2 ** 29 - 1], 12)):
            name = rng.choice(list(rng.choice((SCALARS, SCALARS, SCALARS, self.short_forms, self.short_forms, WRAPPERS, MESSAGES))))
            label = rng.choice(('', '', 'optional', 'repeated', 'map', 'oneof', 'unpacked' if name in INTEGERS else 'repeated'))
            fields.append(Field(f'my_field_{i}', number, label, name, rng.choice([*INTEGERS, 'bool', 'string', 'string'])))
        return fields

    @staticmethod
    def body(fields: list[Field]) -> str:
        oneof = ''.join(field.declaration() for field in fields if field.label == 'oneof')
        return ''.join(field.declaration() for field in fields if field.label != 'oneof') + (oneof and f'oneof choice {{\n{oneof}}}\n')

    def sample(self, name: str, depth: int = 0) -> Sample:
        if name in SCALARS:
            return self.scalar(name)
        if name in WRAPPERS:
            value, shown = self.scalar(WRAPPERS[name])
            fields = {'value': value}
        else:
            fields, shown = self.members(name, depth) if name in MESSAGES else self.short_forms[name]()
        return Sample(self.new(name, **fields), shown)

    def scalar(self, name: str) -> Sample:
        rng = self.rng
        if name in INTEGERS:
            bits = int(name[-2:])
            number = between(rng, 0, 2 ** bits - 1) if name[0] in 'uf' else signed(rng, bits)
            return Sample(number, str(number) if bits == 64 else number)
        if name in ('float', 'double'):
            return real(rng, name[0])
        if name == 'Color':
            return rng.choice((Sample(0, 'NONE'), Sample(1, 'RED'), Sample(-1, 'BLACK'), same(77)))
        return {'bool': same(rng.random() < 0.5), 'string': same(text(rng)), 'bytes': binary(rng)}[name]

    def members(self, name: str, depth: int) -> Sample:
        values: dict[str, Any] = {}
        shown: dict[str, Any] = {}
        chosen = self.rng.choice([None, *(field for field in self.fields[name] if field.label == 'oneof')])
        for field in self.fields[name]:
            is_omitted = (field.type in MESSAGES and depth == 0) or (field.label == 'oneof' and field != chosen)
            items = [self.sample(field.type, depth - 1) for _ in range(0 if is_omitted else self.rng.randrange(3))]
            if field.label == 'map':
                entries = {self.scalar(field.key).value: item for item in items}
                values[field.name] = {key: item.value for key, item in entries.items()}
                shown[field.name] = {key if isinstance(key, str) else json.dumps(key): item.shown for key, item in entries.items()}
            elif field.label in ('repeated', 'unpacked'):
                values[field.name], shown[field.name] = [item.value for item in items], [item.shown for item in items]
            elif items:
                values[field.name], shown[field.name] = items[0]
            elif not field.label and field.type in SCALARS:
                shown[field.name] = SCALARS[field.type]
        return Sample(values, shown)

    # The methods below return the fields of a well-known type, and its short form.

    def clock(self, low: int, high: int) -> tuple[int, int, str]:
        seconds, nanos = between(self.rng, low, high), between(self.rng, 0, NANOS - 1)
        nanos -= nanos % 1000 ** self.rng.randrange(4)
        digits = next(digits for digits in (0, 3, 6, 9) if nanos % 10 ** (9 - digits) == 0)
        return seconds, nanos, local_text((seconds * NANOS + nanos) // 10 ** (9 - digits), digits)

    def timestamp(self) -> Sample:
        if self.rng.random() < 0.1:
            return Sample({'seconds': LAST_SECOND + 1}, {'seconds': str(LAST_SECOND + 1), 'nanos': 0})
        seconds, nanos, shown = self.clock(FIRST_SECOND, LAST_SECOND)
        return Sample({'seconds': seconds, 'nanos': nanos}, shown + 'Z')

    def time_of_day(self) -> Sample:
        seconds, nanos, shown = self.clock(0, DAY - 1)
        time = instant(seconds, 0)
        return Sample({'hours': time.hour, 'minutes': time.minute, 'seconds': time.second, 'nanos': nanos}, shown[11:])

    def date(self) -> Sample:
        date = instant(between(self.rng, FIRST_SECOND, LAST_SECOND), 0).date()
        fields = {'year': date.year, 'month': date.month, 'day': date.day}
        return Sample(fields, date.isoformat()) if self.rng.random() < 0.8 else same({**fields, 'year': 0})

    def duration(self) -> Sample:
        total = between(self.rng, -315_576_000_000 * NANOS, 315_576_000_000 * NANOS)
        seconds, nanos = split_units(total)
        return Sample({'seconds': seconds, 'nanos': nanos}, decimal_text(total, 9).rstrip('0').rstrip('.') + 's')

    def money(self) -> Sample:
        total = between(self.rng, -2 ** 63 * NANOS, 2 ** 63 * NANOS - 1)
        (units, nanos), shown = split_units(total), decimal_text(total, 9)
        return Sample({'currency_code': 'EUR', 'units': units, 'nanos': nanos}, f'{shown[:-7]}{shown[-7:].rstrip("0")} EUR')

    def google_decimal(self) -> Sample:
        shown = decimal_text(signed(self.rng, 130), self.rng.randint(-9, 40))
        return Sample({'value': shown}, shown)

    def confluent_decimal(self) -> Sample:
        unscaled, scale = signed(self.rng, 130), self.rng.randint(-9, 40)
        fields = {'value': twos_complement(unscaled), 'precision': len(str(abs(unscaled))), 'scale': scale}
        return Sample(fields, decimal_text(unscaled, scale))

    def field_mask(self) -> Sample:
        paths = self.rng.sample(('id', 'item.unit_price', 'a_1'), self.rng.randrange(3))
        return Sample({'paths': paths}, ','.join(paths))

    def packed(self) -> Sample:
        number, duration = signed(self.rng, 64), self.sample('google.protobuf.Duration')
        value, shown = self.rng.choice(((self.new('test.Leaf', id=number), {'id': str(number)}),
                                        (duration.value, {'value': duration.shown})))
        url = f'type.googleapis.com/{value.DESCRIPTOR.full_name}'
        return Sample({'type_url': url, 'value': value.SerializeToString()}, {'@type': url, **shown})

    def json_value(self) -> Sample:
        if self.rng.random() < 0.3:
            field, name = self.rng.choice((('struct_value', 'Struct'), ('list_value', 'ListValue')))
            value, shown = self.sample(f'google.protobuf.{name}')
            return Sample({field: value}, shown)
        string, number = text(self.rng), self.rng.uniform(-1, 1) * 10.0 ** self.rng.randint(-300, 300)
        return self.rng.choice((Sample({'null_value': 0}, None), Sample({'bool_value': False}, shown=False),
                                Sample({'string_value': string}, string), Sample({'number_value': number}, number)))

    def list_value(self) -> Sample:
        items = [self.sample('google.protobuf.Value') for _ in range(self.rng.randrange(3))]
        return Sample({'values': [item.value for item in items]}, [item.shown for item in items])

    def struct(self) -> Sample:
        items = {text(self.rng): self.sample('google.protobuf.Value') for _ in range(self.rng.randrange(3))}
        return Sample({'fields': {key: item.value for key, item in items.items()}}, {key: item.shown for key, item in items.items()})

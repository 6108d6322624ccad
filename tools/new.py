#!/usr/bin/env python3
"""./dev new: generates the skeleton of a common change. `./dev check` fails until the marked places are completed."""
import argparse
import pathlib
import re
import sys

MARK = 'TO' 'DO'
changed: dict[pathlib.Path, str] = {}  # written at the end, so that a refusal leaves the tree as it was


def text_of(path: str | pathlib.Path) -> str:
    return changed.get(pathlib.Path(path)) or pathlib.Path(path).read_text()


def create(path: str | pathlib.Path, text: str) -> None:
    if pathlib.Path(path).exists():
        sys.exit(f'dev new: {path} already exists: choose another name')
    changed[pathlib.Path(path)] = text


def insert(path: str | pathlib.Path, after: str, text: str, absent: str) -> None:
    """Puts `text` behind the first match of the pattern `after`, unless the file has the text `absent`."""
    old = text_of(path)
    if absent in old:
        sys.exit(f'dev new: {path} already contains {absent.strip()}: choose another name')
    found = re.search(after, old, re.DOTALL) or sys.exit(f'dev new: no insertion point in {path}: see docs/development/common-changes.md')
    changed[pathlib.Path(path)] = old[:found.end()] + text + old[found.end():]


def new_api(name: str, key: str) -> None:
    keys = {match[1]: int(match[2]) for path in pathlib.Path('src/protocol/messages').glob('*.msg')
            if (match := re.search(r'^api (\w+) (\d+)', path.read_text(), re.MULTILINE))}
    if not key.isdigit() or int(key) in keys.values():
        sys.exit(f'dev new: API key {key} is invalid or already in use')
    create(f'src/protocol/messages/{name}.msg',
           f'# {MARK}: what it is for; docs/development/formats/messages.md has the notation.\napi {name} {key}\n'
           'versions 0\nflexible 0\n\nrequest\n  timeout_ms: int32\n\n'
           'response\n  throttle_time_ms: int32\n  error_code: int16 as error_code\n')
    create(f'src/broker/handlers/{name}.cpp', f'''#include "jackdaw/protocol/messages/{name}.hpp"

#include "handlers.hpp"

namespace jackdaw::broker {{

task<> handle_{name}(request_ptr r) {{
  protocol::{name}_request request;
  if (!r->decode(request)) co_return;
  protocol::{name}_response response;
  // {MARK}: the response; the permissions in api_table.cpp; vectors in tests/golden/vectors
  r->respond(response);
}}

}}  // namespace jackdaw::broker
''')
    insert('src/broker/handlers/handlers.hpp', r'.*\n(?=}  // namespace)', f'task<> handle_{name}(request_ptr r);\n\n', f' handle_{name}(')
    table = 'src/broker/handlers/api_table.cpp'
    later = [other for other in re.findall(r'row\(\s*api_key::(\w+)', text_of(table)) if keys[other] > int(key)]
    place = rf'api_rows\[\].*\n(?=    \w(?:(?!\n    \w).)*?row\(\s*api_key::{later[0]}\b)' if later else r'api_rows\[\].*?\n(?=};)'
    insert(table, place, f'    row(api_key::{name}, 0, 0, spawned<handle_{name}>, {{{{alter, cluster}}}}),\n', f'api_key::{name},')


def new_setting(name: str, default: str) -> None:
    if not re.fullmatch(r'-?\d+|true|false', default):
        sys.exit(f'dev new: unsupported default {default}: expected an integer, true or false. Add other settings manually')
    field, kind = name.replace('.', '_'), 'bool' if default.isalpha() else 'std::int64_t'
    insert('include/jackdaw/base/config_topic.hpp', r'struct topic_config \{.*?\n(?=\n  bool operator)',
           f'  {kind} {field} = {default};\n', f' {field} =')
    table = 'src/base/config/topic_keys.cpp'
    others = 'a default of the broker' + ('.' if name.startswith('jackdaw.') else '; jackdaw. before a name that Kafka lacks.')
    later = [other for other in re.findall(r'\n    \{"([^"]+)"', text_of(table)) if other > name]
    insert(table, rf'\n(?=    \{{"{re.escape(later[0])}")' if later else r'topic_table\[\].*?\n(?=};)',
           f'    {{"{name}", &topic_config::{field}, "{default}", any, cluster_wide, medium, honoured, "", '
           f'"{MARK}: its effect; {others}"}},\n', f'{{"{name}"')


def new_metric(name: str, beside: str) -> None:
    tables = [path for path in pathlib.Path('src/metrics').glob('*_rows.cpp') if f'{{metric::{beside},' in path.read_text()]
    if not tables:
        sys.exit(f'dev new: unknown metric {beside}: see include/jackdaw/metrics/table.hpp')
    insert('include/jackdaw/metrics/table.hpp', rf'\n(?=  {beside},)', f'  {name},\n', f'\n  {name},')
    insert(tables[0], rf'\n(?=    \{{metric::{beside},)', f'    {{metric::{name}, counter, sum, "events", "", '
           f'"{MARK}: description, labels and value (docs/development/common-changes.md).", called(own("jackdaw_{name}_total"))}},\n',
           f'metric::{name},')


def new_verb(noun: str, verb: str) -> None:
    definition = rf'void add_{noun}(?:_noun)?\(command app, context& ctx\) \{{\n  const command noun = add_noun'
    sources = [path for path in pathlib.Path('src/cli').glob('*/*.cpp') if re.search(definition, path.read_text())]
    if not sources:
        sys.exit(f'dev new: {noun} is not a jackdaw command with subcommands: see docs/development/common-changes.md')
    name = f'{noun}_{verb.replace("-", "_")}'
    create(sources[0].with_name(f'{name}.cpp'), f'''// jackdaw {noun} {verb}
#include "kit/verbs.hpp"

namespace jackdaw::cli {{
namespace {{

struct {name}_options {{
  std::string name;
}};

void run_{name}(context& ctx, const {name}_options& o) {{ ctx.note("{MARK}: the work on " + o.name); }}

}}  // namespace

void add_{name}(command noun, context& ctx) {{
  add_verb<{name}_options>(
      noun, ctx, "{verb}", "{MARK}: what it does",
      [](command verb, {name}_options& o) {{ verb.add_option("name", o.name, "{MARK}").required(); }}, run_{name});
}}

}}  // namespace jackdaw::cli
''')
    insert('src/cli/kit/verbs.hpp', rf'void add_{noun}(_noun)?\([^\n]*\n', f'void add_{name}(command noun, context& ctx);\n',
           f'add_{name}(')
    insert(sources[0], definition + r'.*?\n(?=}\n)', f'  add_{name}(noun, ctx);\n', f'noun, ctx, "{verb}"')


KINDS = {'api': (new_api, 'name', 'key', 'a request and its handler'),
         'setting': (new_setting, 'name', 'default', 'a topic setting used by the log'),
         'metric': (new_metric, 'name', 'before', 'a metric, listed before the existing metric BEFORE, in the same table'),
         'verb': (new_verb, 'command', 'subcommand', 'a CLI subcommand')}


def main() -> None:
    parser = argparse.ArgumentParser(prog='./dev new', description=__doc__)
    kinds = parser.add_subparsers(dest='kind', required=True)
    for kind, (_, first, second, meaning) in KINDS.items():
        words = kinds.add_parser(kind, help=meaning, description=meaning)
        words.add_argument('first', metavar=first.upper())
        words.add_argument('second', metavar=second.upper())
    given = parser.parse_args()
    is_named = re.fullmatch(r'[a-z][a-z0-9.]*' if given.kind == 'setting' else r'[a-z][a-z0-9_]*', given.first)
    if not is_named or not re.fullmatch(r'[a-z0-9_-]+', given.second):
        sys.exit(f'dev new: invalid name in "{given.first} {given.second}": use a-z, 0-9 and underscores (dots in a setting)')
    KINDS[given.kind][0](given.first, given.second)
    for path, text in changed.items():
        path.write_text(text)
        print(path)


if __name__ == '__main__':
    main()

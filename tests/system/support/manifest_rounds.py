"""Applies random manifests to a cluster, one after another. After each, the plan must be empty and the export must equal the file."""
import os
import random
import re
import subprocess
from collections.abc import Sequence

from support.broker import BIN
from support.waiting import wait_for

NAMES = ('no', '007', 'a.b', '1e3', 'null', 'orders')
Sections = dict[str, set[str]]   # the entries of each section, as `export` prints them
# The caller is the SCRAM user "admin". Every manifest keeps it and its permissions.
ADMIN: Sections = {'users': {'name: "admin"\n  mechanisms: [SCRAM-SHA-512]'},
                   'acls': {f'principal: "User:admin"\n  operations: [all]\n  {on}' for on in ('cluster: true', 'topic: "*"')}}


def random_sections(pick: random.Random, partitions: int) -> Sections:
    def some(*choices: str) -> set[str]:
        return {pick.choice(choices).replace('NAME', f'"{name}"').replace('NUMBER', str(pick.randint(1, 3) * 3_600_000))
                for name in NAMES if pick.random() < 0.6}

    topics = [f'name: NAME\n  partitions: {partitions}\n  replicationFactor: {factor}{configs}' for factor in (1, 2, 3)
              for configs in ('', '\n  configs:\n    retention.ms: NUMBER', '\n  configs:\n    cleanup.policy: compact')]
    users = [f'name: NAME\n  mechanisms: [{mechanisms}]'
             for mechanisms in ('SCRAM-SHA-256', 'SCRAM-SHA-512', 'SCRAM-SHA-256, SCRAM-SHA-512')]
    acls = [f'principal: "User:app"\n  operations: [{operations}]\n  topic: NAME{rest}' for operations in ('produce', 'consume', 'delete')
            for rest in ('', '\n  prefix: true', '\n  host: "127.0.0.2"\n  deny: true')]
    quotas = [f'{entity}: NAME\n  limits:\n    {key}_byte_rate: NUMBER'
              for entity in ('user', 'clientId') for key in ('producer', 'consumer')]
    return {'topics': some(*topics), 'users': some(*users) | ADMIN['users'], 'acls': some(*acls) | ADMIN['acls'], 'quotas': some(*quotas)}


def manifest_text(sections: Sections, retention_ms: int | None) -> str:
    text = 'cluster: ' + (f'{{configs: {{log.retention.ms: {retention_ms}}}}}\n' if retention_ms else '{}\n')
    for name, entries in sections.items():
        text += f'{name}:' + (''.join(f'\n- {entry}' for entry in sorted(entries)) or ' []') + '\n'
    return text


def exported_entries(text: str) -> list[str]:
    """Ignores the order, and the quotes that plain names do not need."""
    return sorted(re.findall(r'(?m)^- .*(?:\n  .*)*', text.replace('"', '')) + re.findall(r'log.retention.ms: \d+', text))


def check_rounds(connection: Sequence[object], seed: int, rounds: int) -> None:
    def run(*arguments: str, text: str = '') -> subprocess.CompletedProcess[str]:
        return subprocess.run([BIN / 'jackdaw', *map(str, connection), *arguments], input=text, capture_output=True, text=True,
                              timeout=180, check=False, env={**os.environ, 'PASSWORD': 'hunter2'})

    def check(text: str) -> None:
        manifest = 'prefixes: [""]\n' + text.replace('\n  mechanisms:', '\n  passwordEnv: PASSWORD\n  mechanisms:')
        done = run('apply', '-', '--prune', '--execute', '--yes', text=manifest)
        assert done.returncode == 0, f'seed {seed}:\n{manifest}{done.stdout}{done.stderr}'
        wait_for(lambda: run('apply', '-', '--prune', text=manifest).stdout, 'No changes.\n')
        wait_for(lambda: exported_entries(run('export').stdout), exported_entries(text))
        wait_for(lambda: run('reassign', 'status', '-o', 'json').stdout.strip(), '[]')

    pick = random.Random(seed)
    for number in range(rounds):
        check(manifest_text(random_sections(pick, 1 + number // 3), pick.choice((None, 7_200_000, 86_400_000))))

#!/usr/bin/env python3
"""Generate man pages and completion scripts from the programs' help output.

    manuals.py PROGRAMS SHARE [TOOL...]

PROGRAMS is the directory of jackdawd and jackdaw. SHARE receives the files for /usr/share. TOOL is a name such as kafka-topics.
"""
import pathlib
import re
import subprocess
import sys

COMPLETIONS = {'bash': 'bash-completion/completions/jackdaw', 'zsh': 'zsh/site-functions/_jackdaw',
               'fish': 'fish/vendor_completions.d/jackdaw.fish'}
LISTS = {'Options:': 'Options', 'Positionals:': 'Arguments', 'Subcommands:': 'Commands'}
SETTINGS_PAGE = 'jackdaw-server.properties'


def escaped(text: str) -> str:
    """One line of text for roff."""
    text = text.replace('\\', r'\e').replace('-', r'\-').replace("'", r'\(aq').replace('`', r'\(ga').replace('"', r'\(dq')
    text = text.replace('^', r'\(ha').replace('~', r'\(ti')
    text = re.sub(r'\S{60,}', lambda word: re.sub(r'([,.])(?=\w)', r'\1\\:', word[0]), text)   # where a long word may be broken
    text = re.sub(r'[^\x00-\x7f]', lambda letter: rf'\[u{ord(letter[0]):04X}]', text)
    return r'\&' + text if text.startswith('.') else text


def verbatim(text: str) -> list[str]:
    return ['.nf', *map(escaped, text.strip('\n').splitlines()), '.fi']


def entries(block: str) -> list[tuple[str, str]]:
    """Terms and their meanings in a list of CLI11's: a meaning begins in column 30, below its term if that is too long."""
    found: list[tuple[str, str]] = []
    lines = block.splitlines()[1:]
    for line, following in zip(lines, [*lines[1:], ''], strict=True):
        if line.startswith('   '):
            found[-1] = found[-1][0], f'{found[-1][1]} {line.strip()}'.strip()
        elif line[28:30] == '  ' or line[29:30] == ' ' and not following.startswith('   '):
            found.append((line[:30].strip(), line[30:]))
        else:
            found.append((line.strip(), ''))
    return found


class Help:
    """What `jackdaw WORD... --help` says."""

    def __init__(self, text: str) -> None:
        head, *self.blocks = text.strip().split('\n\n')
        self.summary, _, self.usage = head.partition('\nUsage: ')
        self.commands = [name for block in self.blocks if block.startswith('Subcommands:') for name, _ in entries(block)]

    def roff(self, known: list[str]) -> list[str]:
        """Without the blocks in `known`, which the page has already."""
        lines = [f'.B {escaped(self.usage)}', '.PP', *map(escaped, self.summary.splitlines())]
        for block in self.blocks:
            title = LISTS.get(block.split('\n')[0])
            if title is None:
                lines += [] if block in known else ['.PP', *verbatim(block)]
                continue
            listed = [entry for entry in entries(block) if entry[0] != '-h,--help']
            lines += ['.PP', f'{title}:'] if listed else []
            for term, meaning in listed:
                lines += ['.TP', f'.B {escaped(term)}', escaped(meaning) or r'\&']
        return lines


class Manuals:
    def __init__(self, programs: pathlib.Path, share: pathlib.Path) -> None:
        self.programs, self.share = programs, share
        self.version = self.output('jackdaw', '--version').split()[1]

    def output(self, program: str, *arguments: str) -> str:
        return subprocess.check_output([self.programs / program, *arguments], text=True, encoding='utf-8')

    def write(self, path: str, text: str) -> None:
        (self.share / path).parent.mkdir(parents=True, exist_ok=True)
        (self.share / path).write_text(text, encoding='utf-8')

    def page(self, name: str, section: int, summary: str, body: list[str], see_also: list[str]) -> None:
        lines = [f'.TH {escaped(name.upper())} {section} "" "Jackdaw {self.version}" "Jackdaw"', '.nh', '.ad l',
                 '.SH NAME', rf'{escaped(name)} \- {escaped(summary)}', '.SH DESCRIPTION', *body,
                 '.SH SEE ALSO', escaped(', '.join(see_also))]
        self.write(f'man/man{section}/{name}.{section}', '\n'.join(lines) + '\n')

    def verbs(self, words: list[str], above: Help) -> list[str]:
        """A section for each command below `jackdaw WORD...`."""
        lines = []
        for command in above.commands:
            below = Help(self.output('jackdaw', *words, command, '--help'))
            lines += [f'.SH {escaped(" ".join([*words, command]).upper())}', *below.roff(above.blocks),
                      *self.verbs([*words, command], below)]
        return lines

    def command_line(self) -> None:
        top = Help(self.output('jackdaw', '--help'))
        self.page('jackdaw', 1, 'command-line client for Jackdaw and other Kafka clusters', top.roff([]),
                  [*(f'jackdaw-{noun}(1)' for noun in top.commands), 'jackdawd(8)'])
        for noun in top.commands:
            said = Help(self.output('jackdaw', noun, '--help'))
            self.page(f'jackdaw-{noun}', 1, said.summary.splitlines()[0], said.roff([]) + self.verbs([noun], said), ['jackdaw(1)'])

    def server(self) -> None:
        self.page('jackdawd', 8, 'a Kafka-compatible broker', verbatim(self.output('jackdawd', '--help')),
                  [f'{SETTINGS_PAGE}(5)', 'jackdaw(1)'])
        body = ['The file contains one key=value setting per line. The following settings are recognized.']
        for line in filter(None, self.output('jackdawd', '--help-config').splitlines()):
            body += [escaped(line.strip()), '.br'] if line.startswith(' ') else ['.TP', f'.B {escaped(line)}']
        self.page(SETTINGS_PAGE, 5, 'configuration file of jackdawd', body, ['jackdawd(8)'])

    def tool(self, name: str) -> None:
        """Like Kafka's own, some tools write their help to standard error, or end with status 1 after it."""
        said = subprocess.run([name, '--help'], executable=self.programs / 'jackdaw', stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding='utf-8', check=False)
        if said.returncode not in (0, 1, 2) or not said.stdout.strip():
            sys.exit(f'manuals.py: `{name} --help` printed no help or failed, with exit status {said.returncode}\n{said.stdout}')
        self.page(name, 1, "Jackdaw's replacement for the Apache Kafka tool", verbatim(said.stdout), ['jackdaw(1)'])


def main() -> None:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    manuals = Manuals(pathlib.Path(sys.argv[1]).resolve(), pathlib.Path(sys.argv[2]))
    manuals.command_line()
    manuals.server()
    for name in sys.argv[3:]:
        manuals.tool(name)
    for shell, path in COMPLETIONS.items():
        manuals.write(path, manuals.output('jackdaw', 'completion', shell))


if __name__ == '__main__':
    main()

#!/usr/bin/env python3
"""Builds the manual's website into build/docs/site. `./dev docs` installs mdBook and runs this.

    docs_site.py MDBOOK [REPOSITORY]

docs/README.md is the home page, and the tables in docs/contents.md are the table of contents. A linked file or directory
outside docs/ becomes a page too, so the site does not depend on where the repository is hosted.
"""
import html.parser
import os
import re
import shutil
import subprocess
import sys
import urllib.parse
from collections.abc import Iterator
from pathlib import Path

HERE = Path(__file__).resolve().parent
HOME, INDEX = Path('docs/README.md'), Path('docs/contents.md')
LINK = re.compile(r'(?<=\]\()(?![a-z]+:)[^)#\s]+(?=[^)]*\))')   # the path of a relative link
IMAGES = {'.png', '.svg', '.jpg', '.gif'}


def resolve(page: Path, link: str) -> Path:
    return Path(os.path.normpath(page.parent / urllib.parse.unquote(link)))


class Book:
    """The input for mdBook. Paths are relative to the repository, except for those that `location` returns."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.listed = {HOME, INDEX}
        self.unsearched: list[Path] = []
        self.problems: list[str] = []

    def read(self, path: Path) -> str:
        return (self.root / path).read_text(encoding='utf-8')

    def children(self, directory: Path) -> list[Path]:
        """Leaves out what Git ignores, such as node_modules."""
        command = ['git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard']
        names = subprocess.check_output(command, cwd=self.root / directory, text=True).split('\0')[:-1]
        return sorted({directory / name.split('/')[0] for name in names if (self.root / directory / name).exists()})

    def location(self, path: Path) -> Path:
        visible = Path(*(part.lstrip('.') for part in path.parts))   # web hosts omit hidden files
        inside = visible.relative_to('docs') if path.is_relative_to('docs') else 'repository' / visible
        if (self.root / path).is_dir():
            return inside / ('index.md' if not (self.root / path / 'README.md').exists() else 'files.md')
        if path.name == 'README.md':
            return inside.with_name('index.md')
        return inside if path.suffix in {'.md', *IMAGES} else inside.with_name(f'{inside.name}.md')

    def title(self, page: Path) -> str:
        heading = re.search(r'^# (.+)', self.read(page), re.MULTILINE)
        return heading[1] if heading else page.stem

    def entry(self, title: str, path: Path, depth: int = 0) -> str:
        self.listed.add(path)
        return f'{"  " * depth}- [{title}]({self.location(path)})'

    def contents(self) -> Iterator[str]:
        """Each heading of the index is a part, and each link in a table's first column is a chapter."""
        yield '# Contents\n\n[Overview](index.md)\n[All pages](contents.md)'
        for line in self.read(INDEX).splitlines():
            if line.startswith('## '):
                yield f'\n{line[1:]}\n'
            for title, link in re.findall(r'\[([^]]+)\]\(([^):#]+)[^):]*\)', line.split('|')[1] if line.startswith('|') else ''):
                path = resolve(INDEX, link)
                if path in self.listed or not (self.root / path).exists():
                    continue
                yield self.entry(title[0].upper() + title[1:], path)
                if (self.root / path).is_dir():
                    yield from (self.entry(self.title(page), page, 1) for page in self.children(path)
                                if page.suffix == '.md' and page not in self.listed)

    def code_block(self, path: Path) -> str:
        try:
            text = self.read(path)
        except UnicodeDecodeError:
            return 'This is a binary file.\n'
        fence = max(['``', *re.findall('`+', text)], key=len) + '`'
        return f'{fence}{path.suffix[1:] or "text"}\n{text.rstrip()}\n{fence}\n'

    def directory_page(self, directory: Path) -> str:
        """Subdirectories are only named, so that one link cannot pull the whole source tree into the site."""
        links, files = '', ''
        for child in self.children(directory):
            if (self.root / child).is_dir():
                links += f'- `{child.name}/` (see the repository)\n'
            elif child.suffix == '.md':
                links += f'- [{self.title(child)}]({directory.name}/{child.name})\n'
            else:
                files += f'\n## `{child.name}`\n\n{self.code_block(child)}'
        return f'# `{directory}`\n\n{links}{files}'

    def markdown(self, path: Path) -> str:
        if (self.root / path).is_dir():
            return self.directory_page(path)
        return self.read(path) if path.suffix == '.md' else f'# `{path}`\n\n{self.code_block(path)}'

    def write(self, out: Path) -> None:
        """Writes the listed pages, everything that they link to, and SUMMARY.md."""
        summary = list(self.contents())
        pages = {page.relative_to(self.root) for page in (self.root / 'docs').rglob('*.md')}
        omitted = pages - self.listed - {resolve(INDEX, link) for link in LINK.findall(self.read(INDEX))}
        self.problems += [f'{page}: not in the table of contents. Add a row to {INDEX}' for page in sorted(omitted)]
        paths = sorted(self.listed | pages)

        def relink(page: Path, link: str) -> str:
            target = resolve(page, link)
            if target.is_absolute() or '..' in target.parts or not (self.root / target).exists():
                self.problems.append(f'{page}: broken link: {link} does not exist in the repository')
                return link
            if target not in paths:
                paths.append(target)
            return urllib.parse.quote(os.path.relpath(self.location(target), self.location(page).parent))

        for path in paths:   # grows with each new link target
            file = out / self.location(path)
            file.parent.mkdir(parents=True, exist_ok=True)
            if path.suffix in IMAGES:
                shutil.copyfile(self.root / path, file)
                continue
            # Text in a fenced code block is not a link. The parts repeat as: prose, code block, its fence.
            parts = re.split(r'(^ *(`{3,}).*?^ *\2$)', self.markdown(path), flags=re.MULTILINE | re.DOTALL)
            text = (LINK.sub(lambda link: relink(path, link[0]), part) if index % 3 == 0 else part
                    for index, part in enumerate(parts) if index % 3 < 2)
            file.write_text(''.join(text), encoding='utf-8')
        others = sorted(path for path in paths if path not in self.listed and path.suffix not in IMAGES)
        # mdBook builds only the listed pages, so manual.css hides this last entry.
        summary += ['- [Other pages]()', *(self.entry(f'`{path}`', path, 1) for path in others)]
        self.unsearched = [self.location(path) for path in sorted(self.listed)
                           if path in others or path == INDEX or path.parts[:2] == ('docs', 'development') or path.parts[0] != 'docs']
        (out / 'SUMMARY.md').write_text('\n'.join(summary) + '\n', encoding='utf-8')


class HtmlPage(html.parser.HTMLParser):
    def __init__(self, file: Path) -> None:
        super().__init__()
        self.anchors: set[str] = set()
        self.links: set[str] = set()
        self.feed(file.read_text(encoding='utf-8'))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.anchors.update(value for name, value in attrs if value and name in ('id', 'name'))
        self.links.update(value for name, value in attrs if value and name in ('href', 'src'))


def broken_links(site: Path) -> Iterator[str]:
    """Checks the HTML, because mdBook does not check links, and its anchors can differ from GitHub's."""
    pages = {file: HtmlPage(file) for file in sorted(site.rglob('*.html'))}
    for file, page in pages.items():
        for link in sorted(page.links):
            url = urllib.parse.urlsplit(link)
            if url.scheme or url.netloc:
                continue
            target = resolve(file, url.path) if url.path else file
            if not target.is_relative_to(site) or not target.is_file():
                yield f'{file.relative_to(site)}: broken link: {link} is not on the site'
            elif url.fragment and target in pages and urllib.parse.unquote(url.fragment) not in pages[target].anchors:
                yield f'{file.relative_to(site)}: broken link: {link} matches no heading'


def build(mdbook: str, root: Path) -> list[str]:
    """Returns the problems."""
    out, book = root / 'build/docs', Book(root)
    if out.exists():
        shutil.rmtree(out)
    book.write(out / 'src')
    if book.problems:
        return book.problems
    shutil.copytree(HERE / 'docs_site', out, dirs_exist_ok=True)
    with (out / 'book.toml').open('a', encoding='utf-8') as settings:
        settings.write('\n[output.html.search.chapter]\n' + ''.join(f'"{page}".enable = false\n' for page in book.unsearched))
    result = subprocess.run([mdbook, 'build', out], env=os.environ | {'MDBOOK_LOG': 'warn'}, stderr=subprocess.PIPE, text=True)
    # A warning means lost text: for example, <topic> outside a code span is parsed as an HTML tag.
    if result.returncode or result.stderr:
        return [f'mdBook failed or warned (status {result.returncode}):\n{result.stderr.rstrip()}']
    return list(broken_links(out / 'site'))


if __name__ == '__main__':
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    if problems := build(sys.argv[1], Path(sys.argv[2]).resolve() if sys.argv[2:] else HERE.parent):
        sys.exit('\n'.join(problems))
    print('Built the manual. Open build/docs/site/index.html in a browser.')

"""Writes the C++ source that contains the console's web files: embed_console.py OUTPUT WEB_DIRECTORY CHART_JS"""
import gzip
import pathlib
import sys

CONTENT_TYPES = {'.html': 'text/html; charset=utf-8', '.js': 'text/javascript; charset=utf-8', '.css': 'text/css; charset=utf-8',
                 '.svg': 'image/svg+xml'}


def table_row(name: str, path: pathlib.Path) -> str:
    data = gzip.compress(path.read_bytes(), mtime=0)   # without a timestamp, the build is reproducible
    literal = ''.join(f'\\x{byte:02x}' for byte in data)
    return f'{{"/{name}", "{CONTENT_TYPES[path.suffix]}", {{"{literal}", {len(data)}}}}},\n'


def main() -> None:
    output, web, chart = map(pathlib.Path, sys.argv[1:])
    files = {path.relative_to(web).as_posix(): path for path in web.rglob('[!.]*') if path.suffix in CONTENT_TYPES}
    files['vendor/chart.js'] = chart
    rows = ''.join(table_row(name, path) for name, path in sorted(files.items()))
    output.write_text('#include "assets.hpp"\nnamespace jackdaw::console {\nstd::span<const asset> embedded_assets() noexcept {\n'
                      f'static constexpr asset table[] = {{\n{rows}}};\nreturn table;\n}}\n}}\n')


if __name__ == '__main__':
    main()

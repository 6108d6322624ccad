"""Builds a C file of this directory as a library that replaces calls of jackdawd."""
import os
import pathlib
import subprocess


def build(source: str, folder: str) -> dict[str, str]:
    """Returns the environment variables that load the library. `folder` must outlive the processes that use it."""
    library = pathlib.Path(folder, source).with_suffix('.so')
    subprocess.run(['cc', '-shared', '-fPIC', '-o', library, pathlib.Path(__file__).with_name(source), '-ldl'], check=True)
    # AddressSanitizer otherwise requires its runtime to be the first library.
    return {'LD_PRELOAD': str(library), 'ASAN_OPTIONS': os.environ.get('ASAN_OPTIONS', '') + ':verify_asan_link_order=0'}

#!/usr/bin/env python3
"""Runs a program whose kernel refuses some calls, as an older one does, or a container's: a seccomp filter answers them.

    refused_calls.py preadv2=EOPNOTSUPP sendfile=EINVAL -- PROGRAM [ARGUMENT...]

CALL=0 answers with 0, as if there were nothing to read. Of preadv2 only reads with RWF_NOWAIT are refused. Exit status 125:
filters aren't allowed here.
"""
from __future__ import annotations

import ctypes
import errno
import os
import platform
import struct
import subprocess
import sys

NOT_ALLOWED = 125
# The name of the architecture in a filter's data, and the numbers of its calls.
MACHINES = {
    'x86_64': (0xC000003E, {'preadv2': 327, 'sendfile': 40, 'syncfs': 306}),
    'aarch64': (0xC00000B7, {'preadv2': 286, 'sendfile': 71, 'syncfs': 267}),
}
RWF_NOWAIT = 8
# Where a filter finds the call's number, the architecture, and the low half of preadv2's flags.
NUMBER, ARCHITECTURE, FLAGS = 0, 4, 16 + 5 * 8
LOAD, EQUAL, ANY_BIT, RETURN = 0x20, 0x15, 0x45, 0x06
ALLOW, ANSWER = 0x7FFF0000, 0x00050000
PR_SET_NO_NEW_PRIVS, PR_SET_SECCOMP, SECCOMP_MODE_FILTER = 38, 22, 2


def instruction(code: int, value: int, if_true: int = 0, if_false: int = 0) -> bytes:
    return struct.pack('HBBI', code, if_true, if_false, value)


def filter_of(refusals: dict[str, int]) -> list[bytes]:
    """Instructions that answer each call with its errno, and let all others through."""
    architecture, numbers = MACHINES[platform.machine()]
    program = [instruction(LOAD, ARCHITECTURE), instruction(EQUAL, architecture, 1, 0), instruction(RETURN, ALLOW)]
    for call, error in refusals.items():
        answer = [instruction(RETURN, ANSWER | error)]
        if call == 'preadv2':
            answer = [instruction(LOAD, FLAGS), instruction(ANY_BIT, RWF_NOWAIT, 0, 1), *answer, instruction(RETURN, ALLOW)]
        program += [instruction(LOAD, NUMBER), instruction(EQUAL, numbers[call], 0, len(answer)), *answer]
    return [*program, instruction(RETURN, ALLOW)]


def install(program: list[bytes]) -> bool:
    """For this process and all that it runs; False if that isn't allowed."""
    class Program(ctypes.Structure):
        _fields_ = [('length', ctypes.c_ushort), ('instructions', ctypes.c_char_p)]

    code = b''.join(program)
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0):
        return False
    whole = Program(len(program), code)
    return libc.prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, ctypes.byref(whole), 0, 0) == 0


def command(*refusals: str) -> tuple[str, ...]:
    """What runs a program with these refusals, before its name."""
    return (sys.executable, os.path.abspath(__file__), *refusals, '--')


def why_not() -> str:
    """Why no program can be run like this; empty if it can."""
    if platform.machine() not in MACHINES:
        return f'the numbers of calls on {platform.machine()} are not known here'
    tried = subprocess.run([*command('syncfs=ENOSYS'), 'true'], check=False)
    return 'seccomp filters are not allowed here' if tried.returncode else ''


def main() -> int:
    end = sys.argv.index('--')
    refusals = {}
    for argument in sys.argv[1:end]:
        call, _, error = argument.partition('=')
        refusals[call] = 0 if error == '0' else getattr(errno, error)
    if not install(filter_of(refusals)):
        return NOT_ALLOWED
    os.execvp(sys.argv[end + 1], sys.argv[end + 1:])
    return 0


if __name__ == '__main__':
    sys.exit(main())

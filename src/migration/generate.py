#!/usr/bin/env python3
"""Generates the codecs of the Kafka records that only migrations read and write. They have no JSON printers.

usage: generate.py OUT_DIR MESSAGE.msg...
Writes OUT_DIR/jackdaw/protocol/messages/NAME.hpp for each description, and OUT_DIR/codecs.cpp.
"""
import pathlib
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / "protocol"))

from generator.descriptions import Description  # noqa: E402
from generator.messages import Emitter  # noqa: E402


class CodecEmitter(Emitter):
    def print(self, c: object, struct: object, scope: str) -> None:
        pass


def main() -> None:
    out = pathlib.Path(sys.argv[1])
    headers = out / "jackdaw/protocol/messages"
    headers.mkdir(parents=True, exist_ok=True)
    emitters = [CodecEmitter(Description(path)) for path in sorted(sys.argv[2:])]
    for emitter in emitters:
        (headers / f"{emitter.d.name}.hpp").write_text(emitter.header())
    (out / "codecs.cpp").write_text("".join(emitter.source() for emitter in emitters))


if __name__ == "__main__":
    main()

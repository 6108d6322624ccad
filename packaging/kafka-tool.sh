#!/bin/sh
# Installed as kafka-NAME.sh, next to a link kafka-NAME to jackdaw. Kafka's tools are scripts, so users also run them
# as `sh kafka-NAME.sh`, which fails for a link to a binary.
script=$0
[ -e "$script" ] || script=$(command -v "$script")   # bash searches PATH for a script, but leaves $0 unchanged
script=$(readlink -f "$script") || exit 127
exec "${script%.sh}" "$@"

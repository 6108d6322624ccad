#!/bin/bash
# test.sh BROKERS: produces a record to each partition of a temporary topic and consumes them.
set -euo pipefail
topic=helm-test-$RANDOM$RANDOM

cub kafka-ready "$1" 60
jackdaw topic create "$topic" --partitions "$1"
trap 'jackdaw topic delete "$topic"' EXIT
for number in $(seq "$1"); do
  jackdaw produce "$topic" --partition $((number - 1)) --key "$number" --value "$number"
done
consumed=$(jackdaw consume "$topic" --from-beginning --count "$1" --idle 30s | sort -n)
echo "Produced records 1 to $1 and consumed: ${consumed//$'\n'/ }"
[[ $consumed == "$(seq "$1")" ]]

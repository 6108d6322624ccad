#!/bin/bash
# prepare.sh BROKERS THROTTLE FIXED_VALUES: runs before an upgrade or a rollback, with the running release's ConfigMap.
# It contacts the cluster only for a scale-in, so that other upgrades can repair a cluster that is down.
set -eu
cd "${JACKDAW_CONFIG%/*}"

# Argo CD also runs this hook before the first installation.
[[ -e broker-count ]] || exit 0

if [[ $(< fixed-values) != "$3" ]]; then
  echo "Upgrade rejected: a rolling restart cannot change these values."
  echo "  running:   $(< fixed-values)"
  echo "  requested: $3"
  echo 'See "Fixed values" in docs/install/kubernetes.md.'
  exit 1
fi

if (($(< broker-count) > $1)); then
  # The provisioning Job uncordons only brokers that have this mark. A broker that is down cannot be marked.
  for ((id = $1; id < $(< broker-count); id++)); do
    if configs=$(jackdaw config describe broker "$id") && ! grep -Eq '^cordoned\.log\.dirs +\*' <<< "$configs"; then
      jackdaw config set broker "$id" helm.scale.in=true
    fi
  done
  exec jackdaw cluster decommission --from-id "$1" --drain-only --throttle "$2"
fi

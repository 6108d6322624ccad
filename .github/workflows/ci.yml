name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  ci:
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --init --privileged  # the network partition and full disk tests create namespaces
    env:
      JACKDAW_REQUIRE_NAMESPACES: 1  # those tests fail instead of skipping
    timeout-minutes: 170
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git zstd
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0  # the linter compares with the previous release
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/cache
        with:
          step: restore
      - uses: azure/setup-helm@v5
        with:
          version: v4.2.0
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # A cold run takes about 65 minutes on two slow cores. This timeout leaves time to save the cache, and stops the
      # compilers that write to it.
      - run: timeout --verbose --kill-after=1m 150m .ci/run
      - if: always()
        uses: ./.github/actions/cache
        with:
          step: save

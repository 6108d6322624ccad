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
    timeout-minutes: 90
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0  # the linter compares with the previous release
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/cache
      - uses: azure/setup-helm@v4
        with:
          version: v4.2.0
      - run: .ci/run

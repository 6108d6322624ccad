name: Full CI
on:
  schedule:
    - cron: '17 3 * * 1'
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      stages: ${{ steps.list.outputs.stages }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        shell: bash  # enables pipefail
        run: .ci/full --list | jq -Rnr '"stages=\([inputs])"' >> "$GITHUB_OUTPUT"

  stage:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.list.outputs.stages) }}
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --init --privileged  # the network partition and full disk tests create namespaces
    env:
      JACKDAW_REQUIRE_NAMESPACES: 1  # those tests fail instead of skipping
    timeout-minutes: 120
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0  # the linter compares with the previous release
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/cache
        with:
          # The other stages build the release preset, as CI does. A cache for each would evict the useful ones.
          name: ${{ contains(fromJSON('["asan", "tsan", "fuzz"]'), matrix.stage) && matrix.stage || 'ci' }}
      - uses: azure/setup-helm@v4
        with:
          version: v4.2.0
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/full ${{ matrix.stage }}

  # The README's test command with the runner's own packages, as a user with sudo.
  ubuntu:
    if: github.event_name != 'push'  # it does not hold up a release
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/cache
      - run: ./dev test --quick
      - run: ./dev build
      - run: packaging/smoke-test programs build/release/bin

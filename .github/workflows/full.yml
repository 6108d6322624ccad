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
      - uses: actions/checkout@v6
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
      # The other stages build the same presets as CI. A cache for each would evict the useful ones.
      CACHE: ${{ contains(fromJSON('["asan", "tsan", "fuzz"]'), matrix.stage) && matrix.stage || 'ci' }}
    timeout-minutes: 200
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git zstd
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0  # the linter compares with the previous release
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/cache
        with:
          step: restore
          name: ${{ env.CACHE }}
      - uses: azure/setup-helm@v5
        with:
          version: v4.2.0
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: timeout --verbose --kill-after=1m 180m .ci/full ${{ matrix.stage }}  # leaves time to save the cache
      - if: always() && (env.CACHE != 'ci' || matrix.stage == 'test')  # only that stage builds the whole release preset
        uses: ./.github/actions/cache
        with:
          step: save
          name: ${{ env.CACHE }}

  # The README's test command with the runner's own packages, as a user with sudo.
  ubuntu:
    if: github.event_name != 'push'  # it does not hold up a release
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/cache
        with:
          step: restore
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: ./dev test --quick
        timeout-minutes: 75
      - run: ./dev build quick
        timeout-minutes: 60
      - run: packaging/smoke-test programs build/quick/bin
      - if: always()
        uses: ./.github/actions/cache
        with:
          step: save

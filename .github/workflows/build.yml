# Builds and smoke-tests everything that a release publishes. The weekly run finds arm64 and packaging failures early.
name: Packages and images
on:
  schedule:
    - cron: '17 3 * * 2'
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
defaults:
  run:
    shell: bash  # enables pipefail
jobs:
  build:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 300  # three builds without a cache
    env:
      ARCHITECTURE: ${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v6
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - name: Build the packages, and run the system tests on their programs
        run: |
          mkdir -p build/packages  # owned by the runner's user, which adds the image
          export JACKDAW_REPOSITORY_URL=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY
          docker run --rm --init --privileged --env JACKDAW_REPOSITORY_URL --volume "$PWD:/src" --workdir /src \
            --volume "$(command -v micromamba):/usr/local/bin/micromamba:ro" debian:12 bash -ec '
            apt-get update && apt-get upgrade -y  # the mirrors may lack the sources of older library versions
            apt-get install -y --no-install-recommends ca-certificates git
            git config --global --add safe.directory /src
            ./dev package --pgo
            CI=true JACKDAW_REQUIRE_NAMESPACES=1 JACKDAW_PRESET=pgo ./dev test "^system_"'
      - name: Test the Debian package on bare systems
        run: |
          for image in debian:12 debian:13; do
            docker run --rm --init --volume "$PWD:/src:ro" --workdir /src "$image" bash -ec '
              apt-get update && apt-get install -y --no-install-recommends ./build/packages/jackdaw_*.deb
              packaging/smoke-test programs /usr/bin'
          done
      - name: Test the tarball on Ubuntu
        run: |
          mkdir build/tarball
          tar -xf build/packages/jackdaw-*-linux-*.tar.gz -C build/tarball --strip-components 1
          packaging/smoke-test programs build/tarball/bin
      - name: Test the wheel and the npm packages on Ubuntu
        run: |
          packaging/smoke-test wheel build/packages/jackdaw_kafka-*linux*.whl
          packaging/smoke-test npm build/packages
      - name: Keep one copy of the packages that contain no programs
        if: matrix.architecture != 'amd64'
        run: rm build/packages/jackdaw_kafka-*-any.whl build/packages/jackdaw-kafka-[0-9]*.tgz
      - name: Build and test the image
        run: |
          version=$(tools/version number)
          docker/build-image --tag "jackdaw:$version"
          packaging/smoke-test image "jackdaw:$version"
          docker save "jackdaw:$version" | gzip > "build/packages/jackdaw-$version-image-$ARCHITECTURE.tar.gz"
      - name: Collect the sources of the libraries in the packages and the image
        run: |
          version=$(tools/version number)
          docker run --rm --entrypoint sh "jackdaw:$version" -c 'cat /var/lib/dpkg/status.d/*' > build/image-packages
          docker run --rm --volume "$PWD:/src" --workdir /src debian:12 packaging/library-sources \
            "build/packages/jackdaw-$version-library-sources-$ARCHITECTURE.tar" \
            build/tarball/share/doc/jackdaw/copyright build/image-packages
      - name: Keep each unstripped jackdawd, to symbolize stack traces
        run: |
          name=build/packages/jackdawd-$(tools/version number)-symbols
          gzip < build/pgo/bin/jackdawd > "$name-packages-$ARCHITECTURE.gz"
          docker/build-image --target build --tag jackdaw-build  # the cached stage that compiled the image's programs
          docker run --rm jackdaw-build cat build/release/bin/jackdawd | gzip > "$name-container-$ARCHITECTURE.gz"
      - uses: actions/upload-artifact@v7
        with:
          name: packages-${{ matrix.architecture }}
          path: build/packages
          if-no-files-found: error
          retention-days: 7

  # A job of its own, because its unpinned third-party tools must not reach the release's files.
  registries:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
      - uses: actions/download-artifact@v8
        with:
          name: packages-amd64
          path: build/packages
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: packaging/smoke-test registries build/packages

  cross-compile:
    if: github.ref_type != 'tag'  # a release is compiled natively
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
      - run: docker/build-image --platform linux/arm64

name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
jobs:
  packages:
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --init
    timeout-minutes: 240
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
      - name: Check that the tag matches the version
        run: test "$GITHUB_REF_NAME" = "v$(cmake/version number)"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/full
      - run: ./dev package
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: build/packages
          if-no-files-found: error

  publish:
    needs: packages
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: packages
          path: build/packages
      - name: Build the images
        shell: bash  # enables pipefail
        run: |
          version=$(cmake/version number)
          for architecture in amd64 arm64; do
            docker/build-image --platform "linux/$architecture" --tag "jackdaw:$version"
            docker save "jackdaw:$version" | gzip > "build/packages/jackdaw-$version-image-$architecture.tar.gz"
          done
      - name: Create a draft release
        working-directory: build/packages
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sha256sum jackdaw* > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes ./*

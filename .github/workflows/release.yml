# Tests and builds a tag, and creates a draft release. publish.yml uploads its files after approval.
name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
defaults:
  run:
    shell: bash  # enables pipefail
jobs:
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v6
      - name: Check that the tag matches the version
        run: test "$GITHUB_REF_NAME" = "v$(tools/version number)"

  test:
    needs: version
    uses: ./.github/workflows/full.yml

  build:
    needs: version
    uses: ./.github/workflows/build.yml

  draft:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v6
      - uses: actions/download-artifact@v8
        with:
          pattern: packages-*
          merge-multiple: true
          path: build/packages
      - uses: azure/setup-helm@v5
        with:
          version: v4.2.0
      - name: Package the chart and create a draft release
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,} version=$(tools/version number)
          packaging/package-chart "$image" build/packages
          cd build/packages
          # Fail before the approval if a file is missing, or has another version than publish.yml expects.
          ls "jackdaw-$version.tgz" "jackdaw_kafka-$version-py3-none-any.whl" \
            jackdaw-kafka{,-linux-x64,-linux-arm64}-"$version.tgz" \
            "jackdaw-$version"-library-sources-{amd64,arm64}.tar
          sha256sum jackdaw* > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes \
            --notes "Image: \`$image:$version\`. Helm chart: \`oci://$image/charts/jackdaw\`." ./*

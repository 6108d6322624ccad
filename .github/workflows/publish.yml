# Runs when a maintainer publishes the draft that release.yml created. It uploads the draft's files and builds nothing.
name: Publish
on:
  release:
    types: [published]
permissions:
  contents: read
defaults:
  run:
    shell: bash  # enables pipefail
jobs:
  download:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - name: Download and verify the approved files
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release download "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" \
            --pattern SHA256SUMS --pattern '*-image-*' --pattern '*.tgz' --pattern '*.whl'
          diff <(sha256sum jackdaw* | sort) <(grep -E -- '-image-|\.(tgz|whl)$' SHA256SUMS | sort)
      - uses: actions/upload-artifact@v7
        with:
          name: approved
          path: .

  image-and-chart:
    needs: download
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      packages: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: approved
      - uses: azure/setup-helm@v5
        with:
          version: v4.2.0
      - name: Authenticate with the repository's container registry
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
      - name: Push the images, then the chart that refers to them
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,} version=${GITHUB_REF_NAME#v}
          for architecture in amd64 arm64; do
            docker load --input "jackdaw-$version-image-$architecture.tar.gz"
            docker tag "jackdaw:$version" "$image:$version-$architecture"
            docker push "$image:$version-$architecture"
          done
          docker buildx imagetools create --tag "$image:$version" "$image:$version-amd64" "$image:$version-arm64"
          helm push "jackdaw-$version.tgz" "oci://$image/charts"

  pypi:
    needs: download
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: pypi
    permissions:
      id-token: write  # trusted publishing
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: approved
      - run: mkdir dist && mv ./*.whl dist
      - uses: pypa/gh-action-pypi-publish@release/v1
        with:
          skip-existing: true  # a rerun completes a partial upload

  npm:
    needs: download
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    environment: npm
    permissions:
      contents: read
      id-token: write  # trusted publishing
    steps:
      - uses: actions/checkout@v6
      - uses: actions/download-artifact@v8
        with:
          name: approved
          path: build/packages
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          registry-url: https://registry.npmjs.org
          package-manager-cache: false
      - run: packaging/publish-npm build/packages/jackdaw-kafka{-linux-x64,-linux-arm64,}-"${GITHUB_REF_NAME#v}.tgz"

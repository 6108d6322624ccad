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
      - uses: actions/checkout@v4
      - name: Check that the tag matches the version
        run: test "$GITHUB_REF_NAME" = "v$(cmake/version number)"

  test:
    needs: version
    uses: ./.github/workflows/full.yml

  build:
    needs: version
    uses: ./.github/workflows/build.yml

  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          pattern: packages-*
          merge-multiple: true
          path: build/packages
      - uses: azure/setup-helm@v4
        with:
          version: v4.2.0
      - name: Authenticate with the repository's container registry
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          echo "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}" >> "$GITHUB_ENV"
          echo "VERSION=$(cmake/version number)" >> "$GITHUB_ENV"
      - name: Push the tested images
        run: |
          for architecture in amd64 arm64; do
            docker load --input "build/packages/jackdaw-$VERSION-image-$architecture.tar.gz"
            docker tag "jackdaw:$VERSION" "$IMAGE:$VERSION-$architecture"
            docker push "$IMAGE:$VERSION-$architecture"
          done
          docker buildx imagetools create --tag "$IMAGE:$VERSION" "$IMAGE:$VERSION-amd64" "$IMAGE:$VERSION-arm64"
      - name: Push the chart
        run: |
          packaging/package-chart "$IMAGE" build/packages
          helm push "build/packages/jackdaw-$VERSION.tgz" "oci://$IMAGE/charts"
      - name: Create a draft release
        working-directory: build/packages
        run: |
          sha256sum jackdaw* > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes \
            --notes "Image: \`$IMAGE:$VERSION\`. Helm chart: \`oci://$IMAGE/charts/jackdaw\`." ./*

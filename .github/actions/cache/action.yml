name: Build cache
description: Keeps compiled objects and clang-tidy results between runs.
runs:
  using: composite
  steps:
    - uses: actions/cache@v4
      with:
        path: |
          ~/.cache/ccache
          ~/.cache/jackdaw
        key: build-${{ github.job }}-${{ github.sha }}
        restore-keys: |
          build-${{ github.job }}-
          build-

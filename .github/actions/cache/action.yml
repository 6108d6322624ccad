name: Build cache
description: Keeps compiled objects and clang-tidy results between runs.
inputs:
  name:
    description: Jobs with the same name share a cache. The default is the ID of the job.
runs:
  using: composite
  steps:
    - uses: actions/cache@v4
      with:
        path: |
          ~/.cache/ccache
          ~/.cache/jackdaw
        key: build-${{ inputs.name || github.job }}-${{ github.sha }}
        restore-keys: |
          build-${{ inputs.name || github.job }}-
          build-

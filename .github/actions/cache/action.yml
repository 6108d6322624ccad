name: Build cache
description: >
  Keeps compiled objects and clang-tidy results between runs. Saving is a separate step, because actions/cache alone
  saves only after a successful job. A container needs zstd before the first step: a cache matches only if it was saved
  with the same compression.
inputs:
  step:
    description: restore or save
    required: true
  name:
    description: Jobs with the same name share a cache. The default is the ID of the job.
runs:
  using: composite
  steps:
    - if: inputs.step == 'restore'
      uses: actions/cache/restore@v5
      with:
        path: |
          ~/.cache/ccache
          ~/.cache/jackdaw
        key: build-${{ inputs.name || github.job }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: |
          build-${{ inputs.name || github.job }}-
          build-
    - if: always() && inputs.step == 'save'
      uses: actions/cache/save@v5
      with:
        path: |
          ~/.cache/ccache
          ~/.cache/jackdaw
        # A key cannot be overwritten, and a rerun must be able to add to a partial cache.
        key: build-${{ inputs.name || github.job }}-${{ github.run_id }}-${{ github.run_attempt }}

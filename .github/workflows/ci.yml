# Runs .ci/run on Debian 12. `tools/test --full workflow` checks this file.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: debian:12
      # Tests trace processes, create namespaces, and leave orphans for init to collect.
      options: --privileged --init
    steps:
      - name: Install git
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends bzip2 ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - name: Install GCC and CMake
        run: |
          tools/setup --toolchain
          echo "$PWD/build/toolchain/bin" >>"$GITHUB_PATH"
      # Results of the compiler and of lint, by the hash of their inputs. No result of a test is kept.
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/atomix-lint
          key: compiled-${{ github.sha }}
          restore-keys: compiled-
      - run: .ci/run

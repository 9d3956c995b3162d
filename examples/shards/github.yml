# SPDX-License-Identifier: Apache-2.0
# Searches on four runners each night. Copy it to .github/workflows. install.sh stands for your
# script that installs the package atomix-simulator and your system.
name: search
on:
  schedule: [{cron: "0 2 * * *"}]
jobs:
  shard:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix: {number: [1, 2, 3, 4]}
    steps:
      - uses: actions/checkout@v5
      - run: ./install.sh
      - uses: actions/cache/restore@v4
        with: {path: corpus, key: "corpus-${{ github.run_id }}", restore-keys: corpus-}
      - run: atomix sim --system system.toml --search --budget 30m --corpus corpus --out results --shard ${{ matrix.number }}/4
      - uses: actions/upload-artifact@v4
        if: always()
        with: {name: "shard-${{ matrix.number }}", path: results}
  merge:
    needs: shard
    if: always()
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - run: ./install.sh
      - uses: actions/download-artifact@v4
        with: {pattern: "shard-*", path: results, merge-multiple: true}
      - run: atomix sim merge results --junit results/junit.xml --corpus corpus
      - uses: actions/cache/save@v4
        if: always()
        with: {path: corpus, key: "corpus-${{ github.run_id }}"}
      - uses: actions/upload-artifact@v4
        if: always()
        with: {name: report, path: results}

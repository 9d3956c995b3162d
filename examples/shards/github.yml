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
      - run: atomix sim --system system.toml --search --budget 30m --seed ${{ github.run_number }}000000 --out results --shard ${{ matrix.number }}/4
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
      - run: atomix sim merge results --junit results/junit.xml
      - uses: actions/upload-artifact@v4
        if: always()
        with: {name: report, path: results}

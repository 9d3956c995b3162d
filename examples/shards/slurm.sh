#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# Searches on SHARDS tasks of Slurm, and merges their results. OUT must be a new directory that all machines share.
# Usage: slurm.sh SHARDS OUT OPTION...      such as: slurm.sh 16 results --system system.toml --search --budget 30m
set -euo pipefail
shards=$1 out=$2
shift 2
mkdir "$out"
task="atomix sim $(printf '%q ' "$@" --out "$out") --shard \$SLURM_ARRAY_TASK_ID/$shards"
# The merge gives the verdict, also if a task fails or is killed.
sbatch --wait --array="1-$shards" --output="$out/%a.log" <<<"#!/bin/bash
exec $task" || true
atomix sim merge "$out" --junit "$out/junit.xml"

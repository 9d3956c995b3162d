// SPDX-License-Identifier: Apache-2.0
/// \file The flags of `atomix sim`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace atomix::tools {

struct seed_range {
  std::uint64_t first = 1;
  std::uint64_t last = 1;
  [[nodiscard]] std::uint64_t size() const { return last - first + 1; }
};

constexpr const char* faults_help = "all, none, or kinds with commas; all,-KIND leaves one out";

/// The flags of `atomix sim`, which also determine the command that repeats a run.
struct sim_flags {
  std::uint64_t seed = 1;
  std::string seeds;
  std::string replay;
  std::string plan;
  std::string time = "60s";
  std::string faults = "all";
  unsigned jobs = 1;
  std::uint64_t until = 0;
  std::string out = ".";
  std::string progress_file;
  std::string report;
  std::size_t reports_max = 3;
  std::size_t shrink_tries = 4'000;
  bool probes = false;
  bool checks = false;
  bool twice = false;
  bool trace = false;
  bool disks_lie = false;
  bool shrink = false;
  bool stop_at_first = false;
  std::string system;
  std::vector<std::string> compose;
  std::string images;
  std::string shrink_time = "60s";
  std::string cores_at;
  bool trace_calls = false;
  bool search = false;
  std::string budget;
  std::string shard;
  std::string corpus;
  std::string json_file;
  std::string junit_file;
  // Only for our cluster.
  std::size_t nodes = 0;
  std::size_t clients = 0;
  std::string focus = "random";
  std::string bug;
  bool list_bugs = false;

  /// The files that describe a user's system; none for our cluster.
  [[nodiscard]] std::vector<std::string> files_of_system() const {
    return system.empty() ? compose : std::vector{system};
  }
};

}  // namespace atomix::tools

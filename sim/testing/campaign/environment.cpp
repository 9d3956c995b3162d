// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/campaign/environment.hpp"

#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>
#include <sched.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <sstream>
#include <thread>
#include <vector>

namespace atomix::testing {
namespace {

std::string text_of_variable(const char* name) {
  const char* const text = std::getenv(name);
  return text == nullptr ? "" : text;
}

absl::Status read_number(const char* name, std::optional<std::uint64_t>& number) {
  const std::string text = text_of_variable(name);
  if (text.empty()) return absl::OkStatus();
  std::uint64_t value = 0;
  if (!absl::SimpleAtoi(text, &value))
    return absl::InvalidArgumentError(absl::StrCat(name, " is \"", text, "\", not a number"));
  number = value;
  return absl::OkStatus();
}

std::uint64_t usable_cores() {
  cpu_set_t cores;
  if (::sched_getaffinity(0, sizeof cores, &cores) != 0)
    return std::max(1U, std::thread::hardware_concurrency());
  return static_cast<std::uint64_t>(CPU_COUNT(&cores));
}

absl::Status read_jobs(std::optional<std::uint64_t>& jobs) {
  if (text_of_variable("ATOMIX_JOBS") == "all") {
    jobs = usable_cores();
    return absl::OkStatus();
  }
  const absl::Status read = read_number("ATOMIX_JOBS", jobs);
  return read.ok() ? read : absl::InvalidArgumentError(absl::StrCat(read.message(), " or \"all\""));
}

absl::Status read_hang_limit(std::optional<std::uint64_t>& limit_ms) {
  if (absl::Status s = read_number("ATOMIX_HANG_MS", limit_ms); !s.ok()) return s;
  if (!limit_ms || (*limit_ms >= 50 && *limit_ms <= 86'400'000)) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("ATOMIX_HANG_MS is ", *limit_ms, ", not from 50 to 86400000"));
}

absl::Status read_shard(shard& part) {
  const std::string text = text_of_variable("ATOMIX_SHARD");
  return text.empty() ? absl::OkStatus() : parse_shard("ATOMIX_SHARD", text, part);
}

}  // namespace

absl::Status parse_shard(const char* setting, const std::string& text, shard& part) {
  const std::vector<std::string> numbers = absl::StrSplit(text, '/');
  const bool is_read = numbers.size() == 2 && absl::SimpleAtoi(numbers[0], &part.number)
                       && absl::SimpleAtoi(numbers[1], &part.count);
  if (is_read && part.number >= 1 && part.number <= part.count) return absl::OkStatus();
  return absl::InvalidArgumentError(
      setting + (" is \"" + text) + "\". For 16 shards, write 1/16 to 16/16");
}

absl::StatusOr<environment> read_environment() {
  environment read;
  if (absl::Status s = read_number("ATOMIX_SEED", read.seed); !s.ok()) return s;
  if (absl::Status s = read_number("ATOMIX_RUNS", read.runs); !s.ok()) return s;
  if (read.runs == 0U) return absl::InvalidArgumentError("ATOMIX_RUNS is 0, which tests nothing");
  if (absl::Status s = read_jobs(read.jobs); !s.ok()) return s;
  if (absl::Status s = read_hang_limit(read.hang_ms); !s.ok()) return s;
  if (absl::Status s = read_shard(read.part); !s.ok()) return s;
  read.trace = text_of_variable("ATOMIX_TRACE");
  read.report = text_of_variable("ATOMIX_REPORT");
  read.plan = text_of_variable("ATOMIX_PLAN");
  read.disk = text_of_variable("ATOMIX_DISK");
  const std::string world = text_of_variable("ATOMIX_WORLD");
  read.is_real = world == "real";
  if (!read.is_real && !world.empty() && world != "simulated")
    return absl::InvalidArgumentError("ATOMIX_WORLD is \"" + world + "\", not real or simulated");
  const std::string path = text_of_variable("ATOMIX_REPLAY");
  if (path.empty()) return read;
  std::ifstream file{path};
  std::ostringstream text;
  if (!file || !(text << file.rdbuf()))
    return absl::InvalidArgumentError(absl::StrCat("ATOMIX_REPLAY: cannot read ", path));
  read.repro = text.str();
  read.replay = path;
  return read;
}

}  // namespace atomix::testing

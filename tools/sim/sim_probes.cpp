// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/sim_probes.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

namespace atomix::tools {
namespace {

using named_counts = std::map<std::string, std::uint64_t>;

named_counts probes_by_name(const probe_counts& numbers) {
  named_counts named;
  for (std::size_t i = 0; i < probes; ++i)
    named.emplace(probe_name(i), numbers[i]);
  return named;
}

probe_counts by_number(const named_counts& named) {
  probe_counts numbers{};
  for (std::size_t i = 0; i < probes; ++i) {
    const auto found = named.find(probe_name(i));
    if (found != named.end()) numbers[i] = found->second;
  }
  return numbers;
}

}  // namespace

void probe_tally::add(const probe_counts& run) {
  for (std::size_t i = 0; i < probes; ++i) {
    times_[i] += run[i];
    if (run[i] != 0) ++runs_[i];
  }
}

named_counts probe_tally::runs_by_name() const {
  return probes_by_name(runs_);
}

named_counts probe_tally::times_by_name() const {
  return probes_by_name(times_);
}

void probe_tally::restore(const named_counts& runs, const named_counts& times) {
  runs_ = by_number(runs);
  times_ = by_number(times);
}

std::vector<std::size_t> probe_tally::missing() const {
  std::vector<std::size_t> never;
  for (std::size_t i = 0; i < probes; ++i) {
    if (runs_[i] == 0) never.push_back(i);
  }
  return never;
}

std::string probe_tally::summary() const {
  const auto never = missing();
  std::string text = absl::StrCat(probes - never.size(), " of ", probes);
  for (const std::size_t i : never)
    absl::StrAppend(&text, i == never.front() ? "; never: " : ", ", probe_name(i));
  return text;
}

std::string probe_tally::table() const {
  std::string text = absl::StrFormat("%8s %10s  %s\n", "RUNS", "TIMES", "WHAT");
  for (std::size_t i = 0; i < probes; ++i) {
    absl::StrAppendFormat(
        &text, "%8d %10d  %s: %s\n", runs_[i], times_[i], probe_name(i), probe_description(i));
  }
  return text;
}

}  // namespace atomix::tools

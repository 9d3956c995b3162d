// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/sim_probes.hpp"

#include "sim/run/probes.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

namespace atomix::tools {
namespace {

using named_counts = std::map<std::string, std::uint64_t>;

named_counts probes_by_name(const probe_counts& numbers) {
  named_counts named;
  for (const sim::probe_entry& p : sim::probe_table())
    named.emplace(p.name, numbers[static_cast<std::size_t>(p.what)]);
  return named;
}

probe_counts by_number(const named_counts& named) {
  probe_counts numbers{};
  for (const sim::probe_entry& p : sim::probe_table()) {
    const auto found = named.find(std::string{p.name});
    if (found != named.end()) numbers[static_cast<std::size_t>(p.what)] = found->second;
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

std::vector<probe> probe_tally::missing() const {
  std::vector<probe> never;
  for (const sim::probe_entry& p : sim::probe_table()) {
    if (runs_[static_cast<std::size_t>(p.what)] == 0) never.push_back(p.what);
  }
  return never;
}

std::string probe_tally::summary() const {
  const auto never = missing();
  std::string text = absl::StrCat(probes - never.size(), " of ", probes);
  for (const probe p : never) {
    const auto& known = sim::probe_table()[static_cast<std::size_t>(p)];
    absl::StrAppend(&text, p == never.front() ? "; never: " : ", ", std::string{known.name});
  }
  return text;
}

std::string probe_tally::table() const {
  std::string text = absl::StrFormat("%8s %10s  %s\n", "RUNS", "TIMES", "WHAT");
  for (const sim::probe_entry& p : sim::probe_table()) {
    const auto i = static_cast<std::size_t>(p.what);
    absl::StrAppendFormat(
        &text,
        "%8d %10d  %s: %s\n",
        runs_[i],
        times_[i],
        std::string{p.name},
        std::string{p.sentence});
  }
  return text;
}

}  // namespace atomix::tools

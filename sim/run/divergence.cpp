// SPDX-License-Identifier: Apache-2.0
#include "sim/run/divergence.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>
#include <vector>

namespace atomix::sim {
namespace {

constexpr const char* ended_before = "(nothing: the run had ended)";

void compare_events(const scenario& what, run_options options, divergence& found) {
  options.mark_after = found.checkpoint;
  const std::vector<trace_mark> one = run(what, options).marks;
  const std::vector<trace_mark> other = run(what, options).marks;
  const auto same = [](const trace_mark& a, const trace_mark& b) {
    return a.hash == b.hash;
  };
  const auto [a, b] = std::mismatch(one.begin(), one.end(), other.begin(), other.end(), same);
  if (a == one.end() && b == other.end()) return;
  found.event = a == one.end() ? b->event : a->event;
  found.first = a == one.end() ? ended_before : a->what;
  found.second = b == other.end() ? ended_before : b->what;
}

}  // namespace

std::string divergence::words() const {
  if (event == 0) {
    return absl::Substitute(
        "NOT DETERMINISTIC after checkpoint $0 of the trace; two more runs did not differ there\n",
        checkpoint);
  }
  return absl::StrCat(
      "NOT DETERMINISTIC at event ", event, "\n  once   ", first, "\n  again  ", second, "\n");
}

std::optional<divergence> find_divergence(
    const scenario& what, const run_options& options, const run_report& once) {
  run_options again = options;
  again.trace = nullptr;
  again.record = false;
  again.checkpoints = true;
  const run_report other = run(what, again);
  if (other.trace_hash == once.trace_hash) return std::nullopt;
  const auto part = std::mismatch(
      once.checkpoints.begin(),
      once.checkpoints.end(),
      other.checkpoints.begin(),
      other.checkpoints.end());
  divergence found;
  found.checkpoint = static_cast<std::uint64_t>(part.first - once.checkpoints.begin());
  compare_events(what, std::move(again), found);
  return found;
}

}  // namespace atomix::sim

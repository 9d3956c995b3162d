// SPDX-License-Identifier: Apache-2.0
// What the record and the trace of a run are told of the faults that begin.
#include "sim/faults/fault_injector.hpp"
#include "sim/recording/recorder.hpp"

#include <absl/strings/str_cat.h>

#include <utility>

namespace atomix::sim {
namespace {

std::string ending_words(ending how) {
  switch (how) {
    case ending::power_loss:
      return "without power";
    case ending::killed:
      return "killed";
    case ending::stopped:
      return "stopped";
  }
  return {};
}

}  // namespace

void fault_injector::tell(const fault& f, sim_duration lasts, told_fault what) const {
  tell_as(std::string{to_string(f.kind)}, lasts, std::move(what));
}

void fault_injector::announce(const fault& f, told_fault what, std::function<bool()> mattered) {
  took_effect(f.kind, std::move(mattered));
  tell(f, f.duration, std::move(what));
}

void fault_injector::tell_as(std::string kind, sim_duration lasts, told_fault what) const {
  if (!world_.trace().is_read()) return;
  const std::string who = names_of(what.who, hosts());
  world_.remark(
      trace_kind::fault, absl::StrCat(kind, ": ", who, who.empty() ? "" : " ", what.words));
  recorder* const record = world_.recording();
  if (record == nullptr) return;
  record->fault(
      {std::move(kind),
       world_.now(),
       world_.now() + lasts,
       std::move(what.who),
       std::move(what.words)});
}

void fault_injector::tell_replica(
    const fault& f, sim_duration lasts, std::size_t replica, std::string words) const {
  tell(f, lasts, {{cluster_.host_of_replica(replica)}, std::move(words)});
}

void fault_injector::tell_end(
    const fault& f, std::size_t replica, ending how, const std::string& where) const {
  tell_replica(f, f.duration, replica, ending_words(how) + where);
}

/// No fault of the plan, but a reason for what follows.
void fault_injector::tell_left_out(std::size_t replica, bool is_down) const {
  constexpr sim_duration for_good = 3'600 * second;
  const char* const words = is_down ? "down for good" : "cut off for good";
  tell_as("left-out", for_good, {{cluster_.host_of_replica(replica)}, words});
}

}  // namespace atomix::sim

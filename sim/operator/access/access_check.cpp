// SPDX-License-Identifier: Apache-2.0
#include "sim/operator/access/access_check.hpp"

#include "sim/operator/access/tenant.hpp"

#include "resources/election/machine.hpp"
#include "resources/lock/machine.hpp"
#include "resources/queue/machine.hpp"
#include "resources/tasks/machine.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::sim {
namespace {

template <class Machine, class Event>
bool is_event(const audit_entry& e, const char* resource) {
  return e.resource.name == resource
         && resources::decode_as<typename Machine::events, Event>(e.content).has_value();
}

bool hands_something_over(const audit_entry& e) {
  namespace r = resources;
  return is_event<r::lock::machine, r::lock::proto::Granted>(e, guarded::lock)
         || is_event<r::queue::machine, r::queue::proto::Ready>(e, guarded::queue)
         || is_event<r::tasks::machine, r::tasks::proto::Assigned>(e, guarded::tasks)
         || is_event<r::election::machine, r::election::proto::Elected>(e, guarded::election);
}

access_level level_needed_for(const audit_entry& e, const resources::machine_registry& machines) {
  if (e.what == audit_entry::kind::query) return access_level::read;
  if (e.what == audit_entry::kind::event)
    return hands_something_over(e) ? access_level::write : access_level::read;
  if (e.content.empty()) return access_level::own;
  const auto sample = machines.make(e.resource.type);
  if (!sample->only_reads(e.content)) return access_level::write;
  return sample->undoes(e.content) ? access_level::none : access_level::read;
}

// A query that the gateway has let in may be answered just after its session has ended.
bool has_outlived_session(const audit_entry& e, const reference_replay& log) {
  const auto s = log.sessions().find(e.session);
  if (e.what != audit_entry::kind::query || s == log.sessions().end()) return false;
  return s->second.let_go || (!s->second.ended.is_none() && s->second.ended <= e.index);
}

bool has_taken_effect(const audit_entry& write, const reference_replay& log) {
  const auto is_it = [&write](const reference_command& c) {
    return c.code == absl::StatusCode::kOk && c.resource == write.resource.name
           && c.operation == write.content;
  };
  return std::ranges::any_of(
      log.sessions(), [&](const auto& s) { return std::ranges::any_of(s.second.commands, is_it); });
}

}  // namespace

std::string find_access_violation(
    const std::string& principal,
    const audit_trail& trail,
    const reference_replay& log,
    const resources::machine_registry& machines) {
  for (const audit_entry& e : trail) {
    const std::string& name = e.resource.name;
    const access_level needed = level_needed_for(e, machines);
    if (!e.status.ok()) {
      const bool is_refused_write = name == guarded::value && needed == access_level::write
                                    && certainty_of(e.status) == certainty::not_done;
      if (!is_refused_write || !has_taken_effect(e, log)) continue;
      return absl::StrCat(
          "a write of ", name, " took effect, and failed with ", e.status.ToString());
    }
    // A query sees its entry. A command or event is a part of it.
    const access_level level = e.what == audit_entry::kind::query
                                   ? log.rules().after(e.index, principal, name)
                                   : log.rules().before(e.index, principal, name);
    if (level >= needed || has_outlived_session(e, log)) continue;
    return absl::StrCat(
        e.what == audit_entry::kind::event ? "an event of " : "a call to ",
        name,
        " at index ",
        e.index.value(),
        " needs ",
        std::string{to_string(needed)},
        ", and the rules give ",
        std::string{to_string(level)});
  }
  return {};
}

}  // namespace atomix::sim

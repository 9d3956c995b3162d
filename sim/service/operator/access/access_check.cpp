// SPDX-License-Identifier: Apache-2.0
#include "sim/service/operator/access/access_check.hpp"

#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/history/reference_key_rules.hpp"
#include "sim/service/operator/access/tenant.hpp"
#include "sim/service/resources/operation_words.hpp"

#include "resources/access/rules.hpp"
#include "resources/election/machine.hpp"
#include "resources/lock/machine.hpp"
#include "resources/queue/machine.hpp"
#include "resources/tasks/machine.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>

#include <algorithm>
#include <map>

namespace atomix::sim {
namespace {

template <class Machine, class Event>
bool is_event(const observation& e, const char* resource) {
  return e.resource.name == resource
         && resources::decode_as<typename Machine::events, Event>(e.content).has_value();
}

bool hands_something_over(const observation& e) {
  namespace r = resources;
  return is_event<r::lock::machine, r::lock::proto::Granted>(e, guarded::lock)
         || is_event<r::queue::machine, r::queue::proto::Ready>(e, guarded::queue)
         || is_event<r::tasks::machine, r::tasks::proto::Assigned>(e, guarded::tasks)
         || is_event<r::election::machine, r::election::proto::Elected>(e, guarded::election);
}

access_level level_needed_for(const observation& e, const resources::machine_registry& machines) {
  if (e.resource.name == resources::access::system_name) return access_level::own;
  if (e.what == observation::kind::query) return access_level::read;
  if (e.what == observation::kind::event)
    return hands_something_over(e) ? access_level::write : access_level::read;
  if (e.content.empty()) return access_level::own;
  const auto sample = machines.make(e.resource.type);
  if (!sample->only_reads(e.content)) return access_level::write;
  return sample->undoes(e.content) ? access_level::none : access_level::read;
}

// A query that the gateway has let in may be answered just after its session has ended.
bool has_outlived_session(const observation& e, const reference_replay& log) {
  const auto s = log.sessions().find(e.session);
  if (e.what != observation::kind::query || s == log.sessions().end()) return false;
  return s->second.let_go || (!s->second.ended.is_none() && s->second.ended <= e.index);
}

bool has_taken_effect(const observation& write, const reference_replay& log) {
  const auto is_it = [&write](const reference_command& c) {
    return c.code == absl::StatusCode::kOk && c.resource == write.resource.name
           && c.operation == write.content;
  };
  return std::ranges::any_of(
      log.sessions(), [&](const auto& s) { return std::ranges::any_of(s.second.commands, is_it); });
}

std::string words_for(const observation& e) {
  if (e.what == observation::kind::event) return "an event of " + e.resource.name;
  const bool is_query = e.what == observation::kind::query;
  return absl::StrCat(
      describe_call(e.resource, is_query, e.content).text(), " of ", e.resource.name);
}

class trail_check {
 public:
  trail_check(const reference_replay& log, const resources::machine_registry& machines)
      : log_(log), machines_(machines) {
    for (const auto& [id, session] : log.sessions()) {
      for (const reference_command& each : session.commands)
        commands_[each.index] = &each;
    }
  }

  [[nodiscard]] std::string fault_in(const observation& e, const std::string& principal) const {
    if (!e.status.ok()) return fault_in_refusal(e, principal);
    // A query is checked against the rules after its entry; a command or event against those
    // before.
    const index_t at = e.what == observation::kind::query ? e.index : e.index.previous();
    if (!is_allowed(e, principal, at) && !has_outlived_session(e, log_))
      return absl::StrCat(words_for(e), " at index ", e.index.value(), " has no rule");
    if (e.what != observation::kind::command) return {};
    const auto found = commands_.find(e.index);
    if (found != commands_.end() && found->second->code == absl::StatusCode::kOk
        && found->second->result == e.result)
      return {};
    return words_for(e) + " got another answer than a replay of the log gives";
  }

 private:
  [[nodiscard]] bool is_allowed(
      const observation& e, const std::string& principal, index_t at) const {
    const std::string& name = e.resource.name;
    // Administrators own the empty prefix.
    const bool is_for_rules = name == resources::access::system_name;
    if (log_.rules().after(at, principal, is_for_rules ? "" : name)
        >= level_needed_for(e, machines_))
      return true;
    const store_call call{name, e.what == observation::kind::query, e.content};
    return name == shared_store && key_rules_admit(log_.rules().of(at, principal), call);
  }

  [[nodiscard]] std::string fault_in_refusal(
      const observation& e, const std::string& principal) const {
    const bool is_refused_write = e.resource.name == guarded::value
                                  && level_needed_for(e, machines_) == access_level::write
                                  && certainty_of(e.status) == certainty::not_done;
    if (is_refused_write && has_taken_effect(e, log_))
      return words_for(e) + " took effect, and failed with " + e.status.ToString();
    const bool lacks_rule =
        absl::IsPermissionDenied(e.status) && absl::StrContains(e.status.message(), "' may no");
    if (!lacks_rule) return {};
    // Without a known interval of constant rules, the refusal may rest on any of them.
    const bool is_exempt =
        e.judged_from.is_none() || !log_.rules().are_unchanged(e.judged_from, e.judged_until);
    count_case(conditional::refusal, is_exempt);
    if (is_exempt || !is_allowed(e, principal, e.judged_from)) return {};
    return absl::StrCat(
        words_for(e),
        " has a rule, and failed with ",
        e.status.ToString(),
        ", between the indexes ",
        e.judged_from.value(),
        " and ",
        e.judged_until.value());
  }

  const reference_replay& log_;
  const resources::machine_registry& machines_;
  std::map<index_t, const reference_command*> commands_;
};

// Replays the log, and repeats each query at its index.
std::optional<access_violation> replay_with_queries(
    const std::vector<principal_trail>& trails,
    const std::vector<committed_entry>& entries,
    reference_replay& log) {
  std::multimap<index_t, std::pair<const std::string*, const observation*>> asked;
  for (const principal_trail& of : trails) {
    for (const observation& e : *of.calls)
      if (e.what == observation::kind::query) asked.emplace(e.index, std::pair{&of.principal, &e});
  }
  std::optional<access_violation> first;
  for (const committed_entry& each : entries) {
    log.apply(each.entry);
    for (auto [i, end] = asked.equal_range(log.applied()); i != end && !first; ++i) {
      const observation& e = *i->second.second;
      const auto wanted = log.query(e.session, e.resource.name, e.resource.type, e.content);
      if (wanted.result != e.result && !log.also_allows(e.resource.name, e.content, e.result))
        first = {*i->second.first, words_for(e) + " got another answer than its index gives"};
    }
  }
  return first;
}

}  // namespace

std::optional<access_violation> find_access_violation(
    const std::vector<principal_trail>& trails,
    const std::vector<committed_entry>& entries,
    reference_replay& log,
    const resources::machine_registry& machines) {
  auto wrong_answer = replay_with_queries(trails, entries, log);
  const trail_check check{log, machines};
  for (const principal_trail& of : trails) {
    for (const observation& e : *of.calls) {
      std::string fault = check.fault_in(e, of.principal);
      if (!fault.empty()) return access_violation{of.principal, std::move(fault)};
    }
  }
  return wrong_answer;
}

}  // namespace atomix::sim

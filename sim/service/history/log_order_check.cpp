// SPDX-License-Identifier: Apache-2.0
#include "sim/service/history/log_order_check.hpp"

#include "actors/rules/peer_hello.hpp"
#include "actors/rules/refused_command.hpp"
#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/history/fault_free_checks.hpp"
#include "sim/service/history/log_time.hpp"
#include "sim/service/history/needed_features.hpp"
#include "sim/service/history/session_checks.hpp"
#include "sim/service/resources/operation_words.hpp"

#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

namespace atomix::sim {
namespace {

constexpr std::size_t findings_max = 5;
/// Hashing all machines costs more than the replay, so states are compared only at this interval.
constexpr std::uint64_t entries_between_states = 64;
/// A leader soon applies what it has committed. Until then it may end the same session again, for
/// requests that were already on their way.
constexpr sim_duration time_to_apply = 1 * second;
constexpr std::ptrdiff_t given_up_late_max = 64;

/// Whether the manual promises that the command passes while space is short.
bool is_never_refused(const recorded_call& call) {
  const std::string f = describe_call(call.resource, false, call.operation).f;
  const auto words = {"remove", "clear", "poll", "take", "release", "resign", "listen", "finish"};
  return call.operation.empty()
         || std::ranges::any_of(words, [&f](const char* word) { return f.contains(word); });
}

class log_order_check {
 public:
  log_order_check(
      const client_history& book,
      const std::vector<committed_entry>& log,
      const circumstances& around,
      const replicas_seen& replicas)
      : book_(book),
        log_(log),
        around_(around),
        quiet_(book, around.quiet),
        machines_(replicas.machines),
        states_(replicas.states),
        replayed_(replicas.machines) {
    places_.calls.resize(book.calls().size());
  }

  std::vector<history_violation> carry_out() {
    replay();
    for (const recorded_session& s : book_.sessions()) {
      const auto found = replayed_.sessions().find(s.id);
      // A session that its client never heard of did nothing.
      if (found == replayed_.sessions().end()) continue;
      check_commands(s, found->second);
      if (s.is_disturbed) {
        count_exempt(conditional::event_order);
        continue;
      }
      const judged_session session{book_, s, found->second, log_, around_};
      found_.append_range(judge_session_calls(session, places_));
      found_.append_range(judge_events(session));
      found_.append_range(judge_end(session));
    }
    check_let_go();
    std::vector<history_violation> late = quiet_.take_violations(replayed_.sessions());
    if (late.empty())
      late = fault_free_checks{book_, around_.distant}.take_violations(replayed_.sessions());
    found_.append_range(late);
    check_machines();
    check_claims();
    std::ranges::stable_sort(found_, [](const history_violation& a, const history_violation& b) {
      return a.call.value_or(~std::size_t{0}) < b.call.value_or(~std::size_t{0});
    });
    if (found_.size() > findings_max) found_.resize(findings_max);
    return std::move(found_);
  }
  call_places take_places() {
    for (const auto& [id, s] : replayed_.sessions()) {
      if (!s.ended.is_none()) places_.ended[id] = s.ended;
    }
    return std::move(places_);
  }

 private:
  // Replays the log, and repeats each query at the index that its client was told.
  void replay() {
    std::multimap<index_t, std::size_t> asked;
    for (std::size_t i = 0; i < book_.calls().size(); ++i) {
      const recorded_call& call = book_.calls()[i];
      if (call.is_query && call.ok()) asked.emplace(call.index, i);
      if (call.is_query && call.returned && !call.ok()) {
        replayed_.compare_always(
            call.resource.name, book_.sessions()[call.session].id, call.operation);
      }
    }
    auto next = asked.begin();
    const auto answer = [&] {
      for (; next != asked.end() && next->first <= replayed_.applied(); ++next)
        check_query(next->second);
    };
    answer();
    for (std::size_t i = 0; i < log_.size(); ++i) {
      check_time(i);
      replayed_.apply(log_[i].entry);
      quiet_.follow(log_[i], i + 1 < log_.size() ? log_[i + 1].at : around_.now, replayed_);
      check_state();
      answer();
    }
    for (; next != asked.end(); ++next) {
      object(
          "linearizability", next->second, "was answered with an index that was never committed");
    }
  }

  void check_time(std::size_t i) {
    const bool is_trusted = around_.trusts_clocks_at(log_[i].at);
    if (!is_trusted) time_.distrust_clocks();
    auto wrong = time_.follow(log_[i].entry, log_[i].at);
    if (wrong && !std::exchange(wrong_time_, true)) add(*std::move(wrong));
    if (i > 0 && is_trusted) quiet_.follow_time(log_[i - 1], log_[i]);
  }

  void check_state() {
    if (states_ == nullptr) return;
    const auto seen = states_->find(replayed_.applied());
    if (seen == states_->end()) return;
    const std::string place = absl::StrCat(" after index ", replayed_.applied().value());
    if (seen->second.sessions != replayed_.living()) {
      const auto wanted = replayed_.living();
      return add_state(
          "session",
          absl::StrCat(seen->second.sessions, " sessions are open", place, ", not ", wanted));
    }
    if (seen->first < next_state_ && std::next(seen) != states_->end()) return;
    next_state_ = index_t{seen->first.value() + entries_between_states};
    if (seen->second.resources != replayed_.hash_of_resources()) {
      add_state(
          "state follows from the log",
          absl::StrCat("their state", place, " differs from a replay of the log"));
    }
  }

  void check_query(std::size_t position) {
    const recorded_call& call = book_.calls()[position];
    const recorded_session& s = book_.sessions()[call.session];
    places_.calls[position] = call.index;
    const auto expected =
        replayed_.query(s.id, call.resource.name, call.resource.type, call.operation);
    const bool atomic = call.level == consistency::atomic;
    const bool is_right = expected.result == call.result
                          || replayed_.also_allows(call.resource.name, call.operation, call.result);
    if (expected.code != absl::StatusCode::kOk || !is_right) {
      object(
          atomic ? "linearizability" : "session",
          position,
          "got another answer than the state at its index gives"
              + contrast(call, {expected.code, expected.result}));
    }
    if (atomic && call.index < call.floor) {
      const recorded_call& other = book_.calls()[call.floor_from];
      object(
          "linearizability",
          position,
          absl::StrFormat(
              "is older than index %d, which %s had seen at %s",
              call.floor.value(),
              book_.client_of(other),
              show_time(other.returned_at)),
          call.floor_from);
    }
    if (call.level != consistency::local && call.index < call.session_floor)
      object("session", position, "sees an older state than its client had seen");
  }

  // Commands have the numbers 1, 2, ... in the order of the calls, apart from those that were
  // refused before they left the client.
  void check_commands(const recorded_session& s, const reference_session& log) {
    std::size_t next = 0;
    index_t own;  // the index of this session's last command
    for (const std::size_t position : s.calls) {
      const recorded_call& call = book_.calls()[position];
      if (call.is_query) {
        if (call.ok() && call.level != consistency::local && call.index < own)
          object("session", position, "does not see a command that its session sent before");
        continue;
      }
      const reference_command* const c = next < log.commands.size() ? &log.commands[next] : nullptr;
      const bool same = c != nullptr && is_entry_of(call, *c);
      const bool refused = call.returned && call.outcome == certainty::not_done;
      // A call that is refused at once has not left the client, even if a later one is equal.
      const bool was_sent = call.returned_at != call.called && !call.lacked_room;
      const auto no_space = absl::StatusCode::kResourceExhausted;
      const bool has_its_code = same && call.code == (c->lacks_space() ? no_space : c->code);
      if (refused && (!was_sent || !has_its_code)) continue;
      ++next;
      if (c != nullptr) own = c->index;
      if (same) places_.calls[position] = c->index;
      if (same && c->operation != call.operation && c->operation == call.substitute)
        places_.substituted.push_back(position);
      if (same && c->lacks_space() && is_never_refused(call))
        object("data is refused in time", position, "adds no data, but is refused for space");
      if (call.ok()) {
        check_command(position, same ? c : nullptr);
      } else if (c != nullptr && !same) {
        object("session", position, "differs from the command in the log");
      }
      check_real_time(position, c);
    }
    if (next < log.commands.size()) {
      add(
          {"session",
           absl::StrFormat(
               "command %d of session %d took effect at index %d, but its client never sent it or "
               "was told that it had no effect",
               next + 1,
               s.id.value(),
               log.commands[next].index.value()),
           book_.client_of(s),
           {}});
    }
  }

  // A gateway that refuses a command writes its reason instead of the resource. The reason must be
  // a feature that the call needs.
  [[nodiscard]] bool is_entry_of(const recorded_call& call, const reference_command& c) const {
    if (c.lacks_space()) return around_.is_space_short;
    if (c.operation != call.operation && c.operation != call.substitute) {
      const auto sample = around_.is_space_short ? machines_.make(c.type) : nullptr;
      if (sample == nullptr || sample->without_data(call.operation) != c.operation) return false;
    }
    if (!actors::is_refused_type(c.type))
      return c.resource == call.resource.name && c.type == call.resource.type;
    const auto is_named = [&c](const std::string& feature) {
      return absl::StrContains(c.type, "'" + feature + "'");
    };
    return std::ranges::any_of(
        features_needed_by(machines_, call.resource.type, false, call.operation), is_named);
  }

  void check_command(std::size_t position, const reference_command* c) {
    const recorded_call& call = book_.calls()[position];
    if (c == nullptr)
      return object("linearizability", position, "was acknowledged and is not in the log");
    if (c->index != call.index) {
      object(
          "linearizability",
          position,
          absl::StrCat(
              "took effect at index ", c->index.value(), ", not at the index in its reply"));
    } else if (c->code != absl::StatusCode::kOk || c->result != call.result) {
      object(
          "linearizability",
          position,
          "got another answer than a replay of the log gives"
              + contrast(call, {c->code, c->result}));
    }
  }

  [[nodiscard]] std::string contrast(const recorded_call& call, const specified_answer& due) const {
    const specified_answer told{call.code, call.result};
    return replayed_.contrast(call.resource, call.is_query, call.operation, told, due);
  }

  void check_real_time(std::size_t position, const reference_command* c) {
    const recorded_call& call = book_.calls()[position];
    if (c == nullptr || c->index > call.floor) return;
    const recorded_call& other = book_.calls()[call.floor_from];
    object(
        "linearizability",
        position,
        absl::StrFormat(
            "took effect at index %d, not after index %d, which %s had seen before the call",
            c->index.value(),
            call.floor.value(),
            book_.client_of(other)),
        call.floor_from);
  }

  // Checks that a session is not ended again and again. A leader may repeat the entry only for
  // requests that were already on their way.
  void check_let_go() {
    for (const auto& [id, s] : replayed_.sessions()) {
      const auto late = given_up_late(s);
      if (late <= given_up_late_max) continue;
      return add(
          {"session",
           absl::StrCat(
               "session ", id.value(), " ended long ago, but is ended ", late, " more times"),
           "replicas",
           {}});
    }
  }
  [[nodiscard]] std::ptrdiff_t given_up_late(const reference_session& s) const {
    const auto at = [this](index_t index) {
      return entry_at(log_, index).at;
    };
    return std::ranges::count_if(s.given_up, [&](index_t again) {
      return at(again) > at(s.given_up.front()) + time_to_apply;
    });
  }

  void check_claims() {
    for (const store_claim& each : book_.claims()) {
      const std::string fault = each.find_fault(replayed_.keys_of(each.store));
      if (!fault.empty()) return add({each.check, each.store + ": " + fault, each.client, {}});
    }
  }

  void check_machines() {
    const auto& wrong = replayed_.disagrees();
    if (!wrong) return;
    history_violation o{wrong->check, wrong->sentence, "replicas", {}};
    for (std::size_t i = 0; i < book_.calls().size() && !o.call; ++i) {
      const recorded_call& call = book_.calls()[i];
      if (places_.calls[i] != wrong->index || call.resource.name != wrong->resource) continue;
      o.client = book_.client_of(call);
      o.call = i;
    }
    add(std::move(o));
  }

  void object(
      const char* check,
      std::size_t position,
      const std::string& reason,
      std::optional<std::size_t> proof = {}) {
    history_violation o = violation_by_call(book_, check, position, reason);
    o.proof = proof;
    add(std::move(o));
  }
  void add_state(const char* check, std::string sentence) {
    if (std::exchange(wrong_state_, true)) return;
    add({check, std::move(sentence), "replicas", {}});
  }
  void add(history_violation o) { found_.push_back(std::move(o)); }

  const client_history& book_;
  const std::vector<committed_entry>& log_;
  circumstances around_;
  fault_free_checks quiet_;
  const resources::machine_registry& machines_;
  const replica_states* states_;
  index_t next_state_;  // the next index at which states are compared
  bool wrong_state_ = false;
  passing_time time_{around_.clocks_trusted, around_.drift_ppm};
  bool wrong_time_ = false;
  reference_replay replayed_;
  call_places places_;
  std::vector<history_violation> found_;
};

}  // namespace

judgement judge_and_place(
    const client_history& book,
    const std::vector<committed_entry>& log,
    const circumstances& around,
    const replicas_seen& replicas) {
  log_order_check one{book, log, around, replicas};
  auto history_violations = one.carry_out();
  return {std::move(history_violations), one.take_places()};
}

std::vector<history_violation> judge(
    const client_history& book,
    const std::vector<committed_entry>& log,
    const circumstances& around,
    const replicas_seen& replicas) {
  return judge_and_place(book, log, around, replicas).history_violations;
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
#include "sim/service/workload/workload.hpp"

#include "sim/service/history/recording_invoker.hpp"
#include "sim/service/workload/client_context.hpp"
#include "sim/service/workload/client_programs.hpp"

#include "resources/tasks/tasks_base.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/substitute.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {
namespace {

// The wait between the tries of a final read, and before a call that releases something.
constexpr sim_duration short_wait = 100 * millisecond;

}  // namespace

void program::start(const std::vector<planned_call>& calls) {
  for (const planned_call& c : calls) {
    if (c.client != parts_.number || c.program != parts_.position) continue;
    parts_.at.at(c.at, parts_.process, [this, word = c.word] { call(word); });
  }
}

void program::call(std::uint64_t word) {
  if (stopping_ || over_ || leaving_ || sees_deadline_passed() || busy_) return;
  busy_ = true;
  parts_.rng = prng{word};
  operate();
}

void program::check_session_is_over() {
  if (still_waits()) {
    parts_.found.add(
        "liveness",
        absl::StrCat(
            "a call of ", std::string{name()}, " is still pending after its session ended"),
        parts_.client);
  }
  check_farewell();
  leaving_ = false;
}

void program::stop() {
  stopping_ = true;
  if (!busy_) parts_.at.after(0, parts_.process, [this] { go_on(); });
}

void program::go_on() {
  if (sees_deadline_passed())
    return parts_.at.after(short_wait, parts_.process, [this] { go_on(); });
  busy_ = true;
  if (checking_) return read_outcome();
  if (let_go()) return;
  busy_ = false;
  at_rest_ = true;
}

void program::finished(const absl::Status& status) {
  one_ended(status);
  busy_ = false;
  if (checking_) outcome_ = status;
  if (checking_ && status.ok()) {
    at_rest_ = true;
    return;
  }
  if (stopping_ || checking_) parts_.at.after(short_wait, parts_.process, [this] { go_on(); });
}

void program::one_ended(const absl::Status& status) {
  parts_.at.note(
      trace_kind::workload, parts_.process, static_cast<std::uint64_t>(status.raw_code()), [&] {
        return absl::StrCat(std::string{name()}, " finished: ", status.ToString());
      });
  switch (certainty_of(status)) {
    case certainty::done:
      ++parts_.counts.acknowledged;
      break;
    case certainty::not_done:
      ++parts_.counts.failed;
      break;
    case certainty::unknown:
      ++parts_.counts.unknown;
      // A final read may return the error of a call in an earlier session. A failed task is exempt
      // too: the cluster does not know what its tries have done.
      if (!checking_ && !is_task_failure(status)) check_session_ends();
      break;
  }
}

/// An unknown outcome is allowed only if the session ends. A call may learn of that end before the
/// program does, so this waits a moment.
void program::check_session_ends() {
  if (has_no_session()) return;
  parts_.at.after(short_wait, parts_.process, [this, ended = ended_] {
    if (ended_ != ended) return;
    parts_.found.add(
        "unknown outcomes",
        absl::Substitute(
            "a call of $0 ended with an unknown outcome, although its session is open",
            std::string{name()}),
        parts_.client);
  });
}

void program::check_outcome() {
  checking_ = true;
  at_rest_ = false;
  parts_.at.after(0, parts_.process, [this] { go_on(); });
}

grant_beliefs& client_holdings::beliefs_of(const std::string& resource) {
  return beliefs_.try_emplace(resource, findings_, resource, *this).first->second;
}

void client_holdings::on_stall(
    const std::string& client, process_id who, sim_duration session_timeout) {
  for (auto& [resource, beliefs] : beliefs_)
    beliefs.on_stall(client, who, session_timeout);
}

struct workload::client {
  std::size_t number = 0;
  std::shared_ptr<recording_invoker> session;
  std::unique_ptr<actors::running_program> context;  // of `session`; null until it is used
  std::uint64_t generation = 0;  // counts sessions, so that events of an old one are ignored
  bool expired = false;          // the session has expired, and the client reopens it by itself
  std::vector<std::unique_ptr<program>> programs;

  void tell_leaving() const {
    for (const auto& p : programs)
      p->tell_leaving();
  }
};

workload::workload(
    world& w,
    client_hosts& c,
    findings& f,
    client_history& book,
    const std::vector<planned_call>& calls)
    : world_(w), hosts_(c), findings_(f), book_(book), calls_(calls), holdings_(f) {
  for (std::size_t i = 0; i < c.clients(); ++i) {
    auto added = std::make_unique<client>();
    added->number = i;
    clients_.push_back(std::move(added));
  }
  book_.know_clocks(
      [this](std::size_t one) { return one < clients_.size() ? hosts_.shown_to_client(one) : 0; });
  holdings_.may_err = [this](const std::string& name) {
    return std::any_of(clients_.begin(), clients_.end(), [&](const auto& each) {
      return hosts_.name_of_client(each->number) == name && hosts_.is_behind(each->number);
    });
  };
}

workload::~workload() {
  book_.know_clocks({});
  // End the sessions before the programs, which are told of their failing calls.
  for (auto& c : clients_) {
    ++c->generation;  // ignore the end of this session
    for (auto& p : c->programs)
      p->unbind();
    c->context.reset();
    c->session.reset();
  }
}

program_parts workload::parts_of(client& c, std::size_t position) {
  program_parts parts{
      world_,
      findings_,
      counts_,
      hosts_.process_of_client(c.number),
      hosts_.name_of_client(c.number)};
  parts.host = hosts_.reachable_name_of_client(c.number);
  parts.number = c.number;
  parts.clients = clients_.size();
  parts.position = position;
  parts.leave = [this, &c] {
    leave(c);
  };
  parts.claim = [this](store_claim made) {
    book_.add_claim(std::move(made));
  };
  parts.expire = [&c] {
    c.session->expire();
  };
  parts.context = [this, &c]() -> actors::running_program& {
    return context_of(c);
  };
  return parts;
}

void workload::start(client_programs& about, std::size_t programs) {
  for (const planned_call& each : calls_)
    if (each.program != planned_call::of_node) programs = std::max(programs, each.program + 1);
  for (auto& c : clients_) {
    for (std::size_t i = 0; i < programs; ++i) {
      program_parts parts = parts_of(*c, i);
      parts.record = std::bind_front(&client_programs::begin_call, &about, parts.client);
      c->programs.push_back(about.make_program(i, std::move(parts), holdings_));
    }
  }
  for (auto& c : clients_) {
    open_session(*c);
    for (auto& p : c->programs)
      p->start(calls_);
  }
}

void workload::open_session(client& c) {
  ++counts_.sessions;
  c.context.reset();
  c.session = std::make_shared<recording_invoker>(
      book_, c.number, hosts_.open_session(c.number), hosts_.reopens_sessions(c.number));
  for (auto& p : c.programs)
    p->bind(c.session);
  c.session->watch_state([this, &c, generation = ++c.generation](session_state state) {
    session_changed(c, generation, state);
  });
}

actors::running_program& workload::context_of(client& c) {
  if (c.context != nullptr) return *c.context;
  actors::program_setup setup;
  setup.session = c.session->recorded();
  setup.calls = c.session;
  // The history objects to a close in the log that it was not told of.
  setup.on_close = [&c] {
    c.tell_leaving();  // the next session may have begun since `leave`
    if (std::ranges::none_of(c.programs, &program::needs_grants)) c.session->note_close();
  };
  c.context = start_client_context(hosts_, c.number, findings_, std::move(setup));
  return *c.context;
}

void workload::leave(client& c) {
  c.tell_leaving();
  context_of(c).finish(absl::OkStatus());
}

void workload::kill_contexts() {
  for (auto& c : clients_)
    if (c->context != nullptr) c->context->kill();
}

void workload::session_changed(client& c, std::uint64_t generation, session_state state) {
  if (generation != c.generation) return;
  const process_id who = hosts_.process_of_client(c.number);
  world_.note(trace_kind::workload, who, static_cast<std::uint64_t>(state), [&] {
    return absl::StrCat("session is ", std::string{to_string(state)});
  });
  for (auto& p : c.programs)
    p->tell_session(state);
  if (state == session_state::connecting && c.expired) return go_on_in_next_session(c);
  c.expired = state == session_state::expired && hosts_.reopens_sessions(c.number);
  if (c.expired || (state != session_state::expired && state != session_state::closed)) return;
  // Open the next session later, not from a callback of the one that has just ended.
  world_.after(10 * millisecond, who, [this, &c, generation] {
    if (generation != c.generation) return;
    for (auto& p : c.programs)
      p->check_session_is_over();
    open_session(c);
  });
}

// Called after all calls and listeners of the previous session were told of its end.
void workload::go_on_in_next_session(client& c) {
  ++counts_.sessions;
  for (auto& p : c.programs) {
    p->check_session_is_over();
    p->go_on_in_next_session();
  }
}

void workload::stop() {
  for (auto& c : clients_) {
    for (auto& p : c->programs)
      p->stop();
    if (c->context != nullptr) c->context->request_stop();
  }
}

void workload::on_stall(std::size_t number, sim_duration session_timeout) {
  holdings_.on_stall(
      hosts_.name_of_client(number), hosts_.process_of_client(number), session_timeout);
}

void workload::check_outcome(bool are_unused_left_out) {
  for (auto& c : clients_) {
    for (std::size_t i = 0; i < c->programs.size(); ++i) {
      if (!are_unused_left_out || std::ranges::contains(calls_, i, &planned_call::program))
        c->programs[i]->check_outcome();
    }
  }
}

bool workload::at_rest() const {
  return std::ranges::all_of(clients_, [](const auto& c) {
    return std::ranges::all_of(c->programs, [](const auto& p) { return p->at_rest(); });
  });
}

std::string workload::not_at_rest() const {
  std::string text;
  for (const auto& c : clients_) {
    for (const auto& p : c->programs) {
      if (p->at_rest()) continue;
      absl::StrAppend(
          &text,
          text.empty() ? "" : ", ",
          hosts_.name_of_client(c->number),
          " ",
          std::string{p->name()});
      if (!p->outcome().ok()) absl::StrAppend(&text, " (", p->outcome().message(), ")");
    }
  }
  return text;
}

}  // namespace atomix::sim

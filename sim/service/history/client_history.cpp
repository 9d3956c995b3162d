// SPDX-License-Identifier: Apache-2.0
#include "sim/service/history/client_history.hpp"

#include <absl/strings/substitute.h>

#include <algorithm>

namespace atomix::sim {

client_history::client_history(std::function<sim_time()> now, std::vector<std::string> clients)
    : now_(std::move(now)), clients_(std::move(clients)), processes_(clients_.size()) {}

std::size_t client_history::add_session(std::size_t client) {
  sessions_.emplace_back().client = client;
  return sessions_.back().first = sessions_.size() - 1;
}

std::size_t client_history::add_next_session(std::size_t previous) {
  const std::size_t added = add_session(sessions_[previous].client);
  sessions_[added].first = sessions_[previous].first;
  return added;
}

void client_history::session_changed(std::size_t session, session_id id, session_state state) {
  if (closed_) return;
  recorded_session& s = sessions_[session];
  if (!id.is_none()) s.id = id;
  s.state = state;
  s.state_since = now_();
  s.state_since_ms = shown_to(s.client);
  s.states.emplace_back(s.state_since, state);
}

std::string client_history::oldest_pending_call() const {
  const auto open = std::ranges::find(calls_, false, &recorded_call::returned);
  if (open == calls_.end()) return {};
  return absl::Substitute(
      "; oldest call: $0 for $1, since $2",
      client_of(*open),
      open->resource.name.empty() ? "the list of resources" : open->resource.name,
      show_time(open->called));
}

void client_history::session_left(std::size_t session) {
  recorded_session& s = sessions_[session];
  if (s.left) return;
  s.left = now_();
  s.left_order = order_;
  s.left_ms = shown_to(s.client);
}

std::uint64_t client_history::take_process(std::size_t client) {
  client_processes& mine = processes_[client];
  if (mine.idle.empty()) return client + clients_.size() * mine.made++;
  const std::uint64_t smallest = mine.idle.back();
  mine.idle.pop_back();
  return smallest;
}

void client_history::give_back(std::size_t client, std::uint64_t process) {
  auto& idle = processes_[client].idle;
  idle.insert(std::upper_bound(idle.begin(), idle.end(), process, std::greater<>{}), process);
}

std::size_t client_history::add_call(recorded_call call) {
  recorded_session& s = sessions_[call.session];
  call.process = take_process(s.client);
  call.called = now_();
  call.call_order = ++order_;
  call.floor = told_;
  call.floor_from = told_first_;
  call.session_floor = sessions_[s.first].seen;
  s.calls.push_back(calls_.size());
  calls_.push_back(std::move(call));
  return calls_.size() - 1;
}

void client_history::add_return(std::size_t position, const absl::StatusOr<outcome>& answer) {
  if (closed_) return;
  recorded_call& call = calls_[position];
  recorded_session& s = sessions_[call.session];
  call.returned = true;
  call.returned_at = now_();
  call.return_order = ++order_;
  call.outcome = certainty_of(answer.status());
  if (call.outcome != certainty::unknown) give_back(s.client, call.process);
  if (!answer.ok()) {
    call.code = answer.status().code();
    call.lacked_room = is_too_many_at_once(answer.status());
    call.error = std::string(answer.status().message());
    return;
  }
  call.index = answer->index;
  call.result = answer->result;
  index_t& seen = sessions_[s.first].seen;
  seen = std::max(seen, call.index);
  // Whatever a weaker query shows was also committed before the query returned.
  if (call.index <= told_) return;
  told_ = call.index;
  told_first_ = position;
}

void client_history::add_event(std::size_t session, recorded_event heard) {
  if (closed_) return;
  recorded_session& s = sessions_[session];
  heard.order = ++order_;
  heard.at = now_();
  index_t& seen = sessions_[s.first].seen;
  seen = std::max(seen, heard.index);
  s.events.push_back(std::move(heard));
}

namespace {

// A machine's refusal, as of an overdraft, is an answer that the log has to explain. The library
// itself refuses calls with other codes.
bool is_answered(const recorded_call& c) {
  if (!c.returned || c.outcome != certainty::not_done) return c.ok();
  using enum absl::StatusCode;
  return c.was_applied || c.code == kFailedPrecondition || c.code == kNotFound
         || c.code == kAlreadyExists || c.code == kOutOfRange;
}

}  // namespace

// Describes a long time without a successful call. Clients that are idle, or still wait for the
// first election, do not count.
std::string client_history::lack_of_successes(sim_time end) const {
  constexpr sim_duration usual_wait = 3 * second;
  std::vector<sim_time> told{0, end};
  for (const recorded_call& c : calls_)
    if (is_answered(c) && c.returned_at < end) told.push_back(c.returned_at);
  std::ranges::sort(told);
  const auto gap = std::ranges::adjacent_find(
      told, [end](sim_time from, sim_time to) { return to - from > end / 10 * 9; });
  if (gap == told.end()) return {};
  const auto is_in_vain = [from = gap[0], to = gap[1]](const recorded_call& c) {
    return c.called + usual_wait < to && (!c.returned || c.returned_at > from);
  };
  if (std::ranges::none_of(calls_, is_in_vain)) return {};
  return "no call succeeded from " + show_time(gap[0]) + " to " + show_time(gap[1])
         + ", which is over nine tenths of the time with faults";
}

void client_history::add_barrier(std::size_t session, client_writes covers, index_t index) {
  if (!closed_) barriers_.push_back({session, std::move(covers), index, order_, now_()});
}

}  // namespace atomix::sim

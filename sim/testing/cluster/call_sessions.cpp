// SPDX-License-Identifier: Apache-2.0
#include "sim/testing/cluster/call_sessions.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <span>

namespace atomix::testing {
namespace {

using handle_calls = std::vector<const sim::recorded_call*>;  // of one client, by their start
using numbered_operation = std::pair<checker::operation, std::size_t>;

/// A call with an outcome belongs to the last answer that a handle got meanwhile, and any other one
/// to the first call of a handle. Without either, the session is that of the call before.
std::optional<std::size_t> session_of(const sim::call_bar& own, const handle_calls& all) {
  const auto first = std::ranges::lower_bound(all, own.began(), {}, &sim::recorded_call::called);
  const bool has_outcome = own.op.known != checker::certainty::unknown;
  const sim::recorded_call* answered = nullptr;
  for (auto each = first; has_outcome && each != all.end() && (*each)->called <= own.ended();
       ++each) {
    const sim::recorded_call& call = **each;
    if (!call.returned || call.returned_at > own.ended() || call.outcome == certainty::unknown)
      continue;
    if (answered == nullptr || call.return_order > answered->return_order) answered = &call;
  }
  if (answered != nullptr) return answered->session;
  if (first != all.end() && (own.is_open() || (*first)->called <= own.ended()))
    return (*first)->session;
  return first == all.begin() ? std::nullopt : std::optional{(*std::prev(first))->session};
}

bool is_over(session_state state) {
  return state == session_state::expired || state == session_state::closed;
}

bool was_open(const sim::recorded_session& s, sim::sim_time at) {
  return (!is_over(s.state) || s.state_since > at) && s.left.value_or(~sim::sim_time{0}) > at;
}

// Whether the call was one command, which reached its machine and was refused there.
bool was_refused_by_machine(const sim::call_bar& own, const handle_calls& all) {
  const auto first = std::ranges::lower_bound(all, own.began(), {}, &sim::recorded_call::called);
  // The client may make its next call at the very time at which this one ends.
  const auto end = std::ranges::lower_bound(all, own.ended(), {}, &sim::recorded_call::called);
  return end - first == 1 && (*first)->was_applied && (*first)->outcome == certainty::not_done
         && (*first)->returned_at <= own.ended();
}

// A session ends when its end is committed: after each call that had returned, and before each
// that begins later.
void place_end(
    checker::operation& end,
    sim::sim_time committed,
    std::span<const numbered_operation> calls,
    std::size_t distance) {
  for (const auto& [op, number] : calls) {
    if (op.ret != checker::operation::never && std::cmp_less(op.return_time_ns, committed))
      end.call = std::max(end.call, op.ret + 1);
  }
  const auto next = std::ranges::find_if(calls, [&](const numbered_operation& each) {
    return each.first.call > end.call && std::cmp_greater(each.first.call_time_ns, committed);
  });
  if (next == calls.end()) return;
  end.known = checker::certainty::ok;
  end.ret = next->first.call - distance;
  end.return_time_ns = std::max(end.call_time_ns, static_cast<std::int64_t>(committed));
}

}  // namespace

void add_sessions(
    object_history& of,
    const std::vector<sim::call_bar>& calls,
    const sim::client_history& book,
    std::string_view type) {
  std::map<std::string, handle_calls> by_client;
  for (const sim::recorded_call& call : book.calls())
    if (call.resource.type == type) by_client[book.client_of(call)].push_back(&call);
  std::vector<numbered_operation> all;
  // The positions between two events are left for the ends of sessions.
  const std::size_t gap = book.sessions().size() + 2;
  std::map<std::size_t, std::size_t> last_calls;  // by session, in `all`
  for (std::size_t i = 0; i < of.numbers.size(); ++i) {
    const sim::call_bar& own = calls[of.numbers[i]];
    checker::operation& op = all.emplace_back(of.history.operations[i], of.numbers[i]).first;
    op.call *= gap;
    if (op.ret != checker::operation::never) op.ret *= gap;
    const auto session = session_of(own, by_client[own.caller]);
    op.process = session.value_or(
        book.sessions().size() + static_cast<std::size_t>(*op.process.as<std::int64_t>()));
    const bool is_failed = op.known == checker::certainty::failed;
    if (is_failed && was_refused_by_machine(own, by_client[own.caller]))
      op.result = checker::value::word("refused");
    if (is_failed && !(session && was_open(book.sessions()[*session], own.ended()))) op.result = {};
    if (session && (own.is_ok() || !last_calls.contains(*session))) last_calls[*session] = i;
  }
  for (const auto& [session, last] : last_calls) {
    const sim::recorded_session& s = book.sessions()[session];
    if (s.state == session_state::connected && !s.is_disturbed && !s.left && !s.end_committed)
      continue;
    checker::operation end;
    end.process = session;
    end.f = "end-session";
    end.call = all[last].first.call + 1;
    end.call_time_ns = all[last].first.call_time_ns;
    if (s.end_committed)
      place_end(end, *s.end_committed, std::span{all}.first(of.numbers.size()), session + 1);
    all.emplace_back(std::move(end), of.numbers[last]);
  }
  std::ranges::sort(all, {}, [](const auto& each) { return each.first.call; });
  of = {};
  for (auto& [op, number] : all) {
    of.history.operations.push_back(std::move(op));
    of.numbers.push_back(number);
  }
}

}  // namespace atomix::testing

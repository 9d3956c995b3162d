// SPDX-License-Identifier: Apache-2.0
#include "sim/service/workload/leader_turns.hpp"

#include "resources/counter/counter.hpp"

#include <absl/strings/str_format.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {
namespace {

constexpr sim_duration time_of_step = 150 * millisecond;

}  // namespace

leader_turns::leader_turns(
    program_parts& parts, client_holdings& holdings, std::function<bool()> is_leaving)
    : parts_(parts), holdings_(holdings), is_leaving_(std::move(is_leaving)) {}

future<void> leader_turns::begin(
    const std::shared_ptr<invoker>& session,
    const std::string& role,
    const std::stop_token& stop,
    const fenced_grant& grant) {
  const auto believed = holdings_.beliefs_of("roles").add(
      {parts_.client, {}, {.item = role}, {}, is_leaving_}, grant);
  turn& now =
      turns_.emplace(++last_turn_, turn{session, role, stop, grant, session->deadline(), believed})
          .first->second;
  if (rng_.chance(1, 2)) now.lingers = static_cast<unsigned>(rng_.between(1, 4));
  ++table_.roles[role].running;
  ++table_.roles[role].turns;
  plan_step(last_turn_, rng_.below(time_of_step));
  return now.ended.get_future();
}

void leader_turns::plan_step(std::uint64_t number, sim_duration delay) {
  parts_.at.after(delay, parts_.process, [this, number] { step(number); });
}

// A function that lingers goes on writing, so only the fence keeps it from writing too late.
void leader_turns::step(std::uint64_t number) {
  const auto found = turns_.find(number);
  if (found == turns_.end()) return;
  turn& now = found->second;
  check_grant(now);
  if (now.stop.stop_requested() && now.lingers-- == 0) return end(number, absl::OkStatus());
  if (!is_resting_ && parts_.at.now() < fails_until_)
    return end(number, absl::InternalError("it fails"));
  if (!is_resting_ && rng_.chance(1, 40)) return end(number, absl::OkStatus());
  const auto session = now.session.lock();
  const bool writes = now.stop.stop_requested() || rng_.chance(1, 8);
  if (session != nullptr && !is_resting_ && writes) write(session, now.role, now.grant);
  plan_step(number, time_of_step);
}

// Only the end of the session takes the grant from a function that runs.
void leader_turns::check_grant(turn& now) {
  if (now.grant.is_held() || is_leaving_()) return;
  std::string wrong;
  if (now.of_session != nullptr && now.of_session->holds())
    wrong = "was given back while its function ran";
  if (std::exchange(now.was_lost, true) && !now.stop.stop_requested())
    wrong = "is lost, but its function was not asked to stop";
  if (!wrong.empty()) {
    parts_.found.add(
        "leaders hold their grants", "the grant of " + now.role + " " + wrong, parts_.client);
  }
}

future<std::int64_t> leader_turns::write(
    const std::shared_ptr<invoker>& session, const std::string& role, const fenced_grant& grant) {
  const auto token = static_cast<std::int64_t>(grant.token().value());
  const auto written = counter{session, "last writer of " + role}.under(grant).get_and_set(token);
  written.then([this, role, token](const absl::StatusOr<std::int64_t>& before) {
    if (before.value_or(0) <= token) return;
    parts_.found.add(
        "fenced writes",
        absl::StrFormat(
            "a write of %s with token %d came after one with token %d", role, token, *before),
        parts_.client);
  });
  return written;
}

void leader_turns::end(std::uint64_t number, const absl::Status& how) {
  const auto ended = turns_.extract(number);
  role_table::role& role = table_.roles[ended.mapped().role];
  --role.running;
  role.last_end = parts_.at.now();
  ended.mapped().ended.set(how);
}

bool leader_turns::runs_in(const invoker& session) const {
  return std::ranges::any_of(turns_, [&session](const auto& each) {
    return each.second.session.lock().get() == &session;
  });
}

void leader_turns::end_all() {
  while (!turns_.empty())
    end(turns_.begin()->first, absl::OkStatus());
}

}  // namespace atomix::sim

// SPDX-License-Identifier: Apache-2.0
#include "sim/service/epilogues/audits/disturbances.hpp"

#include "sim/service/epilogues/audits/operator_commands.hpp"

#include "resources/counter/counter.hpp"

#include <absl/strings/substitute.h>

#include <algorithm>

namespace atomix::sim {
namespace {

/// Timers ring in whole milliseconds, and the event loop has a head start on the timer thread.
constexpr sim_duration timer_slack = 30 * millisecond;

std::optional<sim_time> time_told(const audit_client& client, session_state state) {
  const auto found = std::ranges::find(client.told(), state, &told_state::state);
  return found == client.told().end() ? std::nullopt : std::optional{found->at};
}

/// The last keep-alive that was confirmed is at most a quarter of the timeout old, and has waited
/// for at most a fifth at the leader.
void await_expiry(audit_cluster& cluster, const audit_client& client, sim_time since) {
  const auto is_told = [&] {
    return time_told(client, session_state::expired).has_value();
  };
  static_cast<void>(cluster.wait_until(is_told, client.timeout()));
  const sim_duration after =
      time_told(client, session_state::expired).value_or(cluster.now()) - since;
  if (is_told() && after >= client.timeout() * 4 / 10
      && after <= client.timeout() * 9 / 10 + timer_slack)
    return;
  cluster.report(
      "times are kept",
      absl::Substitute(
          "$0$1 told of an expiry $2 ms into an outage; its timeout is $3 ms",
          client.name(),
          is_told() ? " is" : " is not",
          after / millisecond,
          client.options().timeout_ms));
}

/// Notices of losses must wait neither for the event loop nor for other callbacks.
void await_losses(const audit_round& round, const audit_client& client, sim_time since) {
  client.block_callbacks(true);
  await_expiry(round.cluster, client, since);
  const auto knows_all = [&] {
    return std::ranges::all_of(
        round.subjects, [&](const subject_pointer& each) { return each->knows_losses(client); });
  };
  if (!round.cluster.wait_until(knows_all, timer_slack)) {
    round.cluster.report(
        "times are kept", client.name() + " is not told of a loss at its deadline");
  }
  client.block_callbacks(false);
}

void await_suspension(audit_cluster& cluster, const audit_client& client, sim_time since) {
  const auto is_recent = [since](sim_time at) {
    return at < since && at + 60 * second > since;
  };
  // A client that has left its leader before, and has found it again, waits twice as long.
  const auto doublings =
      std::min<std::ptrdiff_t>(std::ranges::count_if(client.suspensions(), is_recent), 4);
  const sim_time due =
      since + (client.options().silence_ms * millisecond << doublings) + time_to_tell;
  const auto knows = [&] {
    return client.told().back().state != session_state::connected
           && client.link().cluster().leader().name.empty();
  };
  if (cluster.wait_until(knows, due - std::min(due, cluster.now()))) return;
  cluster.report("times are kept", client.name() + " is cut off, but still has a leader");
}

/// A call waits for the next session for one timeout.
void await_refusal(audit_cluster& cluster, const audit_client& client) {
  const sim_time since = cluster.now();
  const counter number{client.session(), absl::StrCat(free_prefix, "unsent")};
  const absl::Status how = cluster.finish(number.increment_and_get()).status();
  const sim_duration after = cluster.now() - since;
  if (absl::IsUnavailable(how) && certainty_of(how) == certainty::not_done
      && after + 2 * millisecond >= client.timeout() && after <= client.timeout() + timer_slack)
    return;
  cluster.report(
      "times are kept",
      absl::Substitute(
          "a call of $0 without a session ends after $1 ms with $2",
          client.name(),
          after / millisecond,
          how.ToString()));
}

void cut_off_client(const audit_round& round) {
  audit_cluster& cluster = round.cluster;
  audit_client& client = cluster.any_client(round.rng);
  const sim_time since = cluster.now();
  client.note_outage();
  cluster.set_cut_off(client, true);
  round.act();
  await_suspension(cluster, client, since);
  if (round.rng.chance(3, 4)) {
    await_losses(round, client, since);
    round.act();
    if (round.rng.chance(1, 4)) await_refusal(cluster, client);
  }
  cluster.set_cut_off(client, false);
}

void stall_client(const audit_round& round) {
  audit_cluster& cluster = round.cluster;
  audit_client& client = cluster.any_client(round.rng);
  const sim_time since = cluster.now();
  client.note_outage();
  cluster.context().world.stall(client.id());
  round.act();
  await_losses(round, client, since);
  if (client.link().state() != session_state::expired)
    cluster.report("clients are told", client.name() + " has an open session after its deadline");
  round.act();
  cluster.context().world.unstall(client.id());
}

void change_leader(const audit_round& round) {
  audit_cluster& cluster = round.cluster;
  if (cluster.size() == 1 || round.rng.chance(1, 2)) {
    end_leader(cluster, round.rng);
    round.act();
  } else {
    cluster.note_outage_of_all();
    wire::Request request;
    request.mutable_transfer_leadership();
    cluster.ask(cluster.auditor(), cluster.leading_server(), request, nullptr, round.act)
        .IgnoreError();
  }
  cluster.recover();
  const auto are_told = [&cluster] {
    const auto has_news = [](const audit_client* each) {
      return each->told().size() > 1;
    };
    return std::ranges::all_of(cluster.clients(), has_news);
  };
  if (!cluster.wait_until(are_told, second))
    cluster.report("clients are told", "a change of leader does not suspend each session");
}

void delete_resources(const audit_round& round) {
  round.cluster.note_deletion();
  for (const subject_pointer& each : round.subjects)
    each->destroy();
}

void change_rule(const audit_round& round) {
  if (!round.cluster.has_rules()) return;
  audit_client& client = round.cluster.any_client(round.rng);
  const bool may_read = round.rng.chance(1, 2) && !client.lacks(access_level::read);
  round.cluster.set_level(client, may_read ? access_level::read : access_level::none);
}

}  // namespace

void end_leader(audit_cluster& cluster, prng& rng) {
  cluster.note_outage_of_all();
  cluster.leading_server().end(rng.chance(3, 4) ? ending::killed : ending::power_loss);
}

void disturb(const audit_round& round) {
  using disturbance = void (*)(const audit_round&);
  // A disturbance that is listed twice is drawn twice as often.
  constexpr disturbance all[] = {
      nullptr,
      nullptr,
      cut_off_client,
      cut_off_client,
      stall_client,
      change_leader,
      close_client,
      close_client,
      expel_client,
      change_rule,
      change_rule,
      change_rule,
      give_commands,
      give_commands,
      delete_resources,
      delete_resources};
  if (const disturbance drawn = all[round.rng.below(std::size(all))]) drawn(round);
  round.act();
}

}  // namespace atomix::sim

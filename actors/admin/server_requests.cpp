// SPDX-License-Identifier: Apache-2.0
#include "actors/admin/server_requests.hpp"

#include "actors/admin/cluster_init.hpp"
#include "actors/admin/init_plan.hpp"
#include "actors/base/member_question.hpp"
#include "actors/base/oldest_peer.hpp"
#include "actors/base/refusal.hpp"
#include "actors/base/status_reply.hpp"
#include "actors/runtime/reactor.hpp"
#include "actors/runtime/runtime.hpp"

#include "resources/handle/consistency.hpp"
#include "resources/handle/future.hpp"

#include <absl/strings/str_cat.h>
#include <absl/time/clock.h>

#include <algorithm>
#include <utility>

namespace atomix {
namespace {

absl::StatusOr<wire::Response> ask_on_new_runtime(
    const std::string& server,
    wire::Request what,
    std::chrono::milliseconds timeout,
    const tls_options& tls) {
  const auto address = actors::parse_route(server);
  if (!address.ok()) return address.status();
  const auto credentials = net::tls_credentials::open(tls);
  if (!credentials.ok()) return credentials.status();
  actors::runtime runtime{*credentials};
  const bool only_reads = what.has_status() || what.has_list_sessions() || what.has_snapshot();
  const promise<wire::Response> answer;
  std::shared_ptr<void> question;
  runtime.call([&](caf::actor_system&, const actors::world& world) {
    if (what.has_snapshot()) what.mutable_snapshot()->set_client(world.seed | 1U);
    question = actors::ask_member(
        *world.network, *address, std::move(what), [answer](const auto& r) { answer.set(r); });
  });
  const auto result = answer.get_future().get_for(timeout);
  runtime.call([&](caf::actor_system&, const actors::world&) { question.reset(); });
  if (result) return *result;
  absl::Status late = absl::DeadlineExceededError(
      absl::StrCat(server, " did not answer within ", timeout.count(), " ms"));
  if (only_reads) return late;
  return unknown_outcome(std::move(late));
}

absl::StatusOr<wire::Response> ask_for(
    const std::string& server,
    wire::Request what,
    std::chrono::milliseconds timeout,
    const tls_options& tls) {
  check_blocking_is_allowed();
  return actors::with_runtime(
      [&] { return ask_on_new_runtime(server, std::move(what), timeout, tls); });
}

absl::StatusOr<member_status> status_in(const absl::StatusOr<wire::Response>& r) {
  if (!r.ok()) return r.status();
  if (!r->has_status()) return absl::InternalError("the server answered another question");
  // The status of an older server lacks fields, which would read as zero.
  if (auto ok = actors::check_member_version("the server", r->status().version()); !ok.ok())
    return ok;
  return actors::read_status(r->status());
}

// One attempt of `init_cluster`.
struct init_round {
  std::chrono::milliseconds timeout;
  const tls_options& tls;
  wire::InitCluster order;

  [[nodiscard]] absl::StatusOr<wire::InitState> ask(const std::string& server, bool orders) const {
    wire::Request what;
    *what.mutable_init_cluster() = order;
    what.mutable_init_cluster()->set_only_asks(!orders);
    const auto answer = ask_for(server, std::move(what), timeout, tls);
    if (!answer.ok()) return answer.status();
    return answer->init_state();
  }

  [[nodiscard]] actors::init_plan plan(const std::vector<std::string>& servers) const {
    actors::init_answers given;
    actors::init_plan found{.to_ask = servers};
    while (!found.to_ask.empty()) {
      for (const std::string& server : found.to_ask)
        given.emplace(server, ask(server, false));
      found = actors::plan_init(given);
    }
    return found;
  }
};

}  // namespace

absl::StatusOr<init_outcome> init_cluster(
    const std::vector<std::string>& servers,
    std::chrono::milliseconds timeout,
    const tls_options& tls,
    const std::string& cluster) {
  if (servers.empty()) return absl::InvalidArgumentError("the list of servers is empty");
  const auto deadline = actors::time_of_day() + timeout;
  init_round round{std::min(timeout, std::chrono::milliseconds{2'000}), tls, {}};
  round.order.set_cluster(cluster);
  const promise<void> pause;  // never set
  // As after a restore: no earlier cluster has written more than one entry per microsecond.
  const std::int64_t clock_us = absl::ToUnixMicros(absl::Now());
  round.order.set_begins_behind(static_cast<std::uint64_t>(std::max<std::int64_t>(clock_us, 0)));
  // A member that restarts forgets its order, so each round gives it again.
  for (init_outcome outcome = init_outcome::existed;;) {
    const actors::init_plan plan = round.plan(servers);
    if (plan.has_leader) return outcome;
    if (!plan.obstacle.ok() && !absl::IsUnavailable(plan.obstacle)) return plan.obstacle;
    absl::Status why = plan.obstacle;
    for (const std::string& server : plan.to_order) {
      outcome = init_outcome::created;
      why.Update(round.ask(server, true).status());
    }
    why.Update(
        absl::UnavailableError(
            "all members have the order, but there is no cluster yet: atomix status says why"));
    if (actors::time_of_day() >= deadline) return absl::UnavailableError(why.message());
    static_cast<void>(pause.get_future().get_for(std::chrono::milliseconds{50}));
  }
}

absl::StatusOr<member_status> actors::status_of(
    const std::string& server, std::chrono::milliseconds timeout, const tls_options& tls) {
  wire::Request what;
  what.mutable_status();
  return status_in(ask_for(server, std::move(what), timeout, tls));
}

absl::StatusOr<member_status> actors::overview_of(
    const std::string& server, std::chrono::milliseconds timeout, const tls_options& tls) {
  wire::Request what;
  what.mutable_status()->set_with_holders(true);
  return status_in(ask_for(server, std::move(what), timeout, tls));
}

absl::StatusOr<member_status> actors::overview_for_page(
    const std::string& leader,
    const std::optional<std::string>& reader,
    std::chrono::milliseconds timeout,
    const tls_options& tls) {
  wire::Request what;
  wire::StatusRequest& question = *what.mutable_status();
  question.set_with_holders(true);
  question.set_is_for_page(true);
  question.set_is_restricted(reader.has_value());
  question.set_reader(reader.value_or(""));
  const auto answer = ask_for(leader, std::move(what), timeout, tls);
  if (answer.ok() && !answer->status().is_for_page())
    return absl::FailedPreconditionError("the leader does not answer for the reader of a page");
  return status_in(answer);
}

absl::StatusOr<std::vector<session_info>> actors::list_sessions(
    const std::string& server, std::chrono::milliseconds timeout, const tls_options& tls) {
  std::vector<session_info> all;
  for (;;) {
    wire::Request what;
    what.mutable_list_sessions()->set_after(all.empty() ? 0 : all.back().id);
    const auto answer = ask_for(server, std::move(what), timeout, tls);
    if (!answer.ok()) return answer.status();
    const wire::SessionList& part = answer->session_list();
    if (part.code() != 0) return actors::status_from_wire(part.code(), part.error());
    for (const wire::SessionInfo& each : part.sessions())
      all.push_back(actors::read_session(each));
    if (!part.has_more() || part.sessions().empty()) return all;
  }
}

absl::Status actors::close_session(
    const std::string& server,
    session_id which,
    std::chrono::milliseconds timeout,
    const tls_options& tls) {
  wire::Request what;
  what.mutable_end_session()->set_session(which.value());
  const auto answer = ask_for(server, std::move(what), timeout, tls);
  if (!answer.ok() || answer->session_ended().code() == 0) return answer.status();
  return actors::status_from_wire(answer->session_ended().code(), answer->session_ended().error());
}

absl::StatusOr<std::string> actors::transfer_leadership(
    const std::string& server,
    const std::string& to,
    std::chrono::milliseconds timeout,
    const tls_options& tls) {
  wire::Request what;
  what.mutable_transfer_leadership()->set_to(to);
  const auto answer = ask_for(server, std::move(what), timeout, tls);
  if (!answer.ok()) return answer.status();
  const auto& outcome = answer->leadership_transferred();
  if (outcome.code() == 0) return outcome.leader();
  return actors::status_from_wire(outcome.code(), outcome.error());
}

absl::Status actors::remove_member(
    const std::string& server,
    const std::string& name,
    std::chrono::milliseconds timeout,
    const tls_options& tls) {
  wire::Request what;
  what.mutable_remove_member()->set_name(name);
  const auto answer = ask_for(server, std::move(what), timeout, tls);
  if (!answer.ok()) return answer.status();
  const auto& outcome = answer->member_removed();
  if (outcome.code() == 0) return absl::OkStatus();
  return actors::status_from_wire(outcome.code(), outcome.error());
}

absl::Status actors::set_member_kind(
    const std::string& server,
    const std::string& name,
    member_kind kind,
    std::chrono::milliseconds timeout,
    const tls_options& tls) {
  wire::Request what;
  what.mutable_set_kind()->set_name(name);
  what.mutable_set_kind()->set_kind(static_cast<std::uint32_t>(kind));
  const auto answer = ask_for(server, std::move(what), timeout, tls);
  if (!answer.ok() || answer->kind_set().code() == 0) return answer.status();
  return actors::status_from_wire(answer->kind_set().code(), answer->kind_set().error());
}

absl::StatusOr<std::vector<std::string>> actors::finish_upgrade(
    const std::string& server, std::chrono::milliseconds timeout, const tls_options& tls) {
  wire::Request what;
  what.mutable_finish_upgrade();
  const auto answer = ask_for(server, std::move(what), timeout, tls);
  if (!answer.ok()) return answer.status();
  const auto& outcome = answer->upgrade_finished();
  if (outcome.code() != 0) return actors::status_from_wire(outcome.code(), outcome.error());
  return std::vector<std::string>{outcome.features().begin(), outcome.features().end()};
}

absl::StatusOr<std::uint64_t> actors::take_snapshot(
    const std::string& server, std::chrono::milliseconds timeout, const tls_options& tls) {
  const auto status = status_of(server, timeout, tls);
  if (!status.ok()) return status.status();
  wire::Request what;
  wire::SnapshotRequest& order = *what.mutable_snapshot();
  order.set_at_least(status->commit);
  order.set_bytes_max(1);
  order.set_without_data(true);
  order.set_cuts_log(true);
  const auto answer = ask_for(server, std::move(what), timeout, tls);
  if (!answer.ok()) return answer.status();
  if (answer->snapshot().error().empty()) return answer->snapshot().index();
  return absl::FailedPreconditionError(answer->snapshot().error());
}

absl::Status actors::set_balance(
    const std::string& server,
    std::uint64_t quorum_hint,
    std::uint64_t backup_count,
    std::chrono::milliseconds timeout,
    const tls_options& tls) {
  wire::Request what;
  what.mutable_set_balance()->set_quorum_hint(quorum_hint);
  what.mutable_set_balance()->set_backup_count(backup_count);
  const auto answer = ask_for(server, std::move(what), timeout, tls);
  if (!answer.ok() || answer->balance_set().code() == 0) return answer.status();
  return actors::status_from_wire(answer->balance_set().code(), answer->balance_set().error());
}

absl::Status actors::set_quota(
    const std::string& server,
    std::uint64_t bytes,
    std::chrono::milliseconds timeout,
    const tls_options& tls) {
  wire::Request what;
  what.mutable_set_quota()->set_bytes(bytes);
  const auto answer = ask_for(server, std::move(what), timeout, tls);
  if (!answer.ok()) return answer.status();
  if (answer->quota_set().code() == 0) return absl::OkStatus();
  return actors::status_from_wire(answer->quota_set().code(), answer->quota_set().error());
}

}  // namespace atomix
